/** Just enough of a server for the challenge. It has room for the questions q1 and q2, and ignores all others. */
import { Node, type NodeId } from '#contract';
import type { Answer, Message, ServerStatus } from '../../messages.ts';
import { Asker } from './asker.ts';

export class Client extends Asker {
  onAnswer(answer: Answer) {
    if (this.status.waiting > 0) this.report(answer);
  }
}

type Id = 'q1' | 'q2';
type Tickets = { [id in Id]?: number };

export class Server extends Node<Message, never, never> {
  private count = 0;
  private tickets: Tickets = {};

  // excerpt:start
  override onStart() {
    const saved = this.load();
    this.count = saved.count;
    this.tickets = saved.tickets;
  }
  ticketFor(id: Id) {
    const tickets = this.tickets;
    tickets[id] ??= ++this.count;
    const count = this.count;
    // flaw:start
    this.save({ count });
    // flaw:end
    return tickets[id];
  }
  // excerpt:end

  override onMessage(from: NodeId, { id }: Message) {
    if (id === 'q1' || id === 'q2') this.send(from, { type: 'answer', id, ticket: this.ticketFor(id) });
  }

  private load() {
    return { count: this.storage.get<number>('count') ?? 0, tickets: { ...this.storage.get<Tickets>('tickets') } };
  }

  private save(saved: { count?: number; tickets?: Tickets }) {
    for (const [key, value] of Object.entries(saved)) this.storage.set(key, value);
  }

  get status(): ServerStatus {
    return { tickets: this.count };
  }
}
