/** Small stores for the variables x and y, and the rules that check their histories. No node crashes. */
import { keyValue, linearizable, sequentiallyConsistent } from '#course';
import { type Json, Node, type NodeId } from '#figure';

type Write = { readonly type: 'write'; readonly key: string; readonly value: number };
type Read = { readonly type: 'read'; readonly key: string };
/** `id` identifies the operation within a history. */
export type Request = (Write | Read) & { readonly id: string };
export type Done = { readonly type: 'done'; readonly id: string; readonly key: string; readonly value: number };
type Update = { readonly type: 'update'; readonly id: string; readonly key: string; readonly value: number };
export type Message = Request | Done | Update;

/** A copy of the variables, which start at 0. */
abstract class Copy extends Node<Message, Request, Done> {
  status: { [key: string]: number } = { x: 0, y: 0 };

  protected done({ id, key }: Message): Done {
    return { type: 'done', id, key, value: this.status[key] ?? 0 };
  }
}

/** Holds the only copy, and executes operations in arrival order. */
export class Server extends Copy {
  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'write') this.status[message.key] = message.value;
    this.send(from, this.done(message));
  }
}

/** Forwards every operation to the server `s` and waits for the reply. It never retries. */
export class Caller extends Node<Message, Request, Done> {
  override onRequest(request: Request) {
    this.send('s', request);
  }
  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'done') this.output(message);
  }
}

/** Orders all writes and broadcasts them to the replicas. The links must be FIFO. */
export class Orderer extends Node<Message, never, never> {
  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'write') this.broadcast({ ...message, type: 'update' });
  }
}

/** Reads its own copy. A write returns once it has come back from the orderer `s`. */
export class OrderedReplica extends Copy {
  private writing = '';

  override onRequest(request: Request) {
    if (request.type === 'read') return this.output(this.done(request));
    this.writing = request.id;
    this.send('s', request);
  }
  override onMessage(_from: NodeId, message: Message) {
    if (message.type !== 'update') return;
    this.status[message.key] = message.value;
    if (message.id === this.writing) this.output(this.done(message));
  }
}

/** Reads and writes its own copy immediately, then notifies the others. It does not resolve conflicts. */
export class LocalReplica extends Copy {
  override onRequest(request: Request) {
    if (request.type === 'write') {
      this.status[request.key] = request.value;
      this.broadcast({ ...request, type: 'update' });
    }
    this.output(this.done(request));
  }
  override onMessage(_from: NodeId, message: Message) {
    if (message.type === 'update') this.status[message.key] = message.value;
  }
}

// The nodes above receive only `Request`s and output only `Done`s, so the casts are safe.
const history = {
  class: 'safety' as const,
  source: '',
  cause: '',
  lecture: 'consistency-models',
  model: keyValue(0),
  invoke: ({ node, request }: { readonly node: NodeId; readonly request: Json }) => {
    const it = request as Request;
    const input =
      it.type === 'write' ? { kind: it.type, key: it.key, value: it.value } : { kind: it.type, key: it.key };
    return { client: node, id: it.id, input };
  },
  answer: ({ node, value }: { readonly node: NodeId; readonly value: Json }) => {
    const it = value as Done;
    return { client: node, id: it.id, output: it.value };
  },
};

export const isLinearizable = linearizable({ ...history, id: 'linearizable', rule: 'The history is linearizable.' });
export const isSequential = sequentiallyConsistent({
  ...history,
  id: 'sequential',
  rule: 'The history is sequentially consistent.',
});
