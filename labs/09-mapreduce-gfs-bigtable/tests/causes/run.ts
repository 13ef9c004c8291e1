/** The questions about a failing run that the likely causes of all parts share. */
import type { FailingRun, NodeId, RanHandler } from '#course';

interface Types {
  readonly message: { readonly type: string };
  readonly request: unknown;
  readonly output: { readonly type: string };
  readonly status: unknown;
  readonly options: unknown;
}

type Handlers<T extends Types> = readonly RanHandler<T>[];

/** The node's last boot, or nothing if it is down: what it did then is of no use to anybody now. */
export const currentBoot = <T extends Types>(run: FailingRun<T>, node: NodeId): Handlers<T> =>
  run.viewOf(node)?.isUp ? run.lastBoot(node) : [];

/** The first two items that have the same key. */
export function repetition<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): [Item, Item] | [] {
  const firsts = new Map<unknown, Item>();
  for (const item of items) {
    const first = firsts.get(keyOf(item));
    if (first !== undefined) return [first, item];
    firsts.set(keyOf(item), item);
  }
  return [];
}

/**
 * The handlers in the second half of the time since the last fault, or since the event `since` if that is later. By
 * then a program has had time to react, so what it does not do there it will not do at all.
 */
export function secondHalf<T extends Types>({ events, handlers }: FailingRun<T>, since?: number | null): Handlers<T> {
  const start = events.findLast((it) => it.n === since || !['handler', 'lost', 'lost-request'].includes(it.kind));
  const middle = ((start?.at ?? 0) + (events.at(-1)?.at ?? 0)) / 2;
  return handlers.filter(({ event }) => event.at >= middle);
}

/** A node that is up, but has sent no heartbeat lately, or has no timer for the next one. */
export function silentNode<T extends Types>(run: FailingRun<T>, late: Handlers<T>, role: string): string | undefined {
  for (const { node, boot } of run.nodes.filter((it) => it.role === role && it.isUp)) {
    const last = currentBoot(run, node).findLast(({ sends }) =>
      sends.some(({ message }) => message.type === 'heartbeat'),
    );
    if (last === undefined) return `${node} has sent no heartbeat since it ${boot > 1 ? 'restarted' : 'started'}.`;
    if (!late.includes(last)) return `${node} is up, but sends no heartbeat after #${last.n}.`;
    if (run.wait?.timers.every((it) => it.node !== node)) return `${node} has no timer set for its next heartbeat.`;
  }
  return undefined;
}

/** The call to the file system that this handler got the reply to, as a phrase. */
export function answeredCall<T extends Types>(run: FailingRun<T>, handler: RanHandler<T>): string | undefined {
  const call = handler.message?.type === 'reply' ? run.senderOf(handler) : undefined;
  const caller = run.senderOf(call);
  if (caller === undefined) return undefined;
  const when = caller.boot < handler.boot ? ', before its crash' : '';
  return `the \`${call?.message?.type}\` that it sent in #${caller.n}${when}`;
}
