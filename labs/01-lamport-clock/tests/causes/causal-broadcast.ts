/** Part C: what a failing run shows about its broadcasts. Undefined means that it shows nothing. */
import { type FailingRun, type NodeId, outputs, received, sent, showName, showValue } from '#course';
import type { Vector } from '../../messages.ts';
import type { VectorTypes } from '../protocol.ts';
import { show } from '../rules/events.ts';
import { awaitedId } from './run.ts';

type Run = FailingRun<VectorTypes>;

interface Broadcast {
  readonly id: string;
  readonly origin: NodeId;
  /** The event in which it was requested. */
  readonly n: number;
}

const broadcastsOf = ({ handlers }: Run): Broadcast[] =>
  handlers.flatMap(({ node, n, request }) =>
    request?.type === 'broadcast' ? { id: request.id, origin: node, n } : [],
  );

/** What the process has delivered, in order: the event of each delivery, by id. */
const deliveriesAt = (run: Run, node: NodeId): Map<string, number> =>
  new Map(outputs(run.handlersOf(node), 'deliver').map(({ by, value }) => [value.id, by.n]));

/** The broadcasts that its origin had sent or delivered before it. */
function predecessors(run: Run, { origin, n }: Broadcast): Broadcast[] {
  const delivered = deliveriesAt(run, origin);
  return broadcastsOf(run).filter((it) => (it.origin === origin ? it.n : (delivered.get(it.id) ?? n)) < n);
}

function arrivalOf(run: Run, node: NodeId, { id }: Broadcast) {
  const arrival = received(run.handlersOf(node), 'broadcast').find(({ message }) => message.id === id);
  return arrival && { n: arrival.n, after: arrival.message.after };
}

/** For each process: how many of its broadcasts `after` counts, and how many really come before this one. */
function countsOf(run: Run, broadcast: Broadcast, after: Vector) {
  const before = predecessors(run, broadcast);
  return run.nodes.map(({ node }, i) => {
    const real = before.filter(({ origin }) => origin === node).length;
    const says = after[i] ?? 0;
    const text =
      `${showName(broadcast.id)}, broadcast in #${broadcast.n}, has after=${show(after)}. That counts ${says} of ` +
      `${node}'s broadcasts, but ${broadcast.origin} had ${node === broadcast.origin ? 'sent' : 'delivered'} ${real}.`;
    return { node, says, real, text };
  });
}

/** Tells a sender that counts too little from a receiver that does not wait. */
export function earlyDelivery(run: Run): string | undefined {
  if (run.second === undefined) return undefined;
  const { node, n } = run.second;
  const all = broadcastsOf(run);
  const done = new Set<string>();
  for (const [id, when] of deliveriesAt(run, node)) {
    const broadcast = when === n ? all.find((it) => it.id === id) : undefined;
    const missing = broadcast && predecessors(run, broadcast).find((it) => !done.has(it.id));
    if (broadcast === undefined || missing === undefined) {
      done.add(id);
      continue;
    }
    const arrival = arrivalOf(run, node, broadcast);
    const count = arrival && countsOf(run, broadcast, arrival.after).find((it) => it.node === missing.origin);
    if (count === undefined) return undefined;
    if (count.says < count.real) return count.text;
    const had = all.filter((it) => it.origin === missing.origin && done.has(it.id)).length;
    return (
      `The \`after\` of ${showName(id)} counts ${count.says} of ${missing.origin}'s broadcasts, but ${node} ` +
      `delivered it in #${n}, when it had delivered ${had} of them. Check how it counts and compares them.`
    );
  }
  return undefined;
}

/** Follows the oldest broadcast that a waiting process has not delivered, because the later ones may depend on it. */
export function stuckBroadcast(run: Run): string | undefined {
  const node = run.wait?.nodes[0];
  if (node === undefined) return undefined;
  const delivered = deliveriesAt(run, node);
  const broadcast = broadcastsOf(run).find(({ id }) => !delivered.has(id));
  const finding = broadcast && whyUndelivered(run, node, broadcast);
  if (broadcast === undefined || finding === undefined) return undefined;
  const name = showName(broadcast.id);
  return broadcast.id === awaitedId(run) ? finding : `${node} has not delivered the earlier ${name} either. ${finding}`;
}

function whyUndelivered(run: Run, node: NodeId, broadcast: Broadcast): string | undefined {
  const delivered = deliveriesAt(run, node);
  const { id, origin, n } = broadcast;
  const name = showName(id);
  if (origin === node) return `${node} broadcast ${name} in #${n}, but did not deliver it to its own application.`;
  if (!sent(run.handlers, 'broadcast').some(({ to, message }) => to === node && message.id === id))
    return `${origin} was asked to broadcast ${name} in #${n}, but did not send it to ${node}.`;
  const arrival = arrivalOf(run, node, broadcast);
  if (arrival === undefined) return undefined;
  // The origin's own count may include the broadcast itself.
  const counts = countsOf(run, broadcast, arrival.after);
  const excess = counts.find((it) => it.says > it.real + (it.node === origin ? 1 : 0));
  if (excess !== undefined) return excess.text;
  const ready = Math.max(arrival.n, ...predecessors(run, broadcast).map((it) => delivered.get(it.id) ?? 0));
  const timer = waitForTimer(run, node, ready);
  if (timer !== undefined) return `${node} could have delivered ${name} in #${ready}. ${timer}`;
  if (ready === arrival.n)
    return (
      `${name} reached ${node} in #${ready} with after=${show(arrival.after)}, and no broadcast that it depends on ` +
      `was missing. Check the test for delivery, and that ${node} has counted every delivery, its own broadcasts too.`
    );
  return (
    `${name} reached ${node} early, in #${arrival.n}. The last broadcast that it depends on was delivered in ` +
    `#${ready}. Check that ${name} is still kept then, and that its \`after\` is tested again after each delivery.`
  );
}

/** For a process that delivers from a timer. */
function waitForTimer(run: Run, node: NodeId, ready: number): string | undefined {
  const own = run.handlersOf(node);
  const name = own.findLast((it) => it.timer !== undefined && it.outputs.length > 0)?.timer;
  if (name === undefined) return undefined;
  const since = own.filter(({ n }) => n >= ready);
  const [, reset] = since.filter(({ event }) =>
    event.effects.some((it) => it.kind === 'set-timer' && it.name === name),
  );
  if (reset !== undefined && since.every(({ n, timer }) => n === ready || timer !== name))
    return `It delivers from the timer ${showValue(name)}, and setting that again, as in #${reset.n}, puts it off.`;
  const isSet = run.wait?.timers.some((it) => it.node === node && it.name === name);
  return isSet ? `It leaves deliveries to the timer ${showValue(name)}. Deliver all you can at once.` : undefined;
}

/** Whether `after` is too large for a process, one of whose broadcasts the sender was holding back. */
export function countsArrivals(run: Run): boolean {
  const { second, nodes } = run;
  const message = second?.sends[0]?.message;
  const sender = run.viewOf(second?.node);
  if (message?.type !== 'broadcast' || sender === undefined) return false;
  return nodes.some(({ node }, i) => {
    const arrived = sender.received.filter((it) => it.from === node && it.message.type === 'broadcast').length;
    const delivered = sender.outputs.filter(({ value }) => value.type === 'deliver' && value.origin === node).length;
    return arrived > delivered && (message.after[i] ?? 0) > delivered;
  });
}
