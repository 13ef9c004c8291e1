/** Likely causes of the labs that were once false or misleading. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';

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
