/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type AnyProperty, type Json, lessonStep, type Protocol, type Step, steps, testNamed, times } from '#course';
import { publicTests } from './public.suite.ts';
import * as gossip from './rules/index.ts';

const { stores } = gossip;
const { ask, crash, expect, hold, never, output, restart, sends, status, wait } = steps;

const named = (id: string) => testNamed(publicTests, id);

const PERIOD = 100;
/** Enough for any exchange of messages, in ms. */
const SOON = 40;

type Options = { readonly [name: string]: Json };

/** The sites a and b, so that neither has a choice of partner. The script starts the cycles. */
const twoSites =
  (protocol: Protocol, usual: Options, properties: readonly AnyProperty[] = gossip.databaseRules) =>
  (script: Step[], options: Options = {}) => {
    const nodes = gossip.sites(['a', 'b'], { cycles: 'world', period: PERIOD, ...usual, ...options });
    // Requests at the same instant could arrive in any order.
    const spaced = script.flatMap((step) => (step.kind === 'request' ? [step, wait(1)] : [step]));
    return {
      protocol,
      world: { plan: { nodes, network: { delay: 5 }, until: 50 * PERIOD } },
      properties,
      script: spaced,
    };
  };

const update = (node: string, value: string) => gossip.ask(gossip.update(0, node, 'x', value));
const cycle = (node: string, n = 1) => ask(node, { type: 'cycle', n });
const shows = (node: string, field: string, count: number, sentence: string, within = SOON) =>
  expect(
    status(node, (it) => Object(it)[field] === count),
    within,
    sentence,
  );
const gets = (node: string, value: string | null, why: string) => [
  ask(node, { type: 'get', id: `g-${value}`, key: 'x' }),
  expect(output(node, { type: 'value', value }), SOON, `${why}, but a get at ${node} did not output ${value}.`),
];

const mail = twoSites(gossip.partA.protocol, {});

const directMail = [
  ...lessonStep('A1', 'Update', 'replica.ts', [
    mail([
      hold({}),
      update('a', 'v1'),
      expect(stores('a', 'v1'), SOON, 'a was asked to update x, but did not output `stored`.'),
      expect(output('a', { type: 'updated' }), SOON, 'a stored the entry, but did not output `updated`.'),
      shows('a', 'items', 1, 'a has stored one item, but `items` in its status is not 1.'),
      update('a', 'v2'),
      expect(stores('a', 'v2'), SOON, 'a did not store a second update of x.'),
    ]),
    // Two updates at the same instant need different stamps.
    { ...mail([]), script: [hold({}), update('a', 'v1'), update('a', 'v2'), wait(SOON)] },
  ]),
  ...lessonStep('A2', 'Get', 'replica.ts', [
    mail([hold({}), ...gets('a', null, 'x has no value yet'), update('a', 'v1'), ...gets('a', 'v1', 'x was updated')]),
  ]),
  ...lessonStep('A3', 'Reload', 'replica.ts', [
    mail([hold({}), update('a', 'v1'), crash('a'), restart('a'), ...gets('a', 'v1', 'x was updated before the crash')]),
  ]),
  ...lessonStep('A4', 'Compare stamps', 'replica.ts', [named('newer-table')]),
  ...lessonStep('A5', 'Mail', 'direct-mail.ts', [
    mail([
      update('a', 'v1'),
      expect(sends('a', 'b', { type: 'mail' }), SOON, 'a did not mail its update to b.'),
      expect(stores('b', 'v1'), SOON, 'a mailed b, but b did not output `stored` for x = v1.'),
    ]),
    named('mail-order'),
  ]),
];

const exchange = twoSites(gossip.exchanges, { exchange: 'push-pull' });
const checksum = sends('a', 'b', { type: 'checksum' });

const sendsContents = (how: gossip.Exchange, from: string) =>
  exchange(
    [
      hold({ type: 'contents' }),
      update(from, 'v1'),
      cycle('a'),
      expect(
        steps.sent({ from, type: 'contents' }),
        SOON,
        `Only ${from} has x, and a was asked to start a cycle (${how}), but ${from} did not send its contents.`,
      ),
    ],
    { exchange: how },
  );

const antiEntropy = [
  ...lessonStep('B1', 'Checksum', 'anti-entropy.ts', [
    exchange([
      update('a', 'v1'),
      shows('a', 'items', 1, 'a has stored one item, but `items` in its status is not 1.'),
      gossip.ask(gossip.update(0, 'a', 'x', 'v1', 'again')),
      shows(
        'a',
        'items',
        1,
        "x was updated again with the same value, but a's status did not show one item with a new `sum`.",
      ),
    ]),
  ]),
  ...lessonStep('B2', 'Begin', 'anti-entropy.ts', [
    exchange([hold({}), cycle('a'), expect(checksum, SOON, 'a was asked to start a cycle, but sent no checksum.')]),
    exchange(
      [hold({}), ...times(3, () => expect(checksum, 2 * PERIOD, "With `cycles: 'timer'`, a missed a period."))],
      { cycles: 'timer' },
    ),
  ]),
  ...lessonStep('B3', 'Compare', 'anti-entropy.ts', [
    sendsContents('push', 'a'),
    sendsContents('pull', 'b'),
    sendsContents('push-pull', 'b'),
    exchange([cycle('a'), never(steps.sent({ type: 'contents' }), SOON, 'Equal copies were sent anyway.')]),
  ]),
  ...lessonStep(
    'B4',
    'Merge',
    'anti-entropy.ts',
    ['push', 'pull', 'push-pull'].map((it) => named(`direction-${it}`)),
  ),
];

const rumour = twoSites(gossip.rumours, {
  exchange: 'push',
  lose: { feedback: true, by: 'counter', k: 1 },
  antiEntropy: null,
});
const isHot = (node: string) => status(node, (it) => Object(it).hot.includes('x'));
const tells = sends('a', 'b', { type: 'rumours', entries: [{ key: 'x' }] });
const answers = (needed: boolean) =>
  expect(
    sends('b', 'a', { type: 'feedback', entries: [{ key: 'x', needed }] }),
    SOON,
    `In cycle ${needed ? 1 : 2}, a should tell b about x. No answer with \`needed: ${needed}\` came from b.`,
  );
const round = (n: number) => [cycle('b', n), cycle('a', n)];

const rumours = [
  ...lessonStep('C1', 'Hot rumours', 'rumour-mongering.ts', [
    rumour([update('a', 'v1'), expect(isHot('a'), SOON, "x was updated at a, but is not `hot` in a's status.")]),
  ]),
  ...lessonStep('C2', 'Tell', 'rumour-mongering.ts', [
    rumour([hold({}), update('a', 'v1'), cycle('a'), expect(tells, SOON, 'a did not push its hot rumour to b.')]),
    rumour(
      [
        hold({}),
        ...times(3, () =>
          expect(
            sends('a', 'b', { type: 'rumours', pull: true }),
            2 * PERIOD,
            "In pull, with `cycles: 'timer'`, a did not ask b for rumours in every period.",
          ),
        ),
      ],
      { exchange: 'pull', cycles: 'timer' },
    ),
  ]),
  ...lessonStep('C3', 'Listen', 'rumour-mongering.ts', [
    rumour([
      hold({ from: 'b' }),
      update('a', 'v1'),
      ...round(1),
      expect(isHot('b'), SOON, 'a had a cycle to tell b about x, but x did not become hot at b.'),
      answers(true),
      ...round(2),
      answers(false),
    ]),
    rumour(
      [
        update('a', 'v1'),
        ...round(1),
        expect(tells, SOON, 'In pull, b should ask for rumours in cycle 1, and a should send x. It did not.'),
      ],
      { exchange: 'pull' },
    ),
  ]),
  ...lessonStep('C4', 'Lose interest', 'rumour-mongering.ts', [
    rumour([
      update('a', 'v1'),
      ...round(1),
      wait(PERIOD),
      ...round(2),
      expect(tells, SOON, 'x was news to b in cycle 1, but a did not tell it again in cycle 2.'),
      wait(PERIOD),
      ...round(3),
      never(tells, SOON, 'k is 1 and b should have had x before cycle 2, but a told it again in cycle 3.'),
    ]),
    named('two-sites'),
  ]),
  ...lessonStep('C5', 'Back it up', 'rumour-mongering.ts', [
    rumour(
      [
        hold({ type: 'rumours' }),
        update('a', 'v1'),
        expect(checksum, 4 * PERIOD, '`antiEntropy` is 2, but a sent no checksum.'),
        expect(stores('b', 'v1'), 4 * PERIOD, 'No rumour arrived, and anti-entropy did not bring x to b either.'),
      ],
      { cycles: 'timer', antiEntropy: 2 },
    ),
  ]),
];

const TAU = 5 * PERIOD;
const certificate = twoSites(gossip.partD.protocol, { exchange: 'push-pull', tau1: TAU, tau2: TAU, retention: 2 }, []);

/** Both sites get x, and then a deletes it. */
const deletes = [
  update('a', 'v1'),
  cycle('a'),
  expect(stores('b', 'v1'), SOON, 'An exchange did not bring x to b, as it does in part B.'),
  wait(SOON),
  gossip.ask(gossip.deletion(0, 'a', 'x')),
  shows('a', 'items', 0, 'a was asked to delete x, but still counts it among its `items`.'),
];

const certificates = [
  ...lessonStep('D1', 'Delete', 'death-certificates.ts', [
    certificate([
      ...deletes,
      cycle('a', 2),
      wait(SOON),
      ...gets('b', null, 'a deleted x and was asked to start a cycle'),
    ]),
  ]),
  ...lessonStep('D2', 'Expire', 'death-certificates.ts', [
    certificate(
      [
        update('a', 'v1'),
        gossip.ask(gossip.deletion(0, 'a', 'x')),
        shows('a', 'dormant', 1, "τ₁ has passed, but a's status shows no `dormant` certificate.", TAU + 2 * PERIOD),
        hold({}),
        shows('a', 'dormant', 0, 'τ₂ has passed as well, but a has not discarded the certificate.', TAU + 2 * PERIOD),
      ],
      { cycles: 'timer' },
    ),
  ]),
  ...lessonStep('D3', 'Awaken', 'death-certificates.ts', [
    certificate([
      ...deletes,
      wait(TAU + PERIOD),
      ...[2, 3].flatMap((n) => [cycle('a', n), wait(SOON)]),
      ...gets('b', null, "b's old x should have awakened a's dormant certificate in two exchanges"),
    ]),
  ]),
];

export const stepChecks = [...directMail, ...antiEntropy, ...rumours, ...certificates];
