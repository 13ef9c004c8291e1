/** The checks of the steps of part B: leadership transfer. */
import { lessonStep, script } from '#course';
import * as raft from '../index.ts';
import {
  amongPlayed,
  answerRules,
  bobPuts,
  check,
  expectServing,
  neverStands,
  noRules,
  refuses,
  sticky,
  TIMEOUT,
  voters,
  withLearner,
} from './common.ts';

const { ask, expect, heal, hold, never, output, sends, wait } = script;
const { addLearner, becomes, configuration, machines, makes, INTERVAL, MOMENT, PATIENCE, requests, says } = raft;
const { serves, transfer } = raft;

const tellsSuccessor = sends('s1', 's2', { type: 'timeoutNow', term: 1 });
/** No `timeoutNow` arrives, so these checks do not depend on step B2. */
const readyToTransfer = [hold({ type: 'timeoutNow' }), expectServing, wait(MOMENT)];
const toS2 = transfer(1, 's2');

const handOver = lessonStep('B1', 'Hand over', 'server.ts', [
  ...[{}, sticky].map((setups) =>
    check(
      'From the request to timeoutNow',
      voters('s1 s2 s3', setups),
      [raft.successorLevel, ...answerRules],
      [
        readyToTransfer,
        ask('s1', toS2),
        expect(tellsSuccessor, PATIENCE, 's1 was asked to hand over to s2, but sent it no `timeoutNow` for term 1.'),
        never(becomes('s1', 'follower'), 1, 's1 stepped down before it had seen a newer term.'),
      ],
    ),
  ),
  check('Which transfers to refuse', withLearner, answerRules, [
    readyToTransfer,
    refuses(transfer(7, 's1'), 'notLeader', 's2'),
    ['s1', 's3', 's4'].map((server, id) => refuses(transfer(id, server), 'invalid')),
  ]),
  check(
    'Sending timeoutNow at the wrong moment',
    voters('s1 s2'),
    [raft.successorLevel],
    [
      readyToTransfer,
      hold({ to: 's2' }),
      raft.tries('s1', bobPuts),
      requests('s1', toS2),
      heal('late'),
      hold({ type: 'timeoutNow' }),
      expect(tellsSuccessor, PATIENCE, 'The successor s2 caught up after the request, but s1 sent it no `timeoutNow`.'),
    ],
  ),
  check(
    'Letting the log grow',
    withLearner,
    [raft.transferQuiet],
    [readyToTransfer, requests('s1', toS2), ask('s1', bobPuts), requests('s1', addLearner(2, 's4'), INTERVAL)],
  ),
  check(
    'Never ending the transfer',
    withLearner,
    [raft.successorLevel, ...answerRules],
    [readyToTransfer, refuses(toS2, 'timedOut'), serves('s1', 'bob'), makes('s1', addLearner(2, 's4'))],
  ),
  check(
    'Never ending the transfer',
    voters('s1 s2 p1'),
    [raft.successorLevel, ...answerRules],
    [
      readyToTransfer,
      ask('s1', toS2),
      says('p1', raft.heartbeat(2)),
      ask('s1', bobPuts),
      expect(
        output('s1', { type: 'notLeader' }),
        MOMENT,
        'The transfer ended with the term of s1, but s1 did not redirect a client.',
      ),
      raft.leadsAgain(2),
      serves('s1', 'cy'),
    ],
  ),
]);

const isToldToStand = [says('p1', raft.heartbeat(1)), says('p1', { type: 'timeoutNow', term: 1 })];

const takeOver = lessonStep('B2', 'Take over', 'server.ts', [
  check(
    'Starting the election',
    amongPlayed,
    [raft.successorStands],
    [
      isToldToStand,
      expect(
        sends('s1', 'p2', { type: 'requestVote', term: 2, transfer: true }),
        INTERVAL + MOMENT,
        's1 received `timeoutNow`, but sent no `requestVote` for the next term with `transfer: true`.',
      ),
    ],
  ),
  check('Keeping the flag in a field', amongPlayed, [raft.successorStands], [isToldToStand, wait(2 * TIMEOUT)]),
  check('Obeying every timeoutNow', voters('s1 p1 p2', { s1: { term: 2 } }), noRules, [
    isToldToStand,
    never(becomes('s1', 'candidate'), MOMENT, 's1 stood for election on a `timeoutNow` from an older term.'),
  ]),
  check('Obeying every timeoutNow', machines('s1 p1', configuration('p1', 's1')), noRules, [
    isToldToStand,
    neverStands('s1 is only a learner'),
  ]),
  check(
    'If you stick with a live leader',
    voters('s1 s2 s3', { ...sticky, s2: raft.timeout(2 * TIMEOUT) }),
    [raft.transferVoteHeard, raft.statusAgrees],
    [expectServing, ask('s1', toS2), raft.expectLeader('s2'), wait(2 * TIMEOUT)],
  ),
]);

export const checksOfB = [handOver, takeOver].flat();
