/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type AnyProperty, type Json, lessonStep, type Step, steps, testNamed, times, typed, Violation } from '#course';
import { publicTests } from './public.suite.ts';
import * as lab from './rules/index.ts';
import { holding, onPut, type Pages } from './rules/pages.ts';

const { begins, decides, delay, expectDecided } = lab;
const { ask, crash, discard, expect, hold, never, output, releaseAll, restart, sends, status, wait } = steps;

const named = (id: string) => testNamed(publicTests, id);

// ── A. Stable storage ───────────────────────────────────────────────────────────────────────────────────────────────

/** The tests find this out with a get, which is a later step. */
const dataWritten = typed<lab.StableTypes>().property<{ readonly pages: Pages; data: string | null }>({
  id: 'data-written',
  kind: 'always',
  class: 'safety',
  rule: 'When a put is answered, the page holds its data.',
  source: 'the lesson',
  cause: 'Write the data before you answer. A write can silently do nothing, so read it back and compare.',
  goal: 'a put is requested',
  exercised: ({ data }) => data !== null,
  initial: () => ({ pages: {}, data: null }),
  on: {
    request: (state, { request }) => (request.type === 'put' ? { ...state, data: request.data } : state),
    put: onPut,
    output(state, { value, ref }) {
      // The page may hold more, such as a version number.
      if (value.type !== 'put' || holding(state.pages, 0).includes(JSON.stringify(state.data))) return state;
      return new Violation(`d1 says that "${state.data}" is stored, but ${holding(state.pages, 0)}.`, ref, ref);
    },
  },
});

/** Each script starts by putting "a" on page 0. */
const disks = (script: Step[]) => ({
  protocol: lab.stableProtocol,
  world: {
    plan: { nodes: [lab.storage({ pairs: 2, softReads: 2, badWrites: 3 })], network: { delay: 1 }, until: 500 },
  },
  properties: [lab.bothCopiesWritten, lab.oneCopyAtATime, dataWritten],
  script: [...lab.ask(lab.put('r1', 0, 'a')), ...script],
});

const decay = (copy: 0 | 1): Step => ({ kind: 'decay', node: 'd1', copy, page: 0 });
const findsData = (sentence: string) => [ask('d1', lab.get('r2', 0)), expect(output('d1', { data: 'a' }), 1, sentence)];

/** The copies decay in turn, so the data survives only if `cleanup` repairs each of them in time. */
const repairs = (cleanup: (id: string) => Step[], when: string) =>
  disks([
    decay(0),
    ...cleanup('c1'),
    decay(1),
    ...cleanup('c2'),
    decay(0),
    ...findsData(
      `The copies of page 0 decayed in turn. d1 had to repair them ${when}, but the get did not return "a".`,
    ),
  ]);

const storage = [
  ...lessonStep('A1', 'Stable put', 'stable-storage.ts', [
    disks([
      { kind: 'disk-outcomes', node: 'd1', puts: ['null', 'bad', 'good', 'null', 'good'] },
      ...lab.ask(lab.put('r2', 0, 'b')),
    ]),
  ]),
  ...lessonStep('A2', 'Stable get', 'stable-storage.ts', [
    disks([
      decay(1),
      { kind: 'disk-outcomes', node: 'd1', softGets: [true] },
      ...findsData('Copy 1 of page 0 has decayed, and one read of a good copy fails. The get did not return "a".'),
    ]),
    disks([
      decay(0),
      ...findsData('Only copy 0 of page 0 has decayed, but the get did not return "a".'),
      decay(0),
      decay(1),
      ask('d1', lab.get('r3', 0)),
      expect(output('d1', { type: 'lost' }), 1, 'Both copies of page 0 are bad, but the get did not output `lost`.'),
    ]),
  ]),
  ...lessonStep('A3', 'Cleanup', 'stable-storage.ts', [
    repairs((id) => lab.ask(lab.cleanup(id)), 'when it was asked to clean up'),
    repairs(() => [crash('d1'), restart('d1'), wait(1)], 'when it restarted'),
  ]),
  ...lessonStep('A4', 'Regular cleanup', 'stable-storage.ts', [
    repairs(() => [wait(1.2 * lab.cleanupEvery)], 'every `cleanupEvery` ms'),
  ]),
];

// ── B. Commit ───────────────────────────────────────────────────────────────────────────────────────────────────────

const bank = (script: Step[], properties: AnyProperty[] = []) => ({
  protocol: lab.commitProtocol,
  world: lab.calm(2, 300),
  properties: [...lab.guarantees, ...properties],
  script,
});

/** Enough for a few messages, but not for a timeout; and enough for any sensible timeout. */
const SOON = 3 * delay;
const LATER = 25 * delay;

/** Every message arrives twice. */
const duplicating = (script: Step[]) => ({
  ...bank(script),
  world: lab.calm(2, 300, {
    network: { delay: lab.brisk, filters: [{ then: { kind: 'duplicate', copies: 1, spread: 1 } }] },
  }),
});

const both = ['p1', 'p2'];
const transfer = begins('t1', lab.transfer(30, 'p1.a', 'p2.a'));
const overdraft = begins('t2', lab.transfer(500, 'p1.b', 'p2.b'));
const hasBalance = (amount: number) => status('p1', (it: Json) => Object(it).balances['p1.a'] === amount);
const votes = (tx: string, vote: string, why: string) =>
  expect(sends('p1', 'c', { type: 'vote', tx, vote }), SOON, `${why}, but p1 did not vote ${vote} on ${tx}.`);
const tells = (to: string, outcome: string) => sends('c', to, { type: 'decision', outcome });
const inquires = (to: string) =>
  expect(
    sends('p1', to, { type: 'inquire' }),
    LATER,
    `p1 was not told the outcome of t1, but did not keep asking ${to}.`,
  );

const commit = [
  ...lessonStep('B1', 'State', 'participant.ts', [
    bank([expect(hasBalance(100), SOON, "p1's status does not show the balances from its options.")]),
  ]),
  ...lessonStep('B2', 'Begin', 'coordinator.ts', [
    bank([
      hold({}),
      begins('t1', { p1: [lab.add('p1.a', 1)], p2: [lab.read('p2.a')] }),
      ...both.map((to) =>
        expect(
          sends('c', to, {
            type: 'prepare',
            tx: 't1',
            work: [{ account: `${to}.a` }],
            writers: { 0: 'p1', length: 1 },
          }),
          SOON,
          `c did not send ${to} a \`prepare\` with its own work, and with p1 as the only writer.`,
        ),
      ),
    ]),
  ]),
  ...lessonStep('B3', 'Vote', 'participant.ts', [
    bank([
      hold({ type: 'vote' }),
      transfer,
      votes('t1', 'yes', 'p1.a has enough money'),
      begins('t3', lab.transfer(1, 'p1.a', 'p2.b')),
      votes('t3', 'no', 'p1 voted yes on t1, which touches p1.a'),
    ]),
    bank([
      hold({ type: 'vote' }),
      overdraft,
      votes('t2', 'no', 'p1.b would go below 0'),
      begins('t3', { p1: [lab.read('p1.a')] }),
      votes('t3', 'read-only', 'Its work only reads'),
    ]),
  ]),
  ...lessonStep('B4', 'Decide', 'coordinator.ts', [
    bank([
      hold({ type: 'decision' }),
      transfer,
      ...expectDecided('No participant had a reason to vote no', ['c'], 't1', 3, 'commit'),
      ...both.map((to) => expect(tells(to, 'commit'), delay, `c committed t1, but did not tell ${to}.`)),
      overdraft,
      ...expectDecided('p1 cannot pay', ['c'], 't2', 3, 'abort'),
      expect(tells('p2', 'abort'), delay, 'c aborted t2, but did not tell p2.'),
    ]),
    duplicating([
      hold({ to: 'p2' }),
      transfer,
      never(decides('c', 't1', 'commit'), SOON, 'c committed t1, although p2 has not received its prepare.'),
    ]),
  ]),
  ...lessonStep('B5', 'Time out', 'coordinator.ts', [
    bank([hold({ to: 'p2' }), transfer, ...expectDecided("p2's vote was missing", ['c'], 't1', 25, 'abort')]),
    bank([
      hold({ type: ['decision', 'inquire'] }),
      transfer,
      ...times(3, () =>
        expect(tells('p1', 'commit'), LATER, 'No decision reached p1, but c did not keep sending it the commit.'),
      ),
    ]),
  ]),
  ...lessonStep('B6', 'Finish', 'participant.ts', [
    bank([
      transfer,
      ...expectDecided('Nothing failed', both, 't1', 4, 'commit'),
      expect(hasBalance(70), delay, 'p1 committed a transfer of 30, but its status does not show 70 in p1.a.'),
      expect(sends('p1', 'c', { type: 'acknowledge' }), delay, 'p1 committed t1, but did not acknowledge it.'),
      overdraft,
      ...expectDecided('p1 cannot pay', ['p2'], 't2', 4, 'abort'),
      never(tells('p1', 'commit'), LATER, 'p1 had acknowledged t1, but c sent it the commit again.'),
    ]),
    duplicating([transfer, ...expectDecided('Messages were only duplicated', both, 't1', 4, 'commit'), wait(SOON)]),
  ]),
  ...lessonStep('B7', 'Refuse', 'participant.ts', [
    bank([ask('p1', { type: 'refuse', tx: 't1' }), transfer, votes('t1', 'no', 'It was asked to refuse')]),
  ]),
  ...lessonStep('B8', 'Inquire', 'participant.ts', [
    bank([
      hold({ type: ['decision', 'inquire'] }),
      transfer,
      ...times(2, () => inquires('c')),
      steps.release({ type: 'inquire', to: 'c' }),
      expect(sends('c', 'p1', { type: 'answer', outcome: 'commit' }), SOON, 'c did not answer p1 with `commit`.'),
      ...expectDecided('c answered', ['p1'], 't1', 3, 'commit'),
    ]),
    bank([
      hold({ type: 'decision' }),
      hold({ type: 'inquire', to: both }),
      overdraft,
      ...expectDecided('p1 cannot pay, and p2 can learn that only by asking c', ['p2'], 't2', 25, 'abort'),
    ]),
  ]),
];

// ── C. Recovery ─────────────────────────────────────────────────────────────────────────────────────────────────────

const recovery = [
  ...lessonStep('C1', 'Read the log', 'participant.ts', [
    named('coordinator-returns'),
    bank(
      [
        hold({ type: 'decision' }),
        transfer,
        lab.givenCommit('c', 't1', 10),
        crash('p1'),
        discard({}),
        restart('p1'),
        releaseAll,
        ...expectDecided('c committed t1, and p1 has since restarted', ['p1'], 't1', 25, 'commit'),
        crash('p1'),
        restart('p1'),
        wait(SOON),
      ],
      [lab.yesIsRecorded, lab.commitIsRecorded, lab.acknowledgedIsRecorded],
    ),
  ]),
  ...lessonStep('C2', 'Ask around', 'participant.ts', [
    bank([
      hold({ to: 'c' }),
      transfer,
      wait(2 * delay),
      crash('c'),
      ...times(2, () => inquires('p2')),
      never(decides('p1', 't1'), delay, 'p1 decided t1, although c crashed before any vote reached it.'),
    ]),
  ]),
  ...lessonStep('C3', 'Answer other participants', 'participant.ts', [
    bank([
      hold({ from: 'c', to: 'p1', type: 'decision' }),
      transfer,
      lab.givenCommit('p2', 't1', 10),
      crash('c'),
      ...expectDecided('c is down and p2 has committed t1', ['p1'], 't1', 25, 'commit'),
    ]),
    bank([
      hold({ from: 'c', to: 'p2' }),
      transfer,
      lab.givenYes('p1'),
      crash('c'),
      ...expectDecided('c is down and p2 never received its prepare', ['p1'], 't1', 25, 'abort'),
    ]),
  ]),
];

export const stepChecks = [...storage, ...commit, ...recovery];
