/** Lab 04 D, hand-written schedules in which proposers pre-empt each other. */

import { type NodeId, type Scenario, script, symmetric, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { calm, DELTA, learns, promises, propose } = paxos;
const { scenario } = paxos.partD;
const { assume, expect } = script;

interface Rivalry extends Pick<Scenario, 'id' | 'title'> {
  readonly cast: paxos.Cast & { readonly proposers: number };
  /** The time from one proposer's request to the next one's, in Δ. */
  readonly gap: number;
  /** How long a message takes, in Δ. Accepts always take Δ. */
  readonly delay: number;
  readonly tieOrder?: readonly NodeId[];
}

/** A duel that nothing but the proposers can end, because no delay and no order of events is left to chance. */
function rivalry({ cast, gap, delay, tieOrder = [], ...test }: Rivalry): Scenario {
  const { plan } = calm({ ...cast, learners: 1 }, 450, {
    network: paxos.slowAccepts(DELTA, delay),
    requests: paxos.named('p', cast.proposers).map((node, i) => ({
      at: (1 + i * gap) * DELTA,
      node,
      request: propose(`v${i + 1}`),
    })),
  });
  return scenario({
    ...test,
    properties: [paxos.duelsEnd],
    ownRule: paxos.duelsEnd,
    world: { plan: symmetric(plan, { delay: delay * DELTA, tieOrder }) },
    script: [
      expect(
        learns('l1'),
        paxos.eventually,
        `No message was lost, but l1 has learned nothing after ${paxos.deltas(400)}.`,
      ),
    ],
  });
}

/**
 * Nothing is lost, and no message takes longer than Δ, but accepts are slow and everything else is fast. If proposers
 * answer a refusal immediately with a higher number, each prepare beats the other's accepts, forever.
 */
export const duel = scenario({
  id: 'duel',
  title: 'two proposers; accepts take Δ, and all other messages are almost instant',
  properties: [paxos.duelsEnd, paxos.duelsAreShort],
  ownRule: paxos.duelsEnd,
  world: calm({ proposers: 2, learners: 1 }, 450, {
    network: paxos.slowAccepts(DELTA, 0.02),
    requests: [
      { at: DELTA / 2, node: 'p1', request: propose('x') },
      { at: 0.9 * DELTA, node: 'p2', request: propose('y') },
    ],
  }),
  script: [
    assume(paxos.prepares('p1'), 20 * DELTA, 'p1 never sent a prepare.'),
    expect(
      learns('l1'),
      paxos.eventually,
      `No message was lost, but l1 has learned nothing after ${paxos.deltas(400)}.`,
    ),
  ],
});

export const duelScenarios: readonly Test[] = [
  scenario({
    id: 'three-way-duel',
    title: 'three proposers with five acceptors; accepts take Δ, and all other messages are almost instant',
    properties: [paxos.duelsEnd, paxos.duelsAreShort],
    ownRule: paxos.duelsEnd,
    world: calm({ acceptors: 5, proposers: 3, learners: 2 }, 450, {
      network: paxos.slowAccepts(DELTA, 0.01),
      requests: [0.5, 0.8, 1.1].map((at, i) => ({ at: at * DELTA, node: `p${i + 1}`, request: propose(`v${i + 1}`) })),
    }),
    script: [
      assume(paxos.prepares('p2', 5), 40 * DELTA, 'p2 never sent a prepare.'),
      expect(
        learns('l1'),
        paxos.eventually,
        `No message was lost, but l1 has learned nothing after ${paxos.deltas(400)}.`,
      ),
    ],
  }),

  /** If both use the same numbers, each gets half of the promises, every time. */
  rivalry({
    id: 'dead-heat',
    title: 'two proposers start at the same instant, and each reaches two of four acceptors first',
    cast: { acceptors: 4, proposers: 2 },
    gap: 0,
    delay: 0.02,
    tieOrder: ['p1', 'a1', 'a2', 'p2', 'a3', 'a4'],
  }),

  /** If each just retries with its next number after a fixed time, they go round in this order forever. */
  rivalry({
    id: 'in-turn',
    title: 'many proposers start one after another, each just in time to pre-empt the previous one',
    cast: { proposers: promises.proposers.to },
    gap: 1.9,
    delay: 1,
  }),
];
