/** A browser's storage and its tabs, for tests. */
import { type Area, Store } from './store.ts';
import { type Lab, Work } from './work.ts';

export class FakeArea implements Area {
  isFull = false;
  readonly items = new Map<string, string>();

  getItem(key: string): string | null {
    return this.items.get(key) ?? null;
  }
  setItem(key: string, value: string): void {
    if (this.isFull) throw new Error('QuotaExceededError');
    this.items.set(key, value);
  }
  removeItem(key: string): void {
    this.items.delete(key);
  }
}

/** A tab of a browser. `load` opens or reloads the page. */
export function tabOf(shared: FakeArea, lab: Lab) {
  const own = new FakeArea();
  const load = (changes: Partial<Lab> = {}) =>
    new Work(
      { ...lab, ...changes },
      new Store(
        () => shared,
        () => own,
      ),
    );
  return { own, load };
}
