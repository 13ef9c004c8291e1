/** What the likely causes of all parts ask of a failing run. A function that returns a sentence is a finding. */
import { type FailingRun, type LikelyCause, type NodeId, type RanHandler, typed } from '#course';
import type { Message, MessageOf, Position } from '../../../messages.ts';
import type { RedisTypes } from '../protocol.ts';

export type Run = FailingRun<RedisTypes>;
export type Ran = RanHandler<RedisTypes>;
export type Finding = string | undefined;

const { cause } = typed<RedisTypes>();

/** A cause of the violations that contain one of these phrases. */
export const saying = (
  phrases: string | readonly string[],
  text: string | ((run: Run) => Finding),
  condition?: (run: Run) => boolean,
): LikelyCause => cause({ saying: [phrases].flat(), text, ...(condition && { if: condition }) });

export const isBoot = (handler: Ran | undefined): boolean => handler?.event.cause.kind === 'start';
export const isPromotion = (it: Ran): boolean => !isBoot(it) && it.before?.master !== null && it.after?.master === null;
export const msBetween = (earlier: Ran, later: Ran): number => Math.round((later.event.at - earlier.event.at) / 1000);

export const positionOf = (status: Ran['after'] | undefined): Position => ({
  replId: status?.replId ?? null,
  offset: status?.offset ?? 0,
});

export const viewOf = ({ nodes }: Run, node: NodeId | null | undefined) => nodes.find((it) => it.node === node);
export const at = (handlers: readonly Ran[], node: NodeId | null | undefined): Ran[] =>
  handlers.filter((it) => it.node === node);

/** The handlers of the same node and boot, up to and including this one. */
export const bootUpTo = ({ handlers }: Run, { node, boot, n }: Ran): Ran[] =>
  handlers.filter((it) => it.node === node && it.boot === boot && it.n <= n);

/** The last third of a wait that never ended. By then a run that is stuck only repeats itself. */
export function lately({ handlers, events, wait }: Run): Ran[] {
  const start = events.find(({ n }) => n === wait?.since)?.at ?? 0;
  const end = events.at(-1)?.at ?? 0;
  return handlers.filter(({ event }) => event.at > end - (end - start) / 3);
}

/** Each message of these types that the handlers sent, together with its handler. */
export const sent = <Type extends Message['type']>(handlers: readonly Ran[], ...types: Type[]) =>
  handlers.flatMap((handler) =>
    handler.sends.flatMap(({ to, message }) => (isOf(message, types) ? { ...handler, to, message } : [])),
  );

/** The handlers that received a message of these types. */
export const received = <Type extends Message['type']>(handlers: readonly Ran[], ...types: Type[]) =>
  handlers.flatMap(({ from = '', message, ...handler }) => (isOf(message, types) ? { ...handler, from, message } : []));

const isOf = <Type extends Message['type']>(message: Message | undefined, types: Type[]): message is MessageOf<Type> =>
  types.some((type) => type === message?.type);

export const lastOfEach = <It extends { readonly from: NodeId }>(handlers: readonly It[]): It[] => [
  ...new Map(handlers.map((it) => [it.from, it])).values(),
];

/** Ends a sentence such as "b has sent no psync …". */
export const since = (last: Ran | undefined): string => (last ? `since #${last.n}` : 'in the whole run');

export const numberAfter = (word: string, { because }: Run): number =>
  Number(new RegExp(`${word} (\\d+)`).exec(because)?.[1]);

export function noTimer({ wait }: Run): Finding {
  const node = wait?.nodes[0];
  if (!wait || wait.timers.some((it) => it.node === node)) return undefined;
  return `${node} has no timer set, so nothing makes it send the next one.`;
}

/** Why a restart may have undone what this handler did. `what`: "its vote". */
export function forgotten({ handlers }: Run, handler: Ran | undefined, what: string): Finding {
  const restart = at(handlers, handler?.node).find((it) => handler && it.boot > handler.boot);
  if (!handler || !restart) return undefined;
  const { node, n, writes, event } = handler;
  if (writes.some(({ lazy }) => lazy)) return `${node} wrote lazily in #${n}, and a crash can undo a lazy write.`;
  const fault = event.cut ? `crashed in the middle of #${n}` : `restarted in #${restart.n}`;
  if (writes.length > 0)
    return (
      `${node} ${fault}. Check that what it ${event.cut ? 'had stored by then' : `stored in #${n}`} includes ` +
      `${what}, and that it reads that back correctly.`
    );
  return event.cut
    ? `${node} ${fault}, before any write. It must store ${what} before it sends anything that depends on it.`
    : `${node} stored nothing in #${n}, and ${fault}.`;
}

/** The handler of fact ①, or the one that a crash interrupted if ① is that crash. */
export const firstOrInterrupted = ({ handlers, first, second }: Run): Ran | undefined =>
  first ?? at(handlers, second?.node).findLast(({ event }) => event.cut);

export function secondVote(run: Run): Finding {
  const [node] = run.because.split(' ');
  const epoch = numberAfter('in epoch', run);
  const votes = sent(at(run.handlers, node), 'vote', 'askVote').filter(({ message }) => message.epoch === epoch);
  const [first, second] = [votes[0], votes.at(-1)];
  if (!first || !second) return undefined;
  if (first.boot !== second.boot) return forgotten(run, first, 'its vote');
  return first.message.type !== second.message.type
    ? `An askVote is also the sender's vote for itself, so ${node} cannot both stand and vote in one epoch.`
    : `${node} did not restart between #${first.n} and #${second.n}, so look at how it compares the epoch of a ` +
        'request with that of its last vote.';
}

/** For a candidate that acts without enough votes. `first` is the handler in which it stood. */
export function miscounted(run: Run): Finding {
  const { first, second } = run;
  if (!first || !second) return undefined;
  const epoch = numberAfter('in epoch', run);
  const votes = received(bootUpTo(run, second), 'vote');
  const valid = lastOfEach(votes.filter(({ n, message }) => message.epoch === epoch && n > first.n));
  const stray = votes.findLast(
    (it) => !valid.some(({ n, from }) => n === it.n || (from === it.from && it.message.epoch !== epoch)),
  );
  if (!stray) return `${second.node} received no other vote. Check its threshold, and how it counts itself.`;
  const { n, from, message } = stray;
  let flaw = `was for epoch ${message.epoch}`;
  if (message.epoch === epoch) flaw = n > first.n ? 'arrived again later' : 'arrived before it stood';
  return `The vote from ${from} in #${n} ${flaw}. Either ${second.node} counts such votes, or it needs too few.`;
}

/** The last of these requests for votes that has had time to be answered, with its voters and its rival, if any. */
export function lastElection(run: Run, candidates: readonly NodeId[]) {
  const end = run.handlers.at(-1);
  const requests = sent(lately(run), 'askVote', 'askFailover');
  const request = requests.findLast(
    (it) => candidates.includes(it.node) && end && msBetween(it, end) > (viewOf(run, it.node)?.options.period ?? 0),
  );
  if (!request) return undefined;
  const { node, n, message } = request;
  const votes = received(at(run.handlers, node), 'vote').filter((it) => it.message.epoch === message.epoch);
  const rival = requests.find((it) => it.node !== node && it.message.epoch === message.epoch);
  const split =
    rival &&
    `${node} (#${n}) and ${rival.node} (#${rival.n}) both stood in epoch ${message.epoch}, ` +
      `${Math.abs(msBetween(request, rival))} ms apart. Candidates must break the tie before every attempt, for ` +
      'example with a random wait.';
  return { node, n, epoch: message.epoch, voters: lastOfEach(votes).map(({ from }) => from), split };
}

/** Whether a node that had received these messages refused the last command with this code. */
export const refusedDespite =
  (code: string, ...types: Message['type'][]) =>
  (run: Run): boolean => {
    const command = run.handlers.findLast(({ request }) => request?.type === 'set' || request?.type === 'get');
    if (!command?.outputs.some((it) => it?.type === 'error' && it.code === code)) return false;
    return received(bootUpTo(run, command), ...types).length > 0;
  };
