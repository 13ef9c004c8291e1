import { Node, type NodeId } from '#contract';
import type { Answered, ClientOptions, ClientStatus, Message, Request } from '../../../messages.ts';

/** Birrell and Nelson, §3.2: the caller retransmits a call until it is acknowledged, which the result does. */
export class Client extends Node<Message, Request, Answered, ClientOptions> {
  /** The identifiers of the outstanding calls. */
  private calls: string[] = [];

  override onRequest({ id }: Request): void {
    this.calls.push(id);
    this.transmit(id);
  }

  override onTimer(id: string): void {
    if (this.calls.includes(id)) this.transmit(id);
  }

  override onMessage(_from: NodeId, result: Message): void {
    if (result.type !== 'answer' || !this.calls.includes(result.id)) return;
    this.calls = this.calls.filter((id) => id !== result.id);
    this.output({ type: 'answered', id: result.id, ticket: result.ticket });
  }

  private transmit(id: string): void {
    this.send(this.options.server, { type: 'ask', id });
    this.setTimer(id, this.options.resendMs);
  }

  get status(): ClientStatus {
    return { waiting: this.calls.length };
  }
}
