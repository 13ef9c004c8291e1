import { Node, type NodeId } from '#contract';
import type { JobMessage, JobOptions, Of, Pair, Task, WorkerOutput, WorkerRequest } from './messages.ts';

/** Part A. Runs one task at a time, and serves the output of its map tasks (MapReduce §3.1, §3.3). */
export class Worker extends Node<JobMessage, WorkerRequest, WorkerOutput, JobOptions> {
  private running: Task | null = null;
  private readonly outputs = new Map<number, Pair[][]>();
  private readonly committed = new Set<number>();
  /** While a reduce task is fetching its input: the parts so far, by map task. */
  private fetched: Map<number, Pair[]> | undefined;

  override onStart(): void {
    this.heartbeat();
  }

  override onTimer(name: string): void {
    if (name === 'shuffle') this.stop();
    this.heartbeat();
  }

  override onMessage(from: NodeId, message: JobMessage): void {
    switch (message.type) {
      case 'assign':
        return this.start(message);
      case 'fetch': {
        const { map, reduce } = message;
        const pairs = this.outputs.get(map)?.[reduce];
        if (pairs !== undefined) this.send(from, { type: 'part', map, reduce, pairs });
        return;
      }
      case 'part':
        return this.collect(message);
      case 'reply':
        if (message.id === '' || message.error !== null) return;
        this.committed.add(Number(message.id));
        return this.finish('reduce', Number(message.id));
    }
  }

  override onRequest(result: WorkerRequest): void {
    if (result.type === 'reduced') return this.commit(result);
    this.outputs.set(result.index, result.parts);
    this.finish('map', result.index);
  }

  private heartbeat(): void {
    const maps = [...this.outputs.keys()];
    const reduces = [...this.committed];
    this.send(this.options.coordinator, { type: 'heartbeat', running: this.running, maps, reduces });
    this.setTimer('heartbeat', this.options.period);
  }

  private isRunning(phase: Task['phase'], index: number): boolean {
    return this.running?.phase === phase && this.running.index === index;
  }

  private start({ task, sources }: Of<JobMessage, 'assign'>): void {
    const { phase, index } = task;
    // The coordinator repeats itself until a heartbeat shows the task.
    if (this.isRunning(phase, index) || (phase === 'map' ? this.outputs : this.committed).has(index)) return;
    this.stop();
    this.running = task;
    if (phase === 'map') return this.output({ type: 'map', index });
    this.fetched = new Map();
    for (const [map, source] of sources.entries()) this.send(source, { type: 'fetch', map, reduce: index });
    this.setTimer('shuffle', this.options.timeout);
  }

  private stop(): void {
    this.running = null;
    this.fetched = undefined;
    this.cancelTimer('shuffle');
  }

  private finish(phase: Task['phase'], index: number): void {
    if (this.isRunning(phase, index)) this.stop();
    this.heartbeat();
  }

  private collect({ map, reduce, pairs }: Of<JobMessage, 'part'>): void {
    const { fetched } = this;
    if (fetched === undefined || !this.isRunning('reduce', reduce)) return;
    fetched.set(map, pairs);
    if (fetched.size < this.options.maps) return;
    this.fetched = undefined;
    this.cancelTimer('shuffle');
    const byKey = new Map<string, string[]>();
    for (const [key, value] of [...fetched.values()].flat()) {
      const values = byKey.get(key) ?? [];
      values.push(value);
      byKey.set(key, values);
    }
    const groups = [...byKey].map(([key, values]) => ({ key, values })).sort((a, b) => (a.key < b.key ? -1 : 1));
    this.output({ type: 'reduce', index: reduce, groups });
  }

  /** The link keeps the order, so the rename can follow the blocks without waiting for their replies. */
  private commit({ index, execution, records }: Of<WorkerRequest, 'reduced'>): void {
    const { fileSystem, blockSize, output } = this.options;
    const file = `temporary/${execution}`;
    for (let from = 0; from === 0 || from < records.length; from += blockSize)
      this.send(fileSystem, { type: 'append', id: '', file, records: records.slice(from, from + blockSize) });
    this.send(fileSystem, { type: 'rename', id: `${index}`, file, to: `${output}/${index}` });
  }

  get status(): null {
    return null;
  }
}
