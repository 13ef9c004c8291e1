/** The situations in which a server of lab 05 can receive each message. See "Cells" in the lab reference. */
import { cellsOf, compared, type Impossible, type NodeId, type Receiver, type Relation, whether } from '#course';
import * as raft from '#lab/05-raft-election';

type Types = Omit<raft.RaftTypes, 'status'> & { readonly status: raft.ElectionStatus };
type Server = Receiver<Types>;

const table = cellsOf<Types>('server');

const role: Relation<unknown, Types> = {
  values: ['follower', 'preCandidate', 'candidate', 'leader'],
  of: (_, { status }) => status.role,
};

const term = compared<{ readonly term: number }, Types>(({ term }, { status }) => [term, status.term]);

/** Whom a field of the status names. "Another" may be the receiver itself. */
const naming = (field: 'votedFor' | 'leader'): Relation<unknown, Types> => ({
  values: ['none', 'sender', 'another'],
  of(_, { status, from }) {
    if (status[field] === null) return 'none';
    return status[field] === from ? 'sender' : 'another';
  },
});
const vote = naming('votedFor');
const leader = naming('leader');

function logEndOf({ storage }: Server): raft.LogEnd {
  const lastLogIndex = storage.length('log');
  return { lastLogIndex, lastLogTerm: Number(raft.fieldsOf(storage.read('log', lastLogIndex)).term ?? 0) };
}

const ofLog = (field: keyof raft.LogEnd) =>
  compared<raft.LogEnd, Types>((theirs, server) => [theirs[field], logEndOf(server)[field]]);

const granted = whether<{ readonly granted: boolean }, Types>(({ granted }) => granted);

const receivedFrom = (sender: NodeId, { received }: Server) =>
  received.flatMap(({ from, message }) => (from === sender ? message : []));

/** Whether the sender has voted for the receiver in the receiver's term. */
const counted = whether<unknown, Types>((_, server) =>
  receivedFrom(server.from, server).some(
    (it) => it.type === 'voteReply' && it.granted && it.term === server.status.term,
  ),
);

/** Whether a heartbeat of the receiver's term, to this sender and with this round, is still unanswered. */
const awaited = whether<raft.AppendReply, Types>(({ round }, server) => {
  const { from, status, sent } = server;
  const isOfRound = (it: raft.RaftMessage, type: 'appendEntries' | 'appendReply') =>
    it.type === type && it.term === status.term && it.round === round;
  const heartbeats = sent.filter(({ to, message }) => to === from && isOfRound(message, 'appendEntries'));
  return heartbeats.length > receivedFrom(from, server).filter((it) => isOfRound(it, 'appendReply')).length;
});

const ownVote: Impossible = {
  when: { role: ['candidate', 'leader'], vote: ['none', 'sender'] },
  because: 'A candidate votes for itself, and never withdraws that vote within its term.',
};

const knownLeaders: Impossible[] = [
  { when: { role: 'leader', leader: ['none', 'sender'] }, because: 'A leader names itself.' },
  {
    when: { role: ['preCandidate', 'candidate'], leader: ['sender', 'another'] },
    because: 'Only a follower or a leader names a leader.',
  },
];

const secondLeader: Impossible = {
  when: { role: 'leader', term: 'equal' },
  because: 'A term has at most one leader, and no server sends a message to itself.',
};

const yesFromLaterTerm = (field: string): Impossible => ({
  when: { term: 'higher', [field]: 'yes' },
  because: 'A yes has the term of the receiver’s own request, and the receiver’s term never decreases.',
});

export const cells = [
  ...(['requestVote', 'preVote'] as const).flatMap((type) => [
    table(type, { role, term, vote }, [ownVote]),
    table(type, { role, term, leader }, knownLeaders),
    table(type, { role, term, lastLogTerm: ofLog('lastLogTerm'), lastLogIndex: ofLog('lastLogIndex') }),
  ]),

  table('voteReply', { role, term, granted, counted }, [yesFromLaterTerm('granted')]),

  table(
    'preVoteReply',
    // `asked` is compared with the term that the receiver would start next.
    { role, term, granted, asked: compared(({ asked }, { status }) => [asked, status.term + 1]) },
    [
      {
        when: { asked: 'higher' },
        because: 'The receiver asked for the term after its own, and its term never decreases.',
      },
      {
        when: { role: ['candidate', 'leader'], asked: 'equal' },
        because: 'The receiver was a pre-candidate in its current term, and can campaign again only in a later one.',
      },
      {
        when: { term: 'higher', granted: 'yes', asked: 'lower' },
        because: 'A server refuses a pre-vote for a term that it has left.',
      },
    ],
  ),

  table('appendEntries', { role, term, vote }, [ownVote, secondLeader]),
  table('appendEntries', { role, term, leader }, [
    ...knownLeaders,
    secondLeader,
    { when: { term: 'equal', leader: 'another' }, because: 'A term has at most one leader.' },
  ]),

  table('appendReply', { role, term, success: whether(({ success }) => success), awaited }, [
    yesFromLaterTerm('success'),
    {
      when: { role: 'candidate', awaited: 'yes' },
      because: 'A candidate has not led its term, so it has sent no heartbeat in it.',
    },
    {
      when: { role: 'candidate', term: 'equal', success: 'yes' },
      because: 'A candidate has not led its term, so nobody has accepted a heartbeat from it.',
    },
  ]),
];
