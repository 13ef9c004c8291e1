/** The checks of part B: your proposer among scripted acceptors. */

import { filters, lessonStep, times, typed } from '#course';
import type { Proposal } from '../../messages.ts';
import * as paxos from '../index.ts';
import {
  BRIEFLY,
  enters,
  expectAccept,
  finishes,
  inPhase,
  keepsPreparing,
  LATER,
  newer,
  noAccept,
  noPrepare,
  older,
  oneAtATime,
  prepares,
  proposer,
  proposes,
  reachesPhase2,
  refusal,
  reporting,
  retriesAccepts,
  type Setup,
  silent,
  starts,
} from './common.ts';
import { numbersGrow, REPEATS_MAX } from './rules.ts';

const { agreement, anyAcceptor, DELTA, named } = paxos;

const { ask, discard, expect, hold, may, never, reboot, release, sends, sendsMatching, wait } =
  typed<paxos.PaxosTypes>().script;

const prepareANumber = lessonStep('B1', 'Prepare', 'proposer.ts', [
  proposer(
    'Starting an attempt',
    { ...silent, scripted: 1 },
    [
      proposes,
      anyAcceptor().map((to) =>
        expect(sends('p1', to, { type: 'prepare' }), LATER, `p1 was asked to propose, but sent ${to} no prepare.`),
      ),
      enters('prepare', 'The prepares have been sent'),
      never(
        sendsMatching({ from: 'p1', to: ['p1', 's1'] }),
        1,
        'p1 sent a message to a proposer, and not only to the acceptors.',
      ),
    ],
    [paxos.proposerStatus],
  ),
  proposer(
    'Reusing a number after a crash',
    { ...silent, scripted: 1 },
    times(3, () => [starts(), reboot('p1')]),
    [numbersGrow],
  ),
  proposer(
    'Sharing numbers with another proposer',
    { ...silent, proposers: 4, acceptors: 1 },
    times(2, () => named('p', 4).map((node) => [starts(node), reboot(node)])),
    [paxos.interoperable],
  ),
  proposer('Starting again at every request', silent, [
    starts(),
    proposes,
    noPrepare('An attempt was already running'),
  ]),
]);

const adopts = (...reports: (Proposal | null)[]) =>
  proposer(
    'Taking the wrong report',
    reporting(...reports),
    [proposes, expectAccept('y', 'The highest-numbered report was proposal 2 (y)', DELTA)],
    [paxos.onlyProposed],
  );

const propose = lessonStep('B2', 'Propose', 'proposer.ts', [
  proposer(
    'From the promises to the accept',
    { scripted: 1, filters: [filters.drop({ to: 'a3' }), filters.drop({ type: 'accept' })] },
    [
      reachesPhase2,
      expect(sends('p1', 'a2', { type: 'accept', value: 'x' }), DELTA, 'a2 promised too, but p1 sent it no accept.'),
      enters('accept', 'The accepts have been sent'),
    ],
    [paxos.p2c],
  ),
  proposer('From the promises to the accept', { acceptors: 4, filters: [filters.drop({ to: ['a3', 'a4'] })] }, [
    starts(),
    noAccept('Only two of four acceptors had promised'),
  ]),
  adopts(older, newer),
  adopts(newer, older),
  adopts(newer, null),
  adopts(null, newer),
  proposer('From the promises to the accept', reporting(newer, null), [proposes, wait(DELTA)], [paxos.p2c]),
  proposer(
    'Counting the wrong promises',
    { filters: [filters.drop({ to: ['a2', 'a3'] }), filters.duplicate({ type: 'promise' }, 1)] },
    [starts(), noAccept('Both promises came from a1')],
  ),
  proposer('Counting the wrong promises', {}, [
    hold({ type: 'promise' }),
    starts(),
    wait(BRIEFLY),
    reboot('p1'),
    hold({ type: 'prepare' }),
    starts(),
    release({ type: 'promise' }),
    noAccept('The promises were for the number from before the crash'),
  ]),
  proposer(
    'Proposing again at a late promise',
    reporting(null, null, newer),
    [
      hold({ type: 'accept' }),
      reachesPhase2,
      never(sends('p1', 'a1', { type: 'accept' }), BRIEFLY, 'The third promise made p1 send a1 a second accept.'),
    ],
    [paxos.uniqueNumbers],
  ),
]);

const notFinished = (why: string) => never(inPhase('idle'), BRIEFLY, `${why}, but p1 went back to \`idle\`.`);

const finish = lessonStep('B3', 'Finish', 'proposer.ts', [
  proposer('Counting to a majority', { filters: [filters.drop({ to: 'a3' })] }, finishes),
  proposer('Counting to a majority', { acceptors: 4, filters: [filters.drop({ type: 'accept', to: ['a3', 'a4'] })] }, [
    reachesPhase2,
    notFinished('Only two of four acceptors had accepted'),
  ]),
  proposer(
    'Counting the wrong acceptances',
    { filters: [filters.drop({ type: 'accept', to: ['a2', 'a3'] }), filters.duplicate({ type: 'accepted' }, 1)] },
    [reachesPhase2, notFinished('Both acceptances came from a1')],
  ),
  proposer('Counting the wrong acceptances', { filters: [filters.drop({ to: 'a3' })] }, [
    hold({ type: 'accept', to: 'a2' }),
    hold({ type: 'accepted' }),
    reachesPhase2,
    wait(BRIEFLY),
    reboot('p1'),
    discard({ type: 'accept' }),
    hold({ type: 'accept' }),
    reachesPhase2,
    release({ type: 'accept', to: 'a2' }),
    wait(BRIEFLY / 2),
    release({ type: 'accepted' }),
    notFinished('a1 had accepted only the number from before the crash, and a2 only the new one'),
  ]),
  proposer('Starting again after the choice', {}, [
    finishes,
    ask('p1', paxos.propose('y')),
    noPrepare('x had been chosen'),
  ]),
]);

const tryAgain = lessonStep('B4', 'Try again', 'proposer.ts', [
  proposer(
    'A timer is always running',
    silent,
    [starts(), keepsPreparing(REPEATS_MAX, 'No acceptor answers', 10 * LATER)],
    [numbersGrow],
  ),
  proposer('A timer is always running', { ...silent, delta: DELTA / 10 }, [
    starts(),
    keepsPreparing(1, `Δ is ${DELTA / 10} ms and no acceptor answers`, LATER / 10),
  ]),
  proposer('A timer is always running', { filters: [filters.drop({ type: 'accept' })] }, [
    reachesPhase2,
    retriesAccepts,
  ]),
  proposer('Timing out too soon', { delta: 5 * DELTA, delay: 5 * DELTA }, [
    starts(),
    never(inPhase('idle'), 20 * DELTA - 1, 'Every message takes Δ, and p1 gave up before the answers could arrive.'),
    noPrepare('Every message takes Δ, and the answers were on their way', 2),
  ]),
  proposer('Leaving the timer running after the choice', {}, [finishes, noPrepare('x had been chosen', LATER)]),
  proposer(
    'Keeping the answers of the last attempt',
    { filters: oneAtATime('prepare') },
    [proposes, wait(LATER)],
    [paxos.p2c],
  ),
  proposer('Keeping the answers of the last attempt', { filters: [filters.drop({ to: 'a3' })] }, [
    hold({ type: 'accept' }),
    reachesPhase2,
    release({ to: 'a1' }),
    retriesAccepts,
    discard({ type: 'accept' }),
    expectAccept('x', 'A majority promised the new number'),
    release({ to: 'a2' }),
    expect(prepares(), 3 * LATER, 'a1 accepted only the first number and a2 only the second, but p1 stopped trying.'),
  ]),
]);

/** Every acceptor has promised this number to a rival. */
const behind = (promised: number): Setup => ({
  scripted: 2,
  replyTo: (_, message) =>
    message.n <= promised ? { type: 'refused', n: message.n, promised } : agreement(message, null),
});
/** Large enough to be ahead of any first number, and one of s2's if numbers are shared out as in the lesson. */
const RIVAL = 5_000_000_000;
const outbids = [
  starts(),
  expect(
    sendsMatching({ to: 'a1', type: 'prepare', where: ({ n = 0 }) => n > RIVAL }),
    LATER,
    `The refusals named ${RIVAL}, but p1 did not prepare a higher number.`,
  ),
  never(prepares(), 0.5, `The refusals named ${RIVAL}, and p1 made more than one attempt to get past it.`),
];

const outbid = lessonStep('B5', 'Outbid a rival', 'proposer.ts', [
  proposer(
    'Which round is high enough?',
    { ...behind(RIVAL), acceptors: 1 },
    [outbids, expectAccept('x', 'The new number was promised'), reboot('p1'), starts()],
    [numbersGrow],
  ),
  proposer(
    'Which round is high enough?',
    { ...behind(RIVAL), acceptors: 1, proposers: 2, scripted: 1 },
    [starts(), starts('p2'), wait(LATER)],
    [paxos.interoperable],
  ),
  proposer('Taking the promised number for a round', behind(RIVAL), [
    proposes,
    never(
      sendsMatching({ type: 'prepare', where: ({ n = 0 }) => n >= 3 * RIVAL }),
      LATER,
      `The refusals named ${RIVAL}, and p1 prepared a number at least three times as large.`,
    ),
  ]),
  proposer('Reacting to a late refusal', behind(RIVAL), [
    hold({ type: 'refused', from: ['a2', 'a3'] }),
    outbids,
    release({ type: 'refused' }),
    expectAccept('x', 'The late refusals were for its old number, and the new one was promised', BRIEFLY),
    noPrepare('The late refusals were for its old number', LATER),
  ]),
  proposer(
    'Which round is high enough?',
    { ...behind(RIVAL), filters: [filters.drop({ type: 'promise' })] },
    [
      hold({ type: 'refused', from: ['a2', 'a3'] }),
      outbids,
      may(prepares(), LATER),
      release({ type: 'refused' }),
      may(prepares(), LATER),
    ],
    [numbersGrow],
  ),
  proposer(
    'Reacting to a late refusal',
    { scripted: 1, replyTo: (node, message) => (node === 'a3' ? refusal(message) : agreement(message, null)) },
    [
      hold({ type: 'refused' }),
      finishes,
      release({ type: 'refused' }),
      noPrepare('x had been chosen before the refusal arrived', LATER),
    ],
  ),
]);

export const proposerChecks = [prepareANumber, propose, finish, tryAgain, outbid].flat();
