import { expect, test } from 'vitest';
import { formatTime } from '../../course/time.ts';
import { moodleTime } from './moodle-time.ts';

test.each([
  ['Wednesday, November 4, 2026, 12:10 PM', '2026-11-04 12:10'],
  ['miércoles, 4 de noviembre de 2026, 15:10', '2026-11-04 15:10'],
  ['środa, 4 listopada 2026, 15:10', '2026-11-04 15:10'],
  ['nedjelja, 4. listopada 2026., 15:10', '2026-10-04 15:10'],
  ['2026年 11月 4日(水曜日) 15:10', '2026-11-04 15:10'],
  ['Thursday, 4 November 2026, 15:10', undefined],
  ['Thứ Tư, 4 tháng 11 2026, 3:10 PM', '2026-11-04 15:10'],
  ['11/04/2026 15:10', undefined], // a spreadsheet has rewritten it, in an order that we cannot know
  ['2026-11-04 15:10', '2026-11-04 15:10'],
  ['Mittwoch, 04.11.2026, 15:10 Uhr', '2026-11-04 15:10'],
  ['Monday, 4 January 2027, 12:10 AM', '2027-01-04 00:10'],
  ['Friday, 4 December 2026, 9:10 AM', '2026-12-04 09:10'],
  ['2026-11-04 12:10 a. m.', '2026-11-04 00:10'],
  ['2026-11-04 3:10 p. m.', '2026-11-04 15:10'],
  ['2026年11月4日 下午 3:10', '2026-11-04 15:10'],
  ['am 4.11.2026 um 12:10', '2026-11-04 12:10'],
  ['Sunday, 32 November 2026, 15:10', undefined],
  ['Wednesday, 4 November 2026', undefined],
  ['Wednesday, 4 November, 15:10', undefined],
  [undefined, undefined],
])('the time "%s" is %s', (cell, time) => {
  const read = moodleTime(cell);
  expect(read && formatTime(read.clock)).toBe(time);
});
