/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { lessonStep, type PlannedWorld, type Step, steps, testNamed, times, typed, Violation } from '#course';
import { agreement, publicTests } from './public.suite.ts';
import * as paxos from './rules/index.ts';

const { accept, accepted, anyAcceptor, DELTA, expectAcceptance, expectPromise, learns, reaction, says } = paxos;
const { ask, crash, expect, hold, never, releaseAll, restart, sends, sent, status, wait } = steps;

const named = (id: string) => testNamed(publicTests, id);

/** Longer than any wait that the lesson allows. */
const LATER = 35 * DELTA;

// ── A. Acceptor ─────────────────────────────────────────────────────────────────────────────────────────────────────

const acceptor = (script: Step[]) => ({
  protocol: paxos.partA.protocol,
  world: paxos.calm({ acceptors: 1, scripted: 1 }, 100),
  properties: [paxos.promiseKept, paxos.acceptanceReported],
  script,
});

const reboot = (node: string) => [crash(node), restart(node)];

const partA = [
  ...lessonStep('A1', 'Promise', 'acceptor.ts', [
    acceptor([
      ...expectPromise('s1', 5),
      says('s1', 'a1', paxos.prepare(3)),
      never(sends('a1', 's1', { type: 'promise', n: 3 }), reaction, 'a1 had promised 5, but then promised 3.'),
      ...expectPromise('s1', 8),
    ]),
  ]),
  ...lessonStep('A2', 'Accept', 'acceptor.ts', [named('promise-and-accept')]),
  ...lessonStep('A3', 'Remember', 'acceptor.ts', [
    acceptor([
      ...expectPromise('s1', 5),
      ...reboot('a1'),
      says('s1', 'a1', accept(3, 'x')),
      never(sent({ type: 'accepted' }), reaction, 'a1 promised 5 before its crash, but accepted 3 after it.'),
      ...expectAcceptance('s1', 5, 'y', ['s1']),
      ...reboot('a1'),
      says('s1', 'a1', paxos.prepare(8)),
      expect(
        sends('a1', 's1', { type: 'promise', accepted: { n: 5, value: 'y' } }),
        reaction,
        'a1 accepted y before its crash, but did not report it in its next promise.',
      ),
    ]),
  ]),
];

// ── B. Proposer ─────────────────────────────────────────────────────────────────────────────────────────────────────

const cast = { proposers: 2, learners: 1, alsoScripted: 'learners' } as const;
const silent = paxos.withReplies(cast, 500, () => undefined);
const agreeing = paxos.withReplies(cast, 500, (_, message) => agreement(message, null));
const refusing = paxos.withReplies(cast, 500, (_, { n }) => ({ type: 'refused', n, promised: n + 1 }));
/** Every majority includes an acceptor that has accepted y. */
const reporting = paxos.withReplies(cast, 500, (node, message) =>
  agreement(message, node === 'a1' ? null : { n: 1, value: 'y' }),
);

const four = paxos.withReplies({ ...cast, acceptors: 4 }, 500, (_, message) => agreement(message, null));
/** Four acceptors agree, and each promise arrives twice. */
const duplicating: PlannedWorld = {
  ...four,
  plan: {
    ...four.plan,
    network: { delay: DELTA / 2, filters: [{ type: 'promise', then: { kind: 'duplicate', copies: 1, spread: 1 } }] },
  },
};
/** Of two acceptors, `newer` reports y and the other an older proposal. */
const disagreeing = (newer: string) =>
  paxos.withReplies({ acceptors: 2, proposers: 1, scripted: 2 }, 500, (node, message) =>
    agreement(message, node === newer ? { n: 2, value: 'y' } : { n: 1, value: 'w' }),
  );

const proposer = (world: PlannedWorld, script: Step[]) => ({
  protocol: paxos.only('proposer'),
  world,
  properties: [paxos.uniqueNumbers, paxos.interoperable],
  script,
});

const proposes = ask('p1', paxos.propose('x'));
const prepares = (node = 'p1') => sends(node, 'a1', { type: 'prepare' });
const sendsAccept = (value: string, acceptors: number) =>
  sends('p1', anyAcceptor(acceptors), { type: 'accept', value });
const isIdle = status('p1', (it) => Object(it).phase === 'idle' && Object(it).n > 0);

const partB = [
  ...lessonStep('B1', 'Prepare', 'proposer.ts', [
    proposer(silent, [
      proposes,
      ...['a1', 'a2', 'a3'].map((to) =>
        expect(sends('p1', to, { type: 'prepare' }), reaction, `p1 was asked to propose, but sent ${to} no prepare.`),
      ),
      ask('p2', paxos.propose('y')),
      expect(prepares('p2'), reaction, 'p2 was asked to propose, but sent no prepare.'),
      ...reboot('p1'),
      proposes,
      expect(prepares(), reaction, 'After a restart, p1 was asked to propose, but sent no prepare.'),
    ]),
  ]),
  ...lessonStep('B2', 'Propose', 'proposer.ts', [
    proposer(duplicating, [
      hold({ from: ['a3', 'a4'] }),
      proposes,
      never(
        sent({ type: 'accept' }),
        1.2 * DELTA,
        'p1 sent an accept while only two of four acceptors could answer it.',
      ),
      steps.release({ from: 'a3' }),
      expect(
        sendsAccept('x', 4),
        reaction,
        'Three of four acceptors promise any number and report nothing, but p1 sent no accept for x.',
      ),
    ]),
    ...['a1', 'a2'].map((newer) =>
      proposer(disagreeing(newer), [
        hold({ from: 'a2' }),
        proposes,
        wait(1.2 * DELTA),
        releaseAll,
        expect(
          sendsAccept('y', 2),
          reaction,
          `Both acceptors promise any number, and ${newer} has the higher-numbered report, y. p1 sent no accept for y.`,
        ),
      ]),
    ),
  ]),
  ...lessonStep('B3', 'Finish', 'proposer.ts', [
    proposer(agreeing, [
      proposes,
      expect(isIdle, 2 * reaction, "The acceptors agree to everything, but p1's phase did not return to `idle`."),
      proposes,
      never(
        prepares(),
        LATER,
        'The acceptors agree to everything, and p1 was `idle` again, but it sent another prepare.',
      ),
    ]),
  ]),
  ...lessonStep('B4', 'Try again', 'proposer.ts', [
    proposer(silent, [
      proposes,
      ...times(3, () => expect(prepares(), LATER, 'No acceptor answers, but p1 did not keep sending prepares.')),
    ]),
    proposer(agreeing, [
      hold({ type: 'accept' }),
      proposes,
      ...times(2, () => expect(prepares(), LATER, 'No accept arrives, but p1 did not keep sending prepares.')),
    ]),
    named('earlier-proposals'),
  ]),
];

// ── C. Learner ──────────────────────────────────────────────────────────────────────────────────────────────────────

const learner = (script: Step[], more: paxos.Cast = {}) => ({
  protocol: paxos.partC.protocol,
  world: paxos.calm({ scripted: 2, learners: 1, alsoScripted: 'acceptors', ...more }, 500),
  script,
});

const chooses = ['a1', 'a2'].map((node) => says(node, 'l1', accepted(4, 'x')));
const query = says('l1', 'p1', { type: 'query' });
const tells = (value: string) => sends('p1', 'l1', { type: 'learned', value });

const partC = [
  ...lessonStep('C1', 'Count', 'learner.ts', [
    named('counting'),
    learner(
      [
        ...chooses,
        never(learns('l1'), reaction, 'l1 learned a value that only two of four acceptors have accepted.'),
        ...['a3', 'a4'].map((node) => says(node, 'l1', accepted(4, 'x'))),
        expect(learns('l1', 'x'), reaction, 'Every acceptor accepted x, but l1 did not learn it.'),
        never(learns('l1'), reaction, 'l1 output `learned` twice.'),
      ],
      { acceptors: 4 },
    ),
    learner(
      [
        ...chooses,
        expect(learns('l2', 'x'), 2 * reaction, 'l1 is the distinguished learner, but l2 did not learn x from it.'),
      ],
      { learners: 2, distinguishedLearner: true },
    ),
  ]),
  ...lessonStep('C2', 'Ask', 'learner.ts', [
    learner([
      ...['s1', 's2'].map((to) =>
        expect(
          sends('l1', to, { type: 'query' }),
          3 * LATER,
          `l1 heard nothing, but sent the proposer ${to} no query.`,
        ),
      ),
      ...chooses,
      expect(learns('l1', 'x'), reaction, 'A majority accepted x, but l1 did not learn it.'),
      releaseAll, // an action, so that earlier queries do not count below
      never(sent({ type: 'query' }), LATER, 'l1 knew the value, but went on asking.'),
    ]),
  ]),
  ...lessonStep('C3', 'Answer', 'proposer.ts', [
    proposer(agreeing, [
      proposes,
      wait(2 * reaction),
      query,
      expect(
        tells('x'),
        LATER,
        'p1 was asked to propose x, and the acceptors agree to everything, but it did not tell l1 that x is chosen.',
      ),
    ]),
    proposer(reporting, [
      query,
      expect(tells('y'), LATER, 'l1 asked, but p1 did not find out that y was chosen, and tell it.'),
    ]),
    proposer(agreeing, [
      query,
      never(
        sent({ type: ['accept', 'learned'] }),
        LATER,
        'Nobody has proposed a value, but p1 sent an accept or `learned`.',
      ),
    ]),
  ]),
];

// ── D. Progress ─────────────────────────────────────────────────────────────────────────────────────────────────────

const ATTEMPTS = 10;

/** Its state is the times at which the attempts began, in µs. */
const backsOff = typed<paxos.PaxosTypes>().property<number[]>({
  id: 'backs-off',
  kind: 'always',
  class: 'liveness',
  rule: 'A proposer that keeps being refused waits for random times, some of them longer than an attempt takes.',
  source: 'the lesson',
  cause: 'Wait for this.random() times a range, and double that range with each failure.',
  goal: 'a proposer makes many attempts',
  exercised: (starts) => starts.length >= ATTEMPTS,
  initial: () => [],
  on: {
    send(starts, { message, to, at, ref }) {
      if (message.type !== 'prepare' || to !== 'a1') return starts;
      starts.push(at);
      if (starts.length < ATTEMPTS) return starts;
      const gaps = starts.slice(1).map((start, i) => Math.round((start - (starts[i] ?? 0)) / 1000));
      const isRandom = gaps.some((gap, i) => gap < (gaps[i - 1] ?? 0));
      if (isRandom && Math.max(...gaps) > 4 * DELTA) return starts;
      const problem = isRandom ? `never more than 4 Δ (${4 * DELTA} ms)` : 'not random';
      return new Violation(`The gaps between p1's attempts were ${problem}: ${gaps.join(', ')} ms.`, ref, ref);
    },
  },
});

const partD = [
  ...lessonStep('D1', 'Back off', 'proposer.ts', [
    {
      ...proposer(refusing, [
        proposes,
        ...times(ATTEMPTS, () =>
          expect(
            prepares(),
            LATER,
            `The acceptors refuse every prepare, and p1 sent no new one for more than ${paxos.deltas(30)}.`,
          ),
        ),
      ]),
      properties: [backsOff],
    },
  ]),
  ...lessonStep('D2', 'Lead', 'proposer.ts', [named('head-start')]),
];

export const stepChecks = [...partA, ...partB, ...partC, ...partD];
