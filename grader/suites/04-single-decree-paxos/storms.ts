/**
 * Lab 04, random schedules. Each run draws its agents, Δ and values from all that the handout promises, and its own mixture of
 * faults. After healing a bare majority of acceptors is up; in parts B and C one proposer, so that nobody needs to be patient.
 */
import { type Draw, type NodeId, type Test, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { accept, accepted, company, crashes, lossy, mixture, prepare, promises, rough, send, valuesOf } = paxos;

/** What an acceptor, a proposer or a learner must never do, in whatever part it is tried. */
const safety = [paxos.oneValueChosen, paxos.p2c, paxos.uniqueNumbers, paxos.onlyProposed];

/** What a proposer must do besides, when others are about. */
const progress = [paxos.duelsEnd, paxos.nothingAfterChoice];

/** Attempts of proposers that the test plays: numbers grow, more or less, and jump to the highest; some leave phase 1 out. */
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
 * What acceptors tell learners that the test plays them for: proposals that only some accept, closer together than any timer,
 * and from a certain moment on one that a majority accepts.
 */
function votes(draw: Draw, { acceptors, learners, distinguishedLearner, delta }: paxos.Company, from: number) {
  const majority = Math.floor(acceptors.length / 2) + 1;
  const [chosen = '', ...others] = valuesOf(draw, 8);
  const told = distinguishedLearner ? learners.slice(0, 1) : learners;
  const tell = (at: number, node: NodeId, n: number, value: string) =>
    told.map((learner) => ({ at, node, request: send(learner, accepted(n, value)) }));
  const chosenIn = 7 * from;
  // Long after that, when nothing is lost any more, a proposer answers all.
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
    title: 'reckless proposers, played by the test; acceptors crash, messages are lost, doubled and overtaken',
    properties: [paxos.promiseKept, paxos.acceptanceReported, paxos.survivesCrashes, paxos.acceptorAnswers],
    seeds: 50,
    world(draw) {
      const { proposers: _, ...who } = company(draw);
      const { delta, acceptors } = who;
      const scripted = within(draw, { from: 3, to: 5 }, 'scripted');
      const has = mixture(draw);
      return {
        plan: {
          nodes: paxos.agents({ ...who, scripted, played: 'learners' }),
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
   * Requests come closer together than any timer, until the end. Proposers crash in the first half. Later they must find
   * their way alone, though messages of one type are often lost.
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
    title: 'learners crash and are cut off; with a distinguished learner or without',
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

  /** The test plays everybody else, so no other slip matters. */
  paxos.partC.storm({
    id: 'votes',
    title: 'learners hear without rest of proposals that too few accept, and then of one that is chosen',
    properties: [paxos.learnedWasChosen, paxos.learnedOnce, paxos.learnerAsks, paxos.learnedInTheEnd],
    seeds: 30,
    world(draw) {
      const who = company(draw);
      const { delta, learners } = who;
      const { proposers, ...cast } = who;
      const has = mixture(draw);
      return {
        plan: {
          nodes: paxos.agents({ ...cast, scripted: proposers.length, played: 'acceptors' }),
          network: { delay: [delta / 10, delta], filters: lossy(draw, delta, has) },
          faults: has('crash') ? crashes(draw, learners, 2, { span: 40 * delta, delta }) : [],
          requests: votes(draw, who, 50),
          healAt: 240 * delta,
          until: 300 * delta,
        },
      };
    },
  }),

  /** Each agent must keep its own rules whatever the others are like, so no slip costs the points of another part. */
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
    title: 'three to five proposers all the time; in the end all of them are up, and the network behaves',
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
      // A proposer without a value overtakes the others whenever a learner asks, and then it has nothing to propose.
      const values = valuesOf(draw, proposers.length);
      const all = proposers.map((node, i) => ({ at: 170 * delta, node, request: paxos.propose(values[i] ?? '') }));
      return { plan: { ...plan, requests: [...(plan.requests ?? []), ...all] } };
    },
  }),

  /** Nobody crashes and nothing is lost, so every overtaken proposal counts. Each acceptor is busy for a moment. */
  paxos.partD.storm({
    id: 'duels',
    title: 'three to five proposers at about the same time; accepts take Δ, all other messages hardly any time',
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
