/** With the option `preVote`, a server asks whether it could win before it disrupts the cluster (thesis §9.6). */
import { causeOf, type NodeId, sentIn, typed, violationKind } from '#course';
import type { PreVote, PreVoteReply } from '../../messages.ts';
import { wrongPreVoteAnswer } from '../causes/logs.ts';
import { falsePreVote, lostPreVote } from '../causes/votes.ts';
import { isUpToDate, type LogEnd, type RaftTypes } from '../protocol.ts';
import { Answers } from './candidates.ts';
import { type Cluster, describeVotes, isAlone, isQuorum } from './configurations.ts';
import { beginsTerm, type Handler, messageTo, wrongMessage, wrongStatus } from './handlers.ts';
import { configurationIn, eachHandler, leftOut, maySayNo, serverWithLog, serverWithoutLog } from './servers.ts';
import { lastEntryOf } from './stored-log.ts';
import { describeLogs } from './voters.ts';

const { nodeRule } = typed<RaftTypes>();

/** The answers from all rounds, and from the latest: a pre-candidate that times out may keep them, or forget them. */
const noAnswers = (node: NodeId) => ({ all: new Answers(node), latest: new Answers(node) });

/** A handler, and the pre-votes that have reached its server. */
type PreVotes = Handler & { readonly votes: readonly NodeId[]; readonly cluster: Cluster };

const givesUp = violationKind(
  ({ node, from }: Handler) =>
    `${node} gives up after the answer from ${from}, though it can still get a majority of pre-votes.`,
);
const standsWithoutQuorum = violationKind(
  ({ node, before, after, votes, cluster }: PreVotes) =>
    `${node}, ${before.role} until now, starts term ${after.term} with these pre-votes: ` +
    `${describeVotes(votes, cluster)}.`,
);
const ignoresPreVotes = violationKind(
  ({ node, before, votes, cluster }: PreVotes) =>
    `${node} does not start term ${before.term + 1}, despite these pre-votes: ${describeVotes(votes, cluster)}.`,
);
const asksWrongly = violationKind(
  ({ node, after, request }: Handler & { readonly request: PreVote }) =>
    `${node}, ${after.role} in term ${after.term}, asks for pre-votes for term ${request.term}.`,
);

export const preVoteFirst = nodeRule({
  id: 'pre-vote-first',
  class: 'liveness',
  rule: 'A server starts a new term exactly when a majority has granted it a pre-vote for that term.',
  source: 'thesis §9.6',
  cause: [
    causeOf(givesUp, 'One refusal decides nothing. Remain a pre-candidate, and wait for the other answers.'),
    causeOf(asksWrongly, 'Become a preCandidate, keep your term, and ask for that term + 1.'),
    causeOf(standsWithoutQuorum, falsePreVote),
    causeOf(ignoresPreVotes, lostPreVote),
  ],
  lecture: 'pre-vote',
  goal: 'a server wins a pre-vote',
  perNode: serverWithoutLog,
  memory: noAnswers,
  on: {
    handled: eachHandler((handler, server) => {
      const { node, message, from, before, after } = handler;
      const { memory, options } = server;
      const cluster = configurationIn(before, server);
      if (!options.preVote || message?.type === 'timeoutNow') return false;
      const next = before.term + 1;
      const wasAsking = before.role === 'preCandidate';
      if (!wasAsking && memory.all.yes.size + memory.all.no.size > 1) server.memory = noAnswers(node);
      const { all, latest } = server.memory;
      if (wasAsking && message?.type === 'preVoteReply' && from !== null) {
        // A voter that is already in the next term may say yes, but its term makes the pre-candidate a follower.
        const counts = message.asked === next && message.term <= before.term;
        if (counts) for (const answers of [all, latest]) answers.add(from, message.granted);
        if (after.role === 'follower' && after.term === before.term && isQuorum(cluster, (id) => !all.no.has(id)))
          return wrongStatus(handler, 'role', { is: 'preCandidate' }, givesUp(handler));
      }
      if (beginsTerm(handler)) {
        if (isQuorum(cluster, (id) => all.yes.has(id))) return !isAlone(cluster, node);
        const description = standsWithoutQuorum({ ...handler, votes: [...all.yes], cluster });
        return wrongStatus(handler, 'term', { is: before.term }, description);
      }
      if ((wasAsking || after.role === 'preCandidate') && isQuorum(cluster, (id) => latest.binding.has(id))) {
        const description = ignoresPreVotes({ ...handler, votes: [...latest.yes], cluster });
        return wrongStatus(handler, 'term', { is: next }, description);
      }
      // A request may have waited in a queue while its sender changed its role.
      if (message === null && !wasAsking && after.role === before.role) return false;
      const asks = sentIn(handler, 'preVote');
      if (asks !== undefined) {
        if (asks.term !== next)
          return wrongMessage(handler, asks, 'term', { is: next }, asksWrongly({ ...handler, request: asks }));
        if (after.role !== 'preCandidate')
          return wrongStatus(handler, 'role', { is: 'preCandidate' }, asksWrongly({ ...handler, request: asks }));
        server.memory.latest = new Answers(node);
      }
      const peer =
        asks !== undefined || (!wasAsking && after.role === 'preCandidate')
          ? leftOut(handler, server, 'preVote')
          : undefined;
      if (peer === undefined) return false;
      return {
        description: `${node} times out, but does not ask ${peer} for a pre-vote.`,
        must: `ask ${peer} for a pre-vote`,
        absent: messageTo(peer, { type: 'preVote' }),
        isDone: (later) => sentIn(later, 'preVote', peer) !== undefined,
      };
    }),
  },
});

/** A handler that receives this request. */
type Asked = Handler & { readonly request: PreVote };
type Answered = Asked & { readonly reply: PreVoteReply };

const describeAsking = ({ node, from, before, request }: Asked): string =>
  `${from} asks ${node}, in term ${before.term}, for a pre-vote for term ${request.term}.`;

const changesState = violationKind(
  (it: Asked & { readonly field: 'term' | 'votedFor' | 'role' }) =>
    `${describeAsking(it)} ${it.node} changes its ${it.field} to ${it.after[it.field]}.`,
);
const doesNotAnswer = violationKind((it: Asked) => `${describeAsking(it)} It gets no answer.`);
const answersOtherTerm = violationKind(
  (it: Answered) => `${describeAsking(it)} The reply contains asked: ${it.reply.asked}.`,
);
const decidesWrongly = violationKind(
  (it: Answered & { readonly own: LogEnd }) =>
    `${describeAsking(it)} ${describeLogs(it)} ${it.node} ${it.reply.granted ? 'grants' : 'refuses'} it.`,
);

export const preVoteAnswered = nodeRule({
  id: 'pre-vote-answered',
  class: 'liveness',
  rule:
    'Unless a leader seems alive, a server grants a pre-vote for a newer term and an up-to-date log. It refuses one ' +
    'if it could not cast that vote. A pre-vote does not change the voter’s state.',
  source: 'thesis §9.6',
  cause: [
    causeOf(
      changesState,
      'A preVote is only a question. Keep it away from the code that adopts newer terms and casts votes.',
    ),
    causeOf(doesNotAnswer, 'Answer with a refusal too, because it tells the sender your term.'),
    causeOf(answersOtherTerm, '`asked` must repeat the term of the request, and `term` must be your own.'),
    causeOf(decidesWrongly, wrongPreVoteAnswer),
  ],
  lecture: 'pre-vote',
  goal: 'a server grants a pre-vote',
  perNode: serverWithLog,
  on: {
    handled: eachHandler((handler, server) => {
      const { message: request, from, before, after } = handler;
      if (request?.type !== 'preVote') return false;
      const field = (['term', 'votedFor', 'role'] as const).find((it) => after[it] !== before[it]);
      if (field !== undefined)
        return wrongStatus(handler, field, { is: before[field] }, changesState({ ...handler, request, field }));
      const reply = sentIn(handler, 'preVoteReply', from);
      if (!reply?.granted && maySayNo(handler, server)) return false;
      if (reply === undefined)
        return {
          description: doesNotAnswer({ ...handler, request }),
          must: `answer ${from}`,
          absent: messageTo(from, { type: 'preVoteReply' }),
          isDone: (later) => sentIn(later, 'preVoteReply', from) !== undefined,
        };
      if (reply.asked !== request.term) {
        const description = answersOtherTerm({ ...handler, request, reply });
        return wrongMessage(handler, reply, 'asked', { is: request.term }, description);
      }
      const own = lastEntryOf(server.log);
      const isFresh = isUpToDate(request, own);
      // A server that could still cast its real vote in this term may answer either way.
      if (isFresh && request.term === before.term && (before.votedFor ?? from) === from) return false;
      if (reply.granted === (isFresh && request.term > before.term)) return reply.granted;
      const description = decidesWrongly({ ...handler, request, reply, own });
      return wrongMessage(handler, reply, 'granted', { is: !reply.granted }, description);
    }),
  },
});
