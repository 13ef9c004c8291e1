/**
 * This lab's public tests. Each runs one kind of your agents among scripted ones, so it needs no other part. Their
 * rules are in `rules/`. `npx lockstep grade 04` also runs hidden tests, which check the same rules with more
 * schedules.
 */

import { script, type Test, unscored } from '#course';
import * as paxos from './index.ts';

const {
  accept,
  accepted,
  agreement,
  calm,
  DELTA,
  eventually,
  expectAcceptance,
  expectPromise,
  learns,
  persuades,
  prepare,
  propose,
  reaction,
  says,
  withReplies,
} = paxos;
const { ask, crash, end, expect, heal, hold, may, never, restart, sends, wait } = script;

export const publicTests: readonly Test[] = [
  // ── A. Acceptor ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** The proposer s1 and the learners are scripted. */
  paxos.partA.scenario({
    id: 'promise-and-accept',
    title: 'one acceptor is asked for promises and acceptances, in order and out of order',
    properties: [paxos.promiseKept, paxos.acceptanceReported],
    ownRule: paxos.acceptorAnswers,
    world: calm({ acceptors: 1, scripted: 1, learners: 2, alsoScripted: 'learners' }, 50),
    script: [
      expectPromise('s1', 5),
      says('s1', 'a1', accept(3, 'x')),
      expectAcceptance('s1', 5, 'y', ['l1', 'l2', 's1']),
      expectPromise('s1', 8),
    ],
  }),

  /** s1's accepts are so late that s2 has already had y chosen, by a majority that has crashed since. */
  paxos.partA.scenario({
    id: 'overtaken',
    title: 'three acceptors; one scripted proposer overtakes another, and two acceptors crash',
    properties: [paxos.oneValueChosen],
    ownRule: paxos.acceptorAnswers,
    world: calm({ scripted: 2 }, 100),
    script: [
      ['a1', 'a2'].map((acceptor) => expectPromise('s1', 1, acceptor)),
      ['a2', 'a3'].map((acceptor) => expectPromise('s2', 2, acceptor)),
      ['a2', 'a3'].map((acceptor) => expectAcceptance('s2', 2, 'y', ['s2'], acceptor)),
      ['a2', 'a3'].map((acceptor) => [crash(acceptor), wait(DELTA), restart(acceptor)]),
      ['a1', 'a2', 'a3'].map((acceptor) => says('s1', acceptor, accept(1, 'x'))),
      wait(reaction),
      says('s1', 'a3', prepare(1)), // an occasion to take the liberty `reports-higher`
      wait(reaction),
    ],
  }),

  /** a2 and a3 promise both numbers, so each proposer has its majority. */
  paxos.partA.scenario({
    id: 'accept-without-promise',
    title: 'an acceptor misses a prepare and receives its accept; then older messages arrive',
    properties: [paxos.promiseKept, paxos.acceptanceReported].map(unscored),
    ownRule: paxos.acceptorAnswers,
    world: calm({ scripted: 2 }, 100),
    script: [
      ['a1', 'a2', 'a3'].map((acceptor) => expectPromise('s1', 1, acceptor)),
      ['a2', 'a3'].map((acceptor) => expectPromise('s2', 4, acceptor)),
      says('s2', 'a1', accept(4, 'y')),
      wait(reaction),
      says('s1', 'a1', accept(1, 'x')),
      wait(reaction),
      expectPromise('s1', 5),
      says('s1', 'a1', prepare(5)),
      says('s1', 'a1', accept(1, 'x')),
      says('s2', 'a1', prepare(4)),
      says('s2', 'a1', accept(4, 'y')),
      wait(reaction),
    ],
  }),

  // ── B. Proposer ───────────────────────────────────────────────────────────────────────────────────────────────────

  paxos.proposerIn('B').scenario({
    id: 'first-proposal',
    title: 'one proposer, and scripted acceptors that agree to everything',
    properties: [paxos.onlyProposed],
    ownRule: paxos.chosenInTheEnd,
    world: withReplies({ proposers: 1 }, 500, (_, message) => agreement(message, null)),
    script: [
      ask('p1', propose('x')),
      expect(persuades('p1', 'x'), eventually, 'p1 was asked to propose x, but no acceptor ever accepted it.'),
    ],
  }),

  /**
   * s1 has been here before, with the numbers 3, 5 and 7. a3 is silent. The numbers are small because refusals are
   * optional (§2.2): a proposer that ignores them, and just counts up, must get past s1 too.
   */
  paxos.proposerIn('B').scenario({
    id: 'earlier-proposals',
    title: 'scripted acceptors refuse low numbers, and then report two earlier proposals',
    properties: [paxos.onlyProposed, paxos.p2c],
    ownRule: paxos.chosenInTheEnd,
    world: withReplies({ proposers: 1, scripted: 1 }, 500, (acceptor, message) => {
      if (acceptor === 'a3') return undefined;
      if (message.n <= 7) return { type: 'refused', n: message.n, promised: 7 };
      return agreement(message, acceptor === 'a1' ? { n: 3, value: 'x' } : { n: 5, value: 'y' });
    }),
    script: [
      ask('p1', propose('z')),
      expect(
        sends(paxos.anyAcceptor(), 'p1', { type: 'accepted' }),
        eventually,
        'a1 and a2 refuse every number up to 7 and agree to any higher one, but p1 never got a proposal accepted.',
      ),
    ],
  }),

  paxos.proposerIn('B').scenario({
    id: 'changing-majority',
    title: 'two acceptors promise, but the accepts are lost; then the third takes the place of one of them',
    properties: [unscored(paxos.onlyProposed)],
    ownRule: paxos.chosenInTheEnd,
    world: withReplies({ proposers: 1 }, 500, (_, message) => agreement(message, null)),
    script: [
      hold({ to: 'a3' }),
      hold({ type: 'accept' }),
      ask('p1', propose('x')),
      wait(40 * DELTA),
      crash('a1'),
      heal(),
      expect(persuades('p1', 'x'), eventually, 'a2 and a3 agree to everything, but p1 never got x accepted.'),
    ],
  }),

  /**
   * a1, a2 and a3 have chosen proposal 2 (x), and s1 keeps proposing x with the number just above p1's. It gets its
   * promises from a1, a2 and a4, so a3 accepts without having promised, and can still promise p1's number. a5 would
   * accept another value from p1, and the next proposer could find that one above proposal 2.
   */
  paxos.proposerIn('B').scenario({
    id: 'higher-report',
    title: 'of five scripted acceptors, one reports a proposal with a higher number than the one that it promises',
    properties: [unscored(paxos.p2c)],
    ownRule: paxos.chosenInTheEnd,
    world: withReplies({ acceptors: 5, proposers: 1, scripted: 1 }, 600, (acceptor, message) => {
      if (acceptor === 'a2' || message.type === 'accept' || message.n <= 2) return undefined;
      if (acceptor === 'a1') return agreement(message, { n: 2, value: 'x' });
      return agreement(message, acceptor === 'a3' ? { n: message.n + 1, value: 'x' } : null);
    }),
    script: [
      hold({ to: 'a1' }),
      ask('p1', propose('z')),
      // It may also discard the promise from a3, or give up a number that it sees has been overtaken.
      may(sends('p1', paxos.anyAcceptor(5), { type: 'accept', value: 'x' }), 150 * DELTA),
      crash('a3'),
      heal(),
      expect(
        sends('p1', paxos.anyAcceptor(5), { type: 'accept', value: 'x' }),
        eventually,
        'a1, a4 and a5 promise every number above 2, and a1 reports proposal 2 (x), but p1 did not go on to propose x.',
      ),
      end(),
    ],
  }),

  // ── C. Learner ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** The acceptors are scripted. */
  paxos.partC.scenario({
    id: 'counting',
    title: 'a learner hears from one acceptor after another',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 1, learners: 1, alsoScripted: 'acceptors' }, 50),
    script: [
      says('a1', 'l1', accepted(4, 'x')),
      says('a1', 'l1', accepted(4, 'x')),
      never(learns('l1'), 2 * DELTA, 'l1 learned a value that only a1 has accepted.'),
      says('a2', 'l1', accepted(7, 'x')),
      never(
        learns('l1'),
        2 * DELTA,
        'l1 learned a value, but a1 accepted x with number 4 and a2 with number 7, so x need not be chosen.',
      ),
      says('a3', 'l1', accepted(7, 'x')),
      expect(
        learns('l1', 'x'),
        reaction,
        'a2 and a3 have accepted proposal 7 (x) and told l1, but it did not learn x.',
      ),
    ],
  }),

  // ── D. Progress ───────────────────────────────────────────────────────────────────────────────────────────────────

  paxos.proposerIn('D').scenario({
    id: 'head-start',
    title: 'a proposer is told to lead, scripted acceptors agree to everything, and the value arrives later',
    properties: [paxos.staysReady],
    ownRule: paxos.stableProposer,
    world: withReplies({ proposers: 1 }, 50, (_, message) => agreement(message, null)),
    script: [
      ask('p1', paxos.lead),
      expect(paxos.prepares('p1'), 4 * DELTA, 'p1 was told to lead, but sent no prepare.'),
      wait(2 * DELTA),
      ask('p1', propose('x')),
      expect(
        sends('p1', paxos.anyAcceptor(), { type: 'accept', value: 'x' }),
        DELTA / 2,
        'p1 was told to lead, and every prepare is answered with a promise within Δ. When p1 was asked to propose x, ' +
          `${paxos.deltas(2)} after its first prepare, it did not send an accept for x at once.`,
      ),
    ],
  }),

  paxos.proposerIn('D').scenario({
    id: 'head-start-of-two',
    title: 'a proposer is told to lead, two of three acceptors agree to everything, and the value arrives later',
    properties: [],
    ownRule: paxos.stableProposer,
    world: withReplies({ proposers: 1 }, 500, (acceptor, message) =>
      acceptor === 'a3' ? undefined : agreement(message, null),
    ),
    script: [
      ask('p1', paxos.lead),
      wait(6 * DELTA),
      ask('p1', propose('x')),
      expect(persuades('p1', 'x'), eventually, 'a1 and a2 agree to everything, but p1 never got x accepted.'),
    ],
  }),
];
