/** Lab 02, sweeps of parts B and C: one transaction, t1, and everything that can happen while it is open. */
import {
  conditions,
  crashOf,
  type Disturbance,
  type Disturbed,
  disturbed,
  endsOf,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  sequencesOf,
  testsOf,
  times,
} from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { add, read, brisk, delay } = lab;

const commit = testsOf('B', lab.commitProtocol);
const recovery = testsOf('C', lab.commitProtocol);

/** When t1 begins, in ms. */
const START = delay;
/** Just before the messages of this hop of t1 are sent, in ms. The prepares are hop 1. */
const before = (hop: number) => START + (hop - 1.5) * brisk;

const begins = (at: number, tx: lab.Tx, work: lab.Work) => ({
  requests: [{ at, node: 'c', request: lab.begin(tx, work) }],
});

/** Reads and writes every account that t1 may have touched, so it finds a wrong balance or a forgotten lock. */
const audit: lab.Work = Object.fromEntries(
  ['p1', 'p2'].map((node) => [node, [read(`${node}.a`), read(`${node}.b`), add(node, 0)]]),
);

/** t1 begins, the faults end at `healAt`, and once everything must have settled, the audit has to commit. */
function around(work: lab.Work, healAt: number, ...parts: readonly Partial<Disturbed>[]): PlannedWorld {
  const settled = Math.ceil(healAt / delay) + lab.settle;
  const { plan } = lab.calm(2, settled + lab.patience + 1, { healAt });
  return { plan: disturbed(plan, begins(START, 't1', work), ...parts, begins(settled * delay, 'audit', audit)) };
}

// ── Without faults ──────────────────────────────────────────────────────────────────────────────────────────────────

const ops = [
  { name: 'read', op: read('a') },
  { name: 'add 0', op: add('a', 0) },
  { name: 'add 100', op: add('a', 100) },
  { name: 'take 100', op: add('a', -100) },
  { name: 'read another account', op: read('b') },
];

/** Whether no account of 100 is overdrawn at any point. All adds go to the same account. */
function isFunded(work: readonly lab.Op[]): boolean {
  let balance = 100;
  for (const op of work) {
    if (op.type === 'add') balance += op.amount;
    if (balance < 0) return false;
  }
  return true;
}

const shortTransactions = commit.sweep({
  id: 'short-transactions',
  title: 'every transaction of up to three ops, alone and without faults; each account starts with 100',
  properties: [...lab.commitRules, lab.messagesPerTransaction, lab.forcedPerTransaction],
  dimensions: {
    p1: sequencesOf(ops, 1, 3),
    p2: [
      { name: 'takes no part', ops: [] },
      { name: 'only reads', ops: [read('c')] },
      { name: 'writes', ops: [add('c', 1)] },
      { name: 'cannot pay', ops: [add('c', -101)] },
    ],
    'first to vote': ['p1', 'p2'],
    Δ: endsOf(lab.promises.delay),
  },
  skips({ p1, p2, 'first to vote': first, Δ }) {
    const reads = p1.filter(({ op }) => op.type === 'read');
    const isUsual = p2.ops.length === 0 && first === 'p1' && Δ === lab.promises.delay.from;
    // The ops matter only to p1, so the longer sequences need not meet the other dimensions.
    return new Set(reads).size < reads.length || (p1.length > 2 && !isUsual);
  },
  world({ p1, p2, 'first to vote': first, Δ }) {
    const work = { p1: p1.map(({ op }) => op), ...(p2.ops.length > 0 && { p2: [...p2.ops] }) };
    // AC4 demands a commit of whatever begins 60Δ into the run.
    const start = Object.values(work).every(isFunded) ? lab.settle * Δ : Δ;
    const until = (2 * lab.settle + 1) * Δ;
    const nodes = lab.bankOf([{ a: 100, b: 100 }, { c: 100 }], Δ);
    const plan = disturbed(
      { nodes, network: { delay: 0.9 * Δ }, until },
      conditions.slow(first, 0.2 * Δ).during(0, until),
      begins(start, 't1', work),
      begins((lab.settle + 20) * Δ, 'audit', { p1: [read('a'), read('b')], p2: [read('c')] }),
    );
    return { plan };
  },
});

// ── While messages stall ────────────────────────────────────────────────────────────────────────────────────────────

const writes = [add('p1.a', -60), read('p1.b')];

const twoWriters = { name: 'p1 and p2 write', work: { p1: writes, p2: [add('p2.a', 60)] } };
const soleWriter = { name: 'p1 writes and p2 only reads', work: { p1: writes, p2: [read('p2.a')] } };
const doomed = { name: 'p1 writes and p2 cannot pay', work: { p1: writes, p2: [add('p2.a', -101)] } };
const reader = { name: 'p1 only reads and p2 writes', work: { p1: [read('p1.a')], p2: [add('p2.a', 60)] } };

/** What happens to the messages about t1 that p1 sends or receives, from one hop until the time `end`. */
function stall(name: string, hop: number, action: (end: number) => MessageFilter['then']) {
  const until = (end: number): MessageFilter[] =>
    [{ from: 'p1' }, { to: 'p1' }].map((link) => ({
      ...link,
      where: lab.isOf('t1'),
      window: [before(hop), end],
      then: action(end),
    }));
  return { name, hop, until };
}

const stalls = [
  ...['prepare', 'vote', 'decision', 'acknowledgement'].map((message, i) =>
    stall(`are held back, from the ${message} on`, i + 1, (until) => ({ kind: 'hold', until })),
  ),
  stall('arrive again later', 1, (notBefore) => ({ kind: 'duplicate', copies: 1, notBefore, spread: [0, delay] })),
];

interface Interruption {
  readonly name: string;
  /** `tx` is an unused id. */
  readonly of: (tx: lab.Tx) => Disturbance;
}

const another = (does: string, work: lab.Work): Interruption => ({
  name: `another transaction ${does}`,
  of: (tx) => (at) => begins(at, tx, work),
});

const rival = another('takes from the account that t1 uses', { p1: [add('p1.a', -50)] });
const unrelated = another('writes other accounts', { p1: [add('p1', 1)], p2: [add('p2', 1)] });

const refusal: Interruption = {
  name: 'p1 is told to refuse t1',
  of: () => (at) => ({ requests: [{ at, node: 'p1', request: { type: 'refuse', tx: 't1' } }] }),
};

const restartOf = (node: NodeId): Interruption => ({ name: `${node} restarts`, of: () => crashOf([node], delay / 10) });

/** In Δ: before any timeout, and after all of them. */
const stallDurations = [1.5, lab.patience + 1];

/** The interruptions are spread evenly over the stall, which lasts `duration` × Δ. */
function whileStalled(
  work: lab.Work,
  { hop, until }: ReturnType<typeof stall>,
  duration: number,
  meanwhile: readonly Interruption[],
): PlannedWorld {
  const from = before(hop + 1);
  const end = from + duration * delay;
  const gap = (end - from) / (meanwhile.length + 1);
  const interruptions = meanwhile.map(({ of }, i) => of(`t${i + 2}`)(from + (i + 1) * gap));
  return around(work, end + 2 * delay, { filters: until(end) }, ...interruptions);
}

const commitRules = [...lab.commitRules, lab.decidesInTime, lab.asksCoordinator, lab.acknowledgesToCoordinator];

const stalledCommit = commit.sweep({
  id: 'stalled-commit',
  title: 'the messages of a transaction stall at each hop, and another request arrives meanwhile',
  properties: commitRules,
  dimensions: {
    t1: [twoWriters, soleWriter, doomed, reader],
    'p1’s messages about t1': stalls,
    'duration in Δ': stallDurations,
    meanwhile: sequencesOf(
      [
        rival,
        another('reads the account that t1 uses', { p1: [read('p1.a')] }),
        another('writes the account that t1 only reads', { p1: [add('p1.b', 1)] }),
        refusal,
      ],
      0,
      1,
    ),
  },
  world: (it) => whileStalled(it.t1.work, it['p1’s messages about t1'], it['duration in Δ'], it.meanwhile),
});

const recoveryRules = [
  ...lab.crashRules,
  lab.refusalIsRecorded,
  lab.ac5EverybodyDecides,
  lab.ac4NoFailuresCommit,
  lab.decidesInTime,
  lab.asksWriters,
];

const restarts = ['c', 'p1', 'p2'].map(restartOf);

const stalledRecovery = recovery.sweep({
  id: 'stalled-recovery',
  title: 'the messages of a transaction stall at each hop, and meanwhile nodes restart and other transactions begin',
  properties: recoveryRules,
  dimensions: {
    t1: [twoWriters, doomed],
    'p1’s messages about t1': stalls,
    'duration in Δ': stallDurations,
    meanwhile: sequencesOf([...restarts, rival, unrelated], 2, 2),
  },
  skips: ({ meanwhile }) => !meanwhile.some((it) => restarts.includes(it)),
  world: (it) => whileStalled(it.t1.work, it['p1’s messages about t1'], it['duration in Δ'], it.meanwhile),
});

// ── While a condition lasts ─────────────────────────────────────────────────────────────────────────────────────────

const load = conditions.steadyLoad(1.8 * delay, (nth) => ({
  node: 'c',
  request: lab.begin(`t${nth + 2}`, { p1: [add('p1', 1)] }),
}));

const lastingConditions = recovery.sweep({
  id: 'lasting-conditions',
  title: 'from one hop of a transaction on, a node is slow, cut off or down',
  properties: recoveryRules,
  dimensions: {
    condition: ['c', 'p1'].flatMap((node) => [
      conditions.slow(node, 5 * delay),
      conditions.silent(node),
      conditions.cut({ to: node }),
      conditions.down(node),
    ]),
    'from hop': times(3, (i) => i + 2),
    'duration in Δ': [4, 20, 200],
    meanwhile: [conditions.idle, load],
  },
  // Load for 20Δ already outlasts every timeout.
  skips: (it) => it.meanwhile === load && it['duration in Δ'] !== 20,
  world({ condition, 'from hop': hop, 'duration in Δ': duration, meanwhile }) {
    const from = before(hop);
    const to = from + duration * delay;
    return around(twoWriters.work, to, condition.during(from, to), meanwhile.during(from, to));
  },
});

// ── Without the coordinator ─────────────────────────────────────────────────────────────────────────────────────────

/** `misses`: the type of message from the coordinator that does not arrive in time. */
const fellows = [
  { name: 'hears the decision', amount: 1 },
  { name: 'misses the decision', amount: 1, misses: 'decision' },
  { name: 'gets the prepare late', amount: 1, misses: 'prepare' },
  { name: 'cannot pay', amount: -101 },
  { name: 'only reads' },
];

const withoutCoordinator = recovery.sweep({
  id: 'without-coordinator',
  title: 'the coordinator crashes permanently while p1 is in doubt, with the other participants in every state',
  properties: [...lab.crashRules, lab.refusalIsRecorded, lab.cooperativeTermination, lab.asksWriters],
  dimensions: {
    p2: fellows,
    p3: fellows,
    afterwards: [conditions.idle, conditions.down('p1'), conditions.down('p2'), conditions.silent('p2')],
  },
  world({ p2, p3, afterwards }) {
    const healAt = START + 20 * delay;
    const participants = Object.entries({ p1: { amount: 1, misses: 'decision' }, p2, p3 });
    const work = Object.fromEntries(
      participants.map(([node, it]) => [node, ['amount' in it ? add(node, it.amount) : read(node)]]),
    );
    const filters = participants.flatMap(([to, it]): MessageFilter[] => {
      if (!('misses' in it)) return [];
      return [
        { to, type: it.misses, then: it.misses === 'prepare' ? { kind: 'hold', until: healAt } : { kind: 'drop' } },
      ];
    });
    const { plan } = lab.calm(3, healAt / delay + lab.settle, { healAt, up: Object.keys(work) });
    const parts = [begins(START, 't1', work), { filters }, crashOf(['c'])(before(4))];
    return { plan: disturbed(plan, ...parts, afterwards.during(before(5), healAt - delay)) };
  },
});

export const bankSweeps = [shortTransactions, stalledCommit, stalledRecovery, lastingConditions, withoutCoordinator];
