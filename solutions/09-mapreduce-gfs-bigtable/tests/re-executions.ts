/** Worlds of part A with so few tasks that the same one is lost again and again, at any of its steps. */
import { type Draw, type Fault, type Json, type MessageFilter, type PlannedWorld, times, unscored } from '#course';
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
  const { workers, maps, reduces, timeout } = options;
  const longest = pick([2, 6]) * PERIOD;
  const time: lab.Duration = (_worker, _task, execution) => draw.between(1.1 * PERIOD, longest, 'run', execution);
  const healAt = 55 * PERIOD;

  // Every worker fails when it reaches its step, so whoever takes over a task is struck too.
  const steps = times(pick([1, 2, 3]), () => pick(Object.values(STEPS)));
  const faults: Fault[] = [];
  const filters: MessageFilter[] = [];
  for (const node of workers) {
    for (const at of [PERIOD / 100, 20 * PERIOD]) {
      const step = pick(steps);
      const isCutOff = oneIn(4);
      if (isCutOff) {
        const until = at + pick([12, 20, 30]) * PERIOD;
        filters.push({ from: node, where: step, window: [at, until], then: { kind: 'hold', until } });
      } else {
        const restartAfter = timeout * pick([0.02, 0.02, 1.5, 3]);
        faults.push({ kind: 'crash', node, at, afterSend: step, waitMs: healAt, restartAfter });
      }
    }
  }
  return {
    plan: {
      nodes: lab.jobNodes(job, options),
      network: { delay: lab.healthy(PERIOD), fifo: true, filters },
      faults,
      healAt,
      up: ['co', 'gfs', ...lab.someOf(draw, workers, pick([1, 2, workers.length]), 'survives')],
      until: healAt + (maps + reduces + 5) * (longest + 2 * timeout),
      endsWhen: lab.endsWithJobs(1, longest + PERIOD),
    },
    workload: lab.application(job, options, time),
  };
}

export const reExecutions = lab.partA.storm({
  id: 're-executions',
  title: 'the workers that take over a task fail too',
  seeds: 30,
  properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
  world,
});

const twoPages: lab.Job = { kind: 'inverted-index', splits: ['a b c d', 'c d e f'] };
const calm = lab.calmJob(twoPages, lab.jobOptions(twoPages, 3, { reduces: 1 }), () => 2 * PERIOD, 400);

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
      fault: 'crash',
      for: periods * PERIOD,
    }),
  );
  return lab.partA.scenario({
    id: `crashes-at-${name}`,
    title: `one worker after another crashes at its ${name}`,
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: { ...calm, plan: { ...calm.plan, faults } },
    script: [],
  });
});
