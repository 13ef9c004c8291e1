/**
 * The events of a run, as the judge sees them: each request and each received message is one event. Every message and
 * output has been checked against its schema before a rule sees it.
 */
import { eventOf, type Facts, type NodeId, type Ref, showName } from '#course';
import type { ClockOutput, Vector } from '../../messages.ts';
import type { LogicalTypes } from '../protocol.ts';

interface Context {
  readonly nodes: readonly NodeId[];
}

/** The happened-before relation (→, Lamport 1978): the order within each process, and from each send to its receive. */
export interface Causality extends Context {
  /** By process: how many events at each process happened before its next one. */
  readonly past: { [node: NodeId]: number[] };
  /** By send event: the same counts, including the event itself. */
  readonly sendings: { [event: number]: readonly number[] };
}

export const causality = ({ nodes }: Context): Causality => ({
  nodes,
  past: Object.fromEntries(nodes.map((node) => [node, nodes.map(() => 0)])),
  sendings: {},
});

/** Records another event at the process. Returns how many events of each process happened up to and including it. */
export function happens(state: Causality, { node }: { readonly node: NodeId }): number[] {
  const past = state.past[node] ?? [];
  const index = state.nodes.indexOf(node);
  past[index] = (past[index] ?? 0) + 1;
  return past;
}

export function arrives(state: Causality, fact: Facts['deliver']): void {
  const past = happens(state, fact);
  const sending = state.sendings[eventOf(fact.sent)] ?? [];
  for (const [i, count] of sending.entries()) past[i] = Math.max(past[i] ?? 0, count);
}

export function leaves(state: Causality, { node, ref }: Facts['send']): void {
  state.sendings[eventOf(ref)] ??= [...(state.past[node] ?? [])];
}

/** An event, with the kind and id that the application and the messages use for it. */
export interface NamedEvent {
  readonly node: NodeId;
  readonly kind: ClockOutput['kind'];
  readonly id: string;
  readonly ref: Ref;
}

export type EventName = Omit<NamedEvent, 'ref'>;

/** Without the bookkeeping that a rule has added to it. */
export const nameOf = ({ node, kind, id }: EventName): EventName => ({ node, kind, id });

const words = { local: 'local event', send: 'sending of', receive: 'receipt of' } as const;

/** "p2's receipt of m1". Call this only to report a violation, because a run has hundreds of events. */
export const describe = ({ node, kind, id }: EventName): string => `${node}'s ${words[kind]} ${showName(id)}`;

export type Stamp = number | Vector;

export const show = (stamp: Stamp): string => (typeof stamp === 'number' ? `${stamp}` : `[${stamp.join(', ')}]`);

/** "1st", "2nd", …, for a position in a vector. */
export function ordinal(n: number): string {
  const isTeen = Math.floor(n / 10) % 10 === 1;
  return `${n}${isTeen ? 'th' : (['th', 'st', 'nd', 'rd'][n % 10] ?? 'th')}`;
}

/** The event that a request causes. */
export const requested = ({ node, request, ref }: Facts<LogicalTypes>['request']): NamedEvent => ({
  node,
  kind: request.type === 'local' ? 'local' : 'send',
  id: request.id,
  ref,
});

export const receiptOf = ({ node, message, ref }: Facts<LogicalTypes>['deliver']): NamedEvent => ({
  node,
  kind: 'receive',
  id: message.id,
  ref,
});
