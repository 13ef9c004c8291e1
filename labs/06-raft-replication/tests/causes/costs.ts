/** Why replication takes too many round trips, messages or bytes. */

import { type NodeId, sent } from '#course';
import { endOf, type Handler, inHandler, isRefusal, type Run, triggerOf } from './run.ts';

export const slowSearch = inHandler((handler, run) => {
  const { node, from } = handler;
  const refusals = run.bootUpTo(handler).flatMap(({ n, message, sends }) => {
    const reply = sends.find((it) => isRefusal(it.message))?.message;
    const isPair = message?.type === 'appendEntries' && reply?.type === 'appendReply';
    return isPair ? { n, index: message.prevLogIndex, hint: reply.conflictIndex } : [];
  });
  const most = (kind: typeof refusals) => (2 * kind.length > refusals.length ? kind[0] : undefined);
  const bare = most(refusals.filter(({ hint }) => hint === undefined));
  if (bare) return `Most refusals by ${node} have no conflictIndex, starting with #${bare.n}.`;
  const timid = most(refusals.filter(({ index, hint }) => hint === index));
  if (timid) return `Most hints from ${node} go back by only one entry, starting with #${timid.n}.`;
  const unused = most(refusals.filter(({ hint = Infinity }, i) => hint <= (refusals[i + 1]?.index ?? 0)));
  return unused && `In #${unused.n}, ${node} hints at index ${unused.hint}, but ${from} does not go back that far.`;
});

/** "3 on a reply from s2, 1 on a command" */
function byTrigger(sending: readonly Handler[]): string {
  const triggers = sending.map(triggerOf);
  return [...new Set(triggers)].map((it) => `${triggers.filter((other) => other === it).length} on ${it}`).join(', ');
}

const requestsTo = (run: Run, last: Handler, follower: NodeId) =>
  sent(run.bootUpTo(last), 'appendEntries').filter(({ to }) => to === follower);

export const manyRequests = inHandler((handler, run, { to }: { to: NodeId }) => {
  const requests = requestsTo(run, handler, to);
  const empty = requests.filter(({ message }) => message.entries.length === 0).length;
  const triggers = byTrigger(requests.map(({ by }) => by));
  return `Of these requests, ${handler.node} sends ${triggers}. There are no entries in ${empty} of them.`;
});

export const manyCopies = inHandler((handler, run, { to }: { to: NodeId }) => {
  const copies = new Map<number, Handler[]>();
  for (const { by, message } of requestsTo(run, handler, to))
    for (let index = message.prevLogIndex + 1; index <= endOf(message); index++)
      copies.set(index, [...(copies.get(index) ?? []), by]);
  const [index, senders = []] = [...copies].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  if (senders.length < 2) return undefined;
  const isResent = senders.slice(1).some(({ timer }) => timer !== undefined);
  return (
    `${handler.node} sends ${senders.length} copies of index ${index}, starting in #${senders[0]?.n}: ` +
    `${byTrigger(senders)}. ` +
    'Only a heartbeat needs to repeat entries that are in flight.' +
    (isResent ? ' If the heartbeat adds newer ones, each of the two replies can start another batch.' : '')
  );
});
