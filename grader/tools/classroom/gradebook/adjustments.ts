/** What a person decided: one CSV file for the whole term, which Lockstep reads but never changes. */
import { didYouMean } from '#engine';
import { resolveLab, UsageError } from '#grading';
import { DAY, parseTime, type Time } from '../../course-file/index.ts';
import { columnOf, csvOf, numberIn, readTable } from '../csv.ts';
import { idsOf, type Member } from '../roster/roster.ts';

export const ADJUSTMENTS = 'adjustments.csv';

const COLUMNS = ['lab', 'student', 'kind', 'value', 'reason'];

export const noAdjustments = csvOf([COLUMNS], true);

/** A time, or how long after the deadline, in ms. */
export type When = Time | { readonly after: number };

export type Decision =
  /** The final points, out of 100. Without `bonus`, the tests decide that. */
  | { readonly kind: 'override'; readonly points: number; readonly bonus: number | undefined }
  /** The lab does not count for this student. */
  | { readonly kind: 'excuse' }
  | { readonly kind: 'extension'; readonly when: When }
  /** When the work counts as handed in. This also accepts a draft. */
  | { readonly kind: 'submitted'; readonly when: When }
  | { readonly kind: 'comment'; readonly text: string };

export type Adjustment = Decision & {
  /** "adjustments.csv:7" */
  readonly place: string;
  readonly lab: string;
  /** An id, a name, a group, or * for everyone. */
  readonly student: string;
  readonly reason: string;
};

const kinds: Record<Decision['kind'], (value: string) => Decision | string> = {
  override(value) {
    const [, given, of = '100', extra] = /^([\d.,]+)(?: ?(?:\/|of) ?([\d.,]+))?(?: ?\+ ?(\d+))?$/.exec(value) ?? [];
    const points = (100 * (numberIn(given) ?? Number.NaN)) / (numberIn(of) ?? Number.NaN);
    // Whoever sets 0 does not mean to leave a bonus.
    const bonus = extra === undefined ? (points === 0 ? 0 : undefined) : Number(extra);
    return points <= 100
      ? { kind: 'override', points, bonus }
      : 'the points out of 100, such as 95; with a bonus, as in 95 + 10; or out of another maximum, as in 19 of 20';
  },
  excuse: (value) => (value === '' ? { kind: 'excuse' } : 'empty'),
  extension(value) {
    const when = whenIn(value);
    return when ? { kind: 'extension', when } : 'the new deadline, such as 2027-03-05 23:59, or 3 days';
  },
  submitted(value) {
    const when = value.toLowerCase() === 'on time' ? { after: 0 } : whenIn(value.replace(/ late$/i, ''));
    return when ? { kind: 'submitted', when } : 'a time such as 2027-03-05 14:30, or on time, or 2 days late';
  },
  comment: (text) => (text === '' ? 'the text of the comment' : { kind: 'comment', text }),
};

function whenIn(value: string): When | undefined {
  const [, number, unit] = /^\+?(\d{1,3}) ?(day|hour)s?$/i.exec(value) ?? [];
  return unit === undefined ? parseTime(value) : { after: (Number(number) * DAY) / (/day/i.test(unit) ? 1 : 24) };
}

/** `shown`: the path as the user knows it. Throws a UsageError that lists every mistake in the file. */
export function readAdjustments(path: string, shown: string): Adjustment[] {
  const table = readTable(path, shown);
  const columns = COLUMNS.map((name) => columnOf(table, name));
  if (columns.includes(-1)) throw new UsageError(`${shown}:1: The first line must be ${COLUMNS.join(',')}`);
  const mistakes: string[] = [];
  const adjustments = table.rows.flatMap(({ line, cells }) => {
    const place = `${shown}:${line}`;
    const refuse = (text: string): [] => {
      mistakes.push(`${place}: ${text}`);
      return [];
    };
    const [lab = '', student = '', word = '', value = '', reason = ''] = columns.map((it) =>
      cells[it]?.replace(/\s+/g, ' '),
    );
    const kind = word.toLowerCase();
    if (cells.slice(table.head.length).some((it) => it !== ''))
      return refuse('There are more cells than columns. Put text with a comma in quotes.');
    if (!Object.hasOwn(kinds, kind))
      return refuse(
        `There is no kind "${word}".${didYouMean(kind, Object.keys(kinds))} Available: ${Object.keys(kinds).join(', ')}.`,
      );
    const decision = kinds[kind as Decision['kind']](value); // checked above
    if (typeof decision === 'string') return refuse(`For ${kind}, the value must be ${decision}.`);
    if (reason === '' && kind !== 'comment') return refuse('Give a reason. The student will see it.');
    try {
      return [{ ...decision, place, lab: resolveLab(lab), student, reason }];
    } catch (error) {
      if (error instanceof UsageError) return refuse(error.message);
      throw error;
    }
  });
  if (mistakes.length > 0) throw new UsageError(mistakes.join('\n'));
  return adjustments;
}

type Named = Pick<Member, 'name' | 'id' | 'aliases' | 'group'>;

/**
 * Student id → that student's adjustments for this lab, in ascending order of precedence: everyone's, the group's, the
 * student's own, and within these the order of the file. Throws a UsageError unless each names exactly one student or
 * group.
 */
export function adjustmentsFor(lab: string, students: readonly Named[], all: readonly Adjustment[]) {
  const found = new Map(students.map(({ id }) => [id, [[], [], []] as Adjustment[][]]));
  const mistakes: string[] = [];
  for (const adjustment of all.filter((it) => it.lab === lab)) {
    const { place, student } = adjustment;
    const word = student.toLowerCase();
    const byId = students.filter((it) => idsOf(it).includes(word));
    const named = byId.length > 0 ? byId : students.filter(({ name }) => name.toLowerCase() === word);
    const group = students.filter((it) => word === '*' || it.group?.toLowerCase() === word);
    const known = students.flatMap(({ name, id, group }) => [id, name, group ?? []].flat());
    if (named.length > 1)
      mistakes.push(`${place}: "${student}" could be ${named.map(({ id }) => id).join(' or ')}. Write the id.`);
    else if (named.length > 0 && group.some((it) => !named.includes(it)))
      mistakes.push(`${place}: "${student}" is both a student and a group. Write a line for each student, by name.`);
    else if (named.length + group.length === 0)
      mistakes.push(
        `${place}: This lab has no student or group "${student}".${didYouMean(student, known)} If they joined late, ` +
          'download the roster again. If they have left, delete the line.',
      );
    const rank = named.length > 0 ? 2 : word === '*' ? 0 : 1;
    for (const { id } of named.length > 0 ? named : group) found.get(id)?.[rank]?.push(adjustment);
  }
  if (mistakes.length > 0) throw new UsageError(mistakes.join('\n'));
  return new Map([...found].map(([id, ranks]) => [id, ranks.flat()] as const));
}

/** The adjustment of these kinds that takes precedence. */
export const lastOf = <K extends Adjustment['kind']>(own: readonly Adjustment[], ...kinds: K[]) =>
  own.findLast((it): it is Adjustment & { kind: K } => kinds.some((kind) => kind === it.kind));

export const sentence = (text: string): string => (/[.?!。]$/.test(text) ? text : `${text}.`);
