/**
 * Lab 04, random schedules in which several of the student's agents meet. Each run draws its agents, Δ and values, and
 * has its own mix of faults. After healing, a bare majority of acceptors is up. In parts B and C only one proposer is,
 * so backoff is not needed.
 */

import {
  type Draw,
  drawFaults,
  type FaultProfile,
  type PlannedWorld,
  type Test,
  testsOf,
  typed,
  unscored,
  withOldMessages,
} from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { company, rough, valuesOf } = paxos;

const withLearners = ['learners', 'distinguished learner'];

/**
 * Here a value is usually chosen at the first try. A proposer that sees this in its promises may skip phase 2, and then
 * seldom adopts a value. The scenarios and `reports` make every design do so.
 */
const p2c = unscored(paxos.p2c);

/** The safety properties, checked in the storms of several parts. */
const safety = [paxos.oneValueChosen, p2c, paxos.uniqueNumbers, paxos.onlyProposed];

/** The same, with those of acceptors and learners. */
const safetyOfAll = [
  ...safety,
  paxos.promiseKept,
  paxos.acceptanceReported,
  paxos.survivesCrashes,
  paxos.learnedWasChosen,
];

/** What a proposer must also do when it has competition. */
const progress = [paxos.duelsEnd, paxos.nothingAfterChoice];

function allCrash(draw: Draw): PlannedWorld {
  const who = company(draw);
  const { acceptors, proposers, learners } = who;
  return rough(draw, who, {
    restarts: 60,
    crashes: { acceptors: [acceptors, 10], learners: [learners, 6] },
    partitions: 5,
    requests: 200,
    span: 200,
    up: [...acceptors, ...proposers, ...learners],
    calmFor: 100,
  });
}

const { whereMessage } = typed<paxos.PaxosTypes>();

/** Lost accepts and crashes leave proposals unfinished, and the second faults interrupt whoever finishes them. */
const duringRecovery: FaultProfile = {
  loss: { shareOfRuns: 1, probability: [0.4, 0.7], only: { type: 'accept' } },
  crashes: { shareOfRuns: 1, count: 6, duration: [0.1, 3], handlerWait: 6 },
  secondFaults: {
    shareOfRuns: 1,
    count: 10,
    triggers: [
      whereMessage((message) => message.type === 'promise' && message.accepted !== null),
      whereMessage(({ type }) => type === 'accept'),
      whereMessage(({ type }) => type === 'accepted'),
      whereMessage(({ type }) => type === 'query' || type === 'learned'),
    ],
    delay: { oneOf: [0, 0, 1] },
    duration: [0.1, 6],
  },
};

function interrupted(draw: Draw): PlannedWorld {
  const who = company(draw, { acceptors: 3, proposers: 4 });
  const { delta, proposers } = who;
  const nodes = paxos.agents(who);
  const requests = valuesOf(draw, 40).map((value, i) => ({
    at: (1 + 2 * i) * delta,
    node: draw.pick(proposers, 'proposer', i),
    request: paxos.propose(value),
  }));
  const scope = { nodes: nodes.map(({ id }) => id), before: 50 * delta };
  const { faults, filters } = drawFaults(draw, { ...duringRecovery, timeUnit: delta }, scope);
  const network = { delay: [delta / 10, delta], filters } as const;
  return { plan: { nodes, network, faults, requests, healAt: 60 * delta, until: 120 * delta } };
}

export const gentleProposers = paxos.partB.storm({
  id: 'gentle-proposers',
  title: 'one to five proposers; some messages are lost, proposers crash',
  properties: [
    paxos.uniqueNumbers,
    paxos.interoperable,
    p2c,
    paxos.onlyProposed,
    paxos.oneValueChosen,
    paxos.nextAttempt,
    paxos.chosenInTheEnd,
  ],
  seeds: 16,
  features: ['lead'],
  world(draw) {
    const who = { ...company(draw), learners: [] };
    const { acceptors, proposers } = who;
    return rough(draw, who, {
      restarts: 60,
      requests: 200,
      span: 160,
      up: [...acceptors, draw.pick(proposers, 'survivor')],
      calmFor: 1200,
    });
  },
});

export const storms: readonly Test[] = [
  /** Shows what the acceptor's rules are for. */
  testsOf('A', paxos.only('acceptor', 'proposer', 'learner')).storm({
    id: 'with-our-proposers',
    title: 'your acceptors with proposers and learners; all of them crash, links are cut',
    properties: [paxos.oneValueChosen],
    seeds: 8,
    features: ['lead', ...withLearners],
    world: allCrash,
  }),

  paxos.partB.storm({
    id: 'proposer-storm',
    title: 'up to twelve proposers; agents crash, links are cut',
    properties: [...safety, paxos.interoperable, paxos.nextAttempt, paxos.chosenInTheEnd],
    seeds: 11,
    features: ['lead', 'many agents'],
    world(draw, has) {
      // If two proposers share their numbers in a small world, they usually do so in a larger one too.
      const many = has('many agents') && draw.chance('many') < 0.7;
      const who = { ...(many ? company(draw, { proposers: 11 }, 'proposers') : company(draw)), learners: [] };
      const { acceptors, proposers } = who;
      return rough(draw, who, {
        restarts: 90,
        crashes: { acceptors: [acceptors, 6] },
        partitions: 6,
        requests: 270,
        span: 250,
        up: [...paxos.survivors(draw, acceptors), draw.pick(proposers, 'survivor')],
        calmFor: 2000,
      });
    },
  }),

  testsOf('C', paxos.only('learner', 'acceptor', 'proposer')).storm({
    id: 'learner-storm',
    title: 'learners crash and are cut off; with or without a distinguished learner',
    properties: [
      paxos.learnedWasChosen,
      paxos.learnedOnce,
      paxos.learnerAsks,
      unscored(paxos.whoKnowsTells), // learners that store the value seldom ask a proposer that knows it
      paxos.learnedInTheEnd,
    ],
    seeds: 20,
    features: ['lead', ...withLearners],
    world(draw) {
      const who = company(draw);
      const { acceptors, proposers, learners } = who;
      return rough(draw, who, {
        restarts: 30,
        crashes: { learners: [learners, 12], acceptors: [acceptors, 8] },
        partitions: 5,
        requests: 90,
        span: 150,
        up: [...paxos.survivors(draw, acceptors), draw.pick(proposers, 'survivor'), ...learners],
        calmFor: 1200,
      });
    },
  }),

  paxos.together.storm({
    id: 'all-together',
    title: 'your acceptors, proposers and learners together; all of them crash, links are cut',
    properties: [
      paxos.promiseKept,
      paxos.acceptanceReported,
      paxos.survivesCrashes,
      paxos.acceptorAnswers,
      paxos.p2c,
      paxos.uniqueNumbers,
      paxos.onlyProposed,
      paxos.nextAttempt,
      paxos.learnedWasChosen,
      paxos.learnedOnce,
      paxos.learnerAsks,
      paxos.whoKnowsTells,
      paxos.oneValueChosen,
      paxos.nothingAfterChoice,
    ],
    seeds: 10,
    features: ['lead', ...withLearners],
    world: allCrash,
  }),

  paxos.together.storm({
    id: 'second-faults',
    title: 'while a proposer finishes an earlier proposal, the agents involved crash, pause or are cut off',
    properties: safetyOfAll,
    seeds: 16,
    features: withLearners,
    world: interrupted,
  }),

  paxos.together.storm({
    id: 'old-messages',
    title: 'some messages of refused and unfinished proposals arrive again, out of order and after restarts',
    properties: safetyOfAll.map(unscored),
    seeds: 9,
    features: withLearners,
    world: (draw) => withOldMessages(draw, interrupted(draw)),
  }),

  paxos.partD.storm({
    id: 'crowd',
    title: 'three to five competing proposers; eventually all of them are up, and the network is healthy',
    properties: [...progress, ...safety],
    seeds: 6,
    features: ['lead', ...withLearners],
    world(draw) {
      const who = company(draw, { proposers: 3 });
      const { delta, acceptors, proposers, learners } = who;
      const { plan } = rough(draw, who, {
        restarts: 45,
        crashes: { others: [[...acceptors, ...learners], 4] },
        partitions: 6,
        requests: 130,
        span: 150,
        up: [...paxos.survivors(draw, acceptors), ...proposers, ...learners],
        calmFor: 1200,
      });
      // A proposer without a value pre-empts the others whenever a learner asks, and then it has nothing to propose.
      const values = valuesOf(draw, proposers.length);
      const all = proposers.map((node, i) => ({ at: 170 * delta, node, request: paxos.propose(values[i] ?? '') }));
      return { plan: { ...plan, requests: [...(plan.requests ?? []), ...all] } };
    },
  }),

  /** There are no crashes or losses, so every pre-empted proposal counts. Each acceptor pauses briefly. */
  paxos.partD.storm({
    id: 'duels',
    title: 'three to five proposers at about the same time; accepts take Δ, and all other messages are almost instant',
    properties: [...progress, ...safety, paxos.duelsAreShort],
    seeds: 26,
    features: withLearners,
    world(draw) {
      const who = company(draw, { acceptors: 3, proposers: 4, learners: 3 });
      const { delta, acceptors, proposers } = who;
      const values = valuesOf(draw, proposers.length);
      return {
        plan: {
          nodes: paxos.agents(who),
          network: paxos.slowAccepts(delta, 0.01, 0.04),
          faults: acceptors.map((node, i) => ({
            kind: 'pause',
            node,
            at: draw.between(delta / 10, 4 * delta, 'busy at', i),
            for: draw.between(delta / 10, delta / 2, 'busy for', i),
          })),
          requests: proposers.map((node, i) => ({
            at: draw.between(delta / 10, 2 * delta, 'propose at', i),
            node,
            request: paxos.propose(values[i] ?? ''),
          })),
          until: 400 * delta,
        },
      };
    },
  }),
];
