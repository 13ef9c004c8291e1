/** What a person can do to a running world (`manual-world.ts`), as JSON data. */
import type { Json, NodeId } from '#contract';

/** A message in flight: the `nth` oldest of its type on its link (default 1). */
export interface MessageName {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly type: string;
  readonly nth?: number;
}

/** A move whose node, message or timer does not exist does nothing. */
export type Move =
  | { readonly kind: 'crash' | 'restart' | 'pause' | 'resume'; readonly node: NodeId }
  | { readonly kind: 'request'; readonly node: NodeId; readonly request: Json }
  /** The node's clock jumps forward to the moment when the timer is due. Earlier timers that are running fire too. */
  | { readonly kind: 'fire'; readonly node: NodeId; readonly timer: string }
  /** Default: both directions. */
  | { readonly kind: 'cut' | 'heal'; readonly from: NodeId; readonly to: NodeId; readonly oneWay?: boolean }
  /** `deliver`: the message arrives now. On a FIFO link, those ahead of it arrive first. */
  | ({ readonly kind: 'deliver' | 'drop' | 'duplicate' } & MessageName)
  /** The message arrives `ms` later. On a FIFO link, so do those behind it. */
  | ({ readonly kind: 'delay'; readonly ms: number } & MessageName)
  /** The rest of a test's schedule is cancelled: its faults, requests, filters and script. */
  | { readonly kind: 'take-over' }
  /** The run ends here, and liveness is not judged. */
  | { readonly kind: 'stop' };

/**
 * A move at `at` ms. If the world has several things to do at that instant, the move comes after the first `after` of
 * them. Default: after all of them.
 */
export type Action = Move & { readonly at: number; readonly after?: number };

const messageFields = ['from', 'to', 'type'];
/** The fields of each kind that must be strings. */
const stringFields: { readonly [K in Move['kind']]: readonly string[] } = {
  crash: ['node'],
  restart: ['node'],
  pause: ['node'],
  resume: ['node'],
  request: ['node'],
  fire: ['node', 'timer'],
  cut: ['from', 'to'],
  heal: ['from', 'to'],
  'take-over': [],
  stop: [],
  deliver: messageFields,
  drop: messageFields,
  duplicate: messageFields,
  delay: messageFields,
};

/** Checks a value from a file, which may contain anything. */
export function isAction(value: unknown): value is Action {
  const fields: { readonly [name: string]: unknown } = Object(value);
  const { kind, at, after = 0, nth = 1, ms, oneWay = false } = fields;
  if (typeof kind !== 'string' || !Object.hasOwn(stringFields, kind)) return false;
  const wanted = stringFields[kind as Move['kind']]; // just checked
  const numbers = [at, after, nth, ...(kind === 'delay' ? [ms] : [])];
  return (
    ['node', 'timer', ...messageFields].every((it) =>
      wanted.includes(it) ? typeof fields[it] === 'string' : !(it in fields),
    ) &&
    numbers.every((it) => typeof it === 'number' && it >= 0) &&
    typeof oneWay === 'boolean' &&
    (kind !== 'request' || 'request' in fields)
  );
}
