/** The zip archives that a lab's page writes and opens. */
import fc from 'fast-check';
import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { mayBeOwnPath } from '../../grading/loader/program-files.ts';
import type { SoughtLab } from '../../grading/work/lab.ts';
import { versionsInZip, zipOf } from './archive.ts';

const handIn = ['server.ts', 'log.ts'];
const lab: SoughtLab = {
  id: '05-raft-election',
  handIn,
  skeleton: {},
  isOwnPath: (path) => mayBeOwnPath(path) && !handIn.includes(path),
  labs: ['05-raft-election', '06-more'],
  verb: 'opened',
};
const programsIn = async (zip: Uint8Array) => (await versionsInZip(zip, lab)).map((it) => it.open().files);
const zipped = (files: Record<string, string | Uint8Array>) =>
  zipSync(
    Object.fromEntries(Object.entries(files).map(([path, it]) => [path, typeof it === 'string' ? strToU8(it) : it])),
  );

test('it opens what it has written', async () => {
  const text = fc.string({ unit: 'grapheme' }).filter((it) => !it.startsWith('\ufeff'));
  // As in `class`, a blank hand-in file gives way to another one of its name.
  const code = text.map((it) => `${it}x`);
  const files = fc.record({ 'server.ts': code, 'log.ts': text, 'my/server.ts': text, 'grader/util.ts': text });
  await fc.assert(
    fc.asyncProperty(files, async (it) => {
      const [likeliest] = await programsIn(zipOf(lab.id, it));
      expect(likeliest).toEqual({ ...it });
    }),
  );
});

test('it offers both old/ and final/, each with its own files', async () => {
  const zip = zipped({ 'old/server.ts': 'old', 'old/draft.ts': 'draft', 'final/server.ts': 'final' });
  const versions = await versionsInZip(zip, lab);
  expect(Object.fromEntries(versions.map((it) => [it.label, it.open().files]))).toEqual({
    'old/server.ts': { 'server.ts': 'old', 'draft.ts': 'draft' },
    'final/server.ts': { 'server.ts': 'final' },
  });
});

test('it never names a version after a file that all versions share', async () => {
  const versions = await versionsInZip(zipped({ 'server.ts': 'shared', 'log.ts': 'one', 'log (1).ts': 'two' }), lab);
  expect(versions.map(({ label }) => label)).toEqual(['log (1).ts', 'log.ts']);
});

test('it offers versions that differ from the skeleton only in comments', async () => {
  const zip = zipped({ 'old/server.ts': 'todo(); // old', 'final/server.ts': 'todo(); // final' });
  expect(await versionsInZip(zip, { ...lab, skeleton: { 'server.ts': 'todo();' } })).toHaveLength(2);
});

test.each([
  ['loose files', { 'server.ts': 'mine', 'messages.ts': '', 'notes.txt': '' }],
  ['a folder that only looks like a lab', { '05-raft/server.ts': 'mine' }],
  ['two identical copies', { 'a/server.ts': 'mine', 'b/server.ts': 'mine' }],
  ['a zip in the zip', { 'inner.zip': zipped({ 'server (1).ts': 'mine' }) }],
  ['a folder from Windows', { 'work\\server.ts': '\ufeffmine' }],
  ['a folder from macOS', { 'x/server.ts': 'mine', '__MACOSX/server.ts': '' }],
  [
    'a whole course',
    {
      'c/labs/04-paxos/server.ts': '',
      'c/labs/04-paxos/log.ts': '',
      'c/solutions/05-raft-election/server.ts': '',
      'c/solutions/05-raft-election/log.ts': '',
      'c/labs/05-raft-election/server.ts': 'mine',
      'c/labs/05-raft-election/tests/rules.ts': '',
    },
  ],
])('it finds the work in %s', async (_, files) => {
  expect(await programsIn(zipped(files))).toEqual([{ 'server.ts': 'mine' }]);
});

test.each([
  [strToU8('not a zip'), 'It is not a zip archive'],
  [zipped({ 'a.txt': '' }), 'none of the files for lab 05 (server.ts, log.ts)'],
  [zipped({ '06-more/server.ts': '' }), 'It contains lab 06-more'],
  [zipped({ 'server.ts': 'x'.repeat(1_000_001) }), 'larger than 1 MB'],
  [zipped({ 'server.ts': 'x', 'draft.ts': 'x'.repeat(1_000_000) }), 'more than 1 MB'],
  [zipped({ 'server.ts': '' }), 'There is nothing in server.ts'],
  [zipped({ 'work.tgz': '' }), 'work.tgz is a tar archive'],
  [zipped({ 'server.ts': new Uint8Array([0xff, 0xfe, 0x61, 0]) }), 'server.ts is saved as UTF-16'],
])('it says what is wrong with archive %#', async (zip, message) => {
  await expect(programsIn(zip)).rejects.toThrow(message);
});
