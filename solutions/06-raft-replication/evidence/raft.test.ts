/** What lab 06 promises beyond its verdicts. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { allTests, carryOver, correctPrograms, loadManifest, loadSuite, type Storm, withoutRemarks } from '#grading';
import { termLed } from '#lab/06-raft-replication';

const lab = '06-raft-replication';
const { programOf, reportOf } = gradingOf(lab);

test.each([
  ['last-term-checked', 'figure-8-five'],
  ['last-term-checked', 'figure-8-three'],
  ['old-term-commit', 'rival-logs'],
  ['rewrites-matching', 'follower-crashes'],
  ['reads-locally', 'deposed-leader-reads'],
  ['reads-locally', 'paused-leader'],
])('%s fails in %s within 40 events', async (id, test) => {
  const { failures } = await reportOf({ program: programOf({ kind: 'variant', id }), test });
  expect(failures[0]?.counterexample?.events.length).toBeLessThanOrEqual(40);
});

test.each([
  ['steps down in its term', 2, { term: 2 }, 2],
  ['steps down into the next term on a reply', 3, { term: 2 }, 2],
  ['steps down into the next term on a timer', 3, null, 2],
  ['adopts the next term from a message', 3, { term: 3 }, undefined],
  ['adopts a newer term, and then starts another', 4, { term: 3 }, undefined],
])('a leader of term 2 is judged as such unless it is deposed: it %s', (_, term, message, led) => {
  const before = { role: 'leader', term: 2, votedFor: 's1', leader: 's1' } as const;
  expect(termLed({ before, after: { ...before, role: 'follower', term, leader: null }, message })).toBe(led);
});

test('part A earns its points without durable entries, hints, replies and reads', async () => {
  const program = programOf(
    { kind: 'solution' },
    {
      'log.ts': [['this.entries.append(entry);\n    }', 'this.entries.append(entry, { lazy: true });\n    }']],
      'replica.ts': [[', ...this.conflictAt(prevLogIndex)', '']],
      'leader.ts': [['this.answerClients();', '']],
    },
  );
  expect(await reportOf({ program, part: 'A', seeds: 60 })).toMatchObject({ points: 30 });
});

test('a boot may discard lazily before it truncates entries that conflict with its snapshot', async () => {
  const cut = 'if (this.storedTerm(index) !== this.termAt(index)) this.entries.truncateFrom(index + 1);';
  const together = `const conflicts = this.storedTerm(index) !== this.termAt(index);
    this.entries.discardBefore(index + 1, { lazy: true });
    if (conflicts) this.entries.truncateFrom(index + 1);`;
  const program = programOf({ kind: 'solution' }, { 'log.ts': [[cut, together]] });
  expect((await reportOf({ program, test: 'crashes-while-installing' })).tests).toMatchObject([{ verdict: 'passed' }]);
});

test('a vote may be repeated after the log has grown', async () => {
  const check = 'isFree && this.isUpToDate(request)';
  const once = 'isFree && (this.votedFor === candidate || this.isUpToDate(request))';
  const program = programOf({ kind: 'solution' }, { 'server.ts': [[check, once]] });
  expect((await reportOf({ program, test: 'follower-storm', seeds: 40 })).tests).toMatchObject([{ verdict: 'passed' }]);
});

test('the lab 05 solution, carried over, earns nothing and is told its next step', async () => {
  const [server] = carryOver(loadManifest(lab), 'solution');
  expect(server?.steps?.isInClass).toBe(true);
  const skeleton = programOf({ kind: 'handed-in' });
  const program = { ...skeleton, files: new Map(skeleton.files).set('server.ts', server?.text ?? '') };
  const report = await reportOf({ program, part: 'A', seeds: 2, states: 100 });
  expect(report.points).toBe(0);
  expect(report.tests[0]?.because).toContain('commitIndex');
  expect(report.nextSteps).toMatchObject([{ id: 'A1', comesFirst: true, todos: [{ file: 'server.ts' }] }]);
});

test('each run of the long storm has five clients and 200 operations, and some are never answered', async () => {
  const storm = allTests(await loadSuite(lab)).find(({ id }) => id === 'long-storm') as Storm;
  const [solution] = (await correctPrograms(lab))(storm);
  if (solution === undefined) throw new Error('The solution does not build.');
  const { properties } = withoutRemarks(storm, loadManifest(lab)) as Storm;
  const property = properties.find(({ id }) => id === 'linearizable');
  if (property === undefined) throw new Error('The storm does not check linearizability.');
  let unanswered = 0;
  for (let seed = 1; seed <= (storm.seeds ?? 0); seed++) {
    const { world, folds } = solution.simulate({ seed, choices: [] });
    // Count at the clients, since an operation that was sent only to crashed servers is in no history.
    const { all } = world.workload as { all: readonly { seq: number }[] };
    expect(all.filter(({ seq }) => seq === 40)).toHaveLength(5);
    const { operations } = folds.stateOf(property) as { operations: readonly { answer?: unknown }[] };
    unanswered += operations.filter(({ answer }) => answer === undefined).length;
  }
  expect(unanswered).toBeGreaterThan(5 * (storm.seeds ?? 0));
});
