/** What backup tasks gain: the same job on two clusters with the same slow worker, with and without them. */
import { type Draw, numbered, type PlannedWorld, statisticalTest, times, typed } from '#course';
import * as lab from '../index.ts';

const WORKERS = 8;
/** The paper's example is a bad disk that is 30 times slower, but reading is only a part of a task. */
const SLOWDOWN = 4;
const RUNS = 24;

function world(draw: Draw): PlannedWorld {
  // With more maps, a slow shuffle would hide what the backups gain.
  const job: lab.Job = { kind: 'word-count', splits: times(WORKERS, () => 'a') };
  const clusters = ['with', 'without'].map((name) =>
    lab.jobOptions(job, WORKERS, {
      coordinator: name,
      workers: numbered(name, WORKERS),
      fileSystem: `${name}-gfs`,
      reduces: WORKERS,
      backups: name === 'with',
    }),
  );
  const straggler = draw.integer(1, WORKERS, 'straggler');
  const time: lab.Duration = (worker, { phase, index }) =>
    lab.PERIOD * draw.between(5, 9, phase, index) * (worker.endsWith(`${straggler}`) ? SLOWDOWN : 1);
  return {
    plan: {
      nodes: clusters.flatMap((options) => lab.jobNodes(job, options)),
      network: { delay: lab.healthy(lab.PERIOD), fifo: true },
      until: 400 * lab.PERIOD,
      endsWhen: lab.endsWithJobs(2, 0),
    },
    workload: lab.application(job, { workers: clusters.flatMap(({ workers }) => workers), reduces: WORKERS }, time),
  };
}

/** When each job finished, in µs. */
type Ends = { with?: number; without?: number };

export const backups = statisticalTest({
  id: 'backup-gain',
  title: 'the same job with and without backup tasks',
  part: 'A',
  protocol: lab.partA.protocol,
  runs: RUNS,
  world,
  onlyMeansMatter: true,
  fold: typed<lab.JobTypes>().fold({
    initial: (): Ends => ({}),
    on: { output: (ends: Ends, { node, value, at }) => (value.type === 'finished' ? { [node]: at, ...ends } : ends) },
  }),
  metrics: [
    {
      unit: '% of the time without backups',
      of: (ends: Ends) => ends.with && ends.without && (100 * ends.with) / ends.without,
      held: { rule: lab.backupsHelp, reference: { mean: 75, tolerance: 15, runs: RUNS, atMost: true } },
    },
    {
      unit: '% longer without backups',
      of: (ends: Ends) => ends.with && ends.without && (100 * ends.without) / ends.with - 100,
      published: { value: '44 %', source: 'MapReduce §5.4' },
    },
  ],
});
