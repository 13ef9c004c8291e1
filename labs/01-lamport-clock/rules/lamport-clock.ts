/** Part A: the rules for the outputs and messages of logical clocks. */
import { type Law, type NodeId, typed, Violation } from '#course';
import type { Stamped } from '../messages.ts';
import { type Accounts, accounts, describe, type NamedEvent } from './events.ts';
import type { ClockTypes } from './protocols.ts';

const { property } = typed<ClockTypes>();

export const oneOutputPerEvent = property<Accounts>({
  id: 'one-output-per-event',
  rule: 'Each local event, sending and receipt is output once, where it happens, and a message carries the stamp of the event that sent it. The status shows the clock.',
  source: 'Lamport 1978, the partial ordering; IR2(a)',
  cause:
    'The receipt of a message is an event too: does onMessage count it and output it? Is the message stamped after the clock has advanced, with the very value that is output?',
  lecture: 'happened-before',
  kind: 'always',
  goal: 'local events, sendings and receipts all take place',
  exercised: ({ closed }) => closed.local > 0 && closed.send > 0 && closed.receive > 0,
  ...accounts,
});

interface Latest extends NamedEvent {
  readonly time: number;
}

interface ClockState {
  /** By process: the event with the largest stamp among those that happened before its next one. */
  readonly past: { [node: NodeId]: Latest };
  /** By sending (its process and id): the same, itself included. */
  readonly sendings: { [sending: string]: Latest };
  /** Some message was ahead of the receiver's clock, and its receipt has a right stamp. */
  pulled: boolean;
}

/** It is enough to compare each stamp with the largest one among the events that happened before. */
export const clockCondition = property<ClockState>({
  id: 'clock-condition',
  rule: 'If a happened before b, then C(a) < C(b).',
  source: 'Lamport 1978, Clock Condition: C1 and C2 by IR1 and IR2',
  cause:
    'On receipt the clock must pass both its own last value and the stamp of the message: the larger of the two, plus one, also when they are equal.',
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
      // A sending may be output before its message leaves or after it: either way the message comes after the sending.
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

/** What a law has besides its cases. */
export type LawOf = Pick<Law, 'part' | 'ownRule' | 'call' | 'check'>;

/** before(a, b, nodes) */
export const totalOrder: LawOf = {
  part: 'A',
  ownRule: {
    id: 'total-order',
    rule: 'a ⇒ b by time, and for equal times by the order of the processes in `nodes`: a total order.',
    source: 'Lamport 1978, the total ordering ⇒',
    cause:
      'Every process must decide equal times, all in the same way, and no event comes before itself. Processes are ordered by their place in `nodes`: as strings, "n10" < "n2".',
    lecture: 'total-order',
  },
  call: { file: 'lamport-clock.ts', export: 'before' },
  check(args, answer) {
    const [a, b, nodes] = args as unknown as [Stamped, Stamped, NodeId[]]; // as the law's cases are made
    const right = before(a, b, nodes);
    if (answer === right) return undefined;
    if (a.time !== b.time) return `the times ${a.time} and ${b.time} differ, so they decide: ${right}.`;
    if (a.process === b.process) return 'no event comes before itself: false.';
    return `the times are equal, so the order of nodes decides, in which ${right ? a.process : b.process} comes first: ${right}.`;
  },
};
