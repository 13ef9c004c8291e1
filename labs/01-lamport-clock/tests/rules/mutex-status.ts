/** Part B: what a process reveals about itself, through the times in its messages and through its status. */
import { type NodeId, own, type Ref, typed, Violation } from '#course';
import type { MutexStatus } from '../../messages.ts';
import { clockBehind } from '../causes/mutual-exclusion.ts';
import type { MutexTypes } from '../protocol.ts';
import { grantOrder, messagesPerEntry } from './grant-order.ts';
import { gc1OneHolder, gc2RequestOrder, gc3EveryRequestGranted } from './mutual-exclusion.ts';

const { cause, property } = typed<MutexTypes>();

/** What a process must know, given its requests and the messages that it has sent and received. */
interface Known {
  /** The application wants or has the resource. */
  asked: boolean;
  /** The T_m of its own request, once a message has shown it. */
  requested: number | null;
  holding: boolean;
  /** For each other process: the time of its request, until its release arrives. */
  readonly queue: { [node: NodeId]: number };
  /** The latest time in a message that it received … */
  heard: number;
  /** … and in one that it sent. */
  said: number;
  /** The latest event here. */
  ref: Ref;
  /** The latest status. It is saved here because an unchanged status produces no new fact. */
  shown: MutexStatus | null;
}

interface Accounts {
  readonly nodes: readonly NodeId[];
  readonly known: { readonly [node: NodeId]: Known };
  compared: boolean;
}

const nothingYet = (): Known => ({
  asked: false,
  requested: null,
  holding: false,
  queue: {},
  heard: -1,
  said: 0,
  ref: 0,
  shown: null,
});

export const clockAndStatus = property<Accounts>({
  id: 'clock-and-status',
  class: 'convention',
  rule:
    'A request has a later time than every message that its sender had received, and no message has an earlier ' +
    'one. The status shows the clock, the process’s own request and whether it is granted; its queue has only ' +
    'requests that have not been released.',
  source: 'Lamport 1978, IR1 and IR2; handout, part B',
  cause: [
    cause({ saying: ['sends a message with time'], text: clockBehind }),
    {
      saying: ['holding: '],
      text:
        'Check the `status` getter. Its `holding` must be true from the `granted` output until the `release` ' +
        'request, and false otherwise.',
    },
    {
      saying: ['requested: '],
      text:
        'Check the `status` getter. Its `requested` must be the T_m that was sent until the `release` request, and ' +
        'then null.',
    },
    {
      saying: ['it has sent or received'],
      text: 'Every message, of any type, must advance the clock to at least its time, and the status shows that clock.',
    },
    {
      saying: ['there is no such request'],
      text: 'A request must be queued with its sender and its T_m, and must leave every queue when it is released.',
    },
  ],
  lecture: 'mutual-exclusion',
  kind: 'always',
  goal: 'a process knows about its own request and one other',
  exercised: ({ compared }) => compared,
  initial: ({ nodes }) => ({
    nodes,
    known: Object.fromEntries(nodes.map((node) => [node, nothingYet()])),
    compared: false,
  }),
  on: {
    request(state, { node, request, ref }) {
      const wrong = wrongStatus(state, node, ref);
      const asked = request.type === 'request';
      Object.assign(state.known[node] ?? {}, { asked, requested: null, holding: false, ref });
      return wrong ?? state;
    },
    deliver(state, { node, from, message, ref }) {
      const wrong = wrongStatus(state, node, ref);
      const known = state.known[node];
      if (known === undefined || wrong !== undefined) return wrong ?? state;
      const { type, time } = message;
      known.ref = ref;
      known.heard = Math.max(known.heard, time);
      if (type === 'request' && from !== node) known.queue[from] = time;
      if (type === 'release') delete known.queue[from];
      return state;
    },
    send(state, { node, to, message, ref }) {
      const known = state.known[node];
      if (known === undefined || to === node) return state;
      const { type, time } = message;
      const isFirstRequest = type === 'request' && known.requested === null;
      const latest = Math.max(known.heard + (isFirstRequest ? 1 : 0), known.said);
      known.said = time;
      if (isFirstRequest) known.requested = time;
      if (time >= latest) return state;
      const least = `its clock must show ${latest} or more by now`;
      return new Violation(
        { facts: [known.ref, ref] },
        `${node} sends a message with time ${time}, although ${least}.`,
      );
    },
    output(state, { node }) {
      Object.assign(state.known[node] ?? {}, { holding: true });
      return state;
    },
    status(state, { node, after, ref }) {
      Object.assign(state.known[node] ?? {}, { shown: after });
      return wrongStatus(state, node, ref) ?? state;
    },
  },
});

/** Compares the status of a process with what it must know after its latest handler. */
function wrongStatus(state: Accounts, node: NodeId, ref: Ref): Violation | undefined {
  const known = state.known[node];
  if (known === undefined || known.shown === null) return undefined;
  const { time, requested, holding, queue } = known.shown;
  const wrong = (field: string, why: string) =>
    new Violation({ facts: [known.ref, ref] }, `The status of ${node} shows ${field}, but ${why}.`);
  if (holding !== known.holding)
    return wrong(
      `holding: ${holding}`,
      holding ? 'it was not granted the resource, or has released it' : 'it was granted the resource',
    );
  const least = Math.max(known.heard, known.said);
  if (time < least) return wrong(`time: ${time}`, `it has sent or received a message with time ${least}`);
  const waits = known.asked && known.requested === null;
  if (state.nodes.length === 1 || waits) return undefined; // no message has shown a T_m
  if (requested !== known.requested)
    return wrong(
      `requested: ${requested}`,
      known.requested === null ? 'it has no request' : `its request was sent with T_m = ${known.requested}`,
    );
  // The queue may omit requests: Ricart and Agrawala's algorithm remembers only those that it has not answered.
  const stale = queue.find((it) => it.time !== (it.process === node ? requested : own(known.queue, it.process)));
  if (stale !== undefined)
    return wrong(
      `a request from ${stale.process} with T_m = ${stale.time}`,
      'there is no such request, or it was released',
    );
  if (requested !== null && !state.compared) state.compared = Object.keys(known.queue).length > 0;
  return undefined;
}

export const mutexRules = [
  gc1OneHolder,
  gc2RequestOrder,
  grantOrder,
  messagesPerEntry,
  clockAndStatus,
  gc3EveryRequestGranted,
];
