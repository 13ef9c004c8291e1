/** What `lockstep play 05` offers. */
import {
  type Challenge,
  type FactTest,
  type NodeId,
  type Playground,
  type PlaygroundWorld,
  type Ref,
  typed,
  Violation,
} from '#course';
import { electionsUpTo, termsUpTo } from '../../shared/raft/tests/challenges.ts';
import * as raft from './index.ts';

const { cluster, protocol, timeout } = raft;
const { milestone, property } = typed<raft.RaftTypes>();

// Rules that forbid acting too early are left out, because the student can fire any timer.
const partB = [...raft.voteRules, raft.heartbeats, raft.electionStarts];
const partC = [...partB, ...raft.logRules, raft.leaderUpToDate];
const partD = [...partC, raft.preVoteFirst, raft.preVoteAnswered, raft.checkQuorum];

/** Messages are much slower than in the tests, so that one can watch them and the timers together. */
const worldOf = (...setups: readonly raft.Setup[]) => ({
  protocol,
  plan: { nodes: cluster(...setups), network: { delay: [25, 35] } } as const,
  buttons: [],
  msPerSecond: 35,
});

const five = (setup: raft.Setup): raft.Setup[] => Array(5).fill(setup);
const patient = (log: readonly number[]) => ({ term: 3, log, electionTimeoutMin: 250, electionTimeoutMax: 400 });

const worlds: PlaygroundWorld[] = [
  {
    id: 'three-servers',
    title: 'Three servers',
    parts: 'A',
    properties: raft.voteRules,
    // Until part B, a server draws no random timeout, so these differ.
    ...worldOf(timeout(150), timeout(250), timeout(350)),
  },
  { id: 'five-servers', title: 'Five servers', parts: 'B', properties: partB, ...worldOf(...five({})) },
  {
    id: 'different-logs',
    title: 'Different logs',
    parts: 'C',
    properties: partC,
    ...worldOf(
      { term: 3, log: [1, 1, 1, 1, 1], ...timeout(150) },
      ...[[1, 2], [1, 2, 2], [1, 2, 2, 3], [1]].map(patient),
    ),
  },
  {
    id: 'stable-leader',
    title: 'A stable leader',
    parts: 'D',
    properties: partD,
    ...worldOf(...five({ preVote: true, checkQuorum: true })),
  },
];

const oneLeaderAtATime = property<{ leader: { node: NodeId; ref: Ref } | null }>({
  id: 'one-leader-at-a-time',
  class: 'safety',
  rule: 'Two servers never believe at the same moment that they lead. (Raft does not promise this.)',
  source: 'Raft §5.1',
  cause: 'The old leader has not heard of the new term yet.',
  lecture: 'what-it-does-not-give',
  kind: 'always',
  goal: 'a server becomes leader',
  exercised: ({ leader }) => leader !== null,
  initial: () => ({ leader: null }),
  on: {
    status({ leader }, { node, after, ref }) {
      if (after?.role !== 'leader') return { leader: leader?.node === node ? null : leader };
      if (leader === null || leader.node === node) return { leader: leader ?? { node, ref } };
      return new Violation(
        { facts: [leader.ref, ref], subject: { kind: 'status', path: ['role'] }, nodes: [leader.node, node] },
        `${node} leads term ${after.term}, and ${leader.node} still believes that it leads.`,
      );
    },
  },
});

const threeServers: Pick<Challenge, 'protocol' | 'nodes' | 'network' | 'hiddenFields'> = {
  protocol,
  nodes: cluster(timeout(150), timeout(150), timeout(150)),
  network: 'set',
  // All logs stay empty.
  hiddenFields: ['lastLogIndex', 'lastLogTerm', 'prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit', 'round'],
};

const s2Crashes: FactTest<raft.RaftTypes> = { crash: ({ node }) => node === 's2' };

const s2VotesFor = (candidate: NodeId): FactTest<raft.RaftTypes> => ({
  send: ({ node, to, message }) => node === 's2' && to === candidate && message.type === 'voteReply' && message.granted,
});

/** With two of these, a fix cannot just keep all servers but one from leading, or from admitting it. */
const electedAfterCrash = (candidate: NodeId) =>
  milestone({
    what: `a restarted s2 can elect ${candidate}`,
    facts: [
      s2Crashes,
      s2VotesFor(candidate),
      { status: ({ node, after }) => node === candidate && after?.role === 'leader' },
    ],
  });

const challenges: Challenge[] = [
  {
    ...threeServers,
    id: 'two-leaders',
    title: 'Elect two leaders in one term',
    twist: 'A vote is stored, but never read back.',
    difficulty: 2,
    objective: 'Make two servers win the election of term 1.',
    task:
      'In Raft, a server whose election timer fires starts a numbered term, votes for itself, and asks the others ' +
      'for their votes. Two votes out of three make it the leader. Each server has one vote per term, and ' +
      'stores it. But these servers never read it back after a crash.',
    hints: [
      'Two leaders need four votes, and there are only three servers. One of them has to vote twice.',
      'Fire the timers of s1 and s3 before any message arrives. Each now needs just the vote of s2.',
      'Let s2 vote for s1. Crash s2, restart it, and let it vote for s3. Deliver both replies.',
    ],
    limits: 'one term and one crash',
    headline: 'Two leaders in one term',
    moral:
      'A server voted, crashed, and voted again in the same term. Two majorities always share a server, and that ' +
      'server’s single vote is all that limits a term to one leader.',
    fix: 'Storing the vote is not enough. A server must also read it back when it restarts.',
    variant: 'vote-not-restored',
    repair: {
      runsOn: 'every server',
      question: 'A server saved its vote, but did not read it back when it restarted. What should this line say?',
      reference: 'this.votedFor = saved.votedFor;',
      stillWorks: [
        electedAfterCrash('s1'),
        electedAfterCrash('s3'),
        milestone({
          what: 's2 can repeat a vote from before its crash',
          facts: [s2VotesFor('s1'), s2Crashes, s2VotesFor('s1')],
        }),
      ],
    },
    step: 'A1',
    crashes: { most: 1 },
    nodes: threeServers.nodes.map((it) => ({ ...it, options: { ...Object(it.options), voters: ['s1', 's2', 's3'] } })),
    prunes: [termsUpTo(1)],
    goal: raft.electionSafety,
  },
  {
    ...threeServers,
    id: 'deposed-leader',
    title: 'Depose a leader without telling it',
    twist: 'Raft allows one leader per term, not one at a time.',
    difficulty: 2,
    objective: 'Make two servers believe at the same moment that they are the leader.',
    task:
      'These Raft servers are correct. One whose election timer fires starts the next term, votes for itself, and ' +
      'becomes the leader if it gets one more vote. Each server has one vote per term. A leader steps down as soon ' +
      'as it hears of a later term.',
    hints: [
      'The two leaders need not have the same term.',
      'Elect s1 with the vote of s2. Then fire s2’s timer and let s3 vote for it, but deliver nothing more to s1.',
    ],
    limits: 'two elections',
    headline: 'Two leaders at the same moment',
    moral:
      'Raft promises one leader per term, not one at a time. A majority has moved to a later term and will refuse ' +
      'the old leader, but it does not know that yet, and could mislead a client.',
    fix:
      'A leader never acts on its belief alone. It needs replies from a majority to commit a write, and checks with ' +
      'a majority before it answers a read.',
    whyNoRepair: 'The servers are correct. A leader cannot know of an election before the news reaches it.',
    step: 'A2',
    prunes: [electionsUpTo(2)],
    goal: oneLeaderAtATime,
  },
];

export const playground: Playground = {
  worlds,
  challenges,
  example: {
    world: 'three-servers',
    actions: [{ at: 300, kind: 'crash', node: 's1' }],
    moments: [
      { at: 160, caption: 's1 times out first. It starts term 1 and votes for itself.' },
      { at: 280, caption: 'The others vote for s1, and its heartbeats keep them followers.' },
      { at: 590, caption: 's1 crashes. The heartbeats stop, and s2 starts term 2.' },
      { at: 720, caption: 'Two of three are a majority, so s2 leads.' },
    ],
    alt: 'Three servers elect s1 in term 1. It crashes, and the other two elect s2 in term 2.',
  },
};
