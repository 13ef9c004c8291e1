import { Node, type NodeId } from '#contract';
import type { Entry, GossipOutput, Stamp } from '../../../messages.ts';

/** §1.1: a site's copy is a partial function from keys to pairs of a value and a timestamp. */
export abstract class Site<Message, Request, Options = unknown> extends Node<Message, Request, GossipOutput, Options> {
  protected readonly copy = new Map<string, Entry>();
  private latest = 0;

  override onStart(): void {
    for (const key of this.storage.keys()) this.copy.set(key, this.storage.get(key) as Entry);
    for (const { stamp } of this.copy.values()) this.latest = Math.max(this.latest, stamp.time);
  }

  /** s.ValueOf ← (v, Now[]). */
  protected update(id: string, fields: Omit<Entry, 'stamp'>): Entry {
    const entry = { ...fields, stamp: { time: this.uniqueNow(), site: this.self } };
    this.assign(entry);
    this.output({ type: 'updated', id, stamp: entry.stamp });
    return entry;
  }

  /** The paper assumes that Now[] is unique and close to the true time. A local clock is neither. */
  private uniqueNow(): number {
    return Math.max(this.now(), this.latest + 0.001);
  }

  protected get(id: string, key: string): void {
    const entry = this.copy.get(key);
    const item = entry?.value === null ? undefined : entry;
    this.output({ type: 'value', id, key, value: item?.value ?? null, stamp: item?.stamp ?? null });
  }

  /** IF s.ValueOf.t < t THEN s.ValueOf ← (v, t). Returns whether the entry was news. */
  protected resolve(entry: Entry): boolean {
    const mine = this.copy.get(entry.key);
    if (mine !== undefined && !newer(entry.stamp, mine.stamp, this.nodes)) return false;
    this.assign(entry);
    return true;
  }

  private assign(entry: Entry): void {
    this.write(entry);
    this.latest = Math.max(this.latest, entry.stamp.time);
    this.output({ type: 'stored', key: entry.key, value: entry.value, stamp: entry.stamp });
  }

  protected write(entry: Entry): void {
    this.copy.set(entry.key, entry);
    this.storage.set(entry.key, entry);
  }

  protected get items(): number {
    return [...this.copy.values()].filter(({ value }) => value !== null).length;
  }
}

export function newer(a: Stamp, b: Stamp, nodes: readonly NodeId[]): boolean {
  return a.time > b.time || (a.time === b.time && nodes.indexOf(a.site) > nodes.indexOf(b.site));
}
