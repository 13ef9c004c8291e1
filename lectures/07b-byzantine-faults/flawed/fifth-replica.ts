import { Node, type NodeId } from '#contract';

type Message = { type: 'pre-prepare' | 'prepare'; value: string };

const PRIMARY = 'r0';

/** Offers both proposals to every backup, so that the player chooses who hears which. */
export class FaultyPrimary extends Node<Message, never, never> {
  status = {};

  override onStart() {
    this.broadcast({ type: 'pre-prepare', value: 'x' });
    this.broadcast({ type: 'pre-prepare', value: 'y' });
  }
}

/** PBFT's first two phases. To keep the search small, a backup stores only the votes that it can use immediately. */
export class Backup extends Node<Message, never, { type: 'prepared'; value: string }> {
  status: { accepted: string | null; prepared: boolean } = { accepted: null, prepared: false };
  voters: NodeId[] = [];

  override onMessage(from: NodeId, { type, value }: Message) {
    if (type === 'pre-prepare' && this.status.accepted === null) this.vote(value);
    if (this.status.prepared || value !== this.status.accepted || this.voters.includes(from)) return;
    this.onMatchingVote(from, value);
  }

  // excerpt:start
  onMatchingVote(from: NodeId, value: string) {
    // The primary and this backup count too.
    this.addVoter(from);
    const votes = this.voters.length;
    // flaw:start
    if (votes >= 3) this.prepare(value);
    // flaw:end
  }
  // excerpt:end

  private vote(value: string) {
    this.status.accepted = value;
    this.voters = [PRIMARY, this.self];
    for (const peer of this.peers) if (peer !== PRIMARY) this.send(peer, { type: 'prepare', value });
  }

  private addVoter(voter: NodeId) {
    this.voters = [...this.voters, voter].sort();
  }

  private prepare(value: string) {
    this.status.prepared = true;
    this.voters = [];
    this.output({ type: 'prepared', value });
  }
}
