/** A storm of part A with so few tasks that the same one is lost again and again, at any of its stages. */
import { type Draw, drawFaults, type Json, type PlannedWorld, times, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { PERIOD, isOfType } = lab;

const runs = (phase: string) => (message: Json) => Object(message).running?.phase === phase;

/** What a worker sends on the way from a map task to a committed reduce task. */
export const STAGES = {
  map: runs('map'),
  report: lab.reportsOutput,
  fetch: isOfType('fetch'),
  part: isOfType('part'),
  reduce: runs('reduce'),
  append: isOfType('append'),
  rename: isOfType('rename'),
};

function world(draw: Draw): PlannedWorld {
  const { pick, oneIn } = draw.sequence('re-execution');
  const splits = times(pick([1, 2, 3]), () => pick(['', 'a', 'a b c', 'a b c d e']));
  const job: lab.Job = { kind: pick(['inverted-index', 'scatter']), splits };
  const options = lab.jobOptions(job, pick([3, 4, 5]), { reduces: pick([1, 2, 3]), blockSize: 1, backups: oneIn(2) });
  const { workers } = options;
  const longest = pick([2, 6]) * PERIOD;
  const time: lab.Duration = (_worker, _task, execution) => draw.between(1.1 * PERIOD, longest, 'run', execution);
  const healAt = 45 * PERIOD;

  // The faults share a few stages, so whoever takes over a task is likely to be struck at the same one.
  const secondFaults = {
    shareOfRuns: 1,
    count: 2 * workers.length,
    among: workers,
    triggers: times(pick([1, 2, 3]), () => pick(Object.values(STAGES))),
    after: { oneOf: [0, 0, 10] },
    nthMax: workers.length,
    kinds: ['crash', 'crash', 'crash', 'pause'],
    victims: ['sender', 'sender', 'receiver'],
    duration: { oneOf: [0.01, 0.1, 6, 12] },
  } as const;
  const { faults } = drawFaults(draw, { timeUnit: PERIOD, secondFaults }, { nodes: workers, before: healAt });
  return {
    plan: {
      nodes: lab.jobNodes(job, options),
      network: { delay: lab.healthy(PERIOD), fifo: true },
      faults,
      healAt,
      up: ['co', 'gfs', ...lab.someOf(draw, workers, pick([1, 2, workers.length]), 'survives')],
      until: healAt + lab.timeToFinish(job, options, longest),
      endsWhen: lab.endsWithJobs(1, longest + PERIOD),
    },
    workload: lab.application(job, options, time),
  };
}

export const reExecutions = lab.partA.storm({
  id: 're-executions',
  title: 'crashes and pauses are aimed again and again at the same few steps of a task',
  seeds: 30,
  features: ['least blockSize', 'backups', 'long silence'],
  properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
  world,
});
