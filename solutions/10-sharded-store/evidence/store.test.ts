/** What lab 10 promises beyond its verdicts. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { loadVariants, readProgram } from '#grading';
import { obstaclesTo, showObstacles } from '../../../labs/10-sharded-store/tests/rules/waits.ts';
import { append, move, transaction } from '../../../labs/10-sharded-store/tests/worlds/requests.ts';

const RAFT = '06-raft-replication';
const { programOf, reportOf } = gradingOf('10-sharded-store');
const solution = programOf({ kind: 'solution' });

async function figuresOf(program: typeof solution) {
  const { tests } = await reportOf({ program, test: 'costs' });
  return tests[0]?.table?.rows.slice(1) ?? [];
}

test("the figures to beat are the solution's", async () => {
  const rows = await figuresOf(solution);
  expect(rows).toHaveLength(8);
  for (const [label, measured, recorded] of rows) expect(recorded, label).toBe(measured);
});

test('a store that refuses to move has no figure for a move', async () => {
  const rows = await figuresOf(programOf({ kind: 'variant', id: 'refuses-every-move' }));
  expect(rows.filter(([, measured]) => measured === '-')).toEqual([rows.at(-1)]);
});

test.each(loadVariants(RAFT).alternatives)("the store runs on lab 06's alternative $id", async ({ id }) => {
  const raft = readProgram(RAFT, { kind: 'alternative', id }).files;
  const files = new Map([...solution.files].map(([name, text]) => [name, raft.get(name) ?? text]));
  const { tests } = await reportOf({ program: { ...solution, files }, test: 'first-on-raft' });
  expect(tests).toMatchObject([{ verdict: 'passed' }]);
});

test('on Raft, a client hears from groups and not from servers, even if its handler is a field', async () => {
  const method = 'override onMessage(_from: NodeId, message: StoreMessage): void {';
  const field =
    'onMessage = (from: NodeId, message: StoreMessage) => { if (!this.options.groups.includes(from)) return;';
  const program = programOf({ kind: 'solution' }, { 'client.ts': [[method, field]] });
  const { tests } = await reportOf({ program, test: 'first-on-raft' });
  expect(tests).toMatchObject([{ verdict: 'passed' }]);
});

test('saying no to every move, and to every transaction across shards, earns nothing after part A', async () => {
  const start = 'this.request = request;';
  const refusal = "if (request.type === 'move') return this.output({ type: 'refused', id: request.id });";
  const program = programOf({ kind: 'variant', id: 'one-shard-only' }, { 'client.ts': [[start, refusal + start]] });
  const { parts } = await reportOf({ program, seeds: 2, states: 100, show: 'none' });
  expect(parts.map(({ points }) => points)).toEqual([18, 0, 0, 0, 0]);
});

test.each([
  ['this.host.random();', 'A group has no random numbers', undefined],
  ["this.host.send('g9', message);", 'g9', 'group.ts'],
  ['this.state.seen = new Map();', 'snapshot.seen must be JSON data', undefined],
])('a group that runs %s is told why it cannot, and is never sent to the host', async (code, words, file) => {
  const program = programOf({ kind: 'solution' }, { 'group.ts': [['this.handle(from, message);', code]] });
  const { failures } = await reportOf({ program, test: 'first-failover' });
  expect(failures).toMatchObject([{ verdict: 'threw', because: expect.stringContaining(words) }]);
  expect(failures[0]?.where?.file).toBe(file);
});

test('the wait for an answer begins with its own request, and not with a later one', async () => {
  const program = programOf({ kind: 'variant', id: 'never-retries' });
  const { failures } = await reportOf({ program, test: 'lost-request' });
  const { events = [], wait } = failures[0]?.counterexample ?? {};
  expect(events.find(({ n }) => n === wait?.since)).toMatchObject({ node: 'c1' });
});

test('a hang is shown in the scenario that gets stuck at once, and says who waits for whom', async () => {
  const program = programOf({ kind: 'variant', id: 'waits-for-locks' });
  const { failures } = await reportOf({ program, tests: ['opposite-orders', 'everything'], quick: true });
  expect(failures[0]).toMatchObject({
    test: 'opposite-orders',
    because: expect.stringMatching(/t2 still holds a lock on b\/x at g2.*t1 waits for shard b.*t2 waits for shard a/),
  });
});

test('a deadlock is pieced together from all groups, without the waits that only lead to it', () => {
  const wait = (waiter: string, on: string) => ({ waiter, on });
  const statuses = {
    g1: { shards: ['a'], waits: [wait('t1', 't2'), wait('t2', 't3')] },
    g2: { shards: [], waits: [wait('t3', 't2'), wait('t8', 't9')] },
  };
  expect(showObstacles(obstaclesTo(transaction(1, [append('a/x')]), statuses))).toBe(
    'There is a deadlock: t2 waits for t3 (says g1), and t3 waits for t2 (says g2).',
  );
  expect(showObstacles(obstaclesTo(move(1, 'b', 'g1'), statuses))).toBe('No group serves shard b.');
});

async function violatedBy(program: typeof solution, test: string) {
  const { failures } = await reportOf({ program, test, show: 'none' });
  return failures.map(({ id }) => id).sort();
}

test.each([
  ['transfer-not-restored', 'failover-in-move', ['answered', 'strictly-serializable']],
  ['transfer-sent-once', 'failover-in-move', ['answered']],
  ['commits-not-restored', 'failover-in-commit', ['answered']],
])('a hang is unsafe only if data is gone: %s in %s violates %j', async (id, test, rules) => {
  expect(await violatedBy(programOf({ kind: 'variant', id }), test)).toEqual(rules);
});

test('in part B, a stuck transfer that is only missing from the snapshot is not lost', async () => {
  const edit: [string, string] = ['return this.state;', 'return { ...this.state, leaving: {} };'];
  const program = programOf({ kind: 'variant', id: 'transfer-sent-once' }, { 'group.ts': [edit] });
  expect(await violatedBy(program, 'old-acknowledgement')).toEqual(['answered']);
});

test('in part B, a shard may leave the status first, and the snapshot only when it is sent', async () => {
  const edits: [string, string][] = [
    ['  snapshot(): State {', '  hasSent = false;\n  snapshot(): State {'],
    ['return this.state;', 'return this.hasSent ? { ...this.state, leaving: {} } : this.state;'],
    ['      this.send(to, install);', ''],
    ['  onTick(): void {', '  onTick(): void { this.hasSent = Object.keys(this.state.leaving).length > 0;'],
    ['return this.handleInstall(from, message);', 'return;'],
  ];
  const program = programOf({ kind: 'solution' }, { 'group.ts': edits });
  expect(await violatedBy(program, 'old-copy')).toEqual(['answered']);
});

test.each([
  ['values', 'news-from-third-group'],
  ['install', 'failover-in-move'],
])('a stuck store whose snapshots encode the field `%s` has lost nothing', async (field, test) => {
  const mapped = (data: string, value: string) =>
    `JSON.parse(JSON.stringify(${data}), (key, value) => (key === '${field}' ? ${value} : value))`;
  const edits: [string, string][] = [
    ['return this.state;', `return ${mapped('this.state', "JSON.stringify(value).split('')")};`],
    ['this.state = snapshot;', `this.state = ${mapped('snapshot', "JSON.parse(value.join(''))")};`],
  ];
  const program = programOf({ kind: 'variant', id: 'transfer-sent-once' }, { 'group.ts': edits });
  expect(await violatedBy(program, test)).toEqual(['answered']);
});

test('a shard is not lost while a stuck operator holds its only copy', async () => {
  const step = "this.startStep([destination], { type: 'install', id, contents: reply.contents });";
  const edit: [string, string] = [step, `this.send(from, { type: 'delete', id }); ${step.replace('destination', '')}`];
  const program = programOf({ kind: 'alternative', id: 'on-ticks' }, { 'client.ts': [edit] });
  expect(await violatedBy(program, 'failover-in-move')).toEqual(['answered']);
});

test('a model check concludes for a design with timestamps, and says what it has covered', async () => {
  const { tests } = await reportOf({
    program: programOf({ kind: 'alternative', id: 'timestamps' }),
    test: 'write-skew',
  });
  const explored = { exhausted: true, restriction: 'with at most one timeout or tick' };
  expect(tests).toMatchObject([{ verdict: 'passed', explored }]);
});
