/** One Chubby lock and a file that it guards. The cell is a single node that never fails, and there is no caching. */
import { Node, type NodeId } from '#figure';

export const LEASE_MS = 30;

export type Message =
  | { readonly type: 'acquire' | 'busy' | 'delete' | 'deleted' }
  | { readonly type: 'acquired'; readonly generation: number }
  | { readonly type: 'keepAlive' | 'extended'; readonly sentAt: number }
  | { readonly type: 'write'; readonly value: string; readonly generation: number }
  | { readonly type: 'ok' | 'rejected' };

export class Chubby extends Node<Message, never, never> {
  status: { holder: NodeId | null; generation: number; deleted?: true } = { holder: null, generation: 0 };

  override onMessage(from: NodeId, message: Message) {
    const { holder, deleted } = this.status;
    if (message.type === 'acquire') {
      if (holder !== null || deleted) return this.send(from, { type: 'busy' });
      this.status.holder = from;
      this.send(from, { type: 'acquired', generation: ++this.status.generation });
      this.setTimer('session', LEASE_MS);
    }
    if (from !== holder) return;
    if (message.type === 'keepAlive') {
      this.send(from, { type: 'extended', sentAt: message.sentAt });
      this.setTimer('session', LEASE_MS);
    }
    if (message.type === 'delete') {
      this.status.deleted = true;
      this.cancelTimer('session');
      this.send(from, { type: 'deleted' });
    }
  }

  override onTimer() {
    this.status.holder = null;
  }
}

/** Takes the lock, and then writes one value. It finishes before its lease needs extending. */
export class Writer extends Node<Message, { type: 'put'; value: string }, never> {
  private value = '';

  override onRequest({ value }: { value: string }) {
    this.value = value;
    this.send('chubby', { type: 'acquire' });
  }
  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'acquired')
      this.send('store', { type: 'write', value: this.value, generation: message.generation });
  }
}

/** Trusts its clients to hold the lock. */
export class TrustingStore extends Node<Message, never, never> {
  status = { value: '' };

  override onMessage(from: NodeId, message: Message) {
    if (message.type !== 'write') return;
    this.status.value = message.value;
    this.send(from, { type: 'ok' });
  }
}

/** Rejects a sequencer that is older than the newest one it has seen. */
export class CheckingStore extends Node<Message, never, never> {
  status = { value: '', newest: 0 };

  override onMessage(from: NodeId, message: Message) {
    if (message.type !== 'write') return;
    if (message.generation < this.status.newest) return this.send(from, { type: 'rejected' });
    this.status = { value: message.value, newest: message.generation };
    this.send(from, { type: 'ok' });
  }
}
