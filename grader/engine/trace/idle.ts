/** Tells the background traffic of a run from the events that get something done. */
import type { TraceEvent } from './events.ts';

/**
 * Whether the event is like a heartbeat: a timer or a message after which the node only sent messages and reset timers.
 * Its fields do not count, since even a heartbeat may change one, such as the time at which it came.
 */
export function isIdleEvent(event: TraceEvent): boolean {
  if (event.kind !== 'handler' || event.cause.kind === 'start' || event.cause.kind === 'request') return false;
  if (event.status !== undefined || event.nodeError !== undefined || event.cut !== undefined) return false;
  if (event.notes !== undefined && event.notes.length > 0) return false;
  return event.effects.every(({ kind }) => kind === 'send' || kind === 'set-timer' || kind === 'cancel-timer');
}
