/** The messages of one hop of a request are held up, and arrive after something else has happened. */
import { crashOf, type NodeId, stalled, type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { calmCluster, START } from './calm-cluster.ts';
import { addLearner, type Order, orderAt, promote, remove, transfer } from './orders.ts';
import { withAnswers } from './rules.ts';

const cluster = {
  machines: 's1 s2 s3 s4',
  configuration: raft.configuration('s1 s2 s3', 's4'),
  setup: { checkQuorum: true },
};

const undoneBy = (order: Order, ...undo: Order[]) => ({ ...order, undo });

/** Any voter may lead by then. A heartbeat comes before each request, and repeats what has been held up. */
const askingVoters = (at: number, orders: readonly Order[]) => ({
  requests: orders.flatMap((order, nth) =>
    cluster.configuration.voters.map((node, place) => ({
      at: at + (nth + 1) * raft.INTERVAL,
      node,
      request: order.withId(10 * (nth + 1) + place),
    })),
  ),
});

/** Whether the cluster can do without this server after the request too. */
function canSpare(lost: NodeId, order: Order): boolean {
  const request = order.withId(1);
  const after = request.type === 'transfer' ? null : raft.resultOf(request, cluster.configuration);
  return raft.isQuorum(after ?? cluster.configuration, (id) => id !== lost);
}

export const stallSweeps: readonly Test[] = [
  testsOf('C', raft.protocol).sweep({
    id: 'stalled-requests',
    title: 'a change or a transfer stalls at one hop, while it is undone or a server is lost for good',
    properties: withAnswers(raft.stormRules.C),
    dimensions: {
      request: [
        undoneBy(promote('s4'), remove('s4'), addLearner('s4')),
        undoneBy(remove('s3'), addLearner('s3'), promote('s3')),
        undoneBy(remove('s1'), addLearner('s1'), promote('s1')),
        undoneBy(transfer('s2'), transfer('s1')),
      ],
      'stalled hop': [1, 2, 3, 4],
      meanwhile: [
        { name: 'the request is undone', lost: undefined },
        { name: 's1 is lost', lost: 's1' },
        { name: 's2 is lost', lost: 's2' },
      ],
    },
    skips: ({ request, meanwhile: { lost } }) => lost !== undefined && !canSpare(lost, request),
    world({ request, 'stalled hop': hop, meanwhile: { lost } }) {
      const lasts = lost === undefined ? (request.undo.length + 0.5) * raft.INTERVAL : raft.MOMENT;
      const { filters, from, to } = stalled({ start: START, delay: raft.DELAY, hop, match: {}, for: lasts });
      const meanwhile = lost === undefined ? askingVoters(from, request.undo) : crashOf([lost])(from);
      const happenings = [{ filters, requests: orderAt(START, request, 1) }, meanwhile];
      return calmCluster(cluster, { orders: [request], happenings, healAt: to, lost });
    },
  }),
];
