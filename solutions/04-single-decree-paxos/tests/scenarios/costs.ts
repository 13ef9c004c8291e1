/** Lab 04 D: a proposer that leads, or that is done, sends nothing needless. */

import { script, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { calm, DELTA, learns, promises, propose } = paxos;
const { scenario } = paxos.partD;
const {
  ask,
  assume,
  crash,
  delivered,
  discard,
  expect,
  heal,
  hold,
  may,
  never,
  release,
  sends,
  sendsMatching,
  status,
  wait,
} = script;

/** Our acceptor refuses. The student's, which stands in for it in a student copy, is allowed to stay silent. */
const refuses = (acceptor: string) => [
  assume(
    delivered({ from: 'p1', to: acceptor, type: 'prepare' }),
    5 * DELTA,
    `p1 sent no prepare to ${acceptor}, so there was nothing to refuse.`,
  ),
  may(sends(acceptor, 'p1', { type: 'refused' }), DELTA),
];

export const costScenarios: readonly Test[] = [
  /** Its promises remain valid. A new number would throw them away, and pre-empt other proposers that have a value. */
  scenario({
    id: 'ready-and-silent',
    title: 'a proposer is told to lead, and no value arrives for a long time',
    properties: [],
    ownRule: paxos.stableProposer,
    world: calm({ proposers: 1 }, 200),
    script: [
      ask('p1', paxos.lead),
      expect(
        status('p1', { phase: 'ready' }),
        5 * DELTA,
        `p1 was told to lead, and nothing was lost, but its status did not say \`ready\` within ${paxos.deltas(5)}.`,
      ),
      heal('late'), // what p1 has sent up to here does not count
      never(
        sendsMatching({ from: 'p1' }),
        150 * DELTA,
        'p1 is `ready`, and has received neither a value nor a query, but it sends another message.',
      ),
    ],
  }),

  /** It must find out whether a value has been chosen in the meantime. If it finds nothing, it is `ready` again. */
  scenario({
    id: 'asked-while-it-leads',
    title: 'a proposer is told to lead, a learner asks it, and later the value arrives',
    properties: [],
    ownRule: paxos.stableProposer,
    world: calm({ proposers: 1, learners: 1, alsoScripted: 'learners' }, 200),
    script: [
      ask('p1', paxos.lead),
      wait(5 * DELTA),
      paxos.says('l1', 'p1', { type: 'query' }),
      wait(10 * DELTA),
      ask('p1', propose('x')),
      expect(
        sends('p1', paxos.anyAcceptor(), { type: 'accept', value: 'x' }),
        1,
        'p1 was told to lead. A learner asked, and nothing had been chosen. ' +
          'When p1 was then given x, it did not send the accepts immediately.',
      ),
    ],
  }),

  /** a3 receives its prepare after promising a greater number, long after a1 and a2 have accepted. */
  scenario({
    id: 'late-refusal',
    title: 'a value is learned, and then a late prepare reaches an acceptor that has promised more',
    properties: [],
    ownRule: paxos.messagesPerDecision,
    world: calm({ proposers: 1, scripted: 1, learners: 1 }, 500),
    script: [
      hold({ from: 'p1', to: 'a3', type: 'prepare' }),
      ask('p1', propose('x')),
      assume(learns('l1', 'x'), 150 * DELTA, 'p1 was asked to propose x, but l1 never learned it.'),
      wait(DELTA),
      paxos.says('s1', 'a3', paxos.prepare(promises.numbers.to)),
      wait(DELTA),
      heal('late'),
      refuses('a3'),
      never(
        sendsMatching({ from: 'p1' }),
        35 * DELTA,
        'l1 has learned x, and a3 then receives a late prepare that it cannot promise. p1 sends another message.',
      ),
    ],
  }),

  /**
   * p2 has made several attempts, and is gone. a1 and a2 refuse p1; a3 refuses when a later attempt is about to
   * succeed.
   */
  scenario({
    id: 'old-refusal',
    title: 'a refusal of an earlier number overtakes the acceptances of the current one',
    properties: [],
    ownRule: paxos.messagesPerDecision,
    world: calm({ proposers: 2 }, 500),
    script: [
      hold({ to: 'p2' }),
      ask('p2', propose('z')),
      wait(40 * DELTA),
      crash('p2'),
      discard({}),
      hold({ from: 'a3', to: 'p1', type: 'refused' }),
      ask('p1', propose('x')),
      refuses('a3'),
      hold({ to: 'p1', type: 'accepted' }),
      ['nobody', 'only one'].map((who) =>
        assume(
          sends(paxos.anyAcceptor(), 'p1', { type: 'accepted' }),
          150 * DELTA,
          `p1 was asked to propose x, but ${who} accepted it.`,
        ),
      ),
      release({ type: 'refused' }),
      wait(1),
      heal('late'),
      wait(1),
      never(
        sendsMatching({ from: 'p1' }),
        35 * DELTA,
        'At least two `accepted` messages have reached p1, and a majority is two, but p1 sends another message.',
      ),
    ],
  }),
];
