/**
 * One valid request, asked once, while a server that it does not need stays away. Nothing heals and nobody retries, so
 * a leader that waits for that server is never rescued.
 */
import { conditions, disturbed, type NodeId, type PlannedWorld, type Rule, type Test, testsOf, typed } from '#course';
import * as raft from '#lab/07-raft-membership';
import { demandOf } from './calm-cluster.ts';
import { addLearner, type Order, promote, reconfigure, remove, transfer } from './orders.ts';

const { endsWhen, workload } = typed<raft.MembershipTypes>();

const MACHINES = 's1 s2 s3 s4 s5';

/** The election timeout of s1, in ms. Those of the others are longer than any deadline in heartbeat intervals. */
const TIMEOUT = 2 * raft.INTERVAL;

interface Asking {
  readonly demand: raft.Demand;
  /** Whether s1 has committed an entry from its term. */
  isInOffice: boolean;
  isDone: boolean;
}

interface Case {
  readonly voters: string;
  readonly request: Order;
  readonly 'stays away': NodeId;
}

const configurationOf = (voters: string) => raft.configuration(voters, 's4');

/** Whether the handout's deadline applies. */
function isOwed({ voters, request: order, 'stays away': away }: Case): boolean {
  const present = configurationOf(voters);
  const request = order.withId(1);
  const isUp = (id: NodeId) => id !== away;
  if (!raft.isMember(present, away)) return false;
  if (request.type === 'transfer') return isUp(request.server) && raft.isQuorum(present, isUp);
  const next = raft.resultOf(request, present);
  return next !== null && raft.isQuorum(next, isUp) && (isUp('s4') || !raft.isVoter(next, 's4'));
}

function withoutOne(
  { voters, request, 'stays away': away }: Case,
  timeout: number,
  limit: number,
  checkQuorum = false,
) {
  // A design that has not taken office by the time the server leaves is never asked.
  const leavesAt = timeout + 2.5 * raft.INTERVAL;
  const asksAfter = 2 * raft.INTERVAL + raft.MOMENT;
  const until = leavesAt + asksAfter + limit + 2 * raft.INTERVAL;
  const plan = {
    nodes: raft.machines(MACHINES, configurationOf(voters), { all: { checkQuorum }, s1: raft.timeout(timeout) }),
    network: { delay: raft.DELAY },
    requests: [{ at: timeout + raft.INTERVAL, node: 's1', request: raft.put('ann', 1, 'a') }],
    until,
    endsWhen: endsWhen<Asking>({
      holds: (statuses, { isDone }) => isDone || statuses.slice(1).some((it) => it?.role === 'leader'),
      for: 0,
    }),
  };
  const asking = workload<Asking>({
    init: () => ({
      state: { demand: demandOf([request], false), isInOffice: false, isDone: false },
      wake: [{ after: leavesAt, key: 'ask' }],
    }),
    onTime(state) {
      state.isDone = !state.isInOffice;
      return {
        state,
        requests: state.isInOffice ? [{ node: 's1', after: asksAfter, request: request.withId(1) }] : [],
      };
    },
    onOutput(state, _, value) {
      state.isInOffice ||= value.type === 'reply';
      state.isDone ||= value.type === 'changed';
      return { state };
    },
  });
  const world: PlannedWorld = {
    plan: disturbed(plan, conditions.down(away).during(leavesAt, until)),
    workload: asking,
  };
  return world;
}

const dueWithin = (ms: number, rule: Rule) => Object.values(raft.slowOrStuck(raft.carriedOutWithin(ms, rule)));

export const deadlineSweeps: readonly Test[] = [
  testsOf('A', raft.protocol).sweep({
    id: 'change-without-one',
    title: 'a leader is asked for a change while a server that it does not need is down',
    properties: [...raft.stormRules.shrinking, ...dueWithin(raft.PROMOTION, raft.changesMade)],
    dimensions: {
      voters: ['s1', 's1 s2', 's1 s2 s3'],
      request: [addLearner('s5'), promote('s4'), remove('s2'), remove('s4')],
      'stays away': ['s2', 's3', 's4'],
    },
    skips: (it) => !isOwed(it),
    world: (it) => withoutOne(it, TIMEOUT, raft.PROMOTION),
  }),

  testsOf('B', raft.protocol).sweep({
    id: 'transfer-without-one',
    title: 'a leader is asked to hand over while a server that it does not need is down',
    properties: [
      ...raft.stormRules.B.filter(({ kind }) => kind !== 'eventually'),
      ...dueWithin(raft.CHANGE, raft.transferCompletes),
    ],
    dimensions: {
      voters: ['s1 s2', 's1 s2 s3'],
      request: [transfer('s2')],
      'stays away': ['s3', 's4'],
      checkQuorum: [false, true],
    },
    skips: (it) => !isOwed(it),
    world: (it) => withoutOne(it, 5 * raft.INTERVAL, raft.CHANGE, it.checkQuorum),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'joint-change-without-one',
    title: 'a leader is asked for other voters while a server that it does not need is down',
    properties: [
      ...raft.stormRules.D.filter(({ kind }) => kind !== 'eventually'),
      ...dueWithin(raft.JOINT, raft.changesMade),
    ],
    dimensions: {
      voters: ['s1 s2 s3'],
      request: ['s1', 's1 s2', 's1 s4', 's1 s2 s4', 's1 s2 s3 s4'].map(reconfigure),
      'stays away': ['s2', 's3', 's4'],
    },
    skips: (it) => !isOwed(it),
    world: (it) => withoutOne(it, TIMEOUT, raft.JOINT, true),
  }),
];
