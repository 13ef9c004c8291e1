/** What the likely causes of all parts ask of a failing run. A function that returns a sentence is a finding. */
import { type FailingRun, type NodeId, type RanHandler, received } from '#course';
import type { Message, Position, Reply } from '../../messages.ts';
import type { RedisTypes } from '../protocol.ts';

export type Run = FailingRun<RedisTypes>;
export type Handler = RanHandler<RedisTypes>;
export type Finding = string | undefined;

export const isPromotion = (it: Handler): boolean =>
  !it.isBoot && it.before?.master !== null && it.after?.master === null;
export const positionOf = (status: Handler['after'] | undefined): Position => ({
  replId: status?.replId ?? null,
  offset: status?.offset ?? 0,
});

export const ofNode = (handlers: readonly Handler[], node: NodeId | null | undefined): Handler[] =>
  handlers.filter((it) => it.node === node);
export const reportsIn = (handlers: readonly Handler[]) => received(handlers, 'psync', 'ack');

export const mastersIn = ({ nodes }: Run) => nodes.filter(({ isUp, status }) => isUp && status?.master === null);
export const shardOf = (run: Run, node: NodeId | undefined) =>
  run.viewOf(node)?.options.shards?.find((it) => it.some((member) => member === node)) ?? [];

/** Whether the violation is that a message or reply of this type is absent. */
export const awaits =
  (type: (Message | Reply)['type']) =>
  ({ violation }: Run): boolean =>
    Object(violation.absent?.pattern).type === type;

/** The last third of a wait that never ended. By then a run that is stuck only repeats itself. */
export function lastThird({ handlers, events, wait }: Run): Handler[] {
  const start = events.find(({ n }) => n === wait?.since)?.at ?? 0;
  const end = events.at(-1)?.at ?? 0;
  return handlers.filter(({ event }) => event.at > end - (end - start) / 3);
}

export const lastOfEach = <It extends { readonly from: NodeId }>(handlers: readonly It[]): It[] => [
  ...new Map(handlers.map((it) => [it.from, it])).values(),
];

/** Ends a sentence such as "b has sent no psync …". */
export const since = (last: Handler | undefined): string => (last ? `since #${last.n}` : 'in the whole run');

export function noTimer({ wait }: Run): Finding {
  const node = wait?.nodes[0];
  if (!wait || wait.timers.some((it) => it.node === node)) return undefined;
  return `${node} has no timer set, so nothing makes it send the next one.`;
}

const restartsAfter = (run: Run, handler: Handler | undefined): Handler[] =>
  run.handlersOf(handler?.node).filter((it) => handler && it.isBoot && it.n > handler.n);

/** For something that the status shows, and that was gone after the last restart. `what`: "its role". */
export function forgotten(run: Run, handler: Handler | undefined, what: string): Finding {
  const restarts = restartsAfter(run, handler);
  // The rule judges every boot that finishes, so the node remembered at the earlier ones.
  const good = restarts.slice(0, -1).findLast(({ event }) => !event.cut);
  if (!good) return notRestored(run, handler, what);
  return (
    `${good.node} still had ${what} after its restart in #${good.n}, but not after the one in ` +
    `#${restarts.at(-1)?.n}. Look at what it stores in between.`
  );
}

/** Why a restart may have undone what this handler did. */
export function notRestored(run: Run, handler: Handler | undefined, what: string): Finding {
  const restart = restartsAfter(run, handler).at(-1);
  if (!handler || !restart) return undefined;
  const { node, n, writes } = handler;
  if (writes.some(({ lazy }) => lazy)) return `${node} wrote lazily in #${n}, and a crash can undo a lazy write.`;
  if (handler.isCutShort && writes.length === 0)
    return `${node} crashed in the middle of #${n}. It must store ${what} before it sends anything that depends on it.`;
  if (writes.length === 0) return `${node} stored nothing in #${n}, and restarted in #${restart.n}.`;
  return (
    `${node} restarted in #${restart.n}. Check that what it stored in #${n} includes ${what}, and that it reads ` +
    'that back correctly.'
  );
}

/** The handler of fact ①. If ① is a crash, it is the handler that the crash interrupted, unless that is in doubt. */
export function firstOrInterrupted(run: Run): Handler | undefined {
  const interrupted = run.handlersOf(run.second?.node).filter(({ event, sends }) => event.cut && sends.length > 0);
  return run.first ?? (interrupted.length === 1 ? interrupted[0] : undefined);
}

/** The handler of the last `get` or `set`, if it replied with this error. */
export function refusal({ handlers }: Run, code: string): Handler | undefined {
  const command = handlers.findLast(({ request }) => request?.type === 'set' || request?.type === 'get');
  return command?.outputs.some((it) => it?.type === 'error' && it.code === code) ? command : undefined;
}
