/** Part C: worlds that wait for a slow process, so that only one that is stuck violates a liveness rule. */
import { type NodeId, type PlannedWorld, typed, type WorldPlan } from '#course';
import { isPlayed, type VectorTypes } from '../protocol.ts';
import { calm } from './processes.ts';

const { endsWhen, workload } = typed<VectorTypes>();

/** In ms: how long a scenario waits for a delivery. */
export const PATIENCE = 30_000;

/** The world of such a scenario. */
export const unhurried = (nodes: readonly NodeId[]): PlannedWorld => calm(nodes, PATIENCE + 5000, { healAt: 900 });

/** In ms: a storm gives up after this long without any delivery, … */
const SILENCE_MAX = 5000;
/** … and in any case after this long. */
const OVERTIME_MAX = 600_000;

interface Progress {
  readonly deliveries: number;
  /** The same count when progress was last checked. */
  readonly checked: number | null;
  readonly isStuck: boolean;
}

/** Lets the run go on past the plan's end, for as long as outstanding deliveries keep being made. */
export function whileDelivering(plan: WorldPlan): PlannedWorld {
  const { nodes, requests = [], healAt = 0, until } = plan;
  const broadcasts = requests.filter(({ request }) => (request as VectorTypes['request']).type === 'broadcast').length;
  const due = broadcasts * nodes.filter(({ options }) => !isPlayed(options)).length;
  const checkAfter = (after: number) => [{ after, key: 'progress' }];
  return {
    plan: {
      ...plan,
      until: until + OVERTIME_MAX,
      // The condition is first checked at `healAt`, so no run ends earlier than planned.
      endsWhen: endsWhen<Progress>({
        holds: (_, { deliveries, isStuck }) => deliveries >= due || isStuck,
        for: until - healAt,
      }),
    },
    workload: workload<Progress>({
      init: () => ({ state: { deliveries: 0, checked: null, isStuck: false }, wake: checkAfter(until) }),
      onOutput: (state, _node, { type }) => ({
        state: type === 'deliver' ? { ...state, deliveries: state.deliveries + 1 } : state,
      }),
      onTime: (state) =>
        state.deliveries === state.checked
          ? { state: { ...state, isStuck: true } }
          : { state: { ...state, checked: state.deliveries }, wake: checkAfter(SILENCE_MAX) },
    }),
  };
}
