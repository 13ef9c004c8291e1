/** Runs a batch job once on a cluster while its workers fail, and compares the result with a sequential run's. */
import type { Json, NodeId } from '#contract';
import type { BatchJob } from '../grading/course/deployment.ts';
import type { Cluster } from './cluster.ts';

/** How long a killed worker stays down. */
const DOWN_MS = 500;
const PAUSE_MS = 1500;
/** How long the job may go without an output. */
const SILENCE_MS = 15_000;
/** Even a job that keeps starting tasks is stopped after this long. */
const TOTAL_MS = 120_000;

type Rows = readonly (readonly [key: string, value: string])[];

/** The first way in which the rows differ, in any order, as a sentence. */
export function differenceOf(found: Rows, expected: Rows): string | undefined {
  const left = new Map(expected);
  for (const [key, value] of found) {
    const wanted = left.get(key);
    if (wanted === value) left.delete(key);
    else if (wanted !== undefined) return `${JSON.stringify(key)} has ${value} instead of ${wanted}.`;
    else return `${JSON.stringify(key)} appears ${expected.some(([it]) => it === key) ? 'twice' : 'but should not'}.`;
  }
  const [key] = left.keys();
  return key === undefined ? undefined : `${JSON.stringify(key)} is missing.`;
}

/**
 * Starts the cluster. In each phase, the worker that starts the second task is killed, and the one that starts the
 * fourth is paused. `result` is undefined if the job got stuck, a node failed or `signal` aborted.
 * `started` counts the tasks that were started in each phase.
 */
export async function runBatch(cluster: Cluster, job: BatchJob, say: (text: string) => void, signal: AbortSignal) {
  const outputs: Json[] = [];
  const started = new Map<string, number>();
  const timers: NodeJS.Timeout[] = [];
  const later = (ms: number, act: () => void) => timers.push(setTimeout(act, ms));
  let result: Rows | undefined;
  let heardAt = performance.now();
  let paused = 0;
  const lastOutputs = new Map<NodeId, string>();
  const injectFault = (node: NodeId, nth: number, task: string) => {
    if (nth === 2) {
      say(`Killing ${node} during ${task}.`);
      void cluster.kill([node]).then(() => later(DOWN_MS, () => void cluster.restart([node])));
    } else if (nth === 4) {
      say(`Pausing ${node} during ${task}.`);
      cluster.pause([node]);
      paused++;
      later(PAUSE_MS, () => {
        cluster.resume([node]);
        paused--;
        heardAt = performance.now();
      });
    }
  };
  cluster.links.on('output', (node, output) => {
    // A node may repeat for ever that it has finished.
    const text = JSON.stringify(output);
    if (text !== lastOutputs.get(node)) heardAt = performance.now();
    lastOutputs.set(node, text);
    outputs.push(output);
    const task = job.taskOf(output);
    if (task === undefined) return;
    const nth = (started.get(task.phase) ?? 0) + 1;
    started.set(task.phase, nth);
    injectFault(node, nth, `${task.phase} task ${task.index}`);
  });
  await cluster.start();
  // The outputs of different nodes may overtake each other, and a paused worker may still commit. So the result is
  // read after a moment of quiet.
  const isOver = () => {
    const silence = performance.now() - heardAt;
    if (paused === 0 && silence > DOWN_MS) result = job.resultOf(outputs);
    return result !== undefined || silence > SILENCE_MS || signal.aborted || cluster.firstFailure !== undefined;
  };
  await cluster.until(isOver, TOTAL_MS);
  for (const timer of timers) clearTimeout(timer);
  return { result, started };
}
