/**
 * The events of a run, as the judge sees them: each request and each received message is one event. Every message and
 * output has been checked against its schema before a rule sees it.
 */
import { eventOf, type Facts, type NodeId, type Ref, Violation } from '#course';
import type { ClockOutput, Vector } from '../../messages.ts';
import type { LogicalTypes } from './protocols.ts';

interface Context {
  readonly nodes: readonly NodeId[];
}

/** The happened-before relation (→, Lamport 1978): the order within each process, and from each send to its receive. */
export interface Causality extends Context {
  /** By process: how many events at each process happened before its next one. */
  readonly past: { [node: NodeId]: number[] };
  /** By send event: the same counts, including the event itself. */
  readonly sendings: { [event: number]: readonly number[] };
}

export const causality = ({ nodes }: Context): Causality => ({
  nodes,
  past: Object.fromEntries(nodes.map((node) => [node, nodes.map(() => 0)])),
  sendings: {},
});

/** Records another event at the process. Returns how many events of each process happened up to and including it. */
export function happens(state: Causality, { node }: { readonly node: NodeId }): number[] {
  const past = state.past[node] ?? [];
  const place = state.nodes.indexOf(node);
  past[place] = (past[place] ?? 0) + 1;
  return past;
}

export function arrives(state: Causality, fact: Facts['deliver']): void {
  const past = happens(state, fact);
  const sending = state.sendings[eventOf(fact.sent)] ?? [];
  for (const [i, count] of sending.entries()) past[i] = Math.max(past[i] ?? 0, count);
}

export function leaves(state: Causality, { node, ref }: Facts['send']): void {
  state.sendings[eventOf(ref)] ??= [...(state.past[node] ?? [])];
}

/** An event, with the kind and id that the application and the messages use for it. */
export interface NamedEvent {
  readonly node: NodeId;
  readonly kind: ClockOutput['kind'];
  readonly id: string;
  readonly ref: Ref;
}

const words = { local: 'local event', send: 'sending of', receive: 'receipt of' } as const;

/** "p2's receipt of m1". Call this only to report a violation, because a run has hundreds of events. */
export const describe = ({ node, kind, id }: Omit<NamedEvent, 'ref'>): string => `${node}'s ${words[kind]} ${id}`;

type Stamp = number | Vector;

export const show = (stamp: Stamp): string => (typeof stamp === 'number' ? `${stamp}` : `[${stamp.join(', ')}]`);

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

export interface Accounts extends Context {
  /** The current event. If it is still incomplete when the next one starts, that is a violation. */
  open: OpenEvent | null;
  /** How many events of each kind have finished. */
  readonly closed: { local: number; send: number; receive: number };
  /** By process: the stamp of its latest event … */
  readonly latest: { [node: NodeId]: Stamped };
  /** … and the clock in its latest status, saved here because an unchanged status produces no new fact. */
  readonly clock: { [node: NodeId]: Stamp };
}

/**
 * Every event is output once, in the handler where it happens. A send event puts its stamp on one message to each
 * receiver. Parts A and C both use these handlers, so the state may extend `Accounts`.
 */
export const accounts = {
  initial: ({ nodes }: Context): Accounts => ({
    nodes,
    open: null,
    closed: { local: 0, send: 0, receive: 0 },
    latest: {},
    clock: {},
  }),
  on: {
    request<S extends Accounts>(state: S, { node, request, ref }: Facts<LogicalTypes>['request']): S | Violation {
      const asked = request;
      const kind = asked.type === 'local' ? 'local' : 'send';
      const others = asked.type === 'broadcast' ? state.nodes.filter((other) => other !== node) : [];
      return begin(state, { node, kind, id: asked.id, ref }, asked.type === 'send' ? [asked.to] : others);
    },
    deliver<S extends Accounts>(state: S, { node, message, ref }: Facts<LogicalTypes>['deliver']): S | Violation {
      const { id } = message;
      return begin(state, { node, kind: 'receive', id, ref }, []);
    },
    send<S extends Accounts>(state: S, { node, to, message, ref }: Facts<LogicalTypes>['send']): S | Violation {
      const { id, stamp } = message;
      const event = during(state, ref);
      const place = event?.id === id ? event.owed.indexOf(to) : -1;
      if (event === undefined || place < 0) {
        const because = `${node} sends ${id} to ${to} without being asked to: every send is a separate event.`;
        return new Violation(because, event?.ref ?? ref, ref);
      }
      event.owed.splice(place, 1);
      return stamped(state, event, stamp, ref);
    },
    output<S extends Accounts>(state: S, { node, value, ref }: Facts<LogicalTypes>['output']): S | Violation {
      const output = value;
      if (output.type !== 'event') return state;
      const event = during(state, ref);
      if (event?.output === false && event.kind === output.kind && event.id === output.id) {
        event.output = true;
        return clockBetween(state, event, { stamp: output.stamp, ref }) ?? stamped(state, event, output.stamp, ref);
      }
      const said = `The output reports ${describe({ ...output, node })}`;
      if (event === undefined) return new Violation(`${said}, but no such event happened in this handler.`, ref, ref);
      const because = event.output
        ? `${describe(event)} is a single event, but it is output a second time.`
        : `${said}, but what happened in this handler was ${describe(event)}.`;
      return new Violation(because, event.ref, ref);
    },
    status<S extends Accounts>(state: S, { node, after }: Facts<LogicalTypes>['status']): S {
      state.clock[node] = after.time;
      return state;
    },
  },
};

const countsOf = (stamp: Stamp): Vector => (typeof stamp === 'number' ? [stamp] : stamp);
const notAfter = (a: Stamp, b: Stamp): boolean => countsOf(a).every((count, i) => count <= (countsOf(b)[i] ?? 0));

/** Between two events, a process's clock shows the stamp of the first, or has advanced towards that of the second. */
function clockBetween(state: Accounts, event: NamedEvent, next: Stamped): Violation | undefined {
  const [last, clock] = [state.latest[event.node], state.clock[event.node]];
  state.latest[event.node] = next;
  if (last === undefined || clock === undefined) return undefined;
  if (notAfter(last.stamp, clock) && notAfter(clock, next.stamp)) return undefined;
  const because =
    `The status of ${event.node} shows ${show(clock)} between two events stamped ${show(last.stamp)} and ` +
    `${show(next.stamp)}.`;
  return new Violation(because, last.ref, next.ref);
}

/** The event whose handler the fact belongs to. */
const during = ({ open }: Accounts, ref: Ref): OpenEvent | undefined =>
  open !== null && eventOf(open.ref) === eventOf(ref) ? open : undefined;

function begin<S extends Accounts>(state: S, event: NamedEvent, owed: NodeId[]): S | Violation {
  const { open } = state;
  if (open !== null) {
    const missing = open.output ? open.owed.map((node) => `sent nothing to ${node}`) : ['was never output'];
    if (missing.length > 0)
      return new Violation(`${describe(open)} ${missing[0]}, and its handler has returned.`, open.ref, event.ref);
    state.closed[open.kind]++;
  }
  const { node, kind, id, ref } = event;
  state.open = { node, kind, id, ref, owed, stamped: null, output: false };
  return state;
}

/** One event has one stamp, on the output and on every message. */
function stamped<S extends Accounts>(state: S, event: OpenEvent, stamp: Stamp, ref: Ref): S | Violation {
  event.stamped ??= { stamp, ref };
  const first = event.stamped;
  if (String(first.stamp) === String(stamp)) return state;
  const because = `${describe(event)} is one event with two stamps: ${show(first.stamp)} and ${show(stamp)}.`;
  return new Violation(because, first.ref, ref);
}
