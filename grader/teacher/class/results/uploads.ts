/** Accounts for every top-level entry of the submissions, exactly once. */
import { harmless } from '../../../engine/trace/text.ts';
import { plural } from '../../../views/reports/style.ts';
import { csvOf } from '../csv.ts';
import type { Collected } from '../submissions/collect.ts';
import type { Result } from './result.ts';

const outcomes = ['graded', 'superseded', 'set aside'] as const;

export interface Account {
  readonly label: string;
  readonly outcome: (typeof outcomes)[number];
  /** More than one for a group. */
  readonly students: readonly Pick<Result, 'name' | 'id'>[];
  /** A sentence; '' for an entry that was simply graded. */
  readonly why: string;
}

const strayReasons = {
  work: 'It is not a folder, or a zip or tar archive. If a student sent it, put its program in a folder.',
  other: 'It is not a folder, or a zip or tar archive.',
  routine: 'It belongs to the export or to a tool, not to a student.',
  dismissed: 'An adjustment says that it is from nobody in the class.',
};

export function accountsOf({ labels, strays }: Collected, results: readonly Result[]): Account[] {
  const uploads = labels.map((label): Account => {
    const users = results.filter(({ entries }) => entries?.used.includes(label));
    const owners = results.filter(({ entries }) => entries?.superseded.includes(label));
    const students = users.filter(({ isEnrolled }) => isEnrolled);
    const [first] = students;
    if (users.length === 0) return { label, outcome: 'superseded', students: owners, why: `By ${owners[0]?.upload}.` };
    if (first === undefined)
      return {
        label,
        outcome: 'set aside',
        students,
        why: users[0]?.unconfirmed ?? 'It belongs to nobody on the roster.',
      };
    if (first.ungraded !== undefined) return { label, outcome: 'set aside', students, why: first.ungraded };
    return { label, outcome: 'graded', students, why: first.grade.status === 'pending' ? 'The grade is pending.' : '' };
  });
  const others = strays.map(
    ({ label, kind }): Account => ({ label, outcome: 'set aside', students: [], why: strayReasons[kind] }),
  );
  return [...uploads, ...others];
}

export function uploadsCsv(accounts: readonly Account[]): string {
  const rows = accounts.map(({ label, outcome, students, why }) => [
    harmless(label),
    outcome,
    students.map(({ name }) => name).join('; '),
    students.map(({ id }) => id).join('; '),
    why,
  ]);
  return csvOf([['entry', 'outcome', 'name', 'id', 'why'], ...rows], true);
}

/** "12 entries: 9 graded, 1 superseded, 2 set aside" */
export function accountWords(accounts: readonly Account[]): string {
  const counts = outcomes.map((outcome) => `${accounts.filter((it) => it.outcome === outcome).length} ${outcome}`);
  return `${plural(accounts.length, 'entry', 'entries')}: ${counts.join(', ')}`;
}
