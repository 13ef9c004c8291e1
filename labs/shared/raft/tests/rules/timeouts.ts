/** The election timer: what must reset it, what must not, and how long it runs (§5.2). */
import { type Absence, millisBetween, Overdue, type Rule, type Subject, sentIn, typed, Violation } from '#course';
import { earlyElection, lateElection } from '../causes/timers.ts';
import type { RaftTypes } from '../protocol.ts';
import { isAlone, isVoter } from './configurations.ts';
import {
  beginsTerm,
  describeHearing,
  elapsed,
  grantsVote,
  type Handler,
  hearsLeader,
  isOverdue,
  isWithin,
  messageTo,
} from './handlers.ts';
import { configurationIn, eachHandler, type Server, serverWithoutLog } from './servers.ts';

const { nodeRule } = typed<RaftTypes>();

/** The last handler that reset the timer, and what the server did there. */
const reset = (handler: Handler, did: string) => ({ handler, did });
type Reset = ReturnType<typeof reset>;

/** A rule's memory, until the boot handler resets the timer for the first time. */
const notBooted = (): Reset | null => null;

/** Why Figure 2 resets the timer in this handler, if it does. */
function reasonToReset(handler: Handler): string | undefined {
  if (hearsLeader(handler)) return describeHearing(handler);
  if (grantsVote(handler)) return 'granted a vote';
  if (sentIn(handler, 'preVote')) return 'asked for pre-votes';
  return beginsTerm(handler) ? 'started an election' : undefined;
}

/** After a pre-vote, the new term follows from the answers and not from the timer. */
const timesOut = (handler: Handler): boolean =>
  beginsTerm(handler) ? handler.before.role !== 'preCandidate' : sentIn(handler, 'preVote') !== undefined;

/** One rule, because timeouts that ignore the options are too long in some worlds and too short in others. */
export const electionTimer: Rule = {
  id: 'election-timer',
  class: 'convention',
  rule:
    'After it boots, accepts a heartbeat, casts a new vote or starts an election, a server with peers waits for a ' +
    'time drawn uniformly between electionTimeoutMin and electionTimeoutMax.',
  source: 'Raft §5.2, Figure 2: followers',
  cause:
    'A reset must replace the old deadline, and its timeout must be drawn from the whole range: ' +
    'min + this.random() · (max − min).',
  lecture: 'timeouts',
};

export const noEarlyElection = nodeRule({
  ...electionTimer,
  cause: [earlyElection],
  goal: 'a server times out after it has heard from a leader',
  perNode: serverWithoutLog,
  memory: notBooted,
  on: {
    handled: eachHandler((handler, server) => {
      server.memory ??= reset(handler, 'booted');
      const { node, message, before, after, ref } = handler;
      const { handler: since, did } = server.memory;
      const reason = reasonToReset(handler);
      const votesAgain = message?.type === 'requestVote' && before.term === after.term && before.votedFor !== null;
      if (reason !== undefined && !votesAgain) server.memory = reset(handler, reason);
      if (!timesOut(handler) || message?.type === 'timeoutNow') return false;
      if (isAlone(configurationIn(before, server), node)) return false;
      const { electionTimeoutMin } = server.options;
      if (!isWithin(electionTimeoutMin, since, handler, server)) return server.contact !== null;
      const description =
        `${node} times out ${elapsed(since, handler)} after it ${did}. ` +
        `Its shortest timeout is ${electionTimeoutMin} ms.`;
      const subject: Subject = beginsTerm(handler)
        ? { kind: 'status', path: ['term'], expected: { is: before.term } }
        : { kind: 'send', matching: { type: 'preVote' } };
      return new Violation({ facts: [since.ref, ref], subject }, description);
    }),
  },
});

/** Resets that Figure 2 does not require, but that do no harm. */
function excuseToReset(handler: Handler): string | undefined {
  const { before, after, message } = handler;
  if (before.role === 'leader') return 'was leader';
  if (before.role !== after.role && message !== null) return `became ${after.role}`;
  return after.term > before.term ? 'saw a newer term' : undefined;
}

/** What shows that a server has timed out. */
function electionStart({ node, before }: Handler, server: Server): Absence {
  if (isAlone(configurationIn(before, server), node)) return { kind: 'status', pattern: { role: 'leader' } };
  return messageTo(null, { type: server.options.preVote ? 'preVote' : 'requestVote' });
}

/** A violation if the server should have timed out by now. `timeouts`: how many of its longest ones it may take. */
function lateSince({ handler: since, did }: Reset, handler: Handler, server: Server, timeouts = 1) {
  const { node, before } = handler;
  const { electionTimeoutMax } = server.options;
  if (before.role === 'leader' || !isOverdue(timeouts * electionTimeoutMax, since, handler, server)) return undefined;
  if (!isVoter(configurationIn(before, server), node)) return undefined;
  const description =
    `${node} ${did}, and then did not start an election for ${elapsed(since, handler)}. ` +
    `Its longest timeout is ${electionTimeoutMax} ms.`;
  const awaited = {
    nodes: [node],
    must: 'start an election',
    absent: electionStart(handler, server),
    since: since.ref,
  };
  return new Overdue(timesOut(handler) ? { ...awaited, until: handler.ref } : awaited, description);
}

export const noLateElection = nodeRule({
  ...electionTimer,
  cause: [lateElection],
  goal: 'a server times out after it has heard from a leader',
  perNode: serverWithoutLog,
  memory: notBooted,
  on: {
    handled: eachHandler((handler, server) => {
      server.memory ??= reset(handler, 'booted');
      const late = lateSince(server.memory, handler, server);
      const reason = reasonToReset(handler) ?? excuseToReset(handler);
      if (reason !== undefined) server.memory = reset(handler, reason);
      return late ?? (timesOut(handler) && server.contact !== null);
    }),
  },
});

/** etcd does restart its timer here. That only slows elections down, which Figure 16 measures. */
export const refusalKeepsTimer = nodeRule({
  id: 'refusal-keeps-timer',
  class: 'cost',
  rule: 'A follower that refuses a vote keeps its election timer running, even in a newer term.',
  source: 'Raft, Figure 2: followers',
  cause: [lateElection],
  lecture: 'timeouts',
  goal: 'a follower refuses a candidate with a newer term, and then times out',
  perNode: serverWithoutLog,
  memory: (): (Reset & { hasRefused: boolean }) | null => null,
  on: {
    handled: eachHandler((handler, server) => {
      server.memory ??= { ...reset(handler, 'booted'), hasRefused: false };
      const { message, before, after } = handler;
      const { memory } = server;
      const late = memory.hasRefused ? lateSince(memory, handler, server) : undefined;
      const refuses = message?.type === 'requestVote' && before.role === 'follower' && after.term > before.term;
      const reason = reasonToReset(handler) ?? (refuses ? undefined : excuseToReset(handler));
      if (reason !== undefined) server.memory = { ...reset(handler, reason), hasRefused: false };
      else memory.hasRefused ||= refuses;
      return late ?? (memory.hasRefused && timesOut(handler));
    }),
  },
});

/** After this many of its longest timeouts, a server is taken to have no timer at all. */
export const SILENCE = 10;

export const electionStarts = nodeRule({
  id: 'election-starts',
  class: 'liveness',
  rule: `A server that is not the leader and hears nothing starts an election within ${SILENCE} × electionTimeoutMax.`,
  source: 'Raft §5.2, Figure 2: followers',
  cause: [lateElection],
  lecture: 'timeouts',
  goal: 'a server times out after it has heard from a leader',
  perNode: serverWithoutLog,
  memory: notBooted,
  on: {
    handled: eachHandler((handler, server) => {
      server.memory ??= reset(handler, 'booted');
      const late = lateSince(server.memory, handler, server, SILENCE);
      if (handler.message !== null) server.memory = reset(handler, 'received its last message');
      else if (handler.before.role === 'leader') server.memory = reset(handler, 'was leader');
      else if (timesOut(handler)) server.memory = reset(handler, 'timed out');
      return late ?? (timesOut(handler) && server.contact !== null);
    }),
  },
});

/** The probability that this many uniform draws all miss a given third of their range is 1 in 400,000. */
export const DRAWS = 32;

/** Judges the shortest and the longest of a server's first `DRAWS` timeouts, which nothing may interrupt. */
const spread = (rule: Rule, isEnough: (least: number, most: number, options: Server['options']) => boolean) =>
  nodeRule({
    ...rule,
    goal: `a server starts ${DRAWS} elections in a row`,
    perNode: serverWithoutLog,
    memory: (): { last: Handler | null; timeouts: number[] } => ({ last: null, timeouts: [] }),
    on: {
      handled: eachHandler((handler, { memory, options }) => {
        if (!timesOut(handler)) return false;
        const { timeouts } = memory;
        if (memory.last !== null) timeouts.push(Math.round(millisBetween(memory.last.at, handler.at)));
        memory.last = handler;
        if (timeouts.length !== DRAWS) return false;
        const least = Math.min(...timeouts);
        const most = Math.max(...timeouts);
        if (isEnough(least, most, options)) return true;
        const description =
          `The ${DRAWS} intervals between the timeouts of ${handler.node} all lie between ${least} and ${most} ms. ` +
          `Its range is ${options.electionTimeoutMin} to ${options.electionTimeoutMax} ms.`;
        return new Violation({ facts: [handler.ref], subject: { kind: 'set-timer', path: ['ms'] } }, description);
      }),
    },
  });

export const randomTimeouts = spread(
  {
    id: 'random-timeouts',
    class: 'liveness',
    rule: 'Each election has a new random timeout, and the timeouts differ by more than the delay of a message.',
    source: 'Raft §5.2',
    cause: 'Draw again for every election: min + this.random() · (max − min).',
    lecture: 'split-votes',
  },
  (least, most, { electionTimeoutMin }) => most - least > electionTimeoutMin / 20,
);

export const wholeRange = spread(electionTimer, (least, most, { electionTimeoutMin: min, electionTimeoutMax: max }) => {
  const third = (max - min) / 3;
  return least <= min + third && most >= max - third;
});
