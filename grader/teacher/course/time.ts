/**
 * Deadlines and submission times. They are compared as local times, to the minute, because that is all that Moodle's
 * worksheet gives, and because "a day late" must end at the same hour when the clocks change.
 */
import { isDay } from '../../grading/loader/day.ts';

/** In ms. */
export const MINUTE = 60_000;
export const DAY = 24 * 60 * MINUTE;
/** Longer than any break in a course, and shorter than the distance to a date that has the wrong year. */
export const GAP_MAX = 200 * DAY;

export interface Time {
  /** What the clock showed, in ms since it showed 1970-01-01 00:00. */
  readonly clock: number;
  /** How far that clock is ahead of UTC, in ms. Undefined: it is the course's clock. */
  readonly offset?: number | undefined;
}

/** "2027-03-01 23:59", optionally with T, seconds and an offset. A date alone means 23:59. Undefined if invalid. */
export function parseTime(text: string): Time | undefined {
  const form =
    /^(\S{10})(?:[T ]([01]?\d|2[0-3]):([0-5]\d)(?::[0-5]\d(?:\.\d+)?)? ?(?:(Z)|([+-])(0\d|1[0-4]):?([0-5]\d))?)?$/;
  const [, day = '', hour = 23, minute = 59, utc, sign, hours, minutes] = form.exec(text.trim()) ?? [];
  if (!isDay(day)) return undefined;
  const clock = Date.parse(day) + (60 * Number(hour) + Number(minute)) * MINUTE;
  if (sign === undefined) return utc === undefined ? { clock } : { clock, offset: 0 };
  return { clock, offset: (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * MINUTE };
}

/** "2027-03-01 23:59" */
export const formatTime = (clock: number): string => new Date(clock).toJSON().slice(0, 16).replace('T', ' ');

/**
 * What the course's clock showed at that time. `zone`: a name such as Europe/Berlin, or an offset in ms. Undefined if
 * the time has an offset and there is no zone to convert it to. Throws a RangeError for an unknown zone.
 */
export function localTime({ clock, offset }: Time, zone: string | number | undefined): number | undefined {
  if (offset === undefined) return clock;
  if (typeof zone !== 'string') return zone === undefined ? undefined : clock - offset + zone;
  const parts = new Intl.DateTimeFormat('en-US', { timeZone: zone, timeZoneName: 'longOffset' }).formatToParts(
    clock - offset,
  );
  const name = parts.find(({ type }) => type === 'timeZoneName')?.value ?? ''; // "GMT+01:00", or just "GMT"
  return clock - offset + (parseTime(`2000-01-01 00:00${name.slice(3)}`)?.offset ?? 0);
}

/** What a clock shows in that time zone, or else in this machine's (`Time.clock`). */
export const clockAt = (now: Date, zone: string | number | undefined): number =>
  localTime({ clock: now.getTime(), offset: 0 }, zone ?? -now.getTimezoneOffset() * MINUTE) ?? 0;

/** The date in that time zone, or else in this machine's: "2027-03-01". */
export const today = (zone: string | undefined, now = new Date()): string =>
  formatTime(clockAt(now, zone)).slice(0, 10);
