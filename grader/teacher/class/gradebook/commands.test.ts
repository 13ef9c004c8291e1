/** What must hold after a teacher's commands, by example. */
import { existsSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { parseTime } from '../../course/time.ts';
import { outputs, rememberedIn } from '../results/folder.ts';
import { base, courseOf, lab, rosterOf, typedFiles } from './commands.fixture.ts';
import { adjustments, courseWith, graded, termIn, uploads, write } from './fake-class.fixture.ts';

describe('recorded grades', () => {
  test('survive a folder with only the late upload, and a refused run changes no option', async () => {
    const root = courseWith({ ...base, ...uploads('late', { cy: 50 }), 'short.csv': rosterOf(['ada']) });
    await graded(root, lab);
    await expect(graded(root, { submissions: 'late' })).rejects.toThrow(/ada, lab 00: from 72 to pending.*--add/s);
    await expect(graded(root, { ...lab, roster: 'short.csv' })).rejects.toThrow('from 64 + 4 to unlisted');
    await graded(root, { submissions: 'late', add: true });
    expect(termIn(root, 'results').rows.map(({ total }) => total)).toEqual([72, 64, 40]);
  });

  test.each([
    ['0,*,override,50,x', '0,ada,override,90,x'],
    ['0,*,override,50,x', '0,ada,excuse,,x'],
    ['0,*,submitted,3 days late,x', '0,ada,submitted,on time,x'],
  ])('do not fall back to %s when %s is deleted', async (general, own) => {
    const root = courseWith({ ...base, 'results/adjustments.csv': adjustments(general, own) });
    await graded(root, lab);
    write(root, { 'results/adjustments.csv': adjustments(general) });
    await expect(graded(root, lab)).rejects.toThrow('lower or remove 1 recorded grade:');
  });

  test('include work that is pending', async () => {
    const root = courseWith({ ...base, ...uploads('lab', { 'ada/old': 1 }), ...uploads('again', { bob: '80+5' }) });
    await graded(root, lab);
    await expect(graded(root, { submissions: 'again' })).rejects.toThrow('The upload ada is gone.');
  });

  test('follow a new override or time of submission, and a first roster', async () => {
    const root = courseWith({ ...base, 'course.yaml': courseOf().replace(/roster.*/, '') });
    await graded(root, lab);
    write(root, {
      'ids.csv': 'id,name\n1001,Ada\n1002,Bob',
      'results/adjustments.csv': adjustments('0,ada,override,0,Copied', '0,bob,submitted,1 day late,By email'),
    });
    expect((await graded(root, { ...lab, roster: 'ids.csv' })).results.map((it) => it.grade.points)).toEqual([0, 72]);
  });
});

describe('no command overwrites its input', () => {
  test('`class`, whichever of its files that is', async () => {
    const root = courseWith(base);
    await graded(root, lab);
    const written = Object.keys(contentsOf(join(root, 'results/00'))).map((path) => path.split('/')[0]);
    expect(outputs).toEqual(expect.arrayContaining(written));
    symlinkSync(join(root, 'results/00'), join(root, 'link'), 'junction');
    for (const name of outputs.filter((it) => it.endsWith('.csv'))) {
      write(root, { [`link/${name}`]: rosterOf() });
      await expect(graded(root, { ...lab, roster: `link/${name}` })).rejects.toThrow('also one of its inputs');
    }
  });

  test.each([
    'course.yaml',
    'roster.csv',
    'results/adjustments.csv',
    'results/00/grades.csv',
    'results/00/history.csv',
  ])('`gradebook --out %s`', async (name) => {
    const root = courseWith(base);
    await graded(root, lab);
    expect(() => termIn(root, 'results').save(true, name)).toThrow('Choose another file with --out.');
    expect(existsSync(join(root, 'edited'))).toBe(false);
  });
});

describe('what a person types', () => {
  test.each([
    ['0,ada,extension,2026-10-09,x', 'has no effect, because lab 00 is due at 2026-10-10 23:59.'],
    ['0,ada,extension,0 days,x', 'must be at least 1 hour'],
    ['0,ada,extension,300 days,x', 'more than 200 days after the deadline'],
    ['0,ada,submitted,2026-09-10,x', 'before lab 00 was released'],
    ['0,ada,override,95 + 100,x', 'The bonus in lab 00 is at most 20.'],
    ['1,ada,excuse,,x', 'Lab 01 is not in course.yaml.'],
    ['0A,ada,excuse,,x', 'Lab 00 is a single assignment'],
  ])('%s', async (line, words) => {
    const root = courseWith({ ...typedFiles, 'results/adjustments.csv': adjustments(line) });
    await expect(graded(root, lab)).rejects.toThrow(new RegExp(`adjustments.csv:2: .*${words}`));
  });
});

test('every option that `class` remembers lasts until it is given again', async () => {
  const root = courseWith({
    ...uploads('lab', { ada: 90, bob: 80 }),
    ...uploads('late', { cy: 70 }),
    'list.csv': rosterOf(),
    'mine.csv': adjustments('0,bob,override,85,Appeal'),
  });
  const plain = { ...lab, out: 'out' };
  const due = parseTime('2026-10-10T23:59');
  await graded(root, { ...plain, layout: 'folders', roster: 'list.csv', adjustments: 'mine.csv', due });
  await graded(root, { ...plain, submissions: 'late', add: true });
  expect((await graded(root, plain)).lines).toEqual([
    'ada: 90, 2 days late',
    'bob: 85, 2 days late',
    'cy: 70, 2 days late',
  ]);
  // A run must also pass on what it has only recalled.
  expect(rememberedIn(join(root, 'out'))).toMatchObject({
    batches: [{ path: join('..', 'lab'), layout: 'folders' }, { path: join('..', 'late') }],
    roster: join('..', 'list.csv'),
    adjustments: join('..', 'mine.csv'),
    due: { clock: due?.clock },
  });
  await graded(root, { ...plain, due: parseTime('2026-10-11T23:59') });
  expect((await graded(root, plain)).lines[0]).toBe('ada: 90, 1 day late');
});
