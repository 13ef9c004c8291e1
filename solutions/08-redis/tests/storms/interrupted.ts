/** Storms in which a master dies, and further faults strike whichever nodes the failover depends on at that moment. */
import type { Draw, Fault, FaultProfile, NodeId, NodePlan, PlannedWorld } from '#course';
import { drawFaults, typed, unscored } from '#course';
import * as redis from '#lab/08-redis';
import type { Message } from '../../../../labs/08-redis/messages.ts';

const { whereMessage } = typed<redis.RedisTypes>();
const { judging, rules, PERIOD } = redis;

const ofType = (...types: Message['type'][]) => whereMessage((it) => types.includes(it.type));
const resync = ofType('partialResync', 'fullResync');

interface Failover {
  readonly nodes: readonly NodePlan[];
  readonly master: NodeId;
  /** When it crashes, in periods. It has accepted a write by then. */
  readonly diesAt: number;
  /** The messages of a failover. An entry that is repeated is drawn more often. */
  readonly triggers: NonNullable<FaultProfile['secondFaults']>['triggers'];
}

/** How long after the master's crash a second fault can strike, in periods. */
const WINDOW = 9;

function interrupted(draw: Draw, { nodes, master, diesAt, triggers }: Failover): PlannedWorld {
  const ids = nodes.map(({ id }) => id);
  const healAt = (diesAt + WINDOW) * PERIOD;
  const profile: FaultProfile = {
    timeUnit: PERIOD,
    secondFaults: {
      shareOfRuns: 1,
      count: 3,
      triggers,
      after: diesAt,
      nthMax: 2,
      // Before the message arrives, or just after.
      delay: { oneOf: [0, 0, 0.05] },
      duration: { oneOf: [0.05, 1, WINDOW] },
    },
  };
  const { faults } = drawFaults(draw, profile, { nodes: ids, before: healAt });
  const death: Fault = { kind: 'crash', node: master, at: diesAt * PERIOD };
  const masterReturns = draw.oneIn(3, 'returns');
  const up = ids.filter((id) => id !== master || masterReturns);
  return {
    plan: {
      nodes,
      faults: [death, ...faults],
      requests: [{ at: (diesAt - 0.25) * PERIOD, node: master, request: redis.set(1, redis.keyOf(0)) }],
      network: redis.networkOf(PERIOD, []),
      healAt,
      up,
      until: healAt + redis.IN_THE_END,
      endsWhen: redis.endsWhenRecovered(up),
    },
  };
}

function interruptedFailover(draw: Draw): PlannedWorld {
  const sentinels = draw.reducible('sentinels', draw.pick([1, 2, 2, 3], 'sentinels'), [1, 2]);
  const promotion = whereMessage((it) => it.type === 'replicaOf' && it.master === null);
  return interrupted(draw, {
    nodes: redis.withSentinels(sentinels, ['a', 'b', 'c']),
    master: 'a',
    diesAt: 2.5,
    triggers: [ofType('askVote', 'vote'), promotion, ofType('replicaOf'), ofType('replicaOf'), resync],
  });
}

function interruptedElection(draw: Draw): PlannedWorld {
  const replicas = draw.reducible('replicas', draw.pick([1, 2, 2], 'replicas'), [1]);
  const victory = whereMessage((it) => it.type === 'heartbeat' && ['a2', 'a3'].includes(it.claim.owner));
  return interrupted(draw, {
    nodes: redis.clusterOf([1 + replicas, 1, 1]),
    master: 'a1',
    // A cluster that has just booted may refuse writes for five periods.
    diesAt: 5.5,
    triggers: [ofType('fail'), ofType('askFailover'), ofType('vote'), victory, resync],
  });
}

export const interruptedStorms = [
  redis.partB.storm({
    id: 'interrupted-failovers',
    title: 'a master dies, and crashes, pauses and partitions are aimed at the steps of its failover',
    seeds: 16,
    world: interruptedFailover,
    properties: [...judging('B', 'one-master'), unscored(rules['replicas-converge'])],
  }),
  redis.partC.storm({
    id: 'interrupted-elections',
    title: 'a master dies, and crashes, pauses and partitions are aimed at the steps of the election',
    seeds: 16,
    world: interruptedElection,
    properties: [...judging('C', 'one-owner'), unscored(rules['replicas-converge'])],
  }),
];
