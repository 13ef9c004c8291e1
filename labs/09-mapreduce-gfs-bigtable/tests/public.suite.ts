/** Lab 09's public tests: for each part, short scenarios, a model check and a storm. */
import { filters, type Json, script, type Test, times, typed, unscored } from '#course';
import * as lab from './index.ts';
import { backups } from './scenarios/backups.ts';

const { ask, assume, crash, end, expect, may, output, reboot, restart, wait } = script;
const { PERIOD, append, appends, compact, get, put, reads, remove, split, partA, partB, partC, partD } = lab;

export const words: lab.Job = { kind: 'word-count', splits: ['to be or', 'not to be', 'that is it'] };
const index: lab.Job = { kind: 'inverted-index', splits: times(8, (i) => `page ${i} of many`) };
const finishes = (periods: number) =>
  expect(output('co', { type: 'finished' }), periods * PERIOD, lab.finishesLate({ periods }));

const mapReduce = [
  partA.scenario({
    id: 'first-job',
    title: 'two workers count words',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety, lab.keysSorted, lab.onlyOutputFiles, lab.noWastedWork, lab.jobFinishes],
    world: lab.calmJob(words, lab.jobOptions(words, 2), () => 2 * PERIOD),
    script: [],
  }),
  partA.scenario({
    id: 'long-tasks',
    title: 'four workers build an index, and each task takes longer than the timeout',
    ownRule: lab.tasksInParallel,
    properties: [...lab.jobSafety, lab.noWastedWork],
    world: lab.calmJob(index, lab.jobOptions(index, 4, { reduces: 4 }), () => 10 * PERIOD),
    script: [finishes(45)],
  }),
  ...(['map', 'reduce'] as const).map((phase) =>
    partA.scenario({
      id: `${phase}-lost`,
      title: `a worker dies during its first ${phase} task, or after waiting in vain for one`,
      ownRule: lab.jobFinishes,
      properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
      world: lab.calmJob(words, lab.jobOptions(words, 3, { reduces: 3 }), () => 3 * PERIOD),
      script: [may(output('w1', { type: phase }), 15 * PERIOD), wait(1.5 * PERIOD), crash('w1')],
    }),
  ),
  partA.scenario({
    id: 'output-lost-early',
    title: 'a worker dies once it has finished a map task, and the other workers are slow at theirs',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: lab.calmJob(
      words,
      lab.jobOptions(words, 3),
      (worker, { phase }) => (worker !== 'w1' && phase === 'map' ? 15 : 2) * PERIOD,
    ),
    script: [may(output('w1', { type: 'map' }), 9 * PERIOD), wait(4.5 * PERIOD), crash('w1')],
  }),
  partA.scenario({
    id: 'output-lost',
    title: 'a worker dies once it has finished a map task, and only one worker is left',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety, lab.jobFinishes],
    world: lab.calmJob(words, lab.jobOptions(words, 2), () => 3 * PERIOD),
    script: [may(output('w1', { type: 'map' }), 9 * PERIOD), wait(4.5 * PERIOD), crash('w1')],
  }),
  ...(['map', 'reduce'] as const).map((slow) =>
    partA.scenario({
      id: `slow-${slow}`,
      title: `one of three workers takes for ever over any ${slow} task that it gets`,
      ownRule: lab.backupsHelp,
      properties: lab.jobSafety.map(unscored),
      world: lab.calmJob(
        words,
        lab.jobOptions(words, 3, { reduces: 3, backups: true }),
        (worker, { phase }) => (worker === 'w2' && phase === slow ? 1000 : 5) * PERIOD,
      ),
      script: [finishes(60)],
    }),
  ),
  partA.modelCheck({
    id: 'two-workers',
    title: 'two workers share one map and one reduce task, with backups: every schedule',
    ...lab.twoWorkers,
    properties: lab.jobSafety.map(unscored),
    bounds: { states: 150_000 },
  }),
  lab.jobStorm({ id: 'jobs', focus: 'small', seeds: 40 }),
  backups,
];

/** Only the primary sends this, so the crash finds it whichever replica it is. */
const acknowledgesFirst = (message: Json) => lab.isOfType('appended')(message) && Object(message).id === 'a';

/** Only two chunkservers are up, and they have the same records. */
const survivorsAgree = typed<lab.GfsTypes>().endsWhen({
  holds(statuses) {
    const copies = statuses.flatMap((it) => (it === null ? [] : JSON.stringify(it.records)));
    return copies.length === 2 && copies[0] === copies[1] && copies[0] !== '[]';
  },
  for: PERIOD,
});

const gfs = [
  partB.scenario({
    id: 'first-appends',
    title: 'the second write to each secondary is lost, and later the chunk is read',
    ownRule: lab.clientsAnswered,
    properties: [unscored(lab.onePrimary), lab.appendsReplicated, unscored(lab.noStaleReplica), lab.readsComplete],
    world: lab.calmChunk(lab.gfsOptions(3, 3), 150, [filters.drop({ type: 'write', nth: 2 })]),
    script: [
      appends('c1', 'a', 30),
      appends('c1', 'b', 50),
      ['r1', 'r2', 'r3'].map((id) => reads('c1', id, 20)),
      end(),
    ],
  }),
  partB.scenario({
    id: 'steady-lease',
    title: 'appends keep arriving for several leases',
    ownRule: lab.leaseExtended,
    properties: lab.gfsSafety.map(unscored),
    world: lab.calmChunk(lab.gfsOptions(4, 3), 90),
    script: [
      wait(15 * PERIOD),
      ask('c1', append('a')),
      assume(output('c1', { type: 'appended', id: 'a' }), 15 * PERIOD, 'c1 did not answer its first append in time.'),
      times(30, (i) => [appends('c1', `b${i}`, 0.9), wait(0.6 * PERIOD)]),
      end(),
    ],
  }),
  lab.chunkScenario({
    id: 'primary-dies',
    title: 'the primary dies after the first append',
    faults: ['s1', 's2'].map((node) => ({
      kind: 'crash',
      node,
      at: 1,
      afterSend: acknowledgesFirst,
      waitMs: 1000 * PERIOD,
    })),
    script: [crash('s3'), appends('c1', 'a'), restart('s3'), appends('c2', 'b')],
  }),
  lab.chunkScenario({
    id: 'master-restarts',
    title: 'the master restarts between two appends',
    script: [appends('c1', 'a'), reboot('m'), wait(8 * PERIOD), appends('c2', 'b')],
  }),
  lab.chunkScenario({
    id: 'replicas-restart',
    title: 'both replicas restart between two appends',
    script: [appends('c1', 'a'), reboot('s1', 's2'), appends('c2', 'b')],
  }),
  partB.scenario({
    id: 'stale-replica',
    title: 'each replica in turn misses an append and returns',
    ownRule: lab.clientsAnswered,
    properties: [...lab.gfsSafety, lab.reReplicated],
    world: lab.calmChunk(lab.gfsOptions(3, 2), 200),
    script: [
      appends('c1', 'a', 30),
      ['s1', 's2'].map((node) => [
        crash(node),
        appends('c1', `without ${node}`, 50),
        restart(node),
        wait(2 * PERIOD),
        reads('c1', `with ${node}`, 20),
      ]),
      end(),
    ],
  }),
  partB.scenario({
    id: 'idle-repair',
    title: 'a replica dies while no client is active',
    ownRule: lab.reReplicated,
    properties: [...lab.gfsSafety.map(unscored), lab.reReplicated],
    world: { plan: { ...lab.calmChunk(lab.gfsOptions(3, 2), 115).plan, endsWhen: survivorsAgree } },
    script: [appends('c1', 'a', 30), crash('s2')],
  }),
  lab.chunkserversOfB.scenario({
    id: 'version-during-lease',
    title: 'a scripted master replaces a primary, whose writes are held up, one of them until after its lease',
    ownRule: lab.interoperable,
    properties: [unscored(lab.appendsReplicated)],
    ...lab.versionDuringLease,
  }),
  lab.chunkserversOfB.scenario({
    id: 'copy-cut-off',
    title: 'a scripted master has a replica copied, and its receiver crashes while storing it',
    ownRule: lab.appendsReplicated,
    properties: [unscored(lab.appendsReplicated)],
    ...lab.copyCutOff,
  }),
  lab.chunkserversOfB.modelCheck({
    id: 'replaced-primary',
    title: 'a scripted master replaces a primary that is still alive: every schedule',
    ...lab.replacedPrimary,
    crashes: { most: 1, among: ['s2', 's3'] },
    properties: [unscored(lab.appendsReplicated)],
    bounds: { states: 150_000 },
  }),
  lab.gfsStorm({ id: 'leases', focus: 'leases', seeds: 24 }),
];

export const fill = (count: number) => times(count, (i) => put(`row${i % 5}`, `c${i % 3}`));

/** Without a takeover, a run cannot establish that rows are linearizable across one. */
const calmSafety = [lab.writesLogged, lab.deletionsKept, unscored(lab.rowsLinearizable)];

const bigtable = [
  partC.scenario({
    id: 'first-rows',
    title: 'puts, gets and a deletion on one row, and a get of another',
    ownRule: lab.tabletAvailable,
    properties: [...calmSafety, lab.tabletAvailable],
    world: lab.calmTablet(lab.tabletOptions(2, { memtableSize: 6 }), [
      put('a', 'x'),
      put('a', 'y'),
      put('a', 'x'),
      get('a'),
      remove('a'),
      get('a'),
      put('a', 'y'),
      get('a'),
      get('b'),
    ]),
    script: [],
  }),
  partC.scenario({
    id: 'compactions',
    title: 'deletions are followed by many puts, and by major compactions',
    ownRule: lab.compactionPurges,
    properties: [...calmSafety, lab.compactionPurges, lab.tablesBounded],
    world: lab.calmTablet(lab.tabletOptions(2, { tablesMax: 3 }), [
      ...times(7, (i) => put('only', `c${i}`)),
      remove('only'),
      compact,
      get('only'),
      put('a', 'x'),
      put('b', 'x'),
      ...fill(6),
      remove('a'),
      ...fill(9),
      get('a'),
      remove('b'),
      compact,
      get('a'),
      get('b'),
      get('row1'),
      remove('row1'),
      compact,
      ...fill(15),
      get('row1'),
    ]),
    script: [],
  }),
  lab.tabletScenario({
    id: 'server-dies',
    title: 'the server dies after one put',
    script: [put('a', 'x'), crash('t1'), get('a'), put('a', 'y')],
  }),
  partC.scenario({
    id: 'first-recovery',
    title: 'after many writes, each server in turn crashes',
    ownRule: lab.tabletAvailable,
    properties: [...lab.tabletSafety.map(unscored), lab.replayBounded, lab.tabletAvailable],
    world: lab.calmTablet(lab.tabletOptions(2, { memtableSize: 4 }), [get('row0'), put('row0', 'c0'), get('row0')], {
      timed: fill(22).map((operation, i) => ({ at: (5 + i / 2) * PERIOD, operation })),
      lastAt: 32 * PERIOD,
    }),
    script: [wait(18 * PERIOD), crash('t1'), wait(12 * PERIOD), crash('t2'), restart('t1')],
  }),
  partC.modelCheck({
    id: 'crash-anywhere',
    title: 'a server crashes between any two effects of its writes and compactions: every schedule',
    ...lab.smallTablet({ t1: [put('a', 'x'), remove('a'), put('a', 'y'), compact, get('a')] }, { t1: 1 }),
    crashes: { most: 1, among: ['t1'] },
    properties: [lab.writesLogged, lab.rowsLinearizable].map(unscored),
    bounds: { states: 150_000 },
  }),
  partC.modelCheck({
    id: 'late-write',
    title: 'a successor takes over while its predecessor is still writing: every schedule',
    ...lab.smallTablet({ t1: [put('a', 'x'), put('a', 'y')], t2: [put('a', 'z'), get('a')] }, { t1: 1, t2: 1 }),
    properties: [lab.writesLogged, lab.rowsLinearizable].map(unscored),
    bounds: { states: 150_000 },
  }),
  lab.tabletStorm({ id: 'takeovers', focus: 'takeovers', seeds: 20 }),

  partD.scenario({
    id: 'first-split',
    title: 'a tablet splits, a compaction follows, and both halves are read and written',
    ownRule: lab.splitCompletes,
    properties: [lab.splitLinearizable, lab.splitCompletes],
    world: lab.calmTablet(lab.tabletOptions(2, { memtableSize: 6 }), [
      ...fill(8),
      put('a', 'x'),
      put('m', 'x'),
      put('z', 'x'),
      split,
      compact,
      ...['z', 'm', 'a'].flatMap((row) => [get(row), put(row, 'x'), put(row, 'y'), get(row)]),
    ]),
    script: [],
  }),
  lab.tabletScenario({
    id: 'empty-split',
    title: 'a tablet without rows splits, and both halves are read',
    script: [split, get('z'), get('a')],
  }),
  lab.tabletScenario({
    id: 'halves-restart',
    title: 'both servers restart after a split',
    script: [put('a', 'x'), put('z', 'x'), split, put('z', 'y'), reboot('t1', 't2'), get('a'), get('z')],
  }),
  partD.modelCheck({
    id: 'write-during-split',
    title: 'a write overlaps a split: every schedule',
    ...lab.smallTablet({ t1: [put('z', 'x'), split], t2: [get('z')] }, { t1: 1, t2: 2 }),
    properties: [unscored(lab.splitLinearizable)],
    bounds: { states: 150_000 },
  }),
  lab.tabletStorm({ id: 'splits', focus: 'splits', seeds: 20 }),
];

export const publicTests: readonly Test[] = [...mapReduce, ...gfs, ...bigtable];
