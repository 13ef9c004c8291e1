/** Links and files that show somebody else a run. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { mayBeOwnPath } from '../../grading/loader/program-files.ts';
import { pack, unpack } from './packed.ts';
import {
  packedShareIn,
  SHARE_FORMAT,
  type Share,
  shareFragment,
  shareInFile,
  shareText,
  unpackShare,
} from './share.ts';

const lab = { id: '01-a', handIn: ['a.ts'], isOwnPath: mayBeOwnPath };
const report = { kind: 'report', request: { show: 'one-holder' }, position: { item: 'one-holder', event: 7 } } as const;
const played = {
  kind: 'playground',
  run: { test: 'play-three', seed: 2, actions: [{ kind: 'crash', node: 'p1', at: 5 }] },
  position: { step: 3, steps: 9, now: 4.5, node: 'p1' },
} as const;
const share: Share = { format: SHARE_FORMAT, lab: lab.id, tests: 't', view: report, files: { 'a.ts': 'mine' } };

test('a link and a file give back exactly what was shared', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'binary' }), fc.constantFrom(report, played), (text, view) => {
      const sent = { ...share, view, files: { 'a.ts': text, 'my/util.ts': '' } };
      const { hash } = new URL(shareFragment(sent), 'https://example.org/');
      expect(hash).toMatch(/^#share=[\w-]+$/);
      expect([unpackShare(packedShareIn(hash) ?? '', lab), shareInFile(shareText(sent))]).toEqual([sent, sent]);
    }),
  );
});

test('a link that is cut short or changed anywhere is refused', () => {
  const packed = pack(shareText(share));
  for (let at = 0; at < packed.length; at++) {
    const changed = packed.slice(0, at) + (packed[at] === 'A' ? 'B' : 'A') + packed.slice(at + 1);
    for (const it of [packed.slice(0, at), changed]) expect(() => unpackShare(it, lab)).toThrow('ask for a file');
  }
});

test('the limit applies to the unpacked bytes, across chunks', () => {
  const text = Array.from({ length: 9000 }, (_, n) => n * n).join('é');
  const size = Buffer.byteLength(text);
  expect([unpack(pack(text), size), unpack(pack(text), size - 1)]).toEqual([
    { kind: 'text', text },
    { kind: 'too-large' },
  ]);
});

const large = { files: { 'a.ts': ' '.repeat(1_000_000) } };
const many = Object.fromEntries(Array.from({ length: 201 }, (_, n) => [`${n}.ts`, '']));

test.each([
  ['a short link to a large program', large, 'more than 1 MB'],
  ['too many files', { files: many }, 'more than 200 files'],
  ['a verdict', { report: { points: 100 } }, 'damaged'],
  ['an option that the page does not offer', { view: { ...report, request: { seeds: 5 } } }, 'damaged'],
  ['a sentence as a rule', { view: { ...played, run: { ...played.run, rule: 'any rule' } } }, 'damaged'],
  ['an unknown action', { view: { ...played, run: { ...played.run, actions: [{ kind: 'x' }] } } }, 'damaged'],
  ['an address as a lab', { lab: '//example.org/a' }, 'damaged'],
  ['another lab', { lab: '02-b' }, 'for lab 02-b'],
  ['a file that is not text', { files: { 'a\n.ts': {} } }, 'damaged'],
  ['a file of the course', { files: { 'messages.ts': '' } }, 'cannot be part'],
  ['a file outside the folder', { files: { '../a.ts': '' } }, 'cannot be part'],
  ['a prototype as a file', { files: { ['__proto__']: '' } }, 'cannot be part'],
])('%s is refused', (_, change, message) => {
  expect(() => unpackShare(pack(JSON.stringify({ ...share, ...change })), lab)).toThrow(message);
});

test('the sender is told if nobody could open it', () => {
  expect(() => shareFragment({ ...share, ...large })).toThrow('more than 1 MB');
});
