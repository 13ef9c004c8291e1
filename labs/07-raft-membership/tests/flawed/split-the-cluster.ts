/** The program of the challenge `split-the-cluster`. Its only request is the removal of one other server. */
import type { Request } from '../../messages.ts';
import { Member } from './member.ts';

export class Server extends Member {
  /** The id of the request whose change is not committed yet. */
  private pending: number | null = null;

  override onRequest(request: Request) {
    if (request.type !== 'remove') return;
    const { id, server } = request;
    if (this.role !== 'leader') return this.output({ type: 'refused', id, reason: 'notLeader' });
    if (!this.mayChange()) return this.output({ type: 'refused', id, reason: 'busy' });
    this.pending = id;
    this.appendVoters(this.configuration.voters.filter((voter) => voter !== server));
    this.lead();
  }

  // excerpt:start
  // May the leader change the members?
  // Entry i has term this.termAt(i),
  // and the leader's is this.term.
  mayChange() {
    const committed = this.commitIndex;
    if (this.lastChange > committed) {
      return false; // one at a time
    }
    // flaw:start
    return true;
    // flaw:end
  }
  // excerpt:end

  protected override afterLeaderEvent() {
    if (this.pending === null || this.lastChange > this.commitIndex) return;
    this.output({ type: 'changed', id: this.pending });
    this.pending = null;
  }
}
