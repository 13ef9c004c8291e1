/** Timestamps from clocks with a known error bound. The client `c` writes at `s1`, and afterwards at `s2`. */
import { property, type Ref, Violation } from '#course';
import { Node, type NodeId } from '#figure';

type Message = { readonly type: 'write' } | { readonly type: 'done'; readonly stamp: number };

const CLOCK_ERROR_MS = 5;

export class Writer extends Node<Message, { type: 'begin' }, never> {
  override onRequest() {
    this.send('s1', { type: 'write' });
  }
  override onMessage(from: NodeId) {
    if (from === 's1') this.send('s2', { type: 'write' });
  }
}

/** Handles one write at a time. */
export class WaitingServer extends Node<Message, never, never> {
  status = { clock: 0, stamp: 0 };

  override onMessage() {
    this.status.stamp = this.now() + CLOCK_ERROR_MS;
    this.maybeReply();
  }
  override onTimer() {
    this.maybeReply();
  }
  protected mayReply(): boolean {
    return this.now() - CLOCK_ERROR_MS > this.status.stamp;
  }
  private maybeReply() {
    this.status.clock = this.now();
    if (this.mayReply()) this.send('c', { type: 'done', stamp: this.status.stamp });
    else this.setTimer('wait', 2 * CLOCK_ERROR_MS + 1);
  }
}

/** Incorrect: it replies while its timestamp may still be in the future. */
export class HastyServer extends WaitingServer {
  protected override mayReply(): boolean {
    return true;
  }
}

/** The client's writes never overlap, so their timestamps must rise in the order of the replies. */
export const realTimeOrder = property<{ readonly stamp: number; readonly ref: Ref }[]>({
  kind: 'always',
  id: 'real-time-order',
  rule: 'A write that starts after another has returned gets a larger timestamp.',
  class: 'safety',
  source: 'Spanner, §4.1.2',
  cause: 'A server replied before its timestamp had passed.',
  goal: 'two writes return',
  exercised: (writes) => writes.length > 1,
  initial: () => [],
  on: {
    deliver(writes, { message, ref }) {
      const reply = message as Message; // the nodes send nothing else
      if (reply.type !== 'done') return writes;
      const previous = writes.at(-1);
      if (previous && previous.stamp >= reply.stamp)
        return new Violation({ facts: [previous.ref, ref] }, `Timestamp ${reply.stamp} follows ${previous.stamp}.`);
      return [...writes, { stamp: reply.stamp, ref }];
    },
  },
});
