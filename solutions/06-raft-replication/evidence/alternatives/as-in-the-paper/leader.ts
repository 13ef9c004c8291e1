import type { NodeId } from '#contract';

/** `round` is an RPC id. Each term has its own range, so a reply never pairs with a request of another term or boot. */
const ROUNDS_PER_TERM = 1_000_000_000;
/** Keeps ids exact for huge terms. No message is assumed to outlive this many elections. */
const TERM_RANGES = 9_000_000;

/** What the caller remembers of an RPC's arguments. */
type Call = { prevLogIndex: number; lastIndex: number };

export type Progress = {
  nextIndex: number;
  matchIndex: number;
  /** Where the latest batch ends. It is in flight while this is at least nextIndex. */
  sentUpTo: number;
  /** The latest RPC that was answered. */
  answeredRound: number;
  /** Unanswered RPCs, by round. */
  calls: Map<number, Call>;
};

/** Figure 2, "Volatile state on leaders": reinitialized after each election. */
export class Leadership {
  readonly followers = new Map<NodeId, Progress>();
  /** Who has answered since the last quorum check (thesis §6.2). */
  readonly heard = new Set<NodeId>();
  /** Reads that wait for a majority to answer RPCs later than `afterRound` (§8). */
  reads: { client: string; seq: number; key: string; afterRound: number }[] = [];
  round: number;

  constructor(term: number) {
    this.round = (term % TERM_RANGES) * ROUNDS_PER_TERM;
  }

  addFollower(id: NodeId, nextIndex: number): void {
    this.followers.set(id, { nextIndex, matchIndex: 0, sentUpTo: 0, answeredRound: 0, calls: new Map() });
  }

  /** Remembers an RPC and returns its id. */
  startCall(progress: Progress, call: Call): number {
    this.round += 1;
    progress.calls.set(this.round, call);
    return this.round;
  }
}
