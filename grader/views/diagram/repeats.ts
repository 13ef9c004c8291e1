/** Sorts events into kinds, to find out which events of a long run only repeat earlier ones. */
import { type Cause, type TraceEffect, type TraceEvent, typeOf } from '#engine';

/**
 * What happens in an event, without its node and its values: "deliver appendEntries: send appendReply". Five followers
 * that answer the same heartbeat do the same thing.
 */
export function kindOf(event: TraceEvent): string {
  if (event.kind === 'lost') return `lost ${typeOf(event.message)}`;
  if (event.kind !== 'handler') return event.kind;
  return `${causeKind(event.cause)}: ${[...new Set(event.effects.flatMap(effectKind))].sort().join(', ')}`;
}

function causeKind(cause: Cause): string {
  if (cause.kind === 'deliver') return `deliver ${typeOf(cause.message)}`;
  if (cause.kind === 'request') return `request ${typeOf(cause.request)}`;
  return cause.kind === 'timer' ? `timer ${cause.name.replace(/\d+/g, '')}` : 'start';
}

/** Timers accompany the effects that matter. */
function effectKind(effect: TraceEffect): string[] {
  if (effect.kind === 'send') return [`send ${typeOf(effect.message)}`];
  if (effect.kind === 'output') return [`output ${typeOf(effect.value)}`];
  return effect.kind === 'write' || effect.kind === 'put' ? [effect.kind] : [];
}

/** After one of these, the same kind of event may mean something new. */
const isTurningPoint = (event: TraceEvent | undefined): boolean =>
  ['crash', 'partition', 'heal', 'healed', 'pause', 'resume'].includes(event?.kind ?? '');

/**
 * The indexes of the first event of each kind, counted afresh after the last fault. Those come first,
 * because they show where the program is stuck. Then come the faults, and what was new before them.
 */
export function firstsOfKind(events: readonly TraceEvent[]): number[] {
  const places = [...events.keys()];
  const faults = places.filter((place) => isTurningPoint(events[place]));
  const start = faults.at(-1) ?? -1;
  const others = places.filter((place) => !isTurningPoint(events[place]));
  const firsts = firstsAmong(events, [...others.filter((it) => it > start), ...others.filter((it) => it < start)]);
  const latestFirst = firsts.sort((a, b) => b - a);
  return [
    ...latestFirst.filter((it) => it > start),
    ...faults.slice(-faultsMax).reverse(),
    ...latestFirst.filter((it) => it < start),
  ];
}

/** Keeps only the index of the first event of each kind in the list. */
export function firstsAmong(events: readonly TraceEvent[], places: readonly number[]): number[] {
  const seen = new Set<string>();
  return places.filter((place) => {
    const event = events[place];
    return event !== undefined && !seen.has(kindOf(event)) && seen.add(kindOf(event));
  });
}

/**
 * The indexes of the last few handlers before the run starts to repeat itself, latest first. Numbers are ignored,
 * because a program that is stuck may still count its attempts.
 */
export function lastNewEvents(events: readonly TraceEvent[]): number[] {
  const firsts = new Map<string, number>();
  for (const [place, event] of events.entries()) {
    if (event.kind !== 'handler') continue;
    const content = JSON.stringify([event.cause, kindOf(event)]).replace(/[\d.]+/g, '');
    if (!firsts.has(content)) firsts.set(content, place);
  }
  return [...firsts.values()].slice(-newEventsMax).reverse();
}

const newEventsMax = 3;
const faultsMax = 4;
