/** The situations in which a server of lab 06 can receive a message. Lab 05 has the details of elections. */
import { cellsOf, compared, type Impossible, type Receiver, type Relation, whether } from '#course';
import * as raft from '#lab/06-raft-replication';

type Types = raft.ReplicationTypes;
type Server = Receiver<Types>;
type Reply = raft.AppendReply | raft.SnapshotReply;

const table = cellsOf<Types>('server');

// ── The receiver’s state ────────────────────────────────────────────────────────────────────────────────────────────

const snapshotOf = ({ storage }: Server) => storage.get('snapshot') as raft.Snapshot | undefined;
const snapshotIndexOf = (server: Server): number => snapshotOf(server)?.lastIncludedIndex ?? 0;
const lastIndexOf = ({ storage }: Server): number => storage.length('log');

function termAt(server: Server, index: number): number {
  if (index === snapshotIndexOf(server)) return snapshotOf(server)?.lastIncludedTerm ?? 0;
  return (server.storage.read('log', index) as raft.Entry | undefined)?.term ?? 0;
}

const PLACES = ['in the snapshot', 'matches', 'conflicts', 'beyond the log'];

/** How an entry of the sender relates to the receiver's log. */
function placeOf(server: Server, index: number, term: number): string {
  if (index > 0 && index <= snapshotIndexOf(server)) return 'in the snapshot';
  if (index > lastIndexOf(server)) return 'beyond the log';
  return termAt(server, index) === term ? 'matches' : 'conflicts';
}

const comparedTerm = compared<raft.RaftMessage, Types>(({ term }, { status }) => [term, status.term]);

/** There are no pre-candidates in this lab. */
const role: Relation<raft.RaftMessage, Types> = {
  values: ['follower', 'candidate', 'leader'],
  of: (_, { status }) => status.role,
};

const roleAndTerm = { role, term: comparedTerm };

/** For state that only a leader has. */
const leader = {
  ...role,
  values: ['leader'],
  of: (_, { status }) => (status.role === 'leader' ? 'leader' : undefined),
} satisfies typeof role;

// ── Requests of a leader ────────────────────────────────────────────────────────────────────────────────────────────

const oneLeader: Impossible = { when: { role: 'leader', term: 'equal' }, because: 'A term has at most one leader.' };

const fromItsLeader = whether<raft.RaftMessage, Types>((_, { from, status }) => from === status.leader);

const followsNobody: Impossible = {
  when: { role: ['candidate', 'leader'], fromItsLeader: 'yes' },
  because: 'A candidate knows of no leader, and a leader names itself.',
};

const prevLog: Relation<raft.AppendEntries, Types> = {
  values: [...PLACES, 'ends the snapshot'],
  of: ({ prevLogIndex: index, prevLogTerm }, server) =>
    index > 0 && index === snapshotIndexOf(server) ? 'ends the snapshot' : placeOf(server, index, prevLogTerm),
};

const entries: Relation<raft.AppendEntries, Types> = {
  values: ['none', 'all known', 'some new', 'some conflict'],
  of({ prevLogIndex, entries }, server) {
    const places = entries.map(({ term }, i) => placeOf(server, prevLogIndex + 1 + i, term));
    if (places.length === 0) return 'none';
    if (places.includes('conflicts')) return 'some conflict';
    return places.includes('beyond the log') ? 'some new' : 'all known';
  },
};

const lastIncluded: Relation<raft.InstallSnapshot, Types> = {
  values: PLACES,
  of: ({ lastIncludedIndex, lastIncludedTerm }, server) => placeOf(server, lastIncludedIndex, lastIncludedTerm),
};

const requestCells = [
  table('appendEntries', { ...roleAndTerm, prevLog }, [oneLeader]),
  table('appendEntries', { ...roleAndTerm, entries }, [oneLeader]),
  table(
    'appendEntries',
    { ...roleAndTerm, leaderCommit: compared(({ leaderCommit }, { status }) => [leaderCommit, status.commitIndex]) },
    [oneLeader],
  ),
  table('appendEntries', { ...roleAndTerm, fromItsLeader }, [oneLeader, followsNobody]),
  table('installSnapshot', { ...roleAndTerm, lastIncluded }, [
    oneLeader,
    {
      when: { role: 'leader', term: 'lower', lastIncluded: ['conflicts', 'beyond the log'] },
      because: 'A leader has every entry that was committed in an earlier term.',
    },
  ]),
  table(
    'installSnapshot',
    {
      ...roleAndTerm,
      againstCommitIndex: compared(({ lastIncludedIndex }, { status }) => [lastIncludedIndex, status.commitIndex]),
    },
    [oneLeader],
  ),
  table('installSnapshot', { ...roleAndTerm, fromItsLeader }, [oneLeader, followsNobody]),
];

// ── Replies to a leader ─────────────────────────────────────────────────────────────────────────────────────────────

const ACKNOWLEDGED = ['committed', 'uncommitted', 'beyond the log'];

const matchIndex: Relation<Reply, Types> = {
  values: ['refusal', ...ACKNOWLEDGED],
  of(reply, server) {
    if (reply.type === 'appendReply' ? !reply.success : reply.matchIndex === 0) return 'refusal';
    if (reply.matchIndex <= server.status.commitIndex) return 'committed';
    return reply.matchIndex <= lastIndexOf(server) ? 'uncommitted' : 'beyond the log';
  },
};

const impossibleReplies: readonly Impossible[] = [
  {
    when: { term: 'higher', matchIndex: ACKNOWLEDGED },
    because: 'A success has the term of its request, and the receiver’s term has not fallen since it sent that.',
  },
  {
    when: { role: 'candidate', term: 'equal', matchIndex: ACKNOWLEDGED },
    because: 'A success has the term of its request, and a candidate has not led its term yet.',
  },
  {
    when: { role: 'leader', term: 'equal', matchIndex: 'beyond the log' },
    because: 'A leader’s log only grows, and a follower acknowledges only what that log has had.',
  },
];

const stillInTheLog: Impossible = {
  when: { role: 'leader', term: 'lower', matchIndex: 'beyond the log' },
  because: 'A snapshotReply acknowledges only committed entries, and every later leader has those.',
};

/** Against the last request that the leader has sent this follower. */
const round = compared<Reply, Types>((reply, { from, sent }) => {
  const last = sent.findLast(({ to, message }) => to === from && 'round' in message)?.message;
  return last !== undefined && 'round' in last ? [reply.round, last.round] : undefined;
});

/** The leader's matchIndex for the sender, in the term of the reply. */
const bestOf = ({ term }: Reply, { from, received }: Server): number =>
  Math.max(
    0,
    ...received.flatMap((it) => (it.from === from && it.message.term === term ? raft.acknowledged(it.message) : [])),
  );

const isCurrent = (reply: Reply, { status }: Server): boolean => reply.term === status.term;

const againstEarlierReplies = compared<Reply, Types>((reply, server) =>
  isCurrent(reply, server) && reply.matchIndex > 0 ? [reply.matchIndex, bestOf(reply, server)] : undefined,
);

const hint: Relation<raft.AppendReply, Types> = {
  values: ['none', 'already acknowledged', 'in the snapshot', 'in the log'],
  of(reply, server) {
    const { success, conflictIndex } = reply;
    if (success || !isCurrent(reply, server)) return undefined;
    if (conflictIndex === undefined) return 'none';
    if (conflictIndex <= bestOf(reply, server)) return 'already acknowledged';
    return conflictIndex <= snapshotIndexOf(server) ? 'in the snapshot' : 'in the log';
  },
};

const againstSnapshot = compared<raft.SnapshotReply, Types>((reply, server) =>
  isCurrent(reply, server) && reply.matchIndex > 0 ? [reply.matchIndex, snapshotIndexOf(server)] : undefined,
);

const replyCells = [
  ...(['appendReply', 'snapshotReply'] as const).flatMap((type) => [
    table(
      type,
      { ...roleAndTerm, matchIndex },
      type === 'snapshotReply' ? [...impossibleReplies, stillInTheLog] : impossibleReplies,
    ),
    table(type, { role: leader, term: comparedTerm, round }),
    table(type, { role: leader, againstEarlierReplies }),
  ]),
  table('appendReply', { role: leader, hint }),
  table('snapshotReply', { role: leader, againstSnapshot }),
];

// ── Elections ───────────────────────────────────────────────────────────────────────────────────────────────────────

/** The up-to-date check (§5.4.1). */
const log = compared<raft.RequestVote, Types>(({ lastLogIndex, lastLogTerm }, server) => {
  const index = lastIndexOf(server);
  const term = termAt(server, index);
  return lastLogTerm === term ? [lastLogIndex, index] : [lastLogTerm, term];
});

const electionCells = [table('requestVote', { ...roleAndTerm, log }), table('voteReply', roleAndTerm)];

export const cells = [...requestCells, ...replyCells, ...electionCells];
