/** The sweeps of parts C and D in which a server's links to Chubby and to the file system are slow or silent. */
import {
  type CaseOf,
  conditions,
  crashOf,
  type Disturbed,
  disturbed,
  endsOf,
  filters,
  type NodeId,
  type PlannedWorld,
  times,
  type WorldPlan,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { TabletOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { ROWS } from '../storms/recoveries.ts';
import { afterSplit } from './tablets.ts';

const { PERIOD, compact, get, promises, put, remove, split } = lab;

const drift = promises.drift.to;
const LEASE = promises.lease.from * PERIOD;

/** Long enough for t1 to get the first lock, in ms. */
const HEAD_START = 3 * PERIOD;

const tabletRules = [...lab.tabletSafety, lab.replayBounded, lab.tabletAvailable];
const splitRules = [lab.splitLinearizable, lab.splitCompletes];

const linkOf = (what: 'calls' | 'replies', server: NodeId, service: NodeId) =>
  what === 'calls' ? { from: server, to: service } : { from: service, to: server };

const heldBack = (what: 'calls' | 'replies', server: NodeId, service: NodeId) =>
  conditions.cut(linkOf(what, server, service), 'late');

const unheardByChubby = (server: NodeId, from: number, to: number) =>
  heldBack('calls', server, 'chubby').during(from, to);

const restartOf = (servers: readonly NodeId[], at: number) => crashOf(servers, PERIOD / 100)(at);

const slowLink = (server: NodeId, service: NodeId, delay: number, window: readonly [number, number]) => [
  filters.delay({ from: server, to: service, window }, delay),
  filters.delay({ from: service, to: server, window }, delay),
];

/** What happens to the messages between a server and a service, and for how many leases. */
interface LinkState {
  readonly name: string;
  readonly leases: number;
  readonly during: (server: NodeId, service: NodeId, from: number, to: number) => Partial<Disturbed>;
}

const healthy: LinkState = { name: 'healthy', leases: 0, during: () => ({}) };

const slow: LinkState = {
  name: 'slow but steady',
  leases: 1.5,
  during: (server, service, from, to) => ({ filters: slowLink(server, service, 2 * PERIOD, [from, to]) }),
};

const held = (leases: number): LinkState[] =>
  (['calls', 'replies'] as const).map((what) => ({
    name: `${what} held back for ${leases} leases`,
    leases,
    during: (server, service, from, to) => heldBack(what, server, service).during(from, to),
  }));

/** Chubby's outages end before or after the file system's, so that the server hears of either first. */
const outages = {
  'link to Chubby': [healthy, slow, ...held(0.9), ...held(1.8)],
  'link to the file system': [healthy, slow, ...held(1.5)],
};

const leaseAt = (end: 'from' | 'to') => {
  const options = { lease: promises.lease[end] * PERIOD, drift: promises.drift[end] };
  return { name: `${options.lease} ms, with drift ${options.drift}`, options };
};

const sizesOf = (memtableSize: number, tablesMax: number) => ({
  name: `${memtableSize} and ${tablesMax}`,
  options: { memtableSize, tablesMax },
});

const shortLease = leaseAt('from');
const longLease = leaseAt('to');
const smallMemtable = sizesOf(promises.memtableSize.from, promises.tablesMax.to);
const largeMemtable = sizesOf(promises.memtableSize.to, promises.tablesMax.from);

const limits = { lease: [shortLease, longLease], 'memtableSize and tablesMax': [smallMemtable, largeMemtable] };

/** What a server is asked in the nth period of the outage. Each put has a column of its own. */
interface Demand {
  readonly name: string;
  readonly operations: (nth: number, server: NodeId) => lab.Operation[];
}

const steadyGetsOf = (row: string): Demand => ({ name: 'steady gets', operations: () => [get(row)] });
const steadyPutsTo = (row: string): Demand => ({
  name: 'steady puts',
  operations: (nth, server) => [put(row, `${server}.${nth}`)],
});
const steadyGets = steadyGetsOf('z');
const steadyPuts = steadyPutsTo('z');
const once = (name: string, operation: lab.Operation): Demand => ({
  name,
  operations: (nth) => (nth === 0 ? [operation] : []),
});

/** The faults end when the load's last round begins. The clock of `slowServer` is as slow as it may be. */
function healingPlan(options: TabletOptions, load: lab.Load, slowServer?: NodeId): WorldPlan {
  return {
    nodes: lab
      .tabletNodes(options)
      .map((it) => (it.id === slowServer ? { ...it, clock: { rate: 1 - options.drift } } : it)),
    network: { delay: lab.healthy(PERIOD), fifo: true },
    healAt: load.lastAt,
    until: load.lastAt + lab.timeToServe(options, load.last),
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
  const endOf = ({ leases }: LinkState) => start + leases * options.lease;
  const end = Math.max(endOf(chubby), endOf(files));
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
  const links = [
    chubby.during(holder, 'chubby', start, endOf(chubby)),
    files.during(holder, 'gfs', start, endOf(files)),
  ];
  return {
    plan: disturbed(plan, ...queue, ...links, restartOf(options.servers, restartAt)),
    workload: lab.clientsOf(undefined, options, load),
  };
}

/** A long lease makes a long run, so it meets only the slow links. They meet only steady puts, and each limit once. */
function isLeftOut(it: CaseOf<typeof outages & typeof limits>, demand: Demand): boolean {
  const links = [it['link to Chubby'], it['link to the file system']];
  if (links.every((link) => link === healthy)) return true;
  if (!links.includes(slow)) return it.lease === longLease;
  return demand !== steadyPuts || (it.lease === longLease) !== (it['memtableSize and tablesMax'] === smallMemtable);
}

export const tabletConditions = lab.partC.sweep({
  id: 'tablet-conditions',
  title: 'the server that has the tablet loses touch with Chubby, the file system or both, and later all restart',
  properties: tabletRules,
  dimensions: { ...outages, 'requests to t1': [steadyGets, steadyPuts, once('one delete', remove('z'))], ...limits },
  skips: (it) => isLeftOut(it, it['requests to t1']),
  world: ({
    'link to Chubby': chubby,
    'link to the file system': files,
    'requests to t1': demand,
    lease,
    'memtableSize and tablesMax': sizes,
  }) =>
    outageWorld({
      options: lab.tabletOptions(2, { ...lease.options, ...sizes.options }),
      servers: ['t1', 't2'],
      demands: [demand, steadyPuts],
      chubby,
      files,
      start: 4.5 * PERIOD,
      first: [],
      last: [get('z')],
    }),
});

export const repeatedRestarts = lab.partC.sweep({
  id: 'repeated-restarts',
  title: 'the server that has the tablet restarts after every put, always at the same step',
  properties: tabletRules,
  dimensions: { 'ms after the put': [2, 12, 22], tablesMax: endsOf(promises.tablesMax) },
  world({ 'ms after the put': after, tablesMax }) {
    const options = lab.tabletOptions(2, { tablesMax });
    // Enough for a log that is too long to replay, if no boot writes it out.
    const moments = times(4 * options.memtableSize + 1, (nth) => (4.5 + 1.5 * nth) * PERIOD);
    const timed = moments.map((at, nth) => ({ at, node: 't1', operation: put('z', `c${nth}`) }));
    const load = { timed, last: [get('z')], lastAt: Math.max(...moments) + PERIOD };
    const restarts = moments.map((at) => restartOf(['t1'], at + after));
    const plan = disturbed(healingPlan(options, load), unheardByChubby('t2', 0, HEAD_START), ...restarts);
    return { plan, workload: lab.clientsOf(undefined, options, load) };
  },
});

/** Long enough for a lock to become free, and for the other server to load the tablet, in ms. */
const MOVE = LEASE + 3 * PERIOD;

export const movesBack = lab.partC.sweep({
  id: 'moves-back',
  title: 'the tablet moves back and forth while t1’s calls to the file system, or their replies, are held back',
  properties: tabletRules,
  dimensions: {
    'requests to t1': [
      { name: 'a put', operations: [put('z', 'x')] },
      { name: 'a delete', operations: [remove('z')] },
      { name: 'a compaction', operations: [compact] },
      { name: 'a memtable of puts', operations: [put('z', 'x'), put('z', 'y')] },
    ],
    'held back': ['calls', 'replies'] as const,
    'then t1 restarts': [false, true],
    'duration in moves of the tablet': [0.7, 1, 2, 3],
  },
  world({
    'requests to t1': { operations },
    'held back': what,
    'then t1 restarts': restarts,
    'duration in moves of the tablet': moves,
  }) {
    const options = lab.tabletOptions(2, { drift });
    const askedAt = 4.5 * PERIOD;
    const starts = times(Math.ceil(moves), (nth) => askedAt + PERIOD + nth * MOVE);
    const releasedAt = askedAt + PERIOD + moves * MOVE;
    const end = askedAt + PERIOD + starts.length * MOVE;
    const atBoth = (at: number, operation: lab.Operation) => options.servers.map((node) => ({ at, node, operation }));
    const timed = [
      { at: askedAt - PERIOD, node: 't1', operation: put('z', 'before') },
      ...operations.map((operation) => ({ at: askedAt, node: 't1', operation })),
      ...starts.flatMap((start, nth) => atBoth(start + MOVE - PERIOD / 2, put('z', `move${nth + 1}`))),
      ...atBoth(end + PERIOD, get('z')),
    ];
    const load = { timed, last: [get('z'), put('z', 'last'), get('z')], lastAt: end + 2 * PERIOD };
    const plan = disturbed(
      healingPlan(options, load),
      unheardByChubby('t2', 0, HEAD_START),
      heldBack(what, 't1', 'gfs').during(askedAt, releasedAt),
      restartOf(restarts ? ['t1'] : [], askedAt + PERIOD / 2),
      ...starts.map((start, nth) => unheardByChubby(nth % 2 === 0 ? 't1' : 't2', start, start + LEASE + 1.5 * PERIOD)),
      restartOf(options.servers, end + 1.5 * PERIOD),
    );
    return { plan, workload: lab.clientsOf(undefined, options, load) };
  },
});

const earlySplit = [
  { at: 2.5 * PERIOD, node: 't1', operation: put('z', 'first') },
  { at: 3 * PERIOD, node: 't1', operation: split },
];

export const splitConditions = lab.partD.sweep({
  id: 'split-conditions',
  title:
    'after a split, the new tablet’s server loses touch with Chubby, the file system or both, and later all restart',
  properties: splitRules,
  dimensions: { ...outages, 'requests to t2': [steadyPuts, once('one compaction', compact)], ...limits },
  skips(it) {
    // Part C has steady puts while messages are held back, and a compaction does not depend on the memtable's size.
    const demand = it['requests to t2'];
    const isHeldOnly = it['link to Chubby'] !== slow && it['link to the file system'] !== slow;
    return (
      isLeftOut(it, demand) ||
      (isHeldOnly && (demand === steadyPuts || it['memtableSize and tablesMax'] === largeMemtable))
    );
  },
  world: ({
    'link to Chubby': chubby,
    'link to the file system': files,
    'requests to t2': demand,
    lease,
    'memtableSize and tablesMax': sizes,
  }) =>
    outageWorld({
      options: lab.tabletOptions(3, { ...lease.options, ...sizes.options }),
      servers: ['t2', 't3'],
      demands: [demand, steadyGets],
      chubby,
      files,
      start: 8.5 * PERIOD,
      first: earlySplit,
      last: afterSplit,
    }),
});

/**
 * Each round trip takes a whole lease. So whichever call makes the split visible, t2 has time to load the new tablet
 * and to write to it before t1 learns of that call's success. A split may take up to six round trips.
 */
const crawling = (what: 'calls' | 'replies'): LinkState => ({
  name: `${what} take a lease`,
  leases: 6,
  during: (server, service, from, to) => ({
    filters: [filters.delay({ ...linkOf(what, server, service), window: [from, to] }, LEASE)],
  }),
});

export const slowSplit = lab.partD.sweep({
  id: 'slow-split',
  title: 't1 keeps its lock during a very slow split, and is asked for a row that t2 is asked to change',
  properties: splitRules,
  dimensions: {
    'link to the file system': [crawling('calls'), crawling('replies')],
    // A design may give away either half.
    row: ROWS,
  },
  world({ 'link to the file system': files, row }) {
    const start = 4.5 * PERIOD;
    return outageWorld({
      options: lab.tabletOptions(2),
      servers: ['t1', 't2'],
      demands: [steadyGetsOf(row), steadyPutsTo(row)],
      chubby: healthy,
      files,
      start,
      first: [{ at: start, node: 't1', operation: split }],
      last: afterSplit,
    });
  },
});

export const slowServices = lab.partD.sweep({
  id: 'slow-services',
  title: 'after a split, t2 restarts, and its links to Chubby and to the file system stay slow',
  properties: splitRules,
  dimensions: {
    'delay to Chubby in ms': [70, 90, 110, 130, 170, 240, 350],
    'delay to the file system in % of that': [4, 10, 20, 50, 70],
    't1 is down': [false, true],
  },
  world({
    'delay to Chubby in ms': toChubby,
    'delay to the file system in % of that': percent,
    't1 is down': isAlone,
  }) {
    const options = lab.tabletOptions(2, { drift, memtableSize: promises.memtableSize.to });
    // By now the lock of a t1 that is down is free, so t2 may be granted both.
    const start = 4.5 * PERIOD + LEASE;
    // If a round trip takes longer than a lease, there is also time to lose the lock and to get it again.
    const roundTrips = 2 * toChubby > LEASE ? 4 : 3;
    const healAt = start + roundTrips * 2 * toChubby + 2 * PERIOD;
    const window = [start, healAt] as const;
    const meanwhile = times(Math.floor((healAt - start) / (2 * PERIOD)), (nth) => ({
      at: start + (2 * nth + 1.5) * PERIOD,
      operation: put('z', `c${nth}`),
      node: 't2',
    }));
    const load = { timed: [...earlySplit, ...meanwhile], last: afterSplit, lastAt: healAt };
    const plan = disturbed(
      healingPlan(options, load),
      unheardByChubby('t2', 0, HEAD_START),
      {
        filters: [
          ...slowLink('t2', 'chubby', toChubby, window),
          ...slowLink('t2', 'gfs', (toChubby * percent) / 100, window),
        ],
      },
      crashOf(isAlone ? ['t1'] : [])(4 * PERIOD),
      restartOf(['t2'], start),
    );
    return { plan, workload: lab.clientsOf(undefined, options, load) };
  },
});
