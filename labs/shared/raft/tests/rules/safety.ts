/** Safety properties that span servers and crashes. They look at single effects, so model checks can use them too. */
import { type Facts, type NodeId, type Ref, typed, Violation } from '#course';
import type { HardState } from '../../messages.ts';
import { describeState, hardStateOf, isFromLeader, isJudged, preparedState, type RaftTypes } from './servers.ts';

const { property } = typed<RaftTypes>();

interface Leaders {
  [term: number]: { readonly node: NodeId; readonly ref: Ref };
}

function leads(leaders: Leaders, { node, ref }: Facts['crash'], term: number): Leaders | Violation {
  leaders[term] ??= { node, ref };
  const first = leaders[term];
  if (first.node === node) return leaders;
  return new Violation(`${first.node} and ${node} are both leaders of term ${term}.`, first.ref, ref);
}

export const electionSafety = property<Leaders>({
  id: 'election-safety',
  class: 'safety',
  isGuarantee: true,
  rule: 'At most one leader is elected per term.',
  source: 'Raft §5.2, Figure 3',
  cause:
    'Any two majorities have a server in common, so either a server voted twice in this term, or one of the two ' +
    'leaders had no majority. Count the votes that reached each of them.',
  lecture: 'why-one-leader',
  kind: 'always',
  initial: () => ({}),
  on: {
    status(leaders, fact) {
      const status = fact.after;
      return status?.role === 'leader' ? leads(leaders, fact, status.term) : leaders;
    },
    send(leaders, fact) {
      const { message } = fact;
      return isFromLeader(message) && isJudged(fact.node) ? leads(leaders, fact, message.term) : leaders;
    },
  },
  goal: 'a server becomes leader',
  exercised: (leaders) => Object.keys(leaders).length > 0,
});

/** The candidate that the sender voted for, according to this message. A candidate has voted for itself. */
function voteIn(fact: Facts<RaftTypes>['send']): NodeId | undefined {
  const { message } = fact;
  if (message.type === 'requestVote') return fact.node;
  return message.type === 'voteReply' && message.granted ? fact.to : undefined;
}

/** Undefined for any other write. */
function written({ op }: Facts['write']): HardState | undefined {
  if (!('key' in op) || op.key !== 'hardState') return undefined;
  return hardStateOf(op.kind === 'set' ? op.value : undefined);
}

interface Votes {
  /** Each server's latest vote. Other rules catch a term that decreases. */
  readonly latest: { [voter: NodeId]: HardState & { readonly ref: Ref } };
  readonly leaders: { [term: number]: NodeId };
  exercised: boolean;
}

/** A vote may move to the leader of its term: that election is over. */
function changedVote({ latest, leaders }: Votes, { node, ref }: Facts['crash'], now: HardState): Violation | undefined {
  const [vote, { currentTerm, votedFor }] = [latest[node], now];
  if (vote?.currentTerm !== currentTerm || vote.votedFor === votedFor || leaders[currentTerm] === votedFor)
    return undefined;
  const then = votedFor === null ? 'erases this vote' : `votes for ${votedFor}`;
  const because = `${node} voted for ${vote.votedFor} in term ${currentTerm}. In the same term it ${then}.`;
  return new Violation(because, vote.ref, ref);
}

export const oneVotePerTerm = property<Votes>({
  id: 'one-vote-per-term',
  class: 'safety',
  rule: 'A server votes for at most one candidate per term, including itself, and never withdraws that vote.',
  source: 'Raft §5.2',
  cause:
    'votedFor is not set, not checked, or cleared too often. Clear it only when the term increases: ' +
    'not on a heartbeat, not when you step down within a term, and not at boot.',
  lecture: 'votes',
  kind: 'always',
  initial: () => ({ latest: {}, leaders: {}, exercised: false }),
  on: {
    send(votes, fact) {
      const { node, ref, message } = fact;
      if (isFromLeader(message)) votes.leaders[message.term] ??= node;
      const votedFor = voteIn(fact);
      if (votedFor === undefined || !isJudged(node)) return votes;
      votes.exercised ||= votedFor !== node;
      const vote = { currentTerm: message.term, votedFor, ref };
      if (message.term > (votes.latest[node]?.currentTerm ?? -1)) votes.latest[node] = vote;
      return changedVote(votes, fact, vote) ?? votes;
    },
    write(votes, fact) {
      const stored = written(fact);
      return (stored && changedVote(votes, fact, stored)) ?? votes;
    },
  },
  goal: 'a server votes for another server',
  exercised: ({ exercised }) => exercised,
});

interface Disks {
  /** `durable` is what a crash leaves; `latest` differs from it after a lazy write. */
  readonly disks: { readonly [node: NodeId]: { durable: HardState; latest: HardState } };
  exercised: boolean;
}

export const survivesCrashes = property<Disks>({
  id: 'survives-crashes',
  class: 'safety',
  rule: 'A server’s term and vote are in stable storage before any message reveals them, and it restores both at boot.',
  source: 'Raft, Figure 2: persistent state',
  cause:
    "Call storage.set('hardState', { currentTerm, votedFor }) after every change to either, before you send, and " +
    'not lazily. Read both in onStart.',
  lecture: 'stable-storage',
  kind: 'always',
  initial(context) {
    const disk = (stored: HardState) => ({ durable: stored, latest: stored });
    const disks = context.nodes.filter(isJudged).map((node) => [node, disk(preparedState(context, node))]);
    return { disks: Object.fromEntries(disks), exercised: false };
  },
  on: {
    write(state, fact) {
      const { node, ref, lazy } = fact;
      const disk = state.disks[node];
      if (disk === undefined) return state;
      const { currentTerm } = disk.durable;
      disk.latest = written(fact) ?? disk.latest;
      if (!lazy) disk.durable = disk.latest;
      if (disk.durable.currentTerm >= currentTerm) return state;
      const because = `${node} had stored term ${currentTerm}, but replaces it with ${describeState(disk.durable)}.`;
      return new Violation(because, ref, ref);
    },
    crash(state, { node }) {
      const disk = state.disks[node];
      if (disk !== undefined) disk.latest = disk.durable;
      return state;
    },
    send(state, fact) {
      const { node, ref } = fact;
      const { type, term } = fact.message;
      const durable = state.disks[node]?.durable;
      if (durable === undefined || type === 'preVote' || term < durable.currentTerm) return state;
      const vote = voteIn(fact);
      if (term === durable.currentTerm && (vote === undefined || vote === durable.votedFor)) return state;
      const does = vote === undefined ? `sends ${type}` : vote === node ? 'asks for votes' : `votes for ${vote}`;
      const because = `${node} ${does} in term ${term}. If it crashed now, its hardState would contain ${describeState(durable)}.`;
      return new Violation(because, ref, ref);
    },
    status(state, { node, ref, before, after }) {
      const [status, stored] = [after, state.disks[node]?.latest];
      if (before !== null || status === null || stored === undefined) return state;
      state.exercised ||= stored.votedFor !== null;
      if (status.term === stored.currentTerm && status.votedFor === stored.votedFor) return state;
      const has = describeState({ currentTerm: status.term, votedFor: status.votedFor });
      return new Violation(`${node} boots with ${has}, but its hardState contains ${describeState(stored)}.`, ref, ref);
    },
  },
  goal: 'a server boots with a vote in its storage',
  exercised: ({ exercised }) => exercised,
});
