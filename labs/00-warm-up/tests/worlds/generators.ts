/** The worlds of this lab's scenarios and storms. A world has clients `c1`, `c2`, … and a server `s`. */
import {
  type Draw,
  type MessageFilter,
  type NodeId,
  numbered,
  type PlannedWorld,
  textsOf,
  typed,
  type WorldPlan,
  within,
} from '#course';
import type { Request } from '../../messages.ts';
import type { WarmUpTypes } from '../protocol.ts';
import { promises } from './domain.ts';

const { endsWhen, workload } = typed<WarmUpTypes>();

export const cast = (clients: number, resendMs = 100) => [
  ...numbered('c', clients).map((id) => ({ id, role: 'client', options: { server: 's', resendMs } })),
  { id: 's', role: 'server' },
];

type Plan = Omit<WorldPlan, 'nodes' | 'network'> & { readonly filters?: readonly MessageFilter[] };

/** A message takes 1 to 10 ms, and arrives once unless a filter says otherwise. */
export const world = (clients: number, { filters = [], ...plan }: Plan, resendMs?: number): PlannedWorld => ({
  plan: { ...plan, nodes: cast(clients, resendMs), network: { delay: [1, 10], filters } },
});

/** In ms: how long the tests wait before they call a slow node stuck. */
export const GRACE = 15_000;

/** In ms, for the storms of part D. It is shorter, because our clients keep asking a silent server all that time. */
export const SERVER_GRACE = 5000;

/** The longer the faults have lasted, the further a client may have backed off. */
export const graceAfter = (faultsMs: number): number => Math.max(GRACE, 4 * faultsMs);

/** Lets the run go on for up to `grace` ms longer if some answers have not been reported yet. */
function withGrace({ plan }: PlannedWorld, grace = graceAfter(plan.healAt ?? 0)): PlannedWorld {
  const { requests = [], healAt = 0, until } = plan;
  // The condition is first checked at `healAt`, so no run ends earlier than planned.
  const allReported = endsWhen<number>({ holds: (_, reported) => reported >= requests.length, for: until - healAt });
  return {
    plan: { ...plan, until: until + grace, endsWhen: allReported },
    workload: workload<number>({ init: () => ({ state: 0 }), onOutput: (reported) => ({ state: reported + 1 }) }),
  };
}

export const anyPatience = (draw: Draw): number => within(draw, promises.resendMs, 'resendMs');

/** A random world from the lab's domain, with questions at random times before `askedUntil`. */
export function anyWorld(
  draw: Draw,
  askedUntil: number,
  plan: (clients: readonly NodeId[]) => Omit<Plan, 'requests'>,
  {
    questions = 104,
    askers = within(draw, promises.clients, 'clients'),
    resendMs = anyPatience(draw),
    grace,
  }: { questions?: number; askers?: number; resendMs?: number; grace?: number } = {},
): PlannedWorld {
  const clients = numbered('c', askers);
  const requests = textsOf(draw, promises.ids, questions, (index) => `q${index + 1}`, 'questions').map((id, i) => ({
    at: draw.between(0, askedUntil, 'question', i),
    node: clients[i % clients.length] ?? '',
    request: question(id),
  }));
  return withGrace(world(clients.length, { ...plan(clients), requests }, resendMs), grace);
}

export const question = (id: string): Request => ({ type: 'ask', id });
