/** What the term of a message means for its receiver, and what a server reports about itself (§5.1). */
import { causeOf, type NodeId, typed, violationKind } from '#course';
import type { RaftMessage } from '../../messages.ts';
import { missedTerm, wrongTerm } from '../causes/votes.ts';
import { isFromLeader, isYes, type RaftTypes } from '../protocol.ts';
import {
  describeReceipt,
  forbiddenMessage,
  type Handler,
  hearsLeader,
  wrongMessage,
  wrongStatus,
  wrongVote,
} from './handlers.ts';
import { OpenRequests } from './open-requests.ts';
import { eachHandler, maySayNo, serverWithoutLog } from './servers.ts';

const { nodeRule } = typed<RaftTypes>();

/** Not a safety rule: to ignore a message is to lose it. Other rules catch a server that acts in the wrong term. */
export const stepsDown = nodeRule({
  id: 'steps-down',
  class: 'liveness',
  rule:
    'A server that sees a newer term in a request or an awaited reply, or hears from the leader of its own term, ' +
    'becomes a follower in that term. It may ignore candidates while a leader seems alive.',
  source: 'Raft §5.1, §5.2',
  cause: [missedTerm],
  lecture: 'terms',
  goal: 'a candidate or a leader steps down',
  perNode: serverWithoutLog,
  memory: () => new OpenRequests(),
  on: {
    handled: eachHandler((handler, server) => {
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
      const description = `${describeReceipt(handler)} Afterwards it is ${after.role} in term ${after.term}.`;
      return after.term === message.term
        ? wrongStatus(handler, 'role', { is: 'follower' }, description)
        : wrongStatus(handler, 'term', { is: message.term }, description);
    }),
  },
});

/** A handler, and one message that it sends. */
type Sent = Handler & { readonly sent: RaftMessage };

const saysYes = violationKind((it: Sent) => `${describeReceipt(it)} It says yes, with term ${it.sent.term}.`);

function wrongYes(handler: Handler, sent: RaftMessage) {
  const description = saysYes({ ...handler, sent });
  if (sent.type === 'voteReply') return wrongVote(handler, description);
  if (sent.type === 'appendReply') return wrongMessage(handler, sent, 'success', { is: false }, description);
  return forbiddenMessage(handler, sent, description);
}

export const staleTermRefused = nodeRule({
  id: 'stale-term-refused',
  class: 'safety',
  rule: 'A server’s term never decreases, and it never says yes in a term that it has left.',
  source: 'Raft §5.1',
  cause: [
    causeOf(saysYes, 'Compare the term of a request with your own before you act on it, and refuse an older one.'),
    wrongTerm,
  ],
  lecture: 'terms',
  goal: 'a message from an older term arrives',
  perNode: serverWithoutLog,
  on: {
    handled: eachHandler((handler) => {
      const { node, message, from, sends, before, after } = handler;
      if (after.term < before.term) {
        const description = `${node} goes back from term ${before.term} to term ${after.term}.`;
        return wrongStatus(handler, 'term', { atLeast: before.term }, description);
      }
      if (message === null || message.term >= before.term || message.type === 'preVoteReply') return false;
      // A yes that carries the newer term deposes the sender. It can do harm only if it acknowledges entries.
      const yes = sends.find(({ to, message: reply }) => {
        if (to !== from || !isYes(reply)) return false;
        return reply.term < before.term || (reply.type === 'appendReply' && reply.matchIndex > 0);
      });
      return yes === undefined || wrongYes(handler, yes.message);
    }),
  },
});

const sendsOtherTerm = violationKind(
  ({ node, after, sent }: Sent) => `${node} is in term ${after.term}, but sends ${sent.type} for term ${sent.term}.`,
);
const showsOtherVote = violationKind(
  ({ node, after, to }: Handler & { readonly to: NodeId }) =>
    `${node} votes for ${to}, but its status has votedFor: ${after.votedFor}.`,
);
const showsOtherLeader = violationKind(
  ({ node, after, leader }: Handler & { readonly leader: NodeId | null }) =>
    `${node} is ${after.role} in term ${after.term}. Its status has leader: ${after.leader} instead of ${leader}.`,
);

export const statusAgrees = nodeRule({
  id: 'status-agrees',
  class: 'convention',
  rule:
    'A server’s status agrees with its messages: it shows their term, the role that sends them, the vote that it ' +
    'cast, and no leader other than that of its term.',
  source: 'the handout',
  cause: [
    causeOf(
      showsOtherLeader,
      'Set `leader` when you win or accept a heartbeat. Clear it in a new term, when you step down, and when you ' +
        'time out.',
    ),
    causeOf(showsOtherVote, 'Set votedFor to the candidate whenever you grant a vote.'),
    causeOf(sendsOtherTerm, 'A reply must carry your own term, as it is after you have adopted a newer one.', {
      if: (_, { sent }) => sent.type.endsWith('Reply'),
    }),
    causeOf(sendsOtherTerm, 'Increase your term before you build the request.', {
      if: (_, { sent }) => sent.type === 'requestVote',
    }),
  ],
  lecture: 'terms',
  goal: 'a status names a leader',
  perNode: serverWithoutLog,
  on: {
    handled: eachHandler((handler) => {
      const { node, from, sends, before, after } = handler;
      for (const { to, message } of sends) {
        if (message.term < after.term && handler.message === null) continue; // it was queued before the term changed
        if (isFromLeader(message) && before.role !== 'leader' && after.role !== 'leader') {
          const description = `${node} is ${after.role} in term ${after.term}, but sends ${message.type}.`;
          return forbiddenMessage(handler, message, description);
        }
        if (message.type !== 'preVote' && message.term !== after.term) {
          const description = sendsOtherTerm({ ...handler, sent: message });
          return wrongMessage(handler, message, 'term', { is: after.term }, description);
        }
        if (message.type === 'voteReply' && message.granted && after.votedFor !== to)
          return wrongStatus(handler, 'votedFor', { is: to }, showsOtherVote({ ...handler, to }));
      }
      const isFollower = after.role === 'follower';
      const follows = isFollower && hearsLeader(handler);
      const leader = after.role === 'leader' ? node : follows ? from : null;
      if (after.leader === leader) return leader !== null;
      const stays = isFollower && !follows && before.role === 'follower' && before.term === after.term;
      if (stays && after.leader === before.leader) return false;
      // Following a stale leader violates another rule.
      if (isFollower && handler.message?.type === 'appendEntries' && after.leader === from) return false;
      return wrongStatus(handler, 'leader', { is: leader }, showsOtherLeader({ ...handler, leader }));
    }),
  },
});
