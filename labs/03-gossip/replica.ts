import { Node, type NodeId, todo } from '#contract';
import type { Entry, GossipOutput, Stamp } from './messages.ts';

/**
 * A site with its copy of the database. The classes of parts A to D extend it. Its methods are only a suggestion: the
 * grader checks what those classes send, output and report, and the only function that it calls is `newer`.
 */
export abstract class Site<Message, Request, Options = unknown> extends Node<Message, Request, GossipOutput, Options> {
  // What must a site remember, and where, so that it is still there after a crash?

  override onStart(): void {
    if (this.storage.keys('').length > 0) todo('A3: only this.storage survives a crash. What must you read from it?');
  }

  /**
   * The application assigns a value to `key` (in part D, null deletes it). Returns the entry so that a subclass can
   * spread it. Part D will override what you write here, because its entries have more fields, and the stamp alone does
   * not decide which of two entries wins.
   */
  protected update(_id: string, _key: string, _value: string | null): Entry {
    return todo('A1: make a stamp, store the entry, then output `stored` and `updated`.');
  }

  protected get(_id: string, _key: string): void {
    todo('A2: output the value and the stamp of the local copy.');
  }

  /** Merges an entry from another site. Returns whether it was news. */
  protected resolve(_entry: Entry): boolean {
    return todo('A5: the last writer wins. Store the entry if it is newer than yours, and output `stored`.');
  }

  protected get items(): number {
    return 0; // A1: how many items are in the local copy?
  }
}

/** Whether stamp a comes after stamp b. Ties are broken by the order of sites in `nodes`. */
export function newer(_a: Stamp, _b: Stamp, _nodes: readonly NodeId[]): boolean {
  return todo('A4: compare two stamps by time, and break ties by the order of their sites.');
}
