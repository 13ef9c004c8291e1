/** A failure that needs a liberty which the program's own nodes never take costs a convention, and no other does. */
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { isForgoing } from '../../grading/course/liberties.ts';
import type { CachedResults } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { savedRunOf } from '../../grading/judge/runs/counterexample.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import type { Program } from '../../grading/loader/program.ts';
import { gradingOf } from '../support/edited-solution.ts';
import { expectLegalPeers } from './liberties.fixture.ts';

const lab = '06-raft-replication';
const { programOf, reportOf } = gradingOf(lab);
const limiting = { kind: 'variant', id: 'leader-limits-commit' } as const;

const failuresIn = ({ failures }: GradeReport) => failures.map(({ id }) => id);
const capOf = ({ parts }: GradeReport) => parts[0]?.cap?.cause;

test('a follower may trust a leader that limits leaderCommit, whatever the course key', async () => {
  const isExcused = fc.asyncProperty(fc.string({ minLength: 1 }), async (key) => {
    const asked = { tests: ['commit-ahead', 'rival-storm'], seeds: 3, official: { key, student: 'ada' } };
    const report = await reportOf({ program: programOf(limiting), ...asked });
    expect([failuresIn(report), capOf(report)]).toEqual([['interface-followed'], undefined]);
    expect(report.failures[0]?.counterexample?.diagnosis).toMatch(/leaderCommit beyond.* only the convention/);
  });
  await fc.assert(isExcused, { seed: 1, numRuns: 2, endOnFailure: true });
});

test.each<[leader: string, edit: [string, string]]>([
  ['sets no limit', ['prevLogIndex + entries.length)', 'Infinity)']],
  ['sets a limit that is one too high', ['prevLogIndex + entries.length)', 'prevLogIndex + entries.length + 1)']],
  ['does not work yet', ['this.term = term;', "throw new Error('later');"]],
])('that follower is unsafe if its leader %s', async (_, edit) => {
  const program = programOf(limiting, { 'leader.ts': [edit] });
  expect(capOf(await reportOf({ program, test: 'stale-tail', show: 'none' }))).toBe('safety');
});

const heartbeatOfRead = `for (const { id, matchIndex: prevLogIndex } of this.followers) {
  const { term, round, replica: { commitIndex: leaderCommit } } = this;
  const prevLogTerm = this.log.termAt(prevLogIndex);
  this.node.send(id, { type: 'appendEntries', term, round, prevLogIndex, prevLogTerm, entries: [], leaderCommit });
}`;

test.each<[occasion: string, variant: string, test: string, file: string, edit: [string, string]]>([
  ['a long backlog', 'first-hundred-stored', 'large-batch', 'leader.ts', ['node.options.maxEntries', 'Infinity']],
  ['a read', limiting.id, 'commit-ahead', 'leader.ts', ['this.heartbeat();', heartbeatOfRead]],
  ['an old snapshot', 'old-requests-ignored', 'old-round-refused', 'server.ts', ["'round' in", "'entries' in"]],
  [
    'a vote',
    'old-requests-ignored',
    'old-round-refused',
    'server.ts',
    ["'round' in", "[null, this.self].includes(this.votedFor) && 'round' in"],
  ],
  ['an old append', 'old-requests-ignored', 'old-round-refused', 'server.ts', ["'round' in", "'data' in"]],
])('a program is not excused if only %s makes it take the liberty', async (_, id, test, file, edit) => {
  const program = programOf({ kind: 'variant', id }, { [file]: [edit] });
  const { parts } = await reportOf({ program, test, show: 'none' });
  expect(parts.map(({ cap }) => cap?.cause)).toContain('safety');
});

test('another bug in the same runs still counts, and is shown in a run without the liberty', async () => {
  const program = programOf(limiting, {
    'log.ts': [['entry.term)) continue;', 'entry.term) && entries.length < 2) continue;']],
  });
  const report = await reportOf({ program, tests: ['rival-storm'], seeds: 5, show: { id: 'matching-entries-kept' } });
  const shown = report.failures.find(({ id }) => id === 'matching-entries-kept')?.counterexample;
  expect(capOf(report)).toBe('safety');
  expect(shown?.shrunk).toBeTruthy();
  expect(shown && savedRunOf(shown)?.choices.some(isForgoing)).toBe(true);
});

test('a bug that a liberty exposes, but that does not need it, is not excused', async () => {
  const program = programOf({ kind: 'variant', id: 'only-length-checked' });
  const report = await reportOf({ program, test: 'heartbeat-ahead', show: 'none' });
  expect(capOf(report)).toBe('safety');
  expect(failuresIn(report)).not.toContain('interface-followed');
});

test('believing a late abort is unsafe even if the coordinator forgets commits only in a crash', async () => {
  const commit = gradingOf('02-two-phase-commit');
  const edits: [string, string][] = [
    ['  private outcomeOf(', '  private ended = new Set<string>();\n  private outcomeOf('],
    ["!== undefined) return 'commit'", "!== undefined || this.ended.has(tx)) return 'commit'"],
    ['\n    delete this.committed[tx];', '\n    delete this.committed[tx];\n    this.ended.add(tx);'],
  ];
  const program = commit.programOf({ kind: 'variant', id: 'last-word-counts' }, { 'coordinator.ts': edits });
  const report = await commit.reportOf({ program, test: 'commit-forgotten', show: 'none' });
  expect(failuresIn(report)).toContain('ac2-no-reversal');
});

test.each<[mistake: string, lab: string, variant: string, test: string, file: string, edit: [string, string]]>([
  [
    'a sentinel says "up" about another server',
    '08-redis',
    'every-reply-agrees',
    'others-say-up',
    'sentinel.ts',
    ['if (!isDown) return;', 'if (!isDown && message.master === master) return;'],
  ],
  [
    'a master does not wait for the lease',
    '09-mapreduce-gfs-bigtable',
    'old-writes-fill-gaps',
    'version-during-lease',
    'master.ts',
    ['if (needsMembers && this.holder !== undefined) return;', ''],
  ],
  [
    'a primary acknowledges shortly after its lease',
    '09-mapreduce-gfs-bigtable',
    'old-writes-fill-gaps',
    'version-during-lease',
    'chunkserver.ts',
    ['this.now() >= this.lease.endsAt', 'this.now() >= this.lease.endsAt + this.options.period / 2'],
  ],
])('a design that needs a convention is unsafe if %s', async (_, lab, id, test, file, edit) => {
  const grading = gradingOf(lab);
  const program = grading.programOf({ kind: 'variant', id }, { [file]: [edit] });
  const { parts } = await grading.reportOf({ program, test, show: 'none' });
  expect(parts.map(({ cap }) => cap?.cause)).toContain('safety');
});

test('an endless run is excused too', async () => {
  const paxos = gradingOf('04-single-decree-paxos');
  const prepareAgain = "for (const a of this.options.acceptors) this.send(a, { type: 'prepare', n: this.n });\nreturn;";
  const program = paxos.programOf(
    { kind: 'solution' },
    {
      'acceptor.ts': [["this.send(to, { type: 'refused'", "if (false) this.send(to, { type: 'refused'"]],
      'proposer.ts': [['return this.refused(message);', prepareAgain]],
    },
  );
  expect(failuresIn(await paxos.reportOf({ program, test: 'earlier-proposals', show: 'none' }))).toEqual([
    'interoperable',
  ]);
});

test('a cached verdict on the acceptor does not outlive the proposer that it relied on', async () => {
  const lab = '04-single-decree-paxos';
  const paxos = gradingOf(lab);
  const judge = openJudge({ warm: true });
  onTestFinished(() => judge.close());
  const cached: CachedResults = new Map();
  const failuresOf = async (program: Program) => {
    const outcome = await judge.grade({ lab, program, tests: ['accept-without-promise'], cached });
    return outcome.kind === 'graded' && failuresIn(outcome.report);
  };
  const relying = { kind: 'variant', id: 'to-those-acceptors' } as const;
  const broadcasting = paxos.programOf(relying, { 'proposer.ts': [[' && acceptor in promises', '']] });
  expect(await failuresOf(paxos.programOf(relying))).toEqual(['interoperable']);
  expect(await failuresOf(broadcasting)).toEqual(['acceptance-reported']);
  expect(await failuresOf(paxos.programOf(relying))).toEqual(['interoperable']);
});

test('our peers stay legal without their liberties', () => expectLegalPeers(lab, 10));
