/** The messages of one hop of a request are held up, and arrive after something else has happened. */
import { conditions, type Disturbed, stalled, type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { calmCluster, START, TIMEOUT, withAnswers } from './calm-cluster.ts';
import { addLearner, type Order, orderAt, promote, reconfigure, remove, transfer } from './orders.ts';

const VOTERS = ['s1', 's2', 's3'];
const cluster = {
  machines: 's1 s2 s3 s4',
  configuration: raft.configuration(VOTERS.join(' '), 's4'),
  setup: { checkQuorum: true },
};

/** A request, with the requests that undo it. */
type Undoable = Order & { readonly undo: readonly Order[] };

const undoneBy = (order: Order, ...undo: Order[]): Undoable => ({ ...order, undo });

interface Meanwhile {
  readonly name: string;
  /** In ms. */
  readonly lasts: number;
  readonly from: (at: number, request: Undoable) => Partial<Disturbed<raft.MembershipRequest>>;
}

/** Any voter may lead by then. A heartbeat comes between two requests, and repeats what has been held up. */
const askingVoters = (at: number, orders: readonly Order[]) => ({
  requests: orders.flatMap((order, nth) =>
    VOTERS.map((node, place) => ({
      at: at + (nth + 1) * raft.INTERVAL,
      node,
      request: order.withId(10 * (nth + 1) + place),
    })),
  ),
});

const ELECTION = TIMEOUT.max + raft.INTERVAL;

const meanwhiles: readonly Meanwhile[] = [
  { name: 'the request is undone', lasts: 2.5 * raft.INTERVAL, from: (at, { undo }) => askingVoters(at, undo) },
  { name: 's1 restarts', lasts: ELECTION, from: (at) => conditions.down('s1').during(at, at + 1) },
  { name: 's1 is cut off', lasts: ELECTION, from: (at) => conditions.silent('s1').during(at, at + ELECTION) },
];

function stalling(request: Undoable, hop: number, meanwhile: Meanwhile) {
  const { filters, from, to } = stalled({ start: START, delay: raft.DELAY, hop, match: {}, for: meanwhile.lasts });
  const happenings = [{ filters, requests: orderAt(START, request, 1) }, meanwhile.from(from, request)];
  return calmCluster(cluster, { orders: [request], retried: request, happenings, healAt: to });
}

export const stallSweeps: readonly Test[] = [
  testsOf('C', raft.protocol).sweep({
    id: 'stalled-requests',
    title: 'a change or a transfer stalls at one hop, while it is undone or the leader fails',
    properties: withAnswers(raft.stormRules.C),
    dimensions: {
      request: [
        undoneBy(promote('s4'), remove('s4'), addLearner('s4')),
        undoneBy(remove('s3'), addLearner('s3'), promote('s3')),
        undoneBy(remove('s1'), addLearner('s1'), promote('s1')),
        undoneBy(transfer('s2'), transfer('s1')),
      ],
      hop: [1, 2, 3, 4],
      meanwhile: meanwhiles,
    },
    world: ({ request, hop, meanwhile }) => stalling(request, hop, meanwhile),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'stalled-joint-changes',
    title: 'a joint change stalls at one hop, while it is undone or the leader fails',
    properties: withAnswers(raft.stormRules.D),
    dimensions: {
      request: [
        undoneBy(reconfigure('s1 s2 s4'), addLearner('s3'), reconfigure('s1 s2 s3')),
        undoneBy(reconfigure('s2 s4'), addLearner('s1'), reconfigure('s1 s2')),
      ],
      hop: [2, 3, 4, 5, 6],
      meanwhile: meanwhiles,
    },
    world: ({ request, hop, meanwhile }) => stalling(request, hop, meanwhile),
  }),
];
