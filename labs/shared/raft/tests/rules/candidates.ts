/** How an election starts, and when it is won (§5.2). */
import { causeOf, type NodeId, sentIn, type Tracker, typed, violationKind } from '#course';
import type { PreVote, RequestVote } from '../../messages.ts';
import { misreportedLog } from '../causes/logs.ts';
import { falseHeartbeat, falseWin, wrongTerm } from '../causes/votes.ts';
import { describeEnd, isFromLeader, isUpToDate, type LogEnd, type RaftTypes } from '../protocol.ts';
import { type Cluster, describeVotes, isAlone, isQuorum } from './configurations.ts';
import {
  becomesLeader,
  beginsTerm,
  forbiddenMessage,
  type Handler,
  hearsLeader,
  messageTo,
  wrongMessage,
  wrongStatus,
} from './handlers.ts';
import { configurationIn, eachHandler, leftOut, type Server, serverWithLog, serverWithoutLog } from './servers.ts';
import { lastEntryOf } from './stored-log.ts';

const { nodeRule } = typed<RaftTypes>();

const campaignsInOldTerm = violationKind(
  ({ node, before }: Handler) =>
    `${node}, ${before.role} in term ${before.term}, campaigns without starting a new term.`,
);

export const candidateAsks = nodeRule({
  id: 'candidate-asks',
  class: 'liveness',
  rule: 'To start an election, a server moves to a new term and requests votes from all peers whose votes count.',
  source: 'Raft §5.2',
  cause: [
    causeOf(
      campaignsInOldTerm,
      'Increase the term in the same handler in which you become a candidate and ask for votes.',
    ),
    wrongTerm,
  ],
  lecture: 'elections',
  goal: 'a server starts an election',
  perNode: serverWithoutLog,
  on: {
    handled: eachHandler((handler, server) => {
      const { node, before, after } = handler;
      if (!beginsTerm(handler)) {
        // A request may have waited in a queue until its election was over.
        const asks = (sentIn(handler, 'requestVote')?.term ?? -1) >= after.term && !isDecided(handler);
        const stands = after.role === 'candidate' || asks;
        if (!stands || before.role === 'candidate') return false;
        return wrongStatus(handler, 'term', { above: Math.max(before.term, after.term) }, campaignsInOldTerm(handler));
      }
      const peer = leftOut(handler, server, 'requestVote');
      if (peer === undefined) return true;
      return {
        description: `${node} goes from term ${before.term} to term ${after.term}, but does not ask ${peer} for its vote.`,
        must: `ask ${peer} for its vote`,
        absent: messageTo(peer, { type: 'requestVote' }),
        isDone: (later) => sentIn(later, 'requestVote', peer) !== undefined || followsLeader(later),
      };
    }),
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

export const noVotes = (node: NodeId): Answers => new Answers(node);

/** The votes that have reached the server in its current term, including this handler's. */
export function countVotes(handler: Handler, server: Server<Answers>): Answers {
  const { node, message, from, before, after } = handler;
  if (after.term !== before.term) server.memory = noVotes(node);
  else if (message?.type === 'voteReply' && message.term === after.term && from !== null)
    server.memory.add(from, message.granted);
  return server.memory;
}

/** The votes that have reached a candidate in its term, and the configuration in which it counts them. */
export interface Election {
  readonly node: NodeId;
  readonly term: number;
  readonly votes: readonly NodeId[];
  readonly cluster: Cluster;
}

export const winsWithoutQuorum = violationKind(
  ({ node, term, votes, cluster }: Election) =>
    `${node} becomes leader of term ${term}, with these votes: ${describeVotes(votes, cluster)}.`,
);

/** A server's latest election. A crash does not undo it: a leader may resume its term, as in openraft. */
interface Campaign {
  readonly term: number;
  readonly voters: Set<NodeId>;
  isWon: boolean;
}

const newCampaign = (node: NodeId, term: number): Campaign => ({ term, voters: new Set([node]), isWon: false });

/** Unlike a rule's `memory`, this one outlives a crash. */
const campaigner: Tracker<Server<Campaign>, RaftTypes> = {
  ...serverWithoutLog,
  initial: (node, context) => ({ ...serverWithoutLog.initial(node, context), memory: newCampaign(node, 0) }),
};

export const electedByMajority = nodeRule({
  id: 'elected-by-majority',
  class: 'safety',
  rule: 'A server becomes leader, or sends heartbeats, only in a term in which a majority has voted for it.',
  source: 'Raft §5.2',
  cause: [causeOf(winsWithoutQuorum, falseWin), falseHeartbeat],
  lecture: 'elections',
  goal: 'a candidate wins',
  perNode: campaigner,
  on: {
    // A vote counts even if a crash cuts off the handler that receives it.
    deliver({ from, message }, { memory }: Server<Campaign>) {
      if (message.type === 'voteReply' && message.granted && message.term === memory.term) memory.voters.add(from);
    },
    handled: eachHandler((handler, server: Server<Campaign>) => {
      const { node, sends, before, after } = handler;
      if (server.memory.term !== after.term) server.memory = newCampaign(node, after.term);
      const campaign = server.memory;
      const wins = becomesLeader(handler);
      if (!wins && after.role === 'leader') return false;
      const heartbeat = wins
        ? undefined
        : sends.find(({ message }) => isFromLeader(message) && message.term >= after.term);
      if (!wins && heartbeat === undefined) return false;
      if (before.role === 'leader' && before.term === after.term) return false;
      const cluster = configurationIn(before, server);
      campaign.isWon ||= isQuorum(cluster, (id) => campaign.voters.has(id));
      if (campaign.isWon) return wins;
      if (heartbeat !== undefined) {
        const description = `${node} is ${after.role} in term ${after.term}, which it has not won, but sends heartbeats.`;
        return forbiddenMessage(handler, heartbeat.message, description);
      }
      const election = { node, term: after.term, votes: [...campaign.voters], cluster };
      return wrongStatus(handler, 'role', { isNot: 'leader' }, winsWithoutQuorum(election));
    }),
  },
});

export const ignoresQuorum = violationKind(
  ({ node, term, votes, cluster }: Election) =>
    `${node} remains a candidate in term ${term}, with these votes: ${describeVotes(votes, cluster)}.`,
);

const waitsAlone = violationKind(
  ({ node, term }: Election) => `${node} remains a candidate in term ${term}, although it is the only voter.`,
);

export const majorityWins = nodeRule({
  id: 'majority-wins',
  class: 'liveness',
  rule: 'A candidate for which a majority has voted becomes leader.',
  source: 'Raft §5.2',
  cause: [
    causeOf(waitsAlone, 'In a cluster of one no reply ever arrives, so also count the votes when the election starts.'),
    'A vote is not counted, or the threshold is too high. Your own vote counts too.',
  ],
  lecture: 'elections',
  goal: 'a candidate wins',
  perNode: serverWithoutLog,
  memory: noVotes,
  on: {
    handled: eachHandler((handler, server) => {
      const { node, before, after } = handler;
      const { yes, binding } = countVotes(handler, server);
      if (after.role !== 'candidate') return becomesLeader(handler);
      const cluster = configurationIn(before, server);
      if (!isQuorum(cluster, (id) => binding.has(id))) return false;
      const kind = isAlone(cluster, node) ? waitsAlone : ignoresQuorum;
      return wrongStatus(handler, 'role', { is: 'leader' }, kind({ node, term: after.term, votes: [...yes], cluster }));
    }),
  },
});

const misreportsLog = violationKind(
  ({ node, own, reported }: { node: NodeId; own: LogEnd; reported: RequestVote | PreVote }) =>
    `${node}'s log ${describeEnd(own)}, but its ${reported.type} says that it ${describeEnd(reported)}.`,
);

/** The request that this handler sends does not say that its log ends at `own`. */
export function wrongReport(handler: Handler, own: LogEnd, reported: RequestVote | PreVote) {
  const field = reported.lastLogIndex === own.lastLogIndex ? 'lastLogTerm' : 'lastLogIndex';
  return wrongMessage(
    handler,
    reported,
    field,
    { is: own[field] },
    misreportsLog({ node: handler.node, own, reported }),
  );
}

/** The server's term has a leader, so a request that it has queued cannot win, and its log may have changed since. */
export const isDecided = ({ after }: Handler): boolean =>
  after.role === 'leader' || (after.role === 'follower' && after.leader !== null);

/** A candidate that reports less than it has only loses votes: see `freshLogAccepted`. */
export const logReported = nodeRule({
  id: 'log-reported',
  class: 'safety',
  rule: 'A candidate never reports a log that is more up-to-date than the one it has.',
  source: 'Raft §5.4.1',
  cause: [misreportedLog],
  lecture: 'the-up-to-date-rule',
  goal: 'a server with entries in its log asks for votes',
  perNode: serverWithLog,
  on: {
    handled: eachHandler((handler, { log }) => {
      const { after } = handler;
      const sent = sentIn(handler, 'requestVote');
      if (sent?.term !== after.term || isDecided(handler)) return false;
      const end = lastEntryOf(log);
      return isUpToDate(end, sent) ? end.lastLogIndex > 0 : wrongReport(handler, end, sent);
    }),
  },
});
