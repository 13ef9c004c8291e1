import { describe, expect, test } from 'vitest';
import { parseTime } from '../../course/time.ts';
import { adjustments, courseWith, graded, termIn, uploads, worksheet, write } from './fake-class.fixture.ts';
import { gradeOf, type Work } from './grade.ts';
import type { Terms } from './lateness.ts';

describe('late work', () => {
  const terms: Terms = {
    name: '00',
    due: parseTime('2027-03-27 23:59')?.clock,
    zone: 'Europe/Berlin', // the clocks go forward on the 28th
    late: { percentPerDay: 12.5, days: 2, graceMinutes: 5 },
  };
  const work: Work = {
    name: 'Ada',
    id: 'ada',
    aliases: [],
    isEnrolled: true,
    score: { points: 85, of: 100, bonus: 8 },
  };

  test.each([
    ['2027-03-27 23:59:59', 85, 8],
    ['2027-03-28 00:04', 85, 8],
    ['2027-03-28 00:05', 74.38, 7],
    ['2027-03-27T22:59:59Z', 85, 8],
    ['2027-03-28 13:59:00.5 -08:00', 74.38, 7],
    ['2027-03-28T22:00Z', 63.75, 6],
    ['2027-03-29 23:59', 63.75, 6],
    ['2027-03-30 00:00', 0, 0],
  ])('handed in at %s earns %d and %d', (time, points, bonus) => {
    expect(gradeOf({ ...work, submitted: parseTime(time) }, terms, [])).toMatchObject({ points, bonus });
  });

  test('times that cannot be compared are refused, and times that look wrong are reported', () => {
    const at = (time: string, isLate?: boolean) => ({ ...work, submitted: parseTime(time), isLate });
    expect(() => gradeOf(at('2027-03-28T22:00Z'), { ...terms, zone: undefined }, [])).toThrow('Set "timeZone"');
    const dated = { ...terms, release: '2027-03-01', solution: '2027-03-29' };
    const doubtsOf = (it: Work) =>
      gradeOf(it, dated, [])
        .doubts.map(({ text }) => text)
        .join();
    expect(doubtsOf(at('2027-03-28 10:00', false))).toContain('the platform calls it on time');
    expect(doubtsOf(at('2027-03-27 22:00', true))).toContain('the platform calls it late');
    expect(doubtsOf(at('2027-02-27 22:00'))).toContain('before the lab was released');
    expect(doubtsOf(at('2027-03-29 22:00'))).toContain('the solution was already out');
    expect(doubtsOf(at('2027-03-28 10:00', true)) + doubtsOf(at('2027-03-01 00:00', false))).toBe('');
  });
});

describe('adjustments', () => {
  const files = { ...uploads('lab', { ada: 80, bob: 80 }), 'roster.csv': 'id,name\nada,Sam\nbob,Sam\n' };
  const options = { submissions: 'lab', roster: 'roster.csv', adjustments: 'a.csv' };

  test.each([
    ['00,ada,overide,95,x', 'a.csv:2: There is no kind "overide". Did you mean "override"?'],
    ['00,ada,override,105,x', 'the value must be the points out of 100'],
    ['00,ada,override,,x', 'the value must be the points out of 100'],
    ['00,ada,override,5/0,x', 'the value must be the points out of 100'],
    ['00,ada,override,9,5,x', 'more cells than columns'],
    ['00,ada,override,95,', 'Give a reason'],
    ['00,ada,extension,3/5/2027,x', 'the value must be the new deadline'],
    ['99,ada,excuse,,x', 'There is no lab "99"'],
    ['00,adda,excuse,,x', 'has no student or group "adda". Did you mean "ada"?'],
    ['00,,excuse,,x', 'has no student or group ""'],
    ['00,Sam,excuse,,x', '"Sam" could be ada or bob'],
    ['00,ada,comment,"Good\n00,bob,excuse,,x', 'a.csv:2: A quotation mark is not closed'],
  ])('%s is refused', async (line, words) => {
    await expect(graded(courseWith({ ...files, 'a.csv': adjustments(line) }), options)).rejects.toThrow(words);
  });

  test('an override can set the bonus, and 0 removes it', async () => {
    const root = courseWith({
      ...uploads('lab', { a: '50+20', b: '50+20', c: '50+20' }),
      'a.csv': adjustments('0,a,override,0,Copied', '0,b,override,60 + 5,Oral exam', '0,c,override,60,Typo'),
    });
    await graded(root, { submissions: 'lab', adjustments: 'a.csv' });
    expect(termIn(root, 'lab-results').lines).toEqual(['a: 0 = 0 + 0', 'b: 60 = 60 + 5', 'c: 60 = 60 + 20']);
  });

  test("a group's grade is not guessed, and neither is whether a number means a student or a group", async () => {
    const root = courseWith({
      ...uploads('lab', { 1: 100, 2: 20, 3: 50, 4: 50 }),
      'roster.csv': 'id,group\n1,1\n2,1\n3,2\n4,2\n5,2',
      'a.csv': adjustments(),
    });
    expect((await graded(root, options)).lines.map((it) => it.split(',')[0])).toEqual([
      '1: pending',
      '2: pending',
      '3: 50',
      '4: 50',
      '5: 50',
    ]);
    write(root, { 'a.csv': adjustments('0,2,override,1,x') });
    await expect(graded(root, options)).rejects.toThrow('"2" is both a student and a group');
  });

  test('come from any spreadsheet, reach every file, and stay when their option is forgotten', async () => {
    const text =
      '\ufeffLab\tStudent\tKind\tValue\tReason\r\n0\tADA\tOverride\t14,5 of 20\tOral exam\r\n0\t*\tcomment\tSee §3\r\n';
    const root = courseWith({ ...files, 'a.csv': Buffer.from(text, 'utf16le') });
    await graded(root, options);
    const { lines, read } = await graded(root, { submissions: 'lab' });
    expect(lines).toEqual(['Sam: 72.5, overridden', 'Sam: 80']);
    for (const path of ['grades.csv', 'junit.xml', 'feedback/Sam-ada/feedback.txt', 'feedback/Sam-ada/feedback.html'])
      expect(read(path), path).toMatch(/Grade set to 72.5 of 100: Oral exam\..*Comment: See §3\./s);
    expect(read('feedback/Sam-bob/feedback.txt')).not.toContain('Oral');
  });
});

test("the term's table joins the labs by the roster, and follows the course file and the adjustments", async () => {
  const course = (weight: number, parts = '[A, B]') => `results: results
late: { percentPerDay: 10, days: 3 }
labs:
  - { lab: 00, weight: 1, due: 2026-12-23 }
  - { lab: 01, weight: ${weight}, due: 2026-12-23, parts: ${parts} }
  - { lab: 02, weight: 1 }
`;
  const names = ['Ada', 'Bob', 'Cy', 'Di', 'Ed', 'Flo'];
  const exported = (folder: string, from: number, points: (string | number | undefined)[]) => {
    const own = points.flatMap((it, n) =>
      it === undefined ? [] : [[`${names[n]}_${from + n}_assignsubmission_file`, it]],
    );
    return uploads(folder, Object.fromEntries(own), folder);
  };
  const late = { day: 25, status: 'Submitted for grading - 1 day late' };
  const extended = {
    day: 25,
    status: 'Submitted for grading - Extension granted until: Thursday, 24 December 2026, 5:00 PM - 23 hours late',
  };
  const root = courseWith({
    'course.yaml': course(3),
    ...exported('00', 1, ['100+20', 80, 60, undefined, 50]),
    'a.csv': worksheet(
      names.slice(0, 5).map((name, n) => ({ id: 1 + n, name, ...[{}, late, extended, { day: 0 }][n] })),
    ),
    ...exported('01', 101, [70, 35, 56, 63, 7, 70]),
    'b.csv': worksheet(
      names.map((name, n) => ({ id: 101 + n, name, ...[{}, late, {}, {}, { status: 'Draft (not submitted)' }][n] })),
    ),
    'results/adjustments.csv': adjustments(
      '01,Bob,extension,2 days,Ill',
      '01,Bob,extension,1 day,Outage',
      '01,Cy,excuse,,Travel',
    ),
  });
  for (const lab of ['00', '01']) await graded(root, { submissions: lab }, lab);
  expect(termIn(root, 'results')).toMatchObject({
    lines: [
      'Ada: 100 100 = 100 + 5',
      'Bob: 64 50 = 53.5 + 0', // two days late, then within his longer extension
      'Cy: 54 excused = 54 + 0', // one day past her extension in Moodle
      'Di: missing 90 = 67.5 + 0',
      'Ed: 50 pending = undefined + undefined',
      'Flo: unlisted 100 = undefined + undefined',
    ],
    ungraded: ['lab 02'],
    stale: [],
  });

  write(root, {
    'course.yaml': course(1),
    'results/adjustments.csv': adjustments('01,Ed,submitted,on time,Forgot to click', '00,Flo,excuse,,Joined late'),
  });
  const changed = termIn(root, 'results');
  expect([changed.lines[1], changed.lines[4], changed.lines[5], changed.stale]).toEqual([
    'Bob: 64 40 = 52 + 0',
    'Ed: 50 10 = 30 + 0',
    'Flo: excused 100 = 100 + 0',
    ['lab 01'],
  ]);
  write(root, { 'results/adjustments.csv': adjustments() });
  await graded(root, { submissions: '00', out: 'again' });
  expect(() => termIn(root, 'results', 'again')).toThrow('Lab 00 has results in both');
  write(root, { 'course.yaml': course(1, '[A]') });
  expect(() => termIn(root, 'results')).toThrow('Lab 01 was graded on different parts');
  await expect(graded(root, { submissions: '00' }, '03')).rejects.toThrow('Lab 03 is not in course.yaml');
});

test('a changed id is followed by its alias, but not by one that students share', async () => {
  const root = courseWith({
    ...uploads('00', { bob: 10, cy: 20, di: 30 }),
    '00.csv': 'id,email\nbob,none\ncy,none\ndi,di@x',
    ...uploads('01', { ada: 40, bob: 50, cy: 60, dee: 70 }, '01'),
    '01.csv': 'id,email\nada,none\nbob,none\ncy,none\ndee,di@x',
  });
  for (const lab of ['00', '01']) await graded(root, { submissions: lab, roster: `${lab}.csv` }, lab);
  expect(termIn(root, '00-results', '01-results').lines.map((it) => it.split(' =')[0])).toEqual([
    'ada: unlisted 40',
    'bob: 10 50',
    'cy: 20 60',
    'dee: 30 70',
  ]);
});
