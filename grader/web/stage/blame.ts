/** Finds the nodes and messages that a violation's data point to. */
import type { Json, NodeId } from '#contract';
import { effectOf, eventOf, type Ref, type TraceEvent } from '../../engine/trace/events.ts';
import type { Counterexample } from '../../grading/judge/report.ts';

export interface BlamedMessage {
  /** The send effect. */
  readonly sent: Ref;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Json;
}

export interface Blamed {
  readonly nodes: readonly NodeId[];
  /** In the order in which they were sent. */
  readonly messages: readonly BlamedMessage[];
  /** The numbers of the events that the violation cites. */
  readonly events: readonly number[];
}

/**
 * A cited send blames its own message. Any other cited fact blames the message that its handler received. Each blames
 * the node at which it happened.
 */
export function blameOf(run: Pick<Counterexample, 'facts' | 'violation' | 'events'>): Blamed {
  const { facts, violation, events } = run;
  const refs = [...facts.map(({ ref }) => ref), ...(violation?.effects ?? [])];
  const nodes = new Set<NodeId>();
  const messages = new Map<Ref, BlamedMessage>();
  for (const ref of refs) {
    const event = events.find(({ n }) => n === eventOf(ref));
    if (event === undefined) continue;
    if ('node' in event) nodes.add(event.node);
    const message = messageAt(ref, event);
    if (message !== undefined) messages.set(message.sent, message);
  }
  return {
    nodes: nodes.size > 0 ? [...nodes] : (violation?.nodes ?? []),
    messages: [...messages.values()].sort((a, b) => a.sent - b.sent),
    events: [...new Set(refs.map(eventOf))].sort((a, b) => a - b),
  };
}

function messageAt(ref: Ref, event: TraceEvent): BlamedMessage | undefined {
  if (event.kind !== 'handler') return undefined;
  const { node, cause, effects } = event;
  const effect = effects[effectOf(ref) - 1];
  if (effect?.kind === 'send') return { sent: ref, from: node, to: effect.to, message: effect.message };
  if (cause.kind !== 'deliver') return undefined;
  return { sent: cause.sent, from: cause.from, to: node, message: cause.message };
}
