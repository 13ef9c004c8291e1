/** How an election starts, and when it is won (§5.2). */

import type { NodeId } from '#course';
import { misreportedLog } from '../causes/logs.ts';
import { findings } from '../causes/run.ts';
import { falseWin, wrongTerm } from '../causes/votes.ts';
import { describeEnd, isFromLeader, isUpToDate, type LogEnd } from '../protocol.ts';
import { describeVotes, isQuorum } from './configurations.ts';
import {
  becomesLeader,
  beginsTerm,
  configurationIn,
  type Handler,
  handlerRule,
  hearsLeader,
  leftOut,
  type Server,
  sentIn,
} from './handler-rule.ts';
import { lastEntryOf } from './stored-log.ts';

export const candidateAsks = handlerRule({
  id: 'candidate-asks',
  class: 'liveness',
  rule: 'To start an election, a server moves to a new term and requests votes from all peers whose votes count.',
  source: 'Raft §5.2',
  cause: [
    {
      saying: ['without starting a new term'],
      text: 'Increase the term in the same handler in which you become a candidate and ask for votes.',
    },
    ...findings(wrongTerm),
  ],
  lecture: 'elections',
  goal: 'a server starts an election',
  judge(handler, server) {
    const { node, before, after } = handler;
    if (!beginsTerm(handler)) {
      const stands = after.role === 'candidate' || sentIn(handler, 'requestVote') !== undefined;
      if (!stands || before.role === 'candidate') return false;
      return `${node}, ${before.role} in term ${before.term}, campaigns without starting a new term.`;
    }
    const peer = leftOut(handler, server, 'requestVote');
    if (peer === undefined) return true;
    return {
      because: `${node} goes from term ${before.term} to term ${after.term}, but does not ask ${peer} for its vote.`,
      duty: `ask ${peer} for its vote`,
      isDone: (later) => sentIn(later, 'requestVote', peer) !== undefined || followsLeader(later),
    };
  },
});

/** The election is then over, so a candidate may drop the requests that it has yet to send. */
const followsLeader = (handler: Handler): boolean => hearsLeader(handler) && handler.after.role === 'follower';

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

export const noVotes = ({ node }: Handler): Answers => new Answers(node);

/** The votes that have reached the server in its current term, including this handler's. */
export function countVotes(handler: Handler, server: Server<Answers>): Answers {
  const { message, from, before, after } = handler;
  if (after.term !== before.term) server.memory = noVotes(handler);
  else if (message?.type === 'voteReply' && message.term === after.term && from !== null)
    server.memory.add(from, message.granted);
  return server.memory;
}

export const electedByMajority = handlerRule({
  id: 'elected-by-majority',
  class: 'safety',
  rule: 'A server becomes leader, or sends heartbeats, only in a term in which a majority has voted for it.',
  source: 'Raft §5.2',
  cause: findings(falseWin),
  lecture: 'elections',
  goal: 'a candidate wins',
  memory: noVotes,
  judge(handler, server) {
    const { node, sends, before, after } = handler;
    const { yes } = countVotes(handler, server);
    const wins = becomesLeader(handler);
    if (!wins && after.role === 'leader') return false;
    if (!wins && !sends.some(({ message }) => isFromLeader(message) && message.term >= after.term)) return false;
    if (before.role === 'leader' && before.term === after.term) return false;
    const cluster = configurationIn(before, server);
    if (isQuorum(cluster, (id) => yes.has(id))) return wins;
    if (!wins) return `${node} is ${after.role} in term ${after.term}, which it has not won, but sends heartbeats.`;
    return `${node} becomes leader of term ${after.term}, with these votes: ${describeVotes(yes, cluster)}.`;
  },
});

export const majorityWins = handlerRule({
  id: 'majority-wins',
  class: 'liveness',
  rule: 'A candidate for which a majority has voted becomes leader.',
  source: 'Raft §5.2',
  cause: [
    {
      saying: ['these votes: 1 of 1 ('],
      text: 'In a cluster of one no reply ever arrives, so also count the votes when the election starts.',
    },
    'A vote is not counted, or the threshold is too high. Your own vote counts too.',
  ],
  lecture: 'elections',
  goal: 'a candidate wins',
  memory: noVotes,
  judge(handler, server) {
    const { node, before, after } = handler;
    const { yes, binding } = countVotes(handler, server);
    if (after.role !== 'candidate') return becomesLeader(handler);
    const cluster = configurationIn(before, server);
    if (!isQuorum(cluster, (id) => binding.has(id))) return false;
    if (isQuorum(cluster, (id) => id === node))
      return `${node} remains a candidate in term ${after.term}, although it is the only voter.`;
    return `${node} remains a candidate in term ${after.term}, with these votes: ${describeVotes(yes, cluster)}.`;
  },
});

export const describeReport = ({ node }: Handler, end: LogEnd, sent: LogEnd & { readonly type: string }): string =>
  `${node}'s log ${describeEnd(end)}, but its ${sent.type} says that it ${describeEnd(sent)}.`;

/** A candidate that reports less than it has only loses votes: see `freshLogAccepted`. */
export const logReported = handlerRule({
  id: 'log-reported',
  class: 'safety',
  rule: 'A candidate never reports a log that is more up-to-date than the one it has.',
  source: 'Raft §5.4.1',
  cause: findings(misreportedLog),
  lecture: 'the-up-to-date-rule',
  goal: 'a server with entries in its log asks for votes',
  readsLog: true,
  judge(handler, { log }) {
    const { after } = handler;
    const sent = sentIn(handler, 'requestVote');
    // A leader needed no vote, and may have appended since asking.
    if (sent?.term !== after.term || after.role === 'leader') return false;
    const end = lastEntryOf(log);
    return isUpToDate(end, sent) ? end.lastLogIndex > 0 : describeReport(handler, end, sent);
  },
});
