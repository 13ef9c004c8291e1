/** Lab 07 D: joint consensus. */
import { type Script, script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';
import { growing, pushes, splits } from './rivals.ts';

const { change, configuration, EVENTUALLY, machines, put, reconfigure, takesOffice, tries } = raft;
const { ask, crash, heal, hold, may, reboot, release, sendsMatching, wait } = script;
const { scenario } = raft.partD;

const all = { checkQuorum: true };
const joint = change(1, 's1 s2 s3 + s1 s4 s5');
const inJoint = machines('s1 s2 s3 s4 s5', configuration('s1 s2 s3', 's4 s5'), { all: { ...all, log: [1, joint] } });
const OLD = ['s2', 's3'];
const NEW = ['s4', 's5'];
const toOne = [1, change(1, 's2 s3 p1 + s1')];
const allNew = reconfigure(1, 's3 s4');

/** s1 hears first from the servers `early`, and then from `late`: their votes, and then their acknowledgements. */
const oneSideFirst = (late: readonly string[]) => ({
  ownRule: raft.jointElected,
  properties: [raft.jointCommits],
  world: raft.reliable(inJoint),
  script: [
    hold({ to: late }),
    raft.stands(2),
    wait(10),
    release({ to: late }),
    raft.leads('s1'),
    tries('s1', put('ann', 1, 'a')),
    heal('late'),
    wait(raft.MOMENT),
  ],
});

/** s1 goes from {s1,s2} to {s1,s3}, and does `meanwhile` when the joint entry has not reached `silent`. */
const whileJoint = (silent: string, meanwhile: Script) => ({
  ownRule: raft.earlierRules.safety,
  world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2', 's3'), { all })),
  script: [
    takesOffice('s1'),
    hold({ to: silent, where: raft.carriesChange }),
    ask('s1', reconfigure(1, 's1 s3')),
    may(sendsMatching({ where: raft.carriesChange }), raft.PROMOTION),
    hold({ to: silent }),
    meanwhile,
  ],
});
const readsAndWaits = [ask('s1', raft.read('bob', 1)), wait(700)];

const command = put('bob', 1, 'b');

export const jointTests: readonly Test[] = [
  scenario({
    id: 'old-voters-first',
    title: 'under a joint configuration, the old voters answer before the new',
    ...oneSideFirst(NEW),
  }),
  scenario({
    id: 'new-voters-first',
    title: 'under a joint configuration, the new voters answer before the old',
    ...oneSideFirst(OLD),
  }),

  raft.harmIn('D').scenario({
    id: 'figure-10',
    title: 'from three voters to five in one change, while the leader and both learners are cut off',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(growing([], OLD, all)),
    script: splits(OLD, pushes(reconfigure(1, 's1 s2 s3 s4 s5'))),
  }),

  raft.harmIn('D').scenario({
    id: 'old-voters-left-behind',
    title: 'the two old voters that are leaving have only the joint configuration, and are cut off',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(growing([joint], OLD, all)),
    script: splits(OLD, tries('s1', put('ann', 1, 'a'))),
  }),

  scenario({
    id: 'old-voter-falls-silent',
    title: 'under a joint configuration, a leader hears only from the new voters, and is asked to read',
    ...whileJoint('s2', readsAndWaits),
  }),

  scenario({
    id: 'new-voter-falls-silent',
    title: 'under a joint configuration, a leader hears only from the old voters, and is asked to read',
    ...whileJoint('s3', readsAndWaits),
  }),

  scenario({
    id: 'transfer-while-joint',
    title: 'a joint entry is committed while a timeoutNow is in flight',
    ...whileJoint('s2', [
      hold({ type: 'timeoutNow' }),
      raft.requests('s1', raft.transfer(2, 's3')),
      release({ to: 's2' }),
      wait(raft.MOMENT),
    ]),
  }),

  scenario({
    id: 'joint-entry-waits',
    title: 'an earlier command is committed while the joint entry is in flight; one learner stays a learner',
    ownRule: raft.jointSteps,
    // Two voters leave, because a single one may be removed without a joint configuration.
    world: raft.reliable(machines('s1 s2 s3 s4 p1', configuration('s1 s2 s3 s4', 'p1'), { all })),
    script: [
      takesOffice('s1'),
      hold({ to: ['s2', 's3', 's4'] }),
      ask('s1', put('bob', 1, 'b')),
      raft.requests('s1', reconfigure(1, 's1 s2')),
      release({ where: (message) => !raft.carriesChange(message) }),
      wait(raft.DELAY * 3),
      heal('late'),
      raft.requests('s1', raft.remove(2, 'p1'), raft.JOINT),
    ],
  }),

  scenario({
    id: 'reconfigure-before-own-commit',
    title: 'a new leader is asked to reconfigure without its only follower, which has not answered yet',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'), { all })),
    script: [
      hold({ type: 'appendEntries' }),
      raft.leads('s1'),
      raft.requests('s1', reconfigure(1, 's1')),
      heal('late'),
      raft.commits('s1', put('ann', 1, 'a')),
      raft.orders('s1', reconfigure(2, 's1')),
    ],
  }),

  scenario({
    id: 'one-learner-is-dead',
    title: 'one of three learners that should become voters is dead; then the operator leaves it out',
    ownRule: raft.jointSteps,
    // Two voters join, because a single one may be added without a joint configuration.
    world: raft.reliable(machines('s1 s2 s3 s4', configuration('s1', 's2 s3 s4'), { all })),
    script: [
      crash('s4'),
      takesOffice('s1'),
      raft.learnersKeepUp,
      raft.orders('s1', reconfigure(1, 's1 s2 s3 s4')),
      raft.orders('s1', reconfigure(2, 's1 s2 s3')),
    ],
  }),

  scenario({
    id: 'learners-reply-in-turn',
    title: 'of four learners that should become voters, one replies and dies; the others reply almost a timeout apart',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(machines('s1 s2 s3 s4 s5', configuration('s1', 's2 s3 s4 s5'), { all })),
    script: [
      takesOffice('s1'),
      raft.learnersKeepUp,
      hold({ from: ['s3', 's4', 's5'] }),
      raft.requests('s1', reconfigure(1, 's1 s2 s3 s4 s5'), 10),
      crash('s2'),
      ['s3', 's4', 's5'].map((learner) => [wait(180), release({ from: learner })]),
      wait(raft.MOMENT),
    ],
  }),

  scenario({
    id: 'joint-inherited',
    title: 'two servers boot with a joint configuration, and receive no requests',
    ownRule: raft.changesMade,
    world: raft.reliable(
      machines('s1 s2', configuration('s1', 's2'), { all: { ...all, log: [1, change(1, 's1 + s1 s2')] } }),
    ),
    script: [raft.leads('s1'), raft.expectConfiguration(reconfigure(1, 's1 s2'), raft.JOINT)],
  }),

  scenario({
    id: 'change-behind-second-step',
    title: 'a new leader inherits a joint configuration, and is asked for a change while its entries are held back',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(
      machines('s1 s2 p1', configuration('s1', 's2'), { all: { ...all, log: [1, change(1, 's1 + s1 s2')] } }),
    ),
    script: [
      hold({ where: raft.carriesChange }),
      raft.leads('s1'),
      may(sendsMatching({ where: raft.carriesChange }), raft.JOINT),
      raft.requests('s1', raft.remove(1, 's2')),
    ],
  }),

  scenario({
    id: 'joint-under-load',
    title: 'a command arrives every 3 ms, so that some entry is always uncommitted',
    ownRule: raft.changesMade,
    world: raft.reliable(
      machines('s1 s2', configuration('s1', 's2'), { all: { ...all, log: [1, change(1, 's1 + s1 s2')] } }),
      { requests: raft.stream(840, 205, 3, (client) => put(client, 1, 'x')) },
    ),
    script: [raft.leads('s1'), raft.expectConfiguration(reconfigure(1, 's1 s2'), 10 * 200 + raft.CHANGE)],
  }),

  scenario({
    id: 'new-voter-takes-over',
    title: 'the leader dies when the joint entry is committed; the first to time out is among the new voters only',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3 p1', configuration('s2 s3 p1', 's1'), { all: { ...all, log: toOne } })),
    script: [
      raft.leaderOf('p1', 1, toOne)(2, 2, 2),
      raft.expectLeader('s1', 500),
      raft.expectConfiguration(reconfigure(1, 's1'), raft.JOINT),
    ],
  }),

  scenario({
    id: 'all-voters-replaced',
    title: 'the operator asks for invalid sets of voters, and then to replace both voters with two learners',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3 s4 s5', configuration('s1 s2', 's3 s4'), { all, s3: raft.timeout(300) })),
    script: [
      takesOffice('s1'),
      [reconfigure(2, ''), reconfigure(3, 's1 s5')].map((it) => [
        ask('s1', it),
        raft.expectRefusal('s1', it, 'invalid'),
      ]),
      raft.learnersKeepUp,
      ask('s1', allNew),
      raft.expectConfiguration(allNew, raft.JOINT),
      ['s1', 's2'].map(crash),
      reboot('s4'),
      wait(3000),
    ],
  }),

  scenario({
    id: 'one-for-one',
    title: 'the only voter crashes while it is being replaced; its replacement is left alone, and restarts',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 p1', configuration('p1', 's1'), { all })),
    script: [
      raft.leaderOf('p1', 1, [1, change(1, 'p1 + s1'), change(1, 's1')])(0, 3, 2),
      raft.expectLeader('s1', EVENTUALLY),
      reboot('s1'),
      raft.expectLeader('s1', EVENTUALLY),
      ask('s1', command),
      raft.someoneApplies(command),
    ],
  }),
];
