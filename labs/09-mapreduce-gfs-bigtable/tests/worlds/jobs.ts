/** The user's map and reduce functions, and the workload that runs them for the workers. */
import { type NodeId, typed } from '#course';
import type { JobOptions, Pair, Task, WorkerOutput, WorkerRequest } from '../../messages.ts';
import type { Job, JobTypes } from '../protocol.ts';

/** FNV-1a, with a final shift so that the low bits are usable. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x01000193);
  return (value ^ (value >>> 15)) >>> 0;
}

export const reduceTaskOf = (key: string, reduces: number): number => hash(key) % reduces;

export const wordsOf = (text: string): string[] => text.match(/[^ \t\n\v\f\r]+/g) ?? [];

/** The output of one execution of a map task, by reduce task. */
export function mapSplit({ kind, splits }: Job, index: number, execution: number, reduces: number): Pair[][] {
  const parts = Array.from({ length: reduces }, (): Pair[] => []);
  for (const [position, word] of wordsOf(splits[index] ?? '').entries()) {
    const key = kind === 'scatter' ? `k${hash(`${execution} ${position}`) % (3 * reduces)}` : word;
    const value = { 'word-count': '1', 'inverted-index': `d${index}`, scatter: `d${index}:${position}` }[kind];
    parts[reduceTaskOf(key, reduces)]?.push([key, value]);
  }
  return parts;
}

/** Only a count hides the order in which the values arrived. */
const reduceKey = ({ kind }: Job, values: readonly string[]): string =>
  kind === 'word-count' ? `${values.reduce((sum, it) => sum + Number(it), 0)}` : values.join(' ');

export const execute = (job: Job, reduces: number, call: WorkerOutput, execution: number): WorkerRequest =>
  call.type === 'map'
    ? { type: 'mapped', index: call.index, execution, parts: mapSplit(job, call.index, execution, reduces) }
    : {
        type: 'reduced',
        index: call.index,
        execution,
        records: call.groups.map(({ key, values }) => [key, reduceKey(job, values)]),
      };

/** How long an execution takes, in ms. */
export type Duration = (worker: NodeId, task: Task, execution: number) => number;

export interface Application {
  /** By worker. */
  readonly executions: number[];
  readonly finished: NodeId[];
}

export const application = (job: Job, { workers, reduces }: Pick<JobOptions, 'workers' | 'reduces'>, time: Duration) =>
  typed<JobTypes>().workload<Application>({
    init: () => ({ state: { executions: workers.map(() => 0), finished: [] } }),
    onOutput(state, node, call) {
      if (call.type === 'finished' && !state.finished.includes(node)) state.finished.push(node);
      if (call.type !== 'map' && call.type !== 'reduce') return { state };
      // Each worker has its own numbers, so that they do not depend on what the others do.
      const number = workers.indexOf(node);
      const count = state.executions[number] ?? 0;
      state.executions[number] = count + 1;
      const execution = count * workers.length + number + 1;
      const after = time(node, { phase: call.type, index: call.index }, execution);
      return { state, requests: [{ node, after, isWork: true, request: execute(job, reduces, call, execution) }] };
    },
  });
