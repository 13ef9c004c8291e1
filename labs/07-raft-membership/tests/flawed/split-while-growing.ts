/** The program of the challenge `split-while-growing`. It can finish a change, but takes no request to start one. */
import { Member } from './member.ts';

export class Server extends Member {
  protected override afterLeaderEvent() {
    const { next } = this.configuration;
    if (next !== null && this.mayFinish(this.lastChange)) this.appendVoters(next);
  }

  // excerpt:start
  // May the leader append the new
  // configuration? The joint one is at
  // this index of its log.
  mayFinish(index: number) {
    const term = this.termAt(index);
    const inherited = term < this.term;
    const last = this.commitIndex;
    const committed = index <= last;
    // flaw:start
    return committed || inherited;
    // flaw:end
  }
  // excerpt:end
}
