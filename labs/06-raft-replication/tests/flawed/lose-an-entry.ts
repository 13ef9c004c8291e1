/** The program of the challenge `lose-an-entry`. It takes no requests. */
import { SmallRaft } from '../../../shared/raft/tests/flawed/small-raft.ts';

export class Server extends SmallRaft<never, never> {
  // excerpt:start
  // May the leader commit this entry?
  // Its term is this.termAt(index),
  // and the leader's is this.term.
  override mayCommit(index: number) {
    const holders = this.holdersOf(index);
    // flaw:start
    return this.isMajority(holders);
    // flaw:end
  }
  // excerpt:end
}
