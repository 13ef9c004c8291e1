/** What the likely causes of all parts ask of a failing run. A function that returns a sentence is a finding. */
import { type FailingRun, type LikelyCause, type NodeId, type RanHandler, typed } from '#course';
import type { Message, MessageOf, Position } from '../../messages.ts';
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
/** Whether a crash kept some of the handler's effects from happening. */
export const isCutShort = ({ event }: Ran): boolean => (event.cut?.lost ?? 0) > 0;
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

export const isAmong = (handlers: readonly Ran[], handler: Ran | undefined): boolean =>
  handlers.some(({ n }) => n === handler?.n);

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

const restartsAfter = ({ handlers }: Run, handler: Ran | undefined): Ran[] =>
  at(handlers, handler?.node).filter((it) => handler && isBoot(it) && it.n > handler.n);

/** For something that the status shows, and that was gone after the last restart. `what`: "its role". */
export function forgotten(run: Run, handler: Ran | undefined, what: string): Finding {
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
function notRestored(run: Run, handler: Ran | undefined, what: string): Finding {
  const restart = restartsAfter(run, handler).at(-1);
  if (!handler || !restart) return undefined;
  const { node, n, writes } = handler;
  if (writes.some(({ lazy }) => lazy)) return `${node} wrote lazily in #${n}, and a crash can undo a lazy write.`;
  if (isCutShort(handler) && writes.length === 0)
    return `${node} crashed in the middle of #${n}. It must store ${what} before it sends anything that depends on it.`;
  if (writes.length === 0) return `${node} stored nothing in #${n}, and restarted in #${restart.n}.`;
  return (
    `${node} restarted in #${restart.n}. Check that what it stored in #${n} includes ${what}, and that it reads ` +
    'that back correctly.'
  );
}

/** The handler of fact ①. If ① is a crash, it is the handler that the crash interrupted, unless that is in doubt. */
export function firstOrInterrupted({ handlers, first, second }: Run): Ran | undefined {
  const interrupted = at(handlers, second?.node).filter(({ event, sends }) => event.cut && sends.length > 0);
  return first ?? (interrupted.length === 1 ? interrupted[0] : undefined);
}

export function secondVote(run: Run): Finding {
  const [node] = run.because.split(' ');
  const epoch = numberAfter('in epoch', run);
  const votes = sent(at(run.handlers, node), 'vote', 'askVote').filter(({ message }) => message.epoch === epoch);
  const second = votes.at(-1);
  if (!second) return undefined;
  const candidateOf = ({ message, to }: typeof second) => (message.type === 'vote' ? to : node);
  const others = votes.filter((it) => candidateOf(it) !== candidateOf(second));
  // If it gave the first vote again in its last boot, no restart is to blame.
  const first = others.find(({ boot }) => boot === second.boot) ?? others[0];
  if (!first) return undefined;
  if (first.boot !== second.boot) {
    // A refusal in that epoch suggests that it did remember.
    const hasRefused = received(bootUpTo(run, second), 'askVote', 'askFailover').some(
      (it) => it.message.epoch === epoch && it.from !== candidateOf(first) && !isAmong(votes, it),
    );
    return hasRefused ? undefined : notRestored(run, first, 'its vote');
  }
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
  const forElection = votes.filter(({ n, message }) => message.epoch === epoch && n > first.n);
  const voters = lastOfEach(forElection).map(({ from }) => from);
  const stray = votes.findLast(({ from }) => !voters.includes(from));
  const repeated = forElection.find((it) => forElection.some(({ n, from }) => from === it.from && n < it.n));
  const check = 'Check how many votes it needs, and that it counts only those of this election, each voter once.';
  if (stray) {
    const flaw = stray.message.epoch === epoch ? 'arrived before it stood' : `was for epoch ${stray.message.epoch}`;
    return `${second.node} also had a vote from ${stray.from}, in #${stray.n}, but that one ${flaw}. ${check}`;
  }
  if (repeated) return `The vote from ${repeated.from} arrived again in #${repeated.n}. ${check}`;
  return `No other vote had reached ${second.node} in this boot. Check how many votes it needs, and how it counts.`;
}

/** The last election of these candidates that has had time for its votes. `split` is set if a rival stood with it. */
export function lastElection(run: Run, candidates: readonly NodeId[]) {
  const end = run.handlers.at(-1);
  const period = viewOf(run, candidates[0])?.options.period ?? 0;
  const requests = sent(run.handlers, 'askVote', 'askFailover');
  const last = sent(lately(run), 'askVote', 'askFailover').findLast(
    (it) => candidates.includes(it.node) && end && msBetween(it, end) > period,
  );
  if (!last) return undefined;
  const { node } = last;
  const { epoch } = last.message;
  // A candidate may repeat its request, but it stood with the first one.
  const inEpoch = requests.filter(({ message }) => message.epoch === epoch);
  const start = inEpoch.find((it) => it.node === node) ?? last;
  const rival = inEpoch.find((it) => it.node !== node);
  const gap = rival ? Math.abs(msBetween(start, rival)) : Infinity;
  const split =
    rival && gap <= period / 10
      ? `${node} (#${start.n}) and ${rival.node} (#${rival.n}) both stood in epoch ${epoch}, ${gap} ms apart. ` +
        'If that keeps happening, check that something breaks the tie before every attempt, such as a random wait.'
      : undefined;
  const votes = received(at(run.handlers, node), 'vote').filter(({ message }) => message.epoch === epoch);
  return { node, n: start.n, epoch, voters: lastOfEach(votes).map(({ from }) => from), split };
}

/** The handler of the last `get` or `set`, if it replied with this error. */
export function refusal({ handlers }: Run, code: string): Ran | undefined {
  const command = handlers.findLast(({ request }) => request?.type === 'set' || request?.type === 'get');
  return command?.outputs.some((it) => it?.type === 'error' && it.code === code) ? command : undefined;
}
