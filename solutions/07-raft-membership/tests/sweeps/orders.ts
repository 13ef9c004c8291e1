/** The operator's requests, as the values of a sweep's dimension. */
import type { NodeId, RequestPlan } from '#course';
import * as raft from '#lab/07-raft-membership';

export interface Order {
  /** For a report: "promote s3". */
  readonly name: string;
  readonly withId: (id: number) => raft.OperatorRequest;
}

const orderOf =
  (type: Exclude<raft.OperatorRequest['type'], 'reconfigure'>) =>
  (server: NodeId): Order => ({ name: `${type} ${server}`, withId: (id) => ({ type, id, server }) });

export const addLearner = orderOf('addLearner');
export const promote = orderOf('promote');
export const remove = orderOf('remove');
export const transfer = orderOf('transfer');

/** `voters`: "s1 s2" */
export const reconfigure = (voters: string): Order => ({
  name: `reconfigure {${voters.replaceAll(' ', ',')}}`,
  withId: (id) => raft.reconfigure(id, voters),
});

/** A command and a read for s1. `name` is used once in a run, so that no other command can hide this one's loss. */
export const clientsAt = (at: number, name: string): RequestPlan<raft.MembershipRequest>[] => [
  { at, node: 's1', request: raft.put(`writer-${name}`, 1, name, name) },
  { at, node: 's1', request: raft.read(`reader-${name}`, 1, name) },
];

/** The operator asks s1, and so do two clients while that request is under way. */
export const orderAt = (at: number, order: Order, id: number): RequestPlan<raft.MembershipRequest>[] => [
  { at, node: 's1', request: order.withId(id) },
  ...clientsAt(at + raft.DELAY / 2, `${id}`),
];

/** What the ranges and features of `domain.ts` see. It covers the orders, so a case's own load is not counted. */
export const demandOf = (orders: readonly Order[], firstId = 1): raft.Demand => ({
  kinds: orders.map((order) => {
    const request = order.withId(0);
    return request.type === 'remove' && request.server !== 's1' ? 'removeOther' : request.type;
  }),
  reads: true,
  isSteady: false,
  firstId,
  burst: 1,
  changes: 1,
});
