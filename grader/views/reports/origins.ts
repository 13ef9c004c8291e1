/** Leads from a received message or the value of a field back to the event and the line that produced it. */
import { effectOf, eventOf, type HandlerEvent, sentOf, type TraceEvent } from '../../engine/trace/events.ts';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import { type Value, withChanges } from '../../engine/trace/values.ts';

export interface Origin {
  /** The number of the event. */
  readonly event: number;
  /** Undefined if the line is not the student's, or was not recorded. */
  readonly place: SourceLine | undefined;
}

/** The send of the message that `event` received or lost. Undefined if there is none among `events`. */
export function originOfMessage(events: readonly TraceEvent[], event: TraceEvent): Origin | undefined {
  const sent = sentOf(event);
  if (sent === undefined) return undefined;
  const sender = events.find(({ n }) => n === eventOf(sent));
  if (sender?.kind !== 'handler') return undefined;
  return { event: sender.n, place: sender.places?.[effectOf(sent) - 1] ?? undefined };
}

/** The last change to the value at `path` (see `FieldChange`). `handlers`: those of one node, from its first. */
export function originOfField(handlers: readonly HandlerEvent[], path: readonly string[]): Origin | undefined {
  let origin: Origin | undefined;
  let value: Value | undefined;
  for (const { n, changes = [] } of handlers) {
    for (const change of changes) {
      if (change.path.some((key, depth) => depth < path.length && key !== path[depth])) continue;
      const before = value;
      if (change.path.length <= path.length) {
        // A change can replace a whole value, and leave this part of it as it was.
        value = path.slice(change.path.length).reduce(partOf, change.value);
        if (JSON.stringify(value) === JSON.stringify(before)) continue;
      } else if (typeof before === 'object') {
        value = withChanges(before, [{ ...change, path: change.path.slice(path.length) }]);
      }
      origin = { event: n, place: change.at };
    }
  }
  return origin;
}

const partOf = (value: Value | undefined, key: string): Value | undefined =>
  typeof value === 'object' ? value.entries.find(([name]) => name === key)?.[1] : undefined;
