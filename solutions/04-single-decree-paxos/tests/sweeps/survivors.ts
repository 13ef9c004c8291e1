/** Lab 04 C, one decision in each size of world, after which only as few agents as necessary stay up. */
import { type Condition, conditions, disturbed, endsOf, filters, testsOf, typed, withReference } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { majorityIn } from '../storms/played.ts';

const { promises } = paxos;
const { endsWhen } = typed<paxos.PaxosTypes>();

/** How long a condition lasts, in Δ. */
const OUTAGE = 25;

const deafLearners: Condition = {
  name: 'learners hear nothing',
  during: (from, to) => ({
    filters: [filters.drop({ to: paxos.named('l', promises.learners.to), window: [from, to] })],
  }),
};

const twoHalves: Condition = {
  name: 'agents with odd numbers are cut off from those with even ones',
  during(at, end) {
    const all = ['a', 'p', 'l'].flatMap((letter) => paxos.named(letter, promises.acceptors.to));
    const side = (parity: number) => all.filter((id) => Number(id.slice(1)) % 2 === parity);
    const cut = (from: number, to: number) => filters.drop({ from: side(from), to: side(to), window: [at, end] });
    return { filters: [cut(0, 1), cut(1, 0)] };
  },
};

export const survivorsSweep = testsOf('C', withReference(paxos.protocol, 'acceptor')).sweep({
  id: 'survivors',
  title: 'the first and the last proposer get requests; later, only the last and a bare majority of acceptors are up',
  // Not `whoKnowsTells`: the run may end while a proposer still has time to tell.
  properties: [
    paxos.learnedWasChosen,
    paxos.learnedInTheEnd,
    paxos.learnsWhenTold,
    paxos.learnedOnce,
    paxos.learnerAsks,
  ],
  dimensions: {
    acceptors: [1, 2, 4],
    proposers: [2, promises.proposers.to],
    learners: [1, 2, 3],
    'Δ in ms': endsOf(promises.delta),
    'at first': [conditions.idle, deafLearners, twoHalves],
    'the last proposer': ['gets a value too', 'is told to lead beforehand'],
  },
  // A proposer that only leads has a part to play only if the learners have to ask it.
  skips: (it) => it['the last proposer'] !== 'gets a value too' && (it['at first'] !== deafLearners || it.learners > 1),
  world({ 'Δ in ms': delta, 'at first': condition, 'the last proposer': role, ...cast }) {
    const nodes = paxos.agents({ ...cast, delta });
    const last = `p${cast.proposers}`;
    const acceptors = paxos.anyAcceptor(cast.acceptors);
    const healAt = OUTAGE * delta;
    const requests =
      role === 'gets a value too'
        ? ['p1', last].map((node) => ({ at: delta, node, request: paxos.propose(node) }))
        : [
            { at: delta, node: last, request: paxos.lead },
            { at: 5 * delta, node: 'p1', request: paxos.propose('p1') },
          ];
    const plan = {
      nodes,
      // The slowest that a healthy network may be.
      network: { delay: delta },
      requests,
      healAt,
      up: [last, ...acceptors.slice(-majorityIn(acceptors)), ...paxos.named('l', cast.learners)],
      // Enough even for a learner that picks one of twelve proposers at random each time.
      until: healAt + 4000 * delta,
      endsWhen: endsWhen({ holds: (statuses) => statuses.every((it) => it?.learned !== null), for: 25 * delta }),
    };
    return { plan: disturbed(plan, condition.during(0, healAt)) };
  },
});
