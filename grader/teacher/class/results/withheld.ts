/**
 * Which reports must wait. A report reveals seeds in its commands and saved runs, and their schedules in its diagrams
 * and in whatever the program printed or threw, so it is withheld as a whole.
 */
import { lastMinuteFor } from '../../course/late-policy.ts';
import { clockAt, MINUTE } from '../../course/time.ts';
import type { When } from '../gradebook/adjustments.ts';
import { clockOf } from '../gradebook/lateness.ts';
import { allExtensions } from '../gradebook/released.ts';
import type { Seeds } from '../grading/seeds.ts';
import type { OpenUploads } from '../open-uploads.ts';
import type { Submission } from '../submissions/submission.ts';

/** Student id → the last minute, on the course's clock, in which someone with the same seeds can hand in. */
export type Withheld = ReadonlyMap<string, number>;

/** Has only the students whose reports must still wait. Throws a UsageError if any adjustments have a mistake. */
export function withheldAt(now: Date, opened: OpenUploads, { sameSeeds }: Seeds): Withheld {
  const { assignment, course, submissions, adjustments, terms } = opened;
  const extensionsOf = ({ id, extension }: Submission): When[] => [
    ...(extension ? [extension] : []),
    ...(adjustments.get(id) ?? []).flatMap((it) => (it.kind === 'extension' ? it.when : [])),
  ];
  const endOf = (extensions: readonly When[]) =>
    lastMinuteFor(Math.max(terms.due ?? 0, ...extensions.map((it) => clockOf(it, terms))), terms.late);

  // Another section of the course has the same seeds, but may have its own roster and adjustments.
  const inCourse = sameSeeds && course ? allExtensions(course).filter((it) => it.assignment === assignment.name) : [];
  const endForClass = endOf([...submissions.flatMap(extensionsOf), ...inCourse.map(({ when }) => when)]);
  const clock = clockAt(now, terms.zone);
  const withheld = new Map<string, number>();
  for (const { id, team } of submissions) {
    const end = sameSeeds ? endForClass : endOf(submissions.filter((it) => it.team === team).flatMap(extensionsOf));
    if (clock < end + MINUTE) withheld.set(id, end);
  }
  return withheld;
}
