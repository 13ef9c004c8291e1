/** The sweeps of part A. */
import { conditions, crashOf, disturbed, endsOf, filters, type PlannedWorld, times } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { JobOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';

const { PERIOD, promises } = lab;

const rules = [...lab.jobSafety, lab.keysSorted, lab.onlyOutputFiles, lab.jobFinishes];

/** Every execution takes `taskTime`, and the job has until the specification's deadline. Both times are in ms. */
function jobWorld(job: lab.Job, options: JobOptions, taskTime: number, healAt = 0): PlannedWorld {
  const world = lab.calmJob(job, options, () => taskTime);
  const until = healAt + lab.timeToFinish(job, options, taskTime);
  // A worker that was given up for dead may still commit after the end.
  return { ...world, plan: { ...world.plan, healAt, until, endsWhen: lab.endsWithJobs(1, taskTime + PERIOD) } };
}

/** The text of each split. An index shows which splits a word came from, so every map task leaves a trace. */
const inputs = [
  { name: 'empty', textOf: () => '' },
  { name: 'a word for each map task', textOf: (map: number) => `word${map}` },
];

export const jobSizes = lab.partA.sweep({
  id: 'job-sizes',
  title: 'the smallest and the largest jobs run without faults',
  properties: [...rules, lab.noWastedWork],
  dimensions: {
    workers: endsOf(promises.workers),
    maps: endsOf(promises.maps),
    reduces: endsOf(promises.reduces),
    blockSize: endsOf(promises.blockSize),
    input: inputs,
  },
  skips: ({ input, blockSize }) => input.name === 'empty' && blockSize > 1,
  world({ workers, maps, reduces, blockSize, input }) {
    const job: lab.Job = { kind: 'inverted-index', splits: times(maps, input.textOf) };
    return jobWorld(job, lab.jobOptions(job, workers, { reduces, blockSize }), PERIOD / 2);
  },
});

const TIMEOUT = promises.timeout.from * PERIOD;

/** Two executions of a map task differ, so a reduce task that mixes them shows. */
const scatterJob = (maps: number): lab.Job => ({ kind: 'scatter', splits: times(maps, () => 'a b c') });

/** Fetching, executing and committing each take about this long, so that a message can meet a worker in any of them. */
const STAGE = 2 * PERIOD;

const slowCommits = filters.delay({ from: 'gfs' }, STAGE);

export const slowHeartbeats = lab.partA.sweep({
  id: 'slow-heartbeats',
  title: 'the coordinator hears late what w1 has done, and a worker restarts',
  properties: rules,
  dimensions: {
    maps: [1, 2],
    'restarted worker': ['w1', 'w2'],
    'time of the restart in ms': times(38, (nth) => 1450 + 25 * nth),
    'the coordinator’s next messages to it are late': [false, true],
    // After a restart, the old replies may arrive before or after w1 has fetched its input again.
    'delay of replies to w1 in ms': [STAGE, 2 * STAGE],
  },
  skips({
    maps,
    'restarted worker': worker,
    'time of the restart in ms': at,
    'the coordinator’s next messages to it are late': isLate,
    'delay of replies to w1 in ms': replyDelay,
  }) {
    if (replyDelay > STAGE && (worker !== 'w1' || isLate)) return true;
    // Each map task delays w1's first commit, which is the only step that leaves anything behind if w1 restarts.
    const commitAt = 16 * PERIOD + maps * STAGE;
    if (at >= commitAt + 1.6 * STAGE) return true;
    return worker === 'w1' ? maps > 1 || at < commitAt : isLate;
  },
  world({
    maps,
    'restarted worker': worker,
    'time of the restart in ms': at,
    'the coordinator’s next messages to it are late': isLate,
    'delay of replies to w1 in ms': replyDelay,
  }) {
    const job = scatterJob(maps);
    const options = lab.jobOptions(job, 2, { reduces: 4, timeout: TIMEOUT, backups: true });
    const delay = 12 * PERIOD;
    const world = jobWorld(job, options, STAGE, at + 3 * STAGE);
    const slowLinks = [
      filters.delay({ from: 'w1', to: 'co' }, delay),
      filters.delay({ from: 'w2', to: 'w1' }, STAGE),
      filters.delay({ from: 'gfs', to: 'w1' }, replyDelay),
      slowCommits,
    ];
    // Otherwise w2 would finish the job alone.
    const lateStart = conditions.down('w2').during(PERIOD / 100, delay);
    const restart = crashOf([worker], PERIOD / 100)(at);
    const orders = isLate ? conditions.cut({ from: 'co', to: worker }, 'late').during(at, at + 1.5 * STAGE) : {};
    return { ...world, plan: disturbed(world.plan, { filters: slowLinks }, lateStart, restart, orders) };
  },
});

export const lateShuffle = lab.partA.sweep({
  id: 'late-shuffle',
  title: 'w3 crashes during the shuffle, and what it has sent to w1 arrives during a later task',
  properties: rules,
  dimensions: {
    'w1 crashes too': [false, true],
    'time of arrival in ms': times(24, (nth) => 1700 + 30 * nth),
  },
  skips: (it) => !it['w1 crashes too'] && it['time of arrival in ms'] > 2200,
  world({ 'w1 crashes too': isDownToo, 'time of arrival in ms': at }) {
    const job = scatterJob(3);
    const options = lab.jobOptions(job, 3, { reduces: 7, timeout: TIMEOUT });
    const world = jobWorld(job, options, STAGE, at + PERIOD);
    const crashAt = STAGE + 1.8 * PERIOD;
    const plan = disturbed(
      world.plan,
      conditions.cut({ from: 'w3', to: 'w1' }, 'late').during(0, at),
      { filters: [slowCommits] },
      crashOf(['w3'])(crashAt),
      // It stays down until w2 has taken over its map task.
      crashOf(isDownToo ? ['w1'] : [], 4 * TIMEOUT)(crashAt),
    );
    return { ...world, plan };
  },
});

/** Long enough for even a slow design to reach the calls that are held back, in ms. */
const COMMITTING_AT = 10 * PERIOD;

export const heldCommits = lab.partA.sweep({
  id: 'held-commits',
  title: 'the workers’ commits are held back, while the coordinator still hears from them',
  properties: rules,
  dimensions: {
    // With a task for each worker, no output file has to wait for another.
    'workers and reduce tasks': [1, 2],
    'held back': [
      { name: 'all calls to the file system', match: { to: 'gfs' } },
      { name: 'the renames', match: { to: 'gfs', type: 'rename' } },
    ],
    // The crashes come between handlers, so a worker keeps whatever it has stored after its calls.
    'the workers are down for (ms)': [null, PERIOD / 100, TIMEOUT + PERIOD],
  },
  world({ 'workers and reduce tasks': count, 'held back': { match }, 'the workers are down for (ms)': downFor }) {
    const job = scatterJob(1);
    const options = lab.jobOptions(job, count, { reduces: count, timeout: TIMEOUT });
    const healAt = COMMITTING_AT + (downFor ?? 0) + TIMEOUT + PERIOD;
    const world = jobWorld(job, options, PERIOD / 2, healAt);
    const restarts = downFor === null ? {} : crashOf(options.workers, downFor)(COMMITTING_AT);
    return { ...world, plan: disturbed(world.plan, { filters: [filters.holdUntil(match, healAt)] }, restarts) };
  },
});
