/** Lab 02, sweeps of parts B and C: a few participants, and mostly one transaction, t1. */
import {
  conditions,
  crashOf,
  type Disturbed,
  disturbed,
  endsOf,
  filters,
  type MessageFilter,
  numbered,
  type PlannedWorld,
  sequencesOf,
  testsOf,
  times,
} from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { add, read, brisk, delay } = lab;

const commit = testsOf('B', lab.commitProtocol);
const recovery = testsOf('C', lab.commitProtocol);

const commitRules = [...lab.commitRules, lab.decidesInTime, lab.asksCoordinator, lab.acknowledgesToCoordinator];

const recoveryRules = [
  ...lab.crashRules,
  lab.refusalIsRecorded,
  lab.ac5EverybodyDecides,
  lab.ac4NoFailuresCommit,
  lab.decidesInTime,
  lab.asksWriters,
];

/** When t1 begins, in ms. */
const START = delay;
/** Just before the messages of this hop of t1 are sent, in ms. The prepares are hop 1. */
const before = (hop: number) => START + (hop - 1.5) * brisk;

const begins = (at: number, tx: lab.Tx, work: lab.Work) => ({
  requests: [{ at, node: 'c', request: lab.begin(tx, work) }],
});

/** Reads the accounts that t1 may have touched at p1 and p2, so it finds a wrong balance or a forgotten lock. */
const audit: lab.Work = Object.fromEntries(
  ['p1', 'p2'].map((node) => [node, [read(`${node}.a`), read(`${node}.b`), add(node, 0)]]),
);

/** The faults end at `healAt`. Once everything must have settled, the audit begins, and has to commit. */
function audited(participants: number, healAt: number, ...parts: readonly Partial<Disturbed>[]): PlannedWorld {
  const settled = Math.ceil(healAt / delay) + lab.settle;
  const { plan } = lab.calm(participants, settled + lab.patience + 1, { healAt });
  return { plan: disturbed(plan, ...parts, begins(settled * delay, 'audit', audit)) };
}

// ── Without faults ──────────────────────────────────────────────────────────────────────────────────────────────────

const ops = [
  { name: 'read', op: read('p1.a') },
  { name: 'add 0', op: add('p1.a', 0) },
  { name: 'add 100', op: add('p1.a', 100) },
  { name: 'take 100', op: add('p1.a', -100) },
  { name: 'take 101', op: add('p1.a', -101) },
];

/** Whether these ops, all on one account of 100, never overdraw it. */
function isFunded(work: readonly lab.Op[]): boolean {
  let balance = 100;
  for (const op of work) {
    if (op.type === 'add') balance += op.amount;
    if (balance < 0) return false;
  }
  return true;
}

/** Delays in Δ. None is a fault, but they decide which vote comes first, and whether an abort overtakes a prepare. */
const timings = [
  { name: 'the prepare for p1 is fast, and all else is slow', prepare: 0.05, others: 0.9 },
  { name: 'the prepare for p1 is slow, and all else is fast', prepare: 0.9, others: 0.1 },
];

const shortTransactions = commit.sweep({
  id: 'short-transactions',
  title: 'every transaction of up to three ops, alone and without faults; each account starts with 100',
  properties: [...lab.commitRules, lab.messagesPerTransaction, lab.forcedPerTransaction],
  dimensions: {
    p1: sequencesOf(ops, 1, 3),
    p2: [
      { name: 'takes no part', ops: [] },
      { name: 'only reads', ops: [read('p2.a')] },
      { name: 'writes', ops: [add('p2.a', 1)] },
      { name: 'cannot pay', ops: [add('p2.a', -101)] },
    ],
    timing: timings,
    Δ: endsOf(lab.promises.delay),
  },
  skips({ p1, p2, timing, Δ }) {
    const readsTwice = p1.filter(({ op }) => op.type === 'read').length > 1;
    // The order of the ops matters only to p1, so a sequence need not meet the other dimensions.
    const isPlain = p2.ops.length === 0 && timing === timings[0] && Δ === lab.promises.delay.from;
    return readsTwice || (p1.length > 1 && !isPlain);
  },
  world({ p1, p2, timing, Δ }) {
    const work = { p1: p1.map(({ op }) => op), ...(p2.ops.length > 0 && { p2: [...p2.ops] }) };
    // AC4 demands a commit of whatever begins 60Δ into the run or later.
    const start = Object.values(work).every(isFunded) ? lab.settle * Δ : Δ;
    const nodes = lab.bankOf([{ 'p1.a': 100 }, { 'p2.a': 100 }], Δ);
    const network = {
      delay: timing.others * Δ,
      filters: [filters.delay({ to: 'p1', type: 'prepare' }, timing.prepare * Δ)],
    };
    const plan = { nodes, network, until: (2 * lab.settle + 1) * Δ };
    return { plan: disturbed(plan, begins(start, 't1', work)) };
  },
});

// ── While messages stall ────────────────────────────────────────────────────────────────────────────────────────────

const writes = [add('p1.a', -60), read('p1.b')];

const twoWriters = { name: 'p1 and p2 write', work: { p1: writes, p2: [add('p2.a', 60)] } };
const soleWriter = { name: 'p1 writes and p2 only reads', work: { p1: writes, p2: [read('p2.a')] } };
const doomed = { name: 'p1 writes and p2 cannot pay', work: { p1: writes, p2: [add('p2.a', -101)] } };
const reader = { name: 'p1 only reads and p2 writes', work: { p1: [read('p1.a')], p2: [add('p2.a', 60)] } };

/** What happens to the messages about t1 that p1 sends or receives, from one hop until the time `end`. */
function stallOf(name: string, hop: number, action: (end: number) => MessageFilter['then']) {
  const until = (end: number): MessageFilter[] =>
    [{ from: 'p1' }, { to: 'p1' }].map((link) => ({
      ...link,
      where: lab.isOf('t1'),
      window: [before(hop), end],
      then: action(end),
    }));
  return { name, hop, until };
}

const hops = ['prepare', 'vote', 'decision', 'acknowledgement'];

const stalls = [
  ...hops.map((message, i) =>
    stallOf(`are held back, from the ${message} on`, i + 1, (until) => ({ kind: 'hold', until })),
  ),
  stallOf('arrive again later', 1, (notBefore) => ({ kind: 'duplicate', copies: 1, notBefore, spread: [0, delay] })),
];

const another = (does: string, work: lab.Work) => ({
  name: `another transaction ${does}`,
  at: (at: number) => begins(at, 't2', work),
});

const interruptions = [
  { name: 'nothing', at: () => ({}) },
  another('takes from the account that t1 uses', { p1: [add('p1.a', -50)] }),
  another('reads the account that t1 uses', { p1: [read('p1.a')] }),
  another('writes the account that t1 only reads', { p1: [add('p1.b', 1)] }),
  {
    name: 'p1 is told to refuse t1',
    at: (at: number) => ({ requests: [{ at, node: 'p1', request: { type: 'refuse', tx: 't1' } }] }),
  },
];

const stalledCommit = commit.sweep({
  id: 'stalled-commit',
  title: 'the messages of a transaction stall at each hop, and another request arrives meanwhile',
  properties: commitRules,
  dimensions: {
    t1: [twoWriters, doomed, reader],
    'p1’s messages about t1': stalls,
    // Shorter than any timeout, and longer than all of them.
    'duration in Δ': [1.5, lab.patience + 1],
    meanwhile: interruptions,
  },
  world({ t1, 'p1’s messages about t1': stall, 'duration in Δ': duration, meanwhile }) {
    const from = before(stall.hop + 1);
    const to = from + duration * delay;
    const parts = [begins(START, 't1', t1.work), { filters: stall.until(to) }, meanwhile.at((from + to) / 2)];
    return audited(2, to + 2 * delay, ...parts);
  },
});

const earlyInquiries = testsOf('B', lab.playedProtocol).sweep({
  id: 'early-inquiries',
  title: 'a played participant asks your coordinator for the decision, while the other vote is on its way',
  properties: [...lab.commitRules, lab.decidesInTime],
  dimensions: { 'the first asks after, in Δ': [3, 5], 'the other vote takes, in Δ': [3.5, 5.5, lab.patience + 1] },
  skips: (it) => it['the other vote takes, in Δ'] < it['the first asks after, in Δ'],
  world({ 'the first asks after, in Δ': patience, 'the other vote takes, in Δ': takes }) {
    const played = lab.playedIds(2);
    const manner = { timeout: patience * delay, asksWriters: false, forgetsCommits: true, lockedAt: {} };
    const healAt = START + (takes + 1) * delay;
    const plan = {
      nodes: lab.castOf(played, {}, delay, (node) => (node === 'c' ? undefined : manner)),
      network: { delay: delay / 10, filters: [filters.delay({ from: 's2', type: 'vote' }, takes * delay)] },
      healAt,
      until: healAt + (lab.settle + lab.patience) * delay,
    };
    const work = Object.fromEntries(played.map((node) => [node, [add(`${node}.a`, 1)]]));
    return { plan: disturbed(plan, begins(START, 't1', work)) };
  },
});

// ── While a condition lasts ─────────────────────────────────────────────────────────────────────────────────────────

const steadyLoad = commit.sweep({
  id: 'steady-load',
  title: 'the messages of one transaction are lost for a while, and overlapping transactions never stop arriving',
  properties: commitRules,
  dimensions: {
    t1: [twoWriters, doomed],
    'p1’s messages about t1': hops
      .slice(1)
      .map((message, i) => stallOf(`are lost, from the ${message} on`, i + 2, () => ({ kind: 'drop' }))),
  },
  world({ t1, 'p1’s messages about t1': loss }) {
    const healAt = START + (lab.patience + 1) * delay;
    const until = healAt + (lab.settle + lab.patience + 5) * delay;
    // Each transaction overlaps the next, and its account has long been free.
    const accounts = numbered('a', 10);
    const load = conditions.steadyLoad(1.5 * delay, (nth) => ({
      node: 'c',
      request: lab.begin(`t${nth + 2}`, { p1: [add(accounts[nth % accounts.length] ?? '', 1)] }),
    }));
    const held = [[...accounts, 'p1.a', 'p1.b'], ['p2.a']].map((names) =>
      Object.fromEntries(names.map((name) => [name, 100])),
    );
    const plan = {
      nodes: lab.bankOf(held, delay),
      network: { delay: brisk, filters: loss.until(healAt) },
      healAt,
      until,
    };
    return { plan: disturbed(plan, begins(START, 't1', t1.work), load.during(START + delay, until)) };
  },
});

const lastingConditions = recovery.sweep({
  id: 'lasting-conditions',
  title: 'from one hop of a transaction on, a node is slow, cut off or down',
  properties: recoveryRules,
  dimensions: {
    condition: ['c', 'p1'].flatMap((node) => [
      conditions.slow(node, 5 * delay),
      conditions.silent(node),
      conditions.down(node),
    ]),
    'from hop': [2, 3, 4],
    'duration in Δ': [4, 20, 500],
    writers: [1, lab.usual.participants.to],
  },
  // Many writers that ask each other for that long would send too many messages.
  skips: (it) => it.writers > 1 && it['duration in Δ'] > lab.settle,
  world({ condition, 'from hop': hop, 'duration in Δ': duration, writers }) {
    const work = Object.fromEntries(numbered('p', writers).map((node) => [node, [add(`${node}.a`, 1)]]));
    const from = before(hop);
    const to = from + duration * delay;
    return audited(Math.max(2, writers), to, begins(START, 't1', work), condition.during(from, to));
  },
});

// ── With a restart ──────────────────────────────────────────────────────────────────────────────────────────────────

const handlers = ['request', ...hops].map((input, hop) => {
  const node = hop % 2 === 0 ? 'c' : 'p1';
  return { name: `${node} handles the ${input}`, node, hop };
});

/** The model check `every-crash` tries these points too, but cannot tell whether everybody decides in the end. */
const crashPoints = recovery.sweep({
  id: 'crash-points',
  title: 'a node crashes at each point of each step of a commit, and restarts',
  properties: recoveryRules,
  dimensions: {
    t1: [twoWriters, soleWriter],
    'crash while': handlers,
    'share of the effects before the crash': [0, 0.15, 0.3, 0.45, 0.6, 0.75, 0.9],
  },
  world({ t1, 'crash while': { node, hop }, 'share of the effects before the crash': u }) {
    const healAt = START + 6 * delay;
    const crash = { kind: 'crash', node, at: before(hop + 1), u, waitMs: delay, restartAfter: delay / 10 } as const;
    // p2 is faster, so it is p1's message that completes each round at the coordinator.
    const headStart = conditions.slow('p2', brisk / 5).during(0, healAt);
    return audited(2, healAt, begins(START, 't1', t1.work), headStart, { faults: [crash] });
  },
});

const shortHistories = recovery.sweep({
  id: 'short-histories',
  title: 'one or two transactions use the same account of 100, one after the other; then all nodes restart',
  properties: recoveryRules,
  dimensions: {
    transactions: sequencesOf(ops, 1, 2),
    // The first pair is out of order as strings, and the second as numbers.
    ids: [
      ['9', '10'],
      ['10', '9'],
    ],
  },
  world({ transactions, ids }) {
    const beginsAt = (nth: number) => START + 6 * delay * nth;
    const history = transactions.map(({ op }, i) => begins(beginsAt(i), ids[i] ?? '', { p1: [op] }));
    const end = beginsAt(transactions.length);
    return audited(2, end + delay, ...history, crashOf(['c', 'p1', 'p2'])(end));
  },
});

// ── Without the coordinator ─────────────────────────────────────────────────────────────────────────────────────────

/** A participant in t1. */
interface Party {
  readonly name: string;
  /** What it adds to its account. Without an amount, it reads the account. */
  readonly amount?: number;
  /** The type of message that does not reach it before the repair. */
  readonly misses?: 'prepare' | 'decision';
}

const inDoubt: Party = { name: 'misses the decision', amount: 1, misses: 'decision' };
const onlyReads: Party = { name: 'only reads' };

const parties: readonly Party[] = [
  { name: 'hears the decision', amount: 1 },
  inDoubt,
  { name: 'gets the prepare late', amount: 1, misses: 'prepare' },
  { name: 'cannot pay', amount: -101 },
  onlyReads,
];

const withoutCoordinator = recovery.sweep({
  id: 'without-coordinator',
  title: 'the coordinator crashes permanently while p1 is in doubt, with the other participants in every state',
  properties: [...lab.crashRules, lab.refusalIsRecorded, lab.cooperativeTermination, lab.asksWriters],
  dimensions: {
    p2: parties,
    p3: parties,
    'further readers': [0, 3],
    afterwards: [conditions.idle, conditions.down('p1'), conditions.down('p2'), conditions.silent('p2')],
  },
  skips: (it) => it['further readers'] > 0 && it.afterwards !== conditions.idle,
  world({ p2, p3, 'further readers': readers, afterwards }) {
    const healAt = START + 20 * delay;
    const all = [inDoubt, p2, p3, ...times(readers, () => onlyReads)].map((it, i) => ({ ...it, node: `p${i + 1}` }));
    const work = Object.fromEntries(
      all.map(({ node, amount }) => [node, [amount === undefined ? read(node) : add(node, amount)]]),
    );
    const missed = all.flatMap(({ node: to, misses: type }): MessageFilter[] => {
      if (type === undefined) return [];
      return [{ to, type, then: type === 'prepare' ? { kind: 'hold', until: healAt } : { kind: 'drop' } }];
    });
    const { plan } = lab.calm(all.length, healAt / delay + lab.settle, { healAt, up: Object.keys(work) });
    const parts = [begins(START, 't1', work), { filters: missed }, crashOf(['c'])(before(4))];
    return { plan: disturbed(plan, ...parts, afterwards.during(before(5), healAt - delay)) };
  },
});

export const bankSweeps = [
  shortTransactions,
  stalledCommit,
  earlyInquiries,
  steadyLoad,
  lastingConditions,
  crashPoints,
  shortHistories,
  withoutCoordinator,
];
