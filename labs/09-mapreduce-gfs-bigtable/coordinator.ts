import { Node, type NodeId, todo } from '#contract';
import type { CoordinatorOutput, JobMessage, JobOptions } from './messages.ts';

/** Part A. Hands out the tasks of one job, and hands them out again when a worker falls silent. It never crashes. */
export class Coordinator extends Node<JobMessage, null, CoordinatorOutput, JobOptions> {
  override onMessage(_from: NodeId, message: JobMessage): void {
    if (message.type !== 'heartbeat') return;
    if (message.reduces.length > 0) todo('A5: output `finished` once all reduce tasks are reported');
    todo('A2: record what the worker has, and tell it what to run');
    if (this.options.backups) todo('A7: give a backup task to a worker that would be idle');
  }

  override onTimer(_name: string): void {
    todo('A6: give up on a silent worker, on its task and on its map output');
  }

  get status(): null {
    return null;
  }
}
