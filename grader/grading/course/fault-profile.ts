/**
 * The faults of a storm as one record of named rates and durations, after the options of TigerBeetle's packet
 * simulator. `drawFaults` turns a profile into the `faults` and `filters` of one run.
 *
 * The words in the keys of the draws are hashed into the random numbers. Changing one changes the schedules of every
 * lab that uses a profile.
 */
import type { Json, NodeId } from '#contract';
import type { Draw, DrawKey } from '../../engine/base/draw.ts';
import { didYouMean } from '../../engine/base/nearest.ts';
import type { Fault, FilterAction, MessageFilter, MessageMatch, TriggeredFault } from '../../engine/simulator/plan.ts';
import { within } from './domain.ts';
import { CourseError } from './errors.ts';

/**
 * A constant, a uniform draw from a range (in steps of 0.001), or one of a list. It is drawn once per run for a message
 * fault, and once for each crash, pause or partition.
 */
export type Amount = number | readonly [from: number, to: number] | { readonly oneOf: readonly number[] };

interface FaultKind {
  /**
   * The share of runs, 0 to 1, that have this kind of fault at all. Default 0.7: one fault can mask a bug that another
   * would expose, so each run gets its own mixture (swarm testing).
   */
  readonly shareOfRuns?: number;
}

interface MessageFault extends FaultKind {
  /** The probability, 0 to 1, that a message is affected. */
  readonly probability: Amount;
  /** Which messages can be affected, for example `{ type: 'gossip' }`. Default: all. */
  readonly only?: MessageMatch;
}

interface DelayFault extends MessageFault {
  /** Each affected message draws its own delay from `minDelay` to `maxDelay`. In time units. Default 0. */
  readonly minDelay?: number;
  /** In time units. */
  readonly maxDelay: Amount;
}

interface NodeFault extends FaultKind {
  /** How many a run has, each at a random time and on random nodes. Default 1. */
  readonly count?: number;
  /** Which nodes can be affected. Default: all. */
  readonly among?: readonly NodeId[];
}

/**
 * A kind of fault that is left out never happens. A message suffers at most one fault: the four message faults are
 * tried in the order below, and the first whose probability comes up applies. A FIFO network allows only
 * `slowMessages`, `crashes`, `aimedCrashes`, `pauses`, and `secondFaults` other than partitions.
 */
export interface FaultProfile {
  /** The length of a time unit in ms. Set it to an election timeout, say, to scale all durations. Default 1. */
  readonly timeUnit?: number;
  /** A message is dropped. */
  readonly loss?: MessageFault;
  /** A message arrives more than once. The delay is how much later than the original each copy arrives. */
  readonly duplication?: DelayFault & {
    /** The number of extra copies. Default 1. */
    readonly copies?: number;
  };
  /** A message is overtaken by later ones. The delay is added to the network's usual delay. */
  readonly reordering?: DelayFault;
  /** The delay replaces the network's usual delay. On a FIFO link, later messages queue up behind the slow one. */
  readonly slowMessages?: DelayFault;
  /** A node loses everything but its storage. A crash that hits a node that is already down has no effect. */
  readonly crashes?: NodeFault & {
    /** How long the node is down, in time units. Default: until the world heals. */
    readonly duration?: Amount;
    /** The probability, 0 to 1, that the crash interrupts a handler after only some of its effects. Default 0.7. */
    readonly insideHandler?: number;
    /** How long such a crash waits for a handler before it happens anyway, in time units. Default: 100 ms. */
    readonly handlerWait?: number;
  };
  /**
   * A random crash rarely falls between the two messages that matter, so these wait for a send. A node that is listed
   * twice in `among` is hit twice as often.
   */
  readonly aimedCrashes?: NodeFault & {
    /**
     * Each crash draws one of these, and strikes just after its node has sent a message that matches. With n entries,
     * one crash in n + 1 interrupts the next handler at a random point instead.
     */
    readonly afterSend: readonly ((message: Json) => boolean)[];
    /** How long the node is down, in time units. */
    readonly duration: Amount;
    /** How long a crash waits for its moment, in time units. */
    readonly wait: number;
  };
  /** A node stops running but keeps its state, as in a long garbage collection. */
  readonly pauses?: NodeFault & {
    /** In time units. */
    readonly duration: Amount;
  };
  /**
   * The nodes are split into two sides that cannot reach each other. Each side consists of neighbours in the list of
   * nodes, read as a ring; shuffle the list to get other splits. A single node is never partitioned.
   */
  readonly partitions?: NodeFault & {
    /** In time units. */
    readonly duration: Amount;
    /** The probability, 0 to 1, that only one direction is cut. Default 0. */
    readonly oneWay?: number;
    /** Whether some nodes may be on neither side, and so still reach both. Default false. */
    readonly partial?: boolean;
  };
  /**
   * Faults during the recovery from another fault. Each waits for a message from any node, and strikes its sender or
   * receiver (`TriggeredFault`). A partition separates the victim from the other nodes of the scope.
   */
  readonly secondFaults?: NodeFault & {
    /** Each fault draws one of these. They recognize the steps of a replay, promotion, hand-over or repair. */
    readonly triggers: readonly TriggeredFault['trigger'][];
    /**
     * When it starts to wait, in time units. Default: when one of the run's other crashes, pauses or partitions from
     * this profile begins, or at a random time if there is none.
     */
    readonly after?: Amount;
    /** It waits for the nth matching message, where n is drawn from 1 to this. Default 3. */
    readonly nthMax?: number;
    /** Each fault draws one of these. Default: all three. */
    readonly kinds?: readonly TriggeredFault['fault'][];
    /** Each fault draws one of these. Default: both. */
    readonly victims?: readonly TriggeredFault['victim'][];
    /** How long after the send it strikes, in time units. Default 0. */
    readonly delay?: Amount;
    /** In time units. */
    readonly duration: Amount;
  };
}

/** Where and when the faults of a run can happen. */
export interface FaultScope {
  readonly nodes: readonly NodeId[];
  /**
   * Crashes, pauses and partitions start before this time, in ms. It must not be later than the plan's `healAt`.
   * Message faults continue until `healAt`.
   */
  readonly before: number;
}

/** Draws a plan's `faults` and `network.filters`. An invalid profile throws a CourseError for every seed. */
export function drawFaults(
  draw: Draw,
  profile: FaultProfile,
  scope: FaultScope,
): { readonly faults: Fault[]; readonly filters: MessageFilter[] } {
  validate(profile, scope);
  const first = [...nodeFaults(draw, profile, scope), ...aimedFaults(draw, profile, scope)];
  return {
    faults: [...first, ...triggeredFaults(draw, profile, scope, first)],
    filters: messageFaults(draw, profile),
  };
}

function drawAmount(draw: Draw, amount: Amount, ...key: DrawKey[]): number {
  if (typeof amount === 'number') return amount;
  return 'oneOf' in amount ? draw.pick(amount.oneOf, ...key) : draw.between(amount[0], amount[1], ...key);
}

/** The same draw as in `maybe`. */
const isInRun = (draw: Draw, { shareOfRuns = 0.7 }: FaultKind, key: string): boolean =>
  draw.chance('trouble', key) < shareOfRuns;

function messageFaults(draw: Draw, profile: FaultProfile): MessageFilter[] {
  const { timeUnit = 1, loss, duplication, reordering, slowMessages } = profile;
  const filters: MessageFilter[] = [];
  const add = (fault: MessageFault, key: string, then: FilterAction, probabilityKey = key) => {
    if (!isInRun(draw, fault, key)) return;
    filters.push({ ...fault.only, chance: drawAmount(draw, fault.probability, probabilityKey), then });
  };
  const delay = ({ minDelay = 0, maxDelay }: DelayFault, key: string) =>
    [minDelay * timeUnit, drawAmount(draw, maxDelay, key) * timeUnit] as const;

  if (loss) add(loss, 'loss', { kind: 'drop' });
  if (duplication) {
    const { copies = 1 } = duplication;
    add(duplication, 'copies', { kind: 'duplicate', copies, spread: delay(duplication, 'copies') }, 'copied');
  }
  if (reordering) add(reordering, 'late', { kind: 'reorder', by: delay(reordering, 'by') });
  if (slowMessages) add(slowMessages, 'slowed', { kind: 'deliver', delay: delay(slowMessages, 'slowed to') });
  return filters;
}

function nodeFaults(draw: Draw, profile: FaultProfile, { nodes, before }: FaultScope): Fault[] {
  const { timeUnit = 1, crashes, pauses, partitions } = profile;
  const faults: Fault[] = [];
  const add = (fault: NodeFault, key: string, make: (at: number, i: number) => Fault) => {
    if (!isInRun(draw, fault, key)) return;
    for (let i = 0; i < (fault.count ?? 1); i++) faults.push(make(draw.between(0, before, key, 'at', i), i));
  };
  const ms = (duration: Amount, ...key: DrawKey[]) => drawAmount(draw, duration, ...key) * timeUnit;

  if (crashes) {
    const { among = nodes, duration, insideHandler = 0.7, handlerWait } = crashes;
    const wait = handlerWait === undefined ? {} : { waitMs: handlerWait * timeUnit };
    add(crashes, 'crash', (at, i) => ({
      kind: 'crash',
      node: draw.pick(among, 'crash', 'node', i),
      at,
      ...(draw.chance('inside', i) < insideHandler && { u: draw.chance('u', i), ...wait }),
      ...(duration !== undefined && { restartAfter: ms(duration, 'down for', i) }),
    }));
  }
  if (pauses) {
    const { among = nodes, duration } = pauses;
    add(pauses, 'pause', (at, i) => ({
      kind: 'pause',
      node: draw.pick(among, 'pause', 'node', i),
      at,
      // The first key has no index, because the schedules of the Raft labs depend on it.
      for: i === 0 ? ms(duration, 'pause') : ms(duration, 'pause', 'for', i),
    }));
  }
  if (partitions && (partitions.among ?? nodes).length > 1) {
    const { among = nodes, duration, oneWay = 0, partial = false } = partitions;
    add(partitions, 'cut', (at, i) => ({
      kind: 'partition',
      at,
      for: ms(duration, 'cut for', i),
      sides: drawSides(draw, among, partial, i),
      oneWay: draw.chance('one way', i) < oneWay,
    }));
  }
  return faults;
}

function aimedFaults(draw: Draw, { timeUnit = 1, aimedCrashes }: FaultProfile, scope: FaultScope): Fault[] {
  if (aimedCrashes === undefined || !isInRun(draw, aimedCrashes, 'aimed')) return [];
  const { count = 1, among = scope.nodes, duration, wait } = aimedCrashes;
  return Array.from({ length: count }, (_, i) => {
    const afterSend = draw.pick([...aimedCrashes.afterSend, undefined], 'aim', i);
    return {
      kind: 'crash',
      node: draw.pick(among, 'aimed at', i),
      at: draw.between(0, scope.before, 'aimed when', i),
      restartAfter: drawAmount(draw, duration, 'aimed for', i) * timeUnit,
      waitMs: wait * timeUnit,
      ...(afterSend ? { afterSend } : { u: draw.chance('aimed u', i) }),
    };
  });
}

const allKinds = ['crash', 'pause', 'partition'] as const;
const allVictims = ['sender', 'receiver'] as const;

function triggeredFaults(draw: Draw, profile: FaultProfile, scope: FaultScope, first: readonly Fault[]): Fault[] {
  const { timeUnit = 1, secondFaults } = profile;
  if (secondFaults === undefined || !isInRun(draw, secondFaults, 'second')) return [];
  const { count = 1, among = scope.nodes, triggers, after, nthMax = 3, delay = 0, duration } = secondFaults;
  const { kinds = allKinds, victims = allVictims } = secondFaults;
  const startOf = (i: number): number => {
    if (after !== undefined) return drawAmount(draw, after, 'second at', i) * timeUnit;
    return first.length > 0 ? draw.pick(first, 'second at', i).at : draw.between(0, scope.before, 'second at', i);
  };
  const faults = Array.from(
    { length: count },
    (_, i): Fault => ({
      kind: 'triggered',
      at: startOf(i),
      before: scope.before,
      trigger: draw.pick(triggers, 'second trigger', i),
      nth: draw.integer(1, nthMax, 'second nth', i),
      victim: draw.pick(victims, 'second victim', i),
      among,
      fault: draw.pick(kinds, 'second kind', i),
      cutFrom: scope.nodes,
      delay: drawAmount(draw, delay, 'second delay', i) * timeUnit,
      for: drawAmount(draw, duration, 'second for', i) * timeUnit,
    }),
  );
  return faults.filter(({ at }) => at < scope.before);
}

function drawSides(draw: Draw, nodes: readonly NodeId[], partial: boolean, i: number): [NodeId[], NodeId[]] {
  const size = partial ? within(draw, { from: 2, to: nodes.length }, 'cut', i) : nodes.length;
  const first = draw.integer(0, nodes.length - 1, 'first', `cut ${i}`);
  const ring = [...nodes.slice(first), ...nodes.slice(0, first)];
  const border = draw.integer(1, size - 1, 'border', i);
  return [ring.slice(0, border), ring.slice(border, size)];
}

// ── Validation ──────────────────────────────────────────────────────────────────────────────────────────────────────
// Suites run without being type-checked, so misspelt and missing fields are caught here too.

type Check = readonly [expected: string, accepts: (value: unknown, scope: FaultScope) => boolean];
type Checks<T> = { readonly [field in keyof T]-?: Check };

const number = (expected: string, accepts: (value: number) => boolean): Check => [
  expected,
  (value) => typeof value === 'number' && Number.isFinite(value) && accepts(value),
];
const optional = ([expected, accepts]: Check): Check => [
  expected,
  (it, scope) => it === undefined || accepts(it, scope),
];
const isRecord = (value: unknown): value is { readonly [field: string]: unknown } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The numbers that an amount lists; none if it is malformed. */
function numbersOf(amount: unknown): readonly unknown[] {
  if (Array.isArray(amount)) return amount.length === 2 && amount[0] <= amount[1] ? amount : [];
  if (isRecord(amount)) return Array.isArray(amount.oneOf) ? amount.oneOf : [];
  return [amount];
}

const amountOf = ([expected, accepts]: Check): Check => [
  `${expected}, or a range [from, to] or list { oneOf: […] } of such numbers`,
  (value, scope) => numbersOf(value).length > 0 && numbersOf(value).every((it) => accepts(it, scope)),
];
const probability = number('a number from 0 to 1', (it) => it >= 0 && it <= 1);
const time = number('a number that is at least 0', (it) => it >= 0);
const positive = number('a number above 0', (it) => it > 0);
const whole = (least: number) =>
  number(`a whole number that is at least ${least}`, (it) => Number.isInteger(it) && it >= least);
const someNodes: Check = [
  "a non-empty list of the world's node ids, each at most once",
  (value, { nodes }) =>
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((id, i) => typeof id === 'string' && nodes.includes(id) && value.indexOf(id) === i),
];
const listOf = (items: string, accepts: (item: unknown) => boolean): Check => [
  `a non-empty list of ${items}`,
  (value) => Array.isArray(value) && value.length > 0 && value.every(accepts),
];
const someOf = (words: readonly unknown[]) =>
  listOf(words.map((it) => `"${it}"`).join(' or '), (it) => words.includes(it));
const anObject = optional(['an object', isRecord]);

const shareOfRuns = optional(probability);
const messageChecks = { shareOfRuns, probability: amountOf(probability), only: anObject };
const delayChecks = { ...messageChecks, minDelay: optional(time), maxDelay: amountOf(time) };
const nodeChecks = { shareOfRuns, count: optional(whole(0)), among: optional(someNodes), duration: amountOf(time) };
type Kind = Exclude<keyof FaultProfile, 'timeUnit'>;
const kindChecks: { readonly [kind in Kind]: Checks<NonNullable<FaultProfile[kind]>> } = {
  loss: messageChecks,
  duplication: { ...delayChecks, copies: optional(whole(1)) },
  reordering: delayChecks,
  slowMessages: delayChecks,
  crashes: {
    ...nodeChecks,
    duration: optional(amountOf(time)),
    insideHandler: optional(probability),
    handlerWait: optional(time),
  },
  aimedCrashes: {
    ...nodeChecks,
    among: optional([
      "a non-empty list of the world's node ids",
      (value, { nodes }) => Array.isArray(value) && value.length > 0 && value.every((id) => nodes.includes(id)),
    ]),
    afterSend: [
      'a list of functions',
      (value) => Array.isArray(value) && value.every((it) => typeof it === 'function'),
    ],
    wait: time,
  },
  secondFaults: {
    ...nodeChecks,
    triggers: listOf('functions', (it) => typeof it === 'function'),
    after: optional(amountOf(time)),
    nthMax: optional(whole(1)),
    kinds: optional(someOf(allKinds)),
    victims: optional(someOf(allVictims)),
    delay: optional(amountOf(time)),
  },
  pauses: nodeChecks,
  partitions: {
    ...nodeChecks,
    oneWay: optional(probability),
    partial: optional(['true or false', (value) => typeof value === 'boolean']),
  },
};
const profileChecks = {
  timeUnit: optional(positive),
  ...Object.fromEntries(Object.keys(kindChecks).map((kind) => [kind, anObject])),
};

function validate(profile: FaultProfile, scope: FaultScope): void {
  const fail = (problem: string): never => {
    throw new CourseError(`Invalid fault profile: ${problem}`);
  };
  const checkFields = (prefix: string, record: object, checks: { readonly [field: string]: Check }) => {
    const values = new Map<string, unknown>(Object.entries(record));
    for (const field of values.keys()) {
      const known = Object.keys(checks);
      if (!known.includes(field))
        fail(
          `there is no field "${prefix}${field}".${didYouMean(field, known) || ` The fields are ${known.join(', ')}.`}`,
        );
    }
    for (const [field, [expected, accepts]] of Object.entries(checks)) {
      const value = values.get(field);
      if (accepts(value, scope)) continue;
      const found = typeof value === 'number' ? value : (JSON.stringify(value) ?? 'missing');
      fail(`${prefix}${field} is ${found}, but must be ${expected}.`);
    }
  };
  checkFields('', scope, { nodes: someNodes, before: positive });
  checkFields('', profile, profileChecks);
  for (const kind of Object.keys(kindChecks) as Kind[]) {
    const fault = profile[kind];
    if (fault === undefined) continue;
    checkFields(`${kind}.`, fault, kindChecks[kind]);
    if ('maxDelay' in fault && numbersOf(fault.maxDelay).some((it) => Number(it) < (fault.minDelay ?? 0)))
      fail(`${kind}.maxDelay could end up less than ${kind}.minDelay.`);
  }
}
