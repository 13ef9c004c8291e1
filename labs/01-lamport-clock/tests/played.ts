/**
 * Processes that the tests play. They obey the handout, but their clocks advance in large steps, so that your processes
 * meet large times. Do not change this file. You do not hand it in.
 */
import { Node, type NodeId } from '#contract';
import type {
  ClockMessage,
  ClockOutput,
  ClockRequest,
  ClockStatus,
  MutexMessage,
  MutexStatus,
  PlayedOptions,
  Vector,
  VectorMessage,
  VectorOutput,
  VectorStatus,
} from '../messages.ts';

/** Part A. */
export class PlayedClock extends Node<ClockMessage, ClockRequest, ClockOutput, PlayedOptions> {
  status: ClockStatus = { time: this.options.start };

  override onRequest(request: ClockRequest): void {
    const stamp = this.happen(request.type, request.id, 0);
    if (request.type === 'send') this.send(request.to, { type: 'event', id: request.id, stamp });
  }

  override onMessage(_from: NodeId, { id, stamp }: ClockMessage): void {
    this.happen('receive', id, stamp);
  }

  private happen(kind: ClockOutput['kind'], id: string, heard: number): number {
    const stamp = Math.max(this.status.time, heard) + this.options.step;
    this.status = { time: stamp };
    this.output({ type: 'event', kind, id, stamp });
    return stamp;
  }
}

/** Part B. It never wants the resource, so it suits any design: all it does is to acknowledge requests. */
export class PlayedMutex extends Node<MutexMessage, never, never, PlayedOptions> {
  status: MutexStatus = { time: this.options.start, requested: null, holding: false, queue: [] };

  override onMessage(from: NodeId, message: MutexMessage): void {
    const time = Math.max(this.status.time, message.time) + this.options.step;
    this.status = { ...this.status, time };
    if (message.type === 'request') this.send(from, { type: 'acknowledge', time });
  }
}

/** Part C. It takes no part in broadcasts, except that their arrivals are events. */
export class PlayedVector extends Node<VectorMessage, ClockRequest, VectorOutput, PlayedOptions> {
  status: VectorStatus = { time: this.nodes.map((node) => (node === this.self ? this.options.start : 0)) };

  override onRequest(request: ClockRequest): void {
    const stamp = this.happen(request.type, request.id, []);
    if (request.type === 'send') this.send(request.to, { type: 'event', id: request.id, stamp });
  }

  override onMessage(_from: NodeId, { id, stamp }: VectorMessage): void {
    this.happen('receive', id, stamp);
  }

  private happen(kind: ClockOutput['kind'], id: string, heard: Vector): Vector {
    const stamp = this.status.time.map((count, i) =>
      this.nodes[i] === this.self ? count + this.options.step : Math.max(count, heard[i] ?? 0),
    );
    this.status = { time: stamp };
    this.output({ type: 'event', kind, id, stamp });
    return stamp;
  }
}
