/** The sweeps of part B. s1 is the first primary in most designs, but no rule relies on that. */
import { conditions, type Disturbed, disturbed, type MessageFilter, type PlannedWorld, times } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { GfsOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { probes } from '../storms/probes.ts';
import { faultsAt, isAway, restarts, stepOf } from './steps.ts';

const { PERIOD, promises } = lab;

const properties = [...lab.gfsSafety, lab.clientsAnswered, lab.reReplicated];

/** By now most designs have a primary, in ms. */
const START = 4.5 * PERIOD;
const drift = promises.drift.to;

/** From `from` on, and before `to`. */
const momentsEvery = (interval: number, from: number, to: number): number[] =>
  times(Math.ceil((to - from) / interval), (nth) => from + nth * interval);

interface Load {
  readonly name: string;
  /** When the clients are asked, and when the scripted client sends an append to every chunkserver. */
  readonly until: (healAt: number) => { readonly asks: lab.Ask[]; readonly probesAt: number[] };
}

const firstRequests: lab.Ask[] = [
  { at: START - 2 * PERIOD, node: 'c1', type: 'append' },
  { at: START - PERIOD, node: 'c2', type: 'read' },
];

const lastRequests = (at: number): lab.Ask[] => [
  { at, node: 'c1', type: 'read' },
  { at, node: 'c2', type: 'append' },
];

const noLoad: Load = { name: 'none', until: () => ({ asks: [], probesAt: [] }) };

const idleMeanwhile: Load = {
  name: 'requests before and afterwards',
  until: (healAt) => ({ asks: [...firstRequests, ...lastRequests(healAt)], probesAt: [] }),
};

const steadyLoad: Load = {
  name: 'steady',
  until: (healAt) => ({
    asks: [
      ...firstRequests,
      ...momentsEvery(3 * PERIOD, START, healAt).flatMap((at): lab.Ask[] => [
        { at, node: 'c1', type: 'append' },
        { at: at + PERIOD, node: 'c2', type: 'read' },
      ]),
      ...lastRequests(healAt + PERIOD / 2),
    ].filter(({ at }) => at <= healAt + PERIOD / 2),
    probesAt: momentsEvery(5 * PERIOD, START + PERIOD, healAt),
  }),
};

/** The clocks are the worst for a lease: the master's is as fast as it may be, and all others are as slow. */
function chunkWorld(options: GfsOptions, load: Load, healAt: number, ...more: Partial<Disturbed>[]): PlannedWorld {
  const { asks, probesAt } = load.until(healAt);
  const nodes = [{ id: 'p', role: 'scriptedClient' }, ...lab.gfsNodes(options, ['c1', 'c2'])];
  const plan = {
    nodes: nodes.map((it) => ({ ...it, clock: { rate: it.id === 'm' ? 1 + drift : 1 - drift } })),
    network: { delay: PERIOD / 10 },
    requests: probes(probesAt, options.chunkservers),
    healAt,
    until: healAt + 4 * options.lease + 60 * PERIOD,
    endsWhen: lab.endsWhenRepaired(options),
  };
  return { plan: disturbed(plan, ...more), workload: lab.listedClients(asks) };
}

export const chunkConditions = lab.partB.sweep({
  id: 'chunk-conditions',
  title: 'one node or link is slow or silent, briefly or for several leases',
  properties,
  dimensions: {
    condition: [
      ...['s1', 's2', 'm'].flatMap((node) => [
        conditions.slow(node, 2 * PERIOD),
        conditions.silent(node, 'late'),
        conditions.down(node),
      ]),
      conditions.cut({ from: 's1', to: 'm' }),
      conditions.cut({ from: 'm', to: 's1' }, 'late'),
      conditions.cut({ from: 's1', to: 's2' }, 'late'),
      conditions.cut({ from: 's2', to: 's1' }, 'late'),
      conditions.cut({ from: 's2', to: 'm' }),
      conditions.cut({ to: 'c2' }, 'late'),
    ],
    'its duration in ms': [PERIOD / 2, 4 * PERIOD, 16 * PERIOD],
    load: [noLoad, idleMeanwhile, steadyLoad],
    replicas: [promises.replicas.from, promises.replicas.to],
  },
  skips: ({ load, replicas }) => load !== steadyLoad && replicas > 2,
  world({ condition, 'its duration in ms': duration, load, replicas }) {
    const options = lab.gfsOptions(replicas + 1, replicas, { drift });
    const end = START + duration;
    return chunkWorld(options, load, end + PERIOD, condition.during(START, end));
  },
});

/** Long enough to notice that a replica is gone, and for its lease to end, in ms. */
const REPAIR = 9 * PERIOD;

export const repairSteps = lab.partB.sweep({
  id: 'repair-steps',
  title: 'one step of replacing a replica stalls or meets a second fault, and later the other replica dies',
  properties,
  dimensions: {
    replica: ['s1', 's2'],
    message: ['newVersion', 'clone', 'copy', 'lease', 'write', 'written'].map(stepOf),
    'held back': [false, true],
    meanwhile: [
      null,
      restarts('sender'),
      restarts('receiver'),
      isAway('sender', 'partition', REPAIR),
      isAway('receiver', 'partition', REPAIR),
      conditions.cut({ from: 's3', to: 'm' }),
    ],
  },
  skips: (it) => !it['held back'] && it.meanwhile === null,
  world({ replica, message, 'held back': isHeld, meanwhile }) {
    const options = lab.gfsOptions(4, 2, { drift });
    const { chunkservers, timeout } = options;
    // The replica returns while the repair is stuck, so the master may take it back.
    const outage = conditions.cut({ from: replica, to: 'm' }).during(START, START + REPAIR);
    const noticedAt = START + 2 * PERIOD;
    const releasedAt = START + 2 * REPAIR;
    const stall: MessageFilter = {
      where: message.matches,
      window: [noticedAt, START + REPAIR],
      then: { kind: 'hold', until: releasedAt },
    };
    const second =
      meanwhile !== null && 'during' in meanwhile
        ? meanwhile.during(START + timeout, START + timeout + REPAIR)
        : { faults: faultsAt(message, meanwhile, noticedAt, [...chunkservers, 'm']) };
    const healAt = releasedAt + 4 * PERIOD;
    const world = chunkWorld(options, steadyLoad, healAt, outage, second, { filters: isHeld ? [stall] : [] });
    // Whatever the repair has left on the other servers shows only when the master has to choose among them.
    const other = options.replicas.find((it) => it !== replica);
    const up = world.plan.nodes.flatMap(({ id }) => (id === other ? [] : id));
    return { ...world, plan: { ...world.plan, up } };
  },
});
