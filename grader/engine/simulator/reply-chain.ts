/**
 * Detects nodes that answer each other forever, long before the run has too many events. A reply chain is a sequence of
 * messages, each sent by the handler of the one before. It repeats when a node gives the same answer to the same
 * message again, which Brent's cycle detection finds while remembering only one delivery.
 */
import type { Json } from '#contract';
import type { Effect } from './effects.ts';

export interface ReplyChain {
  /** The number of messages that have been delivered. */
  readonly length: number;
  /** The delivery at which the length was last a power of two. */
  readonly remembered: string | undefined;
  /** How many times a remembered delivery has recurred. */
  readonly repeats: number;
}

export const emptyChain: ReplyChain = { length: 0, remembered: undefined, repeats: 0 };

/** Ordinary exchanges are shorter than this, so their messages are never compared. */
const LENGTH_MIN = 8;

/** The chain after `node` has handled its next message with these effects. */
export function extended(chain: ReplyChain, node: number, message: Json, effects: readonly Effect[]): ReplyChain {
  const length = chain.length + 1;
  if (length < LENGTH_MIN) return { length, remembered: undefined, repeats: 0 };
  // The codecs have put the keys of each message in a fixed order.
  const answers = effects.flatMap((it) => (it.kind === 'send' ? [it.message] : []));
  const delivery = JSON.stringify([node, message, answers]);
  const isPowerOfTwo = (length & (length - 1)) === 0;
  return {
    length,
    remembered: isPowerOfTwo ? delivery : chain.remembered,
    repeats: chain.repeats + (delivery === chain.remembered ? 1 : 0),
  };
}
