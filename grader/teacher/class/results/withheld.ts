/**
 * How long reports must wait. A report reveals seeds in its commands and saved runs, and their schedules in its
 * diagrams and in whatever the program printed or threw, so it is withheld as a whole.
 */
import { lastMinuteFor } from '../../course/late-policy.ts';
import { clockAt, MINUTE } from '../../course/time.ts';
import type { When } from '../gradebook/adjustments.ts';
import { clockOf } from '../gradebook/lateness.ts';
import { allExtensions } from '../gradebook/released.ts';
import type { OpenUploads } from '../open-uploads.ts';
import type { Submission } from '../submissions/submission.ts';

/**
 * The last minute, on the course's clock, in which someone can hand in; undefined once it has passed. Throws a
 * UsageError if any adjustments have a mistake.
 */
export function withheldUntil(now: Date, opened: OpenUploads): number | undefined {
  const { assignment, course, submissions, adjustments, terms } = opened;
  const extensionsOf = ({ id, extension }: Submission): When[] => [
    ...(extension ? [extension] : []),
    ...(adjustments.get(id) ?? []).flatMap((it) => (it.kind === 'extension' ? it.when : [])),
  ];
  // Another section of the course has the same seeds, but may have its own roster and adjustments.
  const inCourse = course ? allExtensions(course).filter((it) => it.assignment === assignment.name) : [];
  const extensions = [...submissions.flatMap(extensionsOf), ...inCourse.map(({ when }) => when)];
  const end = lastMinuteFor(Math.max(terms.due ?? 0, ...extensions.map((it) => clockOf(it, terms))), terms.late);
  return clockAt(now, terms.zone) < end + MINUTE ? end : undefined;
}
