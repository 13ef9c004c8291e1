/** Safety properties that span servers and crashes. They look at single effects, so model checks can use them too. */
import {
  causeOf,
  type Facts,
  type NodeId,
  own,
  type PropertyContext,
  type Ref,
  type Subject,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { HardState } from '../../messages.ts';
import {
  erasedVote,
  forgottenVote,
  minorityLeader,
  secondVote,
  strayHeartbeat,
  unstoredState,
} from '../causes/votes.ts';
import { describeState, hardStateOf, isFromLeader, isJudged, preparedState, type RaftTypes } from '../protocol.ts';
import { type Cluster, isAlone } from './configurations.ts';
import { figure2 } from './figure-2.ts';
import { followCrash, followWrite, preparedLog, type Stored, termAt } from './stored-log.ts';

const { property } = typed<RaftTypes>();

/** A fact in which a server acts on its term or its vote. */
type Act = Facts<RaftTypes>['send' | 'status'];

/** A message that should not have been sent, or a status that should not have said `leader`. */
const subjectOf = (fact: Act): Subject =>
  'message' in fact ? { kind: 'send' } : { kind: 'status', path: ['role'], expected: { isNot: 'leader' } };

/**
 * The term that a server leads according to its status, if others have elected it. The only voter of a configuration
 * needs no message to win, so its status may be ahead of its storage, and a crash may undo the win without a trace. It
 * acts as leader once it sends a request.
 */
function electedIn({ node, after }: Facts<RaftTypes>['status']): number | undefined {
  if (after?.role !== 'leader') return undefined;
  return 'configuration' in after && isAlone(after.configuration as Cluster, node) ? undefined : after.term;
}

interface Leaders {
  [term: number]: { readonly node: NodeId; readonly ref: Ref };
}

/** A server that sends heartbeats acts as leader, whatever its status says. */
function leads(leaders: Leaders, fact: Act, term: number): Leaders | Violation {
  const { node, ref } = fact;
  leaders[term] ??= { node, ref };
  const first = leaders[term];
  if (first.node === node) return leaders;
  return new Violation(
    { facts: [first.ref, ref], subject: subjectOf(fact), nodes: [first.node, node] },
    `${first.node} and ${node} both act as leader of term ${term}.`,
  );
}

export const electionSafety = property<Leaders>({
  id: 'election-safety',
  class: 'safety',
  isGuarantee: true,
  rule: 'At most one leader is elected per term.',
  source: 'Raft §5.2, Figure 3',
  cause: [
    strayHeartbeat,
    secondVote,
    minorityLeader,
    'Any two majorities have a server in common, so either a server voted twice in this term, or one of the two ' +
      'leaders had no majority. Count the votes that reached each of them.',
  ],
  lecture: 'why-one-leader',
  kind: 'always',
  initial: () => ({}),
  on: {
    status(leaders, fact) {
      const term = electedIn(fact);
      return term === undefined ? leaders : leads(leaders, fact, term);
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

/** `node` had voted for `candidate` in this term. */
interface Vote {
  readonly node: NodeId;
  readonly term: number;
  readonly candidate: NodeId | null;
}

const describeVote = ({ node, term, candidate }: Vote): string =>
  candidate === node
    ? `${node} acted as leader of term ${term}, which counts as a vote for itself.`
    : `${node} voted for ${candidate} in term ${term}.`;

/** Completes "it …" for each kind of effect with which a server can vote for itself. */
const ownVotes = {
  send: 'sends a heartbeat, which counts as a vote for itself',
  status: 'leads',
  write: 'stores a vote for itself',
};

const erasesVote = violationKind((vote: Vote) => `${describeVote(vote)} In the same term it erases this vote.`);
const votesTwice = violationKind(
  ({ other, by, ...vote }: Vote & { readonly other: NodeId; readonly by: keyof typeof ownVotes }) =>
    `${describeVote(vote)} In the same term it ${other === vote.node ? ownVotes[by] : `votes for ${other}`}.`,
);

/** Once a term has a leader, only the votes for that leader keep another server from winning it. */
function changedVote({ latest, leaders }: Votes, fact: Act | Facts['write'], now: HardState): Violation | undefined {
  const { node, ref } = fact;
  const earlier = latest[node];
  const { currentTerm: term, votedFor: other } = now;
  if (earlier?.currentTerm !== term || earlier.votedFor === other) return undefined;
  const candidate = earlier.votedFor;
  if ((leaders[term] ?? candidate) !== candidate) return undefined;
  const by = 'op' in fact ? 'write' : 'message' in fact ? 'send' : 'status';
  const subject: Subject =
    'op' in fact ? { kind: 'write', path: ['value', 'votedFor'], expected: { is: candidate } } : subjectOf(fact);
  const vote = { node, term, candidate };
  const description = other === null ? erasesVote(vote) : votesTwice({ ...vote, other, by });
  return new Violation({ facts: [earlier.ref, ref], subject }, description);
}

function casts(votes: Votes, fact: Act, currentTerm: number, votedFor: NodeId) {
  const { node, ref } = fact;
  const changed = changedVote(votes, fact, { currentTerm, votedFor });
  if (votedFor === node) votes.leaders[currentTerm] ??= node;
  if (!isJudged(node)) return votes;
  votes.exercised ||= votedFor !== node;
  if (currentTerm > (votes.latest[node]?.currentTerm ?? -1)) votes.latest[node] = { currentTerm, votedFor, ref };
  return changed ?? votes;
}

function followSend(votes: Votes, fact: Facts<RaftTypes>['send']) {
  const votedFor = voteIn(fact);
  return votedFor === undefined ? votes : casts(votes, fact, fact.message.term, votedFor);
}

function followStatus(votes: Votes, fact: Facts<RaftTypes>['status']) {
  const term = electedIn(fact);
  return term === undefined ? votes : casts(votes, fact, term, fact.node);
}

const ofVotes = {
  id: 'one-vote-per-term',
  class: 'safety',
  rule: 'A server’s vote counts for at most one candidate per term, including itself, and is kept while it counts.',
  source: 'Raft §5.2',
  lecture: 'votes',
  kind: 'always',
  initial: (): Votes => ({ latest: {}, leaders: {}, exercised: false }),
  goal: 'a server votes for another server',
  exercised: ({ exercised }: Votes) => exercised,
} as const;

/** The votes that a server casts. */
export const oneVotePerTerm = property<Votes>({
  ...ofVotes,
  cause: [causeOf(votesTwice, strayHeartbeat), causeOf(votesTwice, forgottenVote)],
  on: { send: followSend, status: followStatus },
});

/**
 * The vote that it stores. A server that votes only when a request raises its term never reads that record, so it can
 * overwrite it safely.
 */
export const voteKept = property<Votes>({
  ...ofVotes,
  capsOnlyWithHarm: true,
  cause: [
    causeOf([votesTwice, erasesVote], strayHeartbeat),
    causeOf(votesTwice, forgottenVote),
    causeOf(erasesVote, erasedVote),
  ],
  on: {
    // `oneVotePerTerm` reports what these two find.
    send(votes, fact) {
      followSend(votes, fact);
      return votes;
    },
    status(votes, fact) {
      followStatus(votes, fact);
      return votes;
    },
    write(votes, fact) {
      const stored = written(fact);
      return (stored && changedVote(votes, fact, stored)) ?? votes;
    },
  },
});

interface Disks {
  /** `durable` is what a crash leaves; `latest` differs from it after a lazy write. `ref`: the last write, or 0. */
  readonly disks: { readonly [node: NodeId]: { durable: HardState; latest: HardState; ref: Ref } };
  exercised: boolean;
}

function preparedDisks(context: PropertyContext<RaftTypes>): Disks {
  const disk = (stored: HardState) => ({ durable: stored, latest: stored, ref: 0 });
  const disks = context.nodes.filter(isJudged).map((node) => [node, disk(preparedState(context, node))]);
  return { disks: Object.fromEntries(disks), exercised: false };
}

function write(state: Disks, fact: Facts['write']): Disks {
  const disk = state.disks[fact.node];
  if (disk === undefined) return state;
  const stored = written(fact);
  if (stored !== undefined) {
    disk.latest = stored;
    disk.ref = fact.ref;
  }
  if (!fact.lazy) disk.durable = disk.latest;
  return state;
}

function crash<State extends Disks>(state: State, { node }: Facts['crash']): State {
  const disk = state.disks[node];
  if (disk !== undefined) disk.latest = disk.durable;
  return state;
}

/** Follows every server's stored term and vote, for the rules of later labs. */
export const hardStates = { initial: preparedDisks, write, crash };

/** Completes "s1 …". */
function describeAct(fact: Act): string {
  if (!('message' in fact)) return 'leads';
  const { to, message } = fact;
  if (message.type === 'voteReply' && message.granted) return `votes for ${to}`;
  return message.type === 'appendReply' && message.success
    ? `answers ${to} with success: true`
    : `sends ${message.type}`;
}

const reliesOnUnstored = violationKind(
  ({ fact, term, durable }: { fact: Act; term: number; durable: HardState }) =>
    `${fact.node} ${describeAct(fact)} in term ${term}. ` +
    `If it crashed now, its hardState would contain ${describeState(durable)}.`,
);

/** A violation unless the term on which this fact relies, and the vote if there is one, would survive a crash. */
function relies<State extends Disks>(state: State, fact: Act, term: number, vote?: NodeId) {
  // A played server may be named `constructor`, which every object has.
  const disk = own(state.disks, fact.node);
  if (disk === undefined || term < disk.durable.currentTerm) return state;
  const { durable, ref } = disk;
  if (term === durable.currentTerm && (vote === undefined || vote === durable.votedFor)) return state;
  return new Violation(
    { facts: [fact.ref], subject: subjectOf(fact), effects: [ref] },
    reliesOnUnstored({ fact, term, durable }),
  );
}

const bootsWithLess = violationKind(
  ({ node, has, stored }: { node: NodeId; has: HardState; stored: HardState }) =>
    `${node} boots with ${describeState(has)}, but its hardState contains ${describeState(stored)}.`,
);
const storesOlderTerm = violationKind(
  ({ node, before, durable }: { node: NodeId; before: number; durable: HardState }) =>
    `${node} had stored term ${before}, but replaces it with ${describeState(durable)}.`,
);

interface DisksAndLogs extends Disks {
  readonly logs: { readonly [node: NodeId]: Stored };
  /** The cluster has one server, so its term and vote keep nobody from leading. */
  readonly isAlone: boolean;
}

function preparedDisksAndLogs(context: PropertyContext<RaftTypes>): DisksAndLogs {
  const logs = context.nodes.filter(isJudged).map((node) => [node, { log: preparedLog(context, node), durable: null }]);
  return { ...preparedDisks(context), logs: Object.fromEntries(logs), isAlone: context.nodes.length === 1 };
}

/**
 * Only such a reply counts towards a majority (§5.4.2). A server that forgot the term after it would let an older
 * leader delete the entry. A leader may also commit an older entry that every server has acknowledged, but lab 06's
 * `own-term-commit` then counts only the replies whose term was stored.
 */
function acknowledgesEntryOfItsTerm({ logs }: DisksAndLogs, { node, message }: Facts<RaftTypes>['send']): boolean {
  if (message.type !== 'snapshotReply' && !(message.type === 'appendReply' && message.success)) return false;
  const stored = own(logs, node);
  return stored !== undefined && termAt(stored.log, message.matchIndex) === message.term;
}

export const survivesCrashes = property<DisksAndLogs>({
  id: 'survives-crashes',
  class: 'safety',
  rule:
    'A server’s term and vote are in stable storage before it votes, leads or acknowledges an entry of that term, ' +
    'and it restores both at boot.',
  source: 'Raft, Figure 2: persistent state',
  cause: [
    causeOf(bootsWithLess, 'onStart must read both currentTerm and votedFor from hardState, and use them unchanged.'),
    causeOf(storesOlderTerm, 'Write hardState as { currentTerm, votedFor }, and only after you have read it at boot.'),
    causeOf(reliesOnUnstored, strayHeartbeat),
    causeOf(reliesOnUnstored, unstoredState),
  ],
  lecture: 'stable-storage',
  kind: 'always',
  initial: preparedDisksAndLogs,
  on: {
    write(state, fact) {
      const { node, ref } = fact;
      const stored = state.logs[node];
      if (stored !== undefined) followWrite(stored, fact);
      const before = state.disks[node]?.durable.currentTerm ?? 0;
      const disk = write(state, fact).disks[node];
      if (disk === undefined || disk.durable.currentTerm >= before) return state;
      const subject: Subject = {
        kind: 'write',
        in: disk.ref,
        path: ['value', 'currentTerm'],
        expected: { atLeast: before },
      };
      return new Violation({ facts: [ref], subject }, storesOlderTerm({ node, before, durable: disk.durable }));
    },
    crash(state, fact) {
      const stored = own(state.logs, fact.node);
      if (stored !== undefined) followCrash(stored);
      return crash(state, fact);
    },
    send(state, fact) {
      const vote = voteIn(fact);
      if (vote === undefined && !acknowledgesEntryOfItsTerm(state, fact)) return state;
      return relies(state, fact, fact.message.term, vote);
    },
    status(state, fact) {
      const { node, ref, before, after: status } = fact;
      const term = electedIn(fact);
      if (term !== undefined) return state.isAlone ? state : relies(state, fact, term, node);
      const stored = state.disks[node]?.latest;
      if (before !== null || status === null || stored === undefined) return state;
      state.exercised ||= stored.votedFor !== null;
      if (status.term > stored.currentTerm) return state;
      if (status.term === stored.currentTerm && status.votedFor === (stored.votedFor ?? status.votedFor)) return state;
      const has = { currentTerm: status.term, votedFor: status.votedFor };
      const subject: Subject =
        status.term < stored.currentTerm
          ? { kind: 'status', path: ['term'], expected: { is: stored.currentTerm } }
          : { kind: 'status', path: ['votedFor'], expected: { is: stored.votedFor } };
      return new Violation({ facts: [ref], subject }, bootsWithLess({ node, has, stored }));
    },
  },
  goal: 'a server boots with a vote in its storage',
  exercised: ({ exercised }) => exercised,
});

/**
 * A request, a refusal or the answer to a heartbeat promises nothing, so it does no harm if a crash erases the term
 * that it has revealed. This property does not follow the log, so it judges every acknowledgement, including those of
 * entries, which `survivesCrashes` judges too.
 */
export const termStoredFirst = property<Disks>({
  ...figure2,
  cause: [causeOf(reliesOnUnstored, unstoredState)],
  lecture: 'stable-storage',
  kind: 'always',
  initial: preparedDisks,
  on: {
    write,
    crash,
    send(state, fact) {
      const { message } = fact;
      if (message.type === 'preVote' || voteIn(fact) !== undefined) return state;
      state.exercised = true;
      return relies(state, fact, message.term);
    },
  },
  goal: 'a server sends a request, a refusal or an acknowledgement',
  exercised: ({ exercised }) => exercised,
});
