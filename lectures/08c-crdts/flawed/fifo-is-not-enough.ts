import { ObservedRemoveSet } from '../sets.ts';

/** Incorrect without causal delivery: it records which tags were removed, but never looks at them. */
export class Replica extends ObservedRemoveSet {
  // excerpt:start
  removed = new Set<string>();

  override add(value: string, tag: string) {
    // flaw:start
    super.add(value, tag);
    // flaw:end
  }
  override remove(tag: string) {
    this.removed.add(tag);
    super.remove(tag);
  }
  // excerpt:end
}
