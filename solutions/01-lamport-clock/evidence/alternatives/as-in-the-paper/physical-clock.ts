import { Node, type NodeId } from '#contract';
import type {
  PhysicalMessage,
  PhysicalOptions,
  PhysicalOutput,
  PhysicalRequest,
  PhysicalStatus,
} from '../../../messages.ts';

export class PhysicalClock extends Node<PhysicalMessage, PhysicalRequest, PhysicalOutput, PhysicalOptions> {
  /** How far the clock has been set forward, in ms. */
  private advance = 0;

  override onStart(): void {
    this.onTimer();
  }

  /** IR2′(a), over every arc, every τ of real time. */
  override onTimer(): void {
    const { neighbours, tau, kappa } = this.options;
    for (const neighbour of neighbours) this.send(neighbour, { type: 'sync', time: this.time });
    this.setTimer('send', tau * (1 - kappa));
  }

  /** IR2′(b). */
  override onMessage(from: NodeId, message: PhysicalMessage): void {
    this.advance = Math.max(this.time, message.time + (this.options.mu[from] ?? 0)) - this.now();
  }

  override onRequest({ id }: PhysicalRequest): void {
    this.output({ type: 'reading', id, time: this.time });
  }

  /** IR1′. */
  private get time(): number {
    return this.now() + this.advance;
  }

  get status(): PhysicalStatus {
    return { time: this.time };
  }
}
