import { todo } from '#contract';
import type { TabletRequest } from './messages.ts';
import { TabletServer } from './tablet-server.ts';

/**
 * Part D. A tablet server that can split its tablet in two. Give `TabletServer` any protected members that you need.
 */
export class SplittingServer extends TabletServer {
  override onRequest(_request: TabletRequest): void {
    todo('D1: split, refuse the rows of the other tablet, and pass the rest to super.onRequest');
  }

  /** Call this in every period in which the server has no tablet. */
  protected lookForSplit(): void {
    todo('D2: read the manifest of `left`, and take the new tablet if there is one');
  }

  /** Call this to choose a lock, once you have seen the split. */
  protected nextLock(): string {
    return todo('D3: ask for the two locks in turn');
  }
}
