/** The period that a course's dates cover. A date far outside it usually has the wrong year. */
import { UsageError } from '../../grading/course/errors.ts';
import type { Entries } from './entries.ts';
import { formatTime, GAP_MAX, parseTime } from './time.ts';

/** On the course's clock. */
export interface Period {
  readonly first: number;
  readonly last: number;
}

/** A sentence if the time is too far from the period, and otherwise undefined. */
export function farFrom(period: Period | undefined, clock: number): string | undefined {
  if (period === undefined || (clock >= period.first - GAP_MAX && clock <= period.last + GAP_MAX)) return undefined;
  const dayOf = (it: number) => formatTime(it).slice(0, 10);
  const range = [...new Set([period.first, period.last].map(dayOf))].join(' to ');
  return `${dayOf(clock)} is far from the other dates of this course (${range}). Is the year right?`;
}

/** Throws a UsageError if `--date` is too far from the period. With the wrong year, it releases everything. */
export function checkDate(day: string | undefined, period: Period | undefined): void {
  const mistake = day && farFrom(period, Date.parse(day));
  if (mistake) throw new UsageError(`--date: ${mistake}`);
}

/** The period that contains most of the course file's dates. Refuses the others. Undefined if there are no dates. */
export function periodOf({ given, at }: Entries): Period | undefined {
  const dates: { clock: number; refuse: (text: string) => void }[] = [];
  for (const list of ['labs', 'chapters'] as const)
    for (const [nth, entry] of (given[list] ?? []).entries())
      for (const [field, value] of Object.entries(entry)) {
        const time = parseTime(String(value));
        if (time !== undefined) dates.push({ clock: time.clock, refuse: at(list, nth, field) });
      }
  const clocks = dates.map(({ clock }) => clock).sort((a, b) => a - b);
  const median = clocks[(clocks.length - 1) >> 1];
  if (median === undefined) return undefined;
  const period = { first: median, last: median };
  for (const clock of clocks) if (clock > period.last && !farFrom(period, clock)) period.last = clock;
  for (const clock of clocks.toReversed()) if (clock < period.first && !farFrom(period, clock)) period.first = clock;
  for (const { clock, refuse } of dates) {
    const mistake = farFrom(period, clock);
    if (mistake !== undefined) refuse(mistake);
  }
  return period;
}
