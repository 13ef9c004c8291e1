/** The sweeps of part A. */
import { disturbed, endsOf, type MessageFilter, type PlannedWorld, times } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { JobOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { STAGES } from '../storms/re-executions.ts';
import { faultsAt, isAway, restarts, type Step, stepOf } from './steps.ts';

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
const HEAL_AT = 20 * PERIOD;

const steps: Step[] = [
  { name: 'heartbeat with map output', matches: STAGES.report },
  ...['assign', 'fetch', 'part', 'append', 'rename', 'reply'].map(stepOf),
];

export const jobSteps = lab.partA.sweep({
  id: 'job-steps',
  title: 'one kind of message is slow for a long time, and a worker fails as the first of them is sent',
  properties: rules,
  dimensions: {
    message: steps,
    'its delay in ms': [PERIOD / 10, TIMEOUT / 2, 2 * TIMEOUT],
    meanwhile: [
      null,
      restarts('sender'),
      restarts('receiver'),
      isAway('sender', 'crash', 2 * TIMEOUT),
      isAway('receiver', 'pause', 2 * TIMEOUT),
    ],
    workers: [1, 3],
    backups: [false, true],
  },
  skips({ message, meanwhile, workers, backups }) {
    const service = ['assign', 'reply'].includes(message.name) ? 'sender' : 'receiver';
    const hasNoVictim = meanwhile?.victim === service && !['fetch', 'part'].includes(message.name);
    return hasNoVictim || (backups && workers === 1);
  },
  world({ message, 'its delay in ms': delay, meanwhile, workers, backups }) {
    // Two executions of a map task differ, so a reduce task that mixes them shows.
    const job: lab.Job = { kind: 'scatter', splits: ['a b c', 'd e f'] };
    const options = lab.jobOptions(job, workers, { blockSize: 1, timeout: TIMEOUT, backups });
    const world = jobWorld(job, options, 1.5 * PERIOD, HEAL_AT);
    const slow: MessageFilter = { where: message.matches, then: { kind: 'deliver', delay } };
    const faults = faultsAt(message, meanwhile, 0, options.workers);
    return { ...world, plan: disturbed(world.plan, { filters: [slow], faults }) };
  },
});
