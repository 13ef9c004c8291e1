import { Node, type NodeId } from '#contract';
import type { Message, Options } from './messages.ts';

export class Election extends Node<Message, null, number, Options> {
  private readonly next = this.nodes[(this.nodes.indexOf(this.self) + 1) % this.nodes.length] ?? this.self;

  override onStart(): void {
    this.send(this.next, { type: 'candidate', number: this.options.number });
  }

  override onMessage(_from: NodeId, { type, number }: Message): void {
    const own = this.options.number;
    if (type === 'elected') this.output(number);
    if (number > own) this.send(this.next, { type, number });
    if (number === own && type === 'candidate') this.send(this.next, { type: 'elected', number });
  }
}
