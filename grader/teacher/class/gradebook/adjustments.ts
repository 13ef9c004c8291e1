/** What a person decided: one CSV file for the whole term, which a teacher edits by hand or at the desk. */
import { didYouMean } from '../../../engine/base/nearest.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Time } from '../../course/time.ts';
import { csvOf, normalText } from '../csv.ts';
import { lookupBy, type Member, studentFinder } from '../roster/roster.ts';

export const ADJUSTMENTS = 'adjustments.csv';

export const COLUMNS = ['lab', 'student', 'kind', 'value', 'reason'];

export const noAdjustments = csvOf([COLUMNS], true);

/** A time, or how long after the deadline, in ms. */
export type When = Time | { readonly after: number };

export type Decision =
  /** The final points, out of 100. Without `bonus`, the tests decide that. */
  | { readonly kind: 'override'; readonly points: number; readonly bonus: number | undefined }
  /** Out of 100, and negative for a deduction. They go on top of what the tests and the late policy give. */
  | { readonly kind: 'points'; readonly points: number }
  /** The lab does not count for this student. */
  | { readonly kind: 'excuse' }
  | { readonly kind: 'extension'; readonly when: When }
  /** When the work counts as handed in. This also accepts a draft. */
  | { readonly kind: 'submitted'; readonly when: When }
  /** The upload that counts, or a folder or file in it. */
  | { readonly kind: 'upload'; readonly path: string }
  | { readonly kind: 'comment'; readonly text: string };

/** A line of the kind `upload` whose student is `NOBODY`. It concerns everyone, since anyone may be waiting for it. */
type Dismissal = { readonly kind: 'dismissal'; readonly path: string };

export type Adjustment = (Decision | Dismissal) & {
  /** "adjustments.csv:7" */
  readonly place: string;
  /** Its name: "05", "09A". */
  readonly assignment: string;
  /** An id, a name, a group, or * for everyone. */
  readonly student: string;
  readonly reason: string;
};

type Named = Pick<Member, 'name' | 'id' | 'aliases' | 'group'> & { readonly isEnrolled?: boolean };

/** Whom an adjustment is addressed to. */
type Scope = 'everyone' | 'group' | 'student';

/**
 * Student id → that student's adjustments for this assignment, in ascending order of precedence: everyone's, the
 * group's, the student's own, and within these the order of the file. Throws a UsageError unless each names exactly one
 * student or group.
 */
export function adjustmentsFor(assignment: string, students: readonly Named[], all: readonly Adjustment[]) {
  const found = new Map<string, Record<Scope, Adjustment[]>>();
  for (const { id } of students) found.set(id, { everyone: [], group: [], student: [] });
  const findEnrolled = studentFinder(students.filter(({ isEnrolled = true }) => isEnrolled));
  const findAnybody = studentFinder(students);
  const byGroup = lookupBy(students, ({ group = '' }) => [group], [(it) => normalText(it).toLowerCase()]);
  const known = students.flatMap(({ name, id, group }) => [id, name, group ?? []].flat());
  const mistakes: string[] = [];
  for (const adjustment of all.filter((it) => it.assignment === assignment)) {
    const { place, student } = adjustment;
    const word = student.toLowerCase();
    const group = word === '*' ? students : byGroup(word);
    // An upload that is only named like a student or a group must not take their adjustments.
    const enrolled = findEnrolled(student);
    const named = enrolled.length + group.length > 0 ? enrolled : findAnybody(student);
    if (named.length > 1)
      mistakes.push(`${place}: "${student}" could be ${named.map(({ id }) => id).join(' or ')}. Write the id.`);
    else if (named.length > 0 && group.some((it) => !named.includes(it)))
      mistakes.push(`${place}: "${student}" is both a student and a group. Write a line for each student, by name.`);
    else if (word !== '*' && new Set(group.map((it) => it.group)).size > 1)
      mistakes.push(`${place}: "${student}" could be more than one group. Write a line for each student.`);
    else if (named.length + group.length === 0)
      mistakes.push(
        `${place}: This lab has no student or group "${student}".${didYouMean(student, known)} If they joined late, ` +
          'download the roster again. If they have left, delete the line.',
      );
    if (named.length > 0) {
      for (const { id } of named) found.get(id)?.student.push(adjustment);
    } else {
      const scope = word === '*' ? 'everyone' : 'group';
      for (const { id } of group) found.get(id)?.[scope].push(adjustment);
    }
  }
  if (mistakes.length > 0) throw new UsageError(mistakes.join('\n'));
  return new Map([...found].map(([id, own]) => [id, [...own.everyone, ...own.group, ...own.student]] as const));
}

/** The adjustment of these kinds that takes precedence. */
export const prevailingAdjustment = <K extends Adjustment['kind']>(own: readonly Adjustment[], ...kinds: K[]) =>
  own.findLast((it): it is Adjustment & { kind: K } => kinds.some((kind) => kind === it.kind));

/** The lines that say that an upload is from nobody in the class. */
export const dismissalsFor = (assignment: string, all: readonly Adjustment[]) =>
  all.filter((it) => it.kind === 'dismissal').filter((it) => it.assignment === assignment);

export const withFullStop = (text: string): string => (/[.?!。]$/.test(text) ? text : `${text}.`);
