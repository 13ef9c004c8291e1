import { Node, type NodeId } from '#contract';
import type { MutexMessage, MutexOutput, MutexRequest, MutexStatus, Stamped } from '../../../messages.ts';
import { before } from './lamport-clock.ts';

/** The five rules. The actions of each rule form a single event, so being granted the resource is an event too. */
export class MutualExclusion extends Node<MutexMessage, MutexRequest, MutexOutput> {
  private time = 0;
  private queue: Stamped[] = [];
  private readonly lastReceived = new Map<NodeId, number>();
  private id = '';
  private holding = false;

  override onRequest({ type, id }: MutexRequest): void {
    this.time += 1;
    if (type === 'request') {
      // Rule 1.
      this.id = id;
      this.broadcast({ type: 'request', time: this.time });
      this.queue.push({ time: this.time, process: this.self });
    } else {
      // Rule 3.
      this.holding = false;
      this.removeRequestsOf(this.self);
      this.broadcast({ type: 'release', time: this.time });
    }
    this.maybeGrant();
  }

  override onMessage(from: NodeId, { type, time }: MutexMessage): void {
    this.time = Math.max(this.time, time) + 1;
    this.lastReceived.set(from, time);
    if (type === 'request') {
      // Rule 2.
      this.queue.push({ time, process: from });
      this.send(from, { type: 'acknowledge', time: this.time });
    }
    if (type === 'release') this.removeRequestsOf(from); // Rule 4.
    this.maybeGrant();
  }

  /** Rule 5. */
  private maybeGrant(): void {
    const { own } = this;
    if (own === undefined || this.holding) return;
    if (!this.queue.every((other) => other.process === this.self || before(own, other, this.nodes))) return;
    if (!this.peers.every((peer) => (this.lastReceived.get(peer) ?? 0) > own.time)) return;
    this.time += 1;
    this.holding = true;
    this.output({ type: 'granted', id: this.id });
  }

  private removeRequestsOf(process: NodeId): void {
    this.queue = this.queue.filter((request) => request.process !== process);
  }

  private get own(): Stamped | undefined {
    return this.queue.find(({ process }) => process === this.self);
  }

  get status(): MutexStatus {
    return { time: this.time, requested: this.own?.time ?? null, holding: this.holding, queue: this.queue };
  }
}
