/** Lab 04 A, hand-written schedules. The proposers and learners are scripted, so no other part is needed. */

import { script, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { accept, expectAcceptance, expectPromise, prepare, says, soon } = paxos;
const { scenario } = paxos.partA;
const { crashInside, never, reboot, restart, sends, wait } = script;

/** A value that a program might split when it reads it back from storage. */
const wine = 'red wine, dry';
const cast: paxos.Cast = { acceptors: 1, scripted: 2, learners: 2, alsoScripted: 'learners' };

export const acceptorScenarios: readonly Test[] = [
  /** Its last acceptance is the one that counts. */
  scenario({
    id: 'accepted-twice',
    title: 'an acceptor accepts, and later accepts something else',
    properties: [paxos.acceptanceReported, paxos.acceptorStatus],
    ownRule: paxos.acceptorAnswers,
    world: paxos.calm(cast, 200),
    script: [
      expectPromise('s1', 3),
      expectAcceptance('s1', 3, 'x', ['s1']),
      expectPromise('s2', 6),
      expectAcceptance('s2', 6, 'y', ['l2']),
      expectPromise('s1', 9),
    ],
  }),

  /** Two prepares are reordered, and the older one must not lower the promise. */
  scenario({
    id: 'older-prepare',
    title: 'a lower-numbered prepare arrives after a higher-numbered one, followed by its accept',
    properties: [paxos.promiseKept],
    ownRule: paxos.acceptorAnswers,
    world: paxos.calm(cast, 200),
    script: [
      expectPromise('s1', 2),
      expectPromise('s2', 7),
      says('s1', 'a1', prepare(4)),
      wait(soon),
      says('s1', 'a1', accept(4, 'x')),
      wait(soon),
      says('s1', 'a1', accept(2, 'x')), // unlike the last one, this needs no liberty
      wait(soon),
      expectAcceptance('s2', 7, 'y', ['s2']),
    ],
  }),

  scenario({
    id: 'one-learner-is-told',
    title: 'an acceptor is asked to accept a proposal, and one of the learners is distinguished',
    properties: [],
    ownRule: paxos.acceptorConventions,
    world: paxos.calm({ ...cast, distinguishedLearner: true }, 200),
    script: [
      expectPromise('s1', 2),
      expectAcceptance('s1', 2, 'x', ['l1', 's1']),
      never(
        sends('a1', 'l2', { type: 'accepted' }),
        soon,
        paxos.bypassesDistinguished({ node: 'a1', to: 'l2', proposal: { n: 2, value: 'x' }, distinguished: 'l1' }),
      ),
    ],
  }),

  scenario({
    id: 'after-a-crash',
    title: 'an acceptor promises and crashes, accepts and crashes, accepts the same value again and crashes',
    properties: [paxos.survivesCrashes, paxos.acceptanceReported],
    ownRule: paxos.acceptorAnswers,
    world: paxos.calm(cast, 200),
    script: [
      expectPromise('s2', 3),
      expectPromise('s1', 4),
      reboot('a1'),
      says('s2', 'a1', accept(3, 'x')),
      wait(soon),
      expectAcceptance('s1', 4, wine, ['l1']),
      reboot('a1'),
      expectPromise('s2', 10),
      expectAcceptance('s2', 10, wine, ['s2']), // the same value, and a number that sorts lower as a string
      reboot('a1'),
      expectPromise('s1', 11),
    ],
  }),

  scenario({
    id: 'restart-cut-off',
    title: 'an acceptor crashes at every point of a restart: with nothing stored, with a promise, with an acceptance',
    properties: [paxos.survivesCrashes],
    ownRule: paxos.acceptorAnswers,
    world: paxos.calm(cast, 200),
    script: [
      paxos.crashesWhileRestarting('a1'),
      expectPromise('s1', 2),
      paxos.crashesWhileRestarting('a1'),
      says('s2', 'a1', accept(1, 'x')),
      wait(soon),
      expectAcceptance('s1', 2, 'y', ['l1']),
      paxos.crashesWhileRestarting('a1'),
      expectPromise('s2', 3),
    ],
  }),

  scenario({
    id: 'numbers-leap',
    title: 'an acceptor accepts a small number, promises two that need more than 32 bits, and crashes',
    properties: [paxos.survivesCrashes, paxos.acceptanceReported],
    ownRule: paxos.acceptorAnswers,
    world: paxos.calm(cast, 200),
    script: [
      expectPromise('s1', 3),
      expectAcceptance('s1', 3, 'x', ['s1']),
      expectPromise('s2', 2 ** 32),
      expectPromise('s1', 2 ** 32 + 1),
      reboot('a1'),
      says('s2', 'a1', accept(8, 'y')),
      wait(soon),
      expectPromise('s2', paxos.promises.numbers.to),
    ],
  }),

  /**
   * The nth acceptance is interrupted after n effects. In any design, one of them is stored but not yet announced to
   * everyone.
   */
  scenario({
    id: 'answer-cut-off',
    title: 'an acceptor crashes at every point of an acceptance, and is asked to accept the same proposal again',
    properties: [paxos.survivesCrashes],
    ownRule: paxos.acceptorConventions,
    world: paxos.calm(cast, 300),
    script: [1, 2, 3].map((keep) => [
      expectPromise('s1', keep),
      crashInside('a1', keep),
      says('s1', 'a1', accept(keep, 'x')),
      wait(soon),
      restart('a1'),
      expectAcceptance('s1', keep, 'x', ['l1', 'l2', 's1']),
    ]),
  }),
];
