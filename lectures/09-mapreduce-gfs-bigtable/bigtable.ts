/** A one-cell tablet moves from `t1` to `t2`. Not modelled: SSTables, and the locks of the master and of `t2`. */
import { Node, type NodeId } from '#figure';
import { LEASE_MS, type Message as LockMessage } from './chubby.ts';

type Request = { readonly type: 'put'; readonly value: string } | { readonly type: 'get' };
type Output = { readonly type: 'ok'; readonly value: string } | { readonly type: 'refused' };
type Message =
  | LockMessage
  | { readonly type: 'load' | 'readLog' }
  | { readonly type: 'append' | 'appended'; readonly value: string }
  | { readonly type: 'log'; readonly values: readonly string[] };

export class TabletServer extends Node<Message, Request, Output> {
  status = { serving: false, memtable: '' };

  override onStart() {
    if (this.self === 't1') this.send('chubby', { type: 'acquire' });
  }

  override onRequest(request: Request) {
    if (!this.status.serving) this.output({ type: 'refused' });
    else if (request.type === 'get') this.output({ type: 'ok', value: this.status.memtable });
    else this.send('gfs', { type: 'append', value: request.value });
  }

  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'acquired') this.onTimer('keepAlive');
    if (message.type === 'load') this.send('gfs', { type: 'readLog' });
    if (message.type === 'log') this.status = { serving: true, memtable: message.values.at(-1) ?? '' };
    if (message.type === 'appended') {
      this.status.memtable = message.value;
      this.output({ type: 'ok', value: message.value });
    }
    if (message.type === 'extended') {
      this.status.serving = true;
      this.setTimer('lease', Math.max(0, message.sentAt + LEASE_MS - this.now()));
    }
  }

  override onTimer(name: string) {
    if (name === 'lease') this.status.serving = false;
    else {
      this.send('chubby', { type: 'keepAlive', sentAt: this.now() });
      this.setTimer('keepAlive', 15);
    }
  }
}

/** The `suspect` request represents the polls that `t1` has not answered. */
export class Master extends Node<Message, { type: 'suspect' }, never> {
  override onRequest() {
    this.onTimer();
  }
  override onTimer() {
    this.send('chubby', { type: 'acquire' });
  }
  override onMessage(_from: NodeId, { type }: Message) {
    if (type === 'busy') this.setTimer('retry', 20);
    if (type === 'acquired') this.send('chubby', { type: 'delete' });
    if (type === 'deleted') this.send('t2', { type: 'load' });
  }
}

/** The commit log, in a file system that never fails. */
export class CommitLog extends Node<Message, never, never> {
  status: { log: string[] } = { log: [] };

  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'readLog') this.send(from, { type: 'log', values: this.status.log });
    if (message.type !== 'append') return;
    this.status.log.push(message.value);
    this.send(from, { type: 'appended', value: message.value });
  }
}
