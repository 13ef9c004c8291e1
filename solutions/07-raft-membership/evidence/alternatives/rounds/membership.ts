import type { NodeId } from '#contract';
import type { Configuration, OperatorRequest, Reason } from '../../../messages.ts';
import { changed, fulfils, votersOf, without } from './configuration.ts';
import type { Leader } from './leader.ts';
import type { Server } from './server.ts';

const FEWEST_ROUNDS = 3;
const MOST_ROUNDS = 10;

/**
 * A round of catching up (§4.2.1). It is over when the learners hold `index`, and have acknowledged a request of
 * `probe` or later.
 */
type Round = { count: number; began: number; index: number; probe: number };
/** A change that waits for an entry of this term to be committed, and then for its learners. */
type Waiting = { stage: 'waiting'; id: number; target: Configuration; learners: NodeId[]; round: Round | null };
type Task = Waiting | { stage: 'appended'; id: number } | { stage: 'transfer'; id: number; to: NodeId };

/** The operator's requests during one term of leadership. Only `step` appends, and it runs in the leader's batch. */
export class Membership {
  private readonly server: Server;
  private readonly leader: Leader;
  private readonly inbox: OperatorRequest[] = [];
  private task: Task | null = null;
  /** This leader's own removal is committed. */
  private retiring = false;
  /** The server that has been sent `timeoutNow`. */
  private successor: NodeId | null = null;

  constructor(server: Server, leader: Leader) {
    this.server = server;
    this.leader = leader;
  }

  /** While this holds, the log must not grow. */
  get handingOver(): boolean {
    return this.retiring || this.task?.stage === 'transfer';
  }

  get changeWaits(): boolean {
    return this.task?.stage === 'waiting';
  }

  take(request: OperatorRequest): void {
    this.inbox.push(request);
  }

  /** This part of a batch. A retiring leader leaves its requests open. */
  step(): void {
    if (this.retiring) return;
    const { replica } = this.server;
    const { next, learners } = replica.log.configuration;
    if (next !== null && replica.configurationCommitted) this.leader.configure({ voters: next, next: null, learners });
    for (const request of this.inbox.splice(0)) this.admit(request);
    if (this.task?.stage === 'waiting' && this.isReady(this.task)) this.prepare(this.task);
  }

  /** Draws the conclusions from what has been acknowledged and committed. */
  observe(): void {
    const { server, task } = this;
    const { configuration } = server.replica.log;
    if (!server.replica.configurationCommitted) return;
    if (configuration.next !== null) {
      this.leader.gather();
      return;
    }
    if (task?.stage === 'appended') {
      this.task = null;
      server.output({ type: 'changed', id: task.id });
    }
    if (!this.retiring && !configuration.voters.includes(server.self)) {
      this.retiring = true;
      server.setTimer('retire', server.options.electionTimeoutMax);
    }
    if (this.retiring) this.handOver(configuration.voters);
    else if (task?.stage === 'transfer') this.handOver([task.to]);
    else if (task?.stage === 'waiting' && this.isReady(task)) this.leader.gather();
  }

  /** Sends `timeoutNow`, or repeats it, if there is a successor. */
  urge(): void {
    if (this.successor !== null) this.server.send(this.successor, { type: 'timeoutNow', term: this.server.term });
  }

  /** The timer `patience`: a transfer or a round has taken too long. */
  giveUp(): void {
    const { task } = this;
    if (task?.stage === 'transfer') this.abandon(task, 'timedOut');
    else if (task?.stage === 'waiting' && !this.isReady(task)) this.abandon(task, 'notCaughtUp');
  }

  private admit(request: OperatorRequest): void {
    const { server } = this;
    const { configuration } = server.replica.log;
    const { id } = request;
    if (this.task || configuration.next !== null || !server.replica.configurationCommitted) this.refuse(id, 'busy');
    else if (request.type === 'transfer') this.beginTransfer(id, request.server);
    else if (fulfils(configuration, request)) server.output({ type: 'changed', id });
    else {
      const target = changed(configuration, request);
      if (target === null) this.refuse(id, 'invalid');
      else {
        const learners = without(votersOf(target), configuration.voters);
        this.task = { stage: 'waiting', id, target, learners, round: null };
      }
    }
  }

  private beginTransfer(id: number, to: NodeId): void {
    const { self, options, replica } = this.server;
    if (to === self || !replica.log.configuration.voters.includes(to)) {
      this.refuse(id, 'invalid');
      return;
    }
    this.task = { stage: 'transfer', id, to };
    // The request has already waited for this batch.
    this.server.setTimer('patience', 2 * options.electionTimeoutMax - options.heartbeatInterval / 2);
  }

  /** Whether the change waits for nothing but the next batch. */
  private isReady({ learners, round }: Waiting): boolean {
    if (!this.server.replica.ownTermCommitted) return false;
    return round === null || learners.every((id) => this.leader.hasAcknowledged(id, round.index, round.probe));
  }

  /**
   * Appends the configuration, or begins another round. A round is timed up to now, since a pause may have followed its
   * end.
   */
  private prepare(task: Waiting): void {
    const { server } = this;
    const { electionTimeoutMax } = server.options;
    const count = task.round?.count ?? 0;
    const short = task.round !== null && server.now() - task.round.began < electionTimeoutMax;
    if (task.learners.length === 0 || (short && count >= FEWEST_ROUNDS)) {
      server.cancelTimer('patience');
      this.task = { stage: 'appended', id: task.id };
      this.leader.configure(task.target);
    } else if (count < MOST_ROUNDS) {
      const probe = this.leader.probe(task.learners);
      task.round = { count: count + 1, began: server.now(), index: server.replica.log.last, probe };
      server.setTimer('patience', 2 * electionTimeoutMax);
    } else this.abandon(task, 'notCaughtUp');
  }

  /** The first of these servers that is level becomes the successor. */
  private handOver(candidates: readonly NodeId[]): void {
    if (this.successor !== null) return;
    const { last } = this.server.replica.log;
    this.successor = candidates.find((id) => this.leader.hasAcknowledged(id, last)) ?? null;
    this.urge();
  }

  private abandon(task: Task, reason: Reason): void {
    this.server.cancelTimer('patience');
    this.task = null;
    this.successor = null;
    this.refuse(task.id, reason);
  }

  private refuse(id: number, reason: Reason): void {
    this.server.output({ type: 'refused', id, reason });
  }
}
