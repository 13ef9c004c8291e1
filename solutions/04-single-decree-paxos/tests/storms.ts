/**
 * Lab 04, random schedules. Each run draws its agents, Δ and values from the handout's whole domain, and has its own
 * mix of faults. After healing, a bare majority of acceptors is up. In parts B and C only one proposer is, so backoff
 * is not needed.
 */
import { type Draw, type NodeId, type Test, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { accept, accepted, company, crashes, lossy, mixture, prepare, promises, rough, send, valuesOf } = paxos;

/** The safety properties, checked in the storms of several parts. */
const safety = [paxos.oneValueChosen, paxos.p2c, paxos.uniqueNumbers, paxos.onlyProposed];

/** What a proposer must also do when it has competition. */
const progress = [paxos.duelsEnd, paxos.nothingAfterChoice];

/**
 * The scripted proposers' attempts. Numbers mostly increase, and at some point jump to the top of the range. Some
 * attempts skip phase 1.
 */
function attempts(draw: Draw, acceptors: readonly NodeId[], delta: number) {
  const count = 30;
  const jumpsAt = within(draw, { from: 0, to: count }, 'jumps at');
  const values = valuesOf(draw, count);
  return values.flatMap((_, i) => {
    const from = i < jumpsAt ? 0 : promises.numbers.to - 3 * (count + 3);
    const n = from + 3 * Math.max(0, i + draw.integer(-3, 3, 'n', i)) + (i % 3) + 1;
    const value = values[n % count] ?? ''; // a number has one value
    const at = 3 * i * delta;
    const node = `s${(i % 3) + 1}`;
    return acceptors.flatMap((to, place) => {
      const late = draw.between(delta / 2, 8 * delta, 'accept after', i, place);
      const prepares = draw.chance('prepares', i) < 0.85;
      const accepts = draw.chance('accepts', i, place) < 0.7;
      return [
        ...(prepares ? [{ at, node, request: send(to, prepare(n)) }] : []),
        ...(accepts ? [{ at: at + late, node, request: send(to, accept(n, value)) }] : []),
      ];
    });
  });
}

/**
 * What scripted acceptors tell the learners: first, proposals that too few accept, more often than any timer fires, and
 * from some point on, one that a majority accepts.
 */
function votes(draw: Draw, { acceptors, learners, distinguishedLearner, delta }: paxos.Company, from: number) {
  const majority = Math.floor(acceptors.length / 2) + 1;
  const [chosen = '', ...others] = valuesOf(draw, 8);
  const told = distinguishedLearner ? learners.slice(0, 1) : learners;
  const tell = (at: number, node: NodeId, n: number, value: string) =>
    told.map((learner) => ({ at, node, request: send(learner, accepted(n, value)) }));
  const chosenIn = 7 * from;
  // Much later, when nothing is lost any more, a proposer tells every learner.
  const learned = { type: 'learned', value: chosen } as const;
  const answers = learners.map((to) => ({ at: 5 * from * delta, node: 's1', request: send(to, learned) }));
  return Array.from({ length: 10 * from }, (_, i) => {
    const at = (i * delta) / 2;
    const before = draw.integer(1, chosenIn - 1, 'n', i);
    if (at < from * delta) {
      // The same acceptors each time that this number comes up, and too few.
      const node = acceptors[(before + draw.integer(0, majority - 2, 'voter', i)) % acceptors.length];
      return node === undefined || majority === 1 ? [] : tell(at, node, before, others[before % others.length] ?? '');
    }
    return tell(at, draw.pick(acceptors, 'voter', i), chosenIn, chosen);
  })
    .flat()
    .concat(answers);
}

export const storms: readonly Test[] = [
  paxos.partA.storm({
    id: 'acceptor-storm',
    title: 'reckless scripted proposers; acceptors crash, and messages are lost, duplicated and reordered',
    properties: [paxos.promiseKept, paxos.acceptanceReported, paxos.survivesCrashes, paxos.acceptorAnswers],
    seeds: 50,
    world(draw) {
      const { proposers: _, ...who } = company(draw);
      const { delta, acceptors } = who;
      const scripted = within(draw, { from: 3, to: 5 }, 'scripted');
      const has = mixture(draw);
      return {
        plan: {
          nodes: paxos.agents({ ...who, scripted, alsoScripted: 'learners' }),
          network: { delay: [delta / 10, delta], filters: lossy(draw, delta, has) },
          faults: has('crash') ? crashes(draw, acceptors, 6 * acceptors.length, { span: 90 * delta, delta }) : [],
          requests: attempts(draw, acceptors, delta),
          until: 130 * delta,
        },
      };
    },
  }),

  paxos.partB.storm({
    id: 'proposer-storm',
    title: 'one to five proposers and acceptors; agents crash, links are cut',
    properties: [...safety, paxos.nextAttempt, paxos.chosenInTheEnd],
    seeds: 50,
    world(draw) {
      const who = { ...company(draw), learners: [] };
      const { acceptors, proposers } = who;
      return rough(draw, who, {
        restarts: 90,
        crashes: { acceptors: [acceptors, 6] },
        partitions: 6,
        requests: 270,
        span: 250,
        up: [...paxos.survivors(draw, acceptors), draw.pick(proposers, 'survivor')],
        calmFor: 200,
      });
    },
  }),

  /**
   * Requests arrive more often than any timer fires, until the end. Proposers crash in the first half. After that they
   * must make progress without restarts, although messages of one type are often lost.
   */
  paxos.partB.storm({
    id: 'no-rest',
    title: 'the application never stops asking, and messages of one type are often lost',
    properties: [...safety, paxos.nextAttempt, paxos.chosenInTheEnd],
    seeds: 20,
    world(draw) {
      const who = { ...company(draw, { acceptors: 2 }), learners: [] };
      const { delta, proposers } = who;
      const lost = draw.pick(['prepare', 'promise', 'accept', 'accepted'], 'lost');
      return {
        plan: {
          nodes: paxos.agents(who),
          network: {
            delay: [delta / 10, delta],
            filters: [{ type: lost, chance: 0.7, window: [0, 240 * delta], then: { kind: 'drop' } }],
          },
          faults: crashes(draw, proposers, 60, { span: 170 * delta, delta }),
          requests: valuesOf(draw, 600).map((value, i) => ({
            at: (i * delta) / 2,
            node: draw.pick(proposers, 'proposer', i),
            request: draw.chance('leads', i) < 0.5 ? paxos.lead : paxos.propose(value),
          })),
          until: 300 * delta,
        },
      };
    },
  }),

  paxos.partC.storm({
    id: 'learner-storm',
    title: 'learners crash and are cut off; with or without a distinguished learner',
    properties: [
      paxos.learnedWasChosen,
      paxos.learnedOnce,
      paxos.learnerAsks,
      paxos.whoKnowsTells,
      paxos.learnedInTheEnd,
    ],
    seeds: 40,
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

  /** All other agents are scripted, so mistakes in them cannot interfere. */
  paxos.partC.storm({
    id: 'votes',
    title: 'learners keep hearing of proposals that too few accept, and then of one that is chosen',
    properties: [paxos.learnedWasChosen, paxos.learnedOnce, paxos.learnerAsks, paxos.learnedInTheEnd],
    seeds: 30,
    world(draw) {
      const who = company(draw);
      const { delta, learners } = who;
      const { proposers, ...cast } = who;
      const has = mixture(draw);
      return {
        plan: {
          nodes: paxos.agents({ ...cast, scripted: proposers.length, alsoScripted: 'acceptors' }),
          network: { delay: [delta / 10, delta], filters: lossy(draw, delta, has) },
          faults: has('crash') ? crashes(draw, learners, 2, { span: 40 * delta, delta }) : [],
          requests: votes(draw, who, 50),
          healAt: 240 * delta,
          until: 300 * delta,
        },
      };
    },
  }),

  /** Each agent must obey its own rules however the others behave, so a mistake never costs points in another part. */
  paxos.together.storm({
    id: 'all-together',
    title: 'your acceptors, proposers and learners together; all of them crash, links are cut',
    properties: [
      ...[paxos.promiseKept, paxos.acceptanceReported, paxos.survivesCrashes, paxos.acceptorAnswers],
      ...[paxos.p2c, paxos.uniqueNumbers, paxos.onlyProposed, paxos.nextAttempt],
      ...[paxos.learnedWasChosen, paxos.learnedOnce, paxos.learnerAsks, paxos.whoKnowsTells],
      paxos.nothingAfterChoice,
    ],
    seeds: 20,
    world(draw) {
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
    },
  }),

  paxos.partD.storm({
    id: 'crowd',
    title: 'three to five competing proposers; eventually all of them are up, and the network is healthy',
    properties: [...progress, ...safety],
    seeds: 40,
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
        calmFor: 400,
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
    properties: [...progress, ...safety],
    seeds: 30,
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
          until: 200 * delta,
        },
      };
    },
  }),
];
