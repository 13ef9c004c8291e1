/** Safety properties that span servers and crashes. They look at single effects, so model checks can use them too. */

import { type Facts, type NodeId, type PropertyContext, type Ref, typed, Violation } from '#course';
import type { HardState } from '../../messages.ts';
import { findings } from '../causes/run.ts';
import { forgottenVote, minorityLeader, secondVote, strayHeartbeat, unstoredState } from '../causes/votes.ts';
import {
  describeState,
  hardStateOf,
  isFromLeader,
  isJudged,
  isYes,
  preparedState,
  type RaftTypes,
} from '../protocol.ts';
import { figure2 } from './figure-2.ts';

const { property } = typed<RaftTypes>();

interface Leaders {
  [term: number]: { readonly node: NodeId; readonly ref: Ref };
}

/** A server that sends heartbeats acts as leader, whatever its status says. */
function leads(leaders: Leaders, { node, ref }: Facts['crash'], term: number): Leaders | Violation {
  leaders[term] ??= { node, ref };
  const first = leaders[term];
  if (first.node === node) return leaders;
  return new Violation({ facts: [first.ref, ref] }, `${first.node} and ${node} both act as leader of term ${term}.`);
}

export const electionSafety = property<Leaders>({
  id: 'election-safety',
  class: 'safety',
  isGuarantee: true,
  rule: 'At most one leader is elected per term.',
  source: 'Raft §5.2, Figure 3',
  cause: [
    ...findings(strayHeartbeat, secondVote, minorityLeader),
    'Any two majorities have a server in common, so either a server voted twice in this term, or one of the two ' +
      'leaders had no majority. Count the votes that reached each of them.',
  ],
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

/**
 * The candidate that the sender voted for, according to this message. Only the candidate itself counts its own vote,
 * so that vote binds it only once it leads.
 */
function voteIn({ node, to, message }: Facts<RaftTypes>['send']): NodeId | undefined {
  if (isFromLeader(message)) return node;
  return message.type === 'voteReply' && message.granted ? to : undefined;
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

/** Completes "it …" for each kind of fact in which a server can vote for itself. */
const ownVotes = {
  send: 'sends a heartbeat, which counts as a vote for itself',
  status: 'leads',
  write: 'stores a vote for itself',
};

/** Once a term has a leader, only the votes for that leader keep another server from winning it. */
function changedVote({ latest, leaders }: Votes, { node, ref }: Facts['crash'], now: HardState, ownVote: string) {
  const vote = latest[node];
  const { currentTerm, votedFor } = now;
  if (vote?.currentTerm !== currentTerm || vote.votedFor === votedFor) return undefined;
  if ((leaders[currentTerm] ?? vote.votedFor) !== vote.votedFor) return undefined;
  const then = votedFor === null ? 'erases this vote' : votedFor === node ? ownVote : `votes for ${votedFor}`;
  const did =
    vote.votedFor === node
      ? `acted as leader of term ${currentTerm}, which counts as a vote for itself`
      : `voted for ${vote.votedFor} in term ${currentTerm}`;
  return new Violation({ facts: [vote.ref, ref] }, `${node} ${did}. In the same term it ${then}.`);
}

function casts(votes: Votes, fact: Facts['crash'], currentTerm: number, votedFor: NodeId, ownVote: string) {
  const { node, ref } = fact;
  const changed = changedVote(votes, fact, { currentTerm, votedFor }, ownVote);
  if (votedFor === node) votes.leaders[currentTerm] ??= node;
  if (!isJudged(node)) return votes;
  votes.exercised ||= votedFor !== node;
  if (currentTerm > (votes.latest[node]?.currentTerm ?? -1)) votes.latest[node] = { currentTerm, votedFor, ref };
  return changed ?? votes;
}

export const oneVotePerTerm = property<Votes>({
  id: 'one-vote-per-term',
  class: 'safety',
  rule: 'A server’s vote counts for at most one candidate per term, including itself, and is kept while it counts.',
  source: 'Raft §5.2',
  cause: findings(strayHeartbeat, forgottenVote),
  lecture: 'votes',
  kind: 'always',
  initial: () => ({ latest: {}, leaders: {}, exercised: false }),
  on: {
    send(votes, fact) {
      const votedFor = voteIn(fact);
      return votedFor === undefined ? votes : casts(votes, fact, fact.message.term, votedFor, ownVotes.send);
    },
    status: (votes, fact) =>
      fact.after?.role === 'leader' ? casts(votes, fact, fact.after.term, fact.node, ownVotes.status) : votes,
    write(votes, fact) {
      const stored = written(fact);
      return (stored && changedVote(votes, fact, stored, ownVotes.write)) ?? votes;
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

function preparedDisks(context: PropertyContext<RaftTypes>): Disks {
  const disk = (stored: HardState) => ({ durable: stored, latest: stored });
  const disks = context.nodes.filter(isJudged).map((node) => [node, disk(preparedState(context, node))]);
  return { disks: Object.fromEntries(disks), exercised: false };
}

function write(state: Disks, fact: Facts['write']): Disks {
  const disk = state.disks[fact.node];
  if (disk === undefined) return state;
  disk.latest = written(fact) ?? disk.latest;
  if (!fact.lazy) disk.durable = disk.latest;
  return state;
}

function crash(state: Disks, { node }: Facts['crash']): Disks {
  const disk = state.disks[node];
  if (disk !== undefined) disk.latest = disk.durable;
  return state;
}

/** A violation unless the term, and the vote if there is one, would survive a crash. `does`: what relies on them. */
function relies(state: Disks, { node, ref }: Facts['crash'], does: string, term: number, vote?: NodeId) {
  const durable = state.disks[node]?.durable;
  if (durable === undefined || term < durable.currentTerm) return state;
  if (term === durable.currentTerm && (vote === undefined || vote === durable.votedFor)) return state;
  const after = `If it crashed now, its hardState would contain ${describeState(durable)}.`;
  return new Violation({ facts: [ref] }, `${node} ${does} in term ${term}. ${after}`);
}

export const survivesCrashes = property<Disks>({
  id: 'survives-crashes',
  class: 'safety',
  rule: 'A server’s term and vote are in stable storage before it says yes or leads, and it restores both at boot.',
  source: 'Raft, Figure 2: persistent state',
  cause: [
    {
      saying: ['boots with'],
      text: 'onStart must read both currentTerm and votedFor from hardState, and use them unchanged.',
    },
    {
      saying: ['but replaces it with'],
      text: 'Write hardState as { currentTerm, votedFor }, and only after you have read it at boot.',
    },
    ...findings(strayHeartbeat, unstoredState),
  ],
  lecture: 'stable-storage',
  kind: 'always',
  initial: preparedDisks,
  on: {
    write(state, fact) {
      const { node, ref } = fact;
      const before = state.disks[node]?.durable.currentTerm ?? 0;
      const durable = write(state, fact).disks[node]?.durable;
      if (durable === undefined || durable.currentTerm >= before) return state;
      const because = `${node} had stored term ${before}, but replaces it with ${describeState(durable)}.`;
      return new Violation({ facts: [ref] }, because);
    },
    crash,
    send(state, fact) {
      const { node, to, message } = fact;
      if (isFromLeader(message)) return relies(state, fact, `sends ${message.type}`, message.term, node);
      if (!isYes(message)) return state;
      if (message.type === 'voteReply') return relies(state, fact, `votes for ${to}`, message.term, to);
      const does = message.type === 'appendReply' ? `answers ${to} with success: true` : `sends ${message.type}`;
      return relies(state, fact, does, message.term);
    },
    status(state, fact) {
      const { node, ref, before, after: status } = fact;
      if (status?.role === 'leader') return relies(state, fact, 'leads', status.term, node);
      const stored = state.disks[node]?.latest;
      if (before !== null || status === null || stored === undefined) return state;
      state.exercised ||= stored.votedFor !== null;
      if (status.term > stored.currentTerm) return state;
      if (status.term === stored.currentTerm && status.votedFor === (stored.votedFor ?? status.votedFor)) return state;
      const has = describeState({ currentTerm: status.term, votedFor: status.votedFor });
      return new Violation(
        { facts: [ref] },
        `${node} boots with ${has}, but its hardState contains ${describeState(stored)}.`,
      );
    },
  },
  goal: 'a server boots with a vote in its storage',
  exercised: ({ exercised }) => exercised,
});

/** A request or a refusal promises nothing, so it does no harm if a crash erases the term that it has revealed. */
export const termStoredFirst = property<Disks>({
  ...figure2,
  cause: findings(unstoredState),
  lecture: 'stable-storage',
  kind: 'always',
  initial: preparedDisks,
  on: {
    write,
    crash,
    send(state, fact) {
      const { message } = fact;
      if (message.type === 'preVote' || isFromLeader(message) || isYes(message)) return state;
      state.exercised = true;
      return relies(state, fact, `sends ${message.type}`, message.term);
    },
  },
  goal: 'a server sends a request or a refusal',
  exercised: ({ exercised }) => exercised,
});
