/** An attempt at the two generals' problem: a proposal, an acknowledgement, and a confirmation. */
import { property, type Ref, Violation } from '#course';
import { Node, type NodeId } from '#figure';

type Message = { readonly type: 'propose' | 'ack' | 'confirm' };
type Decision = { readonly type: 'decide'; readonly value: 'attack' | 'stay' };

/** Attacks at dawn if it knows that one of its own messages has arrived. */
export class General extends Node<Message, { type: 'plan' }, Decision> {
  status = { ready: false };

  override onStart() {
    this.setTimer('dawn', 30);
  }
  override onRequest() {
    this.broadcast({ type: 'propose' });
  }
  override onMessage(from: NodeId, { type }: Message) {
    if (type === 'propose') return this.send(from, { type: 'ack' });
    this.status.ready = true;
    if (type === 'ack') this.send(from, { type: 'confirm' });
  }
  override onTimer() {
    this.output({ type: 'decide', value: this.status.ready ? 'attack' : 'stay' });
  }
}

export const agreement = property<{ readonly value: Decision['value']; readonly ref: Ref }[]>({
  kind: 'always',
  id: 'agreement',
  rule: 'No two nodes decide differently.',
  class: 'safety',
  source: 'Gray 1978',
  cause: 'The last message was lost.',
  goal: 'a node decides',
  exercised: (decisions) => decisions.length > 0,
  initial: () => [],
  on: {
    output(decisions, { value: output, ref }) {
      const { value } = output as Decision; // there is no other output
      const other = decisions.find((it) => it.value !== value);
      if (other) return new Violation({ facts: [other.ref, ref] }, `The decisions are ${other.value} and ${value}.`);
      return [...decisions, { value, ref }];
    },
  },
});
