/** A browser's storage and its tabs, for tests. */
import { MemoryArea, Store } from './store.ts';
import { type Lab, Work } from './work.ts';

export class FakeArea extends MemoryArea {
  isFull = false;
  /** How many characters its values may have in all. */
  quota = Number.POSITIVE_INFINITY;

  override setItem(key: string, value: string): void {
    const size = [...new Map(this.items).set(key, value).values()].reduce((sum, it) => sum + it.length, 0);
    if (this.isFull || size > this.quota) throw new Error('QuotaExceededError');
    super.setItem(key, value);
  }
}

export const storeOf = (shared: FakeArea, own = new FakeArea()): Store =>
  new Store(
    () => shared,
    () => own,
  );

/** A tab of a browser. `load` opens or reloads the page. */
export function tabOf(shared: FakeArea, lab: Lab) {
  const own = new FakeArea();
  const load = (changes: Partial<Lab> = {}) => new Work({ ...lab, ...changes }, storeOf(shared, own));
  return { own, load };
}
