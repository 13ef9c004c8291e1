/** Lab 04 D: duels, and what a decision costs. */
import { type Test, typed, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { steps } = typed<paxos.PaxosTypes<'proposer'>>();

const { calm, DELTA, learns, promises, propose } = paxos;
const { scenario } = paxos.partD;
const { ask, crash, discard, expect, given, hold, never, release, releaseAll, sends, sent, wait } = steps;

interface Led {
  /** p1 is told to lead, long before the value comes. */
  readonly leads?: boolean;
}

const delays = (id: string, title: string, how: Led & { readonly distinguishedLearner?: boolean }) =>
  paxos.cost(
    {
      id,
      title,
      ownRule: how.leads ? paxos.stableProposer : paxos.decisionDelays,
      world: (draw) => paxos.decision(draw, { acceptors: within(draw, promises.acceptors, 'acceptors'), ...how }),
      fold: paxos.delays,
      unit: 'message delays',
    },
    (how.leads ? 2 : 4) + (how.distinguishedLearner ? 1 : 0),
    how,
  );

const messages = (id: string, title: string, how: Led & { readonly acceptors: number }) =>
  paxos.cost(
    {
      id,
      title,
      ownRule: paxos.messagesPerDecision,
      world: (draw) => paxos.decision(draw, how),
      fold: how.leads ? paxos.messagesOnceAsked : paxos.messages,
      unit: 'messages per decision',
    },
    (how.leads ? 1 : 3) * how.acceptors + how.acceptors * (2 + 1), // two learners
    how,
  );

const refuses = (acceptor: string) =>
  given(
    sends(acceptor, 'p1', { type: 'refused' }),
    5 * DELTA,
    `${acceptor} has promised a greater number, and did not refuse that of p1.`,
  );

export const progressTests: readonly Test[] = [
  scenario({
    id: 'three-way-duel',
    title: 'three proposers with five acceptors; accepts take Δ, all other messages hardly any time',
    properties: [paxos.duelsEnd],
    ownRule: paxos.duelsEnd,
    world: calm({ acceptors: 5, proposers: 3, learners: 2 }, 250, {
      network: paxos.slowAccepts(DELTA, 0.01),
      requests: [0.5, 0.8, 1.1].map((at, i) => ({ at: at * DELTA, node: `p${i + 1}`, request: propose(`v${i + 1}`) })),
    }),
    script: [
      given(paxos.prepares('p2'), 40 * DELTA, 'p2 never sent a prepare.'),
      expect(
        learns('l1'),
        200 * DELTA,
        'Nothing is lost, and still l1 has learned nothing after 200 Δ: the proposers stop each other again and again.',
      ),
    ],
  }),

  /** Its promises stay good. A new number would throw them away, and stop others that have a value. */
  scenario({
    id: 'ready-and-silent',
    title: 'a proposer leads, and for a long time no value comes',
    properties: [],
    ownRule: paxos.stableProposer,
    world: calm({ proposers: 1 }, 200),
    script: [
      ask('p1', paxos.lead),
      expect(
        steps.status('p1', ({ phase }) => phase === 'ready'),
        5 * DELTA,
        'p1 was told to lead, and nothing was lost. In 5 Δ its status never said `ready`.',
      ),
      releaseAll, // what p1 has sent up to here does not count
      never(
        sent({ from: 'p1' }),
        150 * DELTA,
        'p1 is `ready`, no value has come and nobody has asked; and p1 sends another message.',
      ),
    ],
  }),

  /** a3 gets its prepare when it has promised a greater number. The promises of a1 and a2 are enough. */
  scenario({
    id: 'refused-while-ready',
    title: 'a proposer leads, and then an acceptor refuses',
    properties: [],
    ownRule: paxos.stableProposer,
    world: calm({ proposers: 1, scripted: 1 }, 200),
    script: [
      hold({ from: 'p1', to: 'a3', type: 'prepare' }),
      ask('p1', paxos.lead),
      wait(3 * DELTA),
      paxos.says('s1', 'a3', paxos.prepare(promises.numbers.to)),
      wait(DELTA),
      releaseAll,
      refuses('a3'),
      never(
        sent({ from: 'p1' }),
        100 * DELTA,
        'p1 is `ready`: a1 and a2 have promised. Then a3 refuses, and p1 sends another message.',
      ),
    ],
  }),

  /** It must find out whether a value was chosen meanwhile. When it has found nothing, it is `ready` again. */
  scenario({
    id: 'asked-while-it-leads',
    title: 'a proposer leads, a learner asks it, and later the value comes',
    properties: [],
    ownRule: {
      ...paxos.stableProposer,
      cause: 'After the attempt that answers a learner, the proposer has forgotten that a majority has promised.',
    },
    world: calm({ proposers: 1, learners: 1, played: 'learners' }, 200),
    script: [
      ask('p1', paxos.lead),
      wait(5 * DELTA),
      paxos.says('l1', 'p1', { type: 'query' }),
      wait(10 * DELTA),
      ask('p1', propose('x')),
      expect(
        sends('p1', paxos.anyAcceptor, { type: 'accept', value: 'x' }),
        1,
        'p1 leads. A learner asked, and nothing was chosen. When p1 got its value, it did not send x out at once.',
      ),
    ],
  }),

  /** a3 gets its prepare when it has promised a greater number, and a1 and a2 have accepted long ago. */
  scenario({
    id: 'late-refusal',
    title: 'all is known, and then an acceptor refuses',
    properties: [],
    ownRule: paxos.messagesPerDecision,
    world: calm({ proposers: 1, scripted: 1, learners: 1 }, 500),
    script: [
      hold({ from: 'p1', to: 'a3', type: 'prepare' }),
      ask('p1', propose('x')),
      given(learns('l1', 'x'), 150 * DELTA, 'p1 was asked to propose x, and l1 never learned it.'),
      wait(DELTA),
      paxos.says('s1', 'a3', paxos.prepare(promises.numbers.to)),
      wait(DELTA),
      releaseAll,
      refuses('a3'),
      never(
        sent({ from: 'p1' }),
        35 * DELTA,
        'x is chosen, p1 and l1 know it, and nobody asks; then a3 refuses, and p1 sends another message.',
      ),
    ],
  }),

  /** p2 has made several attempts, and is gone. a1 and a2 refuse p1; a3 refuses when a later attempt is about to succeed. */
  scenario({
    id: 'old-refusal',
    title: 'a refusal of an earlier number overtakes the acceptances of the present one',
    properties: [],
    ownRule: {
      ...paxos.messagesPerDecision,
      cause: 'A refusal of an earlier number has ended the attempt: compare its n with your current number first.',
    },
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
      ...['nobody', 'only one'].map((who) =>
        given(
          sends(paxos.anyAcceptor, 'p1', { type: 'accepted' }),
          150 * DELTA,
          `p1 was asked to propose x, and ${who} accepted it.`,
        ),
      ),
      release({ type: 'refused' }),
      wait(1),
      releaseAll,
      wait(1),
      never(
        sent({ from: 'p1' }),
        35 * DELTA,
        'A majority has accepted what p1 proposed, and told p1; then p1 sends another message.',
      ),
    ],
  }),

  delays('cold-through-one-learner', 'message delays until all learners know, through a distinguished learner', {
    distinguishedLearner: true,
  }),
  delays('led-decision', 'message delays until all learners know, after `lead`', { leads: true }),
  delays('led-through-one-learner', 'the same, through a distinguished learner', {
    leads: true,
    distinguishedLearner: true,
  }),
  messages('cold-messages', 'messages of a decision, three acceptors and two learners', { acceptors: 3 }),
  messages('led-messages', 'messages of a decision after `lead`, five acceptors and two learners', {
    leads: true,
    acceptors: 5,
  }),
];
