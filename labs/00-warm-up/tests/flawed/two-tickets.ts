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
    this.count = this.load('count', 0);
    this.tickets = this.load('tickets', {});
  }
  ticketFor(id: string) {
    if (!(id in this.tickets)) {
      this.count += 1;
      this.tickets[id] = this.count;
    }
    // flaw:start
    this.save('count', this.count);
    // flaw:end
    return this.tickets[id] ?? 0;
  }
  // excerpt:end

  override onMessage(from: NodeId, { id }: Message) {
    if (this.questions.includes(id)) this.send(from, { type: 'answer', id, ticket: this.ticketFor(id) });
  }

  private load<T extends number | Tickets>(key: string, otherwise: T): T {
    const saved = this.storage.get<T>(key) ?? otherwise;
    return typeof saved === 'number' ? saved : Object.assign({}, saved); // a copy that can be changed
  }

  private save(key: string, value: number | Tickets) {
    this.storage.set(key, value);
  }

  get status(): ServerStatus {
    return { tickets: this.count };
  }
}
