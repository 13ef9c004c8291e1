/** The zip archives that a lab's page writes and opens. */
import fc from 'fast-check';
import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { mayBeOwnPath } from '../../grading/loader/program-files.ts';
import { filesInZip, zipOf } from './archive.ts';

const lab = { manifest: { id: '05-raft', handIn: ['server.ts', 'log.ts'] }, isOwnPath: mayBeOwnPath };
const zipped = (files: Record<string, string | Uint8Array>) =>
  zipSync(
    Object.fromEntries(Object.entries(files).map(([path, it]) => [path, typeof it === 'string' ? strToU8(it) : it])),
  );

test('it opens what it has written', () => {
  const text = fc.string({ unit: 'grapheme' }).filter((it) => !it.startsWith('\ufeff'));
  const files = fc.record({ 'server.ts': text, 'log.ts': text, 'my/server.ts': text, 'grader/util.ts': text });
  fc.assert(fc.property(files, (it) => void expect(filesInZip(zipOf('05-raft', it), lab)).toEqual({ ...it })));
});

test.each([
  ['loose files', { 'server.ts': 'mine', 'messages.ts': '', 'notes.txt': '' }],
  ['a folder from Windows', { 'work\\server.ts': '\ufeffmine' }],
  ['a folder from macOS', { 'x/server.ts': 'mine', '__MACOSX/server.ts': '' }],
  [
    'a whole course',
    {
      'c/labs/04-paxos/server.ts': '',
      'c/labs/04-paxos/log.ts': '',
      'c/solutions/05-raft/server.ts': '',
      'c/solutions/05-raft/log.ts': '',
      'c/labs/05-raft/server.ts': 'mine',
      'c/labs/05-raft/tests/rules.ts': '',
    },
  ],
])('it finds the work in %s', (_, files) => {
  expect(filesInZip(zipped(files), lab)).toEqual({ 'server.ts': 'mine' });
});

test.each([
  [strToU8('not a zip'), 'It is not a zip archive'],
  [zipped({ 'a.txt': '' }), "none of this lab's files: server.ts, log.ts"],
  [zipped({ '06-more/server.ts': '' }), 'It contains lab 06-more'],
  [zipped({ 'server.ts': 'x'.repeat(1_000_001) }), 'more than 1 MB'],
  [zipped({ 'server.ts': new Uint8Array([0xff, 0xfe, 0x61, 0]) }), 'server.ts is saved as UTF-16'],
])('it says what is wrong with archive %#', (zip, message) => {
  expect(() => filesInZip(zip, lab)).toThrow(message);
});
