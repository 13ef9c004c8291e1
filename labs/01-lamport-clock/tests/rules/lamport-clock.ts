/** Part A: the rules for the outputs and messages of logical clocks. */
import {
  causeOf,
  type NodeId,
  type PropertyTest,
  type Ref,
  type Subject,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Stamped } from '../../messages.ts';
import { smallStamp } from '../causes/stamps.ts';
import type { ClockTypes } from '../protocol.ts';
import { describe, type NamedEvent } from './events.ts';

const { property } = typed<ClockTypes>();

interface Latest extends NamedEvent {
  readonly time: number;
  /** The message that brought the news of this event, if its stamp was less than `time`. */
  readonly carrier?: { readonly stamp: number; readonly ref: Ref };
}

interface ClockState {
  /** By process: the event with the largest stamp among those that happened before its next one. */
  readonly past: { [node: NodeId]: Latest };
  /** By send event (its process and id): the same, including the event itself. */
  readonly sendings: { [sending: string]: Latest };
  /** Some message was ahead of the receiver's clock, and its receive event has a correct stamp. */
  pulled: boolean;
}

const stampedTooLow = violationKind(
  ({ before, event }: { before: Latest; event: Latest }) =>
    `${describe(before)}, stamped ${before.time}, happened before ${describe(event)}, stamped ${event.time}.`,
);

/** It is enough to compare each stamp with the largest one among the events that happened before. */
export const clockCondition = property<ClockState>({
  id: 'clock-condition',
  class: 'safety',
  isGuarantee: true,
  rule: 'If a happened before b, then C(a) < C(b).',
  source: 'Lamport 1978, Clock Condition: C1 and C2 by IR1 and IR2',
  cause: [smallStamp],
  lecture: 'the-clock-condition',
  kind: 'always',
  goal: 'a message arrives at a process whose clock is not ahead of it',
  exercised: ({ pulled }) => pulled,
  initial: () => ({ past: {}, sendings: {}, pulled: false }),
  on: {
    deliver(state, { node, from, message, sent }) {
      const sending = state.sendings[sendingOf(from, message)];
      if (sending === undefined || sending.time < (state.past[node]?.time ?? 0)) return state;
      const { stamp } = message;
      state.past[node] = stamp < sending.time ? { ...sending, carrier: { stamp, ref: sent } } : sending;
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
        // A receiver that advances past the message's stamp is not to blame.
        const { carrier } = before;
        const subject: Subject =
          carrier !== undefined && stamp > carrier.stamp
            ? { kind: 'send', in: carrier.ref, path: ['stamp'], expected: { atLeast: before.time } }
            : { kind: 'output', path: ['stamp'], expected: { above: before.time } };
        return new Violation({ facts: [before.ref, ref], subject }, stampedTooLow({ before, event }));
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

/** A property test without its id, title and cases. */
export type PropertyTestOf = Pick<PropertyTest, 'part' | 'ownRule' | 'call' | 'check'>;

const call = { file: 'lamport-clock.ts', export: 'before' };
/** The tests' cases have this shape. */
const argumentsOf = (args: unknown) => args as [a: Stamped, b: Stamped, nodes: NodeId[]];

/** For any two events with different times. */
export const totalOrder: PropertyTestOf = {
  part: 'A',
  call,
  ownRule: {
    id: 'total-order',
    class: 'safety',
    isGuarantee: true,
    rule: 'a ⇒ b orders events by their times.',
    source: 'Lamport 1978, the total ordering ⇒',
    cause: 'The processes matter only if the times are equal. If you compare times as strings, "10" < "9".',
    lecture: 'total-order',
  },
  check(args, answer) {
    const [a, b] = argumentsOf(args);
    const isFirst = a.time < b.time;
    if (answer === isFirst) return undefined;
    return `the times ${a.time} and ${b.time} differ, so they determine the result. It must return ${isFirst}.`;
  },
};

const precedesItself = violationKind((_: Stamped) => 'no event comes before itself. It must return false.');

/** For ties. Any order that all processes share would be safe, and part B shows whether they share one. */
export const tiesByNodes: PropertyTestOf = {
  part: 'A',
  call,
  ownRule: {
    id: 'ties-by-nodes',
    class: 'convention',
    rule:
      'If two events have equal times, a ⇒ b follows the order of their processes in `nodes`. ' +
      'No event comes before itself.',
    source: 'Lamport 1978, the total ordering ⇒; handout, the model',
    cause: [
      causeOf(precedesItself, 'Check whether a comparison uses <= where it needs <.'),
      'Every process must break ties in the same way, by position in `nodes`. ' +
        'If you compare ids as strings, "n10" < "n2".',
    ],
    lecture: 'total-order',
  },
  check(args, answer) {
    const [a, b, nodes] = argumentsOf(args);
    const isFirst = nodes.indexOf(a.process) < nodes.indexOf(b.process);
    if (answer === isFirst) return undefined;
    if (a.process === b.process) return precedesItself(a);
    const first = isFirst ? a.process : b.process;
    const why = `the times are equal, so the order of nodes breaks the tie, and ${first} comes first`;
    return `${why}. It must return ${isFirst}.`;
  },
};
