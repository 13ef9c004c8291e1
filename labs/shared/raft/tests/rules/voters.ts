/** How a server answers: which votes it must grant, and which it must not (§5.2, §5.4.1). */
import { causeOf, type Description, sentIn, typed, Violation, violationKind } from '#course';
import type { PreVote, RequestVote } from '../../messages.ts';
import { misreportedLog, staleLogGranted, withheldVote } from '../causes/logs.ts';
import { describeEnd, isUpToDate, type LogEnd, type RaftTypes } from '../protocol.ts';
import { isDecided, wrongReport } from './candidates.ts';
import { grantsVote, type Handler, messageTo, wrongMessage, wrongVote } from './handlers.ts';
import { eachHandler, type HandlerJudgement, maySayNo, type Server, serverWithLog } from './servers.ts';
import { lastEntryOf, lastIndexOf } from './stored-log.ts';

const { nodeRule } = typed<RaftTypes>();

/** Whether only the logs could justify refusing this vote request. */
export function isFree(handler: Handler, server: Server): boolean {
  const { message, from, before, after } = handler;
  if (message?.term !== after.term || server.contact?.after.term === after.term) return false;
  if (maySayNo(handler, server)) return false;
  return after.term > before.term || before.votedFor === null || before.votedFor === from;
}

/** A handler that receives this request, while its server's log ends at `own`. */
type Asked = Handler & { readonly request: RequestVote | PreVote; readonly own: LogEnd };

export const describeLogs = ({ node, from, request, own }: Asked): string =>
  `${from}'s log ${describeEnd(request)}, and ${node}'s ${describeEnd(own)}.`;

/** For a request that the server should grant. A vote that it has cast may wait in a queue, like any message. */
export function voteOwed(handler: Handler, describe: () => Description): HandlerJudgement {
  const { from, after, ref } = handler;
  if (grantsVote(handler)) return true;
  const description = describe();
  const refusal = sentIn(handler, 'voteReply', from);
  if (refusal !== undefined) return wrongMessage(handler, refusal, 'granted', { is: true }, description);
  const absent = messageTo(from, { type: 'voteReply', granted: true });
  if (after.votedFor !== from) return new Violation({ facts: [ref], absent }, description);
  return { description, must: `send ${from} its vote`, absent, isDone: (later) => grantsVote(later, from) };
}

export const isAskedAgain = ({ message, before }: Handler): boolean =>
  message?.term === before.term && before.votedFor !== null;

const ignoresHeartbeat = violationKind(
  ({ node, message, from }: Handler) => `${node} does not answer the heartbeat for term ${message?.term} from ${from}.`,
);
const hidesNewerTerm = violationKind(
  ({ node, from, before }: Handler) => `${node} does not tell ${from} of its newer term ${before.term}.`,
);
const refusesHeartbeat = violationKind(
  ({ node, message }: Handler) =>
    `${node} refuses a heartbeat for term ${message?.term}, though it knows of no newer term.`,
);

/** Judges the answer to a heartbeat. From lab 06 on, consistency-check does that instead. */
export function answerOwed(handler: Handler): HandlerJudgement {
  const { message, from, before } = handler;
  if (message?.type !== 'appendEntries' || message.entries.length > 0 || 'commitIndex' in before) return false;
  if (before.role === 'leader' && before.term === message.term) return false; // election-safety is violated
  const reply = sentIn(handler, 'appendReply', from);
  if (reply === undefined)
    return {
      description: ignoresHeartbeat(handler),
      must: `answer ${from}`,
      absent: messageTo(from, { type: 'appendReply' }),
      isDone: (later) => sentIn(later, 'appendReply', from) !== undefined,
    };
  if (reply.term < before.term)
    return wrongMessage(handler, reply, 'term', { atLeast: before.term }, hidesNewerTerm(handler));
  if (reply.success || message.term < before.term || message.prevLogIndex > 0) return false;
  return wrongMessage(handler, reply, 'success', { is: true }, refusesHeartbeat(handler));
}

export const requestsAnswered = nodeRule({
  id: 'requests-answered',
  class: 'liveness',
  rule:
    'A server grants its vote if it has not cast it yet, unless the term has a leader or one seems alive. With ' +
    'preVote or checkQuorum, it answers every heartbeat.',
  source: 'Raft, Figure 2: both RPCs',
  cause: [
    causeOf(
      [ignoresHeartbeat, hidesNewerTerm],
      'Answer every heartbeat, with your own term. A leader that ignores candidates learns of a newer term only ' +
        'from these answers.',
    ),
    causeOf(
      refusesHeartbeat,
      'A heartbeat with prevLogIndex 0 fits every log, so only an older term is a reason to refuse it.',
    ),
    withheldVote,
  ],
  lecture: 'votes',
  goal: 'a server grants a vote',
  perNode: serverWithLog,
  on: {
    handled: eachHandler((handler, server) => {
      const { node, message, from } = handler;
      const { options, log } = server;
      if (message?.type !== 'requestVote') return (options.preVote || options.checkQuorum) && answerOwed(handler);
      if (message.lastLogIndex + lastIndexOf(log) > 0) return false; // logs: part C
      if (isAskedAgain(handler) || !isFree(handler, server)) return false;
      const asks = `${from} asks for a vote in term ${message.term}, in which ${node} has not voted for anyone else.`;
      return voteOwed(handler, () => `${asks} It does not get the vote.`);
    }),
  },
});

const acceptsStaleLog = violationKind((it: Asked) => `${describeLogs(it)} Yet ${it.node} votes for ${it.from}.`);

export const staleLogRefused = nodeRule({
  id: 'stale-log-refused',
  class: 'safety',
  rule: 'A server casts no new vote for a candidate whose log is less up-to-date than its own.',
  source: 'Raft §5.4.1',
  cause: [staleLogGranted],
  lecture: 'the-up-to-date-rule',
  goal: 'a candidate with a stale log asks a server that is free to vote for it',
  perNode: serverWithLog,
  /** The last term in which it recorded a vote while it refused the request. */
  memory: () => 0,
  on: {
    handled: eachHandler((handler, server) => {
      const { message, from, before, after } = handler;
      if (message?.type !== 'requestVote' || isUpToDate(message, lastEntryOf(server.log))) return false;
      // A vote may be repeated, even if the log has since grown, as in hashicorp/raft.
      if (after.term === before.term && before.votedFor === from && server.memory !== after.term) return false;
      if (grantsVote(handler))
        return wrongVote(handler, acceptsStaleLog({ ...handler, request: message, own: lastEntryOf(server.log) }));
      if (after.votedFor === from) server.memory = after.term;
      return isFree(handler, server);
    }),
  },
});

const refusesFreshLog = violationKind(
  (it: Asked) =>
    `${describeLogs(it)} ${it.node} has not voted for anyone else in term ${it.request.term}, ` +
    'but does not grant its vote.',
);

export const freshLogAccepted = nodeRule({
  id: 'fresh-log-accepted',
  class: 'liveness',
  rule:
    'A candidate reports its whole log. A server that is free to vote does not refuse a log that is at least as ' +
    'up-to-date as its own.',
  source: 'Raft §5.4.1',
  cause: [misreportedLog, withheldVote],
  lecture: 'the-up-to-date-rule',
  goal: 'a candidate with entries in its log gets a vote',
  perNode: serverWithLog,
  on: {
    handled: eachHandler((handler, server) => {
      const { message, after } = handler;
      const sent = isDecided(handler) ? undefined : (sentIn(handler, 'requestVote') ?? sentIn(handler, 'preVote'));
      if (sent !== undefined && sent.term >= after.term) {
        const end = lastEntryOf(server.log);
        const isExact = sent.lastLogIndex === end.lastLogIndex && sent.lastLogTerm === end.lastLogTerm;
        const isUnsafe = sent.type === 'requestVote' && !isUpToDate(end, sent); // log-reported says so
        if (!isExact && !isUnsafe) return wrongReport(handler, end, sent);
      }
      if (message?.type !== 'requestVote' || message.lastLogIndex === 0 || isAskedAgain(handler)) return false;
      const own = lastEntryOf(server.log);
      if (!isFree(handler, server) || !isUpToDate(message, own)) return false;
      return voteOwed(handler, () => refusesFreshLog({ ...handler, request: message, own }));
    }),
  },
});
