/**
 * This lab's public tests. Their rules are in `rules/`. `npx lockstep grade 04` also runs hidden tests, which check the
 * same rules with more schedules.
 */
import { steps, type Test } from '#course';
import * as paxos from './rules/index.ts';

const { accepted, DELTA, eventually, learns, persuades, says } = paxos;
const { ask, expect, given, never } = steps;

export const publicTests: readonly Test[] = [
  // ── A. Acceptor ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** The proposer s1 and the learners are scripted. */
  paxos.partA.scenario({
    id: 'promise-and-accept',
    title: 'one acceptor is asked for promises and acceptances, in order and out of order',
    properties: [paxos.promiseKept, paxos.acceptanceReported],
    ownRule: paxos.acceptorAnswers,
    world: paxos.calm({ acceptors: 1, scripted: 1, learners: 2, alsoScripted: 'learners' }, 50),
    script: [
      ...paxos.expectPromise('s1', 5),
      says('s1', 'a1', paxos.accept(3, 'x')),
      ...paxos.expectAcceptance('s1', 5, 'y', ['l1', 'l2', 's1']),
      ...paxos.expectPromise('s1', 8),
    ],
  }),

  // ── B. Proposer ───────────────────────────────────────────────────────────────────────────────────────────────────

  paxos.partB.scenario({
    id: 'lone-proposer',
    title: 'one proposer, and then another one, on a network that loses nothing',
    properties: [paxos.onlyProposed, paxos.uniqueNumbers],
    ownRule: paxos.chosenInTheEnd,
    world: paxos.calm({ proposers: 2 }, 500),
    script: [
      ask('p1', paxos.propose('x')),
      expect(persuades('p1', 'x'), eventually, 'p1 was asked to propose x, but no acceptor ever accepted it.'),
      ask('p2', paxos.propose('y')),
      given(
        steps.sends('p2', 'a1', { type: 'prepare' }),
        40 * DELTA,
        'p2 was asked to propose y, but sent no prepare.',
      ),
      never(
        steps.sends('p2', 'a1', { type: 'accept', value: 'y' }),
        100 * DELTA,
        'x is already chosen, but when p2 was asked to propose y, it asked a1 to accept y.',
      ),
    ],
  }),

  paxos.partB.storm({
    id: 'gentle-proposers',
    title: 'one to five proposers; some messages are lost, proposers crash',
    properties: [
      paxos.uniqueNumbers,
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

  // ── C. Learner ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** The acceptors are scripted. */
  paxos.partC.scenario({
    id: 'counting',
    title: 'a learner hears from one acceptor after another',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: paxos.calm({ scripted: 1, learners: 1, alsoScripted: 'acceptors' }, 50),
    script: [
      says('a1', 'l1', accepted(4, 'x')),
      says('a1', 'l1', accepted(4, 'x')),
      never(learns('l1'), 2 * DELTA, 'l1 learned a value that only a1 has accepted.'),
      says('a2', 'l1', accepted(7, 'x')),
      never(
        learns('l1'),
        2 * DELTA,
        'l1 learned x, but a1 accepted it with number 4 and a2 with number 7, so it is not chosen with either.',
      ),
      says('a3', 'l1', accepted(7, 'x')),
      expect(
        learns('l1', 'x'),
        paxos.reaction,
        'a2 and a3 have accepted proposal 7 (x) and told l1, but it did not learn x.',
      ),
    ],
  }),

  // ── D. Progress ───────────────────────────────────────────────────────────────────────────────────────────────────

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
      given(paxos.prepares('p1'), 20 * DELTA, 'p1 never sent a prepare.'),
      expect(
        learns('l1'),
        eventually,
        'No message was lost, but l1 has learned nothing after 400 Δ: p1 and p2 keep pre-empting each other.',
      ),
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
