/** Scenarios of part A in which workers crash at moments that the storms draw too rarely. */

import { type Fault, script, type Test, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { STAGES } from '../storms/re-executions.ts';

const { crash, heal, hold, may, output, reboot, release, restart, sendsMatching, wait } = script;
const { PERIOD } = lab;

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
  trigger: (message, from) => from === 'w2' && lab.isOfType('fetch')(message),
  victim: 'receiver',
  among: ['w1'],
  fault: 'crash',
  for: 1000 * PERIOD,
};

export const workerCrashes: readonly Test[] = [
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
      heal('late'),
    ],
  }),
  lab.partA.scenario({
    id: 'fetch-after-restart',
    title: 'a worker restarts as soon as the other worker sends it a fetch',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: lab.calmJob(job, lab.jobOptions(job, 2), () => 2 * PERIOD),
    script: [may(sendsMatching({ from: 'w2', to: 'w1', type: 'fetch' }), 30 * PERIOD), reboot('w1')],
  }),
  lab.partA.scenario({
    id: 'result-during-fetch',
    title: 'two workers may run the only map task, and the faster one dies if the slower one sends it a fetch',
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: { ...withBackup, plan: { ...withBackup.plan, faults: [sourceDies] } },
    script: [],
  }),
];

function smallestJob({ id, title, text }: { id: string; title: string; text: string }) {
  const job: lab.Job = { kind: 'word-count', splits: [text] };
  return lab.partA.scenario({
    id,
    title,
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: lab.calmJob(job, lab.jobOptions(job, 1, { reduces: 1, blockSize: 1, backups: true }), () => 2 * PERIOD),
    script: [may(output('w1', { type: 'reduce' }), 30 * PERIOD), reboot('w1')],
  });
}

export const smallestJobs = [
  smallestJob({ id: 'empty-job', title: 'the input is empty, and the only worker restarts', text: '' }),
  smallestJob({ id: 'one-word', title: 'the input is one word, and the only worker restarts', text: 'a' }),
];

const twoPages: lab.Job = { kind: 'inverted-index', splits: ['a b c d', 'c d e f'] };
const threeWorkers = lab.jobOptions(twoPages, 3, { reduces: 1 });
const twoPagesWorld = lab.calmJob(twoPages, threeWorkers, () => 2 * PERIOD, 400);

/** How many periods each victim is down: two are back before anybody notices, one later, and two never. */
const DOWN_FOR = [0.1, 1000, 8, 1000, 0.1];

export const repeatedCrashes = Object.entries(STAGES).map(([name, trigger]) => {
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
    world: { ...twoPagesWorld, plan: { ...twoPagesWorld.plan, faults } },
    script: [],
  });
});
