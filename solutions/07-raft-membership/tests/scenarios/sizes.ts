/**
 * Lab 07 A: servers start from the largest state that the handout promises. Few runs of a storm are this large, so
 * these scenarios make sure that a size limit is caught whatever the seeds.
 */
import { script, type Test, times } from '#course';
import * as raft from '#lab/07-raft-membership';

const { crash, reboot, wait } = script;
const { change, configuration, leaderOf, machines, makes, promises, takesOffice } = raft;
const { scenario } = raft.partA;

const ENTRIES = promises.entries.to;
const CHANGES = promises.configurations.to;
const MACHINES = promises.servers.to;
const IN_A_ROW = promises.changes.to;

/** p3 is added and removed again and again. */
const history = Array.from({ length: ENTRIES }, (_, i) =>
  i < 1 || i > CHANGES ? 1 : change(1, 's1 p1 p2', i % 2 === 1 ? 'p3' : ''),
);
const early = [1, change(1, 's1 p1 p2', 'p3'), ...Array<number>(ENTRIES - 2).fill(1)];

const ids = Array.from({ length: MACHINES }, (_, i) => `s${i + 1}`);
const last = `s${MACHINES}`;

const rolledBackTo = (log: readonly (number | raft.Entry)[]) => ({
  ownRule: raft.rolledBack,
  world: raft.reliable(machines('s1 p1 p2 p3', configuration('s1 p1 p2'), { s1: { log } })),
  script: [
    leaderOf('p1', 1, [...log, change(1, 's1 p1 p2 p3')])(ENTRIES, ENTRIES + 1, 2),
    leaderOf('p2', 2, [...log, 2])(ENTRIES, ENTRIES + 1, 2),
    reboot('s1'),
    wait(1),
  ],
});

export const sizeTests: readonly Test[] = [
  scenario({
    id: 'distant-configuration',
    title: `a change is rolled back, and the configuration before it is at the start of a log of ${ENTRIES} entries`,
    ...rolledBackTo(early),
  }),

  scenario({
    id: 'many-configurations',
    title: `a change is rolled back in a log with ${CHANGES} configurations`,
    ...rolledBackTo(history),
  }),

  scenario({
    id: 'many-changes',
    title: `the only voter is asked for ${IN_A_ROW} changes in one term`,
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2', configuration('s1')), { until: (IN_A_ROW + 5) * raft.CHANGE }),
    script: [
      crash('s2'),
      takesOffice('s1'),
      times(IN_A_ROW, (i) => makes('s1', i % 2 === 0 ? raft.addLearner(i + 1, 's2') : raft.remove(i + 1, 's2'))),
    ],
  }),

  scenario({
    id: 'many-voters',
    title: `the last of ${MACHINES} voters is removed and added again; then only the leader and the last ones are up`,
    ownRule: raft.changesMade,
    world: raft.reliable(machines(ids.join(' '), configuration(ids.join(' ')))),
    script: [
      takesOffice('s1'),
      makes('s1', raft.remove(1, last)),
      makes('s1', raft.addLearner(2, last)),
      raft.learnersKeepUp,
      makes('s1', raft.promote(3, last)),
      ids.slice(1, raft.majorityOf(ids)).map(crash),
      raft.serves('s1', 'bob'),
      crash(last),
      raft.tries('s1', raft.put('cy', 1, 'c')),
    ],
  }),
];
