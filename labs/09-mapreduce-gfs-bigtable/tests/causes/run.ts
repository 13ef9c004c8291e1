/** The questions about a failing run that the likely causes of all parts share. */
import { eventOf, type FailingRun, type NodeId, type RanHandler } from '#course';
import type { Of } from '../../messages.ts';

interface Types {
  readonly message: { readonly type: string };
  readonly request: unknown;
  readonly output: { readonly type: string };
  readonly status: unknown;
  readonly options: unknown;
}

type Handlers<T extends Types> = readonly RanHandler<T>[];

/** The handlers that received a message of one of these types. */
export const received = <T extends Types, Tag extends T['message']['type']>(handlers: Handlers<T>, ...types: Tag[]) =>
  handlers.filter(({ message }) => types.includes(message?.type as Tag)) as (RanHandler<T> & {
    readonly from: NodeId;
    readonly message: Of<T['message'], Tag>;
  })[];

/** The messages of one of these types that were sent, each with its handler. */
export const sent = <T extends Types, Tag extends T['message']['type']>(handlers: Handlers<T>, ...types: Tag[]) =>
  handlers.flatMap((by) =>
    by.sends.flatMap(({ to, message }) =>
      types.includes(message.type as Tag) ? { ...(message as Of<T['message'], Tag>), receiver: to, by } : [],
    ),
  );

/** The outputs of one of these types, each with its handler. */
export const outputs = <T extends Types, Tag extends T['output']['type']>(handlers: Handlers<T>, ...types: Tag[]) =>
  handlers.flatMap((by) =>
    by.outputs.flatMap((it) => (types.includes(it.type as Tag) ? { ...(it as Of<T['output'], Tag>), by } : [])),
  );

/** The handler that sent the message which this one received. */
export function senderOf<T extends Types>({ handlers }: FailingRun<T>, handler: RanHandler<T> | undefined) {
  const cause = handler?.event.cause;
  return cause?.kind === 'deliver' ? handlers.find(({ n }) => n === eventOf(cause.sent)) : undefined;
}

/** The handlers of the same node and boot, up to and including this one. */
export const bootUntil = <T extends Types>({ handlers }: FailingRun<T>, { n, node, boot }: RanHandler<T>) =>
  handlers.filter((it) => it.node === node && it.boot === boot && it.n <= n);

/** The handlers of the node's current boot. There are none if it is down. */
export function currentBoot<T extends Types>({ handlers, nodes }: FailingRun<T>, node: NodeId): Handlers<T> {
  const { isUp, boot } = nodes.find((it) => it.node === node) ?? {};
  return handlers.filter((it) => isUp && it.node === node && it.boot === boot);
}

/** The numbers of the events in which the node crashes. */
export const crashesOf = ({ events }: Pick<FailingRun, 'events'>, node: NodeId): number[] =>
  events.flatMap((it) => (it.kind === 'crash' && it.node === node ? it.n : []));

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
export function lately<T extends Types>({ events, handlers }: FailingRun<T>, since?: number | null): Handlers<T> {
  const start = events.findLast((it) => it.n === since || !['handler', 'lost', 'lost-request'].includes(it.kind));
  const middle = ((start?.at ?? 0) + (events.at(-1)?.at ?? 0)) / 2;
  return handlers.filter(({ event }) => event.at >= middle);
}

/** A node that is up, but has sent no heartbeat lately, or has no timer for the next one. */
export function silentNode<T extends Types>(run: FailingRun<T>, late: Handlers<T>, role: string): string | undefined {
  for (const { node, boot } of run.nodes.filter((it) => it.role === role && it.isUp)) {
    const last = sent(currentBoot(run, node), 'heartbeat').at(-1)?.by;
    if (last === undefined) return `${node} has sent no heartbeat since it ${boot > 1 ? 'restarted' : 'started'}.`;
    if (!late.includes(last)) return `${node} is up, but sends no heartbeat after #${last.n}.`;
    if (run.wait?.timers.every((it) => it.node !== node)) return `${node} has no timer set for its next heartbeat.`;
  }
  return undefined;
}

/** The call to the file system that this handler got the reply to, as a phrase. */
export function answeredCall<T extends Types>(run: FailingRun<T>, handler: RanHandler<T>): string | undefined {
  const call = handler.message?.type === 'reply' ? senderOf(run, handler) : undefined;
  const caller = senderOf(run, call);
  if (caller === undefined) return undefined;
  const when = caller.boot < handler.boot ? ', before its crash' : '';
  return `the \`${call?.message?.type}\` that it sent in #${caller.n}${when}`;
}
