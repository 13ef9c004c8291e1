/** How the network identifies a message, and how filters and instructions match one. */
import type { Json, NodeId } from '#contract';
import { checkedBoolean } from '../base/results.ts';
import { toMicros } from '../base/time.ts';
import type { Ref } from '../trace/events.ts';
import type { NodeState } from './node-state.ts';
import type { MessageMatch } from './plan.ts';

export interface Sent {
  readonly from: NodeState;
  readonly to: NodeState;
  readonly message: Json;
  readonly type: string;
  /** The nth of its type on this link in this boot of the sender, from 1. */
  readonly nth: number;
  /** Every draw about the message is a hash of this. */
  readonly identity: number;
  /** Orders it among everything that happens at the same moment. */
  readonly tie: number;
}

/** A message that a director holds back, or delivers itself. */
export interface HeldMessage {
  readonly sent: Sent;
  /** The effect that sent it. */
  readonly ref: Ref;
}

/** '' if it has none. It may be any string, so use `typeOf` in `trace/short.ts` for text that is shown. */
export const messageType = (message: Json): string => {
  const type = (message as { readonly type?: Json } | null)?.type;
  return typeof type === 'string' ? type : '';
};

/** `now`: virtual µs. */
export type Matcher = (sent: Sent, now: number) => boolean;

function asSet<T>(wanted: T | readonly T[] | undefined): ReadonlySet<T> | undefined {
  if (wanted === undefined) return undefined;
  return new Set<T>(Array.isArray(wanted) ? wanted : [wanted as T]); // not an array, so a single value
}

/** Compiles a match to a predicate, once per world: lists become sets, and milliseconds become microseconds. */
export function matcher(match: MessageMatch): Matcher {
  const from = asSet<NodeId>(match.from);
  const to = asSet<NodeId>(match.to);
  const types = asSet(match.type);
  const nths = asSet(match.nth);
  const begin = toMicros(match.window?.[0] ?? 0);
  const end = toMicros(match.window?.[1] ?? Number.POSITIVE_INFINITY);
  const { where } = match;
  return (sent, now) =>
    now >= begin &&
    now < end &&
    (from === undefined || from.has(sent.from.id)) &&
    (to === undefined || to.has(sent.to.id)) &&
    (types === undefined || types.has(sent.type)) &&
    (nths === undefined || nths.has(sent.nth)) &&
    (where === undefined || checkedBoolean('The `where` of a match', where(sent.message)));
}
