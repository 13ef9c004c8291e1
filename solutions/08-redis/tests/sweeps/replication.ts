/** Part A's sweeps: short sequences of orders, restarts and commands while a replica lags. Times are in ms. */
import { type Condition, conditions, disturbed, type NodeId, type NodePlan, sequencesOf } from '#course';
import * as redis from '#lab/08-redis';
import { allRulesOf, asks, convergingPlan, DELAY, IN_THE_END_OF_A, inTurn, restarts, type Step } from './common.ts';

const { PERIOD } = redis;

/** The replicas have synchronised by then. */
const START = 1.5 * PERIOD;

const order = (server: NodeId, master: NodeId | null) => ({ node: 'op', request: redis.replicaOf(server, master) });

/** A step's time is a whole number of ms, and so serves as the id of its command and as a key of its own. */
const writes = (client: string, node: NodeId): Step => ({
  name: `${client} writes`,
  at: (at) => ({ requests: [{ at, node, request: redis.set(at, `key ${at}`, client) }] }),
});

const waits = (client: string, node: NodeId, replicas: number, timeout: number): Step => ({
  name: `${client} waits for up to ${timeout} ms`,
  at: (at) => ({ requests: [{ at, node, request: redis.waitCommand(at, replicas, timeout, client) }] }),
});

/** The condition lasts until all steps are over. It spares the operator's orders. */
function worldOf(servers: readonly NodePlan[], steps: readonly Step[], gap: number, condition: Condition) {
  const { parts, end } = inTurn(steps, START, gap);
  const orders = { filters: [{ from: 'op', then: { kind: 'deliver', delay: DELAY } }] } as const;
  const plan = convergingPlan([...servers, redis.operator()], end, IN_THE_END_OF_A);
  return { plan: disturbed(plan, orders, condition.during(START, end), ...parts) };
}

const three = ['a', 'b', 'c'];

const failsOverTo = (master: NodeId) =>
  asks(`${master} becomes the master of all`, ...three.map((id) => order(id, id === master ? null : master)));

/** Whichever of the two is a master accepts its write. */
const clientsWork = ['a', 'b'].flatMap((node) =>
  [writes('ann', node), waits('ann', node, 2, 1.5 * PERIOD)].map((step) => ({ ...step, takes: 5 })),
);

const changesOfRole = redis.partA.sweep({
  id: 'changes-of-role',
  title: 'two orders or restarts follow each other, with writes in between, while a replica lags',
  properties: allRulesOf('A'),
  dimensions: {
    changes: sequencesOf(
      [failsOverTo('a'), failsOverTo('b'), asks('only b is promoted', order('b', null)), restarts('a'), restarts('b')],
      2,
      2,
    ),
    condition: [
      conditions.idle,
      conditions.silent('c'),
      conditions.cut({ to: 'b' }, 'late'),
      conditions.cut({ to: 'c' }, 'late'),
      conditions.cut({ from: 'c' }, 'late'),
    ],
    backlog: [1, 150],
  },
  world({ changes, condition, backlog }) {
    const steps = [...clientsWork, ...changes.flatMap((change) => [change, ...clientsWork])];
    return worldOf(redis.servers(three, { backlog }), steps, 0.2 * PERIOD, condition);
  },
});

const waitSteps = [waits('ann', 'a', 1, 0.5 * PERIOD), waits('ann', 'a', 1, 2 * PERIOD)];

const demotedAndPromoted: Step = {
  name: 'a is demoted and promoted again',
  at: (at) => ({
    requests: [
      { at, ...order('a', 'b') },
      { at: at + 10, ...order('a', null) },
    ],
  }),
};

const writesAndWaits = redis.partA.sweep({
  id: 'writes-and-waits',
  title: 'three writes, WAITs or orders follow each other while the only replica is slow',
  properties: allRulesOf('A'),
  dimensions: {
    steps: sequencesOf(
      [
        writes('ann', 'a'),
        writes('bob', 'a'),
        ...waitSteps,
        asks('a is told to be the master', order('a', null)),
        demotedAndPromoted,
      ],
      3,
      3,
    ),
    condition: [conditions.slow('b', 0.2 * PERIOD), conditions.cut({ to: 'b' })],
  },
  skips: ({ steps }) => !steps.some((step) => waitSteps.includes(step)),
  world: ({ steps, condition }) => worldOf(redis.servers(['a', 'b']), steps, 0.3 * PERIOD, condition),
});

export const replicationSweeps = [changesOfRole, writesAndWaits];
