import { Node, type NodeId } from '#contract';
import type { Message, ServerStatus } from '../../../messages.ts';

/** Counter and answers in one value, written as a whole: expensive, but right. */
export class Server extends Node<Message, never, never> {
  private book: { next: number; tickets: { [key: string]: number } } = { next: 1, tickets: {} };

  override onStart(): void {
    const book = this.storage.get('book');
    if (book !== undefined) this.book = book as typeof this.book; // written only below
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type !== 'ask') return;
    const { id } = message;
    const key = `question ${id}`; // no object inherits such a key, but every object has a `constructor`
    if (this.book.tickets[key] === undefined) {
      this.book.tickets[key] = this.book.next;
      this.book.next += 1;
      this.storage.set('book', this.book);
    }
    this.send(from, { type: 'answer', id, ticket: this.book.tickets[key] });
  }

  get status(): ServerStatus {
    return { tickets: this.book.next - 1 };
  }
}
