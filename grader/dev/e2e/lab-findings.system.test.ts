/** Likely causes of the labs that were once false or misleading. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import type { Asked } from '../../grading/judge/api.ts';
import { whereToLook } from '../../views/reports/where-to-look.ts';

const MEMBERSHIP = '07-raft-membership';

async function causeOf(lab: string, id: string, test: string, edits: { [file: string]: [string, string][] } = {}) {
  const { programOf, reportOf } = gradingOf(lab);
  const report = await reportOf({ program: programOf({ kind: 'variant', id }, edits), test, quick: true });
  return report.failures[0]?.counterexample?.cause;
}

test.each([
  ['03-gossip', 'linear-sums-of-parts', 'equal-updates-in-pairs-1', 'do not collide easily'],
  [MEMBERSHIP, 'learners-keep-leader', 'learners-are-no-quorum', 's1 must not count the non-voters {s3}'],
  [MEMBERSHIP, 'new-voters-confirm-reads', 'old-voter-falls-silent', 'of the old voters and a majority of the new'],
  [MEMBERSHIP, 'promoted-stays-learner', 'one-thing-changes', 's2 must leave the learners'],
  ['09-mapreduce-gfs-bigtable', 'empty-output-unreported', 'empty-job', 'finishes map task 0 in #9,'],
])('%s, %s in %s: "%s"', async (lab, variant, test, words) => {
  expect(await causeOf(lab, variant, test)).toContain(words);
});

test('a timeout that was cancelled is not said to be still to come', async () => {
  const beats = "if (name === 'heartbeat') this.sendHeartbeats();";
  const edit: [string, string] = [beats, `this.cancelTimer('operator'); ${beats}`];
  const cause = await causeOf(MEMBERSHIP, 'waits-for-ever', 'one-adds-a-dead-one', { 'server.ts': [edit] });
  expect(cause).toMatch(/`operator` from #\d+ is cancelled in #\d+/);
});

test('a site that ignores a different checksum is not told to look at its hash', async () => {
  const edit: [string, string] = ['else this.handleDifference(from, message.reply);', ''];
  const cause = await causeOf('03-gossip', 'contents-at-every-checksum', 'merge', { 'anti-entropy.ts': [edit] });
  expect(cause).toMatch(/receives a checksum .* but sends nothing back\.$/);
});

/** The first failure of an edited solution: its likely cause, and the source of the lines that its report shows. */
async function hangOf(lab: string, edits: [string, string][], asked: Asked) {
  const { programOf, reportOf } = gradingOf(lab);
  const program = programOf({ kind: 'solution' }, { 'leader.ts': edits });
  const run = (await reportOf({ program, ...asked })).failures[0]?.counterexample ?? expect.fail('No run fails.');
  const { lines } = whereToLook(run, { files: Object.fromEntries(program.files) });
  return { cause: run.cause, sources: lines.map(({ source }) => source).join('\n') };
}

test('a refused snapshot is not blamed on the elections, although the run ends without a leader', async () => {
  const edit: [string, string] = [
    "{ type: 'installSnapshot', term,",
    "{ type: 'installSnapshot', term: log.snapshot.lastIncludedTerm,",
  ];
  const { cause, sources } = await hangOf('06-raft-replication', [edit], { part: 'D', quick: true, failFast: true });
  expect(cause).toBeNull();
  expect(sources).toContain('term: log.snapshot.lastIncludedTerm');
});

test('a stall is not blamed on the latest change, which left the voters as they were', async () => {
  const edits: [string, string][] = [
    ['  private round = 0;', '  private round = 0;\n  private readonly isAlone: boolean;'],
    ['this.membership = new', 'this.isAlone = isQuorum(this.log.configuration, [node.self]);\nthis.membership = new'],
    ['this.advance(); // a cluster of one', "if (this.isAlone || 'id' in request) this.advance(); //"],
  ];
  const { cause, sources } = await hangOf(MEMBERSHIP, edits, { test: 'played-changes', seed: 150 });
  expect(cause).toMatch(/^s1 does not commit index \d+, although these servers have it: \{s1\} of \{s1\}\.$/);
  expect(sources).toContain('if (this.isAlone ||');
  expect(sources).toContain('this.isAlone = isQuorum(');
});
