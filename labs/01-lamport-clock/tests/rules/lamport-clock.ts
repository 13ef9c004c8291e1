/** Part A: the rules for the outputs and messages of logical clocks. */
import { type NodeId, type PropertyTest, typed, Violation } from '#course';
import type { Stamped } from '../../messages.ts';
import { type Accounts, accounts, describe, type NamedEvent } from './events.ts';
import type { ClockTypes } from './protocols.ts';

const { property } = typed<ClockTypes>();

export const oneOutputPerEvent = property<Accounts>({
  id: 'one-output-per-event',
  rule:
    'Every local, send and receive event is output once, in the handler where it happens, and a message carries ' +
    'the stamp of the event that sent it. The status shows the clock.',
  source: 'Lamport 1978, the partial ordering; IR2(a)',
  cause:
    'Receiving a message is an event too. Does onMessage count it and output it? ' +
    'Is the message stamped after the clock has advanced, with the same value that is output?',
  lecture: 'happened-before',
  kind: 'always',
  goal: 'local, send and receive events all occur',
  exercised: ({ closed }) => closed.local > 0 && closed.send > 0 && closed.receive > 0,
  ...accounts,
});

interface Latest extends NamedEvent {
  readonly time: number;
}

interface ClockState {
  /** By process: the event with the largest stamp among those that happened before its next one. */
  readonly past: { [node: NodeId]: Latest };
  /** By send event (its process and id): the same, including the event itself. */
  readonly sendings: { [sending: string]: Latest };
  /** Some message was ahead of the receiver's clock, and its receive event has a correct stamp. */
  pulled: boolean;
}

/** It is enough to compare each stamp with the largest one among the events that happened before. */
export const clockCondition = property<ClockState>({
  id: 'clock-condition',
  rule: 'If a happened before b, then C(a) < C(b).',
  source: 'Lamport 1978, Clock Condition: C1 and C2 by IR1 and IR2',
  cause:
    'On receiving a message, the clock must exceed both its own last value and the message’s stamp. ' +
    'Take the larger of the two and add one, even when they are equal.',
  lecture: 'the-clock-condition',
  kind: 'always',
  goal: 'a message arrives at a process whose clock is not ahead of it',
  exercised: ({ pulled }) => pulled,
  initial: () => ({ past: {}, sendings: {}, pulled: false }),
  on: {
    deliver(state, { node, from, message }) {
      const sending = state.sendings[sendingOf(from, message)];
      if (sending !== undefined && sending.time >= (state.past[node]?.time ?? 0)) state.past[node] = sending;
      return state;
    },
    send(state, { node, message }) {
      const latest = state.past[node];
      if (latest !== undefined) state.sendings[sendingOf(node, message)] ??= latest;
      return state;
    },
    output(state, { node, value, ref }) {
      const { kind, id, stamp } = value;
      const before = state.past[node];
      const event = { time: stamp, node, kind, id, ref };
      if (before !== undefined && stamp <= before.time) {
        const because = `${describe(before)}, stamped ${before.time}, happened before ${describe(event)}, stamped ${stamp}.`;
        return new Violation(because, before.ref, ref);
      }
      if (before !== undefined && before.node !== node) state.pulled = true;
      state.past[node] = event;
      // A send event may be output before or after its message is sent. Either way, the message follows the event.
      if (kind === 'send') state.sendings[sendingOf(node, value)] = event;
      return state;
    },
  },
});

/** The message and the output both carry the id of the request. */
const sendingOf = (node: NodeId, { id }: { readonly id: string }): string => `${node} ${id}`;

/** a ⇒ b */
export const before = (a: Stamped, b: Stamped, nodes: readonly NodeId[]): boolean =>
  a.time !== b.time ? a.time < b.time : nodes.indexOf(a.process) < nodes.indexOf(b.process);

/** A property test without its id, title and cases. */
export type PropertyTestOf = Pick<PropertyTest, 'part' | 'ownRule' | 'call' | 'check'>;

/** before(a, b, nodes) */
export const totalOrder: PropertyTestOf = {
  part: 'A',
  ownRule: {
    id: 'total-order',
    rule: 'a ⇒ b is a total order: by time, with ties broken by the order of the processes in `nodes`.',
    source: 'Lamport 1978, the total ordering ⇒',
    cause:
      'Every process must break ties in the same way, and no event comes before itself. ' +
      'Order processes by their position in `nodes`, because as strings "n10" < "n2".',
    lecture: 'total-order',
  },
  call: { file: 'lamport-clock.ts', export: 'before' },
  check(args, answer) {
    const [a, b, nodes] = args as unknown as [Stamped, Stamped, NodeId[]]; // the shape of the test's cases
    const expected = before(a, b, nodes);
    if (answer === expected) return undefined;
    if (a.time !== b.time)
      return `the times ${a.time} and ${b.time} differ, so they determine the result: ${expected}.`;
    if (a.process === b.process) return 'no event comes before itself: false.';
    return (
      `the times are equal, so the order of nodes breaks the tie, and ${expected ? a.process : b.process} comes ` +
      `first: ${expected}.`
    );
  },
};
