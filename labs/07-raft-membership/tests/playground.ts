/** What `lockstep play 07` offers. */
import {
  type AnyProperty,
  type Challenge,
  type Playground,
  type PlaygroundWorld,
  type RequestButton,
  timersUpTo,
  typed,
} from '#course';
import { commits } from '../../06-raft-replication/tests/challenges.ts';
import { pace, putX, timesOf } from '../../06-raft-replication/tests/playground.ts';
import { elections, withCandidates } from '../../shared/raft/tests/challenges.ts';
import { abridgedFields } from '../../shared/raft/tests/stage.ts';
import * as raft from './index.ts';

const { milestone } = typed<raft.MembershipTypes>();

type Setups = NonNullable<Parameters<typeof raft.machines>[2]>;

/** The machines `ids`, with the timeouts of lab 06's playground. */
function machines(ids: string, first: raft.Configuration, setups: Setups = {}) {
  const timed = ids.split(' ').map((id) => [id, { ...timesOf(id), ...setups[id] }]);
  return raft.machines(ids, first, { ...setups, ...Object.fromEntries(timed) });
}

// ── Worlds ──────────────────────────────────────────────────────────────────────────────────────────────────────────

/** Most of the other rules have deadlines, which a student can make any program miss. */
const safety = (rules: readonly AnyProperty[]) => rules.filter((rule) => rule.class === 'safety');
const ofChanges = [raft.onlyVotersStand, raft.learnersAsAsked, raft.everyChangeWaits];
const ofTransfers = [raft.successorLevel, raft.transferQuiet, raft.successorStands, raft.transferVoteHeard];

/** Every world begins with a command, so that even a leader without a no-op commits an entry from its term. */
const toLeader = (...requests: (readonly [at: number, request: raft.MembershipRequest])[]) =>
  [[150, raft.put('ann', 1, 'a')] as const, ...requests].map(([at, request]) => ({ at, node: 's1', request }));

/** The ids up to 10 belong to the world's own requests. */
const button = (label: string, request: (id: number) => raft.OperatorRequest): RequestButton => ({
  label,
  request: (nth) => request(10 + nth),
});

const { network, msPerSecond } = pace;
const common = { protocol: raft.protocol, buttons: [putX], msPerSecond };
const three = raft.configuration('s1 s2 s3');
const sticky = { all: { checkQuorum: true } };
const longLog = { log: [1, raft.change(1, 's1 s2 s3', 's4'), 1, 1, 1, 1, 1, 1, 1] };

const worlds: PlaygroundWorld[] = [
  {
    ...common,
    id: 'growing',
    title: 'Three servers become five',
    parts: 'A',
    properties: [...safety(raft.stormRules.growing), ...ofChanges],
    plan: {
      nodes: machines('s1 s2 s3 s4 s5', three),
      network,
      requests: toLeader([240, raft.addLearner(1, 's4')], [440, raft.promote(2, 's4')]),
    },
    buttons: [
      putX,
      button('add s5', (id) => raft.addLearner(id, 's5')),
      button('promote s5', (id) => raft.promote(id, 's5')),
      // Before part C, a leader is never asked to remove itself.
      { ...button('remove s3', (id) => raft.remove(id, 's3')), nodes: ['s1', 's2', 's4', 's5'] },
    ],
  },
  {
    ...common,
    id: 'transfer',
    title: 'Leadership transfer',
    parts: 'B',
    properties: [...safety(raft.stormRules.B), ...ofChanges, ...ofTransfers],
    plan: { nodes: machines('s1 s2 s3', three, sticky), network, requests: toLeader([240, raft.transfer(1, 's2')]) },
    buttons: [putX, ...['s1', 's2', 's3'].map((to) => button(`transfer to ${to}`, (id) => raft.transfer(id, to)))],
  },
  {
    ...common,
    id: 'leaving',
    title: 'Servers leave',
    parts: 'C',
    properties: [...safety(raft.stormRules.C), ...ofChanges, ...ofTransfers],
    plan: {
      nodes: machines('s1 s2 s3 s4', raft.configuration('s1 s2 s3 s4'), sticky),
      network,
      requests: toLeader([240, raft.remove(1, 's4')]),
    },
    buttons: [putX, button('remove s1', (id) => raft.remove(id, 's1'))],
  },
  {
    ...common,
    id: 'joint',
    title: 'Joint consensus',
    parts: 'D',
    properties: [...safety(raft.stormRules.D), ...ofChanges],
    plan: {
      nodes: machines('s1 s2 s3 s4 s5', raft.configuration('s1 s2 s3', 's4 s5'), sticky),
      network,
      requests: toLeader([300, raft.reconfigure(1, 's1 s4 s5')]),
    },
  },
  {
    ...common,
    id: 'snapshots',
    title: 'A configuration in a snapshot',
    parts: 'E',
    properties: [...safety(raft.stormRules.E), ...ofChanges],
    plan: {
      // With one entry in each message, s1 discards the configuration's entry before s4 has received it.
      nodes: machines('s1 s2 s3 s4', three, {
        all: { checkQuorum: true, maxEntries: 1, compactAfter: 3 },
        s1: longLog,
        s2: longLog,
        s3: longLog,
      }),
      network,
      requests: toLeader(),
    },
    buttons: [putX, button('promote s4', (id) => raft.promote(id, 's4'))],
  },
];

// ── A challenge: the flaw that Ongaro announced in 2015 ─────────────────────────────────────────────────────────────

const shrinking = machines('s1 s2 s3 s4', raft.configuration('s1 s2 s3 s4'), {
  all: { term: 1 },
  s1: { term: 2, log: [raft.change(1, 's1 s3 s4')] },
});

const withoutVotes = { fields: abridgedFields({ omitsVote: true }) };

const splitTheCluster: Challenge = {
  id: 'split-the-cluster',
  title: 'Split the cluster',
  twist: 'A new leader changes the members before it has committed anything.',
  difficulty: 5,
  objective: 'Make two servers commit an entry, and the other two elect a leader that does not have it.',
  task:
    'In Raft, elections and commits need a majority of the configuration: the latest list of members in a server’s ' +
    'own log. Here, as in the printed Raft thesis, a new leader may change that list at once. s1 led term 1 and ' +
    'appended the removal of s2, but sent it to nobody, and now it can reach only s4. You can ask s2 to remove s1.',
  hints: [
    'A majority of four servers is three, but a majority of three is only two.',
    'Elect s2, and ask it to remove s1 at once. How many servers does s2 need for a commit now?',
    'Let s2 commit with s3 alone, and keep its entries away from s4. Then elect s1 with the vote of s4.',
  ],
  limits: 'one election by s1 and one by s2',
  headline: 'Two quorums that do not overlap',
  moral:
    'Each change removed just one server, but the two configurations are two steps apart, so their majorities need ' +
    'not overlap.',
  fix:
    'A leader must commit an entry from its own term before it changes the configuration. Then s4 would have had ' +
    'that entry, and would have refused to vote for s1.',
  step: 'A4',
  variant: 'no-own-commit',
  repair: {
    runsOn: 'the leader',
    question:
      's2 changed the members before it had committed anything, so s1’s rival change could still win. What must be ' +
      'true of the last committed entry first?',
    reference: 'const term = this.termAt(committed);\nreturn term === this.term;',
    stillWorks: [
      milestone({ what: 's2 can still remove s1', facts: [{ output: ({ value }) => value.type === 'changed' }] }),
    ],
  },
  protocol: raft.protocol,
  goal: raft.quorumsOverlap,
  nodes: withCandidates(['s1', 's2'], shrinking),
  network: 'set',
  stage: withoutVotes,
  partition: [['s1'], ['s2', 's3']],
  requests: [{ at: 0, node: 's2', request: raft.remove(1, 's1') }],
  prunes: [elections({ s1: 3, s2: 2 })],
};

// ── Bugs of real systems ─────────────────────────────────────────────────────────────────────────────────────────────

const smallQuorum: Challenge = {
  id: 'small-quorum',
  title: 'Outvote a small quorum',
  twist: 'Half of the voters are enough to commit.',
  objective: 'Get an entry committed, and have a server that lacks it win a later term.',
  task:
    'Like MicroRaft 0.9, this Raft commits an entry once two of four voters have it. An election still needs a ' +
    'majority, so this is safe while the voters never change. But s1, an earlier leader, appended the removal of s2 ' +
    'and sent it to nobody. Each server uses the latest configuration in its own log. s1 can now reach only s4.',
  hints: [
    'How many votes does s1 need in its own configuration, and who can give them?',
    'A new leader appends a no-op. s2 needs the votes of both s3 and s4, but only one of them to commit that entry.',
    'Elect s2, and commit its no-op with s3 alone. Then fire s1’s election timer, and let s4 vote for it.',
  ],
  limits: 'one election by s1 and one by s2',
  headline: 'Two quorums that do not overlap',
  moral:
    's2 and s3 are two of four voters, and s1 and s4 are two of three. The two groups share no server, so nobody ' +
    'who voted for s1 had the committed entry.',
  fix:
    'Commit only with a majority, three of four. Majorities of two configurations that differ by one server always ' +
    'overlap. Using majorities only during a change is not enough, because s2 did not know that there was one.',
  difficulty: 4,
  shipped: { system: 'MicroRaft', version: '0.9' },
  step: 'A1',
  variant: 'half-commits',
  repair: {
    runsOn: 'the leader',
    question: 's2 committed an entry that only two of its four voters had. How many must have it?',
    reference: 'return yes > voters / 2;',
    stillWorks: [
      commits('s2', 1, 's2 can still commit with three of its four voters'),
      commits('s1', 2, 's1 can still commit with two of its three voters'),
    ],
  },
  protocol: raft.protocol,
  goal: raft.quorumsOverlap,
  nodes: splitTheCluster.nodes,
  network: 'set',
  stage: withoutVotes,
  partition: [['s1'], ['s2', 's3']],
  prunes: [elections({ s1: 3, s2: 2 })],
};

const joint = { log: [raft.change(1, 's1 s2 s3 + s1 s2 s3 s4 s5')] };
const growing = machines('s1 s2 s3 s4 s5', raft.configuration('s1 s2 s3', 's4 s5'), {
  all: { term: 1 },
  s1: joint,
  s3: { term: 2 },
  s4: joint,
  s5: joint,
});

/** The voters are always s1 to s3, s1 to s5, or both. */
const whileGrowing = {
  fields: abridgedFields({
    omitsVote: true,
    showCommand: ({ type, next }) => (type !== 'configuration' ? undefined : next === null ? 'new' : 'joint'),
    showVoters: (voters) => `${voters[0]}–${voters.at(-1)}`,
  }),
};

const splitWhileGrowing: Challenge = {
  id: 'split-while-growing',
  title: 'Split a cluster while it grows',
  twist: 'A new leader leaves a joint configuration before committing it.',
  objective: 'Get an entry committed, and have a server that lacks it win a later term.',
  task:
    's4 and s5 are joining s1, s2 and s3. Only s1, s4 and s5 have the joint configuration, in which each decision ' +
    'needs two of the old three voters and three of the new five. As in Apache Ratis 3.3.0, a leader that is elected ' +
    'under a joint configuration appends the new one without committing the joint one first. s3 can reach only s2.',
  hints: [
    'Each server uses the latest configuration in its own log. Which one do s2 and s3 have?',
    's1 needs s2’s vote to win. Once it has won, does it need s2 to commit anything?',
    'Elect s1 with s2 and s4, and commit its new entry with s4 and s5 alone. Then let s2 elect s3.',
  ],
  limits: 'one timeout at s1 and one at s3',
  headline: 'Two quorums that do not overlap',
  moral:
    's2 voted for s1, but a vote copies no entries, so s2 and s3 kept the old configuration. They are a majority of ' +
    'the old three, while s1, s4 and s5 are a majority of the new five. Each group can now decide without the other.',
  fix:
    'Commit an inherited joint configuration before appending the new one. Then a majority of the old voters has ' +
    'it, and they refuse any candidate that still uses the old configuration.',
  difficulty: 5,
  shipped: { system: 'Apache Ratis', version: '3.3.0' },
  step: 'D3',
  variant: 'inherited-joint-ends-at-once',
  repair: {
    runsOn: 'the leader',
    question:
      's1 had inherited the joint configuration from an earlier term, and left it at once, although neither s2 nor ' +
      's3 had it. When may a leader append the new configuration?',
    reference: 'return committed;',
    // After the joint configuration and s1's no-op, it has index 3.
    stillWorks: [commits('s1', 3, 's1 can still commit the new configuration')],
  },
  protocol: raft.protocol,
  goal: raft.quorumsOverlap,
  nodes: withCandidates(['s1', 's3'], growing),
  network: 'multiset',
  stage: whileGrowing,
  partition: [['s1', 's4', 's5'], ['s3']],
  prunes: [timersUpTo({ s1: 1, s3: 1 })],
};

export const playground: Playground = {
  worlds,
  challenges: [splitTheCluster, smallQuorum, splitWhileGrowing],
  example: {
    world: 'growing',
    actions: [],
    moments: [
      { at: 235, caption: 's1, s2 and s3 are the voters. The other two machines are not members.' },
      { at: 400, caption: 's1 has added s4 as a learner. s4 receives the log, but does not count.' },
      { at: 490, caption: 's4 has caught up, so s1 promotes it. The new configuration is in force at once.' },
      { at: 600, caption: 'The promotion is committed. A quorum is now three of the four voters.' },
    ],
    alt:
      'The logs of five machines at four moments. A cluster of three adds s4 as a learner, lets it catch up, and ' +
      'then makes it a voter.',
  },
};
