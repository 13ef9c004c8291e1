/** Just enough of a client for the challenges. It needs a list of all questions, which only they provide. */
import { Node } from '#contract';
import type { Answer, Answered, ClientStatus, Message, Request } from '../../messages.ts';

export type Options = { readonly questions: readonly string[] };

export abstract class Asker extends Node<Message, Request, Answered, Options> {
  private readonly questions = [...this.options.questions];
  status: ClientStatus = { waiting: 0 };

  override onRequest({ id }: Request) {
    this.status = { waiting: 1 };
    if (this.questions.includes(id)) this.onTimer(id);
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
