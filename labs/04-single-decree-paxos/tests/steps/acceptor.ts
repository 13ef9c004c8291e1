/** The checks of part A: your acceptor among scripted proposers and learners. */

import { type AnyProperty, type Instruction, lessonStep, type NodeId, type Script, typed, withHint } from '#course';
import type { PaxosMessage } from '../../messages.ts';
import * as paxos from '../index.ts';
import { UNTIL } from './common.ts';

const { accept, calm, crashesWhileRestarting, DELTA, expectAcceptance, expectPromise, prepare, reaction, says, soon } =
  paxos;

const { crashInside, expect, never, reboot, restart, sendsMatching, status, wait } = typed<paxos.PaxosTypes>().script;

/** The node handles `cause`, but crashes after `keep` effects. Then it restarts. */
const interrupted = (node: NodeId, keep: number, cause: Instruction): Script => [
  crashInside(node, keep),
  cause,
  wait(DELTA),
  restart(node),
];

/** Your acceptor a1, and the scripted proposers s1 and s2. */
const acceptor = (hint: string, script: Script, properties: AnyProperty[] = [], cast: paxos.Cast = {}) =>
  withHint(hint, {
    protocol: paxos.partA.protocol,
    world: calm({ acceptors: 1, scripted: 2, alsoScripted: 'learners', ...cast }, UNTIL),
    properties,
    script,
  });

const receives = (message: PaxosMessage): Script => [says('s1', 'a1', message), wait(soon)];
const promises5 = expectPromise('s1', 5);
const accepts5 = [promises5, expectAcceptance('s1', 5, 'y', ['s1'])];
const keepsItsWord = [paxos.promiseKept, paxos.acceptanceReported, paxos.survivesCrashes];

/** A refusal is optional, but it must be right. */
const noWrongRefusal = never(
  sendsMatching({ type: 'refused', where: ({ n, promised }) => n !== 3 || promised !== 5 }),
  reaction,
  'a1 had promised 5 and was asked about 3, so its refusal should say n: 3, promised: 5.',
);

const promise = lessonStep('A1', 'Promise', 'acceptor.ts', [
  acceptor(
    'From the prepare to the promise',
    [
      expectPromise('s1', 1),
      expect(status('a1', { promised: 1 }), reaction, 'a1 promised 1, but its status does not say so.'),
      expectPromise('s2', 8),
      never(sendsMatching({ from: 'a1' }), reaction, 'a1 should have sent only one promise, to s2.'),
    ],
    [paxos.acceptanceReported, paxos.acceptorStatus],
  ),
  acceptor('Letting a late prepare lower the promise', [
    promises5,
    says('s2', 'a1', prepare(3)),
    never(
      sendsMatching({ type: 'promise' }),
      reaction,
      'a1 had promised 5, but answered a prepare for 3 with a promise.',
    ),
    never(
      status('a1', (it) => it?.promised !== 5),
      1,
      'A prepare for 3 changed the promise of a1, which was 5.',
    ),
  ]),
  acceptor('Mixing up the numbers in a refusal', [promises5, says('s2', 'a1', prepare(3)), noWrongRefusal]),
]);

const tellsOnly = (learners: NodeId[]): Script => [
  promises5,
  expectAcceptance('s1', 5, 'y', ['s1', ...learners]),
  never(
    sendsMatching({ from: 'a1' }),
    reaction,
    `a1 should have told only these agents, once each: s1, ${learners.join(', ')}.`,
  ),
];

const acceptProposals = lessonStep('A2', 'Accept', 'acceptor.ts', [
  acceptor('Refusing the promised number', accepts5),
  acceptor(
    'What to remember',
    [
      accepts5,
      expectPromise('s2', 6),
      expectPromise('s2', 8),
      expectAcceptance('s2', 8, 'z', ['s2']),
      expectPromise('s1', 9),
    ],
    [paxos.acceptanceReported, paxos.acceptorStatus],
  ),
  acceptor(
    'Which proposals to accept',
    [promises5, says('s2', 'a1', accept(3, 'x')), noWrongRefusal, expectPromise('s2', 8)],
    keepsItsWord,
  ),
  acceptor('Which proposals to accept', [accepts5, receives(accept(5, 'y')), expectAcceptance('s2', 8, 'y', ['s2'])]),
  acceptor(
    'Letting a late accept replace a newer one',
    [expectPromise('s1', 1), expectAcceptance('s2', 4, 'y', ['s2']), receives(accept(1, 'x')), promises5],
    keepsItsWord,
  ),
  acceptor('Telling the wrong learners', tellsOnly(['l1', 'l2']), [], { learners: 2 }),
  acceptor('Telling the wrong learners', tellsOnly(['l1']), [], { learners: 2, distinguishedLearner: true }),
]);

/** Gives an acceptor that has forgotten number 5 the chance to show it. */
const testsMemory = [receives(accept(3, 'x')), expectPromise('s2', 8)];

const remember = lessonStep('A3', 'Remember', 'acceptor.ts', [
  acceptor('Never calling recover', [
    accepts5,
    reboot('a1'),
    // One that has restored anything at all goes on to the next checks.
    expect(
      status('a1', (it) => it?.promised !== 0 || it.accepted !== null),
      reaction,
      'a1 promised 5 and accepted y before its crash, but after the restart its status shows neither.',
    ),
  ]),
  acceptor('Remembering only half', [promises5, reboot('a1'), testsMemory], keepsItsWord),
  acceptor(
    'Remembering only half',
    [
      accepts5,
      reboot('a1'),
      testsMemory,
      reboot('a1'),
      receives(accept(7, 'x')),
      expectPromise('s1', 9),
      expectAcceptance('s2', 12, 'y', ['s2']),
      reboot('a1'),
      receives(accept(9, 'y')),
      expectPromise('s1', 13),
    ],
    keepsItsWord,
  ),
  acceptor('Answering before storing', [interrupted('a1', 1, says('s1', 'a1', prepare(5))), testsMemory], keepsItsWord),
  ...[1, 2].map((keep) =>
    acceptor(
      'Answering before storing',
      [promises5, interrupted('a1', keep, says('s1', 'a1', accept(5, 'y'))), testsMemory],
      keepsItsWord,
      { learners: 1 },
    ),
  ),
  acceptor('Starting up', [accepts5, crashesWhileRestarting('a1'), testsMemory], keepsItsWord),
  acceptor('Starting up', [
    promises5,
    interrupted('a1', 1, says('s1', 'a1', accept(5, 'y'))),
    expectAcceptance('s1', 5, 'y', ['s1']),
  ]),
]);

export const acceptorChecks = [promise, acceptProposals, remember].flat();
