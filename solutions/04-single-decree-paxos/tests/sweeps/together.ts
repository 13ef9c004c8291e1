/** Lab 04 D, all of the student's agents decide once, in each size of world and under each lasting condition. */
import { conditions, disturbed, endsOf, type PlannedWorld, typed } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { majorityIn } from '../storms/played.ts';
import { safetyOfAll } from '../storms/together.ts';

const { DELTA, promises } = paxos;
const { endsWhen } = typed<paxos.PaxosTypes>();

const properties = [
  ...safetyOfAll,
  paxos.duelsEnd,
  paxos.acceptorAnswers,
  paxos.nextAttempt,
  paxos.learnsWhenTold,
  paxos.learnedOnce,
  paxos.learnerAsks,
  paxos.whoKnowsTells,
  paxos.nothingAfterChoice,
];

/** p1 gets a value. Every message takes Δ, which is the slowest that a healthy network may be. */
function decision(cast: paxos.Cast & { readonly delta: number }, healAt: number): PlannedWorld['plan'] {
  const { delta } = cast;
  return {
    nodes: paxos.agents(cast),
    network: { delay: delta },
    requests: [{ at: delta, node: 'p1', request: paxos.propose('x') }],
    healAt,
    until: healAt + 1200 * delta,
  };
}

export const togetherSweeps = [
  paxos.together.sweep({
    id: 'lasting-conditions',
    title: 'a value is proposed while one agent is slow, cut off or down',
    properties,
    dimensions: {
      condition: ['p1', 'a1', 'l1'].flatMap((node) => [
        conditions.slow(node, 4 * DELTA),
        conditions.silent(node),
        conditions.silent(node, 'late'),
        conditions.down(node),
      ]),
      'from ms': [1.5 * DELTA, 3.5 * DELTA],
      'for ms': [4 * DELTA, 100 * DELTA],
      distinguishedLearner: [false, true],
    },
    world({ condition, 'from ms': from, 'for ms': duration, distinguishedLearner }) {
      const plan = decision({ proposers: 2, learners: 2, distinguishedLearner, delta: DELTA }, from + duration);
      // Otherwise nothing may be left to choose once p1 has crashed.
      const again = { at: from + duration + DELTA, node: 'p1', request: paxos.propose('y') };
      return { plan: disturbed(plan, condition.during(from, from + duration), { requests: [again] }) };
    },
  }),

  paxos.together.sweep({
    id: 'sizes',
    title: 'a bare majority of acceptors decides, with the fewest and the most agents and the shortest and longest Δ',
    properties,
    dimensions: {
      acceptors: [...endsOf(promises.acceptors), 2, 4],
      proposers: endsOf(promises.proposers),
      learners: endsOf(promises.learners),
      delta: endsOf(promises.delta),
    },
    world(cast) {
      const plan = decision(cast, cast.delta / 2);
      const acceptors = paxos.anyAcceptor(cast.acceptors);
      const down = acceptors.slice(0, cast.acceptors - majorityIn(acceptors));
      return { plan: { ...plan, up: plan.nodes.map(({ id }) => id).filter((id) => !down.includes(id)) } };
    },
  }),
];
