/** Part B: what a sentinel knows, worked out from the messages that it has received. */
import { type Moment, type MonitoredHandler, type NodeId, NodeMonitor, ROUNDING, Votes } from '#course';
import type { MessageOf } from '../../messages.ts';
import type { SentinelTypes } from '../protocol.ts';
import { majorityOf } from '../worlds/nodes.ts';
import type { Finding } from './ids.ts';

export type Configuration = Pick<MessageOf<'hello'>, 'master' | 'configEpoch'>;

export class Epochs {
  readonly votes = new Votes();
  /** The server that was promoted or named in each epoch, and the sentinel that did so first. */
  readonly masters = new Map<number, Moment & { readonly master: NodeId; readonly by: NodeId }>();
  /** The highest configuration epoch that each sentinel has shown. */
  readonly shown = new Map<NodeId, Moment & Configuration>();
}

interface Attempt extends Moment {
  readonly epoch: number;
  readonly replaces: Configuration;
  readonly votes: Set<NodeId>;
  /** The server of its previous attempt, if it repeated that order as it stood. The order may belong to either. */
  readonly repeated: NodeId | undefined;
  promoted?: Moment & { readonly server: NodeId; hasObeyed: boolean };
}

export interface Pong extends Moment {
  readonly says: MessageOf<'pong'>;
  /** When it began to name this master, and when it began to disagree with the sentinel. */
  readonly sameSince: Moment;
  readonly wrongSince: Moment | undefined;
  /** The first ping after it. */
  pinged?: Moment;
}

export abstract class SentinelKnowledge extends NodeMonitor<SentinelTypes, Epochs, Finding> {
  protected readonly pongs = new Map<NodeId, Pong>();
  /** By sender and master. */
  protected readonly agreed = new Map<string, Moment>();
  protected readonly others = this.options.sentinels.filter((it) => it !== this.self);
  /** The last valid reply from its master, and the last change of its configuration. */
  protected replied: Moment | undefined;
  protected switched = this.now;
  /** The last moments at which it was entitled to see SDOWN and ODOWN. */
  protected sdown: Moment | undefined;
  protected odown: Moment | undefined;
  /** Its last vote, for itself or for another; and the first in that epoch. */
  protected voted: Moment | undefined;
  protected firstVoted: Moment | undefined;
  protected attempt: Attempt | undefined;
  protected highestEpoch = 0;

  protected noteMessage({ from, message }: MonitoredHandler<SentinelTypes>): void {
    const { now, before } = this;
    if (this.isBooting) this.shared.votes.use(this.self, before.currentEpoch);
    if (message?.type === 'pong') {
      const last = this.pongs.get(from);
      const sameSince = last?.says.master === message.master ? last.sameSince : now;
      const isRight = message.master === (from === before.master ? null : before.master);
      const wrongSince = isRight ? undefined : (last?.wrongSince ?? now);
      this.pongs.set(from, { at: now.at, ref: now.ref, says: message, sameSince, wrongSince });
      if (from === before.master && isRight) this.replied = now;
      if (from === this.attempt?.promoted?.server) this.attempt.promoted.hasObeyed ||= message.master === null;
    } else if (message?.type === 'downReply') {
      if (message.isDown) this.agreed.set(`${from} ${message.master}`, now);
      else this.agreed.delete(`${from} ${message.master}`);
    } else if (message?.type === 'vote' && message.epoch === this.attempt?.epoch) this.attempt.votes.add(from);
  }

  /** Itself, and the others whose agreement `counts`. */
  protected agreeing(counts: (it: Moment) => boolean): NodeId[] {
    const agrees = (it: Moment | undefined) => it !== undefined && counts(it);
    return [this.self, ...this.others.filter((it) => agrees(this.agreed.get(`${it} ${this.before.master}`)))];
  }

  protected noteSuspicion(): void {
    if (this.age(this.replied ?? this.boot) >= this.options.downAfter - ROUNDING) this.sdown = this.now;
    if (!this.isValid(this.sdown, this.periods(1))) return;
    if (this.agreeing((it) => this.isValid(it, this.periods(6))).length >= this.options.quorum) this.odown = this.now;
  }

  /** The time from which it must see SDOWN, if the master stays silent. */
  protected get certainAt(): number {
    return Math.max(this.replied?.at ?? 0, this.switched.at, this.resumedAt) + this.options.downAfter + this.periods(2);
  }

  protected get votesNeeded(): number {
    return Math.max(majorityOf(this.options.sentinels.length), this.options.quorum);
  }

  /** The replicas that no design may overlook. */
  protected candidates(): [NodeId, Pong][] {
    const isSilent = (it: Pong) =>
      this.age(it) > this.periods(1.5) || (it.pinged && this.age(it.pinged) >= this.options.period / 10 - ROUNDING);
    return [...this.pongs].filter(
      ([, it]) =>
        it.says.master === this.before.master && it.says.priority > 0 && it.ref > this.switched.ref && !isSilent(it),
    );
  }
}
