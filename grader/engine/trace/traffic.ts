/** What the events of a run say about its network at one moment. */
import type { Json, NodeId } from '#contract';
import { type Ref, refOf, sentOf, type TraceEvent } from './events.ts';

export interface SentMessage {
  /** The send effect. */
  readonly sent: Ref;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Json;
}

type Link = readonly [from: NodeId, to: NodeId];

/** After event number `last`, oldest first, with an item for each copy. It includes those that a test holds back. */
export function messagesInFlight(events: readonly TraceEvent[], last: number): SentMessage[] {
  const arrivals = new Map<Ref, { before: number; after: number }>();
  for (const event of events) {
    const sent = sentOf(event);
    if (sent === undefined) continue;
    const counts = arrivals.get(sent) ?? { before: 0, after: 0 };
    counts[event.n <= last ? 'before' : 'after']++;
    arrivals.set(sent, counts);
  }
  return events
    .filter(({ n }) => n <= last)
    .flatMap(sendsOf)
    .flatMap(({ fate, copies, ...message }) => {
      const { before = 0, after = 0 } = arrivals.get(message.sent) ?? {};
      // A model check, or a person, may duplicate a message after it was sent. Only its arrivals show that.
      const left = Math.max((fate === 'held' ? 1 : copies) - before, after);
      return Array.from({ length: left }, () => message);
    });
}

/** The messages that this event loses, on their arrival or as soon as it sends them. */
export function messagesLostIn(event: TraceEvent): SentMessage[] {
  if (event.kind === 'lost') return [{ sent: event.sent, from: event.from, to: event.node, message: event.message }];
  return sendsOf(event).flatMap(({ fate, copies, ...message }) =>
    fate === 'dropped' || fate === 'cut' ? message : [],
  );
}

/** With what the network did with each. */
export function sendsOf(event: TraceEvent) {
  if (event.kind !== 'handler') return [];
  return event.effects.flatMap((effect, place) => {
    if (effect.kind !== 'send') return [];
    const { to, message, fate, copies } = effect;
    return { sent: refOf(event.n, place + 1), from: event.node, to, message, fate, copies };
  });
}

/** After event number `last`, in each direction. */
export function cutLinks(events: readonly TraceEvent[], last: number): Link[] {
  const keyOf = (links: Link | readonly Link[]) => JSON.stringify(links);
  let partitions: (readonly Link[])[] = [];
  for (const event of events) {
    if (event.n > last || (event.kind !== 'partition' && event.kind !== 'heal')) continue;
    const [left, right] = event.sides;
    const forwards = left.flatMap((from) => right.map((to): Link => [from, to]));
    const links = event.oneWay ? forwards : [...forwards, ...forwards.map(([from, to]): Link => [to, from])];
    // A test's partitions may overlap, and each ends as it began. A person heals single links.
    const ending = partitions.findIndex((it) => keyOf(it) === keyOf(links));
    if (event.kind === 'partition') partitions.push(links);
    else if (ending >= 0) partitions.splice(ending, 1);
    else partitions = partitions.map((it) => it.filter((link) => !links.map(keyOf).includes(keyOf(link))));
  }
  return [...new Map(partitions.flat().map((link) => [keyOf(link), link])).values()];
}
