/** A healthy cluster is asked for a change, which may be pointless or invalid, and for a transfer that overlaps it. */
import { type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { calmCluster, START } from './calm-cluster.ts';
import { addLearner, orderAt, promote, reconfigure, remove, transfer } from './orders.ts';
import { withAnswers } from './rules.ts';

/** One server of each kind: the leader, another voter, a learner, and one that is not a member. */
const cluster = {
  machines: 's1 s2 s3 s4',
  configuration: raft.configuration('s1 s2', 's3'),
  setup: { checkQuorum: true },
};

const voterLists = ['', 's1', 's2', 's3', 's2 s1', 's1 s3', 's2 s3', 's1 s2 s3', 's1 s2 s4'];

export const requestSweeps: readonly Test[] = [
  testsOf('C', raft.protocol).sweep({
    id: 'change-during-transfer',
    title: 'a leader is asked to hand over, and for a change while that is under way',
    properties: withAnswers(raft.stormRules.C),
    dimensions: { request: [addLearner('s4'), promote('s3'), remove('s3'), remove('s2')] },
    world({ request }) {
      const handOver = transfer('s2');
      const requests = [...orderAt(START, handOver, 1), ...orderAt(START + 1.5 * raft.DELAY, request, 2)];
      const healAt = START + raft.MOMENT;
      return calmCluster(cluster, { orders: [handOver, request], happenings: [{ requests }], healAt });
    },
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'any-voters',
    title: 'a leader is asked for any list of voters, and for a transfer while that is under way',
    properties: withAnswers(raft.stormRules.D),
    dimensions: { request: voterLists.map(reconfigure), 'hop during which a transfer is requested': [2, 4] },
    world({ request, 'hop during which a transfer is requested': hop }) {
      const handOver = transfer('s2');
      // No command comes between the two, so the successor is level as soon as it has the change.
      const requests = [
        { at: START, node: 's1', request: request.withId(1) },
        ...orderAt(START + (hop - 0.5) * raft.DELAY, handOver, 2),
      ];
      const healAt = START + raft.MOMENT;
      return calmCluster(cluster, { orders: [request, handOver], happenings: [{ requests }], healAt });
    },
  }),
];
