/** Worlds of part A with so few tasks that the same one is lost again and again, at any of its steps. */
import { type Draw, drawFaults, type Fault, type Json, type PlannedWorld, times, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { PERIOD, sends } = lab;

const runs = (phase: string) => (message: Json) => Object(message).running?.phase === phase;

/** What a worker sends on the way from a map task to a committed reduce task. */
const STEPS = {
  map: runs('map'),
  report: lab.reportsOutput,
  fetch: sends('fetch'),
  part: sends('part'),
  reduce: runs('reduce'),
  append: sends('append'),
  rename: sends('rename'),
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

  // The faults share a few steps, so whoever takes over a task is likely to be struck at the same one.
  const secondFaults = {
    shareOfRuns: 1,
    count: 2 * workers.length,
    among: workers,
    triggers: times(pick([1, 2, 3]), () => pick(Object.values(STEPS))),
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
  properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
  world,
});

const twoPages: lab.Job = { kind: 'inverted-index', splits: ['a b c d', 'c d e f'] };
const threeWorkers = lab.jobOptions(twoPages, 3, { reduces: 1 });
const calm = lab.calmJob(twoPages, threeWorkers, () => 2 * PERIOD, 400);

/** How many periods each victim is down: two are back before anybody notices, one later, and two never. */
const DOWN_FOR = [0.1, 1000, 8, 1000, 0.1];

export const repeatedCrashes = Object.entries(STEPS).map(([name, trigger]) => {
  const faults = DOWN_FOR.map(
    (periods, i): Fault => ({
      kind: 'triggered',
      at: 0,
      trigger,
      nth: i + 1,
      victim: 'sender',
      among: threeWorkers.workers, // in some designs the coordinator commits the output, and it never crashes
      fault: 'crash',
      for: periods * PERIOD,
    }),
  );
  return lab.partA.scenario({
    id: `crashes-at-${name}`,
    title: `up to five times, a worker crashes as it reaches its ${name} step`,
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: { ...calm, plan: { ...calm.plan, faults } },
    script: [],
  });
});
