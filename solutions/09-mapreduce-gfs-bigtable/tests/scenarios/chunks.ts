/** Situations that the storms draw too rarely. */
import { type Fault, script, type Test, unscored, withSubstitutes } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { ask, crash, hold, may, output, release, releaseAll, restart, sendsMatching, wait } = script;
const { PERIOD, appends, get, put, reads } = lab;

const job: lab.Job = { kind: 'inverted-index', splits: ['a b c d e f g h', 'e f g h i j k l'] };
const calm = lab.calmJob(job, lab.jobOptions(job, 2, { reduces: 7, blockSize: 5 }), () => 3 * PERIOD);
const commits = sendsMatching({ from: 'w1', to: 'gfs', type: 'rename' });

const onePage: lab.Job = { kind: 'word-count', splits: ['a b'] };
/** If w2 abandons its map task for the reduce task, the map's result arrives before the fetch times out. */
const withBackup = lab.calmJob(
  onePage,
  lab.jobOptions(onePage, 2, { reduces: 1, backups: true }),
  (worker, { phase }) => (worker === 'w1' && phase === 'map' ? 2 : 5) * PERIOD,
);
const sourceDies: Fault = {
  kind: 'triggered',
  at: 0,
  trigger: (message, from) => from === 'w2' && lab.sends('fetch')(message),
  victim: 'receiver',
  among: ['w1'],
  fault: 'crash',
  for: 1000 * PERIOD,
};

const SEPARATORS = ['', ...'/:,; |#-._=@\t\n\0'];

export const scenarios: readonly Test[] = [
  lab.partA.scenario({
    id: 'old-reply',
    title: 'a worker restarts, and any reply to a rename from before the crash arrives while new renames are held up',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    // The run must outlast the script, even if the job does not.
    world: { ...calm, plan: { nodes: calm.plan.nodes, network: calm.plan.network, until: 200 * PERIOD } },
    script: [
      // w1 crashes before the reply to its rename arrives.
      may(commits, 30 * PERIOD),
      hold({ from: 'gfs', to: 'w1' }),
      crash('w1'),
      wait(12 * PERIOD),
      restart('w1'),
      // Its next rename is held up, and it gets the old reply instead.
      hold({ from: 'w1', to: 'gfs', type: 'rename' }),
      may(commits, 15 * PERIOD),
      release({ to: 'w1' }),
      wait(2 * PERIOD),
      crash('w1'),
      wait(50 * PERIOD),
      releaseAll,
    ],
  }),
  lab.partA.scenario({
    id: 'fetch-after-restart',
    title: 'a worker restarts as soon as the other worker sends it a fetch',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: lab.calmJob(job, lab.jobOptions(job, 2), () => 2 * PERIOD),
    script: [may(sendsMatching({ from: 'w2', to: 'w1', type: 'fetch' }), 30 * PERIOD), ...lab.reboot('w1')],
  }),
  lab.partA.scenario({
    id: 'result-during-fetch',
    title: 'two workers may run the only map task, and the faster one dies if the slower one sends it a fetch',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: { ...withBackup, plan: { ...withBackup.plan, faults: [sourceDies] } },
    script: [],
  }),
  lab.chunkScenario(
    'confirmed-twice',
    'the first write to s3 is lost, and every confirmation is duplicated',
    [...appends('c1', 'a'), ...reads('c1', 'r')],
    {
      options: lab.gfsOptions(3, 3),
      filters: [
        { type: 'write', to: 's3', nth: 1, then: { kind: 'drop' } },
        { type: 'written', then: { kind: 'duplicate', copies: 1, spread: PERIOD / 50 } },
      ],
    },
  ),
  lab.chunkScenario(
    'former-primary-read',
    'the master stops hearing from a replica, and a client reads after another has appended',
    [
      ...appends('c1', 'a'),
      hold({ from: 's1', to: 'm' }),
      wait(12 * PERIOD),
      ...appends('c2', 'b'),
      ...reads('c1', 'r'),
    ],
  ),
  lab.chunkScenario(
    'old-data',
    'the reply to a read is duplicated, and the reply to the next read is held up',
    [
      ...appends('c1', 'a'),
      ...reads('c1', 'r1'),
      ...appends('c1', 'b'),
      hold({ type: 'data' }),
      ask('c1', { type: 'read', id: 'r2' }),
      wait(4 * PERIOD),
      releaseAll,
      may(output('c1', { id: 'r2' }), 100 * PERIOD),
    ],
    { filters: [{ type: 'data', then: { kind: 'duplicate', copies: 1, spread: 3 * PERIOD } }] },
  ),
  // A master that uses every live chunkserver clones to s3 before anything is held up, so `late-clone` misses it.
  lab.chunkScenario(
    'late-clone-to-spare',
    'a spare server starts late and falls silent, and any order to clone to it arrives between two appends',
    [
      crash('s3'),
      ...appends('c1', 'a'),
      hold({ type: 'clone', where: (message) => Object(message).to === 's3' }),
      restart('s3'),
      may(sendsMatching({ type: 'clone' }), 5 * PERIOD),
      hold({ from: 's3', to: 'm' }),
      ...appends('c1', 'b'),
      release({ type: 'clone' }),
      wait(PERIOD),
      ...appends('c1', 'c'),
      releaseAll,
      wait(2 * PERIOD),
      ...appends('c1', 'd'),
      ...reads('c1', 'r'),
    ],
  ),
  lab.partD.scenario({
    id: 'late-first-compaction',
    title: 'after a split, any calls of t2’s first compaction arrive once t3 has had time to take over',
    ownRule: lab.splitCompletes,
    properties: [unscored(lab.splitLinearizable), lab.splitCompletes],
    world: lab.calmTablet(lab.tabletOptions(3), [lab.split, get('a'), get('z')], {
      timed: [
        { at: 10 * PERIOD, node: 't1', operation: put('z', 'x') },
        { at: 11 * PERIOD, node: 't1', operation: lab.split },
        { at: 21 * PERIOD, node: 't2', operation: lab.compact },
      ],
      lastAt: 36 * PERIOD,
    }),
    script: [
      crash('t2'),
      crash('t3'),
      wait(13 * PERIOD),
      restart('t2'),
      wait(7 * PERIOD),
      hold({ from: 't2', to: 'gfs' }),
      wait(2 * PERIOD),
      crash('t2'),
      restart('t3'),
      wait(12 * PERIOD),
      // t1 has kept its lock, so the fence of its directory is too low to stop t2's calls.
      releaseAll,
      wait(PERIOD),
      ...lab.reboot('t3'),
    ],
  }),
  withSubstitutes(({ unusual }) => {
    // Row and column together spell the same string in both cells.
    const lookalikes = SEPARATORS.flatMap((it, i) => [
      put(unusual('row', `a${it}b`, `r${i + 1}`), 'c'),
      put('a', unusual('column', `b${it}c`, `c${i + 1}`)),
    ]);
    const readBack = [...new Set(lookalikes.map((it) => ('row' in it ? it.row : '')))].map(get);
    return lab.partC.scenario({
      id: 'lookalike-cells',
      title: 'different cells whose row and column spell the same string',
      ownRule: lab.tabletAvailable,
      properties: [unscored(lab.rowsLinearizable), lab.tabletAvailable],
      world: lab.calmTablet(lab.tabletOptions(2, { memtableSize: 6 }), [...lookalikes, lab.compact, ...readBack]),
      script: [],
    });
  }),
];
