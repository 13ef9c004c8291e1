/** Does the tasks of a batch job in the process of the node that starts them, so that they die with it. */
import { randomInt } from 'node:crypto';
import type { Json } from '#contract';
import type { BatchJob } from '../../grading/course/deployment.ts';

/** Small inputs take no time at all, which would leave no task for a fault to interrupt. */
const TASK_MS = 200;

/** Returns a function to call with each output. As in the simulator, a new task cancels the previous one. */
export function workerFor(job: BatchJob, texts: readonly string[], deliver: (result: Json) => void) {
  let timer: NodeJS.Timeout | undefined;
  return (output: Json): void => {
    if (job.taskOf(output) === undefined) return;
    clearTimeout(timer);
    timer = setTimeout(() => deliver(job.work(texts, output, randomInt(2 ** 47))), TASK_MS);
  };
}
