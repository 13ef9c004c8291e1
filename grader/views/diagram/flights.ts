/**
 * What later events say about earlier ones: where every message of a run arrived, and which handler a crash cut short.
 */
import type { NodeId } from '#contract';
import { type HandlerEvent, type Ref, sentOf, type WriteOp } from '../../engine/trace/events.ts';
import { typeOf, word } from '../../engine/trace/short.ts';
import { type DiagramItem, eachEvent } from './excerpt.ts';

export interface Landing {
  readonly n: number;
  readonly lost: boolean;
}

export interface Flights {
  /** Where the copies of one send arrived or were lost, in order; empty while all are in flight. */
  landings(sent: Ref): readonly Landing[];
  /** How many handlers of the run send a message of this type. */
  timesSent(type: string): number;
  /** Whether event `n` is in the diagram. */
  isShown(n: number): boolean;
  /** Names of the lazy writes that this crash loses: `tx[2]`. */
  lostBy(crash: number): readonly string[];
  /** The handler that this crash cut short. */
  cutBy(crash: number): HandlerEvent | undefined;
  /** Whether the crash that cut this handler short is in the diagram. */
  crashFollows(handler: number): boolean;
}

export function flightsOf(items: readonly DiagramItem[]): Flights {
  const landings = new Map<Ref, Landing[]>();
  const open = new Map<NodeId, HandlerEvent>();
  const cuts = new Map<number, HandlerEvent>();
  const lazy = new Map<NodeId, readonly string[]>();
  const lost = new Map<number, readonly string[]>();
  const timesSent = new Map<string, number>();
  for (const event of eachEvent(items)) {
    if (event.kind === 'handler')
      for (const type of typesSent(event)) timesSent.set(type, (timesSent.get(type) ?? 0) + 1);
    if (event.kind === 'handler' && event.cut !== undefined) open.set(event.node, event);
    if (event.kind === 'handler') lazy.set(event.node, lazyAfter(lazy.get(event.node) ?? [], event));
    if (event.kind === 'crash') {
      lost.set(event.n, lazy.get(event.node) ?? []);
      lazy.delete(event.node);
      const handler = open.get(event.node);
      if (handler !== undefined) cuts.set(event.n, handler);
      open.delete(event.node);
    }
    const sent = sentOf(event);
    if (sent === undefined) continue;
    const landing = { n: event.n, lost: event.kind === 'lost' };
    const known = landings.get(sent);
    if (known === undefined) landings.set(sent, [landing]);
    else known.push(landing);
  }
  const numbers = new Set(items.flatMap((item) => (item.kind === 'hidden' ? [] : [item.n])));
  const followed = new Set([...cuts].flatMap(([crash, handler]) => (numbers.has(crash) ? handler.n : [])));
  return {
    landings: (sent) => landings.get(sent) ?? [],
    timesSent: (type) => timesSent.get(type) ?? 0,
    lostBy: (crash) => lost.get(crash) ?? [],
    isShown: (n) => numbers.has(n),
    cutBy: (crash) => cuts.get(crash),
    crashFollows: (handler) => followed.has(handler),
  };
}

const typesSent = ({ effects }: HandlerEvent): Set<string> =>
  new Set(effects.flatMap((effect) => (effect.kind === 'send' ? typeOf(effect.message) : [])));

/**
 * The lazy writes that are not yet durable after this handler. A write that is not lazy makes all earlier ones durable.
 */
function lazyAfter(before: readonly string[], { effects }: HandlerEvent): readonly string[] {
  let names = before;
  for (const effect of effects) {
    if (effect.kind !== 'write') continue;
    names = effect.lazy ? [...names.filter((name) => name !== describeWrite(effect.op)), describeWrite(effect.op)] : [];
  }
  return names;
}

function describeWrite(op: WriteOp): string {
  switch (op.kind) {
    case 'set':
      return word(op.key);
    case 'append':
      return `${word(op.log)}[${op.index}]`;
    case 'delete':
      return `the deletion of ${word(op.key)}`;
    case 'truncate':
    case 'discard':
      return `the truncation of ${word(op.log)}`;
    default:
      return op satisfies never;
  }
}
