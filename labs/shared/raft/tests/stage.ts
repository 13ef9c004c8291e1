/** The words for Raft on the stage, in labs 05 to 07. A program may store anything, so nothing here trusts its disk. */
import {
  asRaw,
  asSeats,
  asTerm,
  type Json,
  type NodeId,
  type NodeView,
  type Phrase,
  receivedSinceBoot,
  type StageDescription,
  type StageField,
  type StageRole,
  type StageValue,
  sealed,
  type Tile,
} from '#course';
import type {
  AppendEntries,
  AppendReply,
  MembershipOutput,
  MembershipRequest,
  Operation,
  RaftMessage,
  Reason,
} from '../messages.ts';
import { commandOf, fieldsOf, logOf, roleOf, termAt } from './picture.ts';
import { majorityOf } from './protocol.ts';
import { configurationFrom } from './rules/configurations.ts';

/** A server that a test plays has no status, is asked to send messages, and outputs those that it receives. */
interface Types {
  readonly message: RaftMessage;
  readonly request: MembershipRequest | { readonly type?: never; readonly to: NodeId };
  readonly output: MembershipOutput | RaftMessage;
  readonly status: Json;
  readonly options: Json;
}

type View = NodeView<Types>;

/** For a challenge whose nodes have less room, and that is not about everything. */
interface Abridgement {
  readonly omitsVote?: boolean;
  /** A tile's text. Default: the command in full. */
  readonly showCommand?: (command: { readonly [field: string]: Json | undefined }) => string | undefined;
  /** Gets them sorted. */
  readonly showVoters?: (voters: readonly NodeId[]) => string;
}

// ── Nodes ───────────────────────────────────────────────────────────────────────────────────────────────────────────

function role(view: NodeView): StageRole {
  if (view.role === 'played') return { word: 'played by the test' };
  if (view.status === null) return { word: 'server' };
  const word = roleOf(view);
  if (word === 'leader') return { word, authority: 'holds' };
  return word === 'candidate' || word === 'pre-candidate' ? { word, authority: 'bids' } : { word };
}

const termOf = (term: Json | undefined): StageValue => asTerm(term) ?? (term === undefined ? 'nothing' : asRaw(term));

const voteOf = (vote: Json | undefined): string =>
  typeof vote === 'string' ? vote : vote === null ? 'nobody' : vote === undefined ? 'nothing' : asRaw(vote);

/** A server that has stored nothing starts in term 0 with no vote, so that much agrees with its disk. */
function termAndVote({ status, stored, isUp }: NodeView): [StageField, StageField] {
  const { term, votedFor } = fieldsOf(status);
  const hardState = stored('hardState');
  const isBlank = hardState === undefined && (!isUp || (!term && !votedFor));
  const onDisk = fieldsOf(hardState);
  const isKnown = status !== null;
  return [
    {
      label: 'term',
      memory: isKnown ? termOf(term) : undefined,
      disk: isBlank ? undefined : termOf(onDisk.currentTerm),
    },
    {
      label: 'voted for',
      memory: isKnown ? voteOf(votedFor) : undefined,
      disk: isBlank ? undefined : voteOf(hardState === undefined ? null : onDisk.votedFor),
    },
  ];
}

/** Those who have granted the server their vote, or their pre-vote, in its current campaign. */
function supportersOf(view: View): NodeId[] {
  const { role, term, votedFor } = fieldsOf(view.status);
  const isPreVote = role === 'preCandidate';
  const requests = view.sent.filter(({ message }) => message.type === 'preVote');
  // Each round of pre-votes asks about the same term, so only the time tells them apart.
  const roundStart = requests.at(-1)?.at ?? 0;
  const replies = receivedSinceBoot(view).filter(({ message, at }) =>
    isPreVote
      ? message.type === 'preVoteReply' && message.granted && message.asked - 1 === term && at > roundStart
      : message.type === 'voteReply' && message.granted && message.term === term,
  );
  const own = isPreVote || votedFor === view.node ? [view.node] : [];
  return [...own, ...replies.map(({ from }) => from)];
}

/** One row of seats for each majority that the server needs. `everyone`: the voters before lab 07. */
function votes(view: View, everyone: readonly NodeId[]): StageField[] {
  const { role, configuration } = fieldsOf(view.status);
  const supporters = supportersOf(view);
  const seats = (label: string, voters: readonly NodeId[]): StageField => ({
    label,
    memory: asSeats(
      supporters.filter((it) => voters.includes(it)),
      majorityOf(voters),
    ),
  });
  const label = role === 'preCandidate' ? 'pre-votes' : 'votes';
  if (configuration === undefined) return [seats(label, everyone)];
  const { voters, next } = configurationFrom(configuration);
  return next === null ? [seats(label, voters)] : [seats(`old ${label}`, voters), seats(`new ${label}`, next)];
}

/** A server that is down has forgotten its commit index. */
function logField(view: NodeView, { showCommand = commandOf }: Abridgement): StageField {
  const log = logOf(view);
  const { entries, first, snapshot, commit } = log;
  // Lab 05's elections look only at the terms.
  const hasCommands = fieldsOf(view.status).commitIndex !== undefined;
  const tiles = entries.flatMap((entry, i): Tile[] => {
    const index = first + i;
    if (index <= snapshot) return [];
    const text = hasCommands ? showCommand(fieldsOf(fieldsOf(entry).command)) : undefined;
    return [{ term: termAt(log, index), text, isCommitted: view.isUp && index <= commit }];
  });
  if (snapshot > 0)
    return { label: 'log', disk: { kind: 'tiles', tiles: [{ text: `snapshot to ${snapshot}` }, ...tiles] } };
  return { label: 'log', disk: tiles.length === 0 ? undefined : { kind: 'tiles', tiles, omitted: first - 1 } };
}

function votersField(configuration: Json, { showVoters = (voters) => voters.join(' ') }: Abridgement): StageField {
  const { voters, next } = configurationFrom(configuration);
  const lists = next === null ? [voters] : [voters, next];
  return { label: 'voters', memory: lists.map((it) => showVoters(it.toSorted()) || 'none').join(' + ') };
}

/** What matters most besides the term and the vote. That depends on the lab, which the status identifies. */
function latestConcern(view: View, nodes: readonly View[], abridgement: Abridgement): StageField[] {
  const { role, leader, commitIndex, configuration } = fieldsOf(view.status);
  const everyone = nodes.map(({ node }) => node);
  if (role === 'candidate' || role === 'preCandidate') return votes(view, everyone);
  if (configuration !== undefined) return [votersField(configuration, abridgement)];
  if (commitIndex !== undefined)
    return [{ label: 'committed', memory: commitIndex === 0 ? 'nothing' : `up to ${commitIndex}` }];
  if (role === 'leader') return votes(view, everyone);
  return leader ? [{ label: 'leader', memory: voteOf(leader) }] : [];
}

export const abridgedFields =
  (abridgement: Abridgement) =>
  (view: View, nodes: readonly View[]): StageField[] => {
    if (view.role === 'played') return [];
    const [term, vote] = termAndVote(view);
    const log = logField(view, abridgement);
    return [term, log, ...(abridgement.omitsVote ? [] : [vote]), ...latestConcern(view, nodes, abridgement)];
  };

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────────────

function appendWords({ prevLogIndex, entries, leaderCommit }: AppendEntries): string {
  const commit = leaderCommit > 0 ? `, commit ${leaderCommit}` : '';
  if (entries.length === 0) return `Heartbeat${commit}`;
  const first = prevLogIndex + 1;
  if (entries.length > 1) return `Append ${first}–${prevLogIndex + entries.length}${commit}`;
  return commit === '' ? `Append entry ${first}` : `Append ${first}${commit}`;
}

function appendReplyWords({ success, matchIndex }: AppendReply): string {
  if (!success) return 'Append refused';
  return matchIndex === 0 ? 'Acknowledged' : `I have up to ${matchIndex}`;
}

function wordsOf(message: RaftMessage): string | undefined {
  switch (message.type) {
    case 'requestVote':
      return 'Vote for me?';
    case 'voteReply':
      return message.granted ? 'Vote granted' : 'Vote refused';
    case 'preVote':
      return 'Would you vote?';
    case 'preVoteReply':
      return message.granted ? 'I would vote' : 'I would not vote';
    case 'appendEntries':
      return appendWords(message);
    case 'appendReply':
      return appendReplyWords(message);
    case 'installSnapshot':
      return `Snapshot to ${message.lastIncludedIndex}`;
    case 'snapshotReply':
      return `Got snapshot ${message.matchIndex}`;
    case 'timeoutNow':
      return 'Time out now';
    default:
      return undefined;
  }
}

/** For a challenge about reads, in which two messages may differ only in their `round`. */
export function phraseWithRound(message: RaftMessage): Phrase | undefined {
  const words = wordsOf(message);
  const round = 'round' in message && message.round > 0 ? `, round ${message.round}` : '';
  return sealed(words && words + round, message.term);
}

// ── Clients and the operator ────────────────────────────────────────────────────────────────────────────────────────

function operationWords(op: Operation): string {
  if (op.type === 'append') return `Append ${op.value} to ${op.key}`;
  return op.type === 'put' ? `Write ${op.key}=${op.value}` : `Swap ${op.key} to ${op.value}`;
}

function request(request: Types['request']): string | undefined {
  switch (request.type) {
    case 'command':
      return operationWords(request.op);
    case 'read':
      return `Read ${request.key}`;
    case 'addLearner':
      return `Add ${request.server}`;
    case 'promote':
      return `Promote ${request.server}`;
    case 'remove':
      return `Remove ${request.server}`;
    case 'reconfigure':
      return `Change to ${request.voters.join(' ')}`;
    case 'transfer':
      return `Transfer to ${request.server}`;
    default:
      return undefined;
  }
}

const reasons: Record<Reason, string> = {
  notLeader: 'not the leader',
  invalid: 'invalid',
  busy: 'busy',
  notCaughtUp: 'not caught up',
  timedOut: 'timed out',
};

function output(output: Types['output']): string {
  switch (output.type) {
    case 'reply':
      return `${output.client}: ${output.result === '' ? 'no value' : output.result}`;
    case 'notLeader':
      return `${output.client}: not the leader`;
    case 'changed':
      return `request ${output.id} done`;
    case 'refused':
      return `request ${output.id}: ${reasons[output.reason]}`;
    default:
      return '';
  }
}

const timers = new Map([
  ['election', 'Time out'],
  ['heartbeat', 'Heartbeat'],
]);

export const stage: StageDescription = {
  role,
  fields: abridgedFields({}),
  message: (message: RaftMessage) => sealed(wordsOf(message), message.term),
  request,
  timer: (name) => timers.get(name),
  output,
};
