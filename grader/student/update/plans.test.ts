/** What an update plans to do, without the type checker. `update.test.ts` interrupts it. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { pendingUpdatePath, recordPath } from '../../grading/loader/student-copy.ts';
import { writeFile } from '../hand-in/files.ts';
import { type Breakage, breakagesOf } from './breakage.ts';
import { attemptsPath, withRecord } from './record.ts';
import { carryOut, type Plan, planUndo, planUpdate } from './update.ts';

vi.mock(import('./breakage.ts'), () => ({ breakagesOf: vi.fn(async () => []) }));
beforeEach(() => void vi.mocked(breakagesOf).mockReset());

type Tree = Record<string, string>;

const options = { labs: [], signal: new AbortController().signal };
const copyOf = (tree: Tree, own: Tree = {}) =>
  courseOf({
    ...Object.fromEntries(withRecord(new Map(Object.entries(tree)), { labs: [], solutions: [] }, '')),
    ...own,
  });
const planFor = (root: string, tree: Tree) => planUpdate(root, copyOf(tree), 'new', options);
const summaryOf = ({ changes }: Plan) =>
  changes.filter(({ path }) => !path.includes('.json')).map(({ kind, path, content }) => `${kind} ${path}: ${content}`);

test("only the grader's files lose a student's changes, and an undo brings those back", async () => {
  const old = {
    both: 'a\nb\nc',
    clash: 'old',
    gone: 'old',
    'grader/edited': 'old',
    'grader/left': 'old',
    'grader/same': 'old',
  };
  const root = copyOf(old, { both: 'A\r\nb\r\nc', clash: 'mine', 'grader/edited': 'mine', 'grader/left': 'mine' });
  const next = { both: 'a\nb\nC', clash: 'new', 'gone/in': 'new', 'grader/edited': 'old', 'grader/same': 'old' };
  const plan = await planFor(root, next);
  expect(summaryOf(plan)).toEqual([
    'taken gone: undefined',
    'merged both: A\r\nb\r\nC',
    'conflict clash.new: new',
    'taken gone/in: new',
    'replaced grader/edited: old',
  ]);
  expect(plan.changes.at(-1)).toMatchObject({ path: recordPath, kind: 'taken' });
  expect(carryOut(root, plan, '')).toEqual([]);
  expect(existsSync(join(root, pendingUpdatePath))).toBe(false);
  expect(await planFor(root, next)).toMatchObject({ isUndo: false, steps: [] });

  writeFile(join(root, 'both'), 'later');
  const undo = await planUndo(root, options);
  expect(summaryOf(undo)).toEqual([
    'taken clash.new: undefined',
    'taken gone/in: undefined',
    'taken gone: old',
    'conflict both.old: A\r\nb\r\nc',
    'taken grader/edited: mine',
  ]);
  expect(undo.isUndo).toBe(true);
  carryOut(root, undo, '');
  await expect(planUndo(root, options)).rejects.toThrow('no update to undo');
});

test('a merge that would break a program is not made', async () => {
  const broken = { lab: 'b', kept: [], errors: [{}] } as unknown as Breakage;
  const unchecked = { ...broken, errors: undefined };
  vi.mocked(breakagesOf).mockResolvedValueOnce([{ ...broken, kept: ['x'], errors: [] }, broken, unchecked]);
  const both = (text: string) => ({ x: text, y: text });
  const plan = await planFor(copyOf(both('a\nb\nc'), both('A\nb\nc')), both('a\nb\nC'));
  expect(summaryOf(plan)).toEqual(['unmerged x.new: a\nb\nC', 'merged y: A\nb\nC']);
  expect(plan.breakages).toEqual([broken, unchecked]);
  const [, contents, merged] = vi.mocked(breakagesOf).mock.lastCall ?? [];
  expect([contents?.get('x'), merged]).toEqual(['A\nb\nC', ['x', 'y']]);
});

test('the journal of an update never replaces an earlier one', async () => {
  const names = ['2.json.gz', '9.json.gz', '10.json.gz', '50.json.gz.1.tmp', '60 copy 2.json.gz'];
  const root = copyOf({}, Object.fromEntries(names.map((name) => [`.lockstep/updates/${name}`, ''])));
  expect((await planFor(root, { a: 'new' })).steps[0]?.path).toBe('.lockstep/updates/11.json.gz');
});

test('a record cannot make an update delete a file by a path that leads upwards', async () => {
  const root = copyOf({ notes: 'mine' });
  writeFile(join(root, recordPath), readFileSync(join(root, recordPath), 'utf8').replace('"notes"', '"up/../notes"'));
  expect(summaryOf(await planFor(root, {}))).toEqual([]);
});

test('an incomplete copy is refused', async () => {
  const source = copyOf({ a: '' }, { [attemptsPath]: '' });
  const plan = () => planUpdate(courseOf({}), source, 'new', options);
  await expect(plan()).rejects.toThrow('only partly written');
  rmSync(join(source, 'a'));
  await expect(plan()).rejects.toThrow('is missing a');
  rmSync(join(source, recordPath));
  await expect(plan()).rejects.toThrow('not a copy');
});

test('the plan is saved before any step, and removes the command last', () => {
  const root = courseOf({ file: '' });
  const step = (path: string, after: string | null) => ({ path, before: null, after });
  const last = [step('grader/cli/bin.mjs', null), step('grader/cli/command/old', null)];
  const first = [step('grader/cli/command/new', ''), step('grader/cli/load.mjs', null), step('file/in', '')];
  const plan = { isUndo: true, changes: [], breakages: [], steps: [...last, ...first] };
  expect(() => carryOut(root, plan, 'Done.')).toThrow(/cannot be written.*Nothing is lost/);
  const [code, saved = ''] = readFileSync(join(root, pendingUpdatePath), 'utf8').split('\nexport const plan = ');
  expect(code).toContain('function writeSteps');
  expect(JSON.parse(saved.replace(/;\n$/, ''))).toEqual({ isUndo: true, report: 'Done.', steps: [...first, ...last] });
});
