import { Node, type NodeId, todo } from '#contract';
import type { Vector, VectorMessage, VectorOutput, VectorRequest, VectorStatus } from './messages.ts';

/** Part C. A vector clock, and broadcasts that are delivered in causal order. */
export class VectorClock extends Node<VectorMessage, VectorRequest, VectorOutput> {
  /** One entry per process, in the order of `nodes`. (A map works too, if you convert it to a Vector.) */
  private time: Vector = this.nodes.map(() => 0);

  override onRequest(request: VectorRequest): void {
    todo('C1: each request is one event. Which entry counts it? Output the event with its stamp.');
    switch (request.type) {
      case 'local':
        break;
      case 'send':
        todo('C1: send a message to request.to, carrying the stamp of the send event.');
        break;
      case 'broadcast':
        todo(
          'C3: send one message to all others. What must precede it? Deliver it to your own application immediately.',
        );
        break;
    }
  }

  override onMessage(_from: NodeId, message: VectorMessage): void {
    switch (message.type) {
      case 'event':
        todo('C1: a receive event. You now know everything the sender knew, and the event itself counts too.');
        break;
      case 'broadcast':
        todo('C4: a receive event, as in C1. Then deliver whatever you can, and hold back the rest.');
        break;
    }
  }

  get status(): VectorStatus {
    return { time: this.time };
  }
}

/** Whether u → v, given the stamps of two events. */
export function happenedBefore(_u: Vector, _v: Vector): boolean {
  return todo('C2: compare the vectors entry by entry. Return true exactly when u’s event happened before v’s.');
}

/** Whether neither u → v nor v → u, given the stamps of two different events. */
export function concurrent(_u: Vector, _v: Vector): boolean {
  return todo('C2: express this with happenedBefore.');
}
