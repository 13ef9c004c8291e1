import { Node, type NodeId } from '#contract';
import type { LearnerOutput, LearnerStatus, Nothing, PaxosMessage, PaxosOptions } from '../../../messages.ts';

/** In Δ. A query, both phases and the answer take 6. */
const QUERY_INTERVAL = 10;

/** The learner of "Paxos Made Simple", §2.3. */
export class Learner extends Node<PaxosMessage, Nothing, LearnerOutput, PaxosOptions> {
  private learned: string | null = null;
  private readonly acceptedBy = new Map<number, Set<NodeId>>();
  private queries = 0;

  override onStart(): void {
    this.setTimer('query', QUERY_INTERVAL * this.options.delay);
  }

  override onMessage(from: NodeId, message: PaxosMessage): void {
    if (this.learned !== null) return;
    if (message.type === 'learned') {
      this.learn(message.value);
    } else if (message.type === 'accepted') {
      // A value is chosen when a single proposal has been accepted by a majority.
      const acceptors = this.acceptedBy.get(message.n) ?? new Set<NodeId>();
      this.acceptedBy.set(message.n, acceptors.add(from));
      if (acceptors.size > this.options.acceptors.length / 2) this.learn(message.value);
    }
  }

  /** §2.3: a learner that needs to know "can have a proposer issue a proposal". They are asked in turn. */
  override onTimer(): void {
    const { proposers, delay } = this.options;
    const proposer = proposers[this.queries % proposers.length];
    this.queries += 1;
    if (proposer !== undefined) this.send(proposer, { type: 'query' });
    this.setTimer('query', QUERY_INTERVAL * delay);
  }

  private learn(value: string): void {
    this.learned = value;
    this.cancelTimer('query');
    this.output({ type: 'learned', value });
    if (this.options.distinguishedLearner !== this.self) return;
    for (const learner of this.options.learners) {
      if (learner !== this.self) this.send(learner, { type: 'learned', value });
    }
  }

  get status(): LearnerStatus {
    return { learned: this.learned };
  }
}
