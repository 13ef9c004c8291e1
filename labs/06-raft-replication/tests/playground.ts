/** What `lockstep play 06` offers. */
import {
  type AnyProperty,
  type Challenge,
  inherited,
  type NodeId,
  type Playground,
  type PlaygroundWorld,
  type RequestButton,
  timersUpTo,
} from '#course';
import { elections, firstLeader, withCandidates } from '../../shared/raft/tests/challenges.ts';
import { abridgedFields, phraseWithRound } from '../../shared/raft/tests/stage.ts';
import { commits, earlyReadIsAnswered, nothingIsLost, put, read, readReturnsWrite } from './challenges.ts';
import * as raft from './index.ts';

// ── Shared with lab 07 ──────────────────────────────────────────────────────────────────────────────────────────────

/** A round trip just fits between two heartbeats, and a timeout lasts five to twelve message delays. */
export const pace = { network: { delay: [16, 22] }, msPerSecond: 25 } as const;

/** s1 always times out first, so the lesson can say who leads, and a world's own requests can go to the leader. */
export const timesOf = (id: NodeId): raft.Setup => ({
  heartbeatInterval: 45,
  ...(id === 's1' ? raft.timeout(90) : { electionTimeoutMin: 130, electionTimeoutMax: 230 }),
});

/** Each press is a new client, because a client has only one operation in progress at a time. */
export const putX: RequestButton = { label: 'put x', request: (nth) => raft.put(`c${nth}`, 1, `${nth}`) };
export const readX: RequestButton = { label: 'read x', request: (nth) => raft.read(`c${nth}`, 1) };

/** The liveness rules have deadlines, which a student can make any program miss. */
export const untimed = (rules: readonly AnyProperty[]) => rules.filter((rule) => rule.class !== 'liveness');

// ── Worlds ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const ofElections = inherited({
  kept: raft.electionKept(),
  from: 'lab 05',
  notes: '05-raft-election',
  properties: [...raft.voteRules, ...raft.logRules].filter((rule) => rule.class === 'safety'),
  goalOf: raft.entriesStored,
});
/** The rules of part C say nothing about a server that does not reply yet. */
const properties = [...ofElections, ...untimed(raft.rulesC), raft.readConfirmed, raft.linearizable];

/** One server for each log. A log lists the terms of its entries. */
function servers(logs: readonly (readonly number[])[], more: raft.Setup = {}) {
  const term = Math.max(0, ...logs.flat());
  return raft.servers(logs.map((log, i) => ({ term, log, ...timesOf(`s${i + 1}`), ...more })));
}

/** Requests for s1, starting just after it has won. */
const toLeader = (...requests: raft.ClientRequest[]) =>
  requests.map((request, i) => ({ at: 150 + 90 * i, node: 's1', request }));
const puts = (...clients: string[]) => toLeader(...clients.map((client) => raft.put(client, 1, client.charAt(0))));

const { network, msPerSecond } = pace;
const common = { protocol: raft.protocol, properties, buttons: [putX], msPerSecond };

const figure7 = [
  [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
  [1, 1, 1, 4, 4, 5, 5, 6, 6],
  [1, 1, 1, 4],
  [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
  [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
  [1, 1, 1, 4, 4, 4, 4],
  [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
];
const longLog = [1, 1, 1, 1, 1, 2, 2, 2, 2];
const bobsAppend = raft.append('bob', 1, 'b');

const worlds: PlaygroundWorld[] = [
  {
    ...common,
    id: 'five-servers',
    title: 'Five servers',
    parts: 'A',
    plan: { nodes: servers([[], [], [], [], []]), network, requests: puts('ann', 'bob', 'cy') },
  },
  {
    ...common,
    id: 'seven-servers',
    title: 'Seven servers with the logs of Figure 7',
    parts: 'B',
    plan: { nodes: servers(figure7), network, requests: puts('ann') },
  },
  {
    ...common,
    id: 'figure-8',
    title: 'Figure 8 by hand',
    parts: 'AB',
    plan: { nodes: servers([[1], [1], [1], [1], [1]], { maxEntries: 1 }), network },
    hasManualTimers: true,
  },
  {
    ...common,
    id: 'clients',
    title: 'Clients',
    parts: 'C',
    plan: {
      nodes: servers([[], [], []]),
      network,
      requests: toLeader(raft.put('ann', 1, 'a'), bobsAppend, raft.read('ann', 2)),
    },
    buttons: [putX, readX, { label: 'retry bob’s append', request: () => bobsAppend }],
  },
  {
    ...common,
    id: 'snapshots',
    title: 'Snapshots',
    parts: 'D',
    properties: [...properties, ...untimed(raft.rulesD)],
    plan: {
      // With one entry in each message, s1 discards its log before s3 has caught up.
      nodes: servers([longLog, longLog, []], { maxEntries: 1, compactAfter: 3 }),
      network,
      requests: puts('ann', 'bob', 'cy', 'dee'),
    },
    buttons: [putX, readX],
  },
];

// ── A challenge: Figure 8 with three servers ────────────────────────────────────────────────────────────────────────

const loseAnEntry: Challenge = {
  id: 'lose-an-entry',
  title: 'Lose a committed entry',
  twist: 'The leader commits an earlier term’s entry by counting its copies.',
  difficulty: 5,
  objective: 'Get an entry committed, and have a server that lacks it win a later term.',
  task:
    'A Raft leader copies its log to the others. This one commits an entry (declares it permanent) as soon as a ' +
    'majority has it, even if the entry is from an earlier term. s1 and s3 have different entries at index 2, and ' +
    'the link between them is cut. A server refuses to vote for a candidate whose log ends in an earlier term than ' +
    'its own.',
  hints: [
    's3’s log ends in term 3. Which entries can s2 take from s1, and still vote for s3?',
    'Elect s1, which appends a no-op at index 3. Let it commit index 2, but keep index 3 away from s2.',
    'Then elect s3. s2 has already voted in term 4, so s3 needs term 5.',
  ],
  limits: 'terms up to 5, with s1 and s3 as candidates',
  headline: 'A leader lacks a committed entry',
  moral:
    'Voters compare the terms of their last entries. So a server without an old entry can still win, and overwrite ' +
    'that entry, even when a majority has it.',
  fix:
    'A leader counts copies only of entries from its own term. Committing one of ' +
    'those commits all entries before it.',
  step: 'A6',
  variant: 'old-term-commit',
  repair: {
    runsOn: 'the leader',
    question:
      'A majority had the entry, but it was from an earlier term, so a rival could still win without it. What else ' +
      'must be true before the leader commits an entry?',
    reference: 'return this.isMajority(holders) &&\n  this.termAt(index) === this.term;',
    stillWorks: [commits('s1', 2, 's1 can still commit the entry that it has at index 2')],
  },
  protocol: raft.protocol,
  goal: nothingIsLost,
  nodes: withCandidates(['s1', 's3'], servers([[1, 2], [1], [1, 3]], { maxEntries: 1 })),
  network: 'set',
  stage: { fields: abridgedFields({ showCommand: () => undefined }) },
  partition: [['s1'], ['s3']],
  prunes: [elections({ s1: 5, s3: 5 })],
};

// ── A bug of a real system ───────────────────────────────────────────────────────────────────────────────────────────

const commitByReading: Challenge = {
  id: 'commit-by-reading',
  title: 'Lose a write by reading',
  twist: 'A read commits the leader’s whole log.',
  objective: 'Get Ann’s write committed, and have a server that lacks it win a later term.',
  task:
    'A Raft leader may commit an entry only when a majority has it. But as in jgroups-raft 1.1.4, a read makes this ' +
    'leader commit its whole log. s1 leads term 1, and its link to s3 is cut. You can send it ' +
    'Ann’s write, and then Bob’s read.',
  hints: [
    'Watch s1’s commitIndex as the two requests arrive.',
    'Send s1 both requests, but deliver none of its new messages. Then let s3 elect s2.',
  ],
  limits: 'one more timeout, at s2',
  headline: 'A leader lacks a committed write',
  moral:
    'Only s1 had the write when it told Ann that it was done. s2 and s3 are a majority, and neither has ' +
    'it, so their leader will overwrite it.',
  fix:
    'A read must commit nothing. It notes the commit index, confirms with a majority that the server still leads, ' +
    'and is answered once that index has been applied.',
  difficulty: 3,
  shipped: { system: 'jgroups-raft', version: '1.1.4' },
  step: 'C3',
  variant: 'read-commits-the-log',
  repair: {
    runsOn: 'the leader',
    question:
      'To answer the read, s1 committed its whole log, including a write that nobody else had. Which index can a ' +
      'read use without committing anything?',
    reference: 'const index = this.commitIndex;',
    stillWorks: [readReturnsWrite, earlyReadIsAnswered],
  },
  protocol: raft.protocol,
  goal: nothingIsLost,
  nodes: withCandidates(['s1', 's2'], servers([[], [], []])),
  network: 'multiset',
  stage: { message: phraseWithRound },
  partition: [['s1'], ['s3']],
  opening: firstLeader('s2'),
  requests: toLeader(put, read),
  prunes: [timersUpTo({ s1: 1, s2: 1 })],
};

export const playground: Playground = {
  worlds,
  challenges: [loseAnEntry, commitByReading],
  example: {
    world: 'five-servers',
    actions: [
      ...['s3', 's4', 's5'].flatMap((to) => ['s1', 's2'].map((from) => ({ at: 235, kind: 'cut', from, to }) as const)),
      ...['s3', 's4', 's5'].flatMap((to) => ['s1', 's2'].map((from) => ({ at: 600, kind: 'heal', from, to }) as const)),
    ],
    moments: [
      { at: 234, caption: 's1 leads term 1. A majority has its entries, so it commits them.' },
      { at: 370, caption: 's1 and s2 are cut off. Two more commands reach only these two, and stay uncommitted.' },
      { at: 599, caption: 'The other three elect a leader, which commits an entry of its own at index 3.' },
      { at: 800, caption: 'The network heals. The uncommitted entries are replaced, and all five logs agree.' },
    ],
    alt:
      'The logs of five servers at four moments. A leader in a minority appends two entries that it cannot commit, ' +
      'and the next leader replaces them.',
  },
};
