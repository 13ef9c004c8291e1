/** The field `late` of the course file. */
import type { Entries } from './entries.ts';
import { DAY, formatTime, GAP_MAX, MINUTE } from './time.ts';

export interface LatePolicy {
  /** Each day that has begun costs this percentage of the points earned. */
  readonly percentPerDay: number;
  /** Work that is later than this earns nothing, even with free late days. */
  readonly days: number;
  readonly graceMinutes: number;
  /** Each student's budget, for the whole term, of late days that cost nothing. Default: 0. */
  readonly freeDays?: number;
}

export function latePolicyOf({ given: { late }, at }: Entries): LatePolicy | undefined {
  if (late === undefined) return undefined;
  const percentPerDay = Number(late.percentPerDay);
  const days = Number(late.days);
  const graceMinutes = Number(late.graceMinutes ?? 0);
  const freeDays = Number(late.freeDays ?? 0);
  if (percentPerDay > 100 || (percentPerDay > 0 && percentPerDay < 1))
    at('late', 'percentPerDay')('"percentPerDay" must be 0, or from 1 to 100. For 10 %, write 10.');
  for (const [name, value] of Object.entries({ days, freeDays }))
    if (value * DAY > GAP_MAX) at('late', name)(`"${name}" must be at most ${GAP_MAX / DAY}.`);
  if (graceMinutes * MINUTE >= DAY)
    at('late', 'graceMinutes')('"graceMinutes" must be less than a day. Move the deadlines, or set "freeDays".');
  if (freeDays > 0 && days === 0)
    at('late', 'freeDays')('Nobody can use a free late day while "days" is 0. Set "days" to the limit for one lab.');
  return { percentPerDay, days, graceMinutes, freeDays };
}

/** The last minute in which work with this deadline can earn points, on the same clock. */
export function lastMinuteFor(due: number, late: LatePolicy | undefined): number {
  const { days = 0, graceMinutes = 0 } = late ?? {};
  return due + Math.max(days * DAY, graceMinutes * MINUTE);
}

/** The day of that minute: "2027-03-04". */
export const lastDayFor = (due: number, late: LatePolicy | undefined): string =>
  formatTime(lastMinuteFor(due, late)).slice(0, 10);
