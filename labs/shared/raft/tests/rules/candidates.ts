/** How an election starts, and when it is won (§5.2). */
import type { NodeId } from '#course';
import { describeVotes, isAlone, isQuorum } from './configurations.ts';
import { becomesLeader, beginsTerm, configurationIn, handlerRule, leftOut, sentIn } from './handler-rule.ts';
import { describeEnd, isFromLeader } from './servers.ts';
import { lastEntryOf } from './stored-log.ts';

export const candidateAsks = handlerRule({
  id: 'candidate-asks',
  class: 'liveness',
  rule: 'To start an election, a server increases its term by 1, votes for itself, and requests votes from all peers.',
  source: 'Raft §5.2',
  cause: 'Every election needs all three steps, including one after a split vote.',
  lecture: 'elections',
  goal: 'a server starts an election',
  judge(handler, server) {
    const { node, before, after } = handler;
    if (!beginsTerm(handler)) {
      const stands = after.role === 'candidate' || sentIn(handler, 'requestVote') !== undefined;
      if (!stands || before.role === 'candidate') return false;
      return `${node}, ${before.role} in term ${before.term}, campaigns without starting a new term.`;
    }
    const begins = `${node} goes from term ${before.term} to term ${after.term}`;
    if (after.term !== before.term + 1) return `${begins}.`;
    if (after.role !== 'candidate' && after.role !== 'leader') return `${begins}, but is a ${after.role} in that term.`;
    if (after.votedFor !== node) return `${begins}, but does not vote for itself.`;
    const peer = leftOut(handler, server, 'requestVote');
    return peer === undefined || `${begins}, but does not ask ${peer} for its vote.`;
  },
});

/** The answers to one request, starting with the requester's own yes. */
export class Answers {
  readonly yes = new Set<NodeId>();
  readonly no = new Set<NodeId>();
  /** Servers whose first answer was yes. Only these must be counted, since etcd ignores a server's later answers. */
  readonly binding = new Set<NodeId>();

  constructor(asker: NodeId) {
    this.add(asker, true);
  }

  add(voter: NodeId, granted: boolean): void {
    if (granted && !this.no.has(voter)) this.binding.add(voter);
    (granted ? this.yes : this.no).add(voter);
  }
}

export const electedByMajority = handlerRule({
  id: 'elected-by-majority',
  class: 'safety',
  rule:
    'A candidate becomes leader exactly when a majority has voted for it in its current term. ' +
    'Only a leader sends heartbeats.',
  source: 'Raft §5.2',
  cause:
    'Count servers, not messages: yourself, plus those that granted their vote in this term while you are still ' +
    'a candidate. A majority is more than half of all servers. A leader that steps down must stop its heartbeats.',
  lecture: 'elections',
  goal: 'a candidate wins',
  memory: ({ node }) => new Answers(node),
  judge(handler, server) {
    const { node, message, from, before, after } = handler;
    const cluster = configurationIn(before, server);
    if (after.role !== 'leader' && before.role !== 'leader' && sentIn(handler, 'appendEntries'))
      return `${node} is ${after.role} in term ${after.term}, but sends appendEntries.`;
    if (after.term !== before.term) server.memory = new Answers(node);
    const stands = before.role === 'candidate' && message?.term === before.term;
    if (stands && message.type === 'voteReply' && from !== null) server.memory.add(from, message.granted);
    const { yes, no, binding } = server.memory;
    if (becomesLeader(handler)) {
      if (isQuorum(cluster, (id) => yes.has(id)) && (stands || isAlone(cluster, node))) return true;
      const votes = `with these votes: ${describeVotes(yes, cluster)}`;
      const how =
        before.role === 'candidate' || beginsTerm(handler) ? votes : `though it was a ${before.role}, not a candidate`;
      return `${node} becomes leader of term ${after.term}, ${how}.`;
    }
    if (after.role === 'candidate' && isQuorum(cluster, (id) => binding.has(id)))
      return `${node} remains a candidate in term ${after.term}, with these votes: ${describeVotes(yes, cluster)}.`;
    const givesUp = stands && after.role === 'follower' && !isFromLeader(message);
    if (!givesUp || !isQuorum(cluster, (id) => !no.has(id))) return false;
    return `${node} gives up after ${message.type} from ${from}, though it can still win term ${after.term}.`;
  },
});

export const logReported = handlerRule({
  id: 'log-reported',
  class: 'safety',
  rule: 'A candidate reports the index and the term of its last entry.',
  source: 'Raft §5.4.1',
  cause: 'Indices start at 1, so the last entry is log.read(log.length). Its term is not currentTerm.',
  lecture: 'the-up-to-date-rule',
  goal: 'a server with entries in its log asks for votes',
  readsLog: true,
  judge({ node, sends, after }, { log }) {
    if (after.role === 'leader') return false; // it needed no vote, and may have appended since asking
    let reports = false;
    for (const { message } of sends) {
      if (message.type !== 'requestVote' && message.type !== 'preVote') continue;
      const end = lastEntryOf(log);
      if (message.lastLogIndex !== end.lastLogIndex || message.lastLogTerm !== end.lastLogTerm)
        return `${node}'s log ${describeEnd(end)}, but its ${message.type} says that it ${describeEnd(message)}.`;
      reports = end.lastLogIndex > 0;
    }
    return reports;
  },
});
