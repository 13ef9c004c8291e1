import { Node, type NodeId } from '#contract';
import type { Message, Received, ScriptedRequest } from '../messages.ts';

/** An operator or a peer that sends only what the test tells it to. Do not change this file. You do not hand it in. */
export class Scripted extends Node<Message, ScriptedRequest, Received, { readonly period: number }> {
  private readonly replies = new Map<string, Message | undefined>();
  private readonly repeated = new Map<NodeId, Message | undefined>();

  override onRequest(request: ScriptedRequest): void {
    if (request.type === 'send') this.send(request.to, request.message);
    else if (request.type === 'reply') this.replies.set(request.on, request.message);
    else {
      this.repeated.set(request.to, request.message);
      this.onTimer(request.to);
    }
  }

  override onTimer(to: NodeId): void {
    const message = this.repeated.get(to);
    if (message === undefined) return;
    this.send(to, message);
    this.setTimer(to, this.options.period);
  }

  override onMessage(from: NodeId, message: Message): void {
    const { type } = message;
    const reply = this.replies.get(type);
    if (reply !== undefined) this.send(from, reply);
    if (['fullResync', 'isDown', 'askVote', 'askFailover', 'replicaOf'].includes(type))
      this.output({ type: 'received', from, message });
  }

  get status(): null {
    return null;
  }
}
