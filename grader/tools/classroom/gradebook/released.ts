/** What may be handed out: what the course file releases, except solutions that someone is still working on. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Selection } from '#grading';
import { type CourseFile, DAY, formatTime, releasedOn } from '../../course-file/index.ts';
import { ADJUSTMENTS, readAdjustments } from './adjustments.ts';
import { clockOf, termsOf } from './lateness.ts';

export interface Released extends Pick<Selection, 'labs' | 'solutions'> {
  /** Lab id → the last day on which an extension in the adjustments lets someone hand it in. */
  readonly withheld: ReadonlyMap<string, string>;
}

/** `day`: "2027-03-01". Throws a UsageError if the adjustments have a mistake. */
export function releasedBy(day: string, course: CourseFile): Released {
  const { labs, solutions } = releasedOn(day, course);
  const file = join(course.results, ADJUSTMENTS);
  const all = solutions.length > 0 && existsSync(file) ? readAdjustments(file, file) : [];
  const withheld = new Map<string, string>();
  for (const it of all) {
    if (it.kind !== 'extension' || !solutions.includes(it.lab)) continue;
    const end = clockOf(it.when, termsOf(it.lab, course)) + (course.late?.days ?? 0) * DAY;
    const lastDay = formatTime(end).slice(0, 10);
    if (lastDay >= (withheld.get(it.lab) ?? day)) withheld.set(it.lab, lastDay);
  }
  return { labs, solutions: solutions.filter((lab) => !withheld.has(lab)), withheld };
}
