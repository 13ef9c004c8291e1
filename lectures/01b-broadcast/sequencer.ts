/** Total-order broadcast with a sequencer. The handover that `takeOver` starts is incorrect on purpose. */
import { Node, type NodeId } from '#figure';
import type { Broadcast, Delivery } from './broadcasts.ts';

type Order = { readonly type: 'order'; readonly id: string; readonly number: number; readonly epoch: number };
type Message =
  Order | { readonly type: 'submit'; readonly id: string } | { readonly type: 'newEpoch'; readonly epoch: number };
type Request = Broadcast | { readonly type: 'takeOver' };

export class Sequenced extends Node<Message, Request, Delivery> {
  private sequencer: NodeId = 'p1';
  private epoch = 1;
  private assigned = 0;
  private next = 1;
  private waiting: Order[] = [];
  private readonly ownBroadcasts: string[] = [];
  private readonly delivered: string[] = [];

  override onRequest(request: Request): void {
    if (request.type === 'broadcast') {
      this.ownBroadcasts.push(request.id);
      this.submit(request.id);
    } else {
      this.sendToAll({ type: 'newEpoch', epoch: this.epoch + 1 });
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type === 'submit' && this.sequencer === this.self) this.assignNumber(message.id);
    if (message.type === 'order' && message.epoch >= this.epoch) this.waiting.push(message);
    if (message.type === 'newEpoch') this.changeSequencer(from, message.epoch);
    this.deliverInOrder();
  }

  private submit(id: string): void {
    if (this.sequencer === this.self) this.assignNumber(id);
    else this.send(this.sequencer, { type: 'submit', id });
  }

  private assignNumber(id: string): void {
    this.assigned += 1;
    this.sendToAll({ type: 'order', id, number: this.assigned, epoch: this.epoch });
  }

  /** The mistake: nobody finds out how much of the old epoch the others have delivered. */
  private changeSequencer(sequencer: NodeId, epoch: number): void {
    this.sequencer = sequencer;
    this.epoch = epoch;
    this.assigned = 0;
    this.next = 1;
    for (const id of this.ownBroadcasts) {
      if (!this.delivered.includes(id)) this.submit(id);
    }
  }

  private deliverInOrder(): void {
    while (true) {
      const order = this.waiting.find(({ epoch, number }) => epoch === this.epoch && number === this.next);
      if (order === undefined) return;
      this.waiting = this.waiting.filter((other) => other !== order);
      this.next += 1;
      if (this.delivered.includes(order.id)) continue;
      this.delivered.push(order.id);
      this.output({ type: 'deliver', id: order.id });
    }
  }

  private sendToAll(message: Message): void {
    this.broadcast(message);
    this.onMessage(this.self, message);
  }

  get status() {
    return { sequencer: this.sequencer, delivered: this.delivered };
  }
}
