/** What lab 07 promises beyond its verdicts. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { script } from '#course';
import { gradingOf } from '#dev/edited-solution';
import { carryOver, correctPrograms, loadManifest } from '#grading';
import * as raft from '#lab/07-raft-membership';
import { drawingLines } from '../../../grader/views/reports/counterexample.ts';
import { plainPage, styleOf } from '../../../grader/views/reports/style.ts';

const lab = '07-raft-membership';
const { programOf, reportOf } = gradingOf(lab);

const BUSY = '    if (this.isBusy())';
/** The leader throws on these requests, as the skeleton does. */
const lacking = (condition: string): [string, string][] => [
  [BUSY, `    if (${condition}) throw new Error('later');\n${BUSY}`],
];
const JOINT = "request.type === 'reconfigure'";
const LEAVES = "request.type === 'remove' && request.server === this.node.self";
const withoutC: [string, string][] = [
  ['!this.isVoter && !this.isLeaving()', '!this.isVoter'],
  ['return this.options.checkQuorum && this.leader !== null', 'return false'],
  ['if (!this.hasQuorum()) return this.becomeFollower(null);', ''],
];
const withoutSnapshots: [string, string][] = [['compactAfter !== null', 'false']];
const withoutNext: [string, string][] = [[' && (next === null || hasMajorityOf(next))', '']];

test.each([
  ['A', 46, `${JOINT} || ${LEAVES} || request.type === 'transfer'`, withoutC, withoutSnapshots],
  ['B', 24, `${JOINT} || ${LEAVES}`, withoutC, withoutSnapshots],
  ['C', 30, JOINT, [], withoutSnapshots],
])('part %s earns its %i points without the later parts', async (part, points, later, server, replica) => {
  const edits = {
    'membership.ts': lacking(later),
    'server.ts': server,
    'replica.ts': replica,
    'configuration.ts': withoutNext,
  };
  const report = await reportOf({ program: programOf({ kind: 'solution' }, edits), part, quick: true });
  expect(report.points + report.bonus).toBe(points);
});

test('a leader may commit in the handler in which it steps down into the next term', async () => {
  const program = programOf({ kind: 'variant', id: 'leaves-into-next-term' });
  const { failures } = await reportOf({ program, test: 'outsider-leaves' });
  expect(failures.map(({ id }) => id)).toEqual(['earlier-liveness-kept']);
});

test('the model check finds the 2015 counterexample, and the report draws it', async () => {
  const program = programOf({ kind: 'variant', id: 'no-own-commit' });
  const counterexample = (await reportOf({ program, test: 'rival-changes', show: 'all' })).failures.find(
    (it) => it.counterexample?.drawing,
  )?.counterexample;
  expect(counterexample?.because).toMatch(
    /with \{s1,s\d\} of \{s1,s3,s4\}.* with \{s2,s\d\} of \{s2,s3,s4\}: no server is in both/,
  );
  expect(counterexample && drawingLines(counterexample, styleOf(plainPage)).slice(0, 3)).toEqual([
    '                    s1  s2  s3  s4',
    '  ① s1 wins term 3  ●   ·   ●   ○   2 of 3',
    '  ② s2 commits 1@2  ·   ●   ○   ●   2 of 3',
  ]);
});

test.each([
  [3, false],
  [4, true],
  [5, false],
])('two rival changes of %i voters have disjoint quorums: %s', (count, expected) => {
  const all = Array.from({ length: count + 2 }, (_, i) => `s${i + 1}`);
  const voters = all.slice(0, count);
  const rivals = all.map((id) => (voters.includes(id) ? voters.filter((it) => it !== id) : [...voters, id]));
  const isQuorum = (ids: string[], side: number, bit: number) =>
    raft.isQuorum({ voters: ids, next: null, learners: [] }, (id) => ((side >> all.indexOf(id)) & 1) === bit);
  const sides = [...Array(1 << all.length).keys()];
  expect(sides.some((side) => [0, 1].every((bit) => rivals.some((ids) => isQuorum(ids, side, bit))))).toBe(expected);
});

test('mixed clusters work with the seeds of an official run', async () => {
  const program = programOf({ kind: 'alternative', id: 'by-distance' });
  const official = { key: 'a key', student: 'ada' };
  const tests = ['one-of-ours', 'two-of-ours', 'mixed-storm'];
  const report = await reportOf({ program, tests, official, seeds: 10 });
  expect(report.tests.map(({ verdict }) => verdict)).toEqual(tests.map(() => 'passed'));
});

test.for([
  ['leaving-storm', 2],
  ['any-voters', 1],
] as const)('the operator of %s does not keep a run going when changes have no effect', async ([test, seed]) => {
  const program = programOf({ kind: 'solution' }, { 'configuration.ts': [['[...learners, server]', '[]']] });
  const [result] = (await reportOf({ program, test, seed, show: 'none' })).tests;
  expect(result?.verdict).toBe('violated');
  expect(result?.intensity.events).toBeLessThan(10_000);
});

test('a message that our server cannot use is reported as the rule that it violates', async () => {
  const beyond: [string, string] = [
    'prevLogIndex, prevLogTerm, entries',
    'prevLogIndex: prevLogIndex + 9, prevLogTerm: 0, entries',
  ];
  const program = programOf({ kind: 'solution' }, { 'leader.ts': [beyond] });
  const [result] = (await reportOf({ program, test: 'two-of-ours' })).failures;
  expect(result?.counterexample).toMatchObject({
    property: 'earlier-safety-kept',
    because: expect.stringContaining('This is entries-sent, one of the rules from lab 06.'),
  });
});

test('our server never throws on a message, since a student would be shown its exception', async () => {
  const small = fc.nat(4);
  const ids = fc.subarray(['s1', 'p1', 'p2', 'nobody']);
  const configuration = fc.record({ voters: ids, next: fc.option(ids), learners: ids });
  const command = fc.oneof(
    fc.constant({ type: 'noop' }),
    configuration.map((it) => ({ type: 'configuration', ...it })),
  );
  const kind = (type: string, fields: object) => fc.record({ type: fc.constant(type), term: fc.nat(2), ...fields });
  const message = fc.oneof(
    kind('appendEntries', {
      prevLogIndex: small,
      prevLogTerm: fc.nat(2),
      entries: fc.array(fc.record({ term: fc.nat(2), command }), { maxLength: 2 }),
      leaderCommit: small,
      round: small,
    }),
    kind('appendReply', {
      success: fc.boolean(),
      round: small,
      matchIndex: small,
      conflictIndex: small,
      conflictTerm: fc.nat(2),
    }),
    kind('voteReply', { granted: fc.constant(true) }),
    kind('requestVote', { lastLogIndex: small, lastLogTerm: small, transfer: fc.boolean() }),
    kind('timeoutNow', {}),
  );
  const step = fc.oneof(
    { weight: 6, arbitrary: message.map((it) => raft.says('p1', it as raft.RaftMessage)) },
    fc.constant([script.wait(200)]),
    fc
      .constantFrom(raft.promote(1, 'p2'), raft.remove(2, 's1'), raft.put('ann', 1, 'a'))
      .map((it) => [script.ask('s1', it)]),
  );
  const programs = await correctPrograms(lab);
  const survives = fc.property(fc.boolean(), fc.array(step, { maxLength: 20, size: 'max' }), (leads, script) => {
    const nodes = raft.machines('s1 p1 p2', raft.configuration('s1 p1', 'p2'));
    const scenario = raft.harmIn('A').scenario({
      id: 'any',
      title: '',
      ownRule: raft.earlierRules.liveness,
      world: raft.reliable(nodes),
      script: [leads ? raft.wins(1) : [], script],
    });
    expect(programs(scenario)[0]?.simulate({ seed: 1, choices: [] }).ending).toEqual({ kind: 'held' });
  });
  fc.assert(survives, { seed: 1, numRuns: 1500 });
});

test('the lab 06 solution, carried over, earns nothing and is told its next step', async () => {
  const carried = carryOver(loadManifest(lab), 'solution');
  expect(carried.map(({ steps }) => steps?.isInClass)).toEqual([true, undefined, undefined, undefined, undefined]);
  const skeleton = programOf({ kind: 'handed-in' });
  const files = new Map([...skeleton.files, ...carried.map(({ name, text }) => [name, text] as const)]);
  const report = await reportOf({ program: { ...skeleton, files }, part: 'A', seeds: 2, states: 100 });
  expect(report.points).toBe(0);
  expect(report.tests.slice(0, 2).map(({ because }) => because)).toEqual([
    expect.stringContaining('configuration'),
    expect.stringContaining('A1'),
  ]);
  expect(report.nextSteps).toMatchObject([{ id: 'A1', comesFirst: true, todos: [{ file: 'configuration.ts' }] }]);
});

test('a played leader that a reply has deposed does not replicate in the new term', () => {
  const data = { store: [], sessions: [] };
  const start = { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration: raft.configuration('p1 p2 p3'), data };
  const played = (id: string, term: number) => new raft.PlayedServer(id, start, term);
  const rival = new raft.Rival(played('p1', 0), 1);
  const p2 = played('p2', 2);
  const p3 = played('p3', 2);
  rival.append({ type: 'noop' });
  for (const follower of [p2, p3]) rival.replicate(follower);
  expect([rival.server.term, p2.lastIndex, p3.lastIndex]).toEqual([2, 0, 0]);
});
