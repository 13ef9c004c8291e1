/** Parts A and C: what a failing run shows about its events and their stamps. Undefined means that it shows nothing. */
import { type FailingRun, type RanHandler, showName } from '#course';
import type { ClockTypes, LogicalTypes, VectorTypes } from '../protocol.ts';
import { ordinal, show } from '../rules/events.ts';
import { awaitedId } from './run.ts';

type Run = FailingRun<LogicalTypes>;
type Handler = RanHandler<LogicalTypes>;

const eventIn = (handler: Handler | undefined) => handler?.outputs.find((it) => it.type === 'event');

/** The latest earlier handler of the same process that output an event. */
const previous = <H extends Handler>(handlers: readonly H[], { node, n }: Handler): H | undefined =>
  handlers.findLast((it) => it.node === node && it.n < n && eventIn(it) !== undefined);

/** A message that does not carry the stamp of the event that sent it. */
function twoStamps(handler: Handler | undefined): string | undefined {
  const event = eventIn(handler);
  if (handler === undefined || event === undefined) return undefined;
  const other = handler.sends.find(({ message }) => String(message.stamp) !== String(event.stamp));
  return (
    other &&
    `In #${handler.n}, ${handler.node} stamped its event ${show(event.stamp)}, but the message carries ` +
      `${show(other.message.stamp)}. Both need the same stamp.`
  );
}

export function smallStamp({ handlers, first, second }: FailingRun<ClockTypes>): string | undefined {
  const stamp = second?.outputs[0]?.stamp;
  if (second === undefined || stamp === undefined) return undefined;
  const { node, n, message } = second;
  const receipt = 'A receipt needs a stamp greater than both the clock’s last value and the message’s stamp.';
  if (message !== undefined && stamp <= message.stamp)
    return `In #${n}, ${node} received the stamp ${message.stamp}, and did not advance past it. ${receipt}`;
  const last = previous(handlers, second);
  const lastStamp = last?.outputs.at(-1)?.stamp;
  if (last === undefined || lastStamp === undefined || stamp > lastStamp) return twoStamps(first);
  const rule = message === undefined ? 'Every event must advance the clock before it is stamped.' : receipt;
  return `In #${n}, ${node} did not advance past ${lastStamp}, the stamp of its previous event in #${last.n}. ${rule}`;
}

/** Checks the two events of the violation first, and then those before them. */
export function wrongVector(run: FailingRun<VectorTypes>): string | undefined {
  const { handlers, first, second } = run;
  for (const handler of [second, first, ...handlers.toReversed()]) {
    const finding = handler && (wrongCount(run, handler) ?? twoStamps(handler));
    if (finding !== undefined) return finding;
  }
  return undefined;
}

function wrongCount({ handlers, nodes }: FailingRun<VectorTypes>, handler: RanHandler<VectorTypes>) {
  const stampOf = (it?: typeof handler) => it?.outputs.find((output) => output.type === 'event')?.stamp;
  const stamp = stampOf(handler);
  if (stamp === undefined) return undefined;
  const { node, n, message } = handler;
  const before = previous(handlers, handler);
  // A receipt that was not output may have changed the counts since.
  if (handlers.some((it) => it.node === node && it.message && it.n > (before?.n ?? -1) && it.n < n)) return undefined;
  const last = stampOf(before);
  const counts = nodes.map((it, i) => ({ of: it.node, now: stamp[i] ?? 0, had: last?.[i] ?? 0, i }));
  for (const { of, now, had, i } of counts.filter((it) => it.of !== node)) {
    const heard = message?.stamp[i] ?? 0;
    if (now === Math.max(had, heard)) continue;
    const has = `In #${n}, ${node}'s stamp has ${now} in the ${ordinal(i + 1)} position, which belongs to ${of}.`;
    return message === undefined
      ? `${has} It had ${had} before, and only a message may change another process’s count.`
      : `${has} It must be the larger of ${had}, which ${node} had before, and ${heard} from the message.`;
  }
  const own = counts.find(({ of }) => of === node);
  if (own === undefined || own.now > own.had) return undefined;
  const event = message === undefined ? 'Every event' : 'A receipt is an event too, and';
  return `In #${n}, ${node}'s own count is ${own.now}, and was ${own.had} before. ${event} must increase it.`;
}

/** Finds the handler that should have sent or output the event that the run waits for. */
export function missingEvent(run: Run): string | undefined {
  const { handlers, first } = run;
  for (const { node, n, request, message, from, sends, outputs } of first ? [first, ...handlers] : handlers) {
    const id = (request ?? message)?.id;
    if (id === undefined || from === node || id !== awaitedId(run)) continue;
    const name = showName(id);
    if (request?.type === 'send' && !sends.some((it) => it.to === request.to && it.message.id === id))
      return `${node} was asked to send ${name} to ${request.to} in #${n}, but sent it no message with that id.`;
    const kind = request === undefined ? 'receive' : request.type === 'local' ? 'local' : 'send';
    const events = outputs.filter((it) => it.type === 'event');
    if (events.some((it) => it.kind === kind && it.id === id)) continue;
    const [other] = events;
    const did = other === undefined ? 'no event' : `a '${other.kind}' event for ${showName(other.id)}`;
    const needs = `Every ${request === undefined ? 'message that arrives' : 'request'} is an event`;
    return `In #${n}, ${node} output ${did}. ${needs}, and this one needs the kind '${kind}' and the id ${name}.`;
  }
  return undefined;
}

/** False if the status shows the earlier stamp, because then the later stamp is at fault. */
export const statusDiffers = ({ violation }: Run): boolean => violation.subject?.kind === 'status';
