/** Part B: the order ⇒ of the requests, and what an entry costs. */
import { type NodeId, type Ref, typed, Violation } from '#course';
import type { Stamped } from '../messages.ts';
import { before } from './lamport-clock.ts';
import type { MutexTypes } from './protocols.ts';

const { property } = typed<MutexTypes>();

interface Outstanding {
  readonly id: string;
  /** T_m, once a `request` message has shown it. */
  time: number | null;
  /** That message; before it, the application's request. */
  ref: Ref;
  granted: boolean;
}

interface GrantOrder {
  readonly nodes: readonly NodeId[];
  readonly outstanding: { [node: NodeId]: Outstanding };
  /** The latest grant. */
  last: (Stamped & { readonly ref: Ref }) | null;
  contested: boolean;
}

export const grantOrder = property<GrantOrder>({
  id: 'grant-order',
  rule: 'Requests are granted in the order ⇒ of their request messages: by T_m, and for equal times by the order of `nodes`. A request has one T_m.',
  source: 'Lamport 1978, rules 1 and 5',
  cause:
    'A process enters before all others have sent it something stamped later than its request (rule 5, ii); its queue is in the order of arrival; equal times are not decided by the order of `nodes`; or a request gets a new stamp for each receiver.',
  lecture: 'mutual-exclusion',
  kind: 'always',
  goal: 'a request is granted while another one waits that has been sent to everybody',
  exercised: ({ contested }) => contested,
  initial: ({ nodes }) => ({ nodes, outstanding: {}, last: null, contested: false }),
  on: {
    request(state, { node, request, ref }) {
      const { type, id } = request;
      const last = state.outstanding[node];
      if (type === 'request') state.outstanding[node] = { id, time: null, ref, granted: false };
      else delete state.outstanding[node];
      if (last === undefined || last.time !== null || state.nodes.length === 1) return state;
      return new Violation(
        `${node} was granted ${last.id} without having sent a request to anybody (rule 1).`,
        last.ref,
        ref,
      );
    },
    send(state, { node, to, message, ref }) {
      const { type, time } = message;
      if (type !== 'request' || to === node) return state;
      const own = state.outstanding[node];
      if (own === undefined) {
        const because = `${node} sends a request, but its application has not asked for the resource.`;
        return new Violation(because, ref, ref);
      }
      if (own.time === null) {
        Object.assign(own, { time, ref });
        return (own.granted ? inOrder(state, { process: node, time, ref }) : undefined) ?? state;
      }
      if (own.time === time) return state;
      const because = `${node}'s request ${own.id} goes out with two times, ${own.time} and ${time}: it is one event, and has one T_m.`;
      return new Violation(because, own.ref, ref);
    },
    output(state, { node, value, ref }) {
      const { id } = value;
      const own = state.outstanding[node];
      if (own?.id !== id || own.granted)
        return new Violation(`${node} is granted ${id}, which it does not wait for.`, own?.ref ?? ref, ref);
      own.granted = true;
      if (own.time === null) return state; // its messages may leave later in the same handler
      return inOrder(state, { process: node, time: own.time, ref }) ?? state;
    },
  },
});

/** The grant against the requests that wait, and against the latest grant. */
function inOrder(state: GrantOrder, mine: Stamped & { readonly ref: Ref }): Violation | undefined {
  const { nodes, last } = state;
  const granted = `${mine.process} (T_m = ${mine.time}) is granted`;
  for (const process of nodes) {
    const theirs = state.outstanding[process];
    if (theirs === undefined || theirs.granted || theirs.time === null) continue;
    state.contested = true;
    if (!before({ process, time: theirs.time }, mine, nodes)) continue;
    const because = `${granted} before ${process} (T_m = ${theirs.time}), whose request comes first.`;
    return new Violation(because, theirs.ref, mine.ref);
  }
  state.last = mine;
  if (last === null || !before(mine, last, nodes)) return undefined;
  const because = `${granted} after ${last.process} (T_m = ${last.time}), though its request comes first.`;
  return new Violation(because, last.ref, mine.ref);
}

interface Cost {
  readonly others: number;
  requests: number;
  lastRequest: Ref;
  messages: number;
  granted: number;
}

/** Counted over the whole run, so that it does not matter which message belongs to which request. */
export const messagesPerEntry = property<Cost>({
  id: 'messages-per-entry',
  rule: 'At most 3(N − 1) messages for each request: N − 1 requests, N − 1 acknowledgements and N − 1 releases.',
  source: 'Lamport 1978, the five rules and footnote 5',
  cause:
    'Something other than a request is acknowledged, or a message is sent again: links here lose nothing. Fewer messages are fine: an acknowledgement may be left out where a later message has already gone to that process.',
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
      if (to === node) return state; // to oneself: not a message of the network
      state.messages++;
      const { others, requests, messages } = state;
      const most = 3 * others * requests;
      if (messages <= most) return state;
      const because = `Message number ${messages} for ${requests} requests among ${others + 1} processes: at most 3 × ${others} × ${requests} = ${most}.`;
      return new Violation(because, state.lastRequest, ref);
    },
    output(state) {
      state.granted++;
      return state;
    },
  },
});
