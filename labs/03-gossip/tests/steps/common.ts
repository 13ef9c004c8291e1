/** What the checks of several parts share. They judge the site a, and p1, p2, … are scripted. */

import {
  type AnyProperty,
  type Description,
  type Json,
  type Protocol,
  type Script,
  script,
  times,
  typed,
  violationKind,
  type WorldPlan,
  withHint,
} from '#course';
import type { Entry } from '../../messages.ts';
import * as gossip from '../index.ts';

const { ask, expect, may, never, output, reboot, wait } = script;
const { sendsMatching, status } = typed<gossip.GossipTypes>().script;

export const PERIOD = 100;
/** Enough for any exchange of messages, in ms. */
export const SOON = 15;

type Options = { readonly [name: string]: Json };

interface Setting extends Pick<WorldPlan, 'observe' | 'requests'> {
  /** Default: your site a, and the scripted site p1, so that a has no choice of partner. */
  readonly sites?: readonly string[];
  readonly options?: Options;
  readonly properties?: readonly AnyProperty[];
}

/** Makes the checks of one part. Unless their options say otherwise, the script starts the cycles. */
export const checksOf =
  (protocol: Protocol, usual: Options) =>
  (hint: string, script: Script, { sites = ['a', 'p1'], options, properties = [], ...plan }: Setting = {}) => {
    const all = { cycles: 'world', period: PERIOD, ...usual, ...options };
    // A blind scripted site gives only the feedback that is in the script.
    const blind = { ...all, lose: { feedback: false, by: 'counter', k: 1 } };
    const nodes = sites.flatMap((id) => gossip.mixedSites([id], gossip.isScripted(id) ? blind : all));
    return withHint(hint, {
      protocol,
      world: { plan: { nodes, network: { delay: 1 }, until: 50 * PERIOD, ...plan } },
      properties,
      script,
    });
  };

/** Makes a request and waits, because requests at the same instant could arrive in any order. */
export const request = (node: string, it: Json) => [ask(node, it), wait(1)];
export const update = (key: string, value: string, node = 'a') =>
  request(node, { type: 'update', id: `u-${value}`, key, value });
export const cycle = (n: number) => request('a', { type: 'cycle', n });
export const get = (key: string) => request('a', { type: 'get', id: `g-${key}`, key });
export const receive = (message: Json, from = 'p1') => [ask(from, { type: 'send', to: 'a', message }), wait(2)];
/** Updates at one instant, which push the stamps ahead of the clock. */
export const burst = (keys: readonly string[]) => [
  keys.map((key, i) => ask('a', { type: 'update', id: `b${i}`, key, value: `b${i}` })),
  wait(1),
];

const getOutputs = (key: string, value: string | null, description: Description) => [
  get(key),
  expect(
    output('a', { type: 'value', id: `g-${key}`, key, value, ...(value === null && { stamp: null }) }),
    SOON,
    description,
  ),
];
export const gets = (key: string, value: string | null, why: string) =>
  getOutputs(
    key,
    value,
    `${why}, so a get of ${key} should output ${value === null ? 'a null value and stamp' : `"${value}"`}.`,
  );
export const hasItems = (count: number) =>
  expect(status('a', { items: count }), SOON, `\`items\` in a's status should now be ${count}.`);

export const entry = (key: string, value: string | null, time: number, site = 'p1'): Entry => ({
  key,
  value,
  stamp: { time, site },
});
export const oldX = entry('x', 'old', 0.25);
export const x = entry('x', 'red', 0.5);
export const newX = entry('x', 'new', 0.75);
export const y = entry('y', 'green', 1);

const olderAnswered = violationKind(
  ({ key, value }: Entry) => `${value} has the latest stamp, so a get of ${key} should output "${value}".`,
);
export const getsLatest = (latest: Entry) => getOutputs(latest.key, latest.value, olderAnswered(latest));

/** a sends a message of this type whose entries pass the test. */
export const sendsEntries = (type: string, test: (entries: readonly Entry[]) => boolean) =>
  sendsMatching({ from: 'a', type, where: (message) => test(gossip.entriesOf(message)) });
/** A message of this type and with these flags, whose entries have exactly these values. */
export const carries = (type: string, values: readonly string[], flags: { reply?: boolean; pull?: boolean }) =>
  sendsMatching({
    from: 'a',
    type,
    where(message) {
      const found = gossip.entriesOf(message).map(({ value }) => value);
      const hasValues = found.length === values.length && values.every((it) => found.includes(it));
      return hasValues && message.reply === flags.reply && message.pull === flags.pull;
    },
  });

export const alone = { sites: ['a'] };
export const pair = { sites: ['a', 'b'] };
export const withTwo = { sites: ['a', 'p1', 'p2'] };
export const threePeers = ['p1', 'p2', 'p3'];
export const withThree = { sites: ['p1', 'a', 'p2', 'p3'] };
export const anything = sendsMatching({ from: 'a' });
export const database = { ...alone, properties: [...gossip.databaseRules, gossip.stampsInOrder] };
export const forms = ['push', 'pull', 'push-pull'];
export const opens = sendsMatching({ from: 'a', type: 'checksum', where: ({ reply }) => reply === false });
export const contents = (entries: Entry[], reply = false) => receive({ type: 'contents', entries, reply });
export const differ = [update('x', 'v1'), update('y', 'v2', 'b'), update('z', 'v3', 'b')];

/** Parts B and C start their cycles alike. With these options, each cycle sends one message. */
export function timerChecks(check: ReturnType<typeof checksOf>, options: Options) {
  const period = 40;
  const timed = { options: { ...options, cycles: 'timer', period } };
  const starts = (sentence: string) => expect(anything, 1.25 * period, sentence);
  return [
    check(
      'The cycle timer',
      [
        never(anything, 2 * PERIOD, "`cycles` is not 'timer', so a should wait for a request."),
        cycle(1),
        expect(anything, SOON, 'a should start a cycle on request.'),
        never(anything, 2 * PERIOD, 'a should start only one cycle for one request.'),
        update('x', 'v1'),
        reboot('a'),
        wait(1),
        gets('x', 'v1', 'x was updated before the crash'),
      ],
      { options },
    ),
    check(
      'The cycle timer',
      [expect(anything, 2 * period, `With \`cycles: 'timer'\`, a should start a cycle every ${period} ms.`)],
      timed,
    ),
    check(
      'Not setting the timer again',
      [may(anything, 2 * period), times(4, () => starts(`a should start another cycle every ${period} ms.`))],
      timed,
    ),
    check(
      'The cycle timer',
      [never(sendsMatching({ from: 'a', nth: 9 }), 6 * period, `a should start only one cycle every ${period} ms.`)],
      timed,
    ),
  ];
}

/** With timers of 10 ms. A uniform choice misses a peer in fewer than one run in 10^10. */
export const reachesAll = threePeers.map((to) =>
  expect(sendsMatching({ from: 'a', to }), 600, `a did not choose ${to} once in 60 cycles.`),
);
export const notItself = never(
  sendsMatching({ from: 'a', to: 'a' }),
  300,
  'a should not choose itself as its partner.',
);
export const pushPull = { exchange: 'push-pull' };
