/** Lab 04 D: duels, and what a decision costs. */
import { type NodeId, type Scenario, symmetric, type Test, typed, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { script } = typed<paxos.PaxosTypes<'proposer'>>();

const { calm, DELTA, learns, promises, propose } = paxos;
const { scenario } = paxos.partD;
const { ask, crash, discard, expect, assume, hold, never, release, releaseAll, sends, sendsMatching, wait } = script;

interface Led {
  /** p1 is told to lead, long before the value arrives. */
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
  );

const messages = (id: string, title: string, how: Led & { readonly acceptors: number }) =>
  paxos.cost(
    {
      id,
      title,
      ownRule: paxos.messagesPerDecision,
      world: (draw) => paxos.decision(draw, how),
      fold: how.leads ? paxos.messagesOfPhase2 : paxos.messages,
      unit: 'messages per decision',
    },
    (how.leads ? 1 : 3) * how.acceptors + how.acceptors * (2 + 1), // two learners
  );

/** Our acceptor refuses. The student's, which stands in for it in a student copy, is allowed to stay silent. */
const refuses = (acceptor: string) => [
  assume(
    script.delivered({ from: 'p1', to: acceptor, type: 'prepare' }),
    5 * DELTA,
    `p1 sent no prepare to ${acceptor}, so there was nothing to refuse.`,
  ),
  script.may(sends(acceptor, 'p1', { type: 'refused' }), DELTA),
];

interface Rivalry extends Pick<Scenario, 'id' | 'title'> {
  readonly cast: paxos.Cast & { readonly proposers: number };
  /** The time from one proposer's request to the next one's, in Δ. */
  readonly gap: number;
  /** How long a message takes, in Δ. Accepts always take Δ. */
  readonly delay: number;
  readonly tieOrder?: readonly NodeId[];
}

/** A duel that nothing but the proposers can end, because no delay and no order of events is left to chance. */
function rivalry({ cast, gap, delay, tieOrder = [], ...test }: Rivalry): Scenario {
  const { plan } = calm({ ...cast, learners: 1 }, 450, {
    network: paxos.slowAccepts(DELTA, delay),
    requests: paxos.named('p', cast.proposers).map((node, i) => ({
      at: (1 + i * gap) * DELTA,
      node,
      request: propose(`v${i + 1}`),
    })),
  });
  return scenario({
    ...test,
    properties: [paxos.duelsEnd],
    ownRule: paxos.duelsEnd,
    world: { plan: symmetric(plan, { delay: delay * DELTA, tieOrder }) },
    script: [
      expect(
        learns('l1'),
        paxos.eventually,
        `No message was lost, but l1 has learned nothing after ${paxos.deltas(400)}.`,
      ),
    ],
  });
}

export const progressTests: readonly Test[] = [
  scenario({
    id: 'three-way-duel',
    title: 'three proposers with five acceptors; accepts take Δ, and all other messages are almost instant',
    properties: [paxos.duelsEnd, paxos.duelsAreShort],
    ownRule: paxos.duelsEnd,
    world: calm({ acceptors: 5, proposers: 3, learners: 2 }, 450, {
      network: paxos.slowAccepts(DELTA, 0.01),
      requests: [0.5, 0.8, 1.1].map((at, i) => ({ at: at * DELTA, node: `p${i + 1}`, request: propose(`v${i + 1}`) })),
    }),
    script: [
      assume(paxos.prepares('p2', 5), 40 * DELTA, 'p2 never sent a prepare.'),
      expect(
        learns('l1'),
        paxos.eventually,
        `No message was lost, but l1 has learned nothing after ${paxos.deltas(400)}.`,
      ),
    ],
  }),

  /** If both use the same numbers, each gets half of the promises, every time. */
  rivalry({
    id: 'dead-heat',
    title: 'two proposers start at the same instant, and each reaches two of four acceptors first',
    cast: { acceptors: 4, proposers: 2 },
    gap: 0,
    delay: 0.02,
    tieOrder: ['p1', 'a1', 'a2', 'p2', 'a3', 'a4'],
  }),

  /** If each just retries with its next number after a fixed time, they go round in this order forever. */
  rivalry({
    id: 'in-turn',
    title: 'many proposers start one after another, each just in time to pre-empt the previous one',
    cast: { proposers: promises.proposers.to },
    gap: 1.9,
    delay: 1,
  }),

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
        script.status('p1', ({ phase }) => phase === 'ready'),
        5 * DELTA,
        `p1 was told to lead, and nothing was lost, but its status did not say \`ready\` within ${paxos.deltas(5)}.`,
      ),
      releaseAll, // what p1 has sent up to here does not count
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
      releaseAll,
      ...refuses('a3'),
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
      ...refuses('a3'),
      hold({ to: 'p1', type: 'accepted' }),
      ...['nobody', 'only one'].map((who) =>
        assume(
          sends(paxos.anyAcceptor(), 'p1', { type: 'accepted' }),
          150 * DELTA,
          `p1 was asked to propose x, but ${who} accepted it.`,
        ),
      ),
      release({ type: 'refused' }),
      wait(1),
      releaseAll,
      wait(1),
      never(
        sendsMatching({ from: 'p1' }),
        35 * DELTA,
        'At least two `accepted` messages have reached p1, and a majority is two, but p1 sends another message.',
      ),
    ],
  }),

  delays('cold-through-one-learner', 'message delays until all learners know, via a distinguished learner', {
    distinguishedLearner: true,
  }),
  delays('led-decision', 'message delays until all learners know, after `lead`', { leads: true }),
  delays('led-through-one-learner', 'the same, via a distinguished learner', {
    leads: true,
    distinguishedLearner: true,
  }),
  messages('cold-messages', 'messages per decision, three acceptors and two learners', { acceptors: 3 }),
  messages('led-messages', 'messages of phase 2 after `lead`, five acceptors and two learners', {
    leads: true,
    acceptors: 5,
  }),
];
