/**
 * This lab's public tests. Their rules are in `rules/`, and the words of their scripts in `worlds/script-words.ts`.
 * `npx lockstep grade 07` also runs hidden tests, which check the same rules with more schedules. Your servers are s1,
 * s2, …; the test simulates p1, p2, ….
 */
import { script, type Test, times } from '#course';
import * as raft from './index.ts';

const { ask, crash, isolate, reboot, wait } = script;
const { addLearner, change, configuration, machines, makes, promote, remove, serves, takesOffice } = raft;

const leader = raft.leaderOf('p1', 1, [1, change(1, 'p1 p2', 's1'), change(1, 'p1 p2 s1'), 1, change(1, 'p1 s1')]);
const leaves = remove(1, 's1');
const withBacklog = machines('s1 s2 s3', configuration('s1 s2 s3'), { all: { log: raft.backlog }, s3: { log: [] } });

export const publicTests: readonly Test[] = [
  raft.partA.scenario({
    id: 'configurations-arrive',
    title: 'a new server receives configurations in order, late and too early, and restarts in between',
    ownRule: raft.inForceWhenAppended,
    world: raft.reliable(machines('s1 p1 p2', configuration('p1 p2'))),
    script: [
      leader(2, 3, 2),
      leader(0, 3, 2),
      leader(0, 2, 1),
      reboot('s1'),
      wait(1),
      leader(3, 5, 3),
      leader(5, 5, 5),
    ],
  }),

  raft.quorumTest(
    {
      id: 'quorums',
      title: 'isQuorum is called with configurations that have learners, and arbitrary servers',
      part: 'A',
      ownRule: raft.quorumIsMajority,
    },
    false,
  ),

  raft.partA.scenario({
    id: 'replace-a-server',
    title: 'the operator asks to add a learner, to promote it, and to remove an old voter',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2'))),
    script: [
      takesOffice('s1'),
      makes('s1', addLearner(1, 's3')),
      raft.learnersKeepUp,
      makes('s1', promote(2, 's3')),
      makes('s1', remove(3, 's2')),
      crash('s2'),
      serves('s1', 'bob'),
    ],
  }),

  raft.partA.storm({
    id: 'growing-storm',
    title:
      'learners are added and promoted while servers crash and messages are lost; ' +
      'afterwards the operator keeps retrying a change',
    properties: raft.stormRules.growing,
    seeds: 13,
    features: ['promotions', 'reads'],
    world: (draw) => raft.stormy(draw, { kinds: ['addLearner', 'promote'], checkQuorum: false, heals: true }),
  }),

  ...raft.libertyScenarios({
    scenario: raft.partA.scenario,
    cluster(log, played) {
      const ids = ['s1', ...times(played, (i) => `p${i + 1}`)].join(' ');
      return machines(ids, configuration(ids), { s1: { log } });
    },
    ownRule: raft.earlierRules.safety,
    liveness: raft.earlierRules.liveness,
  }),

  raft.partA.scenario({ ...raft.longBacklog, ownRule: raft.earlierRules.safety, world: raft.reliable(withBacklog) }),

  raft.partB.scenario({
    id: 'hands-over',
    title: 'a leader is asked to hand over to a follower that has been reachable all along',
    ownRule: raft.transferCompletes,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2 s3'), { s1: raft.timeout(500) })),
    script: [takesOffice('s1'), ask('s1', raft.transfer(1, 's3')), raft.expectLeader('s3')],
  }),

  raft.partB.scenario({
    id: 'hands-over-backlog',
    title: 'a leader is asked to hand over to a follower that lacks several batches of committed entries',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(withBacklog),
    script: raft.returnsToBacklog([ask('s1', raft.transfer(1, 's3'))]),
  }),

  raft.partC.scenario({
    ...raft.oldRequests,
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'), { s1: { term: 2, checkQuorum: true } })),
  }),

  raft.partC.scenario({
    id: 'leader-removed',
    title: 'the leader is asked to remove itself, and later the other servers are asked too',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2 s3'), { all: { checkQuorum: true } }), {
      requests: raft.askingOthers(leaves, 's2 s3', 800),
    }),
    script: [takesOffice('s1'), ask('s1', leaves), raft.expectConfiguration(leaves, 2400), wait(2000)],
  }),

  raft.partD.scenario({
    id: 'three-to-five-at-once',
    title: 'the operator asks to make two learners voters in one change',
    ownRule: raft.changesMade,
    world: raft.reliable(
      machines('s1 s2 s3 s4 s5', configuration('s1 s2 s3', 's4 s5'), { all: { checkQuorum: true } }),
    ),
    script: [
      takesOffice('s1'),
      raft.learnersKeepUp,
      makes('s1', raft.reconfigure(1, 's1 s2 s3 s4 s5')),
      isolate('s2', 's3'),
      serves('s1', 'bob'),
    ],
  }),

  raft.partE.scenario({
    id: 'boots-from-snapshot',
    title: 'a server with compactAfter 1 is asked for a change and three commands, and restarts',
    ownRule: raft.snapshotInForce,
    properties: [raft.snapshotConfiguration],
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'), { all: { checkQuorum: true, compactAfter: 1 } })),
    script: [
      takesOffice('s1'),
      raft.orders('s1', remove(1, 's2')),
      crash('s2'),
      times(3, (i) => raft.commits('s1', raft.put('bob', i + 1, 'b'))),
      reboot('s1'),
      takesOffice('s1', 'cy'),
    ],
  }),
];
