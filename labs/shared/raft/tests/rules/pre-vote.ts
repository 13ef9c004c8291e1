/** With the option `preVote`, a server asks whether it could win before it disrupts the cluster (thesis §9.6). */

import type { NodeId } from '#course';
import { wrongPreVoteAnswer } from '../causes/logs.ts';
import { findings } from '../causes/run.ts';
import { falsePreVote } from '../causes/votes.ts';
import { isUpToDate } from '../protocol.ts';
import { Answers } from './candidates.ts';
import { describeVotes, isAlone, isQuorum } from './configurations.ts';
import { beginsTerm, configurationIn, handlerRule, leftOut, maySayNo, sentIn } from './handler-rule.ts';
import { lastEntryOf } from './stored-log.ts';
import { describeLogs } from './voters.ts';

/** The answers from all rounds, and from the latest: a pre-candidate that times out may keep them, or forget them. */
const noAnswers = (node: NodeId) => ({ all: new Answers(node), latest: new Answers(node) });

export const preVoteFirst = handlerRule({
  id: 'pre-vote-first',
  class: 'liveness',
  rule: 'A server starts a new term exactly when a majority has granted it a pre-vote for that term.',
  source: 'thesis §9.6',
  cause: [
    {
      saying: ['gives up after'],
      text: 'One refusal decides nothing. Remain a pre-candidate, and wait for the other answers.',
    },
    {
      saying: ['asks for pre-votes for term'],
      text: 'Become a preCandidate, keep your term, and ask for that term + 1.',
    },
    ...findings(falsePreVote),
  ],
  lecture: 'pre-vote',
  goal: 'a server wins a pre-vote',
  memory: ({ node }) => noAnswers(node),
  judge(handler, server) {
    const { node, message, from, before, after } = handler;
    const { memory, options } = server;
    const cluster = configurationIn(before, server);
    if (!options.preVote || message?.type === 'timeoutNow') return false;
    const next = before.term + 1;
    const wasAsking = before.role === 'preCandidate';
    if (!wasAsking && memory.all.yes.size + memory.all.no.size > 1) server.memory = noAnswers(node);
    const { all, latest } = server.memory;
    if (wasAsking && message?.type === 'preVoteReply' && from !== null) {
      if (message.asked === next) for (const answers of [all, latest]) answers.add(from, message.granted);
      if (after.role === 'follower' && after.term === before.term && isQuorum(cluster, (id) => !all.no.has(id)))
        return `${node} gives up after the answer from ${from}, though it can still get a majority of pre-votes.`;
    }
    if (beginsTerm(handler)) {
      if (isQuorum(cluster, (id) => all.yes.has(id))) return !isAlone(cluster, node);
      return (
        `${node}, ${before.role} until now, starts term ${after.term} with these pre-votes: ` +
        `${describeVotes(all.yes, cluster)}.`
      );
    }
    if ((wasAsking || after.role === 'preCandidate') && isQuorum(cluster, (id) => latest.binding.has(id)))
      return `${node} does not start term ${next}, despite these pre-votes: ${describeVotes(latest.yes, cluster)}.`;
    // A request may have waited in a queue while its sender changed its role.
    if (message === null && !wasAsking && after.role === before.role) return false;
    const asks = sentIn(handler, 'preVote');
    if (asks !== undefined) {
      if (asks.term !== next || after.role !== 'preCandidate')
        return `${node}, ${after.role} in term ${after.term}, asks for pre-votes for term ${asks.term}.`;
      server.memory.latest = new Answers(node);
    }
    const peer =
      asks !== undefined || (!wasAsking && after.role === 'preCandidate')
        ? leftOut(handler, server, 'preVote')
        : undefined;
    if (peer === undefined) return false;
    return {
      because: `${node} times out, but does not ask ${peer} for a pre-vote.`,
      duty: `ask ${peer} for a pre-vote`,
      isDone: (later) => sentIn(later, 'preVote', peer) !== undefined,
    };
  },
});

export const preVoteAnswered = handlerRule({
  id: 'pre-vote-answered',
  class: 'liveness',
  rule:
    'Unless a leader seems alive, a server grants a pre-vote for a newer term and an up-to-date log. It refuses one ' +
    'if it could not cast that vote. A pre-vote does not change the voter’s state.',
  source: 'thesis §9.6',
  cause: [
    {
      saying: ['changes its'],
      text: 'A preVote is only a question. Keep it away from the code that adopts newer terms and casts votes.',
    },
    { saying: ['gets no answer'], text: 'Answer with a refusal too, because it tells the sender your term.' },
    { saying: ['contains asked'], text: '`asked` must repeat the term of the request, and `term` must be your own.' },
    ...findings(wrongPreVoteAnswer),
  ],
  lecture: 'pre-vote',
  goal: 'a server grants a pre-vote',
  readsLog: true,
  judge(handler, server) {
    const { node, message, from, before, after } = handler;
    if (message?.type !== 'preVote') return false;
    const asks = (then: string) =>
      `${from} asks ${node}, in term ${before.term}, for a pre-vote for term ${message.term}. ${then}`;
    const changed = (['term', 'votedFor', 'role'] as const).find((field) => after[field] !== before[field]);
    if (changed !== undefined) return asks(`${node} changes its ${changed} to ${after[changed]}.`);
    const reply = sentIn(handler, 'preVoteReply', from);
    if (!reply?.granted && maySayNo(handler, server)) return false;
    if (reply === undefined)
      return {
        because: asks('It gets no answer.'),
        duty: `answer ${from}`,
        isDone: (later) => sentIn(later, 'preVoteReply', from) !== undefined,
      };
    if (reply.asked !== message.term) return asks(`The reply contains asked: ${reply.asked}.`);
    const isFresh = isUpToDate(message, lastEntryOf(server.log));
    // A server that could still cast its real vote in this term may answer either way.
    if (isFresh && message.term === before.term && (before.votedFor ?? from) === from) return false;
    if (reply.granted === (isFresh && message.term > before.term)) return reply.granted;
    return asks(`${describeLogs(handler, message, server)} ${node} ${reply.granted ? 'grants' : 'refuses'} it.`);
  },
});
