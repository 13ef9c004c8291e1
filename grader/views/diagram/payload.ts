import type { Json } from '#contract';
import type { Cause } from '../../engine/trace/events.ts';

/** The message or request that a handler was called with. Null for a start or a timer. */
export function payloadOf(cause: Cause): Json {
  if (cause.kind === 'deliver') return cause.message;
  return cause.kind === 'request' ? cause.request : null;
}
