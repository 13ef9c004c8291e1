import { expect, test } from 'vitest';
import { clockAt, formatTime, localTime, parseTime, today } from './time.ts';

const HOUR = 3_600_000;

test('a time with an offset is the instant that ISO 8601 says, to the minute', () => {
  for (const time of ['00:00', '19:07:59', '23:59:30.125'])
    for (const zone of ['Z', '+05:45', '-08:00', '+14:00']) {
      const text = `2028-02-29T${time}${zone}`;
      const parsed = parseTime(text);
      expect(parsed && localTime(parsed, HOUR), text).toBe(new Date(text).setUTCSeconds(0, 0) + HOUR);
    }
});

test('a date alone means its last minute, and a time may be written loosely', () => {
  expect(parseTime(' 2027-03-01 ')).toEqual({ clock: Date.UTC(2027, 2, 1, 23, 59) });
  expect(parseTime('2027-03-01 9:05 -0800')).toEqual({ clock: Date.UTC(2027, 2, 1, 9, 5), offset: -8 * HOUR });
});

test('anything else is not a time', () => {
  const texts = ['2027-02-29', '2027-03-01 24:00', '2027-03-01 9:60', '2027-03-01 9:05 PM', 'by 2027-03-01', ''];
  expect(texts.filter(parseTime)).toEqual([]);
});

test('a time zone has the offset of that very instant', () => {
  // Berlin's clocks go forward at 01:00 UTC.
  const at = (hour: number) => ({ clock: Date.UTC(2027, 2, 28, hour), offset: 5 * HOUR });
  expect([5, 6].map((hour) => formatTime(localTime(at(hour), 'Europe/Berlin') ?? 0))).toEqual([
    '2027-03-28 01:00',
    '2027-03-28 03:00',
  ]);
  expect(localTime(at(5), undefined)).toBeUndefined();
  expect(localTime({ clock: 7 }, 'Europe/Berlin')).toBe(7);
});

test("the present is read in the course's time zone, or else in the machine's", () => {
  const now = Object.assign(new Date('2027-03-01T23:00Z'), { getTimezoneOffset: () => -120 });
  expect(formatTime(clockAt(now, undefined))).toBe('2027-03-02 01:00');
  expect(today('UTC', now)).toBe('2027-03-01');
});
