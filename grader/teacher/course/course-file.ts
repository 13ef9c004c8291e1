/** Reads and validates course.yaml. `grader/docs/plans/` has examples. */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { chaptersOfLab, isChapterFolder, namesChapter } from '../../grading/loader/chapters.ts';
import { type Selection, withParts } from '../../grading/loader/student-copy.ts';
import { type Assignment, assignmentsOf } from './assignments.ts';
import { type Entries, type Refuse, readEntries, throwingMistakes } from './entries.ts';
import { type LatePolicy, latePolicyOf } from './late-policy.ts';
import { type Period, periodOf } from './period.ts';
import { localTime } from './time.ts';

/** A column of the gradebook that is not a lab, such as an exam. */
export interface MarkColumn {
  readonly name: string;
  readonly weight: number;
  /** The CSV file with the marks. */
  readonly file: string;
  /** The maximum mark, unless the file gives one. */
  readonly outOf: number | undefined;
}

/** Paths are absolute. */
export interface CourseFile {
  /** Plain text, on one line. */
  readonly title: string | undefined;
  /** The folder for the term's results and adjustments. */
  readonly results: string;
  readonly roster: string | undefined;
  /** Folders with submissions from earlier terms. */
  readonly earlier: readonly string[];
  readonly timeZone: string | undefined;
  readonly period: Period | undefined;
  readonly late: LatePolicy | undefined;
  readonly acceptsDrafts: boolean;
  /** In the order of their names. */
  readonly assignments: readonly Assignment[];
  readonly marks: readonly MarkColumn[];
  /** The folders of the chapters that the site has, in order. Default: all, in the order of their names. */
  readonly contents: readonly string[] | undefined;
  /** Chapter folder → the days that replace those in its front matter. */
  readonly chapters: ReadonlyMap<string, { readonly release?: string; readonly answers?: string }>;
}

/** Undefined if there is no course file. Throws a UsageError that lists its mistakes. */
export const loadCourseFile = (root: string): CourseFile | undefined =>
  throwingMistakes((refuse) => readCourseFile(root, refuse));

/** The folder of the chapter that is written as "5", "05", "05-raft-election" or "appendix". */
export function chapterAmong(
  chapter: string,
  all: readonly string[],
  refuse: (text: string) => void,
): string | undefined {
  const folder = all.find((it) => namesChapter(chapter, it));
  if (folder === undefined) refuse(`There is no chapter "${chapter}". Available: ${all.toSorted().join(', ')}.`);
  return folder;
}

/** Undefined if there is no course file. After a call to `refuse`, the result must not be used. */
export function readCourseFile(root: string, refuse: Refuse): CourseFile | undefined {
  const entries = readEntries(root, refuse);
  if (entries === undefined) return undefined;
  const { given, at } = entries;
  const { timeZone } = given;
  try {
    localTime({ clock: 0, offset: 0 }, timeZone);
  } catch {
    at('timeZone')(`There is no time zone "${timeZone}". Use a name such as Europe/Berlin.`);
    return undefined;
  }
  const period = periodOf(entries);
  const late = latePolicyOf(entries);
  const assignments = assignmentsOf(entries, root, late);
  return {
    title: given.title?.replace(/\s+/g, ' ').trim(),
    results: resolve(root, given.results),
    roster: given.roster && resolve(root, given.roster),
    earlier: (given.earlier ?? []).map((it) => resolve(root, it)),
    timeZone,
    period,
    late,
    acceptsDrafts: given.drafts === 'accept',
    assignments: assignments.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    marks: marksOf(entries, root),
    contents: contentsOf(entries, root),
    chapters: chapterDatesOf(entries, assignments, root),
  };
}

function marksOf({ given: { marks = [] }, at }: Entries, root: string): MarkColumn[] {
  const taken = new Set(['name', 'id', 'total', 'bonus', 'notes']);
  return marks.map(({ name, weight, file, outOf }, nth) => {
    if (taken.has(name.toLowerCase()) || /^(lab )?\d\d[A-Z]*$/.test(name))
      at('marks', nth, 'name')(`"${name}" could be confused with another column of the gradebook. Rename it.`);
    taken.add(name.toLowerCase());
    if (Number(outOf) === 0) at('marks', nth, 'outOf')('"outOf" is the maximum mark, so it cannot be 0.');
    return { name, weight: Number(weight), file: resolve(root, file), outOf: Number(outOf) || undefined };
  });
}

export const chapterFolders = (root: string): string[] => readdirSync(join(root, 'lectures')).filter(isChapterFolder);

function contentsOf({ given, at }: Entries, root: string): string[] | undefined {
  if (given.contents === undefined) return undefined;
  const contents: string[] = [];
  for (const [nth, chapter] of given.contents.entries()) {
    const folder = chapterAmong(chapter, chapterFolders(root), at('contents', nth));
    if (folder === undefined) continue;
    if (contents.includes(folder)) at('contents', nth)(`Chapter ${chapter} is in "contents" twice. Remove one.`);
    else contents.push(folder);
  }
  for (const [nth, { chapter }] of (given.chapters ?? []).entries())
    if (!contents.some((folder) => namesChapter(chapter, folder)))
      at('chapters', nth)(`Chapter ${chapter} is not in "contents". Add it there, or remove this entry.`);
  return contents;
}

function chapterDatesOf(
  { given, at }: Entries,
  assignments: readonly Assignment[],
  root: string,
): CourseFile['chapters'] {
  const chapters = new Map<string, { release?: string; answers?: string }>();
  for (const [nth, { lab, release }] of assignments.entries()) {
    for (const chapter of chaptersOfLab(lab)) {
      const answers = [chapters.get(chapter)?.answers ?? '', given.labs[nth]?.answers ?? ''].sort().at(-1);
      chapters.set(chapter, { ...(release && { release }), ...(answers && { answers }) });
    }
  }
  for (const [nth, { chapter, ...days }] of (given.chapters ?? []).entries()) {
    const folder = chapterAmong(chapter, chapterFolders(root), at('chapters', nth));
    if (folder !== undefined) chapters.set(folder, { ...chapters.get(folder), ...days });
    if (days.answers && days.release && days.answers < days.release)
      at('chapters', nth, 'answers')(`"answers" is before the chapter's release on ${days.release}.`);
  }
  return chapters;
}

/** The ids of the labs and solutions that students have on that day. */
export function releasedOn(day: string, course: CourseFile): { readonly labs: string[]; readonly solutions: string[] } {
  const labIds = (assignments: readonly Assignment[]) => [...new Set(assignments.map(({ lab }) => lab.id))];
  const released = course.assignments.filter(({ release = day }) => release <= day);
  return {
    labs: labIds(released),
    solutions: labIds(released.filter(({ solution }) => solution !== undefined && solution <= day)),
  };
}

/** For `Selection.parts`. It has a key for every lab of the course. */
export function partsIn(course: CourseFile | undefined): Pick<Selection, 'parts'> {
  if (course === undefined) return {};
  const entries = course.assignments.map(({ lab }) => {
    const parts = course.assignments.flatMap((it) => (it.lab.id === lab.id ? withParts(lab, it.parts).parts : []));
    return [lab.id, parts.length < lab.parts.length ? parts.map(({ id }) => id).sort() : undefined];
  });
  return { parts: Object.fromEntries(entries) };
}
