/** What the term of a message means for its receiver, and what a server reports about itself (§5.1). */

import { findings } from '../causes/run.ts';
import { missedTerm, wrongTerm } from '../causes/votes.ts';
import { isFromLeader, isYes } from '../protocol.ts';
import { describeReceipt, handlerRule, hearsLeader, maySayNo } from './handler-rule.ts';
import { OpenRequests } from './open-requests.ts';

/** Not a safety rule: to ignore a message is to lose it. Other rules catch a server that acts in the wrong term. */
export const stepsDown = handlerRule({
  id: 'steps-down',
  class: 'liveness',
  rule:
    'A server that sees a newer term in a request or an awaited reply, or hears from the leader of its own term, ' +
    'becomes a follower in that term. It may ignore candidates while a leader seems alive.',
  source: 'Raft §5.1, §5.2',
  cause: findings(missedTerm),
  lecture: 'terms',
  goal: 'a candidate or a leader steps down',
  memory: () => new OpenRequests(),
  judge(handler, server) {
    const { message, before, after } = handler;
    const isAwaited = server.memory.follow(handler);
    if (message === null || message.type === 'preVote') return false;
    if (message.term <= before.term && (before.role === 'leader' || !hearsLeader(handler))) return false;
    if (after.term === message.term && after.role === 'follower') return before.role !== 'follower';
    if (after.term === before.term) {
      const { type } = message;
      if (type === 'voteReply' || (type === 'requestVote' && maySayNo(handler, server))) return false;
      if ((type === 'appendReply' || type === 'snapshotReply') && !isAwaited) return false;
      if (type === 'preVoteReply' && (before.role !== 'preCandidate' || message.asked <= before.term)) return false;
    }
    return `${describeReceipt(handler)} Afterwards it is ${after.role} in term ${after.term}.`;
  },
});

export const staleTermRefused = handlerRule({
  id: 'stale-term-refused',
  class: 'safety',
  rule: 'A server’s term never decreases, and it never says yes in a term that it has left.',
  source: 'Raft §5.1',
  cause: [
    {
      saying: ['It says yes'],
      text: 'Compare the term of a request with your own before you act on it, and refuse an older one.',
    },
    ...findings(wrongTerm),
  ],
  lecture: 'terms',
  goal: 'a message from an older term arrives',
  judge(handler) {
    const { node, message, from, sends, before, after } = handler;
    if (after.term < before.term) return `${node} goes back from term ${before.term} to term ${after.term}.`;
    if (message === null || message.term >= before.term || message.type === 'preVoteReply') return false;
    // A yes that carries the newer term deposes the sender. It can do harm only if it acknowledges entries.
    const yes = sends.find(({ to, message: reply }) => {
      if (to !== from || !isYes(reply)) return false;
      return reply.term < before.term || (reply.type === 'appendReply' && reply.matchIndex > 0);
    });
    return yes === undefined || `${describeReceipt(handler)} It says yes, with term ${yes.message.term}.`;
  },
});

export const statusAgrees = handlerRule({
  id: 'status-agrees',
  class: 'convention',
  rule:
    'A server’s status agrees with its messages: it shows their term, the role that sends them, the vote that it ' +
    'cast, and no leader other than that of its term.',
  source: 'the handout',
  cause: [
    {
      saying: ['Its status has leader'],
      text:
        'Set `leader` when you win or accept a heartbeat. Clear it in a new term, when you step down, and when you ' +
        'time out.',
    },
    { saying: ['its status has votedFor'], text: 'Set votedFor to the candidate whenever you grant a vote.' },
    {
      saying: ['Reply for term'],
      text: 'A reply must carry your own term, as it is after you have adopted a newer one.',
    },
    { saying: ['but sends requestVote for'], text: 'Increase your term before you build the request.' },
  ],
  lecture: 'terms',
  goal: 'a status names a leader',
  judge(handler) {
    const { node, from, sends, before, after } = handler;
    for (const { to, message } of sends) {
      if (message.term < after.term && handler.message === null) continue; // it was queued before the term changed
      if (isFromLeader(message) && before.role !== 'leader' && after.role !== 'leader')
        return `${node} is ${after.role} in term ${after.term}, but sends ${message.type}.`;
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
    const is = `${node} is ${after.role} in term ${after.term}`;
    return `${is}. Its status has leader: ${after.leader} instead of ${leader}.`;
  },
});
