/**
 * A storm of part A in which links stay slow for most of the job. So every node acts on old news, and a message can
 * meet a worker at any stage of any later task.
 */
import {
  type Draw,
  type Fault,
  filters,
  type Json,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  times,
  unscored,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { PERIOD } = lab;

const TIMEOUT = lab.promises.timeout.from * PERIOD;
const HEAL_AT = 45 * PERIOD;

const fetchesFromAnother = (message: Json, from: NodeId, to: NodeId) => lab.isOfType('fetch')(message) && from !== to;

function world(draw: Draw): PlannedWorld {
  const { pick, between, oneIn } = draw.sequence('slow links');
  const job: lab.Job = { kind: pick(['inverted-index', 'scatter']), splits: times(pick([2, 3]), () => 'a b c') };
  const options = lab.jobOptions(job, pick([2, 3]), { reduces: pick([2, 3, 4]), timeout: TIMEOUT, backups: oneIn(2) });
  const { workers } = options;
  const longest = 4 * PERIOD;
  const time: lab.Duration = (_worker, _task, execution) => draw.between(0.2 * PERIOD, longest, 'run', execution);

  /** The coordinator gives up on the worker before each burst. */
  function inBursts(from: string): MessageFilter[] {
    const length = between(1.1, 1.6) * TIMEOUT;
    const start = between(0, 2 * length);
    const count = Math.floor((HEAL_AT - start) / length);
    return times(count, (nth) => lab.stall({ from, to: 'co' }, start + nth * length, length));
  }
  const slowLinks = workers.flatMap((worker) => [
    ...(oneIn(2) ? inBursts(worker) : []),
    filters.delay({ from: 'co', to: worker }, pick([0.1, 1.5, 3]) * PERIOD),
    filters.delay({ from: 'gfs', to: worker }, pick([2, 5, 9]) * PERIOD),
    ...workers.map((from) => filters.delay({ from, to: worker }, pick([0.1, 0.1, 0.1, 1, 6]) * PERIOD)),
  ]);
  const restarts = times(
    pick([2, 3, 4]),
    (): Fault => ({
      kind: 'crash',
      node: pick(workers),
      at: between(0, HEAL_AT),
      afterSend: lab.isOfType(pick(['fetch', 'part', 'rename'])),
      waitMs: HEAL_AT,
      restartAfter: PERIOD / 100,
    }),
  );
  const nth = pick([1, 2, 3]);
  const bothEnds = (['sender', 'receiver'] as const).map(
    (victim): Fault => ({
      kind: 'triggered',
      at: 0,
      trigger: fetchesFromAnother,
      nth,
      victim,
      among: workers, // a design may fetch through the coordinator, which never crashes
      fault: 'crash',
      for: PERIOD / 100,
    }),
  );
  return {
    plan: {
      nodes: lab.jobNodes(job, options),
      network: { delay: lab.healthy(PERIOD), fifo: true, filters: slowLinks },
      faults: [...restarts, ...(oneIn(2) ? bothEnds : [])],
      healAt: HEAL_AT,
      until: HEAL_AT + lab.timeToFinish(job, options, longest),
      endsWhen: lab.endsWithJobs(1, longest + PERIOD),
    },
    workload: lab.application(job, options, time),
  };
}

export const slowLinks = lab.partA.storm({
  id: 'slow-links',
  title: 'links stay slow, heartbeats arrive in bursts, and workers restart',
  seeds: 60,
  features: ['least timeout', 'backups', 'steady slowness', 'long silence'],
  properties: [...lab.jobSafety, lab.jobFinishes].map(unscored),
  world,
});
