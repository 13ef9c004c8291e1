/** Parts B and D: what a failing run shows about proposers that get nowhere, or are slow. */
import { type NodeId, occasionOf, received, sentIn } from '#course';
import { isProposer } from '../protocol.ts';
import {
  type Handler,
  lateTimer,
  lengthOf,
  majorityAt,
  optionsIn,
  type Run,
  recipients,
  shareOf,
  timerBehind,
} from './run.ts';

const isTask = ({ request, message }: Handler): boolean => request?.type === 'propose' || message?.type === 'query';
const asksAcceptors = (handler: Handler): boolean => Boolean(sentIn(handler, 'prepare') ?? sentIn(handler, 'accept'));

/** The proposer that the run waits for, or else the last one that is up and got something to do. */
export function awaitedProposer(run: Run): NodeId | undefined {
  const { handlers, nodes, wait } = run;
  if (wait === undefined) return undefined;
  const up = nodes.flatMap(({ node, isUp }) => (isUp && isProposer(node) ? run.lastBoot(node) : []));
  const busy = new Set(up.filter(isTask));
  const last = handlers.findLast((it) => busy.has(it) && it.request) ?? handlers.findLast((it) => busy.has(it));
  return wait.nodes.find(isProposer) ?? last?.node;
}

/** The handlers in which a proposer first prepares a number. */
const startsIn = (own: readonly Handler[]): Handler[] =>
  own.filter((it) => sentIn(it, 'prepare')).filter((it, i, all) => numberOf(it) !== numberOf(all[i - 1]));

const numberOf = (handler: Handler | undefined): number | undefined => sentIn(handler, 'prepare')?.n;

/** Examines the proposer's last attempt that had its full time. */
export function stuckProposer(run: Run): string | undefined {
  const node = awaitedProposer(run);
  const own = run.lastBoot(node);
  const starts = startsIn(own);
  const task = own.find(isTask);
  const isDone = own.some((it) => sentIn(it, 'learned')) || majorityAt(run, received(own, 'accepted'));
  if (task === undefined || isDone) return undefined;
  const last = own.findLast(asksAcceptors);
  if (last === undefined) return undefined;
  const hasStopped = !run.wait?.timers.some((it) => it.node === node);
  const [start, next] = starts.slice(hasStopped ? -1 : -2);
  if (start === undefined) return undefined;
  const attempt = own.filter(({ n }) => n >= start.n && n < (next?.n ?? Infinity));
  const hasFailed = attempt.some((it) => sentIn(it, 'accept')) || answersIn(attempt, 'refused').length > 0;
  if (!hasFailed && majorityAt(run, answersIn(attempt, 'promise'))) return unusedMajority(run, attempt, own);
  return hasStopped ? lateTimer(run, last, Infinity) : failedPhase1(run, attempt, next, last);
}

/** The answers of this type for the number with which these handlers begin. */
const answersIn = <T extends 'promise' | 'refused'>(attempt: readonly Handler[], type: T) =>
  received(attempt, type).filter(
    (it: Handler) => it.message && 'n' in it.message && it.message.n === numberOf(attempt[0]),
  );

function unusedMajority(run: Run, attempt: readonly Handler[], own: readonly Handler[]): string | undefined {
  const promises = answersIn(attempt, 'promise');
  const complete = majorityAt(run, promises);
  if (complete === undefined) return undefined;
  const proposed = own.find(({ request }) => request?.type === 'propose');
  const source = proposed ?? promises.find(({ message }) => message.accepted !== null);
  if (source === undefined || source.n > (attempt.at(-1)?.n ?? 0)) return undefined;
  const { node, message } = complete;
  const hasNoticed = attempt.some(({ n, after }) => n >= complete.n && after?.phase === 'ready');
  const advice = hasNoticed
    ? `It has a value to propose, from #${source.n}.`
    : 'Check the condition for starting phase 2.';
  return (
    `${node} gets promises for ${message.n} from ${shareOf(run, promises)}, and has a majority in #${complete.n}, ` +
    `but sends no accept with that number. ${advice}`
  );
}

function failedPhase1(run: Run, attempt: readonly Handler[], next: Handler | undefined, last: Handler) {
  const [start] = attempt;
  if (start === undefined || majorityAt(run, answersIn(attempt, 'promise'))) return undefined;
  const { node } = start;
  const { acceptors, delay } = optionsIn(run);
  const refusal = answersIn(attempt, 'refused').find(({ n }) => n < last.n);
  const latest = numberOf(last);
  if (refusal !== undefined && latest !== undefined && latest <= refusal.message.promised)
    return (
      `In #${refusal.n}, ${node} hears that ${refusal.from} has promised ${refusal.message.promised}, but in ` +
      `#${last.n} it prepares only ${latest}, which ${refusal.from} cannot promise. Check how the next number is ` +
      'computed.'
    );
  if (refusal !== undefined || next === undefined) return undefined;
  if (next.event.at - start.event.at < 2000 * delay)
    return (
      `${node} prepares in #${start.n}, and starts again ${occasionOf(next)}. The promises may take ` +
      `${lengthOf(run, 2 * delay)} to arrive, and it does not wait that long.`
    );
  const asked = recipients(attempt, 'prepare');
  if (acceptors.every((it) => asked.includes(it))) return undefined;
  return (
    `In the attempt that starts in #${start.n}, ${node} sends prepares only to ${asked.join(', ')}. ` +
    'Ask every acceptor.'
  );
}

/** `limit`: how long the proposer may stay silent, in Δ. */
export function lateAttempt(run: Run, limit: number): string | undefined {
  const { first } = run;
  const node = awaitedProposer(run);
  const own = run.lastBoot(node);
  const last = own.findLast(
    (it) => asksAcceptors(it) || (it.message?.type === 'refused' && it.message.n === it.before?.n),
  );
  const since = first !== undefined && first.node === node ? first : last;
  if (since === undefined || !own.some(asksAcceptors)) return undefined;
  return lateTimer(run, since, limit);
}

/** How many of the latest attempts show how the proposers retry. */
const RECENT = 12;

export function endlessDuel(run: Run): string | undefined {
  const boots = optionsIn(run).proposers.map((node) => run.lastBoot(node));
  if (boots.some((own) => majorityAt(run, received(own, 'accepted')))) return undefined;
  const starts = boots.flatMap((own) => startsIn(own).slice(1));
  const recent = starts.sort((a, b) => a.n - b.n).slice(-RECENT);
  const contenders = new Set(recent.map(({ node }) => node));
  if (recent.length < RECENT || contenders.size < 2) return undefined;
  const advice = 'Wait for a random time, from a range that grows with each failure.';
  const hasty = recent.filter(({ timer }) => timer === undefined);
  const example = hasty.at(-1);
  if (example !== undefined && hasty.length >= RECENT / 2) {
    const start = `${example.node} starts its next attempt ${occasionOf(example)}, and not from a timer.`;
    return `${start} ${isTask(example) ? 'That must not cut short an attempt, or the pause after one.' : advice}`;
  }
  const timers = recent.flatMap((it) => timerBehind(run, it) ?? []);
  // A proposer that counts ticks waits for longer than its timer runs.
  if (timers.some(({ setIn }) => setIn.timer !== undefined && !asksAcceptors(setIn))) return undefined;
  const { ms, setIn } = timers.reduce((a, b) => (b.ms >= a.ms ? b : a));
  const lengths = [...new Set(timers.map((it) => lengthOf(run, it.ms)))];
  const share = timers.length === RECENT ? 'Each' : timers.length;
  const verb = share === 'Each' || share === 1 ? 'starts' : 'start';
  const start = `${share} of the last ${RECENT} retries ${verb} after a timer of`;
  const such = `such as the one set in #${setIn.n}`;
  // A fixed timeout may have one length for each phase.
  if (lengths.length <= 2) return `${start} ${lengths.join(' or ')}, ${such}. ${advice}`;
  if (ms >= 4 * optionsIn(run).delay) return undefined;
  const reason = 'An attempt may take 4 Δ, so the pauses must grow longer than that.';
  return `${start} at most ${lengthOf(run, ms, Math.ceil)}, ${such}. ${reason}`;
}

/** Why a proposer that was told to lead could not send its accepts when the value arrived. */
export function notReady(run: Run): string | undefined {
  const own = run.lastBoot(awaitedProposer(run));
  const proposed = own.find(({ request }) => request?.type === 'propose');
  if (proposed === undefined) return undefined;
  const { node } = proposed;
  const earlier = own.filter(({ n }) => n < proposed.n);
  const start = startsIn(earlier).at(-1);
  if (start === undefined) return undefined;
  const attempt = earlier.filter(({ n }) => n >= start.n);
  const complete = majorityAt(run, answersIn(attempt, 'promise'));
  if (complete !== undefined && sentIn(proposed, 'prepare'))
    return (
      `${node} has a majority of promises in #${complete.n}, ` +
      `but starts phase 1 again when the value arrives in #${proposed.n}.`
    );
  const asked = recipients([start], 'prepare');
  if (asked.length < optionsIn(run).acceptors.length)
    return (
      `In #${start.n}, ${node} sends its prepare only to ${asked.join(', ')}. Send it to all acceptors at once, so ` +
      'that phase 1 takes a single round trip.'
    );
  return undefined;
}
