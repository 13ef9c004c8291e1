/** Part B: the order of the requests, and the cost of acquiring the resource. */
import { causeOf, type NodeId, type Ref, showName, typed, Violation, violationKind } from '#course';
import type { Stamped } from '../../messages.ts';
import { earlyEntry, extraMessages, twoTimes } from '../causes/mutual-exclusion.ts';
import { type MutexTypes, playedIn } from '../protocol.ts';

const { property } = typed<MutexTypes>();

interface Outstanding {
  readonly id: string;
  /** T_m, once a `request` message has shown it. */
  time: number | null;
  /** That message or, until it is sent, the application's request. */
  ref: Ref;
  granted: boolean;
}

interface GrantOrder {
  readonly nodes: readonly NodeId[];
  readonly outstanding: { [node: NodeId]: Outstanding };
  /** The latest grant. */
  last: (Stamped & { readonly ref: Ref }) | null;
  /** The latest grant, if no message has shown its T_m yet. `last` is then an earlier grant. */
  unstamped: { readonly node: NodeId; readonly ref: Ref } | null;
  contested: boolean;
}

const stampsRequestTwice = violationKind(
  ({ node, id, times }: { node: NodeId; id: string; times: readonly number[] }) =>
    `${node}'s request ${showName(id)} is sent with two times, ${times.join(' and ')}, but it is one event with ` +
    'one T_m.',
);

interface Rivals {
  readonly mine: Stamped;
  readonly theirs: Stamped;
}

const timed = ({ process, time }: Stamped) => `${process} (T_m = ${time})`;

const grantedTooSoon = violationKind(
  ({ mine, theirs }: Rivals) => `${timed(mine)} is granted before ${timed(theirs)}, whose request comes first.`,
);
const grantedTooLate = violationKind(
  ({ mine, theirs }: Rivals) => `${timed(mine)} is granted after ${timed(theirs)}, although its request comes first.`,
);

/** Any way of breaking ties is safe if all processes agree on it, which `gc1-one-holder` checks. */
export const grantOrder = property<GrantOrder>({
  id: 'grant-order',
  class: 'safety',
  rule: 'Requests are granted in the order of the T_m in their request messages. Each request has a single T_m.',
  source: 'Lamport 1978, rules 1 and 5',
  cause: [causeOf(stampsRequestTwice, twoTimes), earlyEntry],
  lecture: 'mutual-exclusion',
  kind: 'always',
  goal: 'a request is granted while another one, already sent to all processes, is waiting',
  exercised: ({ contested }) => contested,
  initial: ({ nodes }) => ({ nodes, outstanding: {}, last: null, unstamped: null, contested: false }),
  on: {
    request(state, { node, request, ref }) {
      const { type, id } = request;
      if (type === 'request') state.outstanding[node] = { id, time: null, ref, granted: false };
      else delete state.outstanding[node];
      return state;
    },
    send(state, { node, to, message, ref }) {
      const { type, time } = message;
      const own = state.outstanding[node];
      if (type !== 'request' || to === node || own === undefined) return state;
      if (own.time === null) {
        Object.assign(own, { time, ref });
        // If another process has been granted since this one was, both hold the resource: see `gc1-one-holder`.
        if (!own.granted || state.unstamped?.node !== node) return state;
        const grant = state.unstamped.ref;
        state.unstamped = null;
        return inOrder(state, { process: node, time, ref }, grant, ref) ?? state;
      }
      if (own.time === time) return state;
      return new Violation(
        { facts: [own.ref, ref], subject: { kind: 'send', path: ['time'], expected: { is: own.time } } },
        stampsRequestTwice({ node, id: own.id, times: [own.time, time] }),
      );
    },
    output(state, { node, value, ref }) {
      const { id } = value;
      const own = state.outstanding[node];
      if (own?.id !== id || own.granted) return state; // `gc1-one-holder` reports this
      own.granted = true;
      state.unstamped = own.time === null ? { node, ref } : null;
      if (own.time === null) return state; // its messages may be sent later in the same handler
      return inOrder(state, { process: node, time: own.time, ref }, ref, own.ref) ?? state;
    },
  },
});

/**
 * Checks the grant against the waiting requests and against the previous grant. `mine.ref` is the later of the output
 * `grant` and the message `request`.
 */
function inOrder(
  state: GrantOrder,
  mine: Stamped & { readonly ref: Ref },
  grant: Ref,
  request: Ref,
): Violation | undefined {
  const { nodes, last } = state;
  for (const process of nodes) {
    const theirs = state.outstanding[process];
    if (theirs === undefined || theirs.granted || theirs.time === null) continue;
    state.contested = true;
    if (theirs.time >= mine.time) continue;
    return new Violation(
      { facts: [theirs.ref, mine.ref], subject: { kind: 'output', in: grant } },
      grantedTooSoon({ mine, theirs: { process, time: theirs.time } }),
    );
  }
  state.last = mine;
  if (last === null || mine.time >= last.time) return undefined;
  // Either this request's time is too small, or the other process did not wait for it.
  const subject = { kind: 'send', in: request, path: ['time'], expected: { atLeast: last.time } } as const;
  return new Violation(
    { facts: [last.ref, mine.ref], subject, nodes: [...new Set([last.process, mine.process])] },
    grantedTooLate({ mine, theirs: last }),
  );
}

interface Cost {
  readonly others: number;
  readonly played: readonly NodeId[];
  requests: number;
  lastRequest: Ref;
  messages: number;
  /** The last message that is not a played process's answer. */
  lastSent: Ref;
  granted: number;
}

/** Counted over the whole run, so it does not matter which message belongs to which request. */
export const messagesPerEntry = property<Cost>({
  id: 'messages-per-entry',
  class: 'cost',
  rule: 'At most 3(N − 1) messages are sent per request: N − 1 requests, N − 1 acknowledgements and N − 1 releases.',
  source: 'Lamport 1978, the five rules and footnote 5',
  cause: [extraMessages],
  lecture: 'mutual-exclusion',
  kind: 'atMost',
  goal: 'two grants, one after the other',
  exercised: ({ granted, messages }) => granted >= 2 && messages > 0,
  initial: (context) => ({
    others: context.nodes.length - 1,
    played: playedIn(context),
    requests: 0,
    lastRequest: 0,
    messages: 0,
    lastSent: 0,
    granted: 0,
  }),
  on: {
    request(state, { request, ref }) {
      if (request.type === 'release') return state;
      state.requests++;
      state.lastRequest = ref;
      return state;
    },
    send(state, { node, to, ref }) {
      if (to === node) return state; // a message to oneself does not use the network
      state.messages++;
      if (!state.played.includes(node)) state.lastSent = ref;
      const { others, requests, messages } = state;
      const most = 3 * others * requests;
      if (messages <= most) return state;
      const because =
        `This is message ${messages} for ${requests} ${requests === 1 ? 'request' : 'requests'} among ` +
        `${others + 1} processes; the limit is 3 × ${others} × ${requests} = ${most}.`;
      return new Violation({ facts: [state.lastRequest, ref], subject: { kind: 'send', in: state.lastSent } }, because);
    },
    output(state) {
      state.granted++;
      return state;
    },
  },
});
