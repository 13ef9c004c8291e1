/**
 * One GFS chunk, whose records are single letters. Not modelled: the separate data flow, the end of a chunk, lease
 * expiry, and master crashes.
 */
import { Node, type NodeId } from '#figure';

type Append = { readonly type: 'append'; readonly record: string };
type Appended = { readonly type: 'appended'; readonly record: string; readonly offset: number };

export type Message =
  | Append
  | Appended
  | { readonly type: 'failed'; readonly record: string }
  | { readonly type: 'write'; readonly record: string; readonly offset: number }
  | { readonly type: 'written'; readonly offset: number }
  | { readonly type: 'advance' | 'report'; readonly version: number }
  | { readonly type: 'lease'; readonly secondaries: readonly NodeId[] };

/** Knows that `s1` is the primary, and retries an append that fails. */
export class Client extends Node<Message, Append, Appended> {
  override onRequest(request: Append) {
    this.send('s1', request);
  }
  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'failed') this.send('s1', { type: 'append', record: message.record });
    if (message.type === 'appended') this.output(message);
  }
}

export class Chunkserver extends Node<Message, never, never> {
  private secondaries: readonly NodeId[] = [];
  /** Offset → an append that is still waiting for replies from secondaries. */
  private readonly open = new Map<number, { client: NodeId; record: string; missing: number }>();

  /** `_` is a hole in the chunk. */
  get status() {
    return { version: Number(this.storage.get('version') ?? 1), chunk: String(this.storage.get('chunk') ?? '') };
  }

  override onStart() {
    this.send('master', { type: 'report', version: this.status.version });
  }

  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'lease') this.secondaries = message.secondaries;
    if (message.type === 'append') this.append(from, message.record);
    if (message.type === 'written') this.count(message.offset);
    if (message.type === 'write') {
      this.write(message.record, message.offset);
      this.send(from, { type: 'written', offset: message.offset });
    }
    if (message.type === 'advance') {
      this.storage.set('version', message.version);
      this.send(from, { type: 'report', version: message.version });
    }
  }

  override onTimer(name: string) {
    const append = this.open.get(Number(name));
    this.open.delete(Number(name));
    if (append) this.send(append.client, { type: 'failed', record: append.record });
  }

  private append(client: NodeId, record: string) {
    const offset = this.status.chunk.length;
    this.write(record, offset);
    this.open.set(offset, { client, record, missing: this.secondaries.length });
    for (const it of this.secondaries) this.send(it, { type: 'write', record, offset });
    this.setTimer(String(offset), 20);
  }

  private count(offset: number) {
    const append = this.open.get(offset);
    if (append === undefined || --append.missing > 0) return;
    this.cancelTimer(String(offset));
    this.send(append.client, { type: 'appended', record: append.record, offset });
  }

  private write(record: string, offset: number) {
    const chunk = this.status.chunk.padEnd(offset, '_');
    this.storage.set('chunk', chunk.slice(0, offset) + record + chunk.slice(offset + 1));
  }
}

/** `grant` raises the version and leases to the first replica that adopts it. `locate` lists the current replicas. */
export class Master extends Node<Message, { type: 'grant' | 'locate' }, { type: 'replicas'; at: NodeId[] }> {
  status: { version: number; current: NodeId[]; stale: NodeId[] } = { version: 1, current: [], stale: [] };

  override onRequest({ type }: { type: 'grant' | 'locate' }) {
    if (type === 'locate') return this.output({ type: 'replicas', at: this.status.current.toSorted() });
    const version = ++this.status.version;
    for (const it of this.status.current.splice(0)) this.send(it, { type: 'advance', version });
    this.setTimer('grant', 10);
  }

  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'report') this.status[message.version < this.status.version ? 'stale' : 'current'].push(from);
  }

  override onTimer() {
    const [primary, ...secondaries] = this.status.current.toSorted();
    if (primary !== undefined) this.send(primary, { type: 'lease', secondaries });
  }
}
