/** Every count of students refers to the roster. An upload without an owner has a result too, but is not a student. */
import { plural } from '../../../views/reports/style.ts';
import type { Submission } from '../submissions/submission.ts';

type Listed = Pick<Submission, 'isEnrolled' | 'upload'>;

export const enrolledIn = <T extends Listed>(all: readonly T[]): T[] => all.filter(({ isEnrolled }) => isEnrolled);

/** How many uploads count for nobody on the roster. Several unknown authors may share one. */
export function countUnmatched(all: readonly Listed[]): number {
  const uploads = new Set(all.flatMap(({ upload }) => upload ?? []));
  for (const { upload = '' } of enrolledIn(all)) uploads.delete(upload);
  return uploads.size;
}

/** A sentence with a space before it, to follow a count of students; '' if there are no such uploads. */
export function unmatchedWords(all: readonly Listed[]): string {
  const count = countUnmatched(all);
  return count === 0 ? '' : ` Not counted: ${plural(count, 'upload')} not matched to anyone on the roster.`;
}
