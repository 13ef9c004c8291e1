/** The worlds of part A. */
import {
  type Draw,
  type DrawSequence,
  drawFaults,
  type Fault,
  type Json,
  type NodePlan,
  numbered,
  type PlannedWorld,
  times,
  typed,
  within,
} from '#course';
import type { JobOptions } from '../../messages.ts';
import { type Job, type JobTypes, partA } from '../protocol.ts';
import { jobFinishes, jobSafety, keysSorted } from '../rules/mapreduce.ts';
import { limitsOf, promises } from './domain.ts';
import { healthy, isOfType, PERIOD, slow, someOf, stall } from './faults.ts';
import { type Application, application, type Duration, reduceTaskOf, wordsOf } from './jobs.ts';

export const jobOptions = (job: Job, workers: number, more: Partial<JobOptions> = {}): JobOptions => ({
  coordinator: 'co',
  workers: numbered('w', workers),
  fileSystem: 'gfs',
  output: 'out',
  maps: job.splits.length,
  reduces: 2,
  blockSize: 2,
  backups: false,
  period: PERIOD,
  timeout: 4 * PERIOD,
  ...more,
});

export const jobNodes = (job: Job, options: JobOptions): NodePlan[] => [
  { id: options.coordinator, role: 'coordinator', options: { ...options } },
  ...options.workers.map((id) => ({ id, role: 'worker', options: { ...options } })),
  { id: options.fileSystem, role: 'fileSystem', options: { ...options, job } },
];

export const endsWithJobs = (count: number, linger: number) =>
  typed<JobTypes>().endsWhen<Application>({ holds: (_, { finished }) => finished.length >= count, for: linger });

/**
 * How long a job may take after the faults have stopped, in ms, if no execution takes longer than `longest`. A worker
 * may move its data one message at a time, with both ends acting only once in a period. That is slow, but not stuck.
 */
export function timeToFinish({ splits }: Job, { maps, reduces, period, timeout }: JobOptions, longest: number): number {
  const parts = maps * reduces;
  const words = splits.flatMap(wordsOf).length;
  return (maps + reduces + 5) * (longest + 2 * timeout) + (parts + words) * 2 * period;
}

export const calmJob = (job: Job, options: JobOptions, time: Duration, periods = 150): PlannedWorld => ({
  plan: {
    nodes: jobNodes(job, options),
    network: { delay: healthy(options.period), fifo: true },
    until: periods * options.period,
    endsWhen: endsWithJobs(1, options.period),
  },
  workload: application(job, options, time),
});

/** Some of these trouble a program that keeps keys in an object, joins them with a separator or sorts them oddly. */
const WORDS = 'the a map of constructor __proto__ 10 9 Zebra a,b a:b a/b é toString key'.split(' ');

const ORDINARY_WORDS = ['the', 'a', 'map', 'of', 'key'];

/** Lets the shrinker replace each unusual word with one that goes to the same reduce task. */
const wordsFor = (draw: Draw, reduces: number): string[] =>
  WORDS.map((word, index) => {
    if (ORDINARY_WORDS.includes(word)) return word;
    let number = index;
    while (reduceTaskOf(`word${number}`, reduces) !== reduceTaskOf(word, reduces)) number += WORDS.length;
    return draw.unusual('word', word, `word${number}`);
  });

export const textOf = (draw: Draw, splits: number, length: number, words = WORDS): string[] =>
  times(splits, (m) => times(draw.integer(0, length, 'words', m), (i) => draw.pick(words, 'word', m, i)).join(' '));

export const reportsOutput = (message: Json) => isOfType('heartbeat')(message) && Object(message).maps.length > 0;

/** In `shuffles`, few workers share many reduce tasks, and map output is slow to arrive or lost. */
type Focus = 'small' | 'large' | 'shuffles';

interface Setting extends JobOptions {
  readonly draw: Draw;
  readonly sequence: DrawSequence;
  readonly focus: Focus;
  /** The longest that an execution can take, in ms. */
  readonly longest: number;
  readonly healAt: number;
}

function jobFaults({ draw, sequence: { pick, integer }, focus, longest, healAt, workers, period, timeout }: Setting) {
  const scope = { nodes: [...workers, 'co', 'gfs'], before: healAt };
  const { faults, filters } = drawFaults(
    draw,
    {
      timeUnit: timeout,
      slowMessages: { probability: [0, 0.1], maxDelay: { oneOf: [0.3, 1, 2] } },
      pauses: { count: 3, duration: [0.5, 3], among: [...workers, 'co'] },
      crashes: { count: 2, among: workers, duration: { oneOf: [0.01, 0.5, 2] }, handlerWait: 0.3 },
    },
    scope,
  );
  const aimedCrashes = {
    shareOfRuns: 1,
    count: pick([1, 2, 4]),
    among: workers,
    afterSend: [...['append', 'append', 'rename', 'part', 'fetch'].map(isOfType), reportsOutput, reportsOutput],
    wait: 3 * longest + timeout,
    duration: { oneOf: [period / 20, period, 2 * timeout] },
  };
  const crashes = drawFaults(draw, { aimedCrashes }, scope).faults;

  const stalls = times(pick([0, 1, 3]), (i) => {
    const worker = pick(workers);
    const link = pick([{ from: worker }, { to: worker }, { from: worker, to: workers }, { from: worker, to: 'gfs' }]);
    return stall(link, draw.between(0, healAt, 'stall', i), timeout * pick([0.8, 1.5, 3]));
  });
  const late = times(pick([0, 1, 2]), () =>
    slow(pick(['part', 'part', 'fetch', 'assign', 'rename', 'reply']), timeout * pick([1, 2.5])),
  );
  if (focus === 'shuffles') late.push(slow(pick(['part', 'part', 'fetch', 'assign']), timeout * pick([1.5, 2.5])));

  // A worker crashes as it commits and is given up on. The reply reaches it during one of its next tasks.
  const unlucky = someOf(draw, workers, integer(0, 1), 'unlucky');
  const aim = { afterSend: isOfType('rename'), waitMs: healAt, restartAfter: timeout * pick([0.1, 1.6, 1.6]) };
  const commits = unlucky.map((node): Fault => ({ kind: 'crash', node, at: healAt * pick([0, 0.3]), ...aim }));
  const delay = [aim.restartAfter, aim.restartAfter + 2 * longest + 3 * period] as const;
  const replies = unlucky.map((to) => ({ from: 'gfs', to, then: { kind: 'deliver', delay } }) as const);

  return { faults: [...faults, ...crashes, ...commits], filters: [...replies, ...stalls, ...late, ...filters] };
}

function jobWorld(draw: Draw, focus: Focus): PlannedWorld {
  const sequence = draw.sequence('job');
  const { pick, oneIn } = sequence;
  const period = within(draw, promises.period, 'period');
  const promised = (name: 'workers' | 'maps' | 'reduces') => within(draw, promises[name], name);
  const sizes = {
    small: { workerCount: pick([1, 2, 3, 4, 4, 5]), maps: pick([1, 3, 5, 6]), reduces: pick([1, 3, 4, 5]) },
    large: { workerCount: promised('workers'), maps: promised('maps'), reduces: promised('reduces') },
    shuffles: { workerCount: pick([2, 3, 4]), maps: pick([2, 3, 4]), reduces: pick([4, 6]) },
  };
  const workerCount = draw.reducible('workers', sizes[focus].workerCount, [2, 3]);
  const maps = draw.reducible('maps', sizes[focus].maps, [3]);
  const reduces = draw.reducible('reduces', sizes[focus].reduces, focus === 'shuffles' ? [4] : [1, 3]);
  const splits = textOf(draw, maps, 9, wordsFor(draw, reduces));
  const job: Job = { kind: pick(['word-count', 'inverted-index', 'scatter']), splits };
  const options = jobOptions(job, workerCount, {
    period,
    reduces,
    output: pick(['out', 'counts']),
    blockSize: within(draw, promises.blockSize, 'block'),
    timeout: period * within(draw, promises.timeout, 'timeout'),
    backups: pick([false, true]),
  });
  const { workers, timeout } = options;
  const isSkewed = oneIn(3);
  const longest = period * (focus === 'small' ? pick([2, 6, 12]) : pick([1, 3]));
  // If one task of each phase is much longer than the rest, the duplicates of the others finish before it.
  const share = (index: number) => (isSkewed && index > 0 ? 0.2 : 1);
  const time: Duration = (_, { phase, index }, execution) =>
    longest * share(index) * (draw.between(0.1, 0.6, 'task', phase, index) + draw.between(0, 0.4, 'run', execution));
  const rounds = Math.ceil(maps / workers.length) + Math.ceil(reduces / workers.length);
  const roughLength = rounds * (longest / 2 + period);
  const healAt = roughLength * pick([0.6, 1, 2]) + timeout * (focus === 'shuffles' ? 9 : pick([1, 4, 8]));
  const { faults, filters } = jobFaults({ ...options, draw, sequence, focus, longest, healAt });
  const survivors = someOf(draw, workers, pick([1, 1, 2, workers.length]), 'survives');
  return {
    plan: {
      nodes: jobNodes(job, options).map((node) => ({
        ...node,
        clock: { offset: draw.unusual('clock offset', pick([0, 1e6]), 0) },
      })),
      network: { delay: healthy(period), fifo: true, filters },
      faults,
      healAt,
      up: ['co', 'gfs', ...survivors],
      until: healAt + timeToFinish(job, options, longest),
      // A worker that was given up for dead may still commit after the end.
      endsWhen: endsWithJobs(1, longest + period),
    },
    workload: application(job, options, time),
  };
}

export const jobStorm = ({ id, focus, seeds }: { id: string; focus: Focus; seeds: number }) =>
  partA.storm({
    id,
    title:
      focus === 'shuffles' ? 'map output is late or lost' : `${focus} jobs while workers crash, pause and are cut off`,
    seeds,
    features: [...limitsOf('A'), 'backups', 'steady slowness', 'long silence'],
    properties: [...jobSafety, keysSorted, jobFinishes],
    world: (draw) => jobWorld(draw, focus),
  });
