import fc from 'fast-check';
import { expect, test } from 'vitest';
import { refusalOf, transcriptOf } from '#dev/transcript';
import { DAY } from '../../course/time.ts';
import type { Adjustment, When } from './adjustments.ts';
import { clockOf, latenessOf, mistakeInTime, type Terms, type Timed, termsOf } from './lateness.ts';
import {
  afterDue,
  assignmentNamed,
  comment,
  courseFileWith,
  due,
  extension,
  late,
  submitted,
  terms,
} from './work.fixture.ts';

const HOUR = DAY / 24;
const handedIn = (days: number, minutes = 0) => ({ submitted: afterDue(days, minutes) });
const free = (least: number, most = least) => ({ freeDays: { least, most, waitsFor: [] } });
const grace = { late: { ...late, graceMinutes: 15 } };
const undated = { due: undefined };
const onTime = submitted({ after: 0 });
const oneMoreDay = extension({ after: DAY });

/** `expected`: the share of the points, how late it is, the free late days used, and what is lacking. */
const cases: [title: string, expected: string, work: Timed, terms?: Partial<Terms>, own?: Adjustment[]][] = [
  ['early', '1', { ...handedIn(-2), isLate: false }],
  ['at the deadline', '1', { ...handedIn(0), isLate: false }],
  ['seconds after the deadline', '1', { ...handedIn(0), isLate: true }],
  ['a minute late', '0.9, 1 day late', { ...handedIn(0, 1), isLate: true }],
  ['at the end of the grace period', '1', handedIn(0, 15), grace],
  ['after the grace period', '0.9, 1 day late', handedIn(0, 16), grace],
  ['on the last day', '0.7, 3 days late', handedIn(3)],
  ['after the last day', '0, 4 days late', handedIn(3, 1), free(5)],
  ['without a policy', '1, 2 days late', handedIn(2), { late: undefined }],
  ['without a deadline', '1', handedIn(2), undated],
  ['with enough free days', '1, 2 days late, 2', handedIn(2), free(5)],
  ['with too few free days', '0.9, 2 days late, 1', handedIn(2), free(1)],
  [
    'with a free day that saves nothing',
    '0, 3 days late',
    handedIn(3),
    { ...free(1), late: { ...late, percentPerDay: 50 } },
  ],
  ['with enough free days in any case', '1, 2 days late, 2', handedIn(2), free(2, 4)],
  ['with perhaps enough free days', '1, 2 days late, 1, freeDays', handedIn(2), free(1, 2)],
  ["with the platform's extension", '1', { ...handedIn(2), extension: afterDue(2) }, {}, [oneMoreDay]],
  ['with an extension that adds nothing', '1', { ...handedIn(0), extension: afterDue(0) }],
  ['after an extension', '0.9, 1 day late', { ...handedIn(2), isLate: false }, {}, [comment, oneMoreDay]],
  ['with two corrections', '1', { ...handedIn(2), mayBeLate: true }, {}, [submitted(afterDue(1)), onTime]],
  ['without a time', '1', {}],
  ['marked late', '1, late, time', { isLate: true }, {}, [oneMoreDay]],
  ['perhaps marked late', '1, perhaps late, time', { mayBeLate: true }],
  ['marked late, without a policy', '1, late', { isLate: true }, { late: undefined }],
  ['marked late, without a deadline', '1, late', { isLate: true }, undated, [comment]],
  ['marked late, but extended', '1', { isLate: true }, undated, [extension({ after: 2 * DAY })]],
  ['marked late, but corrected', '1', { isLate: true }, undated, [onTime]],
  ['extended by hours', '1', {}, undated, [extension({ after: 30 * HOUR })]],
  ['extended to a date', '1', { extension: afterDue(1) }, undated],
  ['newer than the roster', '1, time', { isUnsubmitted: true }],
  [
    'with the time of an earlier upload',
    '1, time',
    { ...handedIn(0), isAdded: true, staleTimes: [afterDue(0), afterDue(1)] },
  ],
  [
    'with the correction of an earlier upload',
    '0.9, 1 day late',
    { ...handedIn(1), staleTimes: [{ after: 0 }] },
    {},
    [onTime],
  ],
  ['before an upload that is late', '1, time', { ...handedIn(1), hasLater: true }],
  ['before an upload that is on time', '1', { ...handedIn(0), hasLater: true }],
  ['before an upload without a time', '1', { hasLater: true }],
  ['late only for the platform', '1', { ...handedIn(-1), isLate: true }],
  ['on time only for the platform', '0.9, 1 day late', { ...handedIn(1), isLate: false }],
  ['a late draft', '0.9, 1 day late', { ...handedIn(1), isLate: false, isDraft: true }],
  ['on time, but named late', '1', { ...handedIn(0), mayBeLate: true }],
  ['late, and named late', '0.9, 1 day late', { ...handedIn(1), mayBeLate: true }],
  ['before the release', '1', handedIn(-2), { release: '2027-03-09', solution: '2027-03-11' }],
  ['after the solution', '0.9, 1 day late', handedIn(1), { release: '2027-03-09', solution: '2027-03-11' }],
  ['long after the solution', '0, 9 days late', handedIn(9), { solution: '2027-03-11' }],
];

const latenessFor = (work: Timed, changes: Partial<Terms> = {}, own: Adjustment[] = []) =>
  latenessOf(work, { ...terms, ...changes }, own);

test('each day that has begun costs points or a free late day, and no time is guessed', () => {
  for (const [title, expected, ...given] of cases) {
    const { share, late, freeDays, lacks } = latenessFor(...given);
    expect([String(share), late, freeDays, lacks].filter(Boolean).join(', '), title).toBe(expected);
  }
});

test('penalties are explained, and times that look wrong are reported', async () => {
  const transcript = transcriptOf(
    cases.map(([title, , ...given]) => {
      const { notes, penalty, doubts } = latenessFor(...given);
      return [title, [...notes, ...penalty, ...doubts.map((text) => `? ${text}`)]];
    }),
  );
  await expect(transcript).toMatchFileSnapshot('golden/lateness.txt');
});

test("the course file's deadline and time zone take precedence over --due", () => {
  const typed = { clock: due + DAY, offset: HOUR };
  const course = courseFileWith({ timeZone: 'UTC', acceptsDrafts: true, period: { first: 1, last: 2 } });
  const days = { release: '2027-03-01', solution: '2027-04-01' };
  expect(termsOf(assignmentNamed('00', days), course, typed)).toEqual({
    ...terms,
    ...days,
    zone: 'UTC',
    period: course.period,
    acceptsDrafts: true,
  });
  const assignment = assignmentNamed('00', undated);
  expect(termsOf(assignment, course, typed).due).toBe(typed.clock - HOUR);
  expect(termsOf(assignment, undefined, typed)).toMatchObject({ due: typed.clock, zone: HOUR });
  expect(termsOf(assignment, undefined)).toEqual({ name: '00', acceptsDrafts: false });
});

test("a time with an offset needs the course's time zone, unless there is no deadline", () => {
  const when = { clock: due, offset: 0 };
  expect(clockOf(when, { ...terms, zone: HOUR })).toBe(due + HOUR);
  expect(clockOf(when, { name: '00' })).toBe(due);
  expect(refusalOf(() => clockOf(when, terms))).toMatch(/Set "timeZone".*--due/);
});

test.each<['submitted' | 'extension', When, Partial<Terms>, string | undefined]>([
  ['extension', { after: 200 * DAY }, undated, undefined],
  ['extension', { after: 201 * DAY }, {}, 'more than 200 days'],
  ['extension', { after: 0 }, {}, 'at least 1 hour'],
  ['extension', afterDue(0), {}, 'has no effect'],
  ['extension', { clock: due, offset: 0 }, { zone: HOUR }, undefined],
  ['extension', afterDue(200), {}, undefined],
  ['submitted', { after: 0 }, undated, undefined],
  ['submitted', { after: DAY }, {}, undefined],
  ['submitted', { after: DAY }, undated, 'has no deadline'],
  ['submitted', { after: DAY }, { ...undated, late: undefined }, undefined],
  ['submitted', afterDue(-201), {}, 'Is the year right?'],
  ['submitted', afterDue(-1), { release: '2027-03-09' }, undefined],
  ['submitted', afterDue(-2), { release: '2027-03-09' }, 'before lab 00 was released'],
  ['submitted', afterDue(365), { ...undated, period: { first: due, last: due } }, 'far from the other dates'],
])('the mistake in %s %j, given %j, is: %s', (kind, when, changes, words) => {
  expect(mistakeInTime(kind, when, { ...terms, ...changes })).toEqual(words && expect.stringContaining(words));
});

const time = fc.integer({ min: -120, max: 120 }).map((hours) => due + (hours * DAY) / 24);

function shareOf(submitted: number, extensions: readonly number[]): number {
  const row = { kind: 'extension', place: '', assignment: '00', student: 'ada', reason: '' } as const;
  const own = extensions.map((clock) => ({ ...row, when: { clock, offset: undefined } }));
  return latenessOf({ submitted: { clock: submitted, offset: undefined } }, terms, own).share;
}

test('neither another extension nor handing in earlier ever costs points', () => {
  fc.assert(
    fc.property(time, fc.array(time, { maxLength: 2 }), time, (submitted, extensions, another) => {
      const share = shareOf(submitted, extensions);
      expect(shareOf(submitted, [...extensions, another])).toBeGreaterThanOrEqual(share);
      expect(shareOf(Math.min(submitted, another), extensions)).toBeGreaterThanOrEqual(share);
      expect(share === 1).toBe(submitted <= Math.max(due, ...extensions));
    }),
  );
});

test('an extension moves the deadline, and the whole late policy with it', () => {
  const costOf = (...given: Parameters<typeof latenessFor>) => ({ ...latenessFor(...given), notes: [] });
  const until = afterDue(2);
  const works = [1, 2, 3, 5].flatMap((days) => [0, 1, 15, 16].map((minutes) => handedIn(days, minutes)));
  for (const policy of [{}, grace, { ...grace, ...free(1) }, free(1, 2)])
    for (const work of works) {
      const moved = costOf(work, { ...policy, due: until.clock });
      expect(costOf(work, policy, [extension(until)])).toEqual(moved);
      expect(costOf(work, policy, [extension({ after: 2 * DAY })])).toEqual(moved);
      expect(costOf({ ...work, extension: until }, policy)).toEqual(moved);
    }
});
