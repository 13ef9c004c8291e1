/**
 * A run is calm until its first fault or race. A changed line that fails in a calm run makes a poor question, because
 * the student can answer it without thinking about a schedule.
 */
import type { NodeId } from '#contract';
import type { WorldPlan } from '../../../engine/simulator/plan.ts';
import { eventOf, type TraceEffect, type TraceEvent } from '../../../engine/trace/events.ts';
import { typeOf } from '../../../engine/trace/short.ts';
import type { Choice } from '../../../engine/trace/transcript.ts';
import type { WorldTest } from '../../../grading/course/make-world.ts';

/** A scripted peer or a prepared log can stand for any earlier faults, which the events then do not show. */
export const startsCalm = ({ protocol }: WorldTest, { nodes }: WorldPlan): boolean =>
  nodes.every(
    ({ role, storage }) => !protocol.roles[role]?.isPlayed && !storage?.logs.some(([, , it]) => it.length > 0),
  );

/** The choices that remove a storm's faults, and give each message the shortest delay that its link allows. */
export const withoutFaults = ({ nodes, faults = [], network: { filters = [] } }: WorldPlan): Choice[] => [
  ...faults.map((_, nth) => ({ identity: `fault ${nth + 1}`, deviation: 'out' })),
  ...filters.map((_, nth) => ({ identity: `filter ${nth + 1}`, deviation: 'out' })),
  ...nodes.map(({ id }) => ({ identity: `disk ${id}`, deviation: 'good' })),
  { identity: 'messages', deviation: { delay: 0 } },
];

/**
 * The number of the first event with a fault or a race, or infinity. In a race, a message overtakes one from an earlier
 * handler on its link, or two nodes compete: both start something that brings the same type of message to one node.
 * Two candidates that ask for a vote compete, but two voters that answer one candidate do not.
 */
export function calmUntil(events: readonly TraceEvent[]): number {
  /** By the number of an event: the node whose request, timer or start led to it. */
  const initiators = new Map<number, NodeId>();
  const initiatorsByInbox = new Map<string, NodeId>();
  const latestByLink = new Map<string, number>();
  for (const event of events) {
    if (event.kind === 'observe' || event.kind === 'healed') continue;
    if (event.kind !== 'handler' || event.cut !== undefined || event.effects.some(isFaulty)) return event.n;
    const { n, node, cause } = event;
    if (cause.kind !== 'deliver') {
      initiators.set(n, node);
      continue;
    }
    const sentIn = eventOf(cause.sent);
    const initiator = initiators.get(sentIn) ?? cause.from;
    const link = `${cause.from} ${node}`;
    const inbox = `${node} ${typeOf(cause.message)}`;
    if (sentIn < (latestByLink.get(link) ?? 0)) return n;
    if (initiator !== (initiatorsByInbox.get(inbox) ?? initiator)) return n;
    initiators.set(n, initiator);
    initiatorsByInbox.set(inbox, initiator);
    latestByLink.set(link, sentIn);
  }
  return Number.POSITIVE_INFINITY;
}

function isFaulty(effect: TraceEffect): boolean {
  if (effect.kind === 'send') return effect.fate !== 'sent' || effect.copies > 1;
  if (effect.kind === 'put') return effect.fate !== 'good';
  return effect.kind === 'get'; // only those that fail are recorded
}
