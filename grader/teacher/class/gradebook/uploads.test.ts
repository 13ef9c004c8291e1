import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Content } from '../../../student/hand-in/files.ts';
import { zipOf } from '../../handout/zip.ts';
import { adjustments, courseWith, graded, uploads, worksheet, write } from './fake-class.fixture.ts';

const lab = { submissions: 'lab' };
const withRoster = { ...lab, roster: 'roster.csv' };
const deciding = (...lines: string[]) => ({ 'lab-results/00/adjustments.csv': adjustments(...lines) });

describe('three folders never become one student without a word', () => {
  test("if their names look like Canvas's", async () => {
    const names = ['lab_1_7_ada', 'lab_1_8_bob', 'lab_2_9_cy'];
    const folders = courseWith(uploads('lab', Object.fromEntries(names.map((it) => [it, 50]))));
    expect((await graded(folders, lab)).lines).toHaveLength(3);
    const archive = await zipOf([['client.ts', '50']]);
    const root = courseWith(Object.fromEntries(names.map((it) => [`lab/${it}.zip`, archive])));
    await expect(graded(root, lab)).rejects.toThrow('If it is one, add --layout canvas.');
    await graded(root, { ...lab, layout: 'folders' });
    expect((await graded(root, lab)).lines).toHaveLength(3);
  });

  test('if they are in a folder of their own', async () => {
    const files = { ...uploads('lab/all', { ada: 50, bob: 50, cy: 50 }), 'lab/notes.txt': '' };
    const root = courseWith({ ...files, 'roster.csv': 'id\nada\nbob\ncy' });
    await expect(graded(root, lab)).rejects.toThrow('contains 3 programs');
    expect((await graded(root, { ...lab, layout: 'folders', out: 'one' })).read('review.txt')).toContain('3 copies');
    expect((await graded(root, withRoster)).rows('uploads.csv').map((it) => it.split('|', 2).join())).toEqual([
      'ada,graded',
      'bob,graded',
      'cy,graded',
      'notes.txt,set aside',
    ]);
  });
});

describe('a guess never becomes a grade', () => {
  test.each([
    ['ada/final/client.ts', 'ada/old/client.ts'],
    ['ada/client.ts', 'ada/backup/client.ts'],
    ['ada/client.ts', 'ada/client (1).ts'],
    ['ada/client.ts', 'Ada Lovelace/client.ts'],
    ['ada_7_1_client.ts', 'ada_7_2_client-1.ts'],
  ])('between %s and %s', async (one, other) => {
    const [id, head] = one.includes('/') ? ['ada', 'id,name'] : ['7', 'ID,Student,Section'];
    const files = { [`lab/${one}`]: '100', [`lab/${other}`]: '30', 'roster.csv': `${head}\n${id},Ada Lovelace` };
    const root = courseWith(files);
    const { results, read } = await graded(root, withRoster);
    expect(results[0]?.grade.status).toBe('pending');
    const advice = [...read('review.txt').matchAll(/gets (\d+)\..*?(00,(?:ada|7),upload,[^\n]*)/gs)];
    expect(advice.map(([, points]) => points).sort()).toEqual(['100', '30']);
    for (const [, points, line = ''] of advice) {
      write(root, deciding(line));
      expect((await graded(root, { ...lab, allowLower: true })).results[0]?.grade.points).toBe(Number(points));
    }
    const equal = courseWith({ ...files, [`lab/${other}`]: '100.0' });
    expect((await graded(equal, withRoster)).lines).toEqual(['Ada Lovelace: 100, choice']);
  });

  test('about an upload with a misspelled name', async () => {
    const root = courseWith({ ...uploads('lab', { ada: 90, 'ada (2)': 95, bbo: 80 }), 'roster.csv': 'id\nada\nbob' });
    expect((await graded(root, withRoster)).lines[2]).toMatch(/^bob: pending, closest/);
    write(root, deciding('00,bob,upload,bbbo,Misspelled'));
    await expect(graded(root, lab)).rejects.toThrow('csv:2: No upload has a program at "bbbo". Did you mean "bbo"?');
    write(root, deciding('00,bob,upload,bbo,Misspelled'));
    const { lines, rows } = await graded(root, lab);
    expect(lines).toEqual(['ada: 95, choice', 'bob: 80']);
    expect(rows('uploads.csv')).toEqual([
      'ada|superseded|ada|ada|By ada (2).',
      'ada (2)|graded|ada|ada|',
      'bbo|graded|bob|bob|',
    ]);
  });

  test('about the time of work that comes by email after the export', async () => {
    const root = courseWith({
      'course.yaml': 'results: .\nlate: { percentPerDay: 10, days: 3 }\nlabs: [{ lab: 0, weight: 1, due: 2026-12-23 }]',
      ...uploads('lab', { Ada_1_assignsubmission_file: 50, Cy_3_assignsubmission_file: 70 }),
      ...uploads('late', { Ada: 100, Bob: 80, Cy: 70 }),
      'Grades.csv': worksheet([
        { id: 1, name: 'Ada' },
        { id: 2, name: 'Bob', day: 0 },
        { id: 3, name: 'Cy' },
      ]),
    });
    const late = { submissions: 'late', add: true };
    await graded(root, lab);
    await expect(graded(root, late)).rejects.toThrow(
      /Ada, lab 00: from 50 to pending.*00,s1@example.invalid,submitted,TIME/s,
    );
    write(root, { 'adjustments.csv': adjustments('0,Ada,submitted,1 day late,By email') });
    const expected = ['Ada: 90, 1 day late, choice', 'Bob: pending, untimed', 'Cy: 70'];
    expect((await graded(root, late)).lines).toEqual(expected);
    expect((await graded(root, lab)).lines).toEqual(expected);
    renameSync(join(root, 'late'), join(root, 'moved'));
    await expect(graded(root, lab)).rejects.toThrow('also read the uploads in late, which is gone');
    expect((await graded(root, { ...lab, allowLower: true })).lines[1]).toMatch(/^Bob: missing/);
  });
});

describe('an upload from nobody in the class', () => {
  const files = {
    ...uploads('lab', { ada: 90, sample: 100, Zoe: 50 }),
    'lab/client (1).ts': '',
    'roster.csv': 'id,name\nada,ada\nbob,bob\ns3,Zoë',
  };

  test('can be dismissed with the advice in review.txt, and then nobody waits for it', async () => {
    const root = courseWith(files);
    expect((await graded(root, withRoster)).read('review.txt')).toContain('00,nobody,upload,Zoe,REASON');
    write(root, deciding(...['Zoe', 'sample', 'client (1).ts'].map((it) => `00,Nobody,upload,${it},Ours`)));
    const { lines, rows, read } = await graded(root, lab);
    expect(lines).toEqual(['ada: 90', 'bob: missing, missing', 'Zoë: missing, missing']);
    expect(rows('uploads.csv')).toContain('sample|set aside|||An adjustment says that it is from nobody in the class.');
    expect(read('review.txt')).not.toMatch(/sample|client \(1\)/);
  });

  test.each([
    [['00,nobody,upload,sampel,Ours'], 'csv:2: There is no upload "sampel". Did you mean "sample"?'],
    [['00,nobody,upload,ada,Ours'], 'csv:2: ada cannot be dismissed, because it belongs to ada.'],
    [['00,nobody,upload,Zoe,Ours', '00,s3,upload,Zoe,Hers'], 'Zoe cannot be dismissed, because it belongs to s3.'],
    [['00,nobody,override,0,Ours'], 'has no student or group "nobody"'],
  ])('%s is refused', async (lines, message) => {
    const root = courseWith({ ...files, 'a.csv': adjustments(...lines) });
    await expect(graded(root, { ...withRoster, adjustments: 'a.csv' })).rejects.toThrow(message);
  });
});

describe('a time belongs to one upload', () => {
  const course = 'results: .\nlate: { percentPerDay: 10, days: 3 }\nlabs: [{ lab: 0, weight: 1, due: 2026-12-23 }]';
  const files = { 'course.yaml': course, 'roster.csv': 'id,submitted\nada,2026-12-24\nbob,\ncy,' };
  const late = { submissions: 'late', add: true, allowLower: true };

  test.each(['', '0,ada,extension,2 days,Ill', '0,ada,submitted,on time,Outage'])(
    'and not to the next: %s',
    async (line) => {
      const root = courseWith({
        ...files,
        ...uploads('lab', { ada: 40 }),
        ...uploads('late', { ada: 100 }),
        'adjustments.csv': adjustments(line),
      });
      await graded(root, withRoster);
      for (const options of [late, lab])
        expect((await graded(root, options)).lines[0]).toMatch(/^ada: pending, untimed/);
      write(root, { 'adjustments.csv': adjustments('0,ada,submitted,3 days late,By email') });
      expect((await graded(root, lab)).lines[0]).toMatch(/^ada: 70/);
    },
  );

  test('whoever gets its grade', async () => {
    const root = courseWith({
      ...files,
      ...uploads('lab', { ada: 100, 'ada (2)': 50, cyy_late: 100 }),
      'adjustments.csv': adjustments(
        '0,ada,upload,ada,Asked',
        '0,bob,upload,ada (2),Partner',
        '0,cy,upload,cyy_late,Typo',
      ),
    });
    expect((await graded(root, withRoster)).lines).toEqual([
      'ada: pending, untimed, choice',
      'bob: 45, 1 day late',
      'cy: pending, late, untimed',
    ]);
  });
});

describe('a later batch finds its students', () => {
  const pointsAfter = async (files: Record<string, Content>, submissions = 'late') => {
    const root = courseWith(files);
    await graded(root, lab);
    return (await graded(root, { submissions, add: true, out: 'lab-results/00' })).results.map(
      ({ grade }) => grade.points,
    );
  };
  const sheet = { 'Grades.csv': worksheet(['Ada', 'Bob'].map((name, nth) => ({ id: nth + 1, name, group: 'Red' }))) };

  test("in Moodle's groups, but not by their marker", async () => {
    const late = { ...sheet, ...uploads('late', { Bob: 95 }) };
    expect(await pointsAfter({ ...late, ...uploads('lab', { Red_7_assignsubmission_file: 50 }) })).toEqual([95, 95]);
    expect(await pointsAfter({ ...late, ...uploads('lab', { Ada_1_assignsubmission_file: 50 }) })).toEqual([50, 95]);
  });

  test('in an archive, without a roster', async () => {
    const files = { ...uploads('lab', { ada: 50, bob: 50 }), 'late.zip': await zipOf([['mail/ada/client.ts', '95']]) };
    expect(await pointsAfter(files, 'late.zip')).toEqual([95, 50]);
  });
});

test("an id that is part of someone else's name does not claim their upload", async () => {
  const root = courseWith({
    'roster.csv': 'id,name\nmartin,Paul Martin\nms,Martin Schmidt',
    ...uploads('lab', { martin: 40, 'Martin Schmidt lab0 v2': 90 }),
  });
  const { results } = await graded(root, withRoster);
  expect(results.flatMap((it) => (it.isEnrolled ? (it.grade.points ?? it.grade.status) : []))).toEqual(['pending', 40]);
});
