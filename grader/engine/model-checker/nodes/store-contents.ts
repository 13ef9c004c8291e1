/**
 * Numbers the contents of storage: equal contents have equal numbers, in the order in which they first appear. 0 is
 * what a node had before its first boot, which is usually nothing.
 */
import { mixText } from '../../base/draw.ts';
import { inOriginalOrder } from '../../base/key-order.ts';
import type { Effect } from '../../simulator/effects.ts';
import { nothingStored, type Store } from '../../simulator/store.ts';
import type { StoreContent } from '../../trace/events.ts';

/** A node's storage between two handlers: its content, and the number of the content that would survive a crash. */
export interface Held {
  readonly content: StoreContent;
  readonly left: number;
}

/** Equal for two contents exactly if no program can tell them apart, so it includes the order of keys. */
export function contentText(content: StoreContent): string {
  if (content === nothingStored) return '';
  const keys = content.keys.map(([key, value]) => [key, inOriginalOrder(value)]);
  const logs = content.logs.map(([log, first, values]) => [log, first, values.map(inOriginalOrder)]);
  return JSON.stringify([keys, logs]);
}

export class StoreContents {
  private readonly numbers = new Map<string, number>();
  private readonly all: StoreContent[] = [nothingStored];
  private readonly hashes: number[] = [0];
  private readonly prepared: readonly { readonly content: StoreContent; readonly text: string }[];

  constructor(nodes: readonly { readonly storage?: StoreContent }[]) {
    this.prepared = nodes.map(({ storage = nothingStored }) => ({ content: storage, text: contentText(storage) }));
  }

  get count(): number {
    return this.all.length;
  }

  private number(content: StoreContent, node: number): number {
    const bare = content.keys.length === 0 && content.logs.length === 0;
    const text = bare ? '' : contentText(content);
    if (text === this.prepared[node]?.text) return 0;
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.all.length;
      this.numbers.set(text, number);
      this.all.push(content);
      // It seeds draws, which should not depend on the program's key order.
      this.hashes.push(mixText(0, bare ? '' : JSON.stringify([content.keys, content.logs])));
    }
    return number;
  }

  /** Discards the numbers from `count` onwards. */
  forget(count: number): void {
    for (const [text, number] of this.numbers) if (number >= count) this.numbers.delete(text);
    this.all.length = count;
    this.hashes.length = count;
  }

  of(number: number, node: number): StoreContent {
    const content = number === 0 ? this.prepared[node]?.content : this.all[number];
    if (content === undefined) throw new Error(`no storage content has the number ${number}`);
    return content;
  }

  /** Depends on the content alone, so every process has the same hash, whatever its numbers. */
  hash(number: number): number {
    return this.hashes[number] as number; // `of` has checked it
  }

  /**
   * `left`: what a crash leaves after each number of effects, from none to all. `after`: the storage after all of them.
   */
  follow(
    node: number,
    store: Store,
    before: Held,
    effects: readonly Effect[],
  ): { readonly left: number[]; readonly after: Held } {
    let { left } = before;
    const lefts = [left];
    const writes = effects.some(({ kind }) => kind === 'write');
    if (writes) store.load(before.content, this.of(left, node));
    let content = before.content;
    for (const effect of effects) {
      if (effect.kind === 'write') {
        store.write(effect.op);
        store.settle(effect.lazy);
        content = store.content();
        if (!effect.lazy) {
          left = this.number(content, node);
          content = this.of(left, node);
        }
      }
      lefts.push(left);
    }
    if (content !== this.of(left, node) && contentText(content) === contentText(this.of(left, node)))
      content = this.of(left, node);
    return { left: lefts, after: { content, left } };
  }
}
