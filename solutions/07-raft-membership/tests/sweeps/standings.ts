/**
 * Requests and refusals from an older, the same and a newer term, in every standing of s1. A cluster passes through
 * some standings, such as that of a leader that is leaving, too quickly for a storm to hit them.
 *
 * Every machine was once a voter, and has led a term. The others can also change the configuration without s1. So any
 * of them may turn up as a candidate or a leader, whatever s1 takes it for.
 */
import { type NodeId, type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { amongPlayed, hears, type Play, sends } from './played-peers.ts';
import { whileItLasts } from './rules.ts';

const PEERS = 'p1 p2 p3 p4 p5';
const FIRST = raft.configuration(`s1 ${PEERS}`);

/** The log of s1 at its first boot. s1 led the first term, the senders the next three, and then p2 and p1. */
const HISTORY = [1, 2, 3, 4, 5, 6];

const senders = [
  { name: 'a voter', id: 'p3', led: 4 },
  { name: 'a learner', id: 'p4', led: 3 },
  { name: 'a non-member', id: 'p5', led: 2 },
];
type Sender = (typeof senders)[number];

// ── Standings ───────────────────────────────────────────────────────────────────────────────────────────────────────

/** The arguments of `raft.configuration`. */
type Change = readonly [voters: string, learners?: string];

interface Standing {
  readonly name: string;
  readonly role: raft.Role;
  /** The changes that follow those that give the senders their places. */
  readonly changes: readonly Change[];
  /** Whether s1 is told that the last change is committed. */
  readonly isCommitted: boolean;
}

const SENDERS_PLACED: readonly Change[] = [['s1 p1 p2 p3 p4'], ['s1 p1 p2 p3'], ['s1 p1 p2 p3', 'p4']];
const REMOVED: Change = ['p1 p2 p3', 'p4'];
const ADDED: Change = ['p1 p2 p3', 'p4 s1'];
const PROMOTED: Change = ['p1 p2 p3 s1', 'p4'];
const JOINT: Change = ['s1 p1 p2 p3 + p1 p2 p3', 'p4'];

const standings: readonly Standing[] = [
  { name: 'a voter', role: 'follower', changes: [], isCommitted: true },
  { name: 'being promoted', role: 'follower', changes: [REMOVED, ADDED, PROMOTED], isCommitted: false },
  { name: 'a learner', role: 'follower', changes: [REMOVED, ADDED], isCommitted: true },
  { name: 'not a member', role: 'follower', changes: [REMOVED], isCommitted: true },
  { name: 'a candidate', role: 'candidate', changes: [], isCommitted: true },
  { name: 'a candidate that is leaving', role: 'candidate', changes: [REMOVED], isCommitted: false },
  { name: 'the leader', role: 'leader', changes: [], isCommitted: true },
  { name: 'a leader that is leaving', role: 'leader', changes: [REMOVED], isCommitted: false },
];

const jointStandings = (['follower', 'candidate', 'leader'] as const).map(
  (role): Standing => ({ name: `a ${role} in a joint configuration`, role, changes: [JOINT], isCommitted: false }),
);

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────────────

interface Kind {
  readonly name: string;
  readonly of: (term: number, sender: Sender) => raft.RaftMessage;
}

/** Replies that refuse a request from long ago. Their term is the one that their sender has reached by now. */
const voteReply: Kind = { name: 'voteReply', of: (term) => raft.voteReply(term, false) };
const appendReply: Kind = { name: 'appendReply', of: (term) => raft.appendReply(term, false) };
const snapshotReply: Kind = {
  name: 'snapshotReply',
  of: (term) => ({ type: 'snapshotReply', term, round: 0, matchIndex: 0 }),
};

/** A successor from the past had what was committed then, and a later one has more than s1. */
const transferVote: Kind = {
  name: 'requestVote in a transfer',
  of(term, { led }) {
    const end = term === led ? raft.endOf(HISTORY.slice(0, led - 1)) : { lastLogIndex: 100, lastLogTerm: term - 1 };
    return { type: 'requestVote', term, ...end, transfer: true };
  },
};

/** A successor from the past that is still campaigning. Its log keeps nobody from electing s1. */
const staleVote: Kind = { ...transferVote, of: (term, sender) => ({ ...transferVote.of(sender.led, sender), term }) };

const heartbeat: Kind = { name: 'appendEntries', of: (term) => raft.heartbeat(term) };
const timeoutNow: Kind = { name: 'timeoutNow', of: (term) => ({ type: 'timeoutNow', term }) };
const snapshot: Kind = {
  name: 'installSnapshot',
  of: (term, { led }) => raft.messagesOf(term, HISTORY, FIRST.voters).snapshot(led),
};

// ── The play ────────────────────────────────────────────────────────────────────────────────────────────────────────

interface Case {
  readonly s1: Standing;
  readonly sender: Sender;
  /** Newer terms are this far ahead. That leaves a term in which the sender can have become a voter again. */
  readonly 'jump to a newer term': number;
  /** The messages which show that the others have gone on without s1. After one of them it cannot win again. */
  readonly 'last messages': readonly Kind[];
}

class Peers {
  private readonly standing: Standing;
  /** The term that s1 should have now. */
  private term = HISTORY.length;

  constructor(standing: Standing) {
    this.standing = standing;
  }

  private *letsStand(backers: readonly NodeId[]): Play {
    const { term } = yield* hears((it, to) => to === 'p1' && it.type === 'requestVote' && it.term > this.term);
    this.term = term;
    for (const backer of backers) yield* sends(backer, raft.voteReply(term));
  }

  /** s1 leads for a moment, and sends a snapshot that the sender answers only much later. */
  *obtainsSnapshot({ id, led }: Sender): Play {
    yield* sends('p1', raft.messagesOf(this.term, HISTORY).append(HISTORY.length, HISTORY.length, HISTORY.length));
    yield* this.letsStand(raft.without(FIRST.voters, 's1', id).slice(0, 3));
    const { term } = this;
    for (;;) {
      const request = yield* hears((it, to) => to === id && it.term === term && raft.isFromLeader(it));
      if (request.type !== 'appendEntries') return;
      const { round, prevLogIndex } = request;
      const refusal = { type: 'appendReply', term, success: false, round, matchIndex: 0 } as const;
      if (prevLogIndex > led) yield* sends(id, { ...refusal, conflictIndex: led + 1 }, { waits: 0 });
    }
  }

  *changeConfiguration(): Play {
    const { changes, isCommitted } = this.standing;
    const term = ++this.term;
    const log = raft.entriesOf([
      ...HISTORY,
      term,
      ...[...SENDERS_PLACED, ...changes].map((it) => raft.change(term, ...it)),
    ]);
    const leaderCommit = isCommitted ? log.length : log.length - 1;
    yield* sends('p1', raft.messagesFor(term, log).append(HISTORY.length, log.length, leaderCommit));
  }

  /** Brings s1 into its standing, in a new term that has no other leader. It may have begun one term by itself. */
  *restoreStanding(): Play {
    const { role } = this.standing;
    this.term += 2;
    yield* sends('p1', raft.voteReply(this.term, false));
    if (role !== 'follower') yield* this.letsStand(role === 'leader' ? ['p1', 'p2'] : []);
  }

  /** A message from the term that the sender once led. */
  *sendOld(kind: Kind, sender: Sender): Play {
    yield* sends(sender.id, kind.of(sender.led, sender), { optional: true });
  }

  *send(kind: Kind, sender: Sender, termsAhead = 0): Play {
    this.term += termsAhead;
    yield* sends(sender.id, kind.of(this.term, sender), { optional: true });
  }
}

function* play(it: Case, replies: readonly Kind[], requests: readonly Kind[]): Play {
  const { s1: standing, sender, 'jump to a newer term': ahead, 'last messages': last } = it;
  const peers = new Peers(standing);
  if (replies.includes(snapshotReply)) yield* peers.obtainsSnapshot(sender);
  yield* peers.changeConfiguration();
  yield* peers.restoreStanding();

  // These change neither its term nor its role.
  for (const kind of [...replies, ...requests]) yield* peers.sendOld(kind, sender);
  for (const kind of replies) yield* peers.send(kind, sender);
  if (requests.includes(transferVote)) yield* peers.send(staleVote, sender);

  for (const kind of replies) {
    yield* peers.send(kind, sender, ahead);
    yield* peers.restoreStanding();
  }

  if (standing.role === 'leader') {
    for (const kind of last) yield* peers.send(kind, sender, ahead);
    return;
  }
  for (const kind of last) {
    // A follower gets a successor's request both with and without a live leader.
    if (kind === transferVote && standing.role === 'follower') yield* peers.send(heartbeat, sender);
    yield* peers.send(kind, sender, kind === transferVote ? ahead : 0);
    yield* peers.restoreStanding();
    yield* peers.send(kind, sender, ahead);
    yield* peers.restoreStanding();
  }
  if (!requests.includes(timeoutNow)) return;
  for (const other of senders.filter((one) => one !== sender)) {
    yield* peers.send(voteReply, other);
    yield* peers.send(timeoutNow, other);
    yield* peers.restoreStanding();
  }
}

function sweepOf(
  among: readonly Standing[],
  replies: readonly Kind[],
  requests: readonly Kind[],
  setup: raft.Setup = {},
) {
  const isOne = requests.length === 1;
  return {
    dimensions: {
      s1: among,
      sender: senders,
      'jump to a newer term': [2, 3, 50],
      'last messages': isOne ? [requests] : [requests, ...requests.map((kind) => [kind])],
    },
    skips: (it: Case) => !isOne && (it.s1.role === 'leader') !== (it['last messages'].length === 1),
    world: (it: Case) => amongPlayed(PEERS, FIRST, { log: HISTORY, ...setup }, () => play(it, replies, requests)),
  };
}

export const standingSweeps: readonly Test[] = [
  testsOf('C', raft.protocol).sweep({
    id: 'any-message',
    title: 'a server receives requests and refusals from old and new terms, wherever it is in its configuration',
    properties: whileItLasts(raft.stormRules.C),
    ...sweepOf(standings, [voteReply, appendReply], [heartbeat, transferVote, timeoutNow]),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'any-message-while-joint',
    title: 'a server in a joint configuration receives requests and refusals from old and new terms',
    properties: whileItLasts(raft.stormRules.D),
    ...sweepOf(jointStandings, [voteReply, appendReply], [heartbeat, transferVote, timeoutNow]),
  }),

  testsOf('E', raft.protocol).sweep({
    id: 'any-snapshot-message',
    title:
      'a server receives snapshots and replies to them from old and new terms, wherever it is in its configuration',
    properties: whileItLasts(raft.stormRules.E),
    ...sweepOf(
      [...standings.filter(({ name }) => name !== 'being promoted'), ...jointStandings.slice(-1)],
      [snapshotReply],
      [snapshot],
      { compactAfter: 1 },
    ),
  }),
];
