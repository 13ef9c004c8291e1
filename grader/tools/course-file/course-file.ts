/** Reads and validates course.yaml. `grader/docs/plans/` has two examples. */
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Static, Type } from '@sinclair/typebox';
import {
  basesOf,
  isInstalledLab,
  loadManifest,
  type Manifest,
  readText,
  reasonOf,
  record,
  resolveLab,
  type Selection,
  UsageError,
} from '#grading';
import { shortLab } from '#views';
import { DAY, formatTime, localTime, parseTime, type Time } from './time.ts';
import { Day, lineOf, readYaml, Text } from './yaml.ts';

/** In the course's root folder. */
export const COURSE_FILE = 'course.yaml';

const Amount = Type.String({ pattern: '^\\d{1,4}(\\.\\d+)?$', description: 'a number such as 10 or 7.5' });
const Whole = Type.String({ pattern: '^\\d{1,4}$', description: 'a whole number' });
/** Part → rule → points. `tools/course-folder/` applies them when it installs the lab. */
const Points = Type.Record(
  Type.String(),
  Type.Record(Type.String(), Whole, { description: 'a part with the points of its rules, such as A: { rule-id: 10 }' }),
  { description: 'parts with the points of their rules, such as A: { rule-id: 10 }' },
);
export type Points = Static<typeof Points>;
const Lab = record({
  lab: Text,
  parts: Type.Optional(Type.Array(Text, { minItems: 1, description: 'a list such as [A, B]' })),
  weight: Amount,
  points: Type.Optional(Points),
  release: Day,
  due: Type.Optional(Type.String({ format: 'time', description: 'a date and time such as 2027-03-01 23:59' })),
  solution: Day,
  answers: Day,
});
const Schema = record({
  results: Text,
  roster: Type.Optional(Text),
  earlier: Type.Optional(Type.Array(Text, { description: 'a list of folders, such as [../2026]' })),
  timeZone: Type.Optional(Text),
  late: Type.Optional(record({ percentPerDay: Amount, days: Whole, graceMinutes: Type.Optional(Whole) })),
  drafts: Type.Optional(Type.String({ enum: ['review', 'accept'], description: 'review or accept' })),
  labs: Type.Array(Lab, { minItems: 1, description: 'a list: each lab starts with `- lab:`' }),
  chapters: Type.Optional(
    Type.Array(record({ chapter: Text, release: Day, answers: Day }), {
      description: 'a list: each chapter starts with `- chapter:`',
    }),
  ),
});

export interface LatePolicy {
  /** Each day that has begun costs this percentage of the points earned. */
  readonly percentPerDay: number;
  /** Work that is later than this earns nothing. */
  readonly days: number;
  readonly graceMinutes: number;
}

/** Days have the form 2027-03-01. */
export interface Assignment {
  readonly lab: Manifest;
  /** The ids of the parts that count, in the lab's order. Undefined: all of them. */
  readonly parts: readonly string[] | undefined;
  /** Relative to the other labs' weights. */
  readonly weight: number;
  /** Undefined: from the start. */
  readonly release: string | undefined;
  /** On the course's clock (`Time.clock`). */
  readonly due: number | undefined;
  /** The day on which the solution is handed out. Undefined: never. */
  readonly solution: string | undefined;
}

/** Paths are absolute. */
export interface CourseFile {
  /** The folder for the term's results and adjustments. */
  readonly results: string;
  readonly roster: string | undefined;
  /** Folders with submissions from earlier terms. */
  readonly earlier: readonly string[];
  readonly timeZone: string | undefined;
  readonly late: LatePolicy | undefined;
  readonly acceptsDrafts: boolean;
  /** In the order of their numbers. */
  readonly labs: readonly Assignment[];
  /** Chapter folder → the days that replace those in its front matter. */
  readonly chapters: ReadonlyMap<string, { readonly release?: string; readonly answers?: string }>;
}

/** `line` counts from 1, and `text` is a sentence. */
type Refuse = (line: number, text: string) => void;

/** Calls `read`, and throws a UsageError that lists the mistakes that it reports, if there are any. */
export function throwingMistakes<T>(read: (refuse: Refuse) => T): T {
  const mistakes: string[] = [];
  const result = read((line, text) => mistakes.push(`${COURSE_FILE}:${line}: ${text}`));
  if (mistakes.length > 0) throw new UsageError(mistakes.join('\n'));
  return result;
}

/** Undefined if there is no course file. Throws a UsageError that lists its mistakes. */
export const loadCourseFile = (root: string): CourseFile | undefined =>
  throwingMistakes((refuse) => readCourseFile(root, refuse));

/** The course file as it is written, before any lab or chapter has been looked up. */
export interface Entries {
  readonly given: Static<typeof Schema>;
  /** Reports a mistake at the line of this key or list item: `at('labs', 0)(text)`. */
  readonly at: (...path: (string | number)[]) => (text: string) => void;
}

/** Undefined if there is no course file, or if it does not match the schema. */
export function readEntries(root: string, refuse: Refuse): Entries | undefined {
  const file = readText(join(root, COURSE_FILE));
  // Ignoring it would release every lab and waive every deadline.
  if (file.kind === 'missing' && existsSync(join(root, 'course.yml'))) refuse(1, 'Rename course.yml to course.yaml.');
  if (file.kind === 'unusable') refuse(1, `This file ${reasonOf(file)}.`);
  const given = file.kind === 'text' ? readYaml(file.text, Schema, refuse) : undefined;
  if (file.kind !== 'text' || given === undefined) return undefined;
  return {
    given,
    at:
      (...path) =>
      (text) =>
        refuse(lineOf(file.text, path), text),
  };
}

/** The folder of the chapter that is written as "5", "05" or "05-raft-election". */
export function chapterAmong(
  chapter: string,
  all: readonly string[],
  refuse: (text: string) => void,
): string | undefined {
  const folder = all.find((it) => it === chapter || Number(it.slice(0, 2)) === Number(chapter));
  if (folder === undefined) refuse(`There is no chapter "${chapter}". Available: ${all.toSorted().join(', ')}.`);
  return folder;
}

/** Undefined if there is no course file. After a call to `refuse`, the result must not be used. */
export function readCourseFile(root: string, refuse: Refuse): CourseFile | undefined {
  const entries = readEntries(root, refuse);
  if (entries === undefined) return undefined;
  const { given, at } = entries;
  const { timeZone, late: policy } = given;
  try {
    localTime({ clock: 0, offset: 0 }, timeZone);
  } catch {
    return void at('timeZone')(`There is no time zone "${timeZone}". Use a name such as Europe/Berlin.`);
  }
  const late = policy && {
    percentPerDay: Number(policy.percentPerDay),
    days: Number(policy.days),
    graceMinutes: Number(policy.graceMinutes ?? 0),
  };
  const labs: Assignment[] = [];
  const chapters = new Map<string, { release?: string; answers?: string }>();
  for (const [nth, entry] of given.labs.entries()) {
    const assignment = assignmentOf(entry, { root, timeZone, late, labs }, at('labs', nth));
    if (assignment === undefined) continue;
    const { release, answers } = entry;
    const { id, lecture } = assignment.lab;
    if (entry.points !== undefined && !isInstalledLab(id, root)) {
      const refusePoints = at('labs', nth, 'points');
      refusePoints(
        `This lab is part of your repository, so its points are in labs/${id}/lab.json. ` +
          'Set them there, then remove "points".',
      );
    }
    if (lecture !== undefined) chapters.set(lecture, { ...(release && { release }), ...(answers && { answers }) });
    labs.push(assignment);
  }
  for (const [nth, { chapter, ...days }] of (given.chapters ?? []).entries()) {
    const all = readdirSync(join(root, 'lectures')).filter((it) => /^\d\d-/.test(it));
    const folder = chapterAmong(chapter, all, at('chapters', nth));
    if (folder !== undefined) chapters.set(folder, { ...chapters.get(folder), ...days });
  }
  return {
    results: resolve(root, given.results),
    roster: given.roster && resolve(root, given.roster),
    earlier: (given.earlier ?? []).map((it) => resolve(root, it)),
    timeZone,
    late,
    acceptsDrafts: given.drafts === 'accept',
    labs: labs.sort((a, b) => (a.lab.id < b.lab.id ? -1 : 1)),
    chapters,
  };
}

function assignmentOf(
  entry: Static<typeof Lab>,
  { root, timeZone, late, labs }: Pick<CourseFile, 'timeZone' | 'late' | 'labs'> & { readonly root: string },
  refuse: (text: string) => void,
): Assignment | undefined {
  let lab: Manifest;
  try {
    lab = loadManifest(resolveLab(entry.lab, root), root);
  } catch (error) {
    if (error instanceof UsageError) return void refuse(error.message);
    throw error;
  }
  const name = `Lab ${shortLab(lab.id)}`;
  const has = (id: string) => labs.some((it) => it.lab.id === id);
  if (has(lab.id)) refuse(`${name} is listed twice.`);
  if (lab.continues !== undefined && !has(lab.continues.lab))
    refuse(`${name} continues lab ${shortLab(lab.continues.lab)}, so list that first. Its weight may be 0.`);

  const all = lab.parts.map(({ id }) => id);
  const chosen = entry.parts?.map((it) => it.toUpperCase());
  for (const part of chosen ?? []) {
    const lacking = basesOf(part, lab).filter((it) => !chosen?.includes(it));
    if (!all.includes(part)) refuse(`${name} has no part "${part}". Its parts are ${all.join(', ')}.`);
    else if (lacking.length > 0) refuse(`Part ${part} builds on ${lacking.join(', ')}. Add that to "parts".`);
  }
  const parts = all.filter((id) => chosen?.includes(id) ?? true);
  if (chosen !== undefined && parts.length > 0 && lab.parts.every(({ id, bonus }) => bonus || !parts.includes(id)))
    refuse(`${name} needs at least one part that is not a bonus.`);

  const { release, solution } = entry;
  const due = entry.due === undefined ? undefined : localTime(parseTime(entry.due) as Time, timeZone); // it is valid
  if (entry.due !== undefined && due === undefined) refuse('Write "due" without an offset, or set "timeZone".');
  if (due !== undefined) {
    const lastDay = formatTime(due + (late?.days ?? 0) * DAY).slice(0, 10);
    if (release !== undefined && release > formatTime(due)) refuse(`${name} is due before its release.`);
    if (solution !== undefined && solution <= lastDay)
      refuse(`${name} accepts work until ${lastDay}, so its solution must be handed out after that day.`);
  }
  return {
    lab,
    parts: parts.length < all.length ? parts : undefined,
    weight: Number(entry.weight),
    release,
    due,
    solution,
  };
}

/** The ids of the labs and solutions that students have on that day. */
export function releasedOn(day: string, course: CourseFile): { readonly labs: string[]; readonly solutions: string[] } {
  const labs = course.labs.filter(({ release = day }) => release <= day);
  return {
    labs: labs.map(({ lab }) => lab.id),
    solutions: labs.flatMap(({ lab, solution }) => (solution !== undefined && solution <= day ? lab.id : [])),
  };
}

/** For `Selection.parts`. */
export const partsIn = (course: CourseFile | undefined): Pick<Selection, 'parts'> =>
  course === undefined ? {} : { parts: Object.fromEntries(course.labs.map(({ lab, parts }) => [lab.id, parts])) };
