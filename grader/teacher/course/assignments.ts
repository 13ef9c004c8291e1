/** The field `labs` of the course file. A lab whose parts have different deadlines is listed once for each. */

import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { basesOf } from '../../grading/course/rules-of.ts';
import { isInstalledLab } from '../../grading/loader/installed.ts';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { COURSE_FILE, type Entries } from './entries.ts';
import { type LatePolicy, lastDayFor } from './late-policy.ts';
import { DAY, formatTime, localTime, parseTime, type Time } from './time.ts';

/** What students hand in by one deadline, and get one grade for. Days have the form 2027-03-01. */
export interface Assignment {
  /** The lab's number, followed by the parts if the lab is split: "05", "09A". */
  readonly name: string;
  readonly lab: Manifest;
  /** The ids of the parts that count, in the lab's order. Undefined: all of them. */
  readonly parts?: readonly string[] | undefined;
  /** Relative to the other weights. */
  readonly weight: number;
  /** On the course's clock (`Time.clock`). */
  readonly due?: number | undefined;
  /** Where the course file sets that. */
  readonly dueLine?: number;
  /** The day on which the whole lab is handed out. Undefined: from the start. */
  readonly release?: string | undefined;
  /** The day on which the solution to the whole lab is handed out. Undefined: never. */
  readonly solution?: string | undefined;
}

const NEARLY_A_YEAR = 300 * DAY;

type Course = { readonly assignments: readonly Assignment[] };

/** `part`: one or more of its parts, which a split lab needs. Throws a UsageError that ends with `howToChoose`. */
export function assignmentOf(
  lab: Manifest,
  course: Course | undefined,
  part = '',
  howToChoose = (first: Assignment) => `Choose one, as in --part ${first.parts?.[0]}.`,
): Assignment {
  const name = shortLab(lab.id);
  const all = course?.assignments.filter((it) => it.lab.id === lab.id) ?? [{ name, lab, weight: 1 }];
  const [first] = all;
  if (first === undefined)
    throw new UsageError(`Lab ${name} is not in ${COURSE_FILE}. Add it to "labs"; its weight may be 0.`);
  if (all.length === 1 && part !== '')
    throw new UsageError(
      `Lab ${name} is a single assignment, so leave out the part. To give its parts their own deadlines, list it ` +
        `once for each in ${COURSE_FILE}.`,
    );
  const [found, other] = all.filter(({ parts }) => [...part.toUpperCase()].every((id) => parts?.includes(id)));
  if (found !== undefined && other === undefined) return found;
  throw new UsageError(`Lab ${name} is split into ${all.map((it) => it.name).join(', ')}. ${howToChoose(first)}`);
}

/** The parts whose tests run: those that count, and those that can cap them. Undefined: all of them. */
export const testedParts = ({ lab, parts }: Assignment): string[] | undefined =>
  parts && [...new Set(parts.flatMap((id) => [id, ...basesOf(id, lab)]))].sort();

/** The assignments that this lab's solution gives away: its own, and those of the labs that it continues. */
export function solvedBy(lab: string | undefined, course: Course): Assignment[] {
  const own = course.assignments.filter((it) => it.lab.id === lab);
  return own[0] === undefined ? [] : [...own, ...solvedBy(own[0].lab.continues?.lab, course)];
}

interface Listed {
  readonly entry: Entries['given']['labs'][number];
  readonly lab: Manifest;
  /** As they are written, in upper case. */
  readonly parts: readonly string[];
  readonly due: number | undefined;
  readonly refuse: (field: keyof Listed['entry'], text: string) => void;
}

/** In the order of the file. If no mistake is reported, there is one for each entry. */
export function assignmentsOf(
  { given, at, lineAt }: Entries,
  root: string,
  late: LatePolicy | undefined,
): Assignment[] {
  const listed: Listed[] = [];
  for (const [nth, entry] of given.labs.entries()) {
    const refuse: Listed['refuse'] = (field, text) => at('labs', nth, field in entry ? field : 'lab')(text);
    let lab: Manifest;
    try {
      lab = loadManifest(resolveLab(entry.lab, root), root);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      refuse('lab', error.message);
      continue;
    }
    if (entry.points !== undefined && !isInstalledLab(lab.id, root))
      refuse(
        'points',
        `This lab is part of your repository, so its points are in labs/${lab.id}/lab.json. ` +
          'Set them there, then remove "points".',
      );
    const parts = entry.parts?.map((it) => it.toUpperCase()) ?? lab.parts.map(({ id }) => id);
    // The schema has checked the format.
    const due = entry.due === undefined ? undefined : localTime(parseTime(entry.due) as Time, given.timeZone);
    const current = { entry, lab, parts, due, refuse };
    checkParts(current, listed);
    checkDates(current, listed);
    listed.push(current);
  }
  const assignments = listed.map(({ entry, lab, parts: chosen, due }, nth): Assignment => {
    const entries = listed.flatMap((it) => (it.lab.id === lab.id ? it.entry : []));
    const daysOf = (field: 'release' | 'solution') => entries.flatMap((it) => it[field] ?? []).sort();
    const parts = lab.parts.map(({ id }) => id).filter((id) => chosen.includes(id));
    return {
      name: shortLab(lab.id) + (entries.length > 1 ? parts.join('') : ''),
      lab,
      parts: parts.length < lab.parts.length ? parts : undefined,
      weight: Number(entry.weight),
      due,
      dueLine: lineAt('labs', nth, 'due'),
      release: entries[0]?.release && daysOf('release')[0],
      solution: daysOf('solution').at(-1),
    };
  });
  for (const { entry, lab, refuse } of listed)
    for (const { name, due, lab: solved } of solvedBy(lab.id, { assignments })) {
      if (entry.solution === undefined || due === undefined || entry.solution > lastDayFor(due, late)) continue;
      const what = solved.id === lab.id ? 'its solution' : 'this solution, which contains its answer,';
      const until = lastDayFor(due, late);
      refuse('solution', `Lab ${name} accepts work until ${until}, so ${what} must be handed out after that day.`);
    }
  return assignments;
}

function checkParts({ entry, lab, parts, refuse }: Listed, above: readonly Listed[]): void {
  const name = `Lab ${shortLab(lab.id)}`;
  const all = lab.parts.map(({ id }) => id);
  const earlier = above.flatMap((it) => (it.lab.id === lab.id ? it.parts : []));
  if (parts.some((id) => earlier.includes(id)))
    refuse('parts', `${name} is listed twice. To split it, give each entry different "parts".`);
  if (earlier.length > 0 && entry.points !== undefined) refuse('points', `Set all "points" in this lab's first entry.`);
  if (lab.continues !== undefined && !above.some((it) => it.lab.id === lab.continues?.lab))
    refuse('lab', `${name} continues lab ${shortLab(lab.continues.lab)}, so list that first. Its weight may be 0.`);
  for (const part of parts) {
    const lacking = basesOf(part, lab).filter((it) => !parts.includes(it) && !earlier.includes(it));
    if (!all.includes(part)) refuse('parts', `${name} has no part "${part}". Its parts are ${all.join(', ')}.`);
    else if (lacking.length > 0) refuse('parts', `Part ${part} builds on ${lacking.join(', ')}. Add that to "parts".`);
  }
  if (parts.every((part) => lab.parts.find(({ id }) => id === part)?.bonus))
    refuse('parts', `${name} needs at least one part that is not a bonus.`);
}

function checkDates({ entry, lab, parts, due, refuse }: Listed, above: readonly Listed[]): void {
  const name = `Lab ${shortLab(lab.id)}`;
  const release = entry.release ?? above.find((it) => it.lab.id === lab.id)?.entry.release ?? '';
  for (const field of ['solution', 'answers'] as const)
    if ((entry[field] ?? release) < release) refuse(field, `"${field}" is before the lab's release on ${release}.`);
  const solution = above.find((it) => it.lab.id === lab.id && it.entry.solution !== undefined);
  if (solution !== undefined && due === undefined)
    solution.refuse('solution', `This solution covers part ${parts[0]} too. Move "solution" to the lab's last entry.`);
  if (entry.due !== undefined && due === undefined) refuse('due', 'Write "due" without an offset, or set "timeZone".');
  if (due === undefined) return;
  if (release > formatTime(due)) refuse('due', `${name} is due before its release.`);
  for (const field of ['release', 'solution', 'answers'] as const)
    if (Math.abs(Date.parse(entry[field] ?? '') - due) > NEARLY_A_YEAR)
      refuse(field, `"${field}" and "due" are about a year or more apart. Is the year right in both?`);
  const bases = parts.flatMap((id) => basesOf(id, lab));
  const isBase = (it: Listed) =>
    it.lab.id === lab.id ? it.parts.some((id) => bases.includes(id)) : it.lab.id === lab.continues?.lab;
  const base = above.find(isBase);
  if (base?.due !== undefined && base.due > due)
    refuse('due', `${name} builds on work that is not due until ${formatTime(base.due)}.`);
}
