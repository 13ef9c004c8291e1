import { Node, type NodeId } from '#contract';
import type { ChunkRecord, ClientOutput, ClientRequest, GfsMessage, GfsOptions } from '../../../messages.ts';

/** Part B. The GFS library of one application. */
export class Client extends Node<GfsMessage, ClientRequest, ClientOutput, GfsOptions> {
  private request: ClientRequest | null = null;
  /** §3.1, step 2: cached until it is unreachable or has no lease. Reads use no cache, as it may be stale (§2.7.1). */
  private primary: NodeId | null = null;
  private locating = false;
  private reads = 0;

  override onRequest(request: ClientRequest): void {
    this.request = request;
    this.attempt(request);
  }

  /** §3.3: if an append fails at any replica, the client retries the operation. */
  override onTimer(): void {
    this.primary = null;
    if (this.request !== null) this.attempt(this.request);
  }

  override onMessage(from: NodeId, message: GfsMessage): void {
    const { request } = this;
    if (request === null) return;
    switch (message.type) {
      case 'locations':
        if (message.id !== request.id || !this.locating) break;
        this.locating = false;
        if (request.type === 'append') {
          this.primary = message.primary;
          this.attempt(request);
        } else {
          // §2.4: read from one of the replicas.
          const replica = message.replicas[this.reads++ % message.replicas.length] ?? message.primary;
          this.send(replica, { type: 'read', id: request.id });
        }
        break;
      case 'failed':
        if (message.id === request.id && from === this.primary) this.primary = null;
        break;
      case 'appended':
        if (message.id === request.id) this.finish(message);
        break;
      case 'data': {
        if (message.id !== request.id) break;
        // §2.7.2: discard padding, and filter duplicates by their unique identifiers.
        const unique = new Map<string, ChunkRecord>();
        for (const record of message.records) {
          if (record !== null) unique.set(record.id, record);
        }
        this.finish({ type: 'records', id: request.id, records: [...unique.values()] });
        break;
      }
    }
  }

  private attempt(request: ClientRequest): void {
    if (request.type === 'append' && this.primary !== null) {
      this.send(this.primary, { type: 'append', record: { id: request.id, data: request.data } });
    } else {
      this.locating = true;
      this.send(this.options.master, { type: 'locate', id: request.id });
    }
    this.setTimer('retry', 2 * this.options.period);
  }

  private finish(answer: ClientOutput): void {
    this.request = null;
    this.locating = false;
    this.cancelTimer('retry');
    this.output(answer);
  }

  get status(): null {
    return null;
  }
}
