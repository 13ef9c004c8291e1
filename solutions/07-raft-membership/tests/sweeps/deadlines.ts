/**
 * One valid request, while a server that it does not need is down or commands keep arriving. Nothing heals, and neither
 * the operator nor a client asks twice, so nothing rescues a leader that waits for either to end, or forgets a client.
 */
import {
  type AnyProperty,
  conditions,
  crashOf,
  type Disturbed,
  disturbed,
  endsOf,
  type NodeId,
  type PlannedWorld,
  type Test,
  testsOf,
  typed,
} from '#course';
import * as raft from '#lab/07-raft-membership';
import { addLearner, clientsAt, demandOf, type Order, orderAt, promote, reconfigure, remove } from './orders.ts';
import { whileItLasts, withAnswers } from './rules.ts';

const { endsWhen, workload } = typed<raft.MembershipTypes>();

/** The election timeout of s1, in ms. It outlasts a removal, so that s1 stays in office even without a quorum. */
const TIMEOUT = 10 * raft.INTERVAL;

/** By then s1 must have answered its first command, or it is never asked. In ms. */
const IN_OFFICE = TIMEOUT + 2.5 * raft.INTERVAL;

/** Then the learner has been caught up for long enough. In ms after `IN_OFFICE`. */
const ASKS_AFTER = 2 * raft.INTERVAL + raft.MOMENT;

interface Case {
  readonly voters: string;
  readonly request: Order;
  readonly down: NodeId;
}

const configurationOf = (voters: string) => raft.configuration(voters, 's4');

/** Whether the handout's deadline applies. */
function isOwed({ voters, request: order, down }: Case): boolean {
  const present = configurationOf(voters);
  const request = order.withId(1);
  const next = request.type === 'transfer' ? null : raft.resultOf(request, present);
  if (next === null || !raft.isMember(present, down)) return false;
  // A promotion may take longer than the timeout, and a leader without a quorum may step down meanwhile.
  if (request.type === 'promote' && !raft.isQuorum(present, (id) => id !== down)) return false;
  return raft.isQuorum(next, (id) => id !== down) && !(down === 's4' && raft.isVoter(next, down));
}

/** The names of the clients of a steady load start with this. Nobody waits for their replies. */
const LOAD_CLIENT = 'load-';

interface Asking {
  readonly demand: raft.Demand;
  /** The answers that are still to come. */
  awaited: number;
}

function askingOnce(order: Order, id: number) {
  const asked = [...clientsAt(ASKS_AFTER - 1, 'early'), ...orderAt(ASKS_AFTER, order, id)];
  return workload<Asking>({
    init: () => ({
      state: { demand: demandOf([order], id), awaited: 1 + asked.length },
      wake: [{ after: IN_OFFICE, key: 'ask' }],
    }),
    onTime(state) {
      if (state.awaited > asked.length) return { state: { ...state, awaited: 0 } };
      return { state, requests: asked.map(({ at, ...it }) => ({ ...it, after: at })) };
    },
    onOutput(state, _, output) {
      const isReply = output.type === 'reply' && !output.client.startsWith(LOAD_CLIENT);
      const isAwaited = isReply || (output.type === 'changed' && output.id === id);
      return { state: isAwaited ? { ...state, awaited: state.awaited - 1 } : state };
    },
  });
}

const UNTIL = IN_OFFICE + (raft.REPLY_WITHIN + 1) * TIMEOUT;

/** The condition begins just before the request, in ms. */
const BEGINS = IN_OFFICE + ASKS_AFTER - raft.DELAY;

function askedOnce(
  { voters, request }: Omit<Case, 'down'>,
  condition: Partial<Disturbed>,
  checkQuorum: boolean,
  id = 1,
): PlannedWorld {
  const setups = { all: { checkQuorum }, s1: raft.timeout(TIMEOUT) };
  const plan = {
    nodes: raft.machines('s1 s2 s3 s4 s5', configurationOf(voters), setups),
    network: { delay: raft.DELAY },
    requests: [{ at: TIMEOUT + raft.INTERVAL, node: 's1', request: raft.put('ann', 1, 'a') }],
    until: UNTIL,
    endsWhen: endsWhen<Asking>({ holds: (_, { awaited }) => awaited <= 0, for: 0 }),
  };
  return { plan: disturbed(plan, condition), workload: askingOnce(request, id) };
}

const withoutOne = (it: Case, checkQuorum: boolean, id?: number) =>
  askedOnce(it, crashOf([it.down])(BEGINS), checkQuorum, id);

/** Just faster than replies, so some entry is always uncommitted, but one entry per reply hardly falls behind. */
const steadyLoad = conditions.steadyLoad(1.98 * raft.DELAY, (nth) => ({
  node: 's1',
  request: raft.put(`${LOAD_CLIENT}${nth}`, 1, 'x', `key${nth}`),
}));

const JOINT_DEADLINE = raft.PROMOTION + 10 * TIMEOUT + raft.CHANGE;

const withDeadline = (rules: readonly AnyProperty[], ms: number) => [
  ...withAnswers(whileItLasts(rules)),
  ...Object.values(raft.slowOrStuck(raft.carriedOutWithin(ms, raft.changesMade))),
  raft.clientsStillAnswered,
];

export const deadlineSweeps: readonly Test[] = [
  testsOf('A', raft.protocol).sweep({
    id: 'change-while-one-is-down',
    title: 'the operator and some clients ask once, while a server that the change does not need is down',
    properties: withDeadline(raft.stormRules.shrinking, raft.PROMOTION),
    dimensions: {
      voters: ['s1', 's1 s2', 's1 s2 s3'],
      request: [addLearner('s5'), promote('s4'), remove('s2'), remove('s4')],
      down: ['s2', 's3', 's4'],
      'request id': endsOf(raft.promises.firstId),
    },
    skips: (it) => !isOwed(it),
    world: (it) => withoutOne(it, false, it['request id']),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'joint-change-while-one-is-down',
    title: 'the operator and some clients ask once, while a server that the joint change does not need is down',
    properties: withDeadline(raft.stormRules.D, JOINT_DEADLINE),
    dimensions: {
      voters: ['s1 s2 s3'],
      request: ['s1', 's1 s2', 's1 s4', 's1 s2 s4', 's1 s2 s3 s4'].map(reconfigure),
      down: ['s2', 's3', 's4'],
    },
    skips: (it) => !isOwed(it),
    world: (it) => withoutOne(it, true),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'joint-change-under-load',
    title: 'the operator asks once for other voters, while commands keep arriving faster than replies',
    properties: withDeadline(raft.stormRules.D, JOINT_DEADLINE),
    dimensions: { voters: ['s1 s2'], request: ['s1', 's1 s4', 's1 s2 s4'].map(reconfigure) },
    world: (it) => askedOnce(it, steadyLoad.during(BEGINS, BEGINS + JOINT_DEADLINE + raft.INTERVAL), true),
  }),
];
