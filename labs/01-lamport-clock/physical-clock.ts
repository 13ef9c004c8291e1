import { Node, type NodeId, todo } from '#contract';
import type { PhysicalMessage, PhysicalOptions, PhysicalOutput, PhysicalRequest, PhysicalStatus } from './messages.ts';

/** Part D ★. A clock C that runs at the rate of the local clock, `this.now()`, and is set forward by messages. */
export class PhysicalClock extends Node<PhysicalMessage, PhysicalRequest, PhysicalOutput, PhysicalOptions> {
  // `now()` is read-only, so what must a process remember to set C forward? Use only fields of the class.

  override onStart(): void {
    todo('D1: IR2′(a). Send the value of C to every process in this.options.neighbours, and set a timer to repeat it.');
  }

  override onTimer(_name: string): void {
    todo('D1: the next round. If your clock is the slowest allowed, how many local ms pass in τ of real time?');
  }

  override onRequest(_request: PhysicalRequest): void {
    todo('D2: output the current value of C.');
  }

  override onMessage(_from: NodeId, _message: PhysicalMessage): void {
    todo(
      'D3: IR2′(b). The message left when its sender’s C was message.time, and took at least this.options.mu[from].',
    );
  }

  get status(): PhysicalStatus {
    return todo('D1: report the current value of C.');
  }
}
