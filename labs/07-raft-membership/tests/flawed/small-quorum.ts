/** The program of the challenge `small-quorum`. It takes no requests. */
import type { NodeId } from '#contract';
import { Member } from './member.ts';

type Count = { readonly yes: number; readonly voters: number };

export class Server extends Member {
  protected override isMajority(servers: readonly NodeId[]) {
    return this.isElected(this.count(servers));
  }

  protected override mayCommit(index: number) {
    return this.termAt(index) === this.term && this.isCommitted(this.count(this.holdersOf(index)));
  }

  private count(servers: readonly NodeId[]): Count {
    const { voters } = this.configuration;
    return { yes: voters.filter((it) => servers.includes(it)).length, voters: voters.length };
  }

  // excerpt:start
  // yes: how many have voted for me.
  isElected({ yes, voters }: Count) {
    return yes > voters / 2;
  }

  // yes: how many have the entry.
  isCommitted({ yes, voters }: Count) {
    // flaw:start
    return yes >= voters / 2;
    // flaw:end
  }
  // excerpt:end
}
