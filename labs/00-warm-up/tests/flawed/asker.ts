/** Just enough of a client for the challenges. It knows only the questions q1 and q2, and only the server s. */
import { Node } from '#contract';
import type { Answer, Answered, ClientStatus, Message, Request } from '../../messages.ts';

export abstract class Asker extends Node<Message, Request, Answered> {
  status: ClientStatus = { waiting: 0 };

  override onRequest({ id }: Request) {
    this.status = { waiting: 1 };
    this.onTimer(id === 'q1' ? 'q1' : 'q2');
  }

  override onTimer(id: string) {
    this.send('s', { type: 'ask', id });
    this.setTimer(id, 100);
  }

  override onMessage(_from: string, message: Message) {
    if (message.type === 'answer') this.onAnswer(message);
  }

  abstract onAnswer(answer: Answer): void;

  protected report({ id, ticket }: Answer) {
    this.status = { waiting: 0 };
    this.cancelTimer(id);
    this.output({ type: 'answered', id, ticket });
  }
}
