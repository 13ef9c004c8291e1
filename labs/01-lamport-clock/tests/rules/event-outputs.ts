/** Parts A and C: how a process reports its events. */
import {
  causeOf,
  eventOf,
  type Facts,
  type NodeId,
  Overdue,
  type Ref,
  type Subject,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Vector } from '../../messages.ts';
import { missingEvent, statusDiffers } from '../causes/stamps.ts';
import type { LogicalTypes } from '../protocol.ts';
import { describe, type EventName, type NamedEvent, nameOf, receiptOf, requested, type Stamp, show } from './events.ts';

const { property } = typed<LogicalTypes>();

function receiversOf(nodes: readonly NodeId[], { node, request }: Facts<LogicalTypes>['request']): NodeId[] {
  if (request.type === 'broadcast') return nodes.filter((other) => other !== node);
  return request.type === 'send' ? [request.to] : [];
}

/** An output that the event still lacks or, with `to`, a message. */
interface Due extends NamedEvent {
  readonly to?: NodeId;
}

/** Searches from the end, because nearly everything is settled in the handler in which it became due. */
function settle<S extends { readonly due: Due[] }>(state: S, { node, kind, id, to }: Omit<Due, 'ref'>): S {
  const index = state.due.findLastIndex((it) => it.id === id && it.node === node && it.kind === kind && it.to === to);
  if (index >= 0) state.due.splice(index, 1);
  return state;
}

const sendsNothing = violationKind((it: Due) => `${describe(it)} sent nothing to ${it.to}.`);

export const everyEventStamped = property<{ readonly nodes: readonly NodeId[]; readonly due: Due[] }>({
  id: 'every-event-stamped',
  class: 'liveness',
  rule: 'Every local, send and receive event is output with its stamp, and every send event sends its message.',
  source: 'Lamport 1978, the partial ordering',
  cause: [
    causeOf(
      sendsNothing,
      'A send must go to `request.to`, and a broadcast to all others, each with the id of the request.',
    ),
    missingEvent,
  ],
  lecture: 'happened-before',
  kind: 'eventually',
  initial: ({ nodes }) => ({ nodes, due: [] }),
  on: {
    request(state, fact) {
      const event = requested(fact);
      state.due.push(event, ...receiversOf(state.nodes, fact).map((to) => ({ ...event, to })));
      return state;
    },
    deliver(state, fact) {
      if (fact.from !== fact.node) state.due.push(receiptOf(fact));
      return state;
    },
    send: (state, { node, to, message }) => settle(state, { node, kind: 'send', id: message.id, to }),
    output: (state, { node, value }) =>
      value.type === 'event' ? settle(state, { node, kind: value.kind, id: value.id }) : state,
  },
  missing({ due: [first] }) {
    if (first === undefined) return undefined;
    const { node, kind, id, to, ref: since } = first;
    const nodes = [node];
    if (to !== undefined) {
      const absent = { kind: 'send', pattern: { id }, to: [to] } as const;
      return new Overdue({ nodes, must: `send ${showName(id)} to ${to}`, absent, since }, sendsNothing(first));
    }
    const absent = { kind: 'output', pattern: { type: 'event', kind, id } } as const;
    return new Overdue(
      { nodes, must: `output the event ${showName(id)}`, absent, since },
      `${describe(first)} was never output.`,
    );
  },
});

interface Stamped {
  readonly stamp: Stamp;
  readonly ref: Ref;
}

interface OpenEvent extends NamedEvent {
  /** The processes that the event has yet to send a message to. */
  readonly owed: NodeId[];
  /** Its stamp, and the message or output that showed it first. */
  stamped: Stamped | null;
  output: boolean;
}

interface Accounts {
  readonly nodes: readonly NodeId[];
  /** The current event. */
  open: OpenEvent | null;
  /** How many events of each kind have finished. */
  readonly closed: { local: number; send: number; receive: number };
  /** By process: the stamp of its latest event … */
  readonly latest: { [node: NodeId]: Stamped };
  /** … and the clock in its latest status, saved here because an unchanged status produces no new fact. */
  readonly clock: { [node: NodeId]: Stamped };
}

const sendsUnasked = violationKind(
  ({ node, id, to }: { node: NodeId; id: string; to: NodeId }) =>
    `${node} sends ${showName(id)} to ${to} without being asked to: every send is a separate event.`,
);
const reportsOtherEvent = violationKind(({ reported, actual }: { reported: EventName; actual?: EventName }) => {
  const truth = actual
    ? `what happened in this handler was ${describe(actual)}`
    : 'no such event happened in this handler';
  return `The output reports ${describe(reported)}, but ${truth}.`;
});
const reportsTwice = violationKind(
  (event: EventName) => `${describe(event)} is a single event, but it is output a second time.`,
);
const hasTwoStamps = violationKind(
  ({ event, stamps }: { event: EventName; stamps: readonly Stamp[] }) =>
    `${describe(event)} is one event with two stamps: ${stamps.map(show).join(' and ')}.`,
);
const showsOtherClock = violationKind(
  ({ node, clock, stamps }: { node: NodeId; clock: Stamp; stamps: readonly Stamp[] }) =>
    `The status of ${node} shows ${show(clock)} between two events stamped ${stamps.map(show).join(' and ')}.`,
);

export const oneOutputPerEvent = property<Accounts>({
  id: 'one-output-per-event',
  class: 'convention',
  rule:
    'An event is output only once, in the handler where it happens, and a message carries the stamp of the event ' +
    'that sent it. The status shows the clock.',
  source: 'Lamport 1978, IR2(a); handout, the interface',
  cause: [
    causeOf(hasTwoStamps, 'Advance the clock once for the event, before you build its messages and output.'),
    causeOf(showsOtherClock, 'Between two events, the status does not show the value that the stamps come from.', {
      if: statusDiffers,
    }),
    causeOf(reportsOtherEvent, 'The output has the wrong kind or id, or comes from the wrong handler.'),
  ],
  lecture: 'happened-before',
  kind: 'always',
  goal: 'local, send and receive events all occur',
  exercised: ({ closed }) => closed.local > 0 && closed.send > 0 && closed.receive > 0,
  initial: ({ nodes }) => ({ nodes, open: null, closed: { local: 0, send: 0, receive: 0 }, latest: {}, clock: {} }),
  on: {
    request: (state, fact) => begin(state, requested(fact), receiversOf(state.nodes, fact)),
    deliver: (state, fact) => begin(state, receiptOf(fact), []),
    send(state, { node, to, message, ref }) {
      const { id, stamp } = message;
      const event = during(state, ref);
      const index = event?.id === id ? event.owed.indexOf(to) : -1;
      if (event === undefined || index < 0)
        return new Violation({ facts: [event?.ref ?? ref, ref] }, sendsUnasked({ node, id, to }));
      event.owed.splice(index, 1);
      return stamped(state, event, { stamp, ref }, 'send');
    },
    output(state, { node, value: output, ref }) {
      if (output.type !== 'event') return state;
      const event = during(state, ref);
      if (event?.output === false && event.kind === output.kind && event.id === output.id) {
        event.output = true;
        const shown = { stamp: output.stamp, ref };
        return clockBetween(state, event, shown) ?? stamped(state, event, shown, 'output');
      }
      const reported = { node, kind: output.kind, id: output.id };
      if (event === undefined) return new Violation({ facts: [ref] }, reportsOtherEvent({ reported }));
      if (event.output) return new Violation({ facts: [event.ref, ref] }, reportsTwice(nameOf(event)));
      const field = event.kind === output.kind ? 'id' : 'kind';
      return new Violation(
        { facts: [event.ref, ref], subject: { kind: 'output', path: [field], expected: { is: event[field] } } },
        reportsOtherEvent({ reported, actual: nameOf(event) }),
      );
    },
    status(state, { node, after, ref }) {
      state.clock[node] = { stamp: after.time, ref };
      return state;
    },
  },
});

const countsOf = (stamp: Stamp): Vector => (typeof stamp === 'number' ? [stamp] : stamp);
const notAfter = (a: Stamp, b: Stamp): boolean => countsOf(a).every((count, i) => count <= (countsOf(b)[i] ?? 0));

/** Between two events, a process's clock shows the stamp of the first, or has advanced towards that of the second. */
function clockBetween(state: Accounts, event: NamedEvent, next: Stamped): Violation | undefined {
  const last = state.latest[event.node];
  const clock = state.clock[event.node];
  state.latest[event.node] = next;
  if (last === undefined || clock === undefined) return undefined;
  if (notAfter(last.stamp, clock.stamp) && notAfter(clock.stamp, next.stamp)) return undefined;
  // If the status shows the earlier stamp, the later stamp is at fault.
  const subject: Subject =
    String(clock.stamp) === String(last.stamp)
      ? { kind: 'output', path: ['stamp'] }
      : { kind: 'status', in: Math.max(last.ref, clock.ref), path: ['time'], expected: { is: last.stamp } };
  return new Violation(
    { facts: [last.ref, next.ref], subject },
    showsOtherClock({ node: event.node, clock: clock.stamp, stamps: [last.stamp, next.stamp] }),
  );
}

/** The event whose handler the fact belongs to. */
const during = ({ open }: Accounts, ref: Ref): OpenEvent | undefined =>
  open !== null && eventOf(open.ref) === eventOf(ref) ? open : undefined;

function begin(state: Accounts, event: NamedEvent, owed: NodeId[]): Accounts {
  if (state.open?.output) state.closed[state.open.kind]++;
  const { node, kind, id, ref } = event;
  state.open = { node, kind, id, ref, owed, stamped: null, output: false };
  return state;
}

/** One event has one stamp, on the output and on every message. */
function stamped(
  state: Accounts,
  event: OpenEvent,
  { stamp, ref }: Stamped,
  kind: 'send' | 'output',
): Accounts | Violation {
  event.stamped ??= { stamp, ref };
  const first = event.stamped;
  if (String(first.stamp) === String(stamp)) return state;
  return new Violation(
    { facts: [first.ref, ref], subject: { kind, path: ['stamp'], expected: { is: first.stamp } } },
    hasTwoStamps({ event: nameOf(event), stamps: [first.stamp, stamp] }),
  );
}
