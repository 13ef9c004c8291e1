/** How a server answers: which votes it must grant, and which it must not (§5.2, §5.4.1). */
import { grantsVote, type Handler, handlerRule, maySayNo, type Server, sentIn } from './handler-rule.ts';
import { describeEnd, isUpToDate, type LogEnd } from './servers.ts';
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

export const requestsAnswered = handlerRule({
  id: 'requests-answered',
  class: 'liveness',
  rule:
    'A server answers every heartbeat. It grants its vote if it has not cast it yet, or has already cast it for ' +
    'that candidate.',
  source: 'Raft, Figure 2: both RPCs',
  cause:
    'Answer in the same handler, even if you have just stepped down. A deposed leader needs the answer to learn ' +
    'the new term, and a candidate may ask again because your first answer was lost.',
  lecture: 'votes',
  goal: 'a server grants a vote',
  readsLog: true,
  judge(handler, server) {
    const { node, message, from, before } = handler;
    if (message?.type === 'requestVote') {
      if (message.lastLogIndex + lastIndexOf(server.log) > 0 || !isFree(handler, server)) return false; // logs: part C
      const because = `${from} asks for a vote in term ${message.term}, in which ${node} has not voted for anyone else.`;
      return grantsVote(handler) || `${because} It does not get the vote.`;
    }
    if (message?.type !== 'appendEntries' || message.entries.length > 0) return false;
    if ('commitIndex' in before) return false; // from lab 06 on, consistency-check judges these answers
    if (before.role === 'leader' && before.term === message.term) return false; // election-safety is violated
    const reply = sentIn(handler, 'appendReply', from);
    if (reply === undefined) return `${node} does not answer the heartbeat for term ${message.term} from ${from}.`;
    if (reply.round !== message.round) return `${node} answers round ${message.round} with round ${reply.round}.`;
    if (message.term < before.term || message.prevLogIndex > 0) return false;
    if (!reply.success)
      return `${node} refuses a heartbeat for term ${message.term}, though it knows of no newer term.`;
    return reply.matchIndex > 0 && `${node} answers a heartbeat for index 0 with matchIndex ${reply.matchIndex}.`;
  },
});

export const staleLogRefused = handlerRule({
  id: 'stale-log-refused',
  class: 'safety',
  rule: 'A server does not vote for a candidate whose log is less up-to-date than its own.',
  source: 'Raft §5.4.1',
  cause: 'Compare the terms of the last entries first. Length matters only if they are equal.',
  lecture: 'the-up-to-date-rule',
  goal: 'a candidate with a stale log asks a server that is free to vote for it',
  readsLog: true,
  judge(handler, server) {
    const { node, message, from, before, after } = handler;
    if (message?.type !== 'requestVote' || isUpToDate(message, lastEntryOf(server.log))) return false;
    // A vote may be repeated, even if the log has since grown, as in hashicorp/raft.
    if (message.term === before.term && before.votedFor === from) return false;
    const spends = after.votedFor === from && before.votedFor !== from;
    if (!spends && !grantsVote(handler)) return isFree(handler, server);
    const does = grantsVote(handler) ? 'votes for' : 'sets votedFor to';
    return `${describeLogs(handler, message, server)} Yet ${node} ${does} ${from}.`;
  },
});

export const freshLogAccepted = handlerRule({
  id: 'fresh-log-accepted',
  class: 'liveness',
  rule:
    'A server that has not cast its vote yet grants it to a candidate whose log is at least as ' +
    'up-to-date as its own.',
  source: 'Raft §5.4.1',
  cause:
    'A later last term wins even with a shorter log, and an equal log is good enough. ' +
    'Compare with the term of your last entry, not with currentTerm.',
  lecture: 'the-up-to-date-rule',
  goal: 'a candidate with entries in its log gets a vote',
  readsLog: true,
  judge(handler, server) {
    const { node, message, before } = handler;
    if (message?.type !== 'requestVote' || message.lastLogIndex === 0) return false;
    if (message.term === before.term && before.votedFor !== null) return false; // asked again: part A
    if (!isFree(handler, server) || !isUpToDate(message, lastEntryOf(server.log))) return false;
    if (grantsVote(handler)) return true;
    return (
      `${describeLogs(handler, message, server)} ${node} has not voted for anyone else in term ${message.term}, ` +
      'but does not grant its vote.'
    );
  },
});
