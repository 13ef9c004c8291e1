/** The election timer: what must reset it, what must not, and how long it runs (§5.2). */
import { Violation } from '#course';
import { isAlone, isVoter } from './configurations.ts';
import {
  beginsTerm,
  configurationIn,
  elapsed,
  grantsVote,
  type Handler,
  handlerRule,
  hearsLeader,
  isOverdue,
  isWithin,
  sentIn,
} from './handler-rule.ts';

/** The last handler that reset the timer, and what the server did there. */
const reset = (handler: Handler, did: string) => ({ handler, did });

/** Why Figure 2 resets the timer in this handler, if it does. */
function reasonToReset(handler: Handler): string | undefined {
  if (hearsLeader(handler)) return 'heard from its leader';
  if (grantsVote(handler)) return 'granted a vote';
  if (sentIn(handler, 'preVote')) return 'asked for pre-votes';
  return beginsTerm(handler) ? 'started an election' : undefined;
}

/** After a pre-vote, the new term follows from the answers and not from the timer. */
const timesOut = (handler: Handler): boolean =>
  beginsTerm(handler) ? handler.before.role !== 'preCandidate' : sentIn(handler, 'preVote') !== undefined;

export const noEarlyElection = handlerRule({
  id: 'no-early-election',
  class: 'convention',
  rule:
    'After it boots, accepts a heartbeat, grants a vote or starts an election, a server waits at least ' +
    'electionTimeoutMin.',
  source: 'Raft §5.2, Figure 2: followers',
  cause: 'One of these four events does not reset the election timer, or the timeout does not come from this.options.',
  lecture: 'timeouts',
  goal: 'a server times out after it has heard from a leader',
  memory: (boot) => reset(boot, 'booted'),
  judge(handler, server) {
    const { node, message, before, after, ref } = handler;
    const { handler: since, did } = server.memory;
    const reason = reasonToReset(handler);
    const votesAgain = message?.type === 'requestVote' && before.term === after.term && before.votedFor !== null;
    if (reason !== undefined && !votesAgain) server.memory = reset(handler, reason);
    if (!timesOut(handler) || message?.type === 'timeoutNow') return false;
    if (isAlone(configurationIn(before, server), node)) return false;
    const { electionTimeoutMin } = server.options;
    if (!isWithin(electionTimeoutMin, since, handler, server)) return server.contact !== null;
    const because =
      `${node} times out ${elapsed(since, handler)} after it ${did}. ` +
      `Its shortest timeout is ${electionTimeoutMin} ms.`;
    return new Violation(because, since.ref, ref);
  },
});

/** Resets that Figure 2 does not require, but that do no harm. */
function excuseToReset(handler: Handler): string | undefined {
  const { before, after, message } = handler;
  if (before.role === 'leader') return 'was leader';
  if (before.role !== after.role && message !== null) return `became ${after.role}`;
  return after.term > before.term && message?.type !== 'requestVote' ? 'saw a newer term' : undefined;
}

export const noLateElection = handlerRule({
  id: 'no-late-election',
  class: 'convention',
  rule:
    'A server that is not the leader, hears from no leader and grants no vote starts an election within ' +
    'electionTimeoutMax.',
  source: 'Raft §5.2, Figure 2: followers',
  cause:
    'A refused request or a stale message resets the election timer; ' +
    'or no timer is running after a boot, after a split vote, or after a leader steps down.',
  lecture: 'timeouts',
  goal: 'a server times out after it has heard from a leader',
  memory: (boot) => reset(boot, 'booted'),
  judge(handler, server) {
    const { node, before, ref } = handler;
    const { handler: since, did } = server.memory;
    const { electionTimeoutMax } = server.options;
    const isLate = before.role !== 'leader' && isOverdue(electionTimeoutMax, since, handler, server);
    if (isLate && isVoter(configurationIn(before, server), node)) {
      const because =
        `${node} ${did}, and then did not start an election for ${elapsed(since, handler)}. ` +
        `Its longest timeout is ${electionTimeoutMax} ms.`;
      return new Violation(because, since.ref, ref);
    }
    const reason = reasonToReset(handler) ?? excuseToReset(handler);
    if (reason !== undefined) server.memory = reset(handler, reason);
    return timesOut(handler) && server.contact !== null;
  },
});

/** The probability that this many uniform draws all miss a given third of their range is 1 in 400,000. */
export const DRAWS = 32;

export const randomTimeouts = handlerRule({
  id: 'random-timeouts',
  class: 'liveness',
  rule: 'Each election has a new random timeout, drawn from the whole range.',
  source: 'Raft §5.2',
  cause: 'Draw again for every election: min + this.random() · (max − min).',
  lecture: 'split-votes',
  goal: `a server starts ${DRAWS} elections in a row`,
  memory: (): { last: Handler | null; timeouts: number[] } => ({ last: null, timeouts: [] }),
  judge(handler, { memory, options }) {
    if (!timesOut(handler)) return false;
    const { timeouts } = memory;
    if (memory.last !== null) timeouts.push(Math.round((handler.at - memory.last.at) / 1000));
    memory.last = handler;
    if (timeouts.length !== DRAWS) return false;
    const { electionTimeoutMin: min, electionTimeoutMax: max } = options;
    const [least, most, third] = [Math.min(...timeouts), Math.max(...timeouts), (max - min) / 3];
    if (least <= min + third && most >= max - third) return true;
    return (
      `${DRAWS} timeouts of ${handler.node} all lie between ${least} and ${most} ms. ` +
      `Its range is ${min} to ${max} ms.`
    );
  },
});
