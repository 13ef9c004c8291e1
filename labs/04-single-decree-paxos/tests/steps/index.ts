/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each relies on as little as
 * it can, so that a mistake in a later step does not fail an earlier one. A check's `hint` is the title of the hint or
 * the mistake that it is about.
 */
import {
  type AnyProperty,
  entry,
  type Instruction,
  lessonStep,
  type MessageFilter,
  type MessageMatch,
  type NodeId,
  ofLesson,
  type Ref,
  times,
  typed,
  Violation,
  withHint,
} from '#course';
import type { PaxosMessage, Proposal, ProposerStatus } from '../../messages.ts';
import * as paxos from '../index.ts';
import { agreement } from '../public.suite.ts';

const {
  accept,
  accepted,
  anyAcceptor,
  DELTA,
  deltas,
  expectAcceptance,
  expectPromise,
  learns,
  prepare,
  reaction,
  says,
} = paxos;
const { property, script } = typed<paxos.PaxosTypes>();
const { ask, crash, expect, hold, may, never, release, restart, sends, sendsMatching, status, wait } = script;

/** The longest wait that the lesson allows a proposer, and a little more for the messages, in ms. */
const LATER = 31 * DELTA;
/** In Δ. A run ends with its script, which may have to outlast pauses that double without a limit. */
const UNTIL = 1_000_000;

const reboot = (node: NodeId) => [crash(node), restart(node)];

/** The node handles `cause`, but crashes after `keep` effects. Then it restarts. */
const interrupted = (node: NodeId, keep: number, cause: Instruction): Instruction[] => [
  { kind: 'crash-inside', node, keep },
  cause,
  wait(DELTA),
  restart(node),
];

/** What the lesson's own properties have in common. */
const ofProposers = {
  ...ofLesson,
  goal: 'a proposer prepares a number',
  exercised: (byProposer: object) => Object.keys(byProposer).length > 0,
  initial: () => ({}),
} as const;

// ── A. Acceptor ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** Your acceptor a1, and the scripted proposers s1 and s2. */
const acceptor = (hint: string, script: Instruction[], properties: AnyProperty[] = [], cast: paxos.Cast = {}) =>
  withHint(hint, {
    protocol: paxos.partA.protocol,
    world: paxos.calm({ acceptors: 1, scripted: 2, alsoScripted: 'learners', ...cast }, UNTIL),
    properties,
    script,
  });

const receives = (message: PaxosMessage): Instruction[] => [says('s1', 'a1', message), wait(paxos.soon)];
const promises5 = expectPromise('s1', 5);
const accepts5 = [...promises5, ...expectAcceptance('s1', 5, 'y', ['s1'])];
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
      ...expectPromise('s1', 1),
      expect(
        status('a1', (it) => it?.promised === 1),
        reaction,
        'a1 promised 1, but its status does not say so.',
      ),
      ...expectPromise('s2', 8),
      never(sendsMatching({ from: 'a1' }), reaction, 'a1 should have sent only one promise, to s2.'),
    ],
    [paxos.acceptanceReported, paxos.acceptorStatus],
  ),
  acceptor('Letting a late prepare lower the promise', [
    ...promises5,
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
  acceptor('Mixing up the numbers in a refusal', [...promises5, says('s2', 'a1', prepare(3)), noWrongRefusal]),
]);

const tellsOnly = (learners: NodeId[]): Instruction[] => [
  ...promises5,
  ...expectAcceptance('s1', 5, 'y', ['s1', ...learners]),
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
      ...accepts5,
      ...expectPromise('s2', 6),
      ...expectPromise('s2', 8),
      ...expectAcceptance('s2', 8, 'z', ['s2']),
      ...expectPromise('s1', 9),
    ],
    [paxos.acceptanceReported, paxos.acceptorStatus],
  ),
  acceptor(
    'Which proposals to accept',
    [...promises5, says('s2', 'a1', accept(3, 'x')), noWrongRefusal, ...expectPromise('s2', 8)],
    keepsItsWord,
  ),
  acceptor('Which proposals to accept', [
    ...accepts5,
    ...receives(accept(5, 'y')),
    ...expectAcceptance('s2', 8, 'y', ['s2']),
  ]),
  acceptor(
    'Letting a late accept replace a newer one',
    [...expectPromise('s1', 1), ...expectAcceptance('s2', 4, 'y', ['s2']), ...receives(accept(1, 'x')), ...promises5],
    keepsItsWord,
  ),
  acceptor('Telling the wrong learners', tellsOnly(['l1', 'l2']), [], { learners: 2 }),
  acceptor('Telling the wrong learners', tellsOnly(['l1']), [], { learners: 2, distinguishedLearner: true }),
]);

/** Gives an acceptor that has forgotten number 5 the chance to show it. */
const testsMemory = [...receives(accept(3, 'x')), ...expectPromise('s2', 8)];

const remember = lessonStep('A3', 'Remember', 'acceptor.ts', [
  acceptor('Never calling recover', [
    ...accepts5,
    ...reboot('a1'),
    // One that has restored anything at all goes on to the next checks.
    expect(
      status('a1', (it) => it?.promised !== 0 || it.accepted !== null),
      reaction,
      'a1 promised 5 and accepted y before its crash, but after the restart its status shows neither.',
    ),
  ]),
  acceptor('Remembering only half', [...promises5, ...reboot('a1'), ...testsMemory], keepsItsWord),
  acceptor(
    'Remembering only half',
    [
      ...accepts5,
      ...reboot('a1'),
      ...testsMemory,
      ...reboot('a1'),
      ...receives(accept(7, 'x')),
      ...expectPromise('s1', 9),
      ...expectAcceptance('s2', 12, 'y', ['s2']),
      ...reboot('a1'),
      ...receives(accept(9, 'y')),
      ...expectPromise('s1', 13),
    ],
    keepsItsWord,
  ),
  acceptor(
    'Answering before storing',
    [...interrupted('a1', 1, says('s1', 'a1', prepare(5))), ...testsMemory],
    keepsItsWord,
  ),
  ...[1, 2].map((keep) =>
    acceptor(
      'Answering before storing',
      [...promises5, ...interrupted('a1', keep, says('s1', 'a1', accept(5, 'y'))), ...testsMemory],
      keepsItsWord,
      { learners: 1 },
    ),
  ),
  acceptor('Starting up', [...accepts5, ...paxos.crashesWhileRestarting('a1'), ...testsMemory], keepsItsWord),
  acceptor('Starting up', [
    ...promises5,
    ...interrupted('a1', 1, says('s1', 'a1', accept(5, 'y'))),
    ...expectAcceptance('s1', 5, 'y', ['s1']),
  ]),
]);

// ── B. Proposer ─────────────────────────────────────────────────────────────────────────────────────────────────────

interface Setup extends paxos.Cast {
  /** What a scripted acceptor answers. By default, it agrees to everything and reports nothing. */
  readonly replyTo?: (acceptor: NodeId, message: paxos.Asking) => PaxosMessage | undefined;
  /** How long a message takes, in ms. By default, a whole attempt is over long before any timeout. */
  readonly delay?: number;
  readonly filters?: readonly MessageFilter[];
}

/** Your proposer p1, among scripted agents. */
function proposer(hint: string, setup: Setup, script: Instruction[], properties: AnyProperty[] = []) {
  const { replyTo = (_, message) => agreement(message, null), delay = DELTA / 20, filters = [], ...cast } = setup;
  const world = paxos.withReplies({ proposers: 1, alsoScripted: 'learners', ...cast }, UNTIL, replyTo);
  // Scripts watch a1, and a design may send its accepts only to the first majority that promises.
  const a1First: MessageFilter = { from: 'a1', type: 'promise', then: { kind: 'deliver', delay: 0.9 * delay } };
  const plan = { ...world.plan, network: { delay, filters: [...filters, a1First] } };
  return withHint(hint, { protocol: paxos.only('proposer'), world: { ...world, plan }, properties, script });
}

/** Long enough for an attempt with the default delay, and too short for a timeout, in ms. */
const BRIEFLY = DELTA / 2;

const lost = (match: MessageMatch): MessageFilter => ({ ...match, then: { kind: 'drop' } });
const duplicated = (type: string): MessageFilter => ({ type, then: { kind: 'duplicate', copies: 1, spread: 1 } });
const silent: Setup = { replyTo: () => undefined };
const refusal = ({ n }: paxos.Asking): PaxosMessage => ({ type: 'refused', n, promised: n + 1 });

const older = { n: 1, value: 'w' };
const newer = { n: 2, value: 'y' };

/** There is one acceptor for each report, and their promises arrive in this order. */
function reporting(...reports: (Proposal | null)[]): Setup {
  const acceptors = anyAcceptor(reports.length);
  return {
    acceptors,
    scripted: 2,
    replyTo: (node, message) => agreement(message, reports[acceptors.indexOf(node)] ?? null),
    filters: acceptors.map((from, place) => ({
      from,
      type: 'promise',
      then: { kind: 'deliver', delay: 1 + place / 2 },
    })),
  };
}

const proposes = ask('p1', paxos.propose('x'));
const prepares = (node = 'p1') => sends(node, 'a1', { type: 'prepare' });
const starts = (node = 'p1'): Instruction[] => [
  ask(node, paxos.propose('x')),
  expect(prepares(node), LATER, `${node} was asked to propose, but sent no prepare.`),
];
const noPrepare = (why: string, within = BRIEFLY) => never(prepares(), within, `${why}, but p1 sent another prepare.`);
const noAccept = (why: string) => never(sendsMatching({ type: 'accept' }), BRIEFLY, `${why}, but p1 sent an accept.`);
const mustPropose = (value: string, why: string, within = reaction) =>
  expect(sends('p1', 'a1', { type: 'accept', value }), within, `${why}, but p1 sent a1 no accept for ${value}.`);
const inPhase = (...phases: ProposerStatus['phase'][]) =>
  status('p1', (it) => it?.n !== 0 && phases.some((phase) => it?.phase === phase));
const enters = (phase: ProposerStatus['phase'], why: string) =>
  expect(inPhase(phase), DELTA, `${why}, but the status of p1 does not show its number and the phase \`${phase}\`.`);
const reachesPhase2 = [...starts(), mustPropose('x', 'A majority promised and reported nothing')];
const finishes = [...reachesPhase2, enters('idle', 'A majority accepted the proposal')];

/** A design may repeat its prepares a few times before it takes a new number. */
const REPEATS_MAX = 5;

/** Its state is each proposer's latest prepare to a1. */
const numbersGrow = property<{ [proposer: NodeId]: { n: number; ref: Ref; count: number; hasCrashed: boolean } }>({
  ...ofProposers,
  id: 'numbers-grow',
  rule: 'Each attempt of a proposer has a higher number than the last, even after a crash.',
  on: {
    crash(latest, { node }) {
      const last = latest[node];
      if (last !== undefined) last.hasCrashed = true;
      return latest;
    },
    send(latest, { node, to, message, ref }) {
      if (message.type !== 'prepare' || to !== 'a1') return latest;
      const { n } = message;
      const last = latest[node];
      if (last === undefined || n > last.n) return { ...latest, [node]: { n, ref, count: 1, hasCrashed: false } };
      last.count += 1;
      if (n === last.n && !last.hasCrashed && last.count <= REPEATS_MAX) return latest;
      const when = last.hasCrashed ? 'before its crash' : 'earlier';
      return new Violation(
        { facts: [last.ref, ref] },
        `${node} prepared ${last.n} ${when}, and now prepares ${n} instead of a higher number.`,
      );
    },
  },
});

const prepareANumber = lessonStep('B1', 'Prepare', 'proposer.ts', [
  proposer(
    'Starting an attempt',
    { ...silent, scripted: 1 },
    [
      proposes,
      ...anyAcceptor().map((to) =>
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
    times(3, () => [...starts(), ...reboot('p1')]).flat(),
    [numbersGrow],
  ),
  proposer(
    'Sharing numbers with another proposer',
    { ...silent, proposers: 4, acceptors: 1 },
    times(2, () => paxos.named('p', 4).flatMap((node) => [...starts(node), ...reboot(node)])).flat(),
    [paxos.interoperable],
  ),
  proposer('Starting again at every request', silent, [
    ...starts(),
    proposes,
    noPrepare('An attempt was already running'),
  ]),
]);

const adopts = (...reports: (Proposal | null)[]) =>
  proposer(
    'Taking the wrong report',
    reporting(...reports),
    [proposes, mustPropose('y', 'The highest-numbered report was proposal 2 (y)', DELTA)],
    [paxos.onlyProposed],
  );

const propose = lessonStep('B2', 'Propose', 'proposer.ts', [
  proposer(
    'From the promises to the accept',
    { scripted: 1, filters: [lost({ to: 'a3' }), lost({ type: 'accept' })] },
    [
      ...reachesPhase2,
      expect(sends('p1', 'a2', { type: 'accept', value: 'x' }), DELTA, 'a2 promised too, but p1 sent it no accept.'),
      enters('accept', 'The accepts have been sent'),
    ],
    [paxos.p2c],
  ),
  proposer('From the promises to the accept', { acceptors: 4, filters: [lost({ to: ['a3', 'a4'] })] }, [
    ...starts(),
    noAccept('Only two of four acceptors had promised'),
  ]),
  adopts(older, newer),
  adopts(newer, older),
  adopts(newer, null),
  adopts(null, newer),
  proposer('From the promises to the accept', reporting(newer, null), [proposes, wait(DELTA)], [paxos.p2c]),
  proposer('Counting the wrong promises', { filters: [lost({ to: ['a2', 'a3'] }), duplicated('promise')] }, [
    ...starts(),
    noAccept('Both promises came from a1'),
  ]),
  proposer('Counting the wrong promises', {}, [
    hold({ type: 'promise' }),
    ...starts(),
    wait(BRIEFLY),
    ...reboot('p1'),
    hold({ type: 'prepare' }),
    ...starts(),
    release({ type: 'promise' }),
    noAccept('The promises were for the number from before the crash'),
  ]),
  proposer(
    'Proposing again at a late promise',
    reporting(null, null, newer),
    [
      hold({ type: 'accept' }),
      ...reachesPhase2,
      never(sends('p1', 'a1', { type: 'accept' }), BRIEFLY, 'The third promise made p1 send a1 a second accept.'),
    ],
    [paxos.uniqueNumbers],
  ),
]);

const notFinished = (why: string) => never(inPhase('idle'), BRIEFLY, `${why}, but p1 went back to \`idle\`.`);

const finish = lessonStep('B3', 'Finish', 'proposer.ts', [
  proposer('Counting to a majority', { filters: [lost({ to: 'a3' })] }, finishes),
  proposer('Counting to a majority', { acceptors: 4, filters: [lost({ type: 'accept', to: ['a3', 'a4'] })] }, [
    ...reachesPhase2,
    notFinished('Only two of four acceptors had accepted'),
  ]),
  proposer(
    'Counting the wrong acceptances',
    { filters: [lost({ type: 'accept', to: ['a2', 'a3'] }), duplicated('accepted')] },
    [...reachesPhase2, notFinished('Both acceptances came from a1')],
  ),
  proposer('Counting the wrong acceptances', { filters: [lost({ to: 'a3' })] }, [
    hold({ type: 'accept', to: 'a2' }),
    hold({ type: 'accepted' }),
    ...reachesPhase2,
    wait(BRIEFLY),
    ...reboot('p1'),
    script.discard({ type: 'accept' }),
    hold({ type: 'accept' }),
    ...reachesPhase2,
    release({ type: 'accept', to: 'a2' }),
    wait(BRIEFLY / 2),
    release({ type: 'accepted' }),
    notFinished('a1 had accepted only the number from before the crash, and a2 only the new one'),
  ]),
  proposer('Starting again after the choice', {}, [
    ...finishes,
    ask('p1', paxos.propose('y')),
    noPrepare('x had been chosen'),
  ]),
]);

const keepsPreparing = (count: number, why: string, within = LATER, node = 'p1'): Instruction[] =>
  times(count, () => expect(prepares(node), within, `${why}, but ${node} sent no new prepare within 30 Δ.`));
/** For a check that leaves the length of the pauses to another, in ms. */
const HOWEVER_LONG = 20_000 * DELTA;
const retriesAccepts = expect(
  prepares(),
  3 * LATER,
  'No majority received the accepts, but p1 did not start another attempt.',
);

/** The first request of this type reaches only a1, and the later ones only a2. */
const oneAtATime = (type: string): MessageFilter[] => [
  { type, to: 'a1', nth: 1, then: { kind: 'deliver', delay: 1 } },
  lost({ type, to: ['a1', 'a3'] }),
  lost({ type, nth: 1 }),
];

const tryAgain = lessonStep('B4', 'Try again', 'proposer.ts', [
  proposer(
    'A timer is always running',
    silent,
    [...starts(), ...keepsPreparing(REPEATS_MAX, 'No acceptor answers', 10 * LATER)],
    [numbersGrow],
  ),
  proposer('A timer is always running', { ...silent, delta: DELTA / 10 }, [
    ...starts(),
    ...keepsPreparing(1, `Δ is ${DELTA / 10} ms and no acceptor answers`, LATER / 10),
  ]),
  proposer('A timer is always running', { filters: [lost({ type: 'accept' })] }, [...reachesPhase2, retriesAccepts]),
  proposer('Timing out too soon', { delta: 5 * DELTA, delay: 5 * DELTA }, [
    ...starts(),
    never(inPhase('idle'), 20 * DELTA - 1, 'Every message takes Δ, and p1 gave up before the answers could arrive.'),
    noPrepare('Every message takes Δ, and the answers were on their way', 2),
  ]),
  proposer('Leaving the timer running after the choice', {}, [...finishes, noPrepare('x had been chosen', LATER)]),
  proposer(
    'Keeping the answers of the last attempt',
    { filters: oneAtATime('prepare') },
    [proposes, wait(LATER)],
    [paxos.p2c],
  ),
  proposer('Keeping the answers of the last attempt', { filters: [lost({ to: 'a3' })] }, [
    hold({ type: 'accept' }),
    ...reachesPhase2,
    release({ to: 'a1' }),
    retriesAccepts,
    script.discard({ type: 'accept' }),
    mustPropose('x', 'A majority promised the new number'),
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
  ...starts(),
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
    [...outbids, mustPropose('x', 'The new number was promised'), ...reboot('p1'), ...starts()],
    [numbersGrow],
  ),
  proposer(
    'Which round is high enough?',
    { ...behind(RIVAL), acceptors: 1, proposers: 2, scripted: 1 },
    [...starts(), ...starts('p2'), wait(LATER)],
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
    ...outbids,
    release({ type: 'refused' }),
    mustPropose('x', 'The late refusals were for its old number, and the new one was promised', BRIEFLY),
    noPrepare('The late refusals were for its old number', LATER),
  ]),
  proposer(
    'Which round is high enough?',
    { ...behind(RIVAL), filters: [lost({ type: 'promise' })] },
    [
      hold({ type: 'refused', from: ['a2', 'a3'] }),
      ...outbids,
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
      ...finishes,
      release({ type: 'refused' }),
      noPrepare('x had been chosen before the refusal arrived', LATER),
    ],
  ),
]);

// ── C. Learner ──────────────────────────────────────────────────────────────────────────────────────────────────────

/** Your learner l1, among scripted acceptors and proposers. */
const learner = (hint: string, cast: paxos.Cast, script: Instruction[], properties: AnyProperty[] = []) =>
  withHint(hint, {
    protocol: paxos.partC.protocol,
    world: paxos.calm({ scripted: 1, learners: 1, alsoScripted: 'acceptors', ...cast }, UNTIL),
    properties,
    script,
  });

const acceptedBy = (n: number, ...acceptors: NodeId[]) => acceptors.map((node) => says(node, 'l1', accepted(n, 'x')));
const mustLearn = (why: string) =>
  expect(learns('l1', 'x'), reaction, `${why}, but l1 did not output that it has learned x.`);
const noOutput = (why: string) => never(learns('l1'), reaction, `${why}, but l1 output \`learned\`.`);
const toldX = says('s1', 'l1', { type: 'learned', value: 'x' });
const waysToLearn = [
  [...acceptedBy(4, 'a1', 'a2'), mustLearn('Two of three acceptors accepted proposal 4 (x)')],
  [toldX, mustLearn('A proposer said that x was chosen')],
];

const count = lessonStep('C1', 'Count', 'learner.ts', [
  ...waysToLearn.map((way) =>
    learner('Two ways to learn', {}, [
      ...way,
      expect(
        status('l1', (it) => it?.learned === 'x'),
        1,
        'l1 learned x, but its status does not say so.',
      ),
    ]),
  ),
  learner('Two ways to learn', { acceptors: 4 }, [
    ...acceptedBy(4, 'a1', 'a2'),
    noOutput('Only two of four acceptors had accepted'),
    ...acceptedBy(4, 'a3'),
    mustLearn('Three of four acceptors accepted proposal 4 (x)'),
  ]),
  learner('Counting messages instead of acceptors', {}, [
    ...acceptedBy(4, 'a1', 'a1'),
    noOutput('Both acceptances came from a1'),
  ]),
  learner('Adding up different numbers', {}, [
    ...acceptedBy(7, 'a2'),
    ...acceptedBy(4, 'a1'),
    noOutput('a1 accepted x with number 4 and a2 with number 7, so neither proposal is chosen'),
    ...acceptedBy(7, 'a3'),
    mustLearn('a2 and a3 accepted proposal 7 (x)'),
  ]),
  ...waysToLearn.map((way) =>
    learner('Reporting more than once', {}, [
      ...way,
      ...acceptedBy(7, 'a1', 'a2', 'a3'),
      toldX,
      noOutput('The value had already been reported'),
    ]),
  ),
  ...waysToLearn.map((way) =>
    learner('Passing it on', { learners: 3, distinguishedLearner: true }, [
      ...way,
      ...['l2', 'l3'].map((to) =>
        expect(
          sends('l1', to, { type: 'learned', value: 'x' }),
          reaction,
          `l1 is the distinguished learner, but did not tell ${to} that x was chosen.`,
        ),
      ),
      never(
        sendsMatching({ from: ['l2', 'l3'], type: 'learned' }),
        reaction,
        'A learner that is not distinguished passed the value on.',
      ),
    ]),
  ),
]);

const queries = (to: NodeId, within: number) =>
  expect(
    sends('l1', to, { type: 'query' }),
    within,
    `l1 does not know the value, but did not keep sending ${to} queries.`,
  );
const anyQuery = (delta: number) =>
  expect(
    sendsMatching({ to: ['s1', 's2', 's3'], type: 'query' }),
    21 * delta,
    `l1 does not know the value, but sent no proposer a query for ${deltas(20, delta)}.`,
  );

/** Without its verdict on the rest of the planned time, since a check ends with its script. */
const asksOnTime = { ...paxos.learnerAsks, atEnd: () => undefined };

const askProposers = lessonStep('C2', 'Ask', 'learner.ts', [
  ...[DELTA, 5 * DELTA].map((delta) =>
    learner(
      'Keeping the timer going',
      { scripted: 3, delta },
      times(3, () => anyQuery(delta)),
      [asksOnTime],
    ),
  ),
  learner(
    'Always asking the same proposer',
    { scripted: 3 },
    ['s1', 's2', 's3', 's1', 's2', 's3'].map((to) => queries(to, 10 * LATER)),
  ),
  learner(
    'Keeping the timer going',
    {},
    times(10, () => queries('s1', LATER)),
    [asksOnTime],
  ),
  learner(
    'Resetting the timer on every message',
    {},
    [...[1, 2, 3, 4, 5].flatMap((n) => [...acceptedBy(n, 'a1'), wait(6 * DELTA)]), queries('s1', LATER)],
    [asksOnTime],
  ),
  ...waysToLearn.map((way) =>
    learner('Asking after you know', {}, [
      queries('s1', LATER),
      ...way,
      never(sendsMatching({ type: 'query' }), LATER, 'l1 knew the value, but went on asking.'),
    ]),
  ),
]);

const asked: Setup = { learners: 1 };
const askedAboutY: Setup = { ...reporting(newer, null), learners: 2 };
const query = (from = 'l1') => says(from, 'p1', { type: 'query' });
const tells = (to: NodeId, value: string, within = reaction) =>
  expect(
    sends('p1', to, { type: 'learned', value }),
    within,
    `${to} asked, but p1 did not tell it that ${value} is chosen.`,
  );
const findsOut = [
  query(),
  expect(prepares(), LATER, 'l1 asked, and p1 did not know the value, but it started no attempt.'),
];

const answer = lessonStep('C3', 'Answer', 'proposer.ts', [
  proposer('If you already know', asked, [...finishes, query(), tells('l1', 'x'), noPrepare('x had been chosen')]),
  proposer('If you have to find out', askedAboutY, [...findsOut, tells('l1', 'y')]),
  proposer(
    'Answering with a value that is not chosen',
    askedAboutY,
    [
      hold({ type: 'accept' }),
      proposes,
      query(),
      wait(BRIEFLY),
      query(),
      wait(BRIEFLY),
      script.releaseAll,
      wait(BRIEFLY),
      proposes,
      query('l2'),
      tells('l2', 'y'),
    ],
    [paxos.learnedWasChosen],
  ),
  proposer(
    'Answering with a value that is not chosen',
    { ...asked, filters: oneAtATime('accept') },
    [proposes, query(), wait(LATER)],
    [paxos.learnedWasChosen],
  ),
  proposer(
    'Answering with a value that is not chosen',
    { ...reporting(newer, older), ...asked },
    [
      hold({ from: 'a2' }),
      hold({ type: 'accept' }),
      query(),
      wait(BRIEFLY),
      query(),
      wait(BRIEFLY),
      release({ from: 'a2' }),
      wait(BRIEFLY),
    ],
    [paxos.learnedWasChosen],
  ),
  proposer('Remembering only the last learner', askedAboutY, [
    query(),
    query('l2'),
    tells('l1', 'y'),
    tells('l2', 'y'),
  ]),
  proposer('If you have to find out', { ...silent, ...asked }, [
    ...findsOut,
    query(),
    noPrepare('An attempt was already running'),
    ...keepsPreparing(1, 'l1 is waiting, and no acceptor answers'),
  ]),
]);

/** The specification also allows `idle`, unless the proposer was told to lead. */
const findsNothing = [
  ...findsOut,
  never(
    sendsMatching({ type: ['accept', 'learned'] }),
    BRIEFLY,
    'Nobody has proposed a value, but p1 sent an accept or `learned`.',
  ),
  expect(
    inPhase('ready', 'idle'),
    BRIEFLY,
    'A majority promised, and there is no value to propose, but p1 is not `ready`.',
  ),
];

const waitForAValue = lessonStep('C4', 'Wait for a value', 'proposer.ts', [
  proposer('Nothing to propose', asked, findsNothing),
  proposer('Leaving the timer running while you wait', asked, [
    ...findsNothing,
    noPrepare('There was nothing to propose', LATER),
  ]),
  proposer('Trusting old promises', asked, [...findsNothing, ...findsOut]),
  proposer('When the value arrives', { ...asked, filters: [lost({ type: 'accept' })] }, [
    ...findsNothing,
    proposes,
    mustPropose('x', 'The application proposed x while p1 was waiting'),
    retriesAccepts,
  ]),
  proposer('When the value arrives', asked, [
    ...findsOut,
    proposes,
    mustPropose('x', 'The application proposed x during phase 1'),
  ]),
]);

// ── D. Progress ─────────────────────────────────────────────────────────────────────────────────────────────────────

const RETRIES = 10;

/**
 * Judges the first `RETRIES` gaps between the prepares of p1, and those of p2, in ms. It does not ask for randomness,
 * because proposers may also take turns by rank. Its state is the times of each one's prepares, in µs.
 */
const gapsRule = (problemWith: (ofP1: number[], ofP2: number[]) => string | undefined) =>
  property<{ [proposer: NodeId]: number[] }>({
    ...ofProposers,
    id: 'backs-off',
    rule: 'Proposers that keep failing wait for different times, which differ by more than an attempt takes.',
    on: {
      send(sentAt, { node, message, at, ref }) {
        if (message.type !== 'prepare') return sentAt;
        entry(sentAt, node, []).push(at);
        const gapsOf = (all: number[] = []) =>
          all.slice(1, RETRIES + 1).map((time, place) => Math.round((time - (all[place] ?? 0)) / 1000));
        const [ofP1, ofP2] = [gapsOf(sentAt.p1), gapsOf(sentAt.p2)];
        const problem = ofP1.length + ofP2.length === 2 * RETRIES ? problemWith(ofP1, ofP2) : undefined;
        return problem === undefined ? sentAt : new Violation({ facts: [ref] }, problem);
      },
    },
  });

const gapsDiffer = gapsRule((ofP1, ofP2) => {
  if (ofP1.some((gap, place) => gap !== ofP2[place])) return undefined;
  return `p1 and p2 left the same gaps between their attempts: ${ofP1.join(', ')} ms.`;
});

/** The largest Δ of the lab, so that a range that ignores it is likely to be too small. In ms. */
const LARGE_DELTA = 100;

const gapsLeaveRoom = gapsRule((ofP1, ofP2) => {
  const [least, most] = [Math.min(...ofP1, ...ofP2), Math.max(...ofP1, ...ofP2)];
  if (most - least > 4 * LARGE_DELTA) return undefined;
  return (
    `The gaps between attempts all lie between ${least} and ${most} ms, ` +
    `but an attempt may need ${deltas(4, LARGE_DELTA)} to itself.`
  );
});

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
        ...['p1', 'p2'].flatMap((node) => keepsPreparing(RETRIES + 1, 'Every attempt fails', HOWEVER_LONG, node)),
      ],
      [rule],
    ),
  );

const backOff = lessonStep('D1', 'Back off', 'proposer.ts', [
  ...bothRetry('Making every proposer wait equally long', gapsDiffer),
  ...bothRetry('Keeping the range too small', gapsLeaveRoom),
  ...failing.map((setup) =>
    proposer('Doubling without a limit', setup, [...starts(), ...keepsPreparing(3 * RETRIES, 'Every attempt fails')]),
  ),
  proposer(
    'Only retries wait',
    { proposers: 2 },
    ['p1', 'p2'].flatMap((node) => [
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
  proposer('Repeating phase 1 when the value arrives', { filters: [lost({ type: 'accept' })] }, [
    ...getsReady,
    proposes,
    noPrepare('Phase 1 had succeeded before the value arrived'),
    mustPropose('x', 'The value arrived while p1 was ready', 1),
    retriesAccepts,
  ]),
  proposer('Leading when there is no need', {}, [...finishes, toldToLead, noPrepare('x had been chosen', LATER)]),
  proposer('Leading when there is no need', silent, [
    ...starts(),
    toldToLead,
    noPrepare('An attempt was already running'),
  ]),
]);

export const stepChecks = [
  promise,
  acceptProposals,
  remember,
  prepareANumber,
  propose,
  finish,
  tryAgain,
  outbid,
  count,
  askProposers,
  answer,
  waitForAValue,
  backOff,
  lead,
].flat();
