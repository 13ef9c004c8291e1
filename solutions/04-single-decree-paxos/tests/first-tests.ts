/** Lab 04, the simplest tests in which proposers meet real acceptors. */
import { script, type Test, unscored } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { DELTA, eventually, learns, persuades } = paxos;
const { ask, expect, assume, wait } = script;

export const firstTests: readonly Test[] = [
  paxos.partB.scenario({
    id: 'lone-proposer',
    title: 'one proposer, and then another one, on a network that loses nothing',
    properties: [paxos.onlyProposed, paxos.uniqueNumbers, unscored(paxos.p2c)],
    ownRule: paxos.chosenInTheEnd,
    world: paxos.calm({ proposers: 2 }, 500),
    script: [
      ask('p1', paxos.propose('x')),
      expect(persuades('p1', 'x'), eventually, 'p1 was asked to propose x, but no acceptor ever accepted it.'),
      ask('p2', paxos.propose('y')),
      assume(
        script.sends('p2', 'a1', { type: 'prepare' }),
        40 * DELTA,
        'p2 was asked to propose y, but sent no prepare.',
      ),
      wait(100 * DELTA), // if p2 sends y, that violates p2c, and not this scenario's own rule
    ],
  }),

  paxos.partB.storm({
    id: 'gentle-proposers',
    title: 'one to five proposers; some messages are lost, proposers crash',
    properties: [
      paxos.uniqueNumbers,
      paxos.interoperable,
      paxos.p2c,
      paxos.onlyProposed,
      paxos.oneValueChosen,
      paxos.nextAttempt,
      paxos.chosenInTheEnd,
    ],
    seeds: 20,
    features: ['lead'],
    world(draw) {
      const who = { ...paxos.company(draw), learners: [] };
      const { acceptors, proposers } = who;
      return paxos.rough(draw, who, {
        restarts: 60,
        requests: 200,
        span: 160,
        up: [...acceptors, draw.pick(proposers, 'survivor')],
        calmFor: 1200,
      });
    },
  }),

  /**
   * Nothing is lost, and no message takes longer than Δ, but accepts are slow and everything else is fast. If proposers
   * answer a refusal immediately with a higher number, each prepare beats the other's accepts, forever.
   */
  paxos.partD.scenario({
    id: 'duel',
    title: 'two proposers; accepts take Δ, and all other messages are almost instant',
    properties: [paxos.duelsEnd, paxos.duelsAreShort],
    ownRule: paxos.duelsEnd,
    world: paxos.calm({ proposers: 2, learners: 1 }, 450, {
      network: paxos.slowAccepts(DELTA, 0.02),
      requests: [
        { at: DELTA / 2, node: 'p1', request: paxos.propose('x') },
        { at: 0.9 * DELTA, node: 'p2', request: paxos.propose('y') },
      ],
    }),
    script: [
      assume(paxos.prepares('p1'), 20 * DELTA, 'p1 never sent a prepare.'),
      expect(learns('l1'), eventually, `No message was lost, but l1 has learned nothing after ${paxos.deltas(400)}.`),
    ],
  }),

  paxos.cost(
    {
      id: 'cold-decision',
      title: 'message delays from the request until all learners know, one proposer',
      ownRule: paxos.decisionDelays,
      world: (draw) => paxos.decision(draw, { acceptors: draw.pick([3, 5], 'acceptors') }),
      fold: paxos.delays,
      unit: 'message delays',
    },
    4,
  ),
];
