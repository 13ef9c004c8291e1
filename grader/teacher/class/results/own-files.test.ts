import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { losingPowerAtEveryWrite, writesOf } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { remove, writeFile } from '../../../student/hand-in/files.ts';
import { editedIn, isUnused, removeDrafts, replaceFiles, writtenIn } from './own-files.ts';

const replace = (out: string, files: Record<string, string>, options?: Parameters<typeof replaceFiles>[2]) =>
  replaceFiles(out, new Map(Object.entries(files)), options);

test("the teacher's edit stays until the results change, and is then set aside", () => {
  const out = courseOf({ a: 'theirs' });
  replace(out, { a: '1', b: '1', c: '1' });
  writeFile(join(out, 'a'), 'edit');
  expect(writesOf(out, () => replace(out, { a: '1', b: '1' }))).toEqual([]);
  remove(join(out, 'c'));
  expect(editedIn(out)).toEqual(['a']);
  replace(out, { a: '2', b: '2', c: '1' });
  expect(contentsOf(out)).toEqual({ a: '2', b: '2', c: '1', 'edited/a': 'theirs', 'edited/2/a': 'edit' });
  writeFile(join(out, 'b'), '1');
  expect(editedIn(out)).toEqual(['b']);
});

test('earlier files are removed or kept only on request, and never kept twice', () => {
  const out = courseOf({});
  for (let run = 0; run < 2; run++) {
    replace(out, { stays: '1', kept: '1', 'deep/down/gone': '1' });
    replace(out, {}, { removes: (path) => path !== 'stays', keeps: (path) => path === 'kept' });
  }
  expect(contentsOf(out)).toEqual({ stays: '1', 'earlier/kept': '1' });
  expect(Object.keys(writtenIn(out))).toEqual(['stays']);
});

test('a file that cannot be written is an error', () => {
  expect(() => replace(courseOf({ a: '' }), { 'a/b': '1' })).toThrow('cannot be written');
});

test("only a dead process's temporary files are removed, and they do not make a folder used", () => {
  const others = { [`a.csv.${process.pid}.tmp`]: '', 'notes.99999999.tmp': '', 'a.csv.99999999.tmp.txt': '' };
  const out = courseOf({ ...others, 'in/a.csv.99999999.tmp': '', 'b.csv.99999999.tmp/mine': '' });
  removeDrafts(out);
  expect(contentsOf(out)).toEqual({ ...others, 'b.csv.99999999.tmp/mine': '' });
  expect(isUnused(out, ['in', 'a.csv.99999999.tmp.txt'])).toBe(true);
  expect(['.', 'notes.99999999.tmp', 'new'].filter((name) => isUnused(join(out, name)))).toEqual(['new']);
});

test('a power failure loses no edit, and makes no file look edited', async () => {
  const out = courseOf({});
  replace(out, { a: '1', b: '1', 'in/gone': '1', 'in/stays': '1' });
  writeFile(join(out, 'a'), 'edit');
  const run = (text: string) => replace(out, { a: text, b: text }, { removes: (path) => path === 'in/gone' });
  const after = (text: string) => ({ a: text, b: text, 'edited/a': 'edit', 'in/stays': '1' });
  for await (const { where, isFinished } of losingPowerAtEveryWrite(out, () => run('2'), { stride: 5 })) {
    if (isFinished) expect(contentsOf(out), where).toEqual(after('2'));
    run('3');
    expect(Object.keys(writtenIn(out)), where).toContain('in/stays');
    expect(contentsOf(out), where).toEqual(after('3'));
  }
});
