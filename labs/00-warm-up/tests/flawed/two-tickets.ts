/** Just enough of a server for the challenge. It needs a list of all questions, which the lab does not provide. */
import { Node, type NodeId } from '#contract';
import type { Answer, Message, ServerStatus } from '../../messages.ts';
import { Asker, type Options } from './asker.ts';

export class Client extends Asker {
  onAnswer(answer: Answer) {
    if (this.status.waiting > 0) this.report(answer);
  }
}

type Tickets = { [id: string]: number };

export class Server extends Node<Message, never, never, Options> {
  private readonly questions = [...this.options.questions];
  private count = 0;
  private tickets: Tickets = {};

  // excerpt:start
  override onStart() {
    const saved = this.load();
    this.count = saved.count;
    this.tickets = saved.tickets;
  }
  ticketFor(id: string) {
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
    if (this.questions.includes(id)) this.send(from, { type: 'answer', id, ticket: this.ticketFor(id) });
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
