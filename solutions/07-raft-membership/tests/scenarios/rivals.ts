/**
 * Lab 07 A: schedules in which an incorrect change leads to two disjoint quorums. They check no other rule, so they
 * show the damage.
 */
import { type Script, script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const { configuration, machines, promote, put, remove, requests, tries } = raft;
const { ask, crash, heal, hold, may, reboot, restart, sendsMatching, wait } = script;

const FIVE = ['s1', 's2', 's3', 's4', 's5'];

/**
 * Five servers, of which s4 and s5 were learners at first. Those on the far side of the cut time out soon after s1 has
 * won.
 */
export const growing = (log: readonly raft.Entry[], [rival = '', ...others]: readonly string[], all = {}) =>
  machines(FIVE.join(' '), configuration('s1 s2 s3', 's4 s5'), {
    all: { ...all, log: [1, ...log] },
    ...Object.fromEntries(others.map((id, index) => [id, raft.timeout(260 + 50 * index)])),
    [rival]: raft.timeout(230),
  });

/**
 * s1 wins, `far` is cut off, and s1 continues until it crashes. The far side times out, and finally all four hold a new
 * election.
 */
export const splits = (far: readonly string[], onItsSide: Script): Script => [
  raft.settles('s1'),
  hold({ from: FIVE.filter((id) => !far.includes(id)), to: far }),
  hold({ from: far, to: FIVE.filter((id) => !far.includes(id)) }),
  onItsSide,
  crash('s1'),
  wait(1000),
  heal(),
  wait(5000),
];

/** The script continues once the entry has been answered, or after a moment. */
export const pushes = (change: raft.Change): Script => [
  ask('s1', change),
  may(sendsMatching({ where: raft.carriesChange }), raft.MOMENT),
  wait(2 * raft.DELAY + 1),
];
/** s1 promotes both learners. Then s2 and s3, which have these options, are cut off and restart. */
export const grownAndSplit = (ofFarSide: { checkQuorum?: boolean; compactAfter?: number }) => ({
  ownRule: raft.quorumsOverlap,
  world: raft.reliable(
    machines(FIVE.join(' '), configuration('s1 s2 s3', 's4 s5'), {
      all: { ...ofFarSide, ...(ofFarSide.compactAfter && { compactAfter: raft.promises.compactAfter.to }) },
      s2: { ...ofFarSide, ...raft.timeout(230) },
      s3: { ...ofFarSide, ...raft.timeout(260) },
    }),
  ),
  script: [
    raft.takesOffice('s1'),
    raft.learnersKeepUp,
    raft.orders('s1', promote(1, 's4')),
    raft.orders('s1', promote(2, 's5')),
    splits(['s2', 's3'], [reboot('s2'), reboot('s3'), tries('s1', put('bob', 1, 'b'))]),
  ],
});

const FOUR = raft.change(1, 's1 s2 s3 s4', 's5');

export const rivalTests: readonly Test[] = [
  raft.harmIn('A').scenario({
    id: 'split-at-three',
    title: 'three voters become five, and the leader and both learners are cut off before the first step',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(growing([], ['s2', 's3'])),
    script: splits(['s2', 's3'], [pushes(promote(1, 's4')), pushes(promote(2, 's5'))]),
  }),

  raft.harmIn('A').scenario({
    id: 'split-at-four',
    title: 'three voters become five, and the leader, the new voter and the learner are cut off after the first step',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(growing([FOUR], ['s2', 's3'])),
    script: splits(['s2', 's3'], pushes(promote(1, 's5'))),
  }),

  raft.harmIn('A').scenario({
    id: 'split-at-five',
    title: 'three voters become five, and the leader and one old voter are cut off after the second step',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(growing([FOUR, raft.change(1, FIVE.join(' '))], ['s3', 's4', 's5'])),
    script: splits(['s3', 's4', 's5'], tries('s1', put('ann', 1, 'a'))),
  }),

  raft.harmIn('A').scenario({
    id: 'rival-removals',
    title: 'among four voters, two leaders in a row are each asked to remove the other (the 2015 counterexample)',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(
      machines('s1 s2 s3 s4', configuration('s1 s2 s3 s4'), { s2: { ...raft.timeout(300), term: 1 } }),
    ),
    script: [
      hold({ from: 's1', to: 's2' }),
      hold({ from: 's2', to: 's1' }),
      hold({ from: 's1', type: 'appendEntries' }),
      hold({ from: 's2', to: 's4', type: 'appendEntries' }),
      raft.leads('s1'),
      ask('s1', remove(1, 's2')),
      raft.leads('s2'),
      requests('s2', remove(2, 's1')),
      crash('s2'),
      reboot('s1'),
      raft.leads('s1'),
    ],
  }),

  raft.harmIn('A').scenario({
    id: 'two-of-four-and-two-of-three',
    title:
      'a leader’s removal of a voter reaches nobody; ' +
      'its successor reaches two of four voters, and it reaches the others',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(machines('s1 s2 s3 s4', configuration('s1 s2 s3 s4'), { s2: raft.timeout(400) })),
    script: [
      raft.takesOffice('s1'),
      hold({ from: 's1', type: 'appendEntries' }),
      hold({ from: 's2', to: 's4', type: 'appendEntries' }),
      requests('s1', remove(1, 's2')),
      crash('s1'),
      reboot('s3'),
      reboot('s4'),
      raft.takesOffice('s2', 'bob'),
      ['s2', 's3'].map(crash),
      restart('s1'),
      raft.leads('s1'),
    ],
  }),

  raft.harmIn('A').scenario({
    id: 'split-after-restarts',
    title: 'three voters have become five; then two of the first three are cut off, and restart',
    ...grownAndSplit({}),
  }),

  raft.harmIn('A').scenario({
    id: 'removal-overwritten',
    title: 'among four voters, one removal is overwritten; then the cluster splits in half and makes another',
    ownRule: raft.quorumsOverlap,
    world: raft.reliable(
      machines('s2 s1 s3 s4', configuration('s1 s2 s3 s4'), {
        all: { log: [1] },
        s1: { ...raft.timeout(400), log: [1, raft.change(1, 's1 s3 s4')] },
      }),
    ),
    script: [
      raft.takesOffice('s2'),
      wait(raft.INTERVAL),
      hold({ from: ['s2', 's3'], to: ['s1', 's4'] }),
      hold({ from: ['s1', 's4'], to: ['s2', 's3'] }),
      raft.orders('s2', remove(1, 's1')),
      wait(500),
      ['s1', 's2'].map(crash),
      heal(),
      wait(10_000),
    ],
  }),
];
