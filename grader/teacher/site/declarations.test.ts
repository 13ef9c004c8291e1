import { expect, test, vi } from 'vitest';
import { shippedSkeleton } from '../../grading/loader/skeletons.ts';
import { declarationsOf } from './declarations.ts';
import { findDeclarations } from './find-declarations.ts';

vi.mock(import('../../grading/loader/skeletons.ts'), { spy: true });
vi.mock(import('./find-declarations.ts'), { spy: true });

const RAFT = '06-raft-replication';
const GOOGLE = '09-mapreduce-gfs-bigtable';

test.each([
  ['appendEntries', /^\{\n {2}type: 'appendEntries';\n {2}term: number;.*entries: Entry\[\];/s, /^Leader → follower/],
  ['appendReply', /conflictTerm\?: number;/, /^`matchIndex`: .*\(lab 06\)\.$/],
  ['reply', /result: string/, /^`result`: 'ok'/],
  ['Status', /^type Status = .*\/\/ The leader of this term.*leader: string \| null;.*commitIndex/s, /^$/],
  ['this.send', /^this\.send\(to: NodeId, message: Message\): void$/, /^Sends a copy/],
  ['this.storage.log.read', /\(index: number\): Entry \| undefined$/, /^Returns a copy of the entry/],
  ['this.options.compactAfter', /: number \| null$/, /^Take a snapshot/],
])('%s has its signature and description', (name, signature, description) => {
  expect(declarationsOf(RAFT, [name])).toEqual([
    { name, signature: expect.stringMatching(signature), description: expect.stringMatching(description) },
  ]);
});

test('a name that the lab lacks is bare, even if a later lab has it', () => {
  const names = ['timeoutNow', 'this.options.configuration', 'this.storage.put'];
  expect(declarationsOf(RAFT, names)).toEqual(names.map((name) => ({ name, signature: '', description: '' })));
});

test("the step's file chooses between two meanings of a name", () => {
  const heartbeatIn = (file?: string) => declarationsOf(GOOGLE, ['heartbeat'], { file })[0]?.signature;
  expect(heartbeatIn()).toMatch(/Worker → coordinator.*running.*Chunkserver → master.*sentAt/s);
  expect(heartbeatIn('master.ts')).toMatch(/^(?!.*running).*sentAt/s);
});

test('the type checker runs again only after a file has changed', () => {
  const lab = '00-warm-up';
  declarationsOf(lab, ['ask']);
  vi.mocked(findDeclarations).mockClear();
  declarationsOf(lab, ['answer']);
  expect(findDeclarations).not.toHaveBeenCalled();
  vi.mocked(shippedSkeleton).mockReturnValueOnce('export class Client { added = 0; }');
  expect(declarationsOf(lab, ['this.added'])[0]?.signature).toBe('this.added: number');
});
