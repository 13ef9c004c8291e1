import { AbdServer, type Copy } from '../abd.ts';
import type { Operation } from '../register.ts';

/** Incorrect: the writer's own copy may be older than a write that has finished. */
export class Server extends AbdServer {
  // excerpt:start
  override onRequest(write: Operation) {
    // flaw:start
    this.store(write, this.copy);
    // flaw:end
  }
  // Its counter will be that of `last`, + 1.
  store(write: Operation, last: Copy) {
    this.startSecondPhase(write, last);
  }
  // Gets the newest copy of a majority,
  // and then stores the write above that.
  askFirst(write: Operation) {
    super.onRequest(write);
  }
  // excerpt:end
}
