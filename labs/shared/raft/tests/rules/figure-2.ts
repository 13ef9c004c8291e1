/** The parts of Figure 2 that neither safety nor liveness needs. Without them, an election or a message is wasted. */
import { causeOf, type Rule, sentIn, typed, violationKind } from '#course';
import { isFromLeader, isUpToDate, type RaftTypes } from '../protocol.ts';
import { type Answers, countVotes, noVotes } from './candidates.ts';
import { isAlone, isQuorum } from './configurations.ts';
import {
  becomesLeader,
  beginsTerm,
  describeReceipt,
  grantsVote,
  type Handler,
  hearsLeader,
  wrongMessage,
  wrongStatus,
  wrongVote,
} from './handlers.ts';
import { configurationIn, eachHandler, type HandlerJudgement, type Server, serverWithLog } from './servers.ts';
import { lastEntryOf } from './stored-log.ts';
import { answerOwed, isAskedAgain, isFree, voteOwed } from './voters.ts';

const { nodeRule } = typed<RaftTypes>();

const withdrawsVote = violationKind(
  ({ node, before, after }: Handler) => `${node} withdraws its vote for ${before.votedFor} in term ${after.term}.`,
);
const keepsOldVote = violationKind(
  (handler: Handler) => `${describeReceipt(handler)} It enters the new term with a vote for ${handler.after.votedFor}.`,
);
const winsWithoutStanding = violationKind(
  ({ node, before, after }: Handler) =>
    `${node} becomes leader of term ${after.term}, though it was a ${before.role}, not a candidate.`,
);
const doesNotRepeatVote = violationKind(
  ({ node, from, after }: Handler) =>
    `${node} has voted for ${from} in term ${after.term}, but does not repeat its vote.`,
);

// The ways to act on a message from an older term.
const staleVote = violationKind(
  (handler: Handler) => `${describeReceipt(handler)} It votes for ${handler.after.votedFor ?? handler.from}.`,
);
const staleSuccess = violationKind((handler: Handler) => `${describeReceipt(handler)} It answers with success: true.`);
const staleStepDown = violationKind((handler: Handler) => `${describeReceipt(handler)} It steps down.`);
const staleLeader = violationKind(
  (handler: Handler) => `${describeReceipt(handler)} It accepts ${handler.from} as its leader.`,
);

export const figure2: Rule = {
  id: 'follows-figure-2',
  class: 'convention',
  rule: 'A server takes the steps of Figure 2 even where a deviation would only waste an election or a message.',
  source: 'Raft, Figure 2',
  cause: [
    causeOf(withdrawsVote, 'Clear votedFor only when the term increases, not whenever you become a follower.'),
    causeOf(keepsOldVote, 'Clear votedFor whenever you adopt a newer term, whichever message brings it.'),
    causeOf(
      winsWithoutStanding,
      'A vote may arrive after its election is over, so check your role before you count it.',
    ),
    causeOf(
      doesNotRepeatVote,
      'The candidate may not have received the first reply, so also say yes if votedFor is the candidate that asks.',
    ),
    causeOf(
      [staleVote, staleSuccess, staleStepDown, staleLeader],
      'The message is from an older term, so it must change nothing. Compare the terms before you act on it.',
    ),
  ],
  lecture: 'terms',
};

function onStaleMessage(handler: Handler): HandlerJudgement {
  const { message, from, before, after } = handler;
  if (message === null || message.term >= before.term || message.type === 'preVoteReply') return false;
  if (grantsVote(handler)) return wrongVote(handler, staleVote(handler));
  if (after.term === before.term && after.votedFor !== before.votedFor)
    return wrongStatus(handler, 'votedFor', { is: before.votedFor }, staleVote(handler));
  const reply = sentIn(handler, 'appendReply', from);
  if (reply?.success) return wrongMessage(handler, reply, 'success', { is: false }, staleSuccess(handler));
  if (after.role === 'follower' && before.role !== 'follower')
    return wrongStatus(handler, 'role', { is: before.role }, staleStepDown(handler));
  if (after.leader !== from || before.leader === from) return false;
  return wrongStatus(handler, 'leader', { is: before.leader }, staleLeader(handler));
}

function onNewerTerm(handler: Handler): HandlerJudgement {
  const { message, from, before, after } = handler;
  if (message === null || message.term <= before.term) return false;
  if (after.term === before.term) {
    if (message.type !== 'voteReply' || before.role !== 'candidate') return false;
    return wrongStatus(handler, 'term', { is: message.term }, `${describeReceipt(handler)} It stays in its term.`);
  }
  const mayHaveVoted = after.votedFor === from && (message.type === 'requestVote' || hearsLeader(handler));
  if (after.role !== 'follower' || after.votedFor === null || mayHaveVoted) return false;
  return wrongStatus(handler, 'votedFor', { is: null }, keepsOldVote(handler));
}

function asCandidate(handler: Handler, server: Server<Answers>): HandlerJudgement {
  const { node, message, from, before, after } = handler;
  const { no } = countVotes(handler, server);
  if (beginsTerm(handler)) {
    const begins = `${node} goes from term ${before.term} to term ${after.term}`;
    if (after.term !== before.term + 1) return wrongStatus(handler, 'term', { is: before.term + 1 }, `${begins}.`);
    if (after.role !== 'candidate' && after.role !== 'leader')
      return wrongStatus(handler, 'role', { is: 'candidate' }, `${begins}, but is a ${after.role} in that term.`);
    if (after.votedFor === node) return false;
    return wrongStatus(handler, 'votedFor', { is: node }, `${begins}, but does not vote for itself.`);
  }
  if (after.role === before.role || after.term !== before.term) return false;
  const cluster = configurationIn(before, server);
  if (becomesLeader(handler) && before.role !== 'candidate' && !isAlone(cluster, node))
    return wrongStatus(handler, 'role', { is: before.role }, winsWithoutStanding(handler));
  if (before.role !== 'candidate' || after.role !== 'follower' || message?.term !== before.term) return false;
  if (isFromLeader(message) || !isQuorum(cluster, (id) => !no.has(id))) return false;
  const description = `${node} gives up after ${message.type} from ${from}, though it can still win term ${after.term}.`;
  return wrongStatus(handler, 'role', { is: 'candidate' }, description);
}

function asVoter(handler: Handler, server: Server): HandlerJudgement {
  const { node, message, from, before, after } = handler;
  const changes = after.term === before.term && before.votedFor !== null && after.votedFor !== before.votedFor;
  if (changes && (after.votedFor === null || after.votedFor !== after.leader))
    return wrongStatus(handler, 'votedFor', { is: before.votedFor }, withdrawsVote(handler));
  if (message?.type !== 'requestVote' || message.term !== after.term || after.votedFor !== from) return false;
  if (!isAskedAgain(handler)) {
    if (sentIn(handler, 'voteReply', from)?.granted !== false) return false;
    return wrongStatus(handler, 'votedFor', { isNot: from }, `${node} refuses ${from}, but sets votedFor to ${from}.`);
  }
  if (!isFree(handler, server) || !isUpToDate(message, lastEntryOf(server.log))) return false;
  return voteOwed(handler, () => doesNotRepeatVote(handler));
}

/** A stale heartbeat need not be answered, as in etcd: the next election deposes its sender anyway. */
function asFollower(handler: Handler): HandlerJudgement {
  const { node, message, from, before } = handler;
  if (message?.type !== 'appendEntries' || 'commitIndex' in before) return false;
  const reply = sentIn(handler, 'appendReply', from);
  if (reply && reply.round !== message.round) {
    const description = `${node} answers round ${message.round} with round ${reply.round}.`;
    return wrongMessage(handler, reply, 'round', { is: message.round }, description);
  }
  if (message.term < before.term) return false;
  if (reply?.success && reply.matchIndex > 0 && message.prevLogIndex + message.entries.length === 0) {
    const description = `${node} answers a heartbeat for index 0 with matchIndex ${reply.matchIndex}.`;
    return wrongMessage(handler, reply, 'matchIndex', { is: 0 }, description);
  }
  return answerOwed(handler);
}

export const followsFigure2 = nodeRule({
  ...figure2,
  goal: 'a candidate wins',
  perNode: serverWithLog,
  memory: noVotes,
  on: {
    handled: eachHandler(
      (handler, server) =>
        asCandidate(handler, server) ||
        onStaleMessage(handler) ||
        onNewerTerm(handler) ||
        asVoter(handler, server) ||
        asFollower(handler) ||
        becomesLeader(handler),
    ),
  },
});
