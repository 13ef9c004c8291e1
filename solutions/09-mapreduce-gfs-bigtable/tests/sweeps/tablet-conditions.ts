/** The sweeps of parts C and D in which a server's links to Chubby and to the file system are slow or silent. */
import {
  conditions,
  crashOf,
  type Disturbed,
  disturbed,
  endsOf,
  type NodeId,
  type PlannedWorld,
  times,
  type WorldPlan,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { TabletOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';

const { PERIOD, compact, get, promises, put, remove, split } = lab;

const drift = promises.drift.to;
const LEASE = promises.lease.from * PERIOD;

/** Long enough for t1 to get the first lock, in ms. */
const HEAD_START = 3 * PERIOD;

const tabletRules = [...lab.tabletSafety, lab.replayBounded, lab.tabletAvailable];
const splitRules = [lab.splitLinearizable, lab.splitCompletes];

const unheardByChubby = (server: NodeId, from: number, to: number) =>
  conditions.cut({ from: server, to: 'chubby' }, 'late').during(from, to);

const restartOf = (servers: readonly NodeId[], at: number) => crashOf(servers, PERIOD / 100)(at);

/** What happens to the messages between the server and one service, from the moment `start`. */
interface LinkState {
  readonly name: string;
  /** In ms. */
  readonly duration: number;
  readonly of: (server: NodeId, service: NodeId, start: number) => Partial<Disturbed>;
}

const healthy: LinkState = { name: 'healthy', duration: 0, of: () => ({}) };

const held = (what: 'calls' | 'replies', duration: number): LinkState => ({
  name: `${what} are held back for ${duration} ms`,
  duration,
  of(server, service, start) {
    const link = what === 'calls' ? { from: server, to: service } : { from: service, to: server };
    return conditions.cut(link, 'late').during(start, start + duration);
  },
});

/** Chubby's outages end before or after the file system's, so that the server hears of either first. */
const [SHORT, MEDIUM, LONG] = [0.9 * LEASE, 1.5 * LEASE, 1.8 * LEASE];

const links = {
  Chubby: [healthy, ...[SHORT, LONG].flatMap((duration) => [held('calls', duration), held('replies', duration)])],
  'file system': [healthy, held('calls', MEDIUM), held('replies', MEDIUM)],
};

/** What a server is asked in the nth period of the outage. Each put has a column of its own. */
interface Demand {
  readonly name: string;
  readonly operations: (nth: number, server: NodeId) => lab.Operation[];
}

const steadyGets: Demand = { name: 'steady gets', operations: () => [get('z')] };
const steadyPuts: Demand = { name: 'steady puts', operations: (nth, server) => [put('z', `${server}.${nth}`)] };
const once = (name: string, operation: lab.Operation): Demand => ({
  name,
  operations: (nth) => (nth === 0 ? [operation] : []),
});

/** The faults end when the load's last round begins. The clock of `slowServer` is as slow as it may be. */
function healingPlan(options: TabletOptions, load: lab.Load, slowServer?: NodeId): WorldPlan {
  return {
    nodes: lab.tabletNodes(options).map((it) => (it.id === slowServer ? { ...it, clock: { rate: 1 - drift } } : it)),
    network: { delay: lab.healthy(PERIOD), fifo: true },
    healAt: load.lastAt,
    until: load.lastAt + 6 * options.lease + 20 * load.last.length * PERIOD,
    endsWhen: lab.endsWith(load, 0),
  };
}

interface Outage {
  readonly options: TabletOptions;
  /** In most designs, the first has the row z from `start` on, and the second gets its next lock. */
  readonly servers: readonly [holder: NodeId, standby: NodeId];
  readonly demands: readonly [ofHolder: Demand, ofStandby: Demand];
  readonly chubby: LinkState;
  readonly files: LinkState;
  readonly start: number;
  /** What comes before and after the outage. */
  readonly first: lab.Load['timed'];
  readonly last: readonly lab.Operation[];
}

/** Afterwards the row is written and read, and all servers restart, so their memory must agree with the files. */
function outageWorld({ options, servers, demands, chubby, files, start, first, last }: Outage): PlannedWorld {
  const [holder] = servers;
  const end = start + Math.max(chubby.duration, files.duration);
  const meanwhile = times(Math.ceil((end - start) / PERIOD), (nth) =>
    servers.flatMap((node, place) => {
      const at = start + (nth + 0.1 + 0.5 * place) * PERIOD;
      return demands[place]?.operations(nth, node).map((operation) => ({ at, node, operation })) ?? [];
    }),
  );
  const timed = [
    ...first,
    { at: start - PERIOD, node: holder, operation: put('z', 'before') },
    ...meanwhile.flat(),
    { at: end + PERIOD, node: holder, operation: put('z', 'after') },
    ...servers.map((node) => ({ at: end + 1.5 * PERIOD, node, operation: get('z') })),
  ];
  const restartAt = end + 2 * PERIOD;
  const load = { timed, last, lastAt: restartAt + PERIOD };
  const plan = healingPlan(options, load, holder);
  // The servers ask for their first locks in the order of their names.
  const queue = options.servers.slice(1).map((it, place) => unheardByChubby(it, 0, place === 0 ? HEAD_START : start));
  const outages = [chubby.of(holder, 'chubby', start), files.of(holder, 'gfs', start)];
  return {
    plan: disturbed(plan, ...queue, ...outages, restartOf(options.servers, restartAt)),
    workload: lab.clientsOf(undefined, options, load),
  };
}

export const tabletConditions = lab.partC.sweep({
  id: 'tablet-conditions',
  title: 'the server that has the tablet loses touch with Chubby, the file system or both, and later all restart',
  properties: tabletRules,
  dimensions: {
    ...links,
    't1 is asked for': [steadyGets, steadyPuts, once('one delete', remove('z'))],
    memtableSize: endsOf(promises.memtableSize),
  },
  skips: (it) => it.Chubby === healthy && it['file system'] === healthy,
  world: ({ Chubby: chubby, 'file system': files, 't1 is asked for': demand, memtableSize }) =>
    outageWorld({
      options: lab.tabletOptions(2, { drift, memtableSize }),
      servers: ['t1', 't2'],
      demands: [demand, steadyPuts],
      chubby,
      files,
      start: 4.5 * PERIOD,
      first: [],
      last: [get('z')],
    }),
});

/** Long enough for a lock to become free, and for the other server to load the tablet, in ms. */
const MOVE = LEASE + 3 * PERIOD;

export const movesBack = lab.partC.sweep({
  id: 'moves-back',
  title: 'the tablet moves back and forth while t1’s calls to the file system, or their replies, are held back',
  properties: tabletRules,
  dimensions: {
    't1 is asked for': [
      { name: 'a put', operations: [put('z', 'x')] },
      { name: 'a delete', operations: [remove('z')] },
      { name: 'a compaction', operations: [compact] },
      { name: 'a memtable of puts', operations: [put('z', 'x'), put('z', 'y')] },
    ],
    'held back': ['calls', 'replies'] as const,
    'then t1 restarts': [false, true],
    moves: [1, 2, 3],
  },
  world({ 't1 is asked for': { operations }, 'held back': what, 'then t1 restarts': restarts, moves }) {
    const options = lab.tabletOptions(2, { drift });
    const askedAt = 4.5 * PERIOD;
    const starts = times(moves, (nth) => askedAt + PERIOD + nth * MOVE);
    const releasedAt = askedAt + PERIOD + moves * MOVE;
    const atBoth = (at: number, operation: lab.Operation) => options.servers.map((node) => ({ at, node, operation }));
    const timed = [
      { at: askedAt - PERIOD, node: 't1', operation: put('z', 'before') },
      ...operations.map((operation) => ({ at: askedAt, node: 't1', operation })),
      ...starts.flatMap((start, nth) => atBoth(start + MOVE - PERIOD / 2, put('z', `move${nth + 1}`))),
      ...atBoth(releasedAt + PERIOD, get('z')),
    ];
    const load = { timed, last: [get('z'), put('z', 'last'), get('z')], lastAt: releasedAt + 2 * PERIOD };
    const plan = disturbed(
      healingPlan(options, load),
      unheardByChubby('t2', 0, HEAD_START),
      held(what, releasedAt - askedAt).of('t1', 'gfs', askedAt),
      restartOf(restarts ? ['t1'] : [], askedAt + PERIOD / 2),
      ...starts.map((start, nth) => unheardByChubby(nth % 2 === 0 ? 't1' : 't2', start, start + LEASE + 1.5 * PERIOD)),
      restartOf(options.servers, releasedAt + 1.5 * PERIOD),
    );
    return { plan, workload: lab.clientsOf(undefined, options, load) };
  },
});

const earlySplit = [
  { at: 2.5 * PERIOD, node: 't1', operation: put('z', 'first') },
  { at: 3 * PERIOD, node: 't1', operation: split },
];
const afterSplit = [split, get('a'), get('z')];

export const splitConditions = lab.partD.sweep({
  id: 'split-conditions',
  title:
    'after a split, the new tablet’s server loses touch with Chubby, the file system or both, and later all restart',
  properties: splitRules,
  dimensions: {
    ...links,
    't2 is asked for': [steadyPuts, once('one compaction', compact)],
  },
  skips: (it) => it.Chubby === healthy && it['file system'] === healthy,
  world: ({ Chubby: chubby, 'file system': files, 't2 is asked for': demand }) =>
    outageWorld({
      options: lab.tabletOptions(3, { drift }),
      servers: ['t2', 't3'],
      demands: [demand, steadyGets],
      chubby,
      files,
      start: 8.5 * PERIOD,
      first: earlySplit,
      last: afterSplit,
    }),
});

export const slowServices = lab.partD.sweep({
  id: 'slow-services',
  title: 'after a split, t2 restarts, and its links to Chubby and to the file system stay slow',
  properties: splitRules,
  dimensions: {
    'delay to Chubby in ms': [70, 120, 170, 240, 350],
    'delay to the file system in ms': [10, 20, 45, 80, 130],
    't1 is down': [false, true],
  },
  world({ 'delay to Chubby in ms': toChubby, 'delay to the file system in ms': toFiles, 't1 is down': isAlone }) {
    const options = lab.tabletOptions(2, { drift });
    // By now the lock of a t1 that is down is free, so t2 may be granted both.
    const start = 4.5 * PERIOD + LEASE;
    // Three round trips: to get a lock, to lose it, and to get it again.
    const healAt = start + 6 * toChubby + 2 * PERIOD;
    const window = [start, healAt] as const;
    const slowLink = (service: NodeId, delay: number) => [
      lab.taking({ from: 't2', to: service, window }, delay),
      lab.taking({ from: service, to: 't2', window }, delay),
    ];
    const meanwhile = times(Math.floor((healAt - start) / (2 * PERIOD)), (nth) => ({
      at: start + (2 * nth + 1.5) * PERIOD,
      operation: put('z', `c${nth}`),
      node: 't2',
    }));
    const load = { timed: [...earlySplit, ...meanwhile], last: afterSplit, lastAt: healAt };
    const plan = disturbed(
      healingPlan(options, load),
      unheardByChubby('t2', 0, HEAD_START),
      { filters: [...slowLink('chubby', toChubby), ...slowLink('gfs', toFiles)] },
      crashOf(isAlone ? ['t1'] : [])(4 * PERIOD),
      restartOf(['t2'], start),
    );
    return { plan, workload: lab.clientsOf(undefined, options, load) };
  },
});
