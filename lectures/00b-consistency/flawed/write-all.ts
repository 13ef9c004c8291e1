/** A store for the one variable x, which starts at 0. No node crashes. */
import { Node, type NodeId } from '#contract';
import type { Done, Message, Request } from '../registers.ts';

/** Forwards its write to the server `s`, and waits for the reply. */
export class Client extends Node<Message, Request, Done> {
  status = {};

  override onRequest(request: Request) {
    this.send('s', request);
  }
  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'done') this.output(message);
  }
}

/** Replies to a write of the client `c` once the replicas `a` and `b` have both applied it. */
export class Server extends Node<Message, never, never> {
  status: { waitingFor: NodeId[] } = { waitingFor: [] };
  private x = 0;

  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'read') return this.send(from, { ...message, type: 'done', value: this.x });
    if (message.type === 'write') {
      this.x = message.value;
      this.status.waitingFor = ['a', 'b'];
      for (const replica of this.status.waitingFor) this.send(replica, { ...message, type: 'update' });
      return;
    }
    this.status.waitingFor = this.status.waitingFor.filter((replica) => replica !== from);
    if (this.status.waitingFor.length === 0) this.send('c', message);
  }
}

/** Serves only reads, and acknowledges each update. */
export class Replica extends Node<Message, Request, Done> {
  private x = 0;

  // excerpt:start
  onRead(read: Request) {
    // flaw:start
    this.answer(read, this.x);
    // flaw:end
  }
  onUpdate(value: number) {
    this.x = value;
  }
  // s has a copy too, and answers reads.
  askServer(read: Request) {
    this.send('s', read);
  }
  // excerpt:end

  override onRequest(request: Request) {
    this.onRead(request);
  }
  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'done') this.output(message);
    if (message.type !== 'update') return;
    this.onUpdate(message.value);
    this.send(from, { ...message, type: 'done' });
  }
  private answer({ id, key }: Request, value: number) {
    this.output({ type: 'done', id, key, value });
  }
  get status() {
    return { x: this.x };
  }
}
