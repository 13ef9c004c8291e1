/** What a failing run shows about a server's timers. Their names are the program's own, so they go by what they do. */
import { listOf, millis, type NodeId, occasionOf, sentIn, showMs } from '#course';
import { isFromLeader, isJudged } from '../protocol.ts';
import { DRIFT } from '../rules/handlers.ts';
import type { Handler, Run } from './run.ts';

interface Timer<H = Handler> {
  readonly ms: number;
  readonly setIn: H;
}

/** By name: the timers that are set after these handlers of one boot. */
export function timersAfter<H extends Pick<Handler, 'timer' | 'event'>>(handlers: readonly H[]): Map<string, Timer<H>> {
  const timers = new Map<string, Timer<H>>();
  for (const handler of handlers) {
    if (handler.timer !== undefined) timers.delete(handler.timer);
    for (const effect of handler.event.effects) {
      if (effect.kind === 'set-timer') timers.set(effect.name, { ms: effect.ms, setIn: handler });
      if (effect.kind === 'cancel-timer') timers.delete(effect.name);
    }
  }
  return timers;
}

/** The timer whose firing ran this handler, if one did. */
const timerBehind = (run: Run, handler: Handler): Timer | undefined =>
  handler.timer === undefined ? undefined : timersAfter(run.bootUpTo(handler).slice(0, -1)).get(handler.timer);

const describeTimer = (name: string, { ms, setIn }: Timer): string =>
  `In #${setIn.n}, ${setIn.node} sets its timer \`${name}\` for ${showMs(millis(ms))}`;

export const timesOut = (handler: Handler): boolean =>
  handler.timer !== undefined && (handler.before?.term !== handler.after?.term || Boolean(sentIn(handler, 'preVote')));

const beats = ({ sends }: Handler): boolean => sends.some(({ message }) => isFromLeader(message));

const onlyTimerOf = (handler: Handler | undefined): string | undefined => {
  const [name, ...others] = timersAfter(handler === undefined ? [] : [handler]).keys();
  return others.length === 0 ? name : undefined;
};

/** The name of a server's election timer. Undefined if the run does not show it, or the server counts ticks. */
function electionTimerOf(run: Run, node: NodeId): string | undefined {
  const own = run.handlersOf(node);
  const name = own.findLast(timesOut)?.timer ?? onlyTimerOf(own[0]);
  const { heartbeatInterval = 0 } = run.viewOf(node)?.options ?? {};
  const isTick = (it: Handler) =>
    it.timer === name && !timesOut(it) && (timerBehind(run, it)?.ms ?? 0) <= heartbeatInterval;
  return own.some(isTick) ? undefined : name;
}

/** Why this timer did not make a server act within `limit` ms of a handler. */
function lateTimer(run: Run, since: Handler, name: string | undefined, limit: number): string | undefined {
  const { node, boot, event } = since;
  const deadline = event.at + 1000 * limit * (1 + 2 * DRIFT);
  const own = run.handlers.filter((it) => it.node === node && it.boot === boot && it.event.at <= deadline);
  const later = own.filter(({ n }) => n > since.n);
  const timers = timersAfter(own);
  if (later.some(({ timer }) => timer !== undefined && timer === name)) return undefined;
  if (name === undefined)
    return timers.size > 0 ? undefined : `After #${(own.at(-1) ?? since).n}, ${node} has no timer set.`;
  const timer = timers.get(name);
  if (timer === undefined) {
    const cancelled = later.findLast(({ event }) =>
      event.effects.some((it) => it.kind === 'cancel-timer' && it.name === name),
    );
    const once = since.timer === name && !cancelled ? ' A timer fires only once, so set it again.' : '';
    return `After #${(cancelled ?? since).n}, ${node} has no timer \`${name}\` set.${once}`;
  }
  if (timer.ms > limit) return `${describeTimer(name, timer)}, but its options allow at most ${limit} ms.`;
  if (timer.setIn.n <= since.n) return undefined;
  if (!timersAfter(own.filter(({ n }) => n < timer.setIn.n)).has(name))
    return `${node} sets its timer \`${name}\` only ${occasionOf(timer.setIn)}.`;
  return `${node} resets its timer \`${name}\` ${occasionOf(timer.setIn)}. That event must leave the timer running.`;
}

export function lateElection(run: Run): string | undefined {
  const { first, wait } = run;
  const [node] = wait?.nodes ?? [];
  const since = first?.node === node ? first : run.handlersOf(node).at(-1);
  const options = run.viewOf(node)?.options;
  return since && options && lateTimer(run, since, electionTimerOf(run, since.node), options.electionTimeoutMax);
}

export function earlyElection(run: Run): string | undefined {
  const { first, second } = run;
  if (first === undefined || second === undefined) return undefined;
  const { node, timer: name } = second;
  const timer = timerBehind(run, second);
  if (name === undefined || timer === undefined)
    return `${node} starts the election ${occasionOf(second)}, not on a timeout.`;
  if (name !== electionTimerOf(run, node)) return undefined;
  if (timer.setIn.n < first.n) {
    const stale = `${node} does not reset its timer \`${name}\` in #${first.n}, so it runs on from #${timer.setIn.n}.`;
    const { message, after } = first;
    const isIgnored = message !== undefined && after !== null && after.term < message.term;
    return isIgnored ? `${stale} It does not adopt the newer term of that ${message.type} either.` : stale;
  }
  const advice = timer.setIn === first ? ' Draw the timeout from the range in this.options.' : '';
  return `${describeTimer(name, timer)}.${advice}`;
}

export const lateHeartbeat =
  (limit: 'heartbeatInterval' | 'electionTimeoutMin') =>
  (run: Run): string | undefined => {
    const { first, violation } = run;
    const options = first && run.viewOf(first.node)?.options;
    if (first === undefined || options === undefined) return undefined;
    const { node } = first;
    const receivers = violation.absent?.to;
    const isLeftOut = ({ sends }: Handler) =>
      receivers !== undefined && !sends.some(({ to }) => receivers.includes(to));
    const rounds = run.handlersOf(node).filter((it) => it.timer !== undefined && beats(it) && !timesOut(it));
    const partial = rounds.find((it) => it.n > first.n && isLeftOut(it));
    if (partial !== undefined) return `In #${partial.n}, ${node} sends heartbeats, but only to other servers.`;
    return lateTimer(run, first, rounds.at(-1)?.timer, options[limit]);
  };

export function hastyRequests(run: Run): string | undefined {
  const { first, second } = run;
  if (first === undefined || second === undefined) return undefined;
  const { node, timer: name } = second;
  const timer = timerBehind(run, second);
  if (first === second)
    return `${node} sends them all at once ${occasionOf(second)}. One request for each peer is enough.`;
  if (name === undefined || timer === undefined) return `${node} sends the last of them ${occasionOf(second)}.`;
  return `${describeTimer(name, timer)}, and it sends the last of them when that fires.`;
}

export function needlessResignation({ second }: Run): string | undefined {
  if (second?.timer === undefined) return undefined;
  const does = `${second.node} gives up its role ${occasionOf(second)}.`;
  return timesOut(second)
    ? `${does} A leader has no election timeout, so cancel or ignore that timer.`
    : `${does} If that is the quorum check, see whether it counts every reply, and the leader itself.`;
}

/** Why servers that are up elect no leader, or none that lasts. */
export function noLeader(run: Run): string | undefined {
  const { wait } = run;
  const up = wait?.nodes.filter(isJudged) ?? [];
  const idle = up.filter((node) => !wait?.timers.some((it) => it.node === node));
  if (idle.length > 0) return `At the end, no timer is set at ${listOf(idle)}.`;
  const latest = up.flatMap((node) => {
    const name = electionTimerOf(run, node);
    const last = run.handlersOf(node).findLast(timesOut);
    const timer = last && timerBehind(run, last);
    const options = run.viewOf(node)?.options;
    // A server that keeps a deadline sets its timer again for just the time that is left.
    const isRemainder = timer !== undefined && timer.setIn.timer === name && !timesOut(timer.setIn);
    return name !== undefined && timer && options && !isRemainder ? { name, timer, ...options } : [];
  });
  const outside = latest.find(
    ({ timer, ...it }) => timer.ms < it.electionTimeoutMin || timer.ms > it.electionTimeoutMax,
  );
  if (outside !== undefined) {
    const { name, timer, electionTimeoutMin: min, electionTimeoutMax: max } = outside;
    return `${describeTimer(name, timer)}, but its options say ${min} to ${max} ms.`;
  }
  const [one, other] = latest;
  if (one === undefined || other === undefined || latest.some(({ timer }) => timer.ms !== one.timer.ms))
    return undefined;
  if (one.electionTimeoutMin === one.electionTimeoutMax) return undefined;
  const { node, n } = other.timer.setIn;
  return `${describeTimer(one.name, one.timer)}, and so does ${node} in #${n}. Check that each timeout is random.`;
}

/** Why a server with a live leader listened to a candidate. */
export function lostLoyalty(run: Run): string | undefined {
  const { first, second } = run;
  const { node, message, before } = second ?? {};
  if (message === undefined || !before) return undefined;
  if (before.role === 'leader')
    return `The check for a live leader must also hold on the leader itself, for ${message.type} too.`;
  const forgot = run.betweenFacts().find((it) => it !== second && it.after?.leader === null);
  if (forgot !== undefined && forgot !== first) return `${node} forgets its leader ${occasionOf(forgot)}.`;
  return (
    `Check that ${node} tests for a live leader on ${message.type}, before it compares the terms, and that the ` +
    `heartbeat in #${first?.n} starts the period anew.`
  );
}
