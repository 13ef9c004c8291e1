/**
 * A node's stable storage. A write is applied immediately, so that the handler can read what it wrote, but it can be
 * undone: the world settles writes one by one as it applies the handler's effects, and undoes those that a crash cut
 * off.
 */
import type { Json } from '#contract';
import type { StoreContent, WriteOp } from '../trace/events.ts';

interface Entries {
  first: number;
  readonly values: Json[];
}

export const nothingStored: StoreContent = { keys: [], logs: [] };

type Undo = () => void;

export class Store {
  private readonly map = new Map<string, Json>();
  private readonly logs = new Map<string, Entries>();
  /** Functions that undo the writes that the world has not settled yet, oldest first. */
  private readonly unsettled: Undo[] = [];
  /** Functions that undo the lazy writes that no durable write has followed. */
  private volatile: Undo[] = [];
  /** How many writes have taken place, over all boots. */
  settled = 0;

  get(key: string): Json | undefined {
    return this.map.get(key);
  }

  keys(prefix: string): string[] {
    const found: string[] = [];
    for (const key of this.map.keys()) if (key.startsWith(prefix)) found.push(key);
    return found.sort();
  }

  first(log: string): number {
    return this.logs.get(log)?.first ?? 1;
  }

  length(log: string): number {
    const entries = this.logs.get(log);
    return entries === undefined ? 0 : entries.first + entries.values.length - 1;
  }

  /** The entries that are still stored. Later writes change the array. */
  entriesOf(log: string): readonly Json[] {
    return this.logs.get(log)?.values ?? [];
  }

  read(log: string, index: number): Json | undefined {
    const entries = this.logs.get(log);
    // JavaScript treats a negative index as a property name, which is so slow that a runaway loop would seem to hang.
    return entries === undefined || index < entries.first ? undefined : entries.values[index - entries.first];
  }

  /** Performs one write; it stays open until `settle` or `crash`. */
  write(op: WriteOp): void {
    this.unsettled.push(this.perform(op));
  }

  /** Settles the oldest open write; a durable one makes the lazy ones before it durable too. */
  settle(lazy: boolean): void {
    const undo = this.unsettled.shift();
    if (undo === undefined) throw new Error('settle without a write');
    this.settled++;
    if (lazy) this.volatile.push(undo);
    else this.volatile = [];
  }

  /** Undoes the open writes, and the lazy ones that are not durable yet. */
  crash(): void {
    for (const undo of [...this.volatile, ...this.unsettled].reverse()) undo();
    this.unsettled.length = 0;
    this.volatile = [];
  }

  content(): StoreContent {
    if (this.map.size === 0 && this.logs.size === 0) return nothingStored;
    const byName = (a: readonly [string, ...unknown[]], b: readonly [string, ...unknown[]]) => (a[0] < b[0] ? -1 : 1);
    const written = [...this.logs].filter(([, { first, values }]) => first > 1 || values.length > 0);
    return {
      keys: [...this.map].sort(byName),
      logs: written.map(([log, { first, values }]) => [log, first, [...values]] as const).sort(byName),
    };
  }

  /** Replaces everything with `content`; a crash then leaves `durable`. */
  load(content: StoreContent, durable: StoreContent = content): void {
    this.put(content);
    this.unsettled.length = 0;
    this.volatile = durable === content ? [] : [() => this.put(durable)];
  }

  private put({ keys, logs }: StoreContent): void {
    if (this.map.size > 0) this.map.clear();
    if (this.logs.size > 0) this.logs.clear();
    for (const [key, value] of keys) this.map.set(key, value);
    for (const [log, first, values] of logs) this.logs.set(log, { first, values: [...values] });
  }

  private perform(op: WriteOp): Undo {
    switch (op.kind) {
      case 'set':
      case 'delete':
        return this.replace(op.key, op.kind === 'set' ? op.value : undefined);
      case 'append': {
        const entries = this.entries(op.log);
        entries.values.push(op.value);
        return () => void entries.values.pop();
      }
      case 'truncate': {
        const entries = this.entries(op.log);
        const removed = entries.values.splice(Math.max(0, op.from - entries.first));
        return () => void entries.values.push(...removed);
      }
      case 'discard': {
        const entries = this.entries(op.log);
        const { first } = entries;
        entries.first = Math.max(first, op.before);
        const removed = entries.values.splice(0, entries.first - first);
        return () => {
          entries.first = first;
          entries.values.unshift(...removed);
        };
      }
      default:
        return op satisfies never;
    }
  }

  private replace(key: string, value: Json | undefined): Undo {
    const old = this.map.get(key);
    const put = (content: Json | undefined) => {
      if (content === undefined) this.map.delete(key);
      else this.map.set(key, content);
    };
    put(value);
    return () => put(old);
  }

  private entries(log: string): Entries {
    let entries = this.logs.get(log);
    if (entries === undefined) {
      entries = { first: 1, values: [] };
      this.logs.set(log, entries);
    }
    return entries;
  }
}
