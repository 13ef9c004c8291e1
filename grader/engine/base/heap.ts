/**
 * A binary heap of events, ordered by time, then by `tie`, then by insertion. Items track their own index so that a
 * timer can be removed.
 */

export interface HeapItem {
  time: number;
  /** Breaks ties between equal times; drawn from the seed. */
  tie: number;
  /** Set by the heap: the insertion order, used when `tie` is equal too. */
  order: number;
  /** Set by the heap: the index in its array, or −1 if the item is not in the heap. */
  place: number;
}

export function comesBefore(a: HeapItem, b: HeapItem): boolean {
  if (a.time !== b.time) return a.time < b.time;
  if (a.tie !== b.tie) return a.tie < b.tie;
  return a.order < b.order;
}

export class Heap<T extends HeapItem> {
  private readonly items: T[] = [];
  private inserted = 0;

  get size(): number {
    return this.items.length;
  }

  /** In no particular order. */
  get all(): readonly T[] {
    return this.items;
  }

  push(item: T): void {
    item.order = this.inserted++;
    this.items.push(item);
    this.siftUp(item, this.items.length - 1);
  }

  peek(): T | undefined {
    return this.items[0];
  }

  pop(): T | undefined {
    const top = this.items[0];
    if (top !== undefined) this.remove(top);
    return top;
  }

  remove(item: T): void {
    const place = item.place;
    if (place < 0) return;
    item.place = -1;
    const last = this.items.pop() as T; // `item` is in the heap, so the array is not empty
    if (last === item) return;
    if (place > 0 && comesBefore(last, this.items[(place - 1) >> 1] as T)) this.siftUp(last, place);
    else this.siftDown(last, place);
  }

  private siftUp(item: T, from: number): void {
    const items = this.items;
    let at = from;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = items[parentAt] as T; // parentAt < at ≤ length
      if (!comesBefore(item, parent)) break;
      items[at] = parent;
      parent.place = at;
      at = parentAt;
    }
    items[at] = item;
    item.place = at;
  }

  private siftDown(item: T, from: number): void {
    const items = this.items;
    const size = items.length;
    let at = from;
    for (;;) {
      let childAt = 2 * at + 1;
      if (childAt >= size) break;
      let child = items[childAt] as T; // childAt < size
      if (childAt + 1 < size && comesBefore(items[childAt + 1] as T, child)) {
        childAt++;
        child = items[childAt] as T;
      }
      if (!comesBefore(child, item)) break;
      items[at] = child;
      child.place = at;
      at = childAt;
    }
    items[at] = item;
    item.place = at;
  }
}
