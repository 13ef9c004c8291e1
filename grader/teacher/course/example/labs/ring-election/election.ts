import { Node, type NodeId, todo } from '#contract';
import type { Message, Options } from './messages.ts';

export class Election extends Node<Message, null, number, Options> {
  override onStart(): void {
    todo('Send your number to the next node, as a candidate.');
  }

  override onMessage(_from: NodeId, _message: Message): void {
    todo('Forward any number that can still win. Report the winner with this.output(number).');
  }
}
