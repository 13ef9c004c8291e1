/** What the term of a message means for its receiver, and what a server reports about itself (§5.1). */
import { grantsVote, type Handler, handlerRule, hearsLeader, maySayNo, sentIn } from './handler-rule.ts';

const gets = ({ node, before, message, from }: Handler): string =>
  `${node}, ${before.role} in term ${before.term}, receives ${message?.type} for term ${message?.term} from ${from}.`;

export const stepsDown = handlerRule({
  id: 'steps-down',
  class: 'safety',
  rule: 'A server that sees a newer term, or hears from the leader of its own term, becomes a follower in that term.',
  source: 'Raft §5.1, §5.2',
  cause:
    'Compare the terms in one place, before you look at anything else, and do so for replies too. ' +
    'A newer term changes three things: your term, vote and role.',
  lecture: 'terms',
  goal: 'a candidate or a leader steps down',
  judge(handler, server) {
    const { message, from, before, after } = handler;
    if (message === null || message.type === 'preVote') return false;
    const isNewer = message.term > before.term;
    if (!isNewer && (before.role === 'leader' || !hearsLeader(handler))) return false;
    if (message.type === 'requestVote' && after.term === before.term && maySayNo(handler, server)) return false;
    if (after.term !== message.term || after.role !== 'follower')
      return `${gets(handler)} Afterwards it is ${after.role} in term ${after.term}.`;
    const mayHaveVoted = after.votedFor === from && (message.type === 'requestVote' || hearsLeader(handler));
    if (isNewer && after.votedFor !== null && !mayHaveVoted)
      return `${gets(handler)} It enters the new term with a vote for ${after.votedFor}.`;
    return before.role !== 'follower';
  },
});

export const staleTermRefused = handlerRule({
  id: 'stale-term-refused',
  class: 'safety',
  rule:
    'A server’s term never decreases. A message from an older term is never answered with a yes, and ' +
    'changes nothing.',
  source: 'Raft §5.1',
  cause: 'The sender is out of date, or its message was delayed. Check its term before you act on it.',
  lecture: 'terms',
  goal: 'a message from an older term arrives',
  judge(handler) {
    const { node, message, from, before, after } = handler;
    if (after.term < before.term) return `${node} goes back from term ${before.term} to term ${after.term}.`;
    if (message === null || message.term >= before.term || message.type === 'preVoteReply') return false;
    if (grantsVote(handler) || (after.term === before.term && after.votedFor !== before.votedFor))
      return `${gets(handler)} It votes for ${after.votedFor ?? from}.`;
    if (sentIn(handler, 'appendReply')?.success) return `${gets(handler)} It answers with success: true.`;
    if (after.role === 'follower' && before.role !== 'follower') return `${gets(handler)} It steps down.`;
    if (after.leader === from && before.leader !== from) return `${gets(handler)} It accepts ${from} as its leader.`;
    return true;
  },
});

export const statusAgrees = handlerRule({
  id: 'status-agrees',
  class: 'convention',
  rule:
    'A server’s status agrees with its messages: ' +
    'it shows their term, the vote that it cast, and no leader other than that of its term.',
  source: 'the handout',
  cause:
    'A reply carries your own term, not the request’s. Set `leader` when you win or accept a heartbeat. ' +
    'Clear it in a new term, when you step down, and when you time out.',
  lecture: 'terms',
  goal: 'a status names a leader',
  judge(handler) {
    const { node, from, sends, before, after } = handler;
    for (const { to, message } of sends) {
      if (message.type !== 'preVote' && message.term !== after.term)
        return `${node} is in term ${after.term}, but sends ${message.type} for term ${message.term}.`;
      if (message.type === 'voteReply' && message.granted && after.votedFor !== to)
        return `${node} votes for ${to}, but its status has votedFor: ${after.votedFor}.`;
    }
    const isFollower = after.role === 'follower';
    const follows = isFollower && hearsLeader(handler);
    const leader = after.role === 'leader' ? node : follows ? from : null;
    if (after.leader === leader) return leader !== null;
    const stays = isFollower && !follows && before.role === 'follower' && before.term === after.term;
    if (stays && after.leader === before.leader) return false;
    // Following a stale leader violates another rule.
    if (isFollower && handler.message?.type === 'appendEntries' && after.leader === from) return false;
    return `${node} is ${after.role} in term ${after.term}. Its status has leader: ${after.leader} instead of ${leader}.`;
  },
});
