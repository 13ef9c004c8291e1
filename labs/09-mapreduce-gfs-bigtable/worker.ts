import { Node, type NodeId, todo } from '#contract';
import type { JobMessage, JobOptions, WorkerOutput, WorkerRequest } from './messages.ts';

/** Part A. Runs one task at a time, and serves the output of its map tasks to the other workers. */
export class Worker extends Node<JobMessage, WorkerRequest, WorkerOutput, JobOptions> {
  override onStart(): void {
    todo('A1: send the coordinator a heartbeat now, and then in every period');
  }

  override onTimer(name: string): void {
    if (name === 'shuffle') todo('A6: set this timer when you fetch, and give up on the reduce task if it fires');
    else todo('A1: send the next heartbeat');
  }

  override onMessage(_from: NodeId, message: JobMessage): void {
    switch (message.type) {
      case 'assign':
        if (message.task.phase === 'map') todo('A3: run the map function');
        else todo('A4: fetch the input of a reduce task');
        break;
      case 'fetch':
      case 'part':
        todo('A4: serve your map output. Once you have a part from each map, group the pairs and run reduce');
        break;
      case 'reply':
        todo('A5: once the rename has succeeded, report the task');
        break;
    }
  }

  /** The user's function has finished. */
  override onRequest(result: WorkerRequest): void {
    if (result.type === 'mapped') todo('A3: keep the output of a map');
    else todo('A5: write the output of a reduce to a temporary file, and rename it');
  }

  get status(): null {
    return null;
  }
}
