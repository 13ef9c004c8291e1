/** The checks of part D: your proposer backs off, and leads. */

import { type AnyProperty, filters, lessonStep, typed } from '#course';
import * as paxos from '../index.ts';
import {
  enters,
  expectAccept,
  finishes,
  keepsPreparing,
  LATER,
  noPrepare,
  prepares,
  proposer,
  proposes,
  refusal,
  retriesAccepts,
  type Setup,
  silent,
  starts,
} from './common.ts';
import { gapsDiffer, gapsLeaveRoom, LARGE_DELTA, RETRIES } from './rules.ts';

const { DELTA, reaction } = paxos;

const { ask, expect } = typed<paxos.PaxosTypes>().script;

/** For a check that leaves the length of the pauses to another, in ms. */
const HOWEVER_LONG = 20_000 * DELTA;

/** Every attempt fails, either by a refusal or by a timeout. */
const failing: Setup[] = [
  { acceptors: 1, replyTo: (_, message) => refusal(message) },
  { acceptors: 1, ...silent },
];

const bothRetry = (hint: string, rule: AnyProperty) =>
  failing.map((setup) =>
    proposer(
      hint,
      { ...setup, proposers: 2, delta: LARGE_DELTA },
      [
        proposes,
        ask('p2', paxos.propose('y')),
        ['p1', 'p2'].map((node) => keepsPreparing(RETRIES + 1, 'Every attempt fails', HOWEVER_LONG, node)),
      ],
      [rule],
    ),
  );

const backOff = lessonStep('D1', 'Back off', 'proposer.ts', [
  ...bothRetry('Making every proposer wait equally long', gapsDiffer),
  ...bothRetry('Keeping the range too small', gapsLeaveRoom),
  ...failing.map((setup) =>
    proposer('Doubling without a limit', setup, [starts(), keepsPreparing(3 * RETRIES, 'Every attempt fails')]),
  ),
  proposer(
    'Only retries wait',
    { proposers: 2 },
    ['p1', 'p2'].map((node) => [
      ask(node, paxos.propose('x')),
      expect(prepares(node), 1, `${node} did not start its first attempt at once.`),
    ]),
  ),
]);

const toldToLead = ask('p1', paxos.lead);
const getsReady = [
  toldToLead,
  expect(prepares(), reaction, 'p1 was told to lead, but sent no prepare.'),
  enters('ready', 'A majority promised, and there is no value yet'),
  noPrepare('Phase 1 had succeeded', LATER),
];

const lead = lessonStep('D2', 'Lead', 'proposer.ts', [
  proposer('Getting ready', {}, getsReady),
  proposer('Repeating phase 1 when the value arrives', { filters: [filters.drop({ type: 'accept' })] }, [
    getsReady,
    proposes,
    noPrepare('Phase 1 had succeeded before the value arrived'),
    expectAccept('x', 'The value arrived while p1 was ready', 1),
    retriesAccepts,
  ]),
  proposer('Leading when there is no need', {}, [finishes, toldToLead, noPrepare('x had been chosen', LATER)]),
  proposer('Leading when there is no need', silent, [
    starts(),
    toldToLead,
    noPrepare('An attempt was already running'),
  ]),
]);

export const progressChecks = [backOff, lead].flat();
