/** Part B: what a process reveals about itself, through the times in its messages and through its status. */
import {
  causeOf,
  type Description,
  type NodeId,
  own,
  type Ref,
  type Subject,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { MutexStatus, Stamped } from '../../messages.ts';
import { clockBehind } from '../causes/mutual-exclusion.ts';
import type { MutexTypes } from '../protocol.ts';
import { grantOrder, messagesPerEntry } from './grant-order.ts';
import { gc1OneHolder, gc2RequestOrder, gc3EveryRequestGranted } from './mutual-exclusion.ts';

const { property } = typed<MutexTypes>();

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
  shownIn: Ref;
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
  shownIn: 0,
});

const sendsOldTime = violationKind(
  ({ node, time, least }: { node: NodeId; time: number; least: number }) =>
    `${node} sends a message with time ${time}, although its clock must show ${least} or more by now.`,
);
const showsWrongHolding = violationKind(({ node, holding }: { node: NodeId; holding: boolean }) => {
  const truth = holding ? 'it was not granted the resource, or has released it' : 'it was granted the resource';
  return `The status of ${node} shows holding: ${holding}, but ${truth}.`;
});
const showsOldTime = violationKind(
  ({ node, time, least }: { node: NodeId; time: number; least: number }) =>
    `The status of ${node} shows time: ${time}, but it has sent or received a message with time ${least}.`,
);
const showsWrongRequest = violationKind(
  ({ node, requested, sent }: { node: NodeId; requested: number | null; sent: number | null }) => {
    const truth = sent === null ? 'it has no request' : `its request was sent with T_m = ${sent}`;
    return `The status of ${node} shows requested: ${requested}, but ${truth}.`;
  },
);
const showsStaleRequest = violationKind(
  ({ node, stale }: { node: NodeId; stale: Stamped }) =>
    `The status of ${node} shows a request from ${stale.process} with T_m = ${stale.time}, but there is no such ` +
    'request, or it was released.',
);

export const clockAndStatus = property<Accounts>({
  id: 'clock-and-status',
  class: 'convention',
  rule:
    'A request has a later time than every message that its sender had received, and no message has an earlier ' +
    'one. The status shows the clock, the process’s own request and whether it is granted; its queue has only ' +
    'requests that have not been released.',
  source: 'Lamport 1978, IR1 and IR2; handout, part B',
  cause: [
    causeOf(sendsOldTime, clockBehind),
    causeOf(
      showsWrongHolding,
      'Check the `status` getter. Its `holding` must be true from the `granted` output until the `release` ' +
        'request, and false otherwise.',
    ),
    causeOf(
      showsWrongRequest,
      'Check the `status` getter. Its `requested` must be the T_m that was sent until the `release` request, and ' +
        'then null.',
    ),
    causeOf(
      showsOldTime,
      'Every message, of any type, must advance the clock to at least its time, and the status shows that clock.',
    ),
    causeOf(
      showsStaleRequest,
      'A request must be queued with its sender and its T_m, and must leave every queue when it is released.',
    ),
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
      return new Violation(
        { facts: [known.ref, ref], subject: { kind: 'send', path: ['time'], expected: { atLeast: latest } } },
        sendsOldTime({ node, time, least: latest }),
      );
    },
    output(state, { node }) {
      Object.assign(state.known[node] ?? {}, { holding: true });
      return state;
    },
    status(state, { node, after, ref }) {
      Object.assign(state.known[node] ?? {}, { shown: after, shownIn: ref });
      return wrongStatus(state, node, ref) ?? state;
    },
  },
});

/** Compares the status of a process with what it must know after its latest handler. */
function wrongStatus(state: Accounts, node: NodeId, ref: Ref): Violation | undefined {
  const known = state.known[node];
  if (known === undefined || known.shown === null) return undefined;
  const { time, requested, holding, queue } = known.shown;
  const wrong = (field: Pick<Subject, 'path' | 'expected'>, description: Description) => {
    const subject = { kind: 'status', in: Math.max(known.ref, known.shownIn), ...field } as const;
    return new Violation({ facts: [known.ref, ref], subject }, description);
  };
  if (holding !== known.holding)
    return wrong({ path: ['holding'], expected: { is: known.holding } }, showsWrongHolding({ node, holding }));
  const least = Math.max(known.heard, known.said);
  if (time < least) return wrong({ path: ['time'], expected: { atLeast: least } }, showsOldTime({ node, time, least }));
  const waits = known.asked && known.requested === null;
  if (state.nodes.length === 1 || waits) return undefined; // no message has shown a T_m
  if (requested !== known.requested)
    return wrong(
      { path: ['requested'], expected: { is: known.requested } },
      showsWrongRequest({ node, requested, sent: known.requested }),
    );
  // The queue may omit requests: Ricart and Agrawala's algorithm remembers only those that it has not answered.
  const stale = queue.find((it) => it.time !== (it.process === node ? requested : own(known.queue, it.process)));
  if (stale !== undefined) return wrong({ path: ['queue', queue.indexOf(stale)] }, showsStaleRequest({ node, stale }));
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
