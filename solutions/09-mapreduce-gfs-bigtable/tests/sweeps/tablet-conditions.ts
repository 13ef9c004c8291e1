/** The sweeps of parts C and D in which a server's links to Chubby and to the file system are slow or silent. */
import { conditions, crashOf, type Disturbed, disturbed, endsOf, type NodeId, type PlannedWorld, times } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { TabletOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { recoveryRules } from './tablets.ts';

const { PERIOD, compact, get, promises, put, remove, split } = lab;

const drift = promises.drift.to;
const LEASE = promises.lease.from * PERIOD;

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
  const healAt = restartAt + PERIOD;
  const load = { timed, last, lastAt: healAt };
  const plan = {
    nodes: lab.tabletNodes(options).map((it) => (it.id === holder ? { ...it, clock: { rate: 1 - drift } } : it)),
    network: { delay: lab.healthy(PERIOD), fifo: true },
    healAt,
    until: healAt + 6 * options.lease + 20 * last.length * PERIOD,
    endsWhen: lab.endsWith(load, 0),
  };
  // The servers ask for their first locks in the order of their names.
  const queue = options.servers
    .slice(1)
    .map((from, place) => conditions.cut({ from, to: 'chubby' }, 'late').during(0, place === 0 ? 3 * PERIOD : start));
  const outages = [chubby.of(holder, 'chubby', start), files.of(holder, 'gfs', start)];
  return {
    plan: disturbed(plan, ...queue, ...outages, crashOf(options.servers, PERIOD / 100)(restartAt)),
    workload: lab.clientsOf(undefined, options, load),
  };
}

export const tabletConditions = lab.partC.sweep({
  id: 'tablet-conditions',
  title: 'the server that has the tablet loses touch with Chubby, the file system or both, and later all restart',
  properties: recoveryRules,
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

export const splitConditions = lab.partD.sweep({
  id: 'split-conditions',
  title:
    'after a split, the new tablet’s server loses touch with Chubby, the file system or both, and later all restart',
  properties: [lab.splitLinearizable, lab.splitCompletes],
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
      first: [
        { at: 2.5 * PERIOD, node: 't1', operation: put('z', 'first') },
        { at: 3 * PERIOD, node: 't1', operation: split },
      ],
      last: [split, get('a'), get('z')],
    }),
});
