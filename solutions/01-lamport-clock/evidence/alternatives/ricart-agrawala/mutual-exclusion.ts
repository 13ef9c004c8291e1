import { Node, type NodeId } from '#contract';
import type { MutexMessage, MutexOutput, MutexRequest, MutexStatus, Stamped } from '../../../messages.ts';

/**
 * An acknowledgement is a permission. A process defers it while its own request comes first, and enters once it has
 * one from every other process: 2(N − 1) messages an entry. Only requests advance the clock, and ties are broken by
 * comparing ids as strings.
 */
export class MutualExclusion extends Node<MutexMessage, MutexRequest, MutexOutput> {
  private time = 0;
  private own: { readonly id: string; readonly time: number; missing: number } | null = null;
  private deferred: Stamped[] = [];

  override onRequest({ type, id }: MutexRequest): void {
    if (type === 'request') {
      this.time += 1;
      this.own = { id, time: this.time, missing: this.peers.length };
      this.broadcast({ type, time: this.time });
      this.maybeGrant();
    } else {
      this.own = null;
      for (const { process } of this.deferred.splice(0)) this.send(process, { type: 'acknowledge', time: this.time });
    }
  }

  override onMessage(from: NodeId, { type, time }: MutexMessage): void {
    const { own } = this;
    this.time = Math.max(this.time, time);
    if (type === 'request') {
      const isFirst = own !== null && (own.time < time || (own.time === time && this.self < from));
      if (isFirst) this.deferred.push({ process: from, time });
      else this.send(from, { type: 'acknowledge', time: this.time });
    } else if (own !== null) {
      own.missing -= 1;
      this.maybeGrant();
    }
  }

  private maybeGrant(): void {
    if (this.own?.missing === 0) this.output({ type: 'granted', id: this.own.id });
  }

  get status(): MutexStatus {
    const { time, own, deferred } = this;
    return { time, requested: own?.time ?? null, holding: own?.missing === 0, queue: deferred };
  }
}
