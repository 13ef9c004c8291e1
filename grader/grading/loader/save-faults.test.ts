/** What `save` leaves behind if something fails. The pipes are in `save.test.ts`, because a mutant can block on one. */

import fs, { lstatSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite, writesOf } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { describeFileError, isDraft, removeBelow, removeDrafts, save, saveOrThrow, syncFolder } from './save.ts';

const posixTest = test.skipIf(process.platform === 'win32');

test('whichever write fails, the old file stays, and the next attempt leaves only the new one', async () => {
  const command = (root: string) => save(join(root, 'a'), 'new');
  for await (const { root, where } of failingEveryWrite(() => courseOf({ a: 'old' }), command)) {
    expect(contentsOf(root).a, where).toBe('old');
    expect([command(root), contentsOf(root)], where).toEqual([{ kind: 'saved' }, { a: 'new' }]);
  }
});

posixTest('a durable file is synced before it is renamed, and so is each folder that gets a new name', () => {
  const callsWith = (isDurable: boolean) => {
    const root = courseOf({});
    const calls = writesOf(root, () => save(join(root, 'a/b/c'), 'new', { makeFolder: true, isDurable }));
    return calls
      .join()
      .match(/mkdir|fsync|rename/g)
      ?.join(' ');
  };
  expect(callsWith(true)).toBe('mkdir fsync mkdir fsync fsync rename fsync');
  expect(callsWith(false)).toBe('mkdir rename');
  expect(() => syncFolder(join(courseOf({}), 'gone'))).toThrow('ENOENT');
});

posixTest('a secret is readable only by its owner, also behind a link', () => {
  const root = courseOf({});
  const link = join(root, 'link');
  symlinkSync('key', link);
  save(link, 'old');
  expect(readFileSync(link, 'utf8')).toBe('old');
  save(link, 'new', { mode: 0o600 });
  expect([lstatSync(link).isSymbolicLink(), statSync(link).mode & 0o777]).toEqual([true, 0o600]);
});

test("only this file's drafts are removed, and not those of a running process", () => {
  const ended = 2 ** 30;
  const kept = [`a.${process.ppid}.tmp`, `b.${ended}.tmp`, `a.b.${ended}.tmp`, `a.${ended}.tmp.txt`, 'a.mine.tmp'];
  const names = [...kept, `a.${ended}.tmp`, `a.${process.pid}.tmp`];
  const root = courseOf(Object.fromEntries(names.map((name) => [name, ''])));
  removeDrafts(join(root, 'a'));
  expect(readdirSync(root).sort()).toEqual(kept.toSorted());
  expect(kept.map(isDraft)).toEqual([true, true, true, false, false]);
});

test('a removal takes only the empty folders with it, and can be repeated', () => {
  const root = courseOf({ 'a/b/c/old': '', 'a/mine': '' });
  for (const path of ['a/b/c/old', 'a/b/c/old', 'a/mine/old']) removeBelow(root, path);
  expect(readdirSync(join(root, 'a'))).toEqual(['mine']);
  removeBelow(root, 'a/mine');
  expect(readdirSync(root)).toEqual([]);
});

test('a file that cannot be written is reported, with the reason in words', () => {
  const root = courseOf({});
  expect(save(join(root, 'a/b'), '')).toEqual({ kind: 'refused', why: 'no such file or folder' });
  saveOrThrow(join(root, 'a/b'), '');
  expect(() => saveOrThrow(join(root, 'a'), '', 'A')).toThrow('A cannot be written: it is a folder.');
  const words = {
    EACCES: 'denied',
    EPERM: 'denied',
    EROFS: 'read-only',
    ENXIO: 'nothing reads',
    ENOSPC: 'full',
    EDQUOT: 'full',
    ENOTDIR: 'not a folder',
    EEXIST: 'another process',
    EIO: 'EIO',
  };
  for (const [code, word] of Object.entries(words)) expect(describeFileError({ code })).toContain(word);
  expect(describeFileError(null)).toBe('it could not be written');
});

const failingWith = (code: string) => () => {
  throw Object.assign(new Error(code), { code });
};

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

posixTest('a folder that cannot be synced is no error, but a file is, and leaves no draft', () => {
  const root = courseOf({ a: 'old' });
  for (const code of ['EINVAL', 'ENOTSUP']) {
    vi.spyOn(fs, 'fsyncSync').mockImplementation(failingWith(code));
    syncBuiltinESMExports();
    syncFolder(root);
    expect(save(join(root, 'a'), 'new', { isDurable: true })).toEqual({ kind: 'refused', why: code });
    expect(contentsOf(root)).toEqual({ a: 'old' });
  }
});

test("another user's draft stays, and so does one that a process with our id has only just started", () => {
  const files = { 'a.123456789.tmp': 'theirs', [`b.${process.pid}.tmp`]: 'theirs' };
  const root = courseOf(files);
  vi.spyOn(process, 'kill').mockImplementation(failingWith('EPERM'));
  removeDrafts(join(root, 'a'));
  vi.spyOn(fs, 'readdirSync').mockReturnValueOnce([]);
  syncBuiltinESMExports();
  expect(save(join(root, 'b'), 'new')).toEqual({ kind: 'refused', why: 'another process is writing it' });
  expect(contentsOf(root)).toEqual(files);
});
