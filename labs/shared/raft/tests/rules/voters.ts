/** How a server answers: which votes it must grant, and which it must not (§5.2, §5.4.1). */

import { misreportedLog, staleLogGranted, withheldVote } from '../causes/logs.ts';
import { findings } from '../causes/run.ts';
import { describeEnd, isUpToDate, type LogEnd } from '../protocol.ts';
import { describeReport } from './candidates.ts';
import {
  grantsVote,
  type Handler,
  type HandlerFinding,
  handlerRule,
  maySayNo,
  type Server,
  sentIn,
} from './handler-rule.ts';
import { lastEntryOf, lastIndexOf } from './stored-log.ts';

/** Whether only the logs could justify refusing this vote request. */
export function isFree(handler: Handler, server: Server): boolean {
  const { message, from, before, after } = handler;
  if (message?.term !== after.term || server.contact?.after.term === after.term) return false;
  if (maySayNo(handler, server)) return false;
  return after.term > before.term || before.votedFor === null || before.votedFor === from;
}

export const describeLogs = ({ node, from }: Handler, theirs: LogEnd, { log }: Server): string =>
  `${from}'s log ${describeEnd(theirs)}, and ${node}'s ${describeEnd(lastEntryOf(log))}.`;

/** For a request that the server should grant. A vote that it has cast may wait in a queue, like any message. */
export function voteOwed(handler: Handler, because: () => string): HandlerFinding {
  const { from, after } = handler;
  if (grantsVote(handler)) return true;
  return after.votedFor === from
    ? { because: because(), duty: `send ${from} its vote`, isDone: (later) => grantsVote(later, from) }
    : because();
}

export const isAskedAgain = ({ message, before }: Handler): boolean =>
  message?.term === before.term && before.votedFor !== null;

/** Judges the answer to a heartbeat. From lab 06 on, consistency-check does that instead. */
export function answerOwed(handler: Handler): HandlerFinding {
  const { node, message, from, before } = handler;
  if (message?.type !== 'appendEntries' || message.entries.length > 0 || 'commitIndex' in before) return false;
  if (before.role === 'leader' && before.term === message.term) return false; // election-safety is violated
  const reply = sentIn(handler, 'appendReply', from);
  if (reply === undefined)
    return {
      because: `${node} does not answer the heartbeat for term ${message.term} from ${from}.`,
      duty: `answer ${from}`,
      isDone: (later) => sentIn(later, 'appendReply', from) !== undefined,
    };
  if (reply.term < before.term) return `${node} does not tell ${from} of its newer term ${before.term}.`;
  if (reply.success || message.term < before.term || message.prevLogIndex > 0) return false;
  return `${node} refuses a heartbeat for term ${message.term}, though it knows of no newer term.`;
}

export const requestsAnswered = handlerRule({
  id: 'requests-answered',
  class: 'liveness',
  rule:
    'A server grants its vote if it has not cast it yet, unless the term has a leader or one seems alive. With ' +
    'preVote or checkQuorum, it answers every heartbeat.',
  source: 'Raft, Figure 2: both RPCs',
  cause: [
    {
      saying: ['does not answer the heartbeat', 'of its newer term'],
      text:
        'Answer every heartbeat, with your own term. A leader that ignores candidates learns of a newer term only ' +
        'from these answers.',
    },
    {
      saying: ['refuses a heartbeat'],
      text: 'A heartbeat with prevLogIndex 0 fits every log, so only an older term is a reason to refuse it.',
    },
    ...findings(withheldVote),
  ],
  lecture: 'votes',
  goal: 'a server grants a vote',
  readsLog: true,
  judge(handler, server) {
    const { node, message, from } = handler;
    const { options, log } = server;
    if (message?.type !== 'requestVote') return (options.preVote || options.checkQuorum) && answerOwed(handler);
    if (message.lastLogIndex + lastIndexOf(log) > 0) return false; // logs: part C
    if (isAskedAgain(handler) || !isFree(handler, server)) return false;
    const asks = `${from} asks for a vote in term ${message.term}, in which ${node} has not voted for anyone else.`;
    return voteOwed(handler, () => `${asks} It does not get the vote.`);
  },
});

export const staleLogRefused = handlerRule({
  id: 'stale-log-refused',
  class: 'safety',
  rule: 'A server casts no new vote for a candidate whose log is less up-to-date than its own.',
  source: 'Raft §5.4.1',
  cause: findings(staleLogGranted),
  lecture: 'the-up-to-date-rule',
  goal: 'a candidate with a stale log asks a server that is free to vote for it',
  readsLog: true,
  /** The last term in which it recorded a vote while it refused the request. */
  memory: () => 0,
  judge(handler, server) {
    const { node, message, from, before, after } = handler;
    if (message?.type !== 'requestVote' || isUpToDate(message, lastEntryOf(server.log))) return false;
    // A vote may be repeated, even if the log has since grown, as in hashicorp/raft.
    if (message.term === before.term && before.votedFor === from && server.memory !== message.term) return false;
    if (grantsVote(handler)) return `${describeLogs(handler, message, server)} Yet ${node} votes for ${from}.`;
    if (after.votedFor === from && message.term === after.term) server.memory = after.term;
    return isFree(handler, server);
  },
});

export const freshLogAccepted = handlerRule({
  id: 'fresh-log-accepted',
  class: 'liveness',
  rule:
    'A candidate reports its whole log. A server that is free to vote does not refuse a log that is at least as ' +
    'up-to-date as its own.',
  source: 'Raft §5.4.1',
  cause: findings(misreportedLog, withheldVote),
  lecture: 'the-up-to-date-rule',
  goal: 'a candidate with entries in its log gets a vote',
  readsLog: true,
  judge(handler, server) {
    const { node, message, after } = handler;
    const sent = after.role === 'leader' ? undefined : (sentIn(handler, 'requestVote') ?? sentIn(handler, 'preVote'));
    if (sent !== undefined && sent.term >= after.term) {
      const end = lastEntryOf(server.log);
      const isExact = sent.lastLogIndex === end.lastLogIndex && sent.lastLogTerm === end.lastLogTerm;
      const isUnsafe = sent.type === 'requestVote' && !isUpToDate(end, sent); // log-reported says so
      if (!isExact && !isUnsafe) return describeReport(handler, end, sent);
    }
    if (message?.type !== 'requestVote' || message.lastLogIndex === 0 || isAskedAgain(handler)) return false;
    if (!isFree(handler, server) || !isUpToDate(message, lastEntryOf(server.log))) return false;
    return voteOwed(
      handler,
      () =>
        `${describeLogs(handler, message, server)} ${node} has not voted for anyone else in term ${message.term}, ` +
        'but does not grant its vote.',
    );
  },
});
