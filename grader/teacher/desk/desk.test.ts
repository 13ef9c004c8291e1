/** The class, a student, adjustments and exports, with programs that are just their points. */
import '../class/gradebook/fake-class.fixture.ts';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { losingPowerAtEveryWrite } from '#dev/failing-writes';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { base, courseOf, lab } from '../class/gradebook/commands.fixture.ts';
import {
  adjustments,
  courseWith,
  graded,
  graders,
  termIn,
  uploads,
  worksheet,
  write,
} from '../class/gradebook/fake-class.fixture.ts';
import type { Grade } from '../class/gradebook/grade.ts';
import { Busy, Conflict, exclusively } from '../class/records/lock.ts';
import { writeRecords } from '../class/records/store.ts';
import { deskAt, deskOptions, openTab } from './desk.fixture.ts';
import { serveDesk } from './serve.ts';

// The pages would take most of the time.
vi.mock(import('../../web/report/html.ts'), () => ({ renderHtml: async ({ points }) => `${points} points` }));
vi.mock(import('../class/results/class-page.ts'), () => ({ classPage: async () => 'the class page' }));

/** Ada has 90 points and Bob 80, and both are two days late. */
async function newCourse(files: Record<string, string> = {}) {
  const root = courseWith({ ...base, ...files });
  await graded(root, lab);
  const read = (path: string) => readFileSync(join(root, 'results', path), 'utf8').replace(/^\ufeff/, '');
  return { root, desk: deskAt(root), read };
}

describe('adjustments', () => {
  test('added points stay on top of a regrade, and every change can be undone', async () => {
    const { root, desk, read } = await newCourse();
    const ada = openTab(desk, 'ada');
    expect([ada.column()?.cell, await ada.add('points', '+5'), await ada.add('submitted', 'on time')]).toEqual([
      72, 77, 95,
    ]);
    expect(read('adjustments.csv')).toContain("00,ada,points,'+5,Because");
    expect(desk.overview().labs).toMatchObject([{ isStale: true }]);
    write(root, uploads('lab', { ada: 92 }));
    expect((await graded(root, lab)).read('feedback/ada/feedback.txt')).toMatch(
      /97 out of 100.*5 points added: Because/s,
    );
    expect([await ada.undo(1), await ada.undo(0)]).toEqual([78.6, 73.6]);
    await graded(root, lab); // without --allow-lower
    expect(
      openTab(desk, 'ada')
        .column()
        ?.history.map(({ after }) => after),
    ).toEqual(['72', '77', '95', '97', '78.6', '73.6']);
    expect(desk.overview().labs).toMatchObject([{ isStale: false }]);
  });

  test('after any edits, `class` gives the grades that the desk showed, and undoing restores the file', async () => {
    const { root, desk, read } = await newCourse();
    const lines = [
      ['points', '+30'],
      ['points', '-7.5'],
      ['override', '50'],
      ['extension', '1 day'],
      ['excuse', ''],
    ];
    const edit = fc.tuple(fc.constantFrom('ada', 'bob', 'cy'), fc.constantFrom(...lines), fc.boolean());
    const cells = () => desk.overview().rows.map((it) => it.cells[0]);
    const start = [cells(), read('adjustments.csv')];
    const property = fc.asyncProperty(fc.array(edit, { minLength: 1, maxLength: 4 }), async (edits) => {
      for (const [id, [kind = '', value = ''], isForAll] of edits)
        await openTab(desk, id).add(kind, value, isForAll ? '*' : id);
      const shown = cells();
      expect((await graded(root, lab)).results.map(({ grade }) => grade.points ?? grade.status)).toEqual(shown);
      for (const id of ['ada', 'bob', 'cy']) {
        const tab = openTab(desk, id);
        while (tab.column()?.lab?.lines.length) await tab.undo(0);
      }
      expect([cells(), read('adjustments.csv')]).toEqual(start);
    });
    await fc.assert(property, { numRuns: 8 });
  });

  test('two tabs cannot overwrite each other, but can work on different students', async () => {
    const { desk } = await newCourse();
    const [first, second, other] = [openTab(desk, 'ada'), openTab(desk, 'ada'), openTab(desk, 'bob')];
    const outcomes = await Promise.allSettled([
      first.add('points', '1'),
      second.add('points', '2'),
      other.add('points', '3'),
    ]);
    expect(outcomes).toMatchObject([{ value: 73 }, { reason: expect.any(Conflict) }, { value: 67 }]);
  });

  test('a mistake, or a running command, changes nothing', async () => {
    const { root, read } = await newCourse();
    const before = read('adjustments.csv');
    const ada = openTab(deskAt(root, 0), 'ada');
    await expect(ada.add('override', '+5')).rejects.toThrow(/^For override.*the kind "points"/);
    await expect(ada.add('upload', 'nowhere')).rejects.toThrow('There is no upload "nowhere"');
    const waiting = { signal: AbortSignal.abort() };
    await exclusively(
      () => [join(root, 'results')],
      waiting,
      () => expect(ada.add('points', '5')).rejects.toThrow(Busy),
    );
    expect(read('adjustments.csv')).toBe(before);
  });

  test("the teacher's own columns and delimiter stay", async () => {
    const own = 'by;Lab;student;kind;value;reason\r\nAnn;0;bob;comment;Fine, thanks;\r\n';
    const { desk, read } = await newCourse({ 'results/adjustments.csv': own });
    await openTab(desk, 'ada').add('points', '2,5');
    expect(read('adjustments.csv')).toBe(`${own};00;ada;points;2,5;Because\r\n`);
  });

  test("an edit does not record another student's loss", async () => {
    const { root, desk } = await newCourse({ 'results/adjustments.csv': adjustments('0,bob,points,5,Typo') });
    write(root, { 'results/adjustments.csv': adjustments() });
    await openTab(desk, 'ada').add('points', '-5');
    await openTab(desk, 'ada').add('comment', 'Well done', '*');
    await expect(graded(root, lab)).rejects.toThrow(/1 recorded grade:\n {2}bob/);
  });

  test('after a power failure, an edit is all there or not at all, and it is there if it was confirmed', async () => {
    const { root, desk } = await newCourse();
    const deduct = () => openTab(desk, 'ada').add('points', '-2');
    for await (const { where, isFinished } of losingPowerAtEveryWrite(root, deduct, { stride: 3 })) {
      expect(isFinished ? [70] : [70, 72], where).toContain(desk.overview().rows[0]?.cells[0]);
      termIn(root, 'results').save();
    }
  });
});

test('the class has flags for what needs a person, and a student has the remedy', async () => {
  const roster = 'id,name,submitted\nada,Ada,2026-10-09\nbob,Bob,2026-10-09\ns3,Zoë Müller,2026-10-09\ns4,Gus Olsen,';
  const { root, desk } = await newCourse({ 'roster.csv': roster, ...uploads('lab', { 'Zoe Mueller': 70 }) });
  const urgent = () =>
    desk.overview().rows.flatMap(({ id, flags }) => flags.flatMap((it) => (it.isUrgent ? `${id}: ${it.label}` : [])));
  expect(urgent()).toEqual(['s4: whose upload?', 's3: similar name']);
  expect(desk.overview().labs[0]?.strays).toEqual(['Zoe Mueller']);
  const zoe = openTab(desk, 's3');
  expect(zoe.column()?.lab?.concerns[0]?.line).toEqual({
    student: 's3',
    kind: 'upload',
    value: 'Zoe Mueller',
    reason: '',
  });
  await zoe.add('upload', 'Zoe Mueller');
  await graded(root, lab);
  expect(urgent()).toEqual([]);
  expect(desk.program({ lab: '00', id: 's3' })).toContainEqual(['client.ts', '70']);
});

test('an upload from nobody in the class can be dismissed, and that can be undone', async () => {
  const roster = 'id,name,submitted\nada,Ada,2026-10-09\nbob,Bob,2026-10-09\ns4,Gus Olsen,';
  const { root, desk } = await newCourse({ 'roster.csv': roster, ...uploads('lab', { sample: 70 }) });
  const state = () => {
    const { rows, labs } = desk.overview();
    return [rows[2]?.cells[0], rows[2]?.flags[0]?.label, labs[0]?.isStale, labs[0]?.strays.join()];
  };
  const gus = openTab(desk, 's4');
  expect(gus.column()?.lab?.concerns[1]?.line).toMatchObject({ student: 'nobody', kind: 'upload', value: 'sample' });
  await gus.add('upload', 'sample', 'nobody');
  expect(state()).toEqual(['pending', 'waits for the update', true, 'sample']);
  await graded(root, lab);
  expect(state()).toEqual(['missing', 'no upload', false, '']);
  expect(openTab(desk, 'ada').column()?.lab?.lines).toEqual([]);
  const { lines, version = '' } = desk.overview().labs[0]?.dismissals ?? {};
  expect(lines).toMatchObject([{ value: 'sample' }]);
  const undo = () => desk.undoDismissal({ lab: '00', version, change: { remove: 0 } });
  await undo();
  await expect(undo()).rejects.toThrow(Conflict);
  expect(state()).toEqual(['missing', 'waits for the update', true, '']);
  await graded(root, lab);
  expect(state()).toEqual(['pending', 'whose upload?', false, 'sample']);
});

test('the desk flags whom `class` asks to review, and quotes the run that the feedback shows', async () => {
  const sample = sampleReport(halfWay);
  const failures = sample.failures.map((it) => ({ ...it, because: 'The shrunk run.' }));
  const report = { ...sample, failures, unstarted: ['D'] };
  const root = courseWith(base);
  await graded(root, { ...lab, graders: { ...graders, grade: async () => ({ kind: 'graded', report, results: [] }) } });
  const desk = deskAt(root);
  expect(desk.overview().rows[0]?.flags.map(({ label }) => label)).toContain('not established, after a mistake');
  const parts = openTab(desk, 'ada').column()?.lab?.parts ?? [];
  expect(parts.flatMap(({ losses }) => losses.map(({ text }) => text)).join()).toContain('The shrunk run.');
});

test('a second upload is offered to its closest name, and its time can be entered before the update', async () => {
  const roster = 'id,name\nada,"Lovelace, Ada"\nbob,"Stone, Robert"';
  const { root, desk } = await newCourse({ 'roster.csv': roster });
  write(root, uploads('late', { 'Ada Lovelace': 95, 'Robrt Stone': '85+5' }));
  await graded(root, { submissions: 'late', add: true, allowLower: true });
  const flags = () => desk.overview().rows.map((it) => it.flags[0]?.label);
  expect(flags()).toEqual(['time unknown', 'another upload?']);
  const bob = openTab(desk, 'bob');
  await bob.add('upload', bob.column()?.lab?.concerns[0]?.line?.value ?? '');
  await bob.add('submitted', 'on time');
  expect(flags()[1]).toBe('waits for the update');
  const { submitted, due } = bob.column()?.lab ?? {};
  expect(submitted ?? 'none').toBe(due);
  await openTab(desk, 'ada').add('points', '-5', '*');
  termIn(root, 'results').save();
  expect((await graded(root, lab)).lines[1]).toBe('Stone, Robert: 80');
});

test('an upload that is both a guess and the closest name is offered once', async () => {
  const { desk } = await newCourse({ 'roster.csv': 'id,name\nada,Adá L\nbob,Bob', ...uploads('lab', { 'Ada L': 70 }) });
  const concerns = openTab(desk, 'ada').column()?.lab?.concerns ?? [];
  expect(concerns.flatMap(({ line }) => (line?.kind === 'upload' ? line.value : []))).toEqual(['Ada L', 'ada']);
});

test('the report is that of the recorded points, even after a refused run', async () => {
  const { root, desk } = await newCourse();
  expect(await desk.reportPage('00', 'ada')).toBe('90 points');
  write(root, uploads('lab', { ada: 10 }));
  await expect(graded(root, lab)).rejects.toThrow('would lower');
  expect(openTab(desk, 'ada').column()?.lab?.report).toBeUndefined();
  expect(desk.program({ lab: '00', id: 'ada' })).toContainEqual(['client.ts', '90']);
});

test('updating a lab repeats the options of its last run', async () => {
  const { root, desk } = await newCourse(uploads('2025', { dee: 1 }));
  await graded(root, { ...lab, earlier: ['2025'], fullFeedback: true });
  expect((await desk.run({ kind: 'class', lab: '00' })).command.replaceAll('\\', '/')).toBe(
    'class 00 lab --out results/00 --earlier 2025 --full-feedback --diff',
  );
});

test('a lab whose first grading has not finished does not hide the others', async () => {
  const { root, desk } = await newCourse();
  write(root, { 'course.yaml': courseOf().replace('}]', '}, { lab: 01, weight: 1 }]') });
  writeRecords(join(root, 'results/01'), { grading: { lab: '01-lamport-clock', key: '', sameSeeds: true } });
  expect(desk.overview()).toMatchObject({ rows: { length: 3 }, notes: [expect.stringContaining('lab 01')] });
  expect(await openTab(desk, 'ada').add('points', '1')).toBe(73);
});

test('a mistake in the adjustments is shown in place of the table', async () => {
  const { root, desk } = await newCourse();
  write(root, { 'results/adjustments.csv': adjustments('0,nobody,excuse,,Ill') });
  expect(desk.overview()).toMatchObject({ problem: expect.stringContaining('adjustments.csv:2'), rows: [] });
});

describe('exports', () => {
  const course = `${courseOf()
    .replace(/late.*\n/, '')
    .replace(/, release.*\}/, ' }')}marks: [{ name: exam 1, weight: 1, file: exam.csv }]`;
  /** Every status, and a mark of 0, which is not the same as none. */
  const students: Record<Grade['status'] | 'zero', { name: string; cells: string }> = {
    graded: { name: 'Ada', cells: '5,A & <b>,' },
    excused: { name: 'Bob', cells: ',,excused' },
    pending: { name: 'Cy', cells: ',,' },
    missing: { name: 'Di', cells: ',,missing' },
    zero: { name: 'Ed', cells: '0,,' },
  };
  const people = Object.values(students).map((it, nth) => ({ ...it, id: nth + 1 }));
  const marksBy = (key: 'name' | 'id') =>
    ['id,cause (of 10),cause comment,mark,out of,to check', ...people.map((it) => `${it[key]},${it.cells},10,`)].join(
      '\n',
    );

  test('for Moodle have each column in a file of its own, without those who have no grade', async () => {
    const root = courseWith({
      'course.yaml': course,
      'roster.csv': worksheet(people),
      'exam.csv': marksBy('name'),
      ...uploads('lab', Object.fromEntries(people.map(({ name, id }) => [`${name}_${id}_assignsubmission_file`, 90]))),
    });
    await graded(root, lab);
    expect(deskAt(root).overview().isStale).toBe(true);
    termIn(root, 'results').save();
    const read = (name: string) =>
      readFileSync(join(root, 'results/exports', name), 'utf8')
        .trim()
        .split('\r\n');
    expect(read('moodle-exam-1.csv')).toEqual([
      'Email address,Full name,exam 1,exam 1 (feedback)',
      's1@example.invalid,Ada,50,On cause: A &amp; &lt;b>.',
      's5@example.invalid,Ed,0,',
    ]);
    expect(read('moodle-total.csv').slice(1)).toEqual([
      's1@example.invalid,Ada,70,',
      's2@example.invalid,Bob,90,',
      's4@example.invalid,Di,45,',
      's5@example.invalid,Ed,45,',
    ]);
    expect(deskAt(root).overview()).toMatchObject({ isStale: false, downloads: { length: 3 } });
  });

  test('for Canvas have its ids and excuses, and say when the total is not final', async () => {
    const root = courseWith({
      'course.yaml': course,
      'roster.csv': [
        'Student,ID,SIS User ID,SIS Login ID,Section',
        ...people.map(({ name, id }) => `${name},${id},,,S`),
      ].join('\n'),
      'exam.csv': marksBy('id'),
      ...uploads('lab', { Ada: 90 }),
    });
    await graded(root, lab);
    termIn(root, 'results').save();
    const read = (name: string) =>
      readFileSync(join(root, 'results/exports', name), 'utf8')
        .trim()
        .split('\r\n');
    expect(read('canvas-exam-1.csv').slice(1)).toEqual([
      'Points Possible,,,,,100',
      'Ada,1,,,S,50',
      'Bob,2,,,S,EX',
      'Ed,5,,,S,0',
    ]);
    // Only Ada has handed in the lab. A total of 0 is exported, and Cy's, which is pending, is not.
    expect(read('canvas-total.csv').slice(2)).toEqual(['Ada,1,,,S,70', 'Bob,2,,,S,0', 'Di,4,,,S,0', 'Ed,5,,,S,0']);
    expect(read('canvas-total.csv')[0]).toMatch(/,Term total$/);
    rmSync(join(root, 'exam.csv'));
    termIn(root, 'results').save(true, 'results/other.csv');
    expect(read('canvas-total.csv')[0]).toMatch(/,Term total$/);
    termIn(root, 'results').save(true);
    expect(readdirSync(join(root, 'results/exports'))).toEqual(['canvas-total.csv']);
    expect(read('canvas-total.csv')[0]).toMatch(/,Total so far$/);
  });
});

test('the server answers only its own page, and serves only the files that it has linked to', async () => {
  const { root, read } = await newCourse();
  const server = await serveDesk({ ...deskOptions(root), port: 0, siteFile: async () => undefined });
  onTestFinished(server.close);
  const send = (path: string, body?: unknown, headers = {}) =>
    new Promise<number | undefined>((resolve) => {
      const method = body === undefined ? 'GET' : 'POST';
      const url = new URL(path, server.address.replace('localhost', '127.0.0.1'));
      request(url, { method, headers }, (it) => resolve(it.resume().statusCode)).end(JSON.stringify(body));
    });
  const add = { student: 'ada', kind: 'override', value: '1', reason: 'Because' };
  const edit = { lab: '00', id: 'ada', version: openTab(deskAt(root), 'ada').column()?.lab?.version, change: { add } };
  const file = (path: string) => `file?${new URLSearchParams({ path: join(root, path) })}`;
  expect([
    await send('/api/adjust', edit),
    await send('api/adjust', edit, { origin: 'http://example.invalid' }),
    await send('api/adjust', edit, { origin: 'null' }), // a sandboxed report
    await send('api/adjust', edit, { host: 'example.invalid' }),
    await send('api/adjust'),
    await send('api/reportPage', null),
  ]).toEqual([404, 403, 403, 403, 404, 404]);
  expect(read('adjustments.csv')).not.toContain('override');
  expect([await send('api/adjust', edit), await send('api/adjust', edit), await send('api/overview', null)]).toEqual([
    200, 409, 200,
  ]);
  expect([await send(file('results/00/grades.csv')), await send(file('course.yaml'))]).toEqual([200, 404]);
  const report = await fetch(`${server.address}report?lab=00&id=ada`);
  expect(report.headers.get('content-security-policy')).toMatch(/sandbox (?!.*same-origin)/);
});
