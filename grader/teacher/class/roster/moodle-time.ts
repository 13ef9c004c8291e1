/** Reads the times in Moodle's worksheet, which are written out in the teacher's language and time zone. */
import { parseTime, type Time } from '../../course/time.ts';

const LANGUAGES = 'en de fr es it pt nl ca gl sv da nb fi pl cs sk sl hr hu ro bg el tr ru uk he ar id ms et lt lv';

let formats: readonly Intl.DateTimeFormat[] | undefined;

/** "Saturday, 26 December 2026, 4:06 PM", "2026年12月26日 星期六 16:06". Undefined if it cannot be read. */
export function moodleTime(cell = ''): Time | undefined {
  const [clock = '', hour, minute] = /(\d{1,2})[:.h](\d\d)(?=\D*$)/.exec(cell) ?? [];
  const date = cell.slice(0, cell.lastIndexOf(clock)).toLowerCase();
  const numbers: string[] = date.match(/\d+/g) ?? [];
  const year = numbers.find((it) => it.length === 4);
  const others = numbers.filter((it) => it !== year).map((it) => it.padStart(2, '0'));
  // A spreadsheet may have rewritten the date in digits, in an order that we cannot know.
  if (hour === undefined || year === undefined || (numbers[0] !== year && !/\p{L}/u.test(date))) return undefined;
  const monthAndDay = numbers[0] === year ? others : others.toReversed();
  const day =
    others.length === 1
      ? dayWithNamedMonth(date, (month) => `${year}-${month}-${others[0]}`)
      : [year, ...monthAndDay].join('-');
  return day === undefined ? undefined : parseTime(`${day} ${on24HourClock(hour, cell)}:${minute}`);
}

const AM = /(?<![a-z])a\.?\s?m\.?$|上午|午前|오전/i;
const PM = /(?<![a-z])p\.?\s?m\.?$|下午|午後|오후/i;

function on24HourClock(hour: string, cell: string): string {
  if (PM.test(cell)) return String((Number(hour) % 12) + 12);
  if (AM.test(cell)) return String(Number(hour) % 12);
  return hour;
}

/** The weekday must agree too, because one word can name different months: "listopada" in Polish and in Croatian. */
function dayWithNamedMonth(date: string, dayOf: (month: string) => string): string | undefined {
  const options = { weekday: 'long', day: 'numeric', month: 'long', calendar: 'gregory', timeZone: 'UTC' } as const;
  formats ??= LANGUAGES.split(' ').map((language) => new Intl.DateTimeFormat(language, options));
  const days = Array.from({ length: 12 }, (_, n) => dayOf(String(n + 1).padStart(2, '0'))).filter(parseTime);
  for (const format of formats)
    for (const day of days) {
      const words = format.formatToParts(Date.parse(day)).filter(({ type }) => type === 'month' || type === 'weekday');
      if (words.every(({ value }) => date.includes(value.toLowerCase()))) return day;
    }
  return undefined;
}
