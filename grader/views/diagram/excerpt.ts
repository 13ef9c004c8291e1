/**
 * Picks the events of a long run that the reader needs: the causal past of the two facts of a violation, nearest first.
 * The search goes backwards from both facts along program order and messages, following Lamport's happened-before
 * relation.
 */
import { eventOf, type Ref, sentOf, type TraceEvent } from '../../engine/trace/events.ts';

/**
 * Events left out of a diagram. We still need them, because their consequences are visible: which nodes are down, and
 * which messages arrived.
 */
export interface Hidden {
  readonly kind: 'hidden';
  readonly events: readonly TraceEvent[];
}
export type DiagramItem = TraceEvent | Hidden;

/**
 * Network faults belong to no node, so they rank as if they were this many steps away. A node's last crash and last
 * restart are at most this far away: if the node forgot to set a timer then, no event follows and no path leads back to
 * them.
 */
const faultDistance = 4;
/**
 * A lost message explains why its sender seemed silent, but matters a little less than one that arrived: it ranks this
 * far behind its send.
 */
const lostDistance = 2;

/** Keeps about `max` events, in order, and collapses the others in place. A short run is shown in full. */
export function excerpt(events: readonly TraceEvent[], facts: readonly Ref[], max: number): DiagramItem[] {
  if (events.length <= max) return [...events];
  // The end of an endless run has no causal past to follow, because its messages were sent long before.
  if (facts.length === 0 && events[0]?.n !== 0) return collapseOthers(events, new Set([...events.keys()].slice(-max)));
  const distance = distances(events, facts.map(eventOf));
  const ranked = [...distance.entries()]
    .filter(([place]) => !isQuietStart(events[place]))
    .sort((a, b) => a[1] - b[1] || b[0] - a[0])
    .map(([place]) => place);
  const printed = printingIndices(events, ranked).slice(0, Math.ceil(max / 3));
  const kept = new Set([...ranked.slice(0, 2), ...printed, ...ranked]);
  return collapseOthers(events, new Set([...kept].slice(0, max)));
}

/** Keeps exactly the events with these numbers, and collapses the others in place. */
export function onlyEvents(events: readonly TraceEvent[], numbers: ReadonlySet<number>): DiagramItem[] {
  const items: DiagramItem[] = [];
  let hidden: TraceEvent[] = [];
  for (const event of events) {
    if (numbers.has(event.n)) {
      items.push(event);
      hidden = [];
    } else {
      if (hidden.length === 0) items.push({ kind: 'hidden', events: hidden });
      hidden.push(event);
    }
  }
  return items;
}

export function* eachEvent(items: readonly DiagramItem[]): Generator<TraceEvent> {
  for (const item of items) {
    if (item.kind === 'hidden') yield* item.events;
    else yield item;
  }
}

/** Maps an index in `events` to the number of steps back from the nearest fact. */
function distances(events: readonly TraceEvent[], facts: readonly number[]): Map<number, number> {
  const placeOf = new Map(events.map((event, place) => [event.n, place]));
  const before = programOrder(events);
  const known = facts.flatMap((n) => placeOf.get(n) ?? []);
  const roots = known.length > 0 ? known : [events.length - 1];
  const distance = new Map<number, number>();
  let front = roots;
  for (let steps = 0; front.length > 0; steps++) {
    const next: number[] = [];
    for (const place of front) {
      const event = events[place];
      if (event === undefined || distance.has(place)) continue;
      distance.set(place, steps);
      const sent = sentOf(event);
      for (const past of [before[place], sent === undefined ? undefined : placeOf.get(eventOf(sent))])
        if (past !== undefined) next.push(past);
    }
    front = next;
  }
  const last = Math.max(...roots);
  for (const place of lastDowntimes(events.slice(0, last + 1)))
    distance.set(place, Math.min(distance.get(place) ?? faultDistance, faultDistance));
  for (const [place, event] of events.entries()) {
    if (place > last || distance.has(place)) continue;
    if (nodeOf(event) === undefined) distance.set(place, faultDistance);
    const sender = event.kind === 'lost' ? placeOf.get(eventOf(event.sent)) : undefined;
    const away = sender === undefined ? undefined : distance.get(sender);
    if (away !== undefined) distance.set(place, away + lostDistance);
  }
  return distance;
}

/** A first boot in which the node does nothing. */
export function isQuietStart(event: TraceEvent | undefined): boolean {
  if (event?.kind !== 'handler' || event.cause.kind !== 'start' || event.cause.boot > 1) return false;
  const { effects, cut, nodeError, notes, changes = [] } = event;
  return effects.length === 0 && !cut && !nodeError && !notes && changes.every(({ text }) => text === undefined);
}

/** For each line of the program that prints, the index of the event that is closest to the facts, or else the first. */
export function printingIndices(events: readonly TraceEvent[], ranked: readonly number[]): number[] {
  const places = new Map<string, number>();
  for (const place of [...ranked, ...events.keys()]) {
    const event = events[place];
    if (event?.kind !== 'handler') continue;
    for (const { at } of event.notes ?? [])
      if (at !== undefined && !places.has(`${at.file}:${at.line}`)) places.set(`${at.file}:${at.line}`, place);
  }
  return [...new Set(places.values())];
}

/** For each event, the index of the previous event on the same node. A lost message is not a step of its receiver. */
function programOrder(events: readonly TraceEvent[]): (number | undefined)[] {
  const last = new Map<string, number>();
  return events.map((event, place) => {
    const node = nodeOf(event);
    if (node === undefined || event.kind === 'lost') return undefined;
    const before = last.get(node);
    last.set(node, place);
    return before;
  });
}

/** The last crash and the last restart of every node. */
function lastDowntimes(events: readonly TraceEvent[]): Iterable<number> {
  const places = new Map<string, number>();
  for (const [place, event] of events.entries()) {
    if (event.kind === 'crash') places.set(`crash ${event.node}`, place);
    if (event.kind === 'handler' && event.cause.kind === 'start' && event.cause.boot > 1)
      places.set(`restart ${event.node}`, place);
  }
  return places.values();
}

const nodeOf = (event: TraceEvent): string | undefined => ('node' in event ? event.node : undefined);

/** Like `onlyEvents`, but `kept` has indices, and an event is never hidden on its own. */
function collapseOthers(events: readonly TraceEvent[], kept: ReadonlySet<number>): DiagramItem[] {
  const items: DiagramItem[] = [];
  let left: TraceEvent[] = [];
  const flush = () => {
    const [only] = left;
    // Leaving out a single event saves too little to be worth a gap.
    if (left.length === 1 && only !== undefined) items.push(only);
    else if (left.length > 1) items.push({ kind: 'hidden', events: left });
    left = [];
  };
  for (const [place, event] of events.entries()) {
    if (!kept.has(place)) {
      left.push(event);
      continue;
    }
    flush();
    items.push(event);
  }
  flush();
  return items;
}
