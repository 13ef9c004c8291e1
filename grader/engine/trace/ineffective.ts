/** Finds what a stuck run keeps doing in vain: a message that arrives again and again, and changes nothing. */
import type { NodeId } from '#contract';
import { groupBy } from '../base/groups.ts';
import { effectOf, eventOf, type HandlerEvent, type Ref, type TraceEvent } from './events.ts';
import { typeOf } from './short.ts';

/** Two arrivals may be a duplicate. */
const REPEATS_MIN = 3;

/** See `Counterexample`. */
interface StuckRun {
  readonly events: readonly TraceEvent[];
  readonly facts: readonly { readonly ref: Ref }[];
  readonly played?: readonly NodeId[] | undefined;
  readonly wait?: { readonly nodes: readonly NodeId[]; readonly since: number | null } | undefined;
}

/** Replies and timers do not count, because a refusal is a reply too. Only a traced run has its `changes`. */
const hasEffect = ({ effects, status, changes = [] }: HandlerEvent): boolean =>
  status !== undefined ||
  changes.some(({ text }) => text !== undefined) ||
  effects.some(({ kind }) => kind === 'write' || kind === 'put' || kind === 'output');

/**
 * The deliveries of one type of message from one sender to a stuck node, up to the end of the run, none of which
 * stores, outputs or changes anything. A type that has never had an effect at that node is preferred, because
 * heartbeats repeat in a healthy run too. Empty if there is no such series.
 */
export function ineffectiveDeliveries({ events, facts, wait, played = [] }: StuckRun): HandlerEvent[] {
  // A second fact is what happened instead, or too late, so the run is not stuck for lack of an effect.
  if (wait === undefined || facts.some(({ ref }) => effectOf(ref) > 0 && eventOf(ref) !== wait.since)) return [];
  const { nodes, since } = wait;
  const isStuck = (node: NodeId) => !played.includes(node) && (nodes.length === 0 || nodes.includes(node));
  const handlers = events.filter((it) => it.kind === 'handler').filter(({ node }) => isStuck(node));
  const byKind = groupBy(handlers, ({ node, cause }) =>
    cause.kind === 'deliver' ? JSON.stringify([node, cause.from, typeOf(cause.message)]) : '',
  );
  byKind.delete('');
  const series = [...byKind.values()].map((all) => {
    const idle = all.slice(all.findLastIndex(hasEffect) + 1).filter(({ n }) => n >= (since ?? 0));
    return { idle, hasWorked: all.some(hasEffect) };
  });
  const [best] = series
    .filter(({ idle }) => idle.length >= REPEATS_MIN)
    .sort((a, b) => Number(a.hasWorked) - Number(b.hasWorked) || b.idle.length - a.idle.length);
  return best?.idle ?? [];
}
