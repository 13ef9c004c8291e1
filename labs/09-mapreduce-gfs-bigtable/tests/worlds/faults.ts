/** The faults that the storms of all parts share. */
import { type Draw, type DrawSequence, filters, type Json, type MessageFilter, type NodeId } from '#course';

/** The period of the scenarios, in ms. */
export const PERIOD = 100;

/** The longest delay on a healthy network, in periods. */
const DELAY = 0.1;

export const healthy = (period: number) => [0.2 * DELAY * period, DELAY * period] as const;

/** A random subset of this size, in random order. */
export const someOf = (draw: Draw, nodes: readonly NodeId[], count: number, key: string): NodeId[] =>
  draw.shuffleBy(nodes, (node) => [key, node]).slice(0, count);

/** A partition on reliable links: what is sent in this interval waits until its end. */
export const stall = (link: Pick<MessageFilter, 'from' | 'to'>, at: number, length: number): MessageFilter =>
  filters.holdUntil({ ...link, window: [at, at + length] }, at + length);

/** On reliable links, half of the messages of this type are slow, which holds up those behind them. */
export const slow = (type: string, most: number): MessageFilter => filters.delay({ type, chance: 0.5 }, [0, most]);

/** Every clock is as slow or as fast as it may be, or exact. The worst case for a lease is the most common. */
export function clockOf({ pick, unusual }: DrawSequence, drift: number, role: 'holder' | 'grantor') {
  const worst = role === 'holder' ? -1 : 1;
  const drawn = pick([0, 5, 1e6]);
  const offset = drawn > 5 ? unusual('clock offset', drawn, 0) : drawn;
  return { offset, rate: 1 + drift * pick([worst, worst, 0, -worst]) };
}

export const isOfType = (type: string) => (message: Json) => Object(message).type === type;
