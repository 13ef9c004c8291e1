import { Node, type NodeId } from '#contract';
import type { ClockMessage, ClockOutput, ClockRequest, ClockStatus, Stamped } from '../../../messages.ts';

export class LamportClock extends Node<ClockMessage, ClockRequest, ClockOutput> {
  private time = 0;

  override onRequest(request: ClockRequest): void {
    this.time += 1; // IR1
    if (request.type === 'send') this.send(request.to, { type: 'event', id: request.id, stamp: this.time }); // IR2(a)
    this.output({ type: 'event', kind: request.type, id: request.id, stamp: this.time });
  }

  override onMessage(_from: NodeId, { id, stamp }: ClockMessage): void {
    this.time += 1; // IR1
    this.time = Math.max(this.time, stamp + 1); // IR2(b)
    this.output({ type: 'event', kind: 'receive', id, stamp: this.time });
  }

  get status(): ClockStatus {
    return { time: this.time };
  }
}

export function before(a: Stamped, b: Stamped, nodes: readonly NodeId[]): boolean {
  return a.time < b.time || (a.time === b.time && nodes.indexOf(a.process) < nodes.indexOf(b.process));
}
