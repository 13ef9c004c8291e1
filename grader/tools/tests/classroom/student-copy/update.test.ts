import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { makeTempFolder } from '#grading';
import { inside, writeFiles, writeZip } from '../../../classroom/files.ts';
import { withRecord } from '../../../classroom/student-copy/record.ts';
import { type Change, undoUpdate, update } from '../../../classroom/student-copy/update.ts';

type Tree = Record<string, string>;

const lines = (words: string) => `${words.replaceAll(' ', '\n')}\n`;
const filesOf = (tree: Tree) => new Map(Object.entries(tree).map(([path, words]) => [path, lines(words)]));
const versionOf = (tree: Tree) => withRecord(filesOf(tree), { labs: [], solutions: [], reference: true }, '');

/** A student copy in which the student has then written `own`. */
function copyOf(tree: Tree, own: Tree = {}): string {
  const folder = makeTempFolder();
  writeFiles(folder, new Map([...versionOf(tree), ...filesOf(own)]));
  return folder;
}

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
  expect(told(undoUpdate(root))).toEqual([]);
  expect(all(root)).toEqual(before);
  expect(() => undoUpdate(root)).toThrow('There is no update to undo.');
});

test('what the student writes after an update survives an undo', async () => {
  const root = copyOf(first, own);
  await update(root, copyOf(second), 'new');
  writeFiles(root, filesOf({ 'labs/1/both': 'A b c d later', 'labs/1/theirs': 'later', 'labs/2/added': 'later' }));
  expect(told(undoUpdate(root))).toEqual(['merged labs/1/both', 'conflict labs/1/theirs.old']);
  expect(wordsIn(root)).toMatchObject({
    'labs/1/both': 'a b c d later',
    'labs/1/theirs': 'later',
    'labs/2/added': 'later',
  });
});

test('a zip archive works too, and Windows line endings do not count as a change', async () => {
  const root = copyOf(first, { 'labs/1/theirs': 'a\r b\r c\r d\r e\r', 'labs/1/both': 'a\r b\r c\r d\r mine\r' });
  const archive = join(makeTempFolder(), 'new.zip');
  await writeZip(archive, inside('lockstep', versionOf(second)));
  expect(told(await update(root, archive, 'new.zip'))).toEqual(['merged labs/1/both']);
  expect(all(root)['labs/1/both']).toBe('A\r\nb\r\nc\r\nd\r\nmine\r\n');
});

test('an interrupted update is finished by the next one, and one undo reverts both', async () => {
  const root = copyOf(first, own);
  const before = all(root);
  mkdirSync(join(root, 'labs/2/added'));
  await expect(update(root, copyOf(second), 'new')).rejects.toThrow('cannot be written: it is a folder');
  rmSync(join(root, 'labs/2/added'), { recursive: true });
  await update(root, copyOf(second), 'new');
  expect(wordsIn(root)).toMatchObject({ 'labs/1/both': 'A b c d mine', 'labs/2/added': 'new' });
  undoUpdate(root);
  expect(all(root)).toEqual(before);
});

test('an incomplete copy changes nothing', async () => {
  const [root, part] = [copyOf(first), copyOf(second)];
  rmSync(join(part, 'labs/2/added'));
  await expect(update(root, part, 'new')).rejects.toThrow('new is missing labs/2/added, so nothing was changed.');
  await expect(update(root, makeTempFolder(), 'new')).rejects.toThrow('new is not a copy of the course.');
  expect(wordsIn(root)).toEqual(first);
});
