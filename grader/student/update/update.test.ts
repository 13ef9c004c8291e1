import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { contentsOf, started } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseRoot } from '../../grading/loader/root.ts';
import { pendingUpdatePath } from '../../grading/loader/student-copy.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeZip } from '../../teacher/handout/zip.ts';
import { underFolder, writeFile, writeFiles } from '../hand-in/files.ts';
import { attemptsPath, withRecord } from './record.ts';
import { type Change, carryOut, type Plan, planUndo, planUpdate } from './update.ts';

type Tree = Record<string, string>;

const lines = (words: string) => `${words.replaceAll(' ', '\n')}\n`;
const filesOf = (tree: Tree) => new Map(Object.entries(tree).map(([path, words]) => [path, lines(words)]));
const versionOf = (tree: Tree) => withRecord(filesOf(tree), { labs: [], solutions: [] }, '');

/** A student copy in which the student has then written `own`. */
function copyOf(tree: Tree, own: Tree = {}): string {
  const folder = makeTempFolder();
  writeFiles(folder, new Map([...versionOf(tree), ...filesOf(own)]));
  return folder;
}

const options = { labs: [], signal: new AbortController().signal };
function carried(root: string, plan: Plan): readonly Change[] {
  if (plan.steps.length > 0) carryOut(root, plan, 'The report.');
  return plan.changes;
}
const update = async (root: string, source: string, shown: string) =>
  carried(root, await planUpdate(root, source, shown, options));
const undoUpdate = async (root: string) => carried(root, await planUndo(root, options));

const all = (root: string) =>
  Object.fromEntries(Object.entries(contentsOf(root)).filter(([path]) => !path.startsWith('.lockstep')));
const wordsIn = (root: string) =>
  Object.fromEntries(
    Object.entries(all(root)).flatMap(([path, text]) =>
      /\.json/.test(path) ? [] : [[path, text.trim().replaceAll('\n', ' ')]],
    ),
  );
const told = (changes: readonly Change[]) =>
  changes.flatMap(({ path, kind }) => (kind === 'taken' ? [] : `${kind} ${path}`));

const a = 'a b c d e';
const first = {
  'labs/1/same': a,
  'labs/1/theirs': a,
  'labs/1/mine': a,
  'labs/1/both': a,
  'labs/1/clash': a,
  'labs/1/gone': a,
  'labs/1/kept': a,
  'grader/x/y': a,
};
const { 'labs/1/gone': _, 'labs/1/kept': __, ...staying } = first;
const second = {
  ...staying,
  'labs/1/theirs': 'new',
  'labs/1/both': 'A b c d e',
  'labs/1/clash': 'a b X d e',
  'labs/2/added': 'new',
  'labs/2/mine-too': 'new',
  'grader/x/y': 'new',
};
const own = {
  'labs/1/mine': 'mine',
  'labs/1/both': 'a b c d mine',
  'labs/1/clash': 'a b mine d e',
  'labs/1/kept': 'mine',
  'labs/2/mine-too': 'mine',
  'grader/x/y': 'mine',
  notes: 'mine',
};

test('an update keeps every line that the student wrote, and can be undone byte for byte', async () => {
  const root = copyOf(first, own);
  const before = all(root);
  expect(told(await update(root, copyOf(second), 'new'))).toEqual([
    'replaced grader/x/y',
    'merged labs/1/both',
    'conflict labs/1/clash.new',
    'conflict labs/2/mine-too.new',
  ]);
  expect(wordsIn(root)).toEqual({
    ...second,
    ...own,
    'labs/1/both': 'A b c d mine',
    'labs/1/clash.new': 'a b X d e',
    'labs/2/mine-too.new': 'new',
    'grader/x/y': 'new',
  });
  expect(await update(root, copyOf(second), 'new')).toEqual([]);
  expect(told(await undoUpdate(root))).toEqual([]);
  expect(all(root)).toEqual(before);
  await expect(undoUpdate(root)).rejects.toThrow('There is no update to undo.');
});

test('what the student writes after an update survives an undo', async () => {
  const root = copyOf(first, own);
  await update(root, copyOf(second), 'new');
  writeFiles(root, filesOf({ 'labs/1/both': 'A b c d later', 'labs/1/theirs': 'later', 'labs/2/added': 'later' }));
  expect(told(await undoUpdate(root))).toEqual(['merged labs/1/both', 'conflict labs/1/theirs.old']);
  expect(wordsIn(root)).toMatchObject({
    'labs/1/both': 'a b c d later',
    'labs/1/theirs': 'later',
    'labs/2/added': 'later',
  });
});

test('a zip archive works too, and Windows line endings do not count as a change', async () => {
  const root = copyOf(first, { 'labs/1/theirs': 'a\r b\r c\r d\r e\r', 'labs/1/both': 'a\r b\r c\r d\r mine\r' });
  const archive = join(makeTempFolder(), 'new.zip');
  await writeZip(archive, underFolder('lockstep', versionOf(second)));
  expect(told(await update(root, archive, 'new.zip'))).toEqual(['merged labs/1/both']);
  expect(all(root)['labs/1/both']).toBe('A\r\nb\r\nc\r\nd\r\nmine\r\n');
});

describe('whichever write fails', () => {
  const old = { 'labs/1/both': a, 'labs/1/clash': a, 'grader/old/name': a, 'grader/x': a };
  const next = { 'labs/1/both': 'A b c d e', 'labs/1/clash': 'X', 'grader/new/name': a, 'grader/x/y': a };
  const fresh = () => copyOf(old, { 'labs/1/both': 'a b c d mine', 'labs/1/clash': 'mine' });
  const updated = async (root = fresh()) => {
    await update(root, source, 'new');
    return root;
  };
  const source = copyOf(next);
  const stateOf = (root: string) => [
    all(root),
    readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((it) => it !== '.lockstep')
      .sort(),
  ];

  /** What bin.mjs does before any command. Returns whether there was anything to finish. */
  function finish(root: string): boolean {
    const script = join(root, pendingUpdatePath);
    if (!existsSync(script)) return false;
    const { plan, writeSteps } = createRequire(script)(script);
    expect(writeSteps(root, plan.steps)).toEqual([]);
    rmSync(script);
    return true;
  }

  test('the same update finishes, and one undo reverts it', async () => {
    const before = stateOf(fresh());
    const after = stateOf(await updated());
    for await (const { root, where } of failingEveryWrite(fresh, updated)) {
      if (!finish(root)) expect(all(root), where).toEqual(before[0]);
      expect(stateOf(await updated(root)), where).toEqual(after);
      await undoUpdate(root);
      expect(stateOf(root), where).toEqual(before);
    }
  });

  test('the same undo finishes', async () => {
    const before = stateOf(fresh());
    for await (const { root, where } of failingEveryWrite(() => updated(), undoUpdate)) {
      if (!finish(root)) await undoUpdate(root);
      expect(stateOf(root), where).toEqual(before);
    }
  });

  test('the real command needs no other file to finish it, and keeps what was written in the meantime', async () => {
    const root = fresh();
    const bin = 'grader/cli/bin.mjs';
    writeFile(join(root, bin), readFileSync(join(courseRoot, bin)));
    writeFile(join(root, 'grader/cli/load.mjs'), 'export const loadStart = async () => console.log("Loaded.");');
    const run = async (...words: string[]) => {
      const running = started(root, words);
      return `${await running.ended} ${running.printed()}`;
    };
    writeFile(join(root, 'grader/new'), 'in the way');
    await expect(updated(root)).rejects.toThrow('grader/new/name cannot be written');
    expect(await run('list')).toMatch(/^2 `update` was interrupted, and cannot be finished, because grader\/new\/name/);
    rmSync(join(root, 'grader/new'));
    writeFiles(root, filesOf({ 'labs/1/both': 'later' }));
    expect(await run('list')).toMatch(/^0 (?=.*Loaded).*now been finished.\nThe report.*in labs\/1\/both\.new/s);
    expect(wordsIn(root)).toMatchObject({ 'grader/new/name': a, 'labs/1/both': 'later' });

    writeFile(join(root, 'grader/old'), 'in the way');
    await expect(undoUpdate(root)).rejects.toThrow('grader/old/name cannot be written');
    rmSync(join(root, 'grader/old'));
    expect(await run('update', '--undo')).toMatch(/^0 `update --undo` was interrupted, and has now(?!.*Loaded)/s);
    expect(await run('update', '--undo')).toBe('0 Loaded.\n');
  });
});

test('an incomplete copy changes nothing', async () => {
  const root = copyOf(first);
  const part = copyOf(second);
  rmSync(join(part, 'labs/2/added'));
  await expect(update(root, part, 'new')).rejects.toThrow('new is missing labs/2/added, so nothing was changed.');
  writeFiles(part, filesOf({ 'labs/2/added': 'old', [attemptsPath]: '' }));
  await expect(update(root, part, 'new')).rejects.toThrow('new is only partly written');
  await expect(update(root, makeTempFolder(), 'new')).rejects.toThrow('new is not a copy of the course.');
  expect(wordsIn(root)).toEqual(first);
});
