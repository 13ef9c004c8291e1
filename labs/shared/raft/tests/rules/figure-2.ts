/** The steps of Figure 2 that neither safety nor liveness needs. Without them, an election or a message is wasted. */
import type { Rule } from '#course';
import { isFromLeader, isUpToDate } from '../protocol.ts';
import { type Answers, countVotes, noVotes } from './candidates.ts';
import { isAlone, isQuorum } from './configurations.ts';
import {
  becomesLeader,
  beginsTerm,
  configurationIn,
  describeReceipt,
  grantsVote,
  type Handler,
  type HandlerFinding,
  handlerRule,
  hearsLeader,
  type Server,
  sentIn,
} from './handler-rule.ts';
import { lastEntryOf } from './stored-log.ts';
import { answerOwed, isAskedAgain, isFree, voteOwed } from './voters.ts';

export const figure2: Rule = {
  id: 'follows-figure-2',
  class: 'convention',
  rule: 'A server takes the steps of Figure 2 even where a deviation would only waste an election or a message.',
  source: 'Raft, Figure 2',
  cause: [
    {
      saying: ['withdraws its vote'],
      text: 'Clear votedFor only when the term increases, not whenever you become a follower.',
    },
    {
      saying: ['enters the new term with a vote'],
      text: 'Clear votedFor whenever you adopt a newer term, whichever message brings it.',
    },
    {
      saying: ['not a candidate'],
      text: 'A vote may arrive after its election is over, so check your role before you count it.',
    },
    {
      saying: ['does not repeat its vote'],
      text:
        'The candidate may not have received the first reply, ' +
        'so also say yes if votedFor is the candidate that asks.',
    },
    {
      saying: ['It votes for', 'It answers with success', 'It steps down', 'as its leader'],
      text: 'The message is from an older term, so it must change nothing. Compare the terms before you act on it.',
    },
  ],
  lecture: 'terms',
};

function onStaleMessage(handler: Handler): HandlerFinding {
  const { message, from, before, after } = handler;
  if (message === null || message.term >= before.term || message.type === 'preVoteReply') return false;
  const then = (does: string) => `${describeReceipt(handler)} ${does}.`;
  if (grantsVote(handler) || (after.term === before.term && after.votedFor !== before.votedFor))
    return then(`It votes for ${after.votedFor ?? from}`);
  if (sentIn(handler, 'appendReply', from)?.success) return then('It answers with success: true');
  if (after.role === 'follower' && before.role !== 'follower') return then('It steps down');
  return after.leader === from && before.leader !== from && then(`It accepts ${from} as its leader`);
}

function onNewerTerm(handler: Handler): HandlerFinding {
  const { message, from, before, after } = handler;
  if (message === null || message.term <= before.term) return false;
  if (after.term === before.term) {
    const isAwaited = message.type === 'voteReply' && before.role === 'candidate';
    return isAwaited && `${describeReceipt(handler)} It stays in its term.`;
  }
  const mayHaveVoted = after.votedFor === from && (message.type === 'requestVote' || hearsLeader(handler));
  if (after.role !== 'follower' || after.votedFor === null || mayHaveVoted) return false;
  return `${describeReceipt(handler)} It enters the new term with a vote for ${after.votedFor}.`;
}

function asCandidate(handler: Handler, server: Server<Answers>): HandlerFinding {
  const { node, message, from, before, after } = handler;
  const { no } = countVotes(handler, server);
  if (beginsTerm(handler)) {
    const begins = `${node} goes from term ${before.term} to term ${after.term}`;
    if (after.term !== before.term + 1) return `${begins}.`;
    if (after.role !== 'candidate' && after.role !== 'leader') return `${begins}, but is a ${after.role} in that term.`;
    return after.votedFor !== node && `${begins}, but does not vote for itself.`;
  }
  if (after.role === before.role || after.term !== before.term) return false;
  const cluster = configurationIn(before, server);
  if (becomesLeader(handler) && before.role !== 'candidate' && !isAlone(cluster, node))
    return `${node} becomes leader of term ${after.term}, though it was a ${before.role}, not a candidate.`;
  if (before.role !== 'candidate' || after.role !== 'follower' || message?.term !== before.term) return false;
  if (isFromLeader(message) || !isQuorum(cluster, (id) => !no.has(id))) return false;
  return `${node} gives up after ${message.type} from ${from}, though it can still win term ${after.term}.`;
}

function asVoter(handler: Handler, server: Server): HandlerFinding {
  const { node, message, from, before, after } = handler;
  const changes = after.term === before.term && before.votedFor !== null && after.votedFor !== before.votedFor;
  if (changes && (after.votedFor === null || after.votedFor !== after.leader))
    return `${node} withdraws its vote for ${before.votedFor} in term ${after.term}.`;
  if (message?.type !== 'requestVote' || message.term !== after.term || after.votedFor !== from) return false;
  const isRefused = sentIn(handler, 'voteReply', from)?.granted === false;
  if (!isAskedAgain(handler)) return isRefused && `${node} refuses ${from}, but sets votedFor to ${from}.`;
  if (!isFree(handler, server) || !isUpToDate(message, lastEntryOf(server.log))) return false;
  return voteOwed(handler, () => `${node} has voted for ${from} in term ${after.term}, but does not repeat its vote.`);
}

/** A stale heartbeat need not be answered, as in etcd: the next election deposes its sender anyway. */
function asFollower(handler: Handler): HandlerFinding {
  const { node, message, from, before } = handler;
  if (message?.type !== 'appendEntries' || 'commitIndex' in before) return false;
  const reply = sentIn(handler, 'appendReply', from);
  if (reply && reply.round !== message.round)
    return `${node} answers round ${message.round} with round ${reply.round}.`;
  if (message.term < before.term) return false;
  if (reply?.success && reply.matchIndex > 0 && message.prevLogIndex + message.entries.length === 0)
    return `${node} answers a heartbeat for index 0 with matchIndex ${reply.matchIndex}.`;
  return answerOwed(handler);
}

export const followsFigure2 = handlerRule({
  ...figure2,
  goal: 'a candidate wins',
  readsLog: true,
  memory: noVotes,
  judge: (handler, server) =>
    asCandidate(handler, server) ||
    onStaleMessage(handler) ||
    onNewerTerm(handler) ||
    asVoter(handler, server) ||
    asFollower(handler) ||
    becomesLeader(handler),
});
