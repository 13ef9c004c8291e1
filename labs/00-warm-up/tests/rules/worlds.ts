/** Building blocks for this lab's tests. A world has clients `c1`, `c2`, … and a server `s`. */
import {
  type Draw,
  type Instruction,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  script,
  textsOf,
  typed,
  type Watch,
  type WorldPlan,
  within,
} from '#course';
import { promises } from '../worlds/domain.ts';
import type { WarmUpTypes } from './protocols.ts';

const { endsWhen, whereMessage, workload } = typed<WarmUpTypes>();

const named = (clients: number): NodeId[] => Array.from({ length: clients }, (_, i) => `c${i + 1}`);

export const cast = (clients: number, resendMs = 100) => [
  ...named(clients).map((id) => ({ id, role: 'client', options: { server: 's', resendMs } })),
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

/** The last step of a script whose world leaves time for a slow node. */
export const end: Instruction = { kind: 'end' };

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
  const clients = named(askers);
  const requests = textsOf(draw, promises.ids, questions, (place) => `q${place + 1}`, 'questions').map((id, i) => ({
    at: draw.between(0, askedUntil, 'question', i),
    node: clients[i % clients.length] ?? '',
    request: question(id),
  }));
  return withGrace(world(clients.length, { ...plan(clients), requests }, resendMs), grace);
}

export const question = (id: string) => ({ type: 'ask', id });

/** The application asks a client. */
export const asks = (node: string, id: string) => script.ask(node, question(id));

/** Matches a message about the given question, and with the given ticket if there is one. */
export const about = (id: string, ticket?: number) =>
  whereMessage((it) => it.id === id && (ticket === undefined || it.ticket === ticket));

/** The server answers the question, with the given ticket if there is one. */
export const gives = (id: string, ticket?: number, to?: NodeId): Watch => ({
  kind: 'sent',
  match: { from: 's', ...(to !== undefined && { to }), type: 'answer', where: about(id, ticket) },
  fields: { type: 'answer', id, ...(ticket !== undefined && { ticket }) },
});

/** The server's answer reaches a client. */
export const answered = (client: NodeId, id: string): Watch => ({
  kind: 'delivered',
  match: { from: 's', to: client, type: 'answer', where: about(id) },
  fields: { type: 'answer', id },
});

/** The server answers the question with a different ticket. */
export const anyTicketBut = (id: string, ticket: number) =>
  script.sendsMatching({
    from: 's',
    type: 'answer',
    where: whereMessage((it) => it.id === id && it.ticket !== ticket),
  });

/** A client reports the answer to the given question. */
export const reports = (node: string, id: string) => script.output(node, { type: 'answered', id });
