import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readTree } from '../../../student/hand-in/tree.ts';
import { parseTime } from '../../course/time.ts';
import { adjustments, courseWith, graded, type Participant, uploads, worksheet, write } from './fake-class.fixture.ts';

const lab = { submissions: 'lab' };
const out = 'lab-results/00';
const moodle = (points: Record<string, string | number>) =>
  uploads('lab', Object.fromEntries(Object.entries(points).map(([name, it]) => [`${name}_assignsubmission_file`, it])));
const returnedBy = async (root: string) =>
  (await readTree(join(root, out, 'moodle-feedback.zip'), '', (name) => name.endsWith('_feedback.txt'))).filter(
    (it) => it.bytes,
  );
const [ada, bob, cy] = [
  { id: 1, name: 'Ada' },
  { id: 2, name: 'Bob' },
  { id: 3, name: 'Cy' },
] as const;

const lateCourse = 'results: .\nlate: { percentPerDay: 10, days: 2 }\nlabs: [{ lab: 0, weight: 1, due: 2027-03-01 }]';

describe('Moodle', () => {
  test('the comment has the bonus that counts, if a late penalty or an override has changed it', async () => {
    const root = courseWith({
      'course.yaml': lateCourse,
      ...moodle({ Ada_1: '100+20', Bob_2: '100+20', Cy_3: '100+20' }),
      'Grades.csv': worksheet([ada, bob, cy]),
      'adjustments.csv': adjustments('00,Bob,submitted,1 day late,By email', '00,Cy,override,0,Copied'),
    });
    const rows = (await graded(root, lab)).rows('moodle-all.csv');
    expect(rows.map((row) => /Bonus points that count: (\d+)/.exec(row)?.[1])).toEqual([undefined, '18', '0']);
  });

  test('the worksheet beside the export shows late work, drafts, and everyone without files', async () => {
    const root = courseWith({
      ...moodle({ 'Ada ODell_1': 100, Dara_9: 30, 'Zoë Müller, Jr._4': 70, Gone_77: 50 }),
      'Grades.csv': worksheet([
        { id: 1, name: "Ada O'Dell" },
        { id: 4, name: 'Zoë Müller, Jr.', day: 26, status: 'Submitted for grading - 1 day 23 hours late' },
        { id: 6, name: 'Opal', status: 'Reopened' },
        { id: 9, name: 'Dara', status: 'Draft (not submitted)' },
        { id: 11, name: 'Noel', day: 0, status: 'No submission - Assignment is overdue by: 2 days' },
      ]),
      'other lab.csv': worksheet([{ id: 101, name: "Ada O'Dell" }]),
    });
    const first = await graded(root, lab);
    expect(first.lines).toEqual([
      "Ada O'Dell: 100",
      'Dara: pending, draft',
      'Gone: 50, stranger',
      'Noel: missing, missing',
      'Opal: pending, absent',
      'Zoë Müller, Jr.: 70, late',
    ]);
    expect(first.rows('moodle.csv').map((it) => it.split('|', 3).join())).toEqual([
      "Participant 1,Ada O'Dell,100",
      'Participant 4,Zoë Müller, Jr.,70',
    ]);
    expect(first.read('class.html')).toMatch(/^(?!.*(Müller|example\.invalid)).*students graded/s);
    expect(first.read('review.txt')).toMatch(/Opal.*Dara.*00,s9@example.invalid,submitted,2026-12-23 16:06.*Noel/s);
    expect((await graded(root, { ...lab, due: parseTime('2026-12-24T16:06') })).lines[5]).toMatch(/70, 2 days late$/);
    expect((await graded(root, lab)).lines[5]).toMatch(/2 days late$/); // the deadline is remembered
    await expect(graded(root, { ...lab, roster: 'other lab.csv' })).rejects.toThrow('its own grading worksheet');
    write(root, {
      'Grades (1).csv': worksheet([
        { id: 1, name: 'Ada Odell' },
        { id: 9, name: 'Dara' },
      ]),
    });
    await expect(graded(root, lab)).rejects.toThrow('several rosters for this export: Grades (1).csv, Grades.csv.');
    const chosen = await graded(root, { ...lab, roster: 'Grades (1).csv', allowLower: true });
    expect((await graded(root, lab)).lines).toEqual(chosen.lines);
  });

  test('points are scaled to the maximum grade, and every feedback file starts with a letter', async () => {
    const root = courseWith({
      ...moodle({ '. Sutarno_1': 75, '~_2': '100+20' }),
      'Grades.csv': worksheet(
        [
          { id: 1, name: '. Sutarno' },
          { id: 2, name: '~' },
        ],
        '20.00',
      ),
    });
    expect((await graded(root, lab)).rows('moodle.csv')).toEqual([
      'Participant 1|. Sutarno|15||75 of 100 points, and 0 of 20 bonus points. Grade: 15 of 20.',
      'Participant 2|~|20||100 of 100 points, and 20 of 20 bonus points. Grade: 20 of 20.',
    ]);
    expect((await returnedBy(root)).map(({ path }) => path.join())).toEqual([
      'Sutarno_1_assignsubmission_file_feedback.txt',
      'Student_2_assignsubmission_file_feedback.txt',
    ]);
  });

  test("each member of a group gets a row, and the group's feedback has nobody's adjustments", async () => {
    const members: Participant[] = [
      { id: 58, name: 'Ada', group: 'Team A' },
      { id: 59, name: 'Wei', group: 'Team A' },
      { id: 2, name: 'Wei', group: 'Team_B 2' },
      { id: 1, name: 'Ming', group: '第三组' },
      { id: 54, name: 'Noel', group: 'Default group' },
    ];
    const root = courseWith({
      ...moodle({ 'Team A_1': 100, 'Team B 2_2': 75, 第三组_3: 10, 'Default group': 30 }),
      'Grades.csv': worksheet(members),
      [`${out}/adjustments.csv`]: adjustments('0,Ada,override,80,Private matter', '0,team a,override,90,Shared'),
    });
    const { rows, read } = await graded(root, lab);
    expect(rows('moodle.csv').map((it) => it.split('|', 3).join())).toEqual([
      'Participant 58,Ada,80',
      'Participant 1,Ming,10',
      'Participant 54,Noel,30',
      'Participant 2,Wei,75',
      'Participant 59,Wei,90',
    ]);
    expect(read('feedback/Ada-s58@example.invalid/feedback.txt')).toContain('Private matter');
    const [shared] = await returnedBy(root);
    expect(shared?.path).toEqual(['Team A_1_assignsubmission_file_feedback.txt']);
    expect(String(shared?.bytes)).toMatch(/^Feedback on lab 00 for Team A\.(?!.*(Private|Ada))/s);
  });

  test('the default group, and a group with an extension for one member, are reviewed', async () => {
    const late = { day: 25, status: 'Submitted for grading - 1 day late', group: 'R&D' };
    const root = courseWith({
      ...moodle({ 'Ramp;D_1': 100, 'Default group': 50 }),
      'Grades.csv': worksheet([
        ...[ada, bob].map((it) => ({ ...it, ...late })),
        ...[cy, { id: 4, name: 'Di' }].map((it) => ({ ...it, group: 'Default group' })),
      ]),
      'course.yaml': lateCourse.replace('2027-03-01', '2026-12-24'),
      'adjustments.csv': adjustments('0,Ada,extension,1 day,Ill'),
    });
    const { lines, rows } = await graded(root, lab);
    expect(lines).toEqual(['Ada: 100', 'Bob: 90, 1 day late, group', 'Cy: 50, group', 'Di: 50, group']);
    expect(rows('moodle.csv')[1]).toMatch(/1 day late, which costs 10 %\. Grade: 90 of 100\.$/);
  });

  test("a group's id is not taken for a participant number", async () => {
    const root = courseWith({ ...moodle({ 'Team A_1': 100, 'Team B_2': 75 }), 'Grades.csv': worksheet([ada, bob]) });
    await expect(graded(root, { ...lab, roster: 'Grades.csv' })).rejects.toThrow('2 of the 2 uploads belong to nobody');
  });

  test('an upload that is newer than the worksheet is not assumed to be on time', async () => {
    const root = courseWith({
      ...moodle({ Ada_1: 100, Bob_2: 75 }),
      'Grades.csv': worksheet([ada, { ...bob, day: 0 }]),
      'course.yaml': lateCourse,
    });
    expect((await graded(root, lab)).lines).toEqual(['Ada: 100', 'Bob: pending, untimed']);
  });

  test('a grade by hand counts even if an old export had it, and only a new decision replaces it', async () => {
    const root = courseWith({ ...moodle({ Ada_1: 30, Bob_2: 87 }), 'Grades.csv': worksheet([ada, bob]) });
    const after = async (files: Record<string, string>) => {
      write(root, files);
      return (await graded(root, lab)).lines[0];
    };
    const showing = (grade?: string) => ({
      'Grades.csv': worksheet([
        { ...ada, ...(grade && { grade }) },
        { ...bob, grade: '87' },
      ]),
    });
    const deciding = (...lines: string[]) => ({ [`${out}/adjustments.csv`]: adjustments(...lines) });
    expect([
      await after({}),
      await after(deciding('0,Ada,override,89.6,tpyo')),
      await after(showing('90')), // without decimals
      await after(showing('30')),
      await after(deciding('0,Ada,override,89.6,typo')),
      await after(showing()),
      await after(showing('40')),
      await after(deciding('0,Ada,override,89.6,typo', '0,Ada,override,89.6,It stands')),
    ]).toEqual(
      ['30', '89.6', '89.6', 'pending, byHand', 'pending, byHand', '89.6', 'pending, byHand', '89.6, replaced'].map(
        (it) => `Ada: ${it}`,
      ),
    );
  });

  test('a regrading exports only what changed, and never overwrites a grade given by hand', async () => {
    const comment = (points: number) => `${points} of 100 points, and 0 of 20 bonus points.`;
    const root = courseWith({
      ...moodle({ Ada_1: 100, Bob_2: 75, Cy_3: 30 }),
      'Grades.csv': worksheet([ada, bob, cy]),
    });
    const changed = async () => (await graded(root, lab)).rows('moodle.csv').map((it) => it.split('|').slice(1).join());
    expect([await changed(), await changed()].map((it) => it.length)).toEqual([3, 3]);
    write(root, moodle({ Bob_2: 80 }));
    // The second run must not lose the row: it may not have been uploaded.
    expect([await changed(), await changed()]).toEqual(Array(2).fill([`Bob,80,,${comment(80)}`]));
    expect((await graded(root, lab)).rows('moodle-all.csv')).toHaveLength(3);

    const fresh = worksheet([
      { ...ada, grade: '100.00', comment: `${comment(100)} Elegant!` },
      { ...bob, grade: '80.00', comment: comment(80) },
      { ...cy, grade: '95.00', comment: 'Only a typo.' },
    ]);
    write(root, { 'Grades.csv': fresh });
    expect(await changed()).toEqual([]);
    write(root, moodle({ Ada_1: 90, Cy_3: 35 }));
    const regraded = await graded(root, { ...lab, allowLower: true });
    expect(regraded.lines).toEqual(['Ada: 90', 'Bob: 80', 'Cy: pending, byHand']);
    expect([regraded.read('moodle-all.csv'), (await returnedBy(root)).map(({ path }) => path)].join()).not.toContain(
      'Cy',
    );
    expect(await changed()).toEqual([`Ada,90,,${comment(90)} Elegant!`]);

    const [line = ''] = /00,s3.*REASON/.exec(regraded.read('review.txt')) ?? [];
    write(root, {
      [`${out}/adjustments.csv`]: adjustments(line.replace('REASON', 'Only a typo.')),
    });
    expect((await changed())[1]).toBe(`Cy,95,,${comment(35)} Grade set to 95 of 100: Only a typo.`);
    write(root, { 'Grades.csv': fresh.replace('95.00', '97.00') });
    expect((await graded(root, lab)).lines[2]).toBe('Cy: pending, byHand');
    rmSync(join(root, out, 'adjustments.csv'));
    await expect(graded(root, lab)).rejects.toThrow(
      'read the adjustments from lab-results/00/adjustments.csv, which is gone',
    );
  });
});

describe('Canvas', () => {
  test('an anonymous export gets no file to import', async () => {
    const root = courseWith(uploads('lab', { anon_aB3xZ_9001_: 30, LATE_anon_12kQm_9011_: 50 }));
    expect((await graded(root, lab)).lines).toEqual(['anon: 50, late', 'anon: 30']);
    expect(existsSync(join(root, out, 'canvas.csv'))).toBe(false);
  });

  test("the gradebook gives the lab's column and its points; late work waits for its time", async () => {
    const root = courseWith({
      ...uploads('lab', { quillada_7_1_: '100+20', chenwei_LATE_8_2_: 80, roycy_LATE_9_3_: 80 }),
      'course.yaml': `${lateCourse}\nroster: book.csv`,
      'book.csv':
        'Student;ID;SIS User ID;SIS Login ID;Section;Lab 0: Warm-up (41);Lab 01 (42);Current Score\n' +
        ';;;;;Manual Posting;;\n    Points Possible;;;;;10,00;100,00;(read only)\n' +
        'Quill, Ada;7;A7;ada;S;;;\nChen, Wei;8;A8;wei;S;;;\nRoy, Cy;9;A9;cy;S;;;\nShow, No;10;;no;S;;;\nStudent, Test;99;;;S;;;\n',
      'adjustments.csv': adjustments(
        '00,A9,submitted,2 days late,From SpeedGrader',
        '00,no,excuse,,Ill',
        '00,wei,extension,1 hour,Outage',
      ),
    });
    const { lines, read } = await graded(root, lab);
    expect(lines).toEqual([
      'Chen, Wei: pending, late, untimed',
      'Quill, Ada: 100',
      'Roy, Cy: 64, 2 days late',
      'Show, No: excused',
    ]);
    expect(read('canvas.csv').split('\r\n')).toEqual([
      'Student,ID,SIS User ID,SIS Login ID,Section,Lab 0: Warm-up (41),Lab 00 bonus',
      'Points Possible,,,,,10,0',
      '"Quill, Ada",7,A7,ada,S,10,2',
      '"Roy, Cy",9,A9,cy,S,6.4,0',
      '"Show, No",10,,no,S,EX,0',
      '',
    ]);

    // The gradebook does not show that the bonus is out of date.
    const book = readFileSync(join(root, 'book.csv'), 'utf8')
      .replace('ada;S;', 'ada;S;10,00')
      .replace('cy;S;', 'cy;S;6,40');
    write(root, { 'book.csv': book.replace('no;S;', 'no;S;EX'), ...uploads('lab', { quillada_7_1_: '100+10' }) });
    expect((await graded(root, { ...lab, allowLower: true })).rows('canvas.csv').slice(1)).toEqual([
      'Quill, Ada|7|A7|ada|S|10|1',
    ]);
  });
});
