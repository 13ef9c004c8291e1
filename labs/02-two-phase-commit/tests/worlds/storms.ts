/** Worlds for the storms of parts B and C: a bank drawn from the lab's domain, its transactions, and its faults. */
import {
  crashOf,
  type Draw,
  drawFaults,
  drawTwoDisturbances,
  type Fault,
  type FaultProfile,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  sharesOf,
  textsOf,
  times,
  typed,
  within,
} from '#course';
import type { Balances, CoordinatorRequest, Op, ParticipantRequest } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';
import { settle, type Work } from '../rules/ledger.ts';
import { add, bankOf, begin, isOf, read } from './bank.ts';
import { promises, usual } from './domain.ts';

/** The maximum for each kind of fault. An omitted kind never occurs. Counts are for the whole run. */
interface FaultMix {
  /** Probabilities that a message is lost, is duplicated (up to 20Δ later), or is up to 15Δ late. */
  readonly lost: number;
  readonly doubled: number;
  readonly late: number;
  readonly cuts?: number;
  readonly pauses?: number;
  /** Crashes of any node, mostly inside a handler. */
  readonly crashes?: number;
}

interface Shape {
  /** How many begin in the first 200Δ. A participant's application refuses some of them. */
  readonly transactions: number;
  /** The coordinator eventually crashes and never restarts. */
  readonly gone?: boolean;
}

/** Each participant has one account that is unused until the faults are over, and two that transactions share. */
const accountsEach = 3;

interface Accounts {
  /** By participant. */
  readonly names: readonly (readonly string[])[];
  readonly balances: readonly Balances[];
}

function drawAccounts(draw: Draw, each: number, size = within(draw, usual.participants, 'participants')): Accounts {
  const texts = textsOf(draw, promises.accounts, size * each, (i) => `account ${i + 1}`, 'accounts');
  const names = times(size, (i) => texts.slice(i * each, (i + 1) * each));
  const balances = names.map((mine) =>
    Object.fromEntries(mine.map((account) => [account, within(draw, usual.opening, 'opening', account)])),
  );
  return { names, balances };
}

/**
 * A few ops each for some of the participants. The adds sum to 0. Some participants only read. Occasionally an account
 * cannot pay, or could pay only after a later add.
 */
function drawWork(draw: Draw, { names }: Accounts, i: number): Work {
  const taking = within(draw, { from: 1, to: names.length }, 'taking', i);
  const first = draw.integer(0, names.length - 1, 'first', i);
  const reading = draw.chance('reading', i) < 0.12;
  const work: Record<NodeId, Op[]> = {};
  let sum = 0;
  for (let k = 0; k < taking; k++) {
    const index = (first + k) % names.length;
    const accounts = (names[index] ?? []).slice(1);
    const onlyReads = reading || draw.chance('reads', i, k) < 0.2;
    const ops: Op[] = [];
    for (let n = within(draw, usual.ops, 'ops', i, k); n > 0; n--) {
      const account = draw.pick(accounts, 'account', i, k, n);
      const seen = ops.some((op) => op.type === 'read' && op.account === account);
      if (onlyReads && seen) continue;
      if (onlyReads || (!seen && draw.chance('looks', i, k, n) < 0.4)) ops.push(read(account));
      else {
        const amount = draw.chance('takes', i, k, n) < 0.15 ? -10 : draw.integer(0, 10, 'amount', i, k, n);
        sum += amount;
        ops.push(add(account, amount));
      }
    }
    work[`p${index + 1}`] = ops;
  }
  // The last add balances all the others.
  for (const ops of Object.values(work).reverse()) {
    const at = ops.findLastIndex((op) => op.type === 'add');
    const payer = ops[at];
    if (payer?.type !== 'add') continue;
    ops[at] = add(payer.account, payer.amount - sum);
    break;
  }
  return work;
}

/**
 * Moves the whole balance of the first participant's quiet account to the last one's, and back. All participants take
 * part.
 */
function quiet({ names, balances }: Accounts): [Work, Work] {
  const account = (i: number) => names[i]?.[0] ?? '';
  const last = names.length - 1;
  const amount = balances[0]?.[account(0)] ?? 0;
  const gives = (from: number, to: number): Work =>
    Object.fromEntries(
      names.map((_, i) => {
        const ops = i === from ? [add(account(i), -amount)] : [read(account(i))];
        return [`p${i + 1}`, i === to ? [...ops, add(account(i), amount)] : ops];
      }),
    );
  return [gives(0, last), gives(last, 0)];
}

/** Each participant adds `amount` to its nth account, wrapping around. */
const allWrite = ({ names }: Accounts, nth: number, amount = 0): Work =>
  Object.fromEntries(names.map((mine, k) => [`p${k + 1}`, [add(mine[nth % mine.length] ?? '', amount)]]));

/**
 * Faults occur for 210Δ. Once everything must have settled, two more transactions begin, and nothing can prevent them
 * from committing.
 */
export function busy(draw: Draw, most: FaultMix, { transactions, gone = false }: Shape): PlannedWorld {
  const delay = within(draw, promises.delay, 'Δ');
  const accounts = drawAccounts(draw, accountsEach);
  const ids = textsOf(draw, promises.transactions, transactions, (i) => `t${i + 1}`, 'transactions');
  const share = sharesOf<keyof FaultMix>(draw, most, 0.4);
  const requests: { at: number; node: NodeId; request: CoordinatorRequest | ParticipantRequest }[] = [];
  ids.forEach((tx, i) => {
    // One in three begins at the same time as the previous one.
    const together = i > 0 && draw.chance('together', i) < 0.35;
    const at =
      (((together ? i - 1 : i) + draw.chance('at', together ? i - 1 : i)) * 200 * delay) / transactions + 0.1 * delay;
    const work = drawWork(draw, accounts, i);
    requests.push({ at, node: 'c', request: begin(tx, work) });
    if (draw.chance('refuses', i) >= 0.1) return;
    const node = draw.pick(Object.keys(work), 'who refuses', i);
    requests.push({ at: at + draw.between(0, 1.5, 'refused at', i) * delay, node, request: { type: 'refuse', tx } });
  });
  const healAt = 210 * delay;
  const over = healAt + settle * delay;
  const [there, back] = quiet(accounts);
  if (!gone)
    requests.push(
      { at: over, node: 'c', request: begin('quiet1', there) },
      { at: over + 10 * delay, node: 'c', request: begin('quiet2', back) },
    );
  // In Δ. The crash interrupts the prepares of a transaction in which all participants write, or occurs while it is
  // being decided.
  const last = draw.between(150, 190, 'gone');
  const goneAt = last + (draw.chance('in the prepares') < 0.7 ? -0.01 : draw.between(0, 2, 'gone after'));
  if (gone) requests.push({ at: last * delay, node: 'c', request: begin('last', allWrite(accounts, 0)) });
  const nodes = bankOf(accounts.balances, delay);
  const [c = '', ...up] = nodes.map(({ id }) => id);
  const faults = [
    ...crashes(draw, gone ? up : [c, ...up], Math.round(share('crashes')), delay),
    ...cuts(draw, [c, ...up], Math.round(share('cuts')), delay),
    ...pauses(draw, [c, ...up], Math.round(share('pauses')), delay),
    ...(gone ? [drawCrash(draw, c, goneAt, delay, 'gone')] : []),
  ];
  const network = { delay: delays(delay), filters: rough(share, delay) } as const;
  return {
    plan: { nodes, network, faults, requests, healAt, until: over + settle * delay, ...(gone && { up }) },
  };
}

/**
 * A new transaction begins every 1.2Δ until the very end, and most commit, so a timer that new work resets never fires.
 * Messages are lost only in the first 40Δ.
 */
export function restless(draw: Draw): PlannedWorld {
  const delay = within(draw, promises.delay, 'Δ');
  const accounts = drawAccounts(draw, 10, within(draw, { ...usual.participants, from: 2 }, 'participants'));
  const until = (60 + settle) * delay;
  const requests = [];
  for (let i = 0; (i + 1) * 1.2 * delay < until; i++) {
    requests.push({ at: (i + 1) * 1.2 * delay, node: 'c', request: begin(`t${i + 1}`, allWrite(accounts, i)) });
  }
  const filters = [{ chance: 0.2, then: { kind: 'drop' } }] as const;
  const network = { delay: delays(delay), filters } as const;
  return { plan: { nodes: bankOf(accounts.balances, delay), network, requests, healAt: 40 * delay, until } };
}

/**
 * Recovery has the most to do when the log is full. Nearly all transactions commit, some stay open while later ones
 * finish, and some node restarts after each of them.
 */
export function restarting(draw: Draw): PlannedWorld {
  const delay = within(draw, promises.delay, 'Δ');
  const accounts = drawAccounts(draw, 7, 3);
  // Each transaction has two of each participant's accounts to itself, until they are reused. (`drawWork` does not use
  // the first of the three.)
  const turn = (i: number) => ({
    ...accounts,
    names: accounts.names.map((mine) => mine.slice(2 * (i % 3)).slice(0, 3)),
  });
  const rich = accounts.names.map((mine) => Object.fromEntries(mine.map((name) => [name, usual.opening.to])));
  const nodes = bankOf(rich, delay);
  const everybody = nodes.map(({ id }) => id);
  // The ids are in neither string order nor numeric order.
  const ids = textsOf(draw, promises.transactions, 24, (i) => `${8 + i}`, 'transactions').sort(
    (a, b) => draw.chance('place', a) - draw.chance('place', b),
  );
  /** In Δ. */
  const begins = (i: number) => 1 + 6 * i;
  const requests = ids.map((tx, i) => ({
    at: begins(i) * delay,
    node: 'c',
    request: begin(tx, drawWork(draw, turn(i), i)),
  }));
  const filters = ids.flatMap((tx, i): MessageFilter[] => {
    if (draw.chance('stays open', i) >= 0.5) return [];
    const window = [0, begins(i + draw.integer(2, 9, 'open for', i)) * delay] as const;
    const to = draw.pick(['c', ...everybody], 'deaf', i);
    return [{ to, type: ['decision', 'answer', 'acknowledge'], where: isOf(tx), window, then: { kind: 'drop' } }];
  });
  const faults = ids.map((_, i) => ({
    ...drawCrash(draw, draw.pick(everybody, 'crash', i), begins(i) + draw.between(1, 4, 'crash at', i), delay, i),
    waitMs: delay,
    restartAfter: delay / 2,
  }));
  const healAt = begins(ids.length) * delay;
  const network = { delay: delays(delay), filters };
  return { plan: { nodes, network, faults, requests, healAt, until: healAt + settle * delay } };
}

const { whereMessage } = typed<CommitTypes>();

/** Lost decisions and crashes leave participants in doubt, and the second faults interrupt them as they find out. */
const duringRecovery: FaultProfile = {
  loss: { shareOfRuns: 1, probability: [0.3, 0.8], only: { type: 'decision' } },
  crashes: { shareOfRuns: 1, count: 3, duration: [0.5, 4], handlerWait: 3 },
  secondFaults: {
    shareOfRuns: 1,
    count: 10,
    kinds: ['crash', 'crash', 'pause', 'partition'],
    triggers: [
      whereMessage(({ type }) => type === 'inquire'),
      whereMessage(({ type, outcome }) => type === 'answer' && outcome !== 'uncertain'),
      whereMessage(({ type }) => type === 'acknowledge'),
    ],
    delay: { oneOf: [0, 0, 1] },
    duration: [0.5, 8],
  },
};

/**
 * Half of the transactions have a single writer, which can ask nobody but the coordinator. Each transaction uses the
 * next accounts, so few of them conflict.
 */
export function interrupted(draw: Draw): PlannedWorld {
  const delay = within(draw, promises.delay, 'Δ');
  const accounts = drawAccounts(draw, 5, 3);
  const nodes = bankOf(accounts.balances, delay);
  const requests = times(20, (i) => {
    const all = Object.entries(allWrite(accounts, i, i + 1));
    const work = Object.fromEntries(draw.oneIn(2, 'alone', i) ? [draw.pick(all, 'writer', i)] : all);
    return { at: (1 + 3.5 * i) * delay, node: 'c', request: begin(`t${i + 1}`, work) };
  });
  const scope = { nodes: nodes.map(({ id }) => id), before: 70 * delay };
  const { faults, filters } = drawFaults(draw, { ...duringRecovery, timeUnit: delay }, scope);
  const healAt = 80 * delay;
  const network = { delay: delays(delay), filters };
  return { plan: { nodes, network, faults, requests, healAt, until: healAt + settle * delay } };
}

/** One transaction at a time, on the same accounts. Each meets two crashes, at any of its hops. */
export function disturbed(draw: Draw): PlannedWorld {
  const delay = within(draw, promises.delay, 'Δ');
  const accounts = drawAccounts(draw, 1, draw.pick([2, 3], 'participants'));
  const nodes = bankOf(accounts.balances, delay);
  const first = nodes.flatMap(({ id }) => [crashOf([id], 0.05 * delay), crashOf([id], 6 * delay)]);
  const operation = { delay: 0.9 * delay, hops: 4, stall: 6 * delay, retry: 4 * delay, first };
  const turn = 25 * delay;
  const requests = times(12, (i) => ({
    at: delay + i * turn,
    node: 'c',
    request: begin(`t${i + 1}`, allWrite(accounts, 0, i + 1)),
  }));
  const drawn = requests.map(({ at }, i) => drawTwoDisturbances(draw, { ...operation, start: at }, i));
  const network = { delay: operation.delay, filters: drawn.flatMap((it) => it.filters) };
  const faults = drawn.flatMap((it) => it.faults);
  const healAt = requests.length * turn;
  return { plan: { nodes, network, faults, requests, healAt, until: healAt + settle * delay } };
}

/** Less than Δ, so a reply arrives before a timer of 2Δ fires rather than at the same moment. */
export const delays = (delay: number) => [0.1 * delay, 0.95 * delay] as const;

export const rough = (share: (kind: 'lost' | 'doubled' | 'late') => number, delay: number): MessageFilter[] => [
  { chance: share('lost'), then: { kind: 'drop' } },
  { chance: share('doubled'), then: { kind: 'duplicate', copies: 1, spread: [0, 20 * delay] } },
  { chance: share('late'), then: { kind: 'reorder', by: [delay, 15 * delay] } },
];

/** `at` is in Δ. The crash occurs inside the next handler, if one runs soon. */
export const drawCrash = (draw: Draw, node: NodeId, at: number, delay: number, key: number | string) =>
  ({ kind: 'crash', node, at: at * delay, u: draw.chance('crash u', key), waitMs: 3 * delay }) as const;

const crashes = (draw: Draw, nodes: readonly NodeId[], count: number, delay: number): Fault[] =>
  times(count, (i) => ({
    ...drawCrash(draw, draw.pick(nodes, 'crash', i), draw.between(1, 200, 'crash at', i), delay, i),
    restartAfter: draw.between(1, 12, 'restart after', i) * delay,
  }));

const pauses = (draw: Draw, nodes: readonly NodeId[], count: number, delay: number): Fault[] =>
  times(count, (i) => ({
    kind: 'pause',
    node: draw.pick(nodes, 'pause', i),
    at: draw.between(1, 200, 'pause at', i) * delay,
    for: draw.between(1, 8, 'pause for', i) * delay,
  }));

/** One node is cut off from the others, in both directions or in one. */
const cuts = (draw: Draw, nodes: readonly NodeId[], count: number, delay: number): Fault[] =>
  times(count, (i) => {
    const alone = draw.pick(nodes, 'cut', i);
    const others = nodes.filter((node) => node !== alone);
    return {
      kind: 'partition',
      at: draw.between(1, 200, 'cut at', i) * delay,
      for: draw.between(3, 12, 'cut for', i) * delay,
      sides: draw.chance('outward', i) < 0.5 ? [[alone], others] : [others, [alone]],
      oneWay: draw.chance('one way', i) < 0.5,
    };
  });
