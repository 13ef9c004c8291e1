/**
 * Disturbances within one operation, such as a move and then a failover during one commit. An operation lasts a few
 * message delays, so faults at random times rarely hit it twice. These are aimed at its hops, by time alone, and so fit
 * any design. A storm draws them, and a sweep enumerates them.
 */
import type { Json, NodeId } from '#contract';
import type { Draw, DrawKey } from '../../engine/base/draw.ts';
import type { Fault, MessageFilter, MessageMatch, RequestPlan, WorldPlan } from '../../engine/simulator/plan.ts';

/** What to add to a plan's `faults`, `network.filters` and `requests`. */
export interface Disturbed<Request = Json> {
  readonly faults: readonly Fault[];
  readonly filters: readonly MessageFilter[];
  readonly requests: readonly RequestPlan<Request>[];
}

/** Something that begins at `at` ms: a fault, or a request that competes with the operation. */
export type Disturbance<Request = Json> = (at: number) => Partial<Disturbed<Request>>;

/** The nodes crash between two handlers. Without `restartAfter` (ms), they are down until the world heals. */
export const crashOf =
  (nodes: readonly NodeId[], restartAfter?: number): Disturbance<never> =>
  (at) => ({
    faults: nodes.map((node) => ({ kind: 'crash', node, at, ...(restartAfter !== undefined && { restartAfter }) })),
  });

/** All times are in ms. */
export interface DisturbedOperation<Request = Json> {
  /** When it sends its first message. */
  readonly start: number;
  /** How long a message takes. Keep the network's delay constant, or nearly so. */
  readonly delay: number;
  /** The longest chain of messages that it has in any likely design, including those after its answer. */
  readonly hops: number;
  /** One of these is drawn. One that is listed twice is twice as likely. */
  readonly first: readonly Disturbance<Request>[];
  /** Default: the same list. */
  readonly second?: readonly Disturbance<Request>[];
  /** The messages in flight may be held up for this long, so that a disturbance can finish first. Default: never. */
  readonly stall?: number;
  /**
   * The usual time until a message is sent again. If it is given, the messages in flight may be lost, and the second
   * disturbance may hit a hop of the retry. Leave it out on a FIFO network.
   */
  readonly retry?: number;
}

/**
 * The first disturbance comes in the middle of any hop. The second comes up to `hops` hops after the first, after its
 * stall or after the retry. So both begin before `start + 2 * hops * delay + max(stall, retry)`; heal later than that.
 * If a run has several operations, give each its own `key`.
 */
export function drawTwoDisturbances<Request = Json>(
  source: Draw,
  { start, delay, hops, first, second = first, stall, retry }: DisturbedOperation<Request>,
  ...key: DrawKey[]
): Disturbed<Request> {
  const draw = source.sequence('two disturbances', ...key);

  /** What happens to the messages that are in flight at this time, and how long the operation then waits. */
  function interruption(at: number): { readonly filters: MessageFilter[]; readonly wait: number } {
    // If only some are affected, the receivers of one broadcast are at different hops.
    const inFlight = { window: [Math.max(0, at - delay), at], chance: draw.pick([1, 1, 0.5]) } as const;
    const fate = draw.pick(['delivered', 'held', 'held', 'lost']);
    if (fate === 'held' && stall !== undefined)
      return { filters: [{ ...inFlight, then: { kind: 'hold', until: at + stall + delay / 2 } }], wait: stall };
    if (fate === 'lost' && retry !== undefined)
      return { filters: [{ ...inFlight, then: { kind: 'drop' } }], wait: retry };
    return { filters: [], wait: 0 };
  }

  const firstAt = start + (draw.integer(1, hops) - 0.5) * delay;
  const { filters, wait } = interruption(firstAt);
  // The first disturbance has hops of its own, and may force a retry even if no message is lost.
  const resumesAt = firstAt + draw.pick([0, wait, wait, retry ?? 0]);
  // The extra tenth keeps two disturbances of the same hop in order.
  const secondAt = resumesAt + (draw.integer(0, hops) + 0.1) * delay;
  return together([draw.pick(first)(firstAt), draw.pick(second)(secondAt), { filters }, interruption(secondAt)]);
}

export const together = <Request>(parts: readonly Partial<Disturbed<Request>>[]): Disturbed<Request> => ({
  faults: parts.flatMap((part) => part.faults ?? []),
  filters: parts.flatMap((part) => part.filters ?? []),
  requests: parts.flatMap((part) => part.requests ?? []),
});

/** The plan with these additions. Their filters come first, in this order, so they win over its own. */
export function disturbed(plan: WorldPlan, ...parts: readonly Partial<Disturbed>[]): WorldPlan {
  const { faults, filters, requests } = together(parts);
  return {
    ...plan,
    network: { ...plan.network, filters: [...filters, ...(plan.network.filters ?? [])] },
    faults: [...(plan.faults ?? []), ...faults],
    requests: [...(plan.requests ?? []), ...requests],
  };
}

/** One of a sequence of things that happen, as a value of a sweep's dimension. */
export interface SweepStep {
  /** For a report: "s1 restarts". */
  readonly name: string;
  readonly at: Disturbance;
  /** The time until the next step, in ms. Default: the sequence's `gap`. */
  readonly lasts?: number;
}

/** What the steps add to a plan if the first begins at `from`, and when a further one would begin. Times are in ms. */
export function inTurn(steps: readonly SweepStep[], { from, gap }: { readonly from: number; readonly gap: number }) {
  const parts: Partial<Disturbed>[] = [];
  let end = from;
  for (const { at, lasts = gap } of steps) {
    parts.push(at(end));
    end += lasts;
  }
  return { parts, end };
}

/** One hop of an operation that stalls. All times are in ms. */
export interface Stall extends Pick<DisturbedOperation, 'start' | 'delay'> {
  /** From 1, for the messages that are sent at `start`. */
  readonly hop: number;
  /** Which of that hop's messages stall, such as `{ to: 's2' }`. Later ones pass, unless the network is FIFO. */
  readonly match: Omit<MessageMatch, 'window'>;
  readonly for: number;
}

/** The filter for a stall, with the times `from` which the messages are stuck and `to` which they stay so. */
export function stalled({ start, delay, hop, match, for: duration }: Stall) {
  // The window is centred on the time of the sends, so that rounding cannot move one out of it.
  const from = start + (hop - 0.5) * delay;
  const to = from + duration;
  const filter: MessageFilter = {
    ...match,
    window: [Math.max(0, from - delay), from],
    then: { kind: 'hold', until: to },
  };
  return { filters: [filter], from, to };
}
