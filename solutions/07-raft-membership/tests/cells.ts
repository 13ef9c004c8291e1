/**
 * The situations that this lab adds: where the receiver and the sender are in the receiver's configuration, whether a
 * change is under way, and transfers. How indices compare is the subject of lab 06's cells.
 */
import { cellsOf, compared, type Impossible, type NodeId, type Receiver, type Relation, whether } from '#course';
import * as raft from '#lab/07-raft-membership';

type Types = raft.MembershipTypes;
type Of<Message = raft.RaftMessage> = Relation<Message, Types>;

const table = cellsOf<Types>('server');

// ── Relations ───────────────────────────────────────────────────────────────────────────────────────────────────────

const PLACES = ['voter', 'learner', 'non-member'];

function placeIn(configuration: raft.Configuration, id: NodeId): string {
  if (raft.isVoter(configuration, id)) return 'voter';
  return raft.isMember(configuration, id) ? 'learner' : 'non-member';
}

const isChange = ({ command }: raft.Entry): boolean => command.type === 'configuration';

function hasUncommittedChange({ storage, status }: Receiver<Types>): boolean {
  const first = storage.first('log');
  return storage.entriesOf('log').some((it, i) => first + i > status.commitIndex && isChange(raft.entryOf(it)));
}

const role: Of = { values: ['follower', 'candidate', 'leader'], of: (_, { status }) => status.role };
const term: Of = compared((message, { status }) => [message.term, status.term]);
const place: Of = { values: PLACES, of: (_, { node, status }) => placeIn(status.configuration, node) };
const sender: Of = { values: PLACES, of: (_, { from, status }) => placeIn(status.configuration, from) };

/** The role and the place. No change turns a voter into a learner, so an outsider that stands is no member. */
const standing: Of = {
  values: [...PLACES, 'candidate', 'leaving candidate', 'leader', 'leaving leader'],
  of(_, { node, status: { role, configuration } }) {
    if (role === 'follower') return placeIn(configuration, node);
    return raft.isVoter(configuration, node) ? role : `leaving ${role}`;
  },
};

const configuration: Of = {
  values: ['committed', 'uncommitted', 'joint'],
  of(_, receiver) {
    if (receiver.status.configuration.next !== null) return 'joint';
    return hasUncommittedChange(receiver) ? 'uncommitted' : 'committed';
  },
};

const isTransfer: Of<raft.RequestVote> = whether(({ transfer }) => transfer === true);

/** To whom it has last sent timeoutNow in its present term. */
const successor: Of = {
  values: ['none', 'the sender', 'another'],
  of(_, { from, sent, status }) {
    const last = sent.findLast(({ message }) => message.type === 'timeoutNow' && message.term === status.term);
    if (last === undefined) return 'none';
    return last.to === from ? 'the sender' : 'another';
  },
};

/** For a table about the cases in which a message is acted on. The other cases are in the table of every standing. */
const only = (relation: Of, ...values: string[]): Of => ({
  values,
  of: (message, receiver) => values.find((it) => it === relation.of(message, receiver)),
});

// ── Tables ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const ONE_LEADER = 'Only the leader of a term sends this message, and a term has one leader.';
const secondLeader: Impossible = {
  when: { standing: ['leader', 'leaving leader'], term: 'equal' },
  because: ONE_LEADER,
};

const current = only(term, 'equal');
const leader = only(role, 'leader');
const follower = only(role, 'follower');

export const cells = [
  table('requestVote', { standing, term }),
  table('requestVote', {
    role,
    term,
    transfer: isTransfer,
    'from a voter': whether((_, it) => raft.isVoter(it.status.configuration, it.from)),
  }),
  table('requestVote', {
    role: follower,
    term: only(term, 'higher'),
    place,
    transfer: isTransfer,
    'knows a leader': whether((_, { status }) => status.leader !== null),
  }),

  table('voteReply', { standing, term }),
  table('voteReply', {
    role: only(role, 'candidate'),
    term: current,
    configuration,
    sender,
    granted: whether(({ granted }) => granted),
  }),

  table('appendEntries', { standing, term }, [secondLeader]),
  table('appendEntries', { role, term, sender }, [{ when: { role: 'leader', term: 'equal' }, because: ONE_LEADER }]),
  table('appendEntries', {
    role: follower,
    term: only(term, 'equal', 'higher'),
    place,
    configuration,
    'carries a change': whether(({ entries }) => entries.some(isChange)),
  }),

  table('appendReply', { standing, term }),
  table('appendReply', { role: leader, term, configuration, sender }),
  table('appendReply', { role: leader, term: current, successor, success: whether(({ success }) => success) }),

  table('installSnapshot', { standing, term }, [secondLeader]),
  table('installSnapshot', {
    role: follower,
    term: current,
    place,
    'place in the snapshot': { values: PLACES, of: (snapshot, { node }) => placeIn(snapshot.configuration, node) },
    'joint snapshot': whether((snapshot) => snapshot.configuration.next !== null),
  }),

  table('snapshotReply', { standing, term }),
  table('snapshotReply', { role: leader, term, sender }),

  table('timeoutNow', { standing, term }, [secondLeader]),
  table('timeoutNow', { role: follower, term: current, place: only(place, 'voter'), configuration, sender }),
];
