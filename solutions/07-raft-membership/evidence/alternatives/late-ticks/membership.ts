import type { NodeId } from '#contract';
import type { Change, OperatorRequest, Reason } from '../../../messages.ts';
import { isVoter, plan } from './configuration.ts';
import type { Leader } from './leader.ts';
import { BEAT, type Host, PUT_OFF, type Replica } from './replica.ts';

/** In the stages `changed` and `invalid` the answer is known, and is held back until `answerAt`. Times are ticks. */
type Ticket = {
  readonly request: OperatorRequest;
  readonly arrivedAt: number;
  stage: 'waiting' | 'appended' | 'handingOver' | 'changed' | 'invalid';
  answerAt: number;
};

/**
 * The operator's one open request, from its arrival to its answer. It goes, unanswered, with the term of leadership.
 */
export class Desk {
  private readonly host: Host;
  private readonly replica: Replica;
  private readonly leader: Leader;
  private ticket: Ticket | null = null;
  private nextNudgeAt = 0;

  constructor(host: Host, replica: Replica, leader: Leader) {
    this.host = host;
    this.replica = replica;
    this.leader = leader;
  }

  get isHandingOver(): boolean {
    return this.ticket?.stage === 'handingOver';
  }

  get hasWaitingRequest(): boolean {
    return this.ticket?.stage === 'waiting';
  }

  /** A change may wait for the leader to become steady, but nothing waits behind another request. */
  take(request: OperatorRequest): void {
    const now = this.replica.ticks.count;
    this.release();
    if (this.ticket || (request.type === 'transfer' && !this.leader.isSteady)) {
      this.host.output({ type: 'refused', id: request.id, reason: 'busy' });
    } else this.ticket = { request, arrivedAt: now, stage: 'waiting', answerAt: now + 4 * BEAT };
  }

  /** The last words of a leader that retires. */
  close(): void {
    this.release();
    this.answer('notLeader');
  }

  /** Takes the request one step further, if it can. Says whether it has. */
  advance(): boolean {
    const { ticket } = this;
    if (!ticket) return false;
    const { request, stage, arrivedAt } = ticket;
    const now = this.replica.ticks.count;
    if (stage === 'waiting') {
      if (now < arrivedAt + PUT_OFF || this.leader.isRemoved) return false;
      if (request.type === 'transfer') ticket.stage = this.maySucceed(request.server) ? 'handingOver' : 'invalid';
      else this.tryChange(ticket, request);
    } else if (stage === 'appended') {
      if (this.leader.isSteady) ticket.stage = 'changed';
    } else if (stage === 'handingOver') {
      if (this.hasLasted(ticket, 2)) this.answer('timedOut');
      else if (request.type === 'transfer') this.nudge(request.server);
    } else if (now >= ticket.answerAt) this.release();
    return this.ticket?.stage !== stage;
  }

  private tryChange(ticket: Ticket, change: Change): void {
    if (!this.leader.isSteady) {
      if (this.hasLasted(ticket, 3)) this.answer('busy');
      return;
    }
    const { configuration } = this.replica.log;
    const wanted = plan(configuration, change);
    if (typeof wanted === 'string') {
      ticket.stage = wanted === 'asAsked' ? 'changed' : 'invalid';
      return;
    }
    const promotionEndsAt = ticket.arrivedAt + 12 * BEAT;
    const behind = configuration.learners.filter((id) => isVoter(wanted, id) && !this.leader.hasCaughtUp(id));
    if (behind.length === 0) {
      if (change.type === 'promote' || change.type === 'reconfigure') ticket.answerAt = promotionEndsAt;
      ticket.stage = 'appended';
      this.leader.appendConfiguration(wanted);
      return;
    }
    const slow = behind.every((id) => this.leader.hasAnsweredAfter(id, ticket.arrivedAt));
    if (this.hasLasted(ticket, 3) || (slow && this.replica.ticks.count >= promotionEndsAt)) this.answer('notCaughtUp');
  }

  private maySucceed(server: NodeId): boolean {
    return server !== this.host.self && isVoter(this.replica.log.configuration, server);
  }

  /** Sends `timeoutNow` as soon as the successor is level, and again in each heartbeat interval. */
  private nudge(successor: NodeId): void {
    const now = this.replica.ticks.count;
    if (now < this.nextNudgeAt || !this.leader.isLevel(successor)) return;
    this.nextNudgeAt = now + BEAT;
    this.leader.sendTimeoutNow(successor);
  }

  private hasLasted(ticket: Ticket, timeouts: number): boolean {
    return this.replica.ticks.havePassed(timeouts, ticket.arrivedAt);
  }

  /** Gives the answer that was held back, if there is one. */
  private release(): void {
    const stage = this.ticket?.stage;
    if (stage === 'changed' || stage === 'invalid') this.answer(stage);
  }

  private answer(verdict: 'changed' | Reason): void {
    if (!this.ticket) return;
    const { id } = this.ticket.request;
    this.ticket = null;
    this.host.output(verdict === 'changed' ? { type: 'changed', id } : { type: 'refused', id, reason: verdict });
  }
}
