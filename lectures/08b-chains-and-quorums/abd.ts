/** The ABD register with several writers, and a version that skips a phase. */
import { Node, type NodeId } from '#figure';
import { type Done, done, type Operation, type Value } from './register.ts';

/** A value with its tag, (counter, writer). */
export type Copy = { counter: number; writer: NodeId; value: Value };

type Message =
  | { type: 'query'; id: string }
  | { type: 'copy'; id: string; copy: Copy }
  | { type: 'store'; id: string; copy: Copy }
  | { type: 'stored'; id: string };

function newerOf(one: Copy, other: Copy): Copy {
  if (one.counter !== other.counter) return one.counter > other.counter ? one : other;
  return one.writer >= other.writer ? one : other;
}

/** It coordinates one operation at a time, and answers its own requests without a message. */
export class AbdServer extends Node<Message, Operation, Done> {
  protected copy: Copy = { counter: 0, writer: '', value: null };
  private phase: { operation: Operation; awaits: 'copy' | 'stored'; copy: Copy; heard: NodeId[] } | null = null;

  get status() {
    const { counter, writer, value } = this.copy;
    return { value, tag: `${counter}${writer}` };
  }

  override onRequest(operation: Operation) {
    this.phase = { operation, awaits: 'copy', copy: this.copy, heard: [this.self] };
    this.broadcast({ type: 'query', id: operation.id });
  }

  override onMessage(from: NodeId, message: Message) {
    const { id } = message;
    if (message.type === 'query') return this.send(from, { type: 'copy', id, copy: this.copy });
    if (message.type === 'store') {
      this.copy = newerOf(this.copy, message.copy);
      return this.send(from, { type: 'stored', id });
    }
    const { phase } = this;
    if (phase === null || phase.operation.id !== id || phase.awaits !== message.type) return;
    if (message.type === 'copy') phase.copy = newerOf(phase.copy, message.copy);
    if (!phase.heard.includes(from)) phase.heard.push(from);
    if (phase.heard.length <= this.nodes.length / 2) return;
    this.phase = null;
    if (message.type === 'copy') this.startSecondPhase(phase.operation, phase.copy);
    else this.output(done(phase.operation, phase.copy.value));
  }

  protected startSecondPhase(operation: Operation, newest: Copy) {
    const copy =
      operation.type === 'read' ? newest : { counter: newest.counter + 1, writer: this.self, value: operation.value };
    this.copy = newerOf(this.copy, copy);
    this.phase = { operation, awaits: 'stored', copy, heard: [this.self] };
    this.broadcast({ type: 'store', id: operation.id, copy });
  }
}

/** Incorrect: a read may return a value that only a minority has. */
export class ReadsInOnePhase extends AbdServer {
  protected override startSecondPhase(operation: Operation, newest: Copy) {
    if (operation.type === 'read') this.output(done(operation, newest.value));
    else super.startSecondPhase(operation, newest);
  }
}
