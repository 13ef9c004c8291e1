/** Scenarios of part B that send appends to every replica just when a lease has ended. */
import {
  type Fault,
  filters,
  type MessageFilter,
  type NodeId,
  type Scenario,
  type Test,
  times,
  unscored,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { probes } from '../storms/probes.ts';

const { PERIOD } = lab;

const options = lab.gfsOptions(3, 2, { lease: 12 * PERIOD, drift: 0.25 });
const { lease, drift, replicas } = options;

interface LeaseScenario extends Pick<Scenario, 'id' | 'title'> {
  readonly faults?: readonly Fault[];
  readonly filters?: readonly MessageFilter[];
  /** When the replicas are sent appends, in ms. */
  readonly moments: readonly number[];
}

/** The master's clock is as fast as it may be, and all others are as slow. The run ends after the last moment. */
function leaseScenario({ id, title, faults = [], filters = [], moments }: LeaseScenario) {
  const until = Math.max(...moments) + 4 * PERIOD;
  // A master may grant leases only on demand.
  const locates = times(Math.floor(until / (3 * PERIOD)), (i) => ({
    at: 3 * (i + 1) * PERIOD,
    node: 'p',
    request: { type: 'send', to: 'm', message: { type: 'locate', id: `locate${i}` } },
  }));
  const nodes = [{ id: 'p', role: 'scriptedClient' }, ...lab.gfsNodes(options, [])].map((it) => ({
    ...it,
    clock: { rate: it.id === 'm' ? 1 + drift : 1 - drift },
  }));
  const requests = [...locates, ...probes(moments, replicas)];
  return lab.partB.scenario({
    id,
    title,
    ownRule: unscored(lab.onePrimary),
    properties: lab.gfsSafety.map(unscored),
    world: { plan: { nodes, network: { delay: lab.healthy(PERIOD), filters }, faults, requests, until } },
    script: [],
  });
}

/** By then, any master has granted a lease. */
const START = 20 * PERIOD;
/** The slow clocks tick at `START`, so the heartbeats of that tick have just been answered. */
const JUST_EXTENDED = START + PERIOD / 2;
const SECOND_TURN = START + 25 * PERIOD;
const LONG_AFTER = START + 2 * lease;

const cutOff = (node: NodeId, at: number): Fault => ({
  kind: 'partition',
  at,
  for: 18 * PERIOD,
  sides: [[node], ['m']],
});
const asLeaseEnds = (extendedAt: number) => times(4, (i) => extendedAt + lease - (i * PERIOD) / 3);

export const leaseScenarios: readonly Test[] = [
  leaseScenario({
    id: 'lease-ends',
    title: 'replicas with slow clocks are cut off, in turn, from a master with a fast one',
    faults: [cutOff('s1', START), cutOff('s2', SECOND_TURN)],
    moments: [START, SECOND_TURN].flatMap(asLeaseEnds),
  }),
  leaseScenario({
    id: 'lease-forgotten',
    title: 'a master with a fast clock restarts, and no longer hears from one replica',
    faults: [cutOff('s1', JUST_EXTENDED), { kind: 'crash', node: 'm', at: JUST_EXTENDED, restartAfter: PERIOD / 20 }],
    moments: asLeaseEnds(JUST_EXTENDED),
  }),
  leaseScenario({
    id: 'late-lease',
    title: 'heartbeats are lost, and any lease is held up until after it has run out',
    filters: [
      filters.holdUntil({ type: 'lease', window: [START - 8 * PERIOD, LONG_AFTER] }, LONG_AFTER),
      filters.drop({ type: 'heartbeat', window: [START, LONG_AFTER + lease] }),
    ],
    moments: [LONG_AFTER + PERIOD / 2],
  }),
  leaseScenario({
    id: 'paused-primary',
    title: 'appends arrive while the replicas are paused for longer than a lease',
    faults: replicas.map((node) => ({ kind: 'pause', node, at: START, for: lease + 4 * PERIOD })),
    moments: [START + PERIOD / 2, START + lease + 2 * PERIOD],
  }),
  leaseScenario({
    id: 'lease-of-old-version',
    title: 'a replica dies, and appends arrive while every copy is lost',
    faults: [{ kind: 'crash', node: 's2', at: START }],
    filters: [filters.drop({ type: 'copy' })],
    moments: times(4, (i) => START + (3 + 2 * i) * PERIOD),
  }),
];
