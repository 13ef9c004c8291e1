/** Part B: the order of the requests, and the cost of acquiring the resource. */
import { type NodeId, type Ref, showName, typed, Violation } from '#course';
import type { Stamped } from '../../messages.ts';
import { earlyEntry, extraMessages, twoTimes } from '../causes/mutual-exclusion.ts';
import type { MutexTypes } from '../protocol.ts';

const { cause, property } = typed<MutexTypes>();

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
  /** The process of the latest grant, if no message has shown its T_m yet. `last` is then an earlier grant. */
  unstamped: NodeId | null;
  contested: boolean;
}

/** Any way of breaking ties is safe if all processes agree on it, which `gc1-one-holder` checks. */
export const grantOrder = property<GrantOrder>({
  id: 'grant-order',
  class: 'safety',
  rule: 'Requests are granted in the order of the T_m in their request messages. Each request has a single T_m.',
  source: 'Lamport 1978, rules 1 and 5',
  cause: [cause({ saying: ['with two times'], text: twoTimes }), cause({ text: earlyEntry })],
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
        if (!own.granted || state.unstamped !== node) return state;
        state.unstamped = null;
        return inOrder(state, { process: node, time, ref }) ?? state;
      }
      if (own.time === time) return state;
      const because =
        `${node}'s request ${showName(own.id)} is sent with two times, ${own.time} and ${time}, but it is one ` +
        'event with one T_m.';
      return new Violation({ facts: [own.ref, ref] }, because);
    },
    output(state, { node, value, ref }) {
      const { id } = value;
      const own = state.outstanding[node];
      if (own?.id !== id || own.granted) return state; // `gc1-one-holder` reports this
      own.granted = true;
      state.unstamped = own.time === null ? node : null;
      if (own.time === null) return state; // its messages may be sent later in the same handler
      return inOrder(state, { process: node, time: own.time, ref }) ?? state;
    },
  },
});

/** Checks the grant against the waiting requests and against the previous grant. */
function inOrder(state: GrantOrder, mine: Stamped & { readonly ref: Ref }): Violation | undefined {
  const { nodes, last } = state;
  const granted = `${mine.process} (T_m = ${mine.time}) is granted`;
  for (const process of nodes) {
    const theirs = state.outstanding[process];
    if (theirs === undefined || theirs.granted || theirs.time === null) continue;
    state.contested = true;
    if (theirs.time >= mine.time) continue;
    const because = `${granted} before ${process} (T_m = ${theirs.time}), whose request comes first.`;
    return new Violation({ facts: [theirs.ref, mine.ref] }, because);
  }
  state.last = mine;
  if (last === null || mine.time >= last.time) return undefined;
  const because = `${granted} after ${last.process} (T_m = ${last.time}), although its request comes first.`;
  return new Violation({ facts: [last.ref, mine.ref] }, because);
}

interface Cost {
  readonly others: number;
  requests: number;
  lastRequest: Ref;
  messages: number;
  granted: number;
}

/** Counted over the whole run, so it does not matter which message belongs to which request. */
export const messagesPerEntry = property<Cost>({
  id: 'messages-per-entry',
  class: 'cost',
  rule: 'At most 3(N − 1) messages are sent per request: N − 1 requests, N − 1 acknowledgements and N − 1 releases.',
  source: 'Lamport 1978, the five rules and footnote 5',
  cause: [cause({ text: extraMessages })],
  lecture: 'mutual-exclusion',
  kind: 'atMost',
  goal: 'two grants, one after the other',
  exercised: ({ granted, messages }) => granted >= 2 && messages > 0,
  initial: ({ nodes }) => ({ others: nodes.length - 1, requests: 0, lastRequest: 0, messages: 0, granted: 0 }),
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
      const { others, requests, messages } = state;
      const most = 3 * others * requests;
      if (messages <= most) return state;
      const because =
        `This is message ${messages} for ${requests} ${requests === 1 ? 'request' : 'requests'} among ` +
        `${others + 1} processes; the limit is 3 × ${others} × ${requests} = ${most}.`;
      return new Violation({ facts: [state.lastRequest, ref] }, because);
    },
    output(state) {
      state.granted++;
      return state;
    },
  },
});
