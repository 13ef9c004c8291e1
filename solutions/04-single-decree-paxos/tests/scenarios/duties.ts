/** Lab 04, the simplest situations for those duties in `lab.json` that no other scenario tests in isolation. */

import { type Script, script, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { calm, eventually, propose, says } = paxos;
const { ask, assume, crash, end, expect, heal, hold, reboot, restart, sends, sendsMatching } = script;

const promises = (n: number): Script => [
  says('s1', 'a1', paxos.prepare(n)),
  expect(
    sends('a1', 's1', { type: 'promise' }),
    eventually,
    `a1 had seen no number as high as ${n}, but never promised it.`,
  ),
];

const oneLearner = calm({ scripted: 1, alsoScripted: 'acceptors', learners: 1 }, 500);

export const dutyScenarios: readonly Test[] = [
  paxos.partA.scenario({
    id: 'acceptor-returns',
    title: 'an acceptor promises, restarts, and is asked for another promise',
    properties: [],
    ownRule: paxos.acceptorAnswers,
    world: calm({ acceptors: 1, scripted: 1 }, 900),
    script: [promises(2), reboot('a1'), promises(5)],
  }),

  paxos.partB.scenario({
    id: 'proposer-returns',
    title: 'a proposer crashes after its prepares, restarts, and is given its value again',
    properties: [],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ proposers: 1 }, 900),
    script: [
      hold({ from: 'p1' }),
      ask('p1', propose('x')),
      assume(sendsMatching({ from: 'p1' }), eventually, 'p1 was asked to propose x, but sent nothing.'),
      crash('p1'),
      heal(),
      restart('p1'),
      ask('p1', propose('x')),
      expect(
        paxos.persuades('p1', 'x'),
        eventually,
        'p1 restarted and was asked to propose x, but no acceptor ever accepted it.',
      ),
      end(),
    ],
  }),

  paxos.partB.scenario({
    id: 'bare-majority',
    title: 'two of five acceptors are down',
    properties: [],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ acceptors: 5, proposers: 2 }, 500),
    script: [
      crash('a4'),
      crash('a5'),
      ask('p2', propose('x')), // p1 might use number 1, which needs no promises
      expect(
        paxos.persuades('p2', 'x', 5),
        eventually,
        'p2 was asked to propose x. Three of five acceptors are up, but none of them ever accepted it.',
      ),
      end(),
    ],
  }),

  paxos.partC.scenario({
    id: 'all-accept',
    title: 'every acceptor tells a learner of the same proposal',
    properties: [],
    ownRule: paxos.learnedInTheEnd,
    world: oneLearner,
    script: [
      ['a1', 'a2', 'a3'].map((node) => says(node, 'l1', paxos.accepted(3, 'x'))),
      expect(paxos.learns('l1'), eventually, 'All acceptors told l1 of proposal 3 (x), but it never learned x.'),
    ],
  }),

  paxos.partC.scenario({
    id: 'hears-nothing',
    title: 'a learner hears nothing, and there is one proposer to ask',
    properties: [],
    ownRule: paxos.learnedInTheEnd,
    world: oneLearner,
    script: [expect(sends('l1', 's1', { type: 'query' }), eventually, 'l1 has heard nothing, but never asks s1.')],
  }),
];
