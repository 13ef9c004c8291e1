/** A report quotes the type error that is a beginner's bug, and no harmless one. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { diagnose } from '../../grading/diagnostics/type-checker.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { renderText } from '../../views/reports/text.ts';

const proposer = { lab: '04-single-decree-paxos', file: 'proposer.ts' };
const server = { lab: '05-raft-election', file: 'server.ts' };

/** The report on one line. */
async function reportWith({ lab, file }: typeof server, ...edits: [string, string][]): Promise<string> {
  const { programOf, reportOf } = gradingOf(lab);
  const program = programOf({ kind: 'solution' }, { [file]: edits });
  const { typeErrors } = await diagnose(lab, program, courseRoot, new AbortController().signal);
  expect(typeErrors.length).toBeGreaterThanOrEqual(edits.length);
  const report = await reportOf({ program, quick: true, failFast: true });
  return renderText(report, { width: 80, color: false, unicode: true, typeErrors }).replace(/\s+/g, ' ');
}

test.each([
  ['is not comparable', proposer, "case 'promise':\n", "case 'promised':"],
  ["cannot have an 'override'", server, 'override onTimer(', 'override onTimeout('],
  [`'"Leader"' is not assignable`, server, "this.become('leader'", "this.become('Leader'"],
  ['must return a value', server, 'return this.backers.size', 'this.backers.size'],
  ['Fallthrough case', server, 'return this.handleVoteReply', 'this.handleVoteReply'],
  ['Duplicate function', server, 'private checkQuorum(', 'private becomeLeader() {}\n$&'],
])('"%s" is shown', async (words, where, right, wrong) => {
  expect(await reportWith(where, [right, wrong])).toContain(words);
});

test('a missing annotation, cast or `case` is not', async () => {
  const text = await reportWith(
    server,
    ['become(role: Role, leader: NodeId | null)', 'become(role, leader)'],
    [' as HardState | undefined', ''],
    ["case 'preVote':\n        return this.handlePreVote(from, message);", ''],
    [' || !granted) return;', ') return;'], // the bug
  );
  expect(text).toContain('counterexample');
  expect(text).not.toContain('Type error');
});
