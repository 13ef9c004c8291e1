import type { NodeId } from '#contract';
import type { Configuration, OperatorRequest, Reason } from '../../../messages.ts';
import { afterChange, isVoter } from './configuration.ts';
import type { Leader, Probe } from './leader.ts';
import type { RaftLog, RaftNode } from './log.ts';
import type { Replica } from './replica.ts';

interface Ticket {
  readonly request: OperatorRequest;
  readonly arrivedAt: number;
}

/** A valid change waits for the learners that it promotes, and for a successor if it removes me. */
interface Preparing extends Ticket {
  readonly phase: 'preparing';
  readonly target: Configuration;
  readonly probe: Probe;
}

/** Its configuration is in the log. */
interface Committing extends Ticket {
  readonly phase: 'committing';
}

interface Transferring extends Ticket {
  readonly phase: 'transferring';
  readonly successor: NodeId;
}

/** The operator's requests to one leader in one term. They are served one at a time, in the order of their arrival. */
export class Membership {
  private readonly node: RaftNode;
  private readonly replica: Replica;
  private readonly log: RaftLog;
  private readonly leader: Leader;
  private readonly queue: Ticket[] = [];
  private current: Preparing | Committing | Transferring | null = null;
  /** The current request has waited long enough for a learner or a successor. */
  private isOverdue = false;
  /** The joint configuration has stood long enough. */
  private isJointRipe = false;
  /** A `timeoutNow` has left since the last heartbeat. */
  private hasUrged = false;
  /** My own removal is committed: I step down in place of the next heartbeat. */
  isLeaving = false;

  constructor(node: RaftNode, replica: Replica, leader: Leader) {
    this.node = node;
    this.replica = replica;
    this.log = replica.log;
    this.leader = leader;
    // Of the 10 timeouts for a joint configuration that I inherit, one is left to commit the final one.
    if (this.log.configuration.next !== null) this.keepJointFor(9 * node.options.electionTimeoutMax);
  }

  /** The log must not grow, so that a successor can get level and stay so (§3.10). */
  get isHandingOver(): boolean {
    return this.isLeaving || this.current?.phase === 'transferring';
  }

  // ── Events. They only take notes: the leader calls `step` afterwards ──────────────────────────────────────────────

  enqueue(request: OperatorRequest): void {
    this.queue.push({ request, arrivedAt: this.node.now() });
  }

  handleTimer(name: string): void {
    if (name === 'heartbeat') this.hasUrged = false;
    if (name === 'patience') this.isOverdue = true;
    if (name === 'joint') this.isJointRipe = true;
  }

  /** I lead no more. A transfer gets no answer, since this is what its success looks like. */
  resign(): void {
    this.node.cancelTimer('patience');
    this.node.cancelTimer('joint');
    if (this.current !== null && this.current.phase !== 'transferring') this.refuse(this.current, 'notLeader');
    for (const ticket of this.queue) this.refuse(ticket, 'notLeader');
  }

  // ── Steps. Each says whether it has got further, so that another may follow ───────────────────────────────────────

  step(): boolean {
    const { configuration, configurationIndex } = this.log;
    // §4.1 and its correction: one change at a time, and none before an entry of my term.
    if (this.replica.commitIndex < Math.max(configurationIndex, this.leader.termStart)) return false;
    if (configuration.next !== null) return this.completeJoint(configuration.next);
    if (this.current?.phase === 'preparing') return this.prepare(this.current);
    if (this.current?.phase === 'transferring') return this.transfer(this.current);
    if (this.current?.phase === 'committing') return this.confirm(this.current);
    if (!isVoter(configuration, this.node.self)) return this.leave();
    const ticket = this.queue.shift();
    return ticket !== undefined && this.begin(ticket);
  }

  /** Validity is judged now, not at the arrival. */
  private begin({ request, arrivedAt }: Ticket): true {
    const ticket = { request, arrivedAt };
    const { configuration } = this.log;
    const { electionTimeoutMin, electionTimeoutMax } = this.node.options;
    if (request.type === 'transfer') {
      if (request.server === this.node.self || !isVoter(configuration, request.server))
        return this.refuse(ticket, 'invalid');
      this.leader.heartbeat(); // the successor may lack entries that were lost
      return this.beginTransfer(ticket, request.server, 2 * electionTimeoutMax - electionTimeoutMin / 4);
    }
    const target = afterChange(configuration, request);
    if (target === null) return this.refuse(ticket, 'invalid');
    if (this.promotedBy(target).length === 0 && !this.removesMe(target)) return this.append(ticket, target);
    this.current = { ...ticket, phase: 'preparing', target, probe: this.leader.probe() };
    this.waitAtMost(2.5 * electionTimeoutMax);
    return true;
  }

  private prepare(change: Preparing): boolean {
    const { target, probe } = change;
    const { electionTimeoutMax, heartbeatInterval } = this.node.options;
    const keepsUp = (id: NodeId) => this.leader.keepsUp(id, probe);
    if (!this.promotedBy(target).every(keepsUp)) return this.isOverdue && this.refuse(change, 'notCaughtUp');
    const age = this.node.now() - probe.sentAt;
    if (age >= 2 * electionTimeoutMax) {
      // §4.2.1: such an old probe proves nothing. Send another, but keep the deadline.
      this.current = { ...change, probe: this.leader.probe() };
      return true;
    }
    if (this.removesMe(target) && age < 1.5 * heartbeatInterval) {
      // Only a voter that stays will do: any other would pass the leadership on again.
      const heirs = this.log.configuration.voters.filter((id) => (target.next ?? target.voters).includes(id));
      const successor = heirs.find(keepsUp);
      if (successor !== undefined) return this.beginTransfer(change, successor, electionTimeoutMax);
      if (heirs.length > 0) return false;
    }
    return this.append(change, target); // without a successor, I see to my removal myself (§4.2.2)
  }

  private append({ request, arrivedAt }: Ticket, target: Configuration): true {
    this.current = { request, arrivedAt, phase: 'committing' };
    // The answer is due 12 intervals after the request; one is left to commit the final configuration.
    if (target.next !== null) this.keepJointFor(arrivedAt + 11 * this.node.options.heartbeatInterval - this.node.now());
    this.leader.append([{ type: 'configuration', ...target }]);
    return true;
  }

  /** Paper §6 */
  private completeJoint(voters: NodeId[]): boolean {
    if (!this.isJointRipe) return false;
    this.leader.append([{ type: 'configuration', voters, next: null, learners: this.log.configuration.learners }]);
    return true;
  }

  private confirm({ request }: Ticket): true {
    this.current = null;
    this.node.output({ type: 'changed', id: request.id });
    return true;
  }

  private refuse({ request }: Ticket, reason: Reason): true {
    this.current = null;
    this.node.output({ type: 'refused', id: request.id, reason });
    return true;
  }

  // ── Handing over (§3.10, §4.2.2) ──────────────────────────────────────────────────────────────────────────────────

  private beginTransfer({ request, arrivedAt }: Ticket, successor: NodeId, patience: number): true {
    this.current = { request, arrivedAt, phase: 'transferring', successor };
    this.hasUrged = false;
    this.waitAtMost(patience);
    return true;
  }

  private transfer(transfer: Transferring): boolean {
    if (this.isOverdue) return this.refuse(transfer, 'timedOut');
    this.urgeOneOf([transfer.successor]);
    return false;
  }

  private leave(): false {
    if (!this.isLeaving) {
      this.isLeaving = true;
      this.hasUrged = false;
      this.leader.heartbeat(); // the news of the commit
    }
    this.urgeOneOf(this.log.configuration.voters);
    return false;
  }

  private urgeOneOf(voters: readonly NodeId[]): void {
    const successor = voters.find((id) => this.leader.isLevel(id));
    if (successor === undefined || this.hasUrged) return;
    this.hasUrged = true;
    this.node.send(successor, { type: 'timeoutNow', term: this.leader.term });
  }

  // ── Helpers ───────────────────────────────────────────────────────────────────────────────────────────────────────

  private promotedBy(target: Configuration): NodeId[] {
    return this.log.configuration.learners.filter((id) => isVoter(target, id));
  }

  private removesMe({ voters, next }: Configuration): boolean {
    return !(next ?? voters).includes(this.node.self);
  }

  /** The new timer replaces that of an earlier request. */
  private waitAtMost(ms: number): void {
    this.isOverdue = false;
    this.node.setTimer('patience', ms);
  }

  private keepJointFor(ms: number): void {
    this.isJointRipe = false;
    this.node.setTimer('joint', Math.max(0, ms));
  }
}
