import { Node, type NodeId } from '#contract';
import type { JobMessage, JobOptions, Pair, Task, WorkerOutput, WorkerRequest } from '../../../messages.ts';

/** Keeps map output in storage, and keeps every part that it has ever fetched. */
export class Worker extends Node<JobMessage, WorkerRequest, WorkerOutput, JobOptions> {
  private executing: Task | null = null;
  private fetching: number | null = null;
  private committing: number[] = [];
  private readonly committed: number[] = [];
  /** By reduce task, and then by map task. */
  private readonly parts: (Pair[] | null)[][] = Array.from({ length: this.options.reduces }, () =>
    Array.from({ length: this.options.maps }, () => null),
  );

  override onStart(): void {
    this.onTimer('beat');
  }

  override onTimer(_name: string): void {
    this.report();
    this.setTimer('beat', this.options.period);
  }

  private report(): void {
    const index = this.committing[0];
    const running: Task | null = this.executing ?? (index === undefined ? null : { phase: 'reduce', index });
    const maps = this.storage.keys('map:').map((key) => Number(key.slice(4)));
    this.send(this.options.coordinator, { type: 'heartbeat', running, maps, reduces: [...this.committed] });
  }

  override onMessage(from: NodeId, message: JobMessage): void {
    switch (message.type) {
      case 'assign':
        return this.assign(message.task, message.sources);
      case 'fetch': {
        const { map, reduce } = message;
        const pairs = (this.storage.get(`map:${map}`) as Pair[][] | undefined)?.[reduce];
        if (pairs) this.send(from, { type: 'part', map, reduce, pairs });
        return;
      }
      case 'part': {
        const parts = this.parts[message.reduce];
        if (parts) parts[message.map] ??= message.pairs;
        return this.reduceIfReady();
      }
      case 'reply': {
        if (!message.id.startsWith('commit:')) return;
        const index = Number(message.id.slice(7));
        this.committing = this.committing.filter((each) => each !== index);
        const exists = message.error === null || message.error === 'exists';
        if (exists && !this.committed.includes(index)) this.committed.push(index);
        return this.report();
      }
    }
  }

  private assign(task: Task, sources: string[]): void {
    const { phase, index } = task;
    this.fetching = null;
    if (this.executing?.phase === phase && this.executing.index === index) return;
    if (phase === 'map') {
      if (this.storage.get(`map:${index}`) !== undefined) return;
      this.executing = task;
      return this.output({ type: 'map', index });
    }
    if (this.committed.includes(index) || this.committing.includes(index)) return;
    this.fetching = index;
    sources.forEach((source, map) => {
      if (source !== this.options.coordinator && !this.parts[index]?.[map])
        this.send(source, { type: 'fetch', map, reduce: index });
    });
    this.reduceIfReady();
  }

  private reduceIfReady(): void {
    const index = this.fetching;
    const parts = index === null ? undefined : this.parts[index];
    if (index === null || !parts || parts.includes(null)) return;
    const groups: { key: string; values: string[] }[] = [];
    for (const [key, value] of parts.flatMap((part) => part ?? [])) {
      const group = groups.find((each) => each.key === key);
      if (group) group.values.unshift(value);
      else groups.push({ key, values: [value] });
    }
    groups.sort((a, b) => (a.key < b.key ? -1 : 1));
    this.fetching = null;
    this.executing = { phase: 'reduce', index };
    this.output({ type: 'reduce', index, groups });
    this.report();
  }

  override onRequest(result: WorkerRequest): void {
    const { index } = result;
    this.executing = null;
    if (result.type === 'mapped') {
      this.storage.set(`map:${index}`, result.parts);
      return this.report();
    }
    const { fileSystem, blockSize, output } = this.options;
    const { records } = result;
    const id = `commit:${index}`;
    const to = `${output}/${index}`;
    this.committing.push(index);
    if (records.length <= blockSize) return this.send(fileSystem, { type: 'create', id, file: to, records });
    const file = `tmp-${output}/${index}-${result.execution}`;
    for (let at = 0; at < records.length; at += blockSize)
      this.send(fileSystem, { type: 'append', id: 'block', file, records: records.slice(at, at + blockSize) });
    this.send(fileSystem, { type: 'rename', id, file, to });
  }

  get status(): null {
    return null;
  }
}
