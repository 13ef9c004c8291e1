/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import {
  type AnyProperty,
  bothWays,
  expectations,
  type Json,
  lessonStep,
  type NestedScript,
  type Protocol,
  script,
  times,
  typed,
  type WorldPlan,
  withHint,
} from '#course';
import type { Entry } from '../../messages.ts';
import * as gossip from '../index.ts';
import { checksumsDiffer, leavesStorage, partnersRepeat, sumStays } from '../step-rules.ts';

const { stores } = gossip;
const { ask, crash, expect, hold, never, output, restart, sends, wait } = script;
const { sendsMatching, status } = typed<gossip.GossipTypes>().script;

const PERIOD = 100;
/** Enough for any exchange of messages, in ms. */
const SOON = 15;

type Options = { readonly [name: string]: Json };

interface Setting extends Pick<WorldPlan, 'observe' | 'requests'> {
  /** Default: your site a, and the scripted site p1, so that a has no choice of partner. */
  readonly sites?: readonly string[];
  readonly options?: Options;
  readonly rules?: readonly AnyProperty[];
}

/** Makes the checks of one part. Unless their options say otherwise, the script starts the cycles. */
const checksOf =
  (protocol: Protocol, usual: Options) =>
  (subject: string, script: NestedScript, { sites = ['a', 'p1'], options, rules = [], ...plan }: Setting = {}) => {
    const all = { cycles: 'world', period: PERIOD, ...usual, ...options };
    // A blind scripted site gives only the feedback that is in the script.
    const blind = { ...all, lose: { feedback: false, by: 'counter', k: 1 } };
    const nodes = sites.flatMap((id) => gossip.mixedSites([id], gossip.isScripted(id) ? blind : all));
    return withHint(subject, {
      protocol,
      world: { plan: { nodes, network: { delay: 1 }, until: 50 * PERIOD, ...plan } },
      properties: rules,
      script: script.flat(),
    });
  };

const { must, mustNot } = expectations(SOON);

/** Makes a request and waits, because requests at the same instant could arrive in any order. */
const request = (node: string, it: Json) => [ask(node, it), wait(1)];
const update = (key: string, value: string, node = 'a') =>
  request(node, { type: 'update', id: `u-${value}`, key, value });
const cycle = (n: number) => request('a', { type: 'cycle', n });
const get = (key: string) => request('a', { type: 'get', id: `g-${key}`, key });
const receive = (message: Json, from = 'p1') => [ask(from, { type: 'send', to: 'a', message }), wait(2)];
const reboot = [crash('a'), restart('a'), wait(1)];
/** Updates at one instant, which push the stamps ahead of the clock. */
const burst = (keys: readonly string[]) => [
  ...keys.map((key, i) => ask('a', { type: 'update', id: `b${i}`, key, value: `b${i}` })),
  wait(1),
];

const gets = (key: string, value: string | null, why: string) => [
  ...get(key),
  must(
    output('a', { type: 'value', id: `g-${key}`, key, value, ...(value === null && { stamp: null }) }),
    `${why}, so a get of ${key} should output ${value === null ? 'a null value and stamp' : `"${value}"`}.`,
  ),
];
const hasItems = (count: number) =>
  must(
    status('a', ({ items }) => items === count),
    `\`items\` in a's status should now be ${count}.`,
  );
const stampsAfter = (time: number) =>
  must(
    { kind: 'output', node: 'a', where: (it) => Object(it).type === 'updated' && Object(it).stamp.time > time },
    `a has stored a stamp with time ${time}, so its own update should have a later time.`,
  );

const entry = (key: string, value: string | null, time: number, site = 'p1'): Entry => ({
  key,
  value,
  stamp: { time, site },
});
const oldX = entry('x', 'old', 0.25);
const x = entry('x', 'red', 0.5);
const newX = entry('x', 'new', 0.75);
const y = entry('y', 'green', 1);

/** a sends a message of this type whose entries pass the test. */
const sendsEntries = (type: string, test: (entries: readonly Entry[]) => boolean) =>
  sendsMatching({ from: 'a', type, where: (message) => test(gossip.entriesOf(message)) });
/** A message of this type and with these flags, whose entries have exactly these values. */
const carries = (type: string, values: readonly string[], flags: { reply?: boolean; pull?: boolean }) =>
  sendsMatching({
    from: 'a',
    type,
    where(message) {
      const found = gossip.entriesOf(message).map(({ value }) => value);
      const hasValues = found.length === values.length && values.every((it) => found.includes(it));
      return hasValues && message.reply === flags.reply && message.pull === flags.pull;
    },
  });

const alone = { sites: ['a'] };
const pair = { sites: ['a', 'b'] };
const withTwo = { sites: ['a', 'p1', 'p2'] };
const threePeers = ['p1', 'p2', 'p3'];
const withThree = { sites: ['p1', 'a', 'p2', 'p3'] };
const anything = sendsMatching({ from: 'a' });

// ── A. Direct mail ──────────────────────────────────────────────────────────────────────────────────────────────────

const mail = checksOf(gossip.scriptedA.protocol, {});
const mailed = (it: Entry) => receive({ type: 'mail', entry: it }, it.stamp.site);
const database = { ...alone, rules: [...gossip.databaseRules, gossip.stampsInOrder] };

const compares = (subject: string, nodes: string[], pairs: [number, string, number, string][]) =>
  withHint(subject, {
    call: { file: 'replica.ts', export: 'newer' },
    cases: {
      table: pairs.flatMap(([time, site, otherTime, otherSite]) =>
        bothWays({ time, site }, { time: otherTime, site: otherSite }, nodes),
      ),
    },
    check: gossip.checkNewer,
  });

const directMail = [
  ...lessonStep('A1', 'Update', 'replica.ts', [
    mail(
      'What an update outputs',
      [
        hold({}),
        update('x', 'v1'),
        must(
          output('a', { type: 'stored', key: 'x', value: 'v1', stamp: { site: 'a' } }),
          'a should output `stored` for x = v1, with a stamp that names a.',
        ),
        must(output('a', { type: 'updated', id: 'u-v1' }), "a should output `updated` with the request's id."),
        update('x', 'v2'),
        must(stores('a', 'v2'), 'a should output `stored` for a second update of x too.'),
      ],
      { sites: ['b', 'a'] },
    ),
    mail('What an update outputs', [update('x', 'v1')], database),
    mail(
      'Miscounting the items',
      [
        update('x', 'v1'),
        hasItems(1),
        update('x', 'v2'),
        mustNot(
          status('a', ({ items }) => items !== 1),
          'a has only the key x, so `items` should still be 1.',
        ),
        update('y', ''),
        hasItems(2),
      ],
      alone,
    ),
    mail('Stamping with the clock alone', [wait(50), burst(['x', 'x', 'x', 'y', 'z']), update('x', 'v1')], database),
  ]),
  ...lessonStep('A2', 'Get', 'replica.ts', [
    mail(
      'What a get outputs',
      [update('x', 'v1'), update('x', 'v2'), update('y', 'v3'), gets('x', 'v2', 'x was last set to v2')],
      { ...alone, rules: [...database.rules, gossip.accurateReports] },
    ),
    mail('Mishandling a missing key', [gets('x', null, 'x has no value yet')], alone),
    mail('Treating an empty value as missing', [update('x', ''), gets('x', '', 'x was set to the empty string')], {
      ...alone,
      rules: [gossip.accurateReports],
    }),
  ]),
  ...lessonStep('A3', 'Reload', 'replica.ts', [
    mail(
      'Write and read back',
      [
        update('x', 'v1'),
        update('y', ''),
        update('x', 'v2'),
        reboot,
        gets('x', 'v2', 'x was updated before the crash'),
        gets('y', '', 'y was updated before the crash'),
      ],
      { ...alone, rules: [...database.rules, gossip.accurateReports] },
    ),
    ...[1, 2].map((keep) =>
      mail(
        'Outputting before storing',
        [
          update('x', 'v1'),
          { kind: 'crash-inside', node: 'a', keep },
          update('x', 'v2'),
          restart('a'),
          wait(1),
          get('x'),
        ],
        database,
      ),
    ),
    mail(
      'Cutting the key out of the storage key',
      [
        update('k/b:c-d_e. f', 'v1'),
        update('K', 'v2'),
        update('k', 'v3'),
        reboot,
        gets('k/b:c-d_e. f', 'v1', 'A key can be any string'),
        gets('K', 'v2', 'K and k are different keys'),
      ],
      alone,
    ),
    mail(
      'Forgetting the latest time',
      [update('w', 'v1'), update('y', 'v2'), burst(times(8, () => 'x')), reboot, update('x', 'v3')],
      database,
    ),
  ]),
  ...lessonStep('A4', 'Compare stamps', 'replica.ts', [
    compares(
      'The time comes first',
      ['n1', 'n2'],
      [
        [2, 'n1', 1, 'n1'],
        [10, 'n1', 9, 'n2'],
        [0.4, 'n1', 0.25, 'n2'],
        [2 ** 40, 'n1', 1, 'n2'],
      ],
    ),
    compares('Breaking a tie', ['n1', 'n2'], [[3, 'n2', 3, 'n1']]),
    compares('Calling a stamp newer than itself', ['n1', 'n2'], [[3, 'n1', 3, 'n1']]),
    compares(
      'Comparing site ids as strings',
      ['n2', 'n10', 'n1'],
      [
        [3, 'n10', 3, 'n2'],
        [3, 'n1', 3, 'n2'],
      ],
    ),
  ]),
  ...lessonStep('A5', 'Mail', 'direct-mail.ts', [
    mail(
      'Sending the mail',
      [
        update('x', 'v1'),
        threePeers.map((to) =>
          must(
            sends('a', to, { type: 'mail', entry: { key: 'x', value: 'v1' } }),
            `a should mail its update to ${to}.`,
          ),
        ),
      ],
      withThree,
    ),
    mail('Keeping what arrives', [
      mailed(x),
      must(
        output('a', { type: 'stored', ...x }),
        'a should output `stored` for the mailed entry, with its stamp unchanged.',
      ),
      hasItems(1),
      gets('x', 'red', 'x arrived by mail'),
      reboot,
      gets('x', 'red', 'x arrived by mail before the crash'),
    ]),
    mail('Sending more mail than needed', [
      update('y', 'v1'),
      must(anything, 'a should mail its update to p1.'),
      mustNot(anything, 'a has one peer, so an update should take one message.'),
    ]),
    mail(
      'Sending more mail than needed',
      [mailed(x), mustNot(anything, 'a should send nothing when it receives mail.')],
      withTwo,
    ),
    mail('Sending the mail', [update('x', 'v1'), wait(SOON)], { ...database, ...pair }),
    mail(
      'Keeping what arrives',
      [
        { kind: 'crash-inside', node: 'a', keep: 1 },
        update('x', 'v1', 'b'),
        wait(SOON),
        restart('a'),
        wait(1),
        get('x'),
      ],
      { ...database, ...pair },
    ),
    mail(
      'Letting the wrong entry win',
      [
        mailed(oldX),
        wait(SOON),
        mailed(x),
        must(stores('a', 'red'), 'The second entry is newer, so a should store it.'),
        mailed(oldX),
        mustNot(output('a'), 'a has a newer entry, so it should ignore this mail.'),
        mailed(x),
        mustNot(output('a'), 'a already has this entry, so it should ignore the duplicate.'),
        gets('x', 'red', 'red has the latest stamp'),
        mailed(entry('x', 'red', 0.5, 'p2')),
        must(stores('a', 'red'), "The times are equal and p2 comes after p1, so a should store p2's entry."),
      ],
      withTwo,
    ),
    mail('Not moving past a received time', [
      mailed(entry('x', 'ahead', 900)),
      mailed(y),
      wait(SOON),
      update('x', 'v1'),
      stampsAfter(900),
    ]),
  ]),
];

// ── B. Anti-entropy ─────────────────────────────────────────────────────────────────────────────────────────────────

const exchange = checksOf(gossip.scriptedB.protocol, { exchange: 'push-pull' });
const forms = ['push', 'pull', 'push-pull'];
const opens = sendsMatching({ from: 'a', type: 'checksum', where: ({ reply }) => reply === false });
const contents = (entries: Entry[], reply = false) => receive({ type: 'contents', entries, reply });
const differ = [...update('x', 'v1'), ...update('y', 'v2', 'b'), ...update('z', 'v3', 'b')];
/** After `differ`: b sends its two entries or, in another design, a asks for them with empty contents. */
const pulled = sendsMatching({ type: 'contents', where: ({ entries, reply }) => entries?.length === (reply ? 0 : 2) });

/** Parts B and C start their cycles alike. With these options, each cycle sends one message. */
function timerChecks(check: typeof exchange, options: Options) {
  const period = 40;
  const timed = { options: { ...options, cycles: 'timer', period } };
  const starts = (sentence: string) => expect(anything, 1.25 * period, sentence);
  return [
    check(
      'The cycle timer',
      [
        never(anything, 2 * PERIOD, "`cycles` is not 'timer', so a should wait for a request."),
        cycle(1),
        must(anything, 'a should start a cycle on request.'),
        never(anything, 2 * PERIOD, 'a should start only one cycle for one request.'),
        update('x', 'v1'),
        reboot,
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
      [script.may(anything, 2 * period), times(4, () => starts(`a should start another cycle every ${period} ms.`))],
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
const reachesAll = threePeers.map((to) =>
  expect(sendsMatching({ from: 'a', to }), 600, `a did not choose ${to} once in 60 cycles.`),
);
const notItself = never(sendsMatching({ from: 'a', to: 'a' }), 300, 'a should not choose itself as its partner.');

const antiEntropy = [
  ...lessonStep('B1', 'Checksum', 'anti-entropy.ts', [
    exchange('What the status shows', [wait(2), update('x', 'v1'), hasItems(1), wait(SOON)], {
      ...alone,
      observe: [1, 10],
      rules: [gossip.sumsTell],
    }),
    exchange('Leaving out part of the stamp', [wait(SOON)], {
      ...pair,
      requests: [
        gossip.update(1, 'a', 'x', 'v1', 'u1'),
        gossip.update(1, 'b', 'x', 'v1', 'u2'),
        gossip.update(5, 'a', 'x', 'v1', 'u3'),
      ],
      observe: [3, 10],
      rules: [gossip.sumsTell],
    }),
    exchange('Hashing in order of arrival', [update('y', 'v1'), update('x', 'v2'), wait(5), reboot, wait(SOON)], {
      ...alone,
      observe: [5, 15],
      rules: [sumStays],
    }),
    exchange('Hashing in order of arrival', [wait(SOON)], { ...pair, observe: [5], rules: [sumStays] }),
    exchange(
      'A short hash of every entry',
      [
        never(
          status('a', ({ sum = '' }) => sum.length > 500),
          102,
          'The sum should stay short, but it has over 500 characters.',
        ),
      ],
      {
        ...alone,
        requests: times(50, (i) => gossip.update(2 * i + 1, 'a', `${i % 5}`.repeat(120), `v${i}`)),
        observe: times(50, (i) => 2 * i + 2),
        rules: [gossip.sumsTell],
      },
    ),
    exchange(
      'A short hash of every entry',
      [
        burst(['x', 'y', 'z']),
        must(
          status('a', ({ sum = '' }) => sum.length > 6),
          'The sum is far too short to hold about 64 bits.',
        ),
      ],
      alone,
    ),
  ]),
  ...lessonStep('B2', 'Begin', 'anti-entropy.ts', [
    ...forms.map((form) =>
      exchange(
        'Starting an exchange',
        [
          hold({}),
          cycle(1),
          must(opens, 'a should start its cycle by sending a checksum with `reply: false`.'),
          mustNot(anything, 'a should send one message, to one partner, in a cycle.'),
          update('x', 'v1'),
          cycle(2),
          must(opens, 'a should send a checksum in its second cycle too.'),
        ],
        { ...withThree, options: { exchange: form }, rules: [checksumsDiffer] },
      ),
    ),
    ...timerChecks(exchange, {}),
    exchange('Choosing from the wrong range', [reachesAll, notItself], {
      ...withThree,
      options: { cycles: 'timer', period: 10 },
    }),
    exchange(
      'Sending when there is no other site',
      [cycle(1), mustNot(anything, 'a is alone, so it should send nothing.')],
      alone,
    ),
  ]),
  ...lessonStep('B3', 'Compare', 'anti-entropy.ts', [
    exchange(
      'Sending the contents',
      [
        hold({ type: 'contents' }),
        differ,
        cycle(1),
        must(pulled, "In pull, b should answer a's checksum with its entries and `reply: false`."),
        mustNot(
          sendsEntries('contents', (it) => it.length > 0),
          'In pull, a should not send its own entries.',
        ),
      ],
      { ...pair, options: { exchange: 'pull' } },
    ),
    exchange(
      'Sending the contents',
      [
        update('x', 'v1'),
        receive({ type: 'checksum', sum: '0', reply: false }, 'p2'),
        mustNot(
          sendsMatching({ from: 'a', to: ['a', 'p1', 'p3'] }),
          'The checksum came from p2, so a should answer only p2.',
        ),
      ],
      withThree,
    ),
    ...forms.map((form) =>
      exchange(
        'Answering an equal sum',
        [cycle(1), mustNot(sendsMatching({ from: 'b' }), 'The copies are equal, so b should not answer the checksum.')],
        { ...pair, options: { exchange: form } },
      ),
    ),
    exchange(
      'Mixing up the two checksums of a push',
      [
        hold({ type: 'contents' }),
        differ,
        cycle(1),
        must(
          sends('b', 'a', { type: 'checksum', reply: true }),
          'In push, b should answer with its own checksum and `reply: true`.',
        ),
        must(
          carries('contents', ['v1'], { reply: false }),
          "b's copy differs, so a should push its entries, with `reply: false`.",
        ),
        mustNot(sendsMatching({ from: 'b', type: 'contents' }), 'In push, b should not send its contents.'),
      ],
      { ...pair, options: { exchange: 'push' } },
    ),
    exchange(
      'When to ask for contents in return',
      [
        hold({ type: 'contents' }),
        update('x', 'v1'),
        cycle(1),
        must(
          sendsMatching({ type: 'contents', where: ({ reply }) => reply === true }),
          'In push-pull, different sums should lead to `contents` with `reply: true`.',
        ),
      ],
      pair,
    ),
    exchange(
      'When to ask for contents in return',
      [
        hold({ type: 'contents' }),
        differ,
        cycle(1),
        must(
          sendsMatching({ type: 'contents', where: ({ entries = [] }) => entries.length > 0 }),
          "In push-pull, the contents should carry their sender's entries.",
        ),
      ],
      pair,
    ),
  ]),
  ...lessonStep('B4', 'Merge', 'anti-entropy.ts', [
    ...[false, true].map((reply) =>
      exchange('Every entry', [
        contents([x, y], reply),
        ['red', 'green'].map((value) => must(stores('a', value), `a should store both entries, including ${value}.`)),
        contents([y, newX], reply),
        must(stores('a', 'new'), 'The second entry is news, so a should store it.'),
        reboot,
        gets('x', 'new', 'x was merged before the crash'),
      ]),
    ),
    exchange('Overwriting newer entries', [
      contents([x, y]),
      contents([oldX]),
      gets('x', 'red', 'red has the latest stamp'),
      gets('y', 'green', 'Nothing has replaced y'),
    ]),
    ...[[], [oldX]].map((theirs) =>
      exchange(
        'The way back',
        [
          contents([x]),
          contents(theirs, true),
          must(
            sends('a', 'p1', { type: 'contents', entries: [x] }),
            'p1 lacks x = red and set `reply: true`, so a should send it that entry.',
          ),
        ],
        { sites: ['a', 'p2', 'p1', 'p3'] },
      ),
    ),
    exchange('Never ending the exchange', [
      update('z', 'v1'),
      contents([x]),
      mustNot(anything, 'a should not answer contents with `reply: false`.'),
      contents([x, y], true),
      must(sends('a', 'p1', { type: 'contents', reply: false }), 'a should return its contents with `reply: false`.'),
      mustNot(anything, 'a should return its contents only once.'),
    ]),
    exchange(
      'The way back',
      [
        differ,
        cycle(1),
        must(stores('a', 'v2'), 'One push-pull exchange should bring y to a.'),
        must(stores('b', 'v1'), 'One push-pull exchange should bring x to b.'),
      ],
      pair,
    ),
    exchange(
      'If the sums mislead',
      [
        differ,
        cycle(1),
        wait(SOON),
        cycle(2),
        mustNot(
          sendsMatching({ from: 'b' }),
          'The first exchange made the copies equal, so b should not answer the second.',
        ),
      ],
      pair,
    ),
    exchange('If the sums mislead', [wait(SOON)], {
      sites: ['a', 'b', 'p1', 'p2'],
      requests: [
        gossip.sends(1, 'p1', 'a', {
          type: 'contents',
          entries: [entry('x', '2', 2), entry('y', '1', 1, 'p2')],
          reply: false,
        }),
        gossip.sends(1, 'p2', 'b', {
          type: 'contents',
          entries: [entry('x', '1', 1), entry('y', '2', 2, 'p2')],
          reply: false,
        }),
      ],
      observe: [10],
      rules: [gossip.ofOwnSites(gossip.sumsTell)],
    }),
  ]),
];

// ── C. Rumour mongering ─────────────────────────────────────────────────────────────────────────────────────────────

const lose = (k: number, by = 'counter', feedback = true) => ({ lose: { feedback, by, k } });
const blind = (k: number, by = 'counter') => lose(k, by, false);
const rumour = checksOf(gossip.scriptedC.protocol, { exchange: 'push', ...lose(2), antiEntropy: null });
const pull = { exchange: 'pull' };
const pushPull = { exchange: 'push-pull' };

const hear = (entries: Entry[], from = 'p1') => receive({ type: 'rumours', entries, pull: false }, from);
const asked = (from = 'p1') => receive({ type: 'rumours', entries: [], pull: true }, from);
const feedback = (needed: boolean, entries = [x], from = 'p1') =>
  receive({ type: 'feedback', entries: entries.map(({ key, stamp }) => ({ key, stamp, needed })) }, from);
const hasHot = (...keys: string[]) =>
  must(
    status('a', ({ hot = [] }) => hot.toSorted().join() === keys.join()),
    `\`hot\` in a's status should now be [${keys.join(', ')}].`,
  );
const tells = (value: string) => sendsEntries('rumours', (entries) => entries.some((it) => it.value === value));
const answers = ({ key, stamp }: Entry, needed: boolean, why: string, to = 'p1') =>
  must(
    sendsMatching({
      from: 'a',
      to,
      type: 'feedback',
      where: (message) =>
        message.type === 'feedback' &&
        message.entries.some(
          (it) =>
            it.key === key && it.stamp.time === stamp.time && it.stamp.site === stamp.site && it.needed === needed,
        ),
    }),
    `${why}, so a should answer ${to} with that entry's key and stamp, and \`needed: ${needed}\`.`,
  );
const stillTells = (n: number, why: string, value = 'red') => [
  ...cycle(n),
  must(tells(value), `${why}, so a should tell x = ${value} in cycle ${n}.`),
];
const hasStopped = (n: number, why: string) => [
  ...cycle(n),
  mustNot(tells('red'), `${why}, so a should no longer tell x = red in cycle ${n}.`),
];
/** x becomes hot at a, and cycle 1 starts. */
const spreading = [...hear([x]), wait(SOON), ...cycle(1)];
const many = times(60, (i) => entry(`k${i}`, 'v', i + 1));
const keeps = (least: number, most: number, sentence: string) =>
  must(
    sendsEntries('rumours', ({ length }) => least <= length && length <= most),
    sentence,
  );
const backedUp = { options: { antiEntropy: 1 } };

const rumours = [
  ...lessonStep('C1', 'Hot rumours', 'rumour-mongering.ts', [
    rumour('From the update to the status', [update('x', 'v1'), hasHot('x')], database),
    rumour('Not keeping one rumour per key', [
      update('x', 'v1'),
      update('x', 'v2'),
      update('y', 'v3'),
      hasHot('x', 'y'),
    ]),
    rumour('From the update to the status', [update('x', 'v1'), hasItems(1), reboot, update('y', 'v2'), hasItems(2)]),
  ]),
  ...lessonStep('C2', 'Tell', 'rumour-mongering.ts', [
    ...forms.map((form) =>
      rumour(
        'What the message holds',
        [
          update('x', 'v1'),
          update('x', 'v2'),
          update('y', 'v3'),
          mustNot(anything, 'a should wait for a cycle before it tells a rumour.'),
          [1, 2].flatMap((n) => [
            ...cycle(n),
            must(
              carries('rumours', form === 'pull' ? [] : ['v2', 'v3'], { pull: form !== 'push' }),
              `In ${form}, a should send ${form === 'pull' ? 'no entries' : 'x = v2 and y = v3'} ` +
                `with \`pull: ${form !== 'push'}\` in cycle ${n}.`,
            ),
            mustNot(anything, 'a should send one message, to one partner, in a cycle.'),
          ]),
        ],
        { ...withThree, options: { exchange: form } },
      ),
    ),
    rumour('Treating all forms alike when nothing is hot', [
      cycle(1),
      mustNot(anything, 'In push, a should send nothing if nothing is hot.'),
    ]),
    ...[pull, pushPull].map((options) =>
      rumour(
        'Treating all forms alike when nothing is hot',
        [
          cycle(1),
          must(
            carries('rumours', [], { pull: true }),
            `In ${options.exchange}, a should ask for rumours even if nothing is hot.`,
          ),
        ],
        { options },
      ),
    ),
    ...timerChecks(rumour, pull),
    rumour(
      'Not setting the timer again',
      [
        wait(2.5 * PERIOD),
        update('x', 'v1'),
        expect(tells('v1'), 2 * PERIOD, 'a should still start cycles after some in which nothing was hot.'),
      ],
      { options: { cycles: 'timer' } },
    ),
    rumour(
      'Favouring some partners',
      [
        hold({}),
        wait(4000),
        // A uniform choice gives each peer 133 ± 9.4 of the 400 cycles.
        mustNot(
          sendsMatching({ nth: 176 }),
          'In 400 cycles, a chose one of its 3 peers over 175 times. Each should get about 133.',
        ),
        notItself,
      ],
      { ...withThree, options: { ...pull, cycles: 'timer', period: 10 }, rules: [partnersRepeat] },
    ),
    rumour(
      'Favouring some partners',
      [update('x', 'v1'), cycle(1), mustNot(anything, 'a is alone, so it should send nothing.')],
      alone,
    ),
    rumour('Favouring some partners', [cycle(1), mustNot(anything, 'a is alone, so it has nobody to ask.')], {
      ...alone,
      options: pull,
    }),
  ]),
  ...lessonStep('C3', 'Listen', 'rumour-mongering.ts', [
    ...[lose(2), blind(2)].map((options) =>
      rumour(
        'Hearing news',
        [
          hear([x, y]),
          must(stores('a', 'red'), 'x is news, so a should store it.'),
          hasHot('x', 'y'),
          hear([newX]),
          wait(SOON),
          stillTells(1, 'A newer x has arrived', 'new'),
        ],
        { options },
      ),
    ),
    rumour('Hearing news', [receive({ type: 'rumours', entries: [x], pull: true }), hasHot('x')], {
      options: pushPull,
    }),
    rumour('Making old news hot', [spreading, hear([oldX]), stillTells(2, 'The entry that arrived last was older')]),
    rumour(
      'When to send feedback',
      [
        hear([x], 'p2'),
        answers(x, true, 'x was news', 'p2'),
        hear([x, y]),
        must(
          sendsMatching({ from: 'a', to: 'p1', type: 'feedback', where: ({ entries }) => entries?.length === 2 }),
          'a should answer both entries in one `feedback` message.',
        ),
        mustNot(sendsMatching({ type: 'feedback' }), 'a should answer each entry only once.'),
      ],
      withTwo,
    ),
    rumour(
      'When to send feedback',
      [
        hear([x]),
        mustNot(sendsMatching({ type: 'feedback' }), '`lose.feedback` is false, so a should send no feedback.'),
      ],
      { options: blind(2) },
    ),
    rumour(
      'When to send feedback',
      [
        asked(),
        mustNot(sendsMatching({ type: 'feedback' }), 'The message had no entries, so a should send no feedback.'),
      ],
      { options: pull },
    ),
    rumour(
      'Judging a rumour on arrival',
      [cycle(1), hear([x]), hear([x], 'p2'), answers(x, true, 'a did not have x when this cycle started', 'p2')],
      withTwo,
    ),
    rumour(
      'Remembering what is new in this cycle',
      [
        spreading,
        hear([x]),
        answers(x, false, 'a had x when this cycle started'),
        hear([oldX], 'p2'),
        answers(oldX, false, 'a had a newer x when this cycle started', 'p2'),
        hear([newX], 'p3'),
        answers(newX, true, 'a had only an older x', 'p3'),
      ],
      withThree,
    ),
    ...[lose(2), blind(2)].map((options) =>
      rumour(
        'Answering a pull',
        [
          asked(),
          mustNot(anything, 'Nothing is hot, so a should not answer.'),
          update('y', 'v1'),
          spreading,
          asked('p2'),
          mustNot(sendsMatching({ from: 'a', to: 'p1' }), 'p2 asked, so a should answer only p2.'),
          must(
            carries('rumours', ['red', 'v1'], { pull: false }),
            'a should answer with both of its hot rumours, and `pull: false`.',
          ),
          hear([x]),
          mustNot(tells('red'), 'The message has `pull: false`, so a should send no rumours back.'),
        ],
        { ...withTwo, options: { ...pull, ...options } },
      ),
    ),
    rumour(
      'Answering a pull',
      [
        spreading,
        receive({ type: 'rumours', entries: [x], pull: true }),
        must(
          carries('rumours', ['red'], { pull: false }),
          'p1 also asked for rumours, so a should send x, which was already hot.',
        ),
        answers(x, false, 'p1 also told x, which a had'),
      ],
      { options: pushPull },
    ),
    ...[lose(2), blind(2)].map((options) =>
      rumour(
        'Passing a rumour on in the cycle in which it arrived',
        [
          cycle(1),
          receive({ type: 'rumours', entries: [x], pull: true }),
          mustNot(tells('red'), 'x has only just arrived, so a should not pass it on yet.'),
          asked('p2'),
          mustNot(anything, "a's only rumour arrived in this cycle, so it should not answer p2."),
        ],
        { ...withTwo, options: { ...pushPull, ...options } },
      ),
    ),
  ]),
  ...lessonStep('C4', 'Lose interest', 'rumour-mongering.ts', [
    rumour(
      'Counting to k',
      [
        hear([y]),
        spreading,
        feedback(false, [y, x]),
        hasStopped(2, 'k is 1 and cycle 1 was unnecessary'),
        mustNot(anything, 'Nothing is hot any more, so a should send nothing.'),
        gets('x', 'red', 'Losing interest does not change the copy'),
      ],
      { options: lose(1) },
    ),
    rumour('Counting to k', [spreading, feedback(true), stillTells(2, 'Cycle 1 was useful')], { options: lose(1) }),
    rumour('Counting to k', [
      spreading,
      feedback(false),
      stillTells(2, 'k is 2 and only one cycle was unnecessary'),
      feedback(false),
      hasStopped(3, 'k is 2 and two cycles were unnecessary'),
    ]),
    rumour('Each cycle starts afresh', [
      spreading,
      feedback(true),
      cycle(2),
      feedback(false),
      cycle(3),
      stillTells(4, 'k is 2, only cycle 2 was unnecessary, and cycle 3 had no answer'),
      feedback(false),
      hasStopped(5, 'k is 2, and cycles 2 and 4 were unnecessary'),
    ]),
    rumour('Not resetting the count', [
      spreading,
      feedback(false),
      cycle(2),
      feedback(true),
      cycle(3),
      feedback(false),
      stillTells(4, 'k is 2, and a useful cycle came between the two unnecessary ones'),
    ]),
    rumour(
      'Counting each answer rather than each cycle',
      [
        spreading,
        asked(),
        asked('p2'),
        feedback(false),
        feedback(false, [x], 'p2'),
        stillTells(2, 'k is 2 and both answers came in one cycle'),
      ],
      { ...withTwo, options: pushPull },
    ),
    rumour(
      'Counting each answer rather than each cycle',
      [
        spreading,
        threePeers.flatMap((from) => asked(from)),
        threePeers.flatMap((from) => feedback(from === 'p2', [x], from)),
        stillTells(2, 'One of the three answers said `needed: true`'),
      ],
      { ...withThree, options: { ...pushPull, ...lose(1) } },
    ),
    ...[newX, entry('x', 'new', 0.5, 'p2')].map((newer) =>
      rumour(
        'Confusing a rumour with the one that it replaced',
        [
          spreading,
          hear([newer]),
          cycle(2),
          feedback(false),
          stillTells(3, 'The only answer was about an older entry', 'new'),
        ],
        { ...withTwo, options: lose(1) },
      ),
    ),
    rumour('Confusing a rumour with the one that it replaced', [
      spreading,
      feedback(false),
      cycle(2),
      hear([newX]),
      cycle(3),
      feedback(false, [newX]),
      stillTells(4, 'k is 2 and the new entry has had one unnecessary cycle', 'new'),
    ]),
    rumour(
      'Confusing a rumour with the one that it replaced',
      [
        hear([y]),
        spreading,
        feedback(false, [y]),
        stillTells(2, 'The only answer was about y'),
        feedback(false, [y, x]),
        hasStopped(3, 'k is 1 and cycle 2 was unnecessary for x'),
      ],
      { options: lose(1) },
    ),
    rumour(
      'Counting to k',
      [
        spreading,
        feedback(false),
        cycle(2),
        hear([x]),
        answers(x, false, 'a still has x'),
        hasStopped(3, 'a lost interest, and x was not news when it came again'),
        hear([y]),
        hasHot('y'),
      ],
      { options: lose(1) },
    ),
    rumour(
      'Blind sites',
      [
        spreading,
        stillTells(2, 'k is 2 and a has told x once'),
        hasStopped(3, 'a is blind, k is 2 and it has told x twice'),
      ],
      { options: blind(2) },
    ),
    rumour(
      'Blind sites',
      [
        spreading,
        cycle(2),
        asked(),
        must(tells('red'), 'a has never told x, so it should still be hot when p1 asks.'),
        cycle(3),
        asked(),
        mustNot(tells('red'), 'a is blind, k is 1 and it told x in cycle 2, so it should have lost interest.'),
      ],
      { options: { ...pull, ...blind(1) } },
    ),
    // Each range is over four standard deviations wide on either side.
    rumour(
      'Tossing the coin',
      [
        hear(many),
        cycle(1),
        feedback(true, many),
        cycle(2),
        cycle(3),
        keeps(60, 60, 'No cycle was unnecessary, so a should still tell all 60 rumours.'),
        feedback(false, many),
        cycle(4),
        keeps(31, 59, 'With a coin and k = 4, about 45 of 60 rumours should survive an unnecessary cycle.'),
      ],
      { options: lose(4, 'coin') },
    ),
    rumour(
      'Tossing the coin',
      [
        hear(many),
        cycle(1),
        cycle(2),
        keeps(14, 46, 'Blind, with a coin and k = 2, about 30 of 60 rumours should survive being told once.'),
        cycle(3),
        keeps(1, 29, 'About 15 of the 60 rumours should survive being told twice.'),
      ],
      { options: blind(2, 'coin') },
    ),
    rumour(
      'Tossing the coin',
      [
        hear(many),
        cycle(1),
        cycle(2),
        mustNot(anything, 'Blind, with a coin and k = 1, no rumour should survive being told once.'),
      ],
      { options: blind(1, 'coin') },
    ),
    rumour(
      'Counting a cycle in which nobody asked',
      [
        spreading,
        asked(),
        cycle(2),
        cycle(3),
        asked(),
        must(tells('red'), 'a is blind, k is 2 and it told x only in cycle 1, so x should still be hot in cycle 3.'),
      ],
      { options: { ...pull, ...blind(2) } },
    ),
    rumour(
      'Blind sites',
      [spreading, asked(), asked('p2'), stillTells(2, 'k is 2 and a has told x in only one cycle')],
      { ...withTwo, options: { ...pushPull, ...blind(2) } },
    ),
    rumour(
      'Counting to k',
      [
        spreading,
        asked(),
        feedback(false),
        cycle(2),
        asked(),
        mustNot(tells('red'), 'k is 1 and cycle 1 was unnecessary, so a should have lost interest, in pull too.'),
      ],
      { options: { ...pull, ...lose(1) } },
    ),
    rumour(
      'Confusing a rumour with the one that it replaced',
      [
        spreading,
        cycle(2),
        update('x', 'v1'),
        cycle(3),
        stillTells(4, 'k is 2 and a has told its own update once', 'v1'),
      ],
      { options: blind(2) },
    ),
  ]),
  ...lessonStep('C5', 'Back it up', 'rumour-mongering.ts', [
    rumour(
      'When to start an exchange',
      [
        spreading,
        must(opens, '`antiEntropy` is 1, so a should send a checksum with `reply: false` in every cycle.'),
        must(tells('red'), 'a should tell its rumours in the same cycle.'),
      ],
      backedUp,
    ),
    rumour(
      'When to start an exchange',
      [
        update('x', 'v1'),
        expect(
          sendsMatching({ type: 'checksum', nth: 7 }),
          22.5 * PERIOD,
          '`antiEntropy` is 3, so a should start 7 exchanges in 21 cycles.',
        ),
        mustNot(
          sendsMatching({ type: 'checksum', nth: 6, window: [0, 14 * PERIOD] }),
          '`antiEntropy` is 3, so a should start an exchange only in every third cycle.',
        ),
      ],
      { options: { cycles: 'timer', antiEntropy: 3 } },
    ),
    rumour(
      'Skipping the exchange when nothing is hot',
      [cycle(1), must(opens, '`antiEntropy` is 1, so a should send a checksum although nothing is hot.')],
      backedUp,
    ),
    rumour('When to start an exchange', [reachesAll, notItself], {
      ...withThree,
      options: { cycles: 'timer', period: 10, antiEntropy: 1 },
    }),
    rumour('When to start an exchange', [cycle(1), mustNot(anything, 'a is alone, so it should send nothing.')], {
      ...alone,
      ...backedUp,
    }),
    // The specification also allows push or pull, so each site starts an exchange.
    rumour(
      'The rest of the exchange',
      [
        hold({ type: 'rumours' }),
        differ,
        reboot,
        crash('b'),
        restart('b'),
        wait(1),
        ask('b', { type: 'cycle', n: 1 }),
        cycle(1),
        must(stores('a', 'v3'), 'No rumour arrives, so an exchange should bring z to a.'),
        must(stores('b', 'v1'), 'No rumour arrives, so an exchange should bring x to b.'),
        wait(SOON),
        cycle(2),
        mustNot(sendsMatching({ type: 'contents' }), 'The copies are now equal, so no more contents should be sent.'),
      ],
      { ...pair, ...backedUp },
    ),
    rumour(
      'The rest of the exchange',
      [
        contents([x]),
        mustNot(anything, 'a should not answer contents with `reply: false`.'),
        contents([], true),
        must(
          carries('contents', ['red'], { reply: false }),
          'p1 set `reply: true`, so a should return its entries with `reply: false`.',
        ),
        contents([oldX]),
        gets('x', 'red', 'red has the latest stamp'),
      ],
      backedUp,
    ),
    rumour(
      'Leaving the wrong rumours hot',
      [
        spreading,
        contents([x]),
        stillTells(2, 'The exchange did not replace x'),
        contents([newX]),
        hasStopped(3, 'An exchange has replaced x'),
      ],
      backedUp,
    ),
    ...[pull, pushPull].map((form) =>
      rumour(
        'When to start an exchange',
        [
          cycle(1),
          must(opens, `\`antiEntropy\` is 1, so a should send a checksum in ${form.exchange} too.`),
          must(carries('rumours', [], { pull: true }), 'a should ask for rumours in the same cycle.'),
        ],
        { options: { ...form, ...blind(2), antiEntropy: 1 } },
      ),
    ),
  ]),
];

// ── D. Death certificates ───────────────────────────────────────────────────────────────────────────────────────────

const TAU1 = 500;
const TAU2 = 900;
/** A site may be late in noticing that a period has ended. */
const LATE = gossip.grace + 10;
const deletion = checksOf(gossip.scriptedD.protocol, { ...pushPull, tau1: TAU1, tau2: TAU2, retention: 1 });

const remove = (key: string) => request('a', { type: 'delete', id: `d-${key}`, key });
/** It deletes `x`, but not `newX`, and a is its retention site. */
const certificate = { ...entry('x', null, 0.6), activated: 1, sites: ['a'] };
const dormant = [...contents([certificate]), wait(TAU1 + LATE)];
const counts = (active: number, asleep: number) =>
  must(
    status('a', (it) => it.certificates === active && it.dormant === asleep),
    `a's status should now show \`certificates: ${active}\` and \`dormant: ${asleep}\`.`,
  );
/** p1 asks for a's contents. */
const shares = (test: (entries: readonly Entry[]) => boolean, sentence: string) => [
  ...contents([], true),
  must(sendsEntries('contents', test), sentence),
];
const sharesActivated = (time: number, why: string) =>
  shares(
    ([it]) => it?.activated === time,
    `${why}, so a's contents should have the certificate with \`activated: ${time}\`.`,
  );
const sharesNoCertificate = (why: string) => [
  ...contents([], true),
  mustNot(
    sendsEntries('contents', (all) => all.some(({ value }) => value === null)),
    `${why}, so it should not be in a's contents.`,
  ),
];

const certificates = [
  ...lessonStep('D1', 'Delete', 'death-certificates.ts', [
    deletion(
      'Reusing part B',
      [
        update('x', 'v1'),
        hasItems(1),
        cycle(1),
        must(stores('b', 'v1'), 'An exchange should bring x to b, as in part B.'),
        gets('x', 'v1', 'x was updated'),
      ],
      pair,
    ),
    deletion(
      'Reusing part B',
      times(2, () => expect(opens, 2 * PERIOD, 'a should start an exchange in every period, as in part B.')),
      { options: { cycles: 'timer' } },
    ),
    deletion('Making the certificate', [
      wait(50),
      burst(times(8, () => 'y')),
      remove('x'),
      must(stores('a', null), 'a should output `stored` with a null value, even for a key that it did not have.'),
      must(output('a', { type: 'updated', id: 'd-x' }), "a should output `updated` with the request's id."),
      reboot,
      shares(
        (all) => all.some(({ activated = 0, sites }) => Math.abs(activated - 51) <= 1 && sites !== undefined),
        'After the restart, a should have a certificate with `sites`, and with `activated` at about 51 ms.',
      ),
    ]),
    deletion(
      'Making the certificate',
      [
        burst(times(20, () => 'x')),
        cycle(1),
        wait(5),
        remove('x'),
        cycle(2),
        must(stores('b', null), "The certificate should replace b's x in the next exchange."),
      ],
      { ...pair, rules: [gossip.stampsRise, gossip.nothingInvented] },
    ),
    deletion('Treating a certificate as an item', [
      update('x', 'v1'),
      update('y', ''),
      remove('x'),
      hasItems(1),
      gets('x', null, 'x was deleted'),
      gets('y', '', 'y was not deleted'),
      remove('z'),
      counts(2, 0),
      update('x', 'v2'),
      counts(1, 0),
    ]),
    ...[0, 3, 5].map((retention) => {
      const count = Math.min(retention, 4);
      return deletion(
        'Drawing the wrong retention sites',
        [
          times(12, (i) => remove(`k${i}`)).flat(),
          shares(
            (all) => all.every(({ sites }) => sites?.length === count && new Set(sites).size === count),
            `With 4 sites and \`retention: ${retention}\`, every certificate should list ${count} distinct sites.`,
          ),
          count === 3
            ? shares(
                (all) => new Set(all.flatMap(({ sites }) => sites)).size === 4,
                'Each site should be among the retention sites of some of the 12 certificates.',
              )
            : [],
        ],
        { ...withThree, options: { retention } },
      );
    }),
    deletion('Treating a certificate as an item', [gets('x', null, 'x has neither a value nor a certificate')]),
  ]),
  ...lessonStep('D2', 'Expire', 'death-certificates.ts', [
    deletion('The state of a certificate', [
      contents([y]),
      wait(600),
      contents([{ ...certificate, activated: 300 }]),
      counts(1, 0),
      wait(150),
      shares(
        (all) => all.some(({ activated }) => activated === 300),
        'The certificate was activated at 300 ms, so a should share it until τ₁ after that.',
      ),
      wait(50 + LATE),
      update('w', 'v2'),
      counts(0, 1),
      wait(TAU2 - 2 * LATE),
      get('x'),
      mustNot(
        status('a', (it) => it.dormant !== 1),
        'a should keep the dormant certificate until τ₁ + τ₂ after its activation.',
      ),
      // The update changes the status even if a timer has already discarded the certificate.
      wait(2 * LATE),
      update('z', 'v1'),
      counts(0, 0),
      gets('y', 'green', 'Items never expire'),
    ]),
    deletion('Keeping dormant certificates everywhere', [
      contents([{ ...certificate, sites: ['p1'] }]),
      wait(TAU1 + LATE),
      update('z', 'v1'),
      counts(0, 0),
    ]),
    deletion('Sharing dormant certificates', [dormant, sharesNoCertificate('The certificate is dormant')]),
    deletion('Sharing dormant certificates', [wait(5), dormant, get('x'), wait(PERIOD)], {
      observe: [1, TAU1 + LATE + 50],
      rules: [gossip.ofOwnSites(sumStays)],
    }),
    deletion(
      'Sharing dormant certificates',
      [
        remove('x'),
        wait(TAU1 + LATE),
        ask('b', { type: 'cycle', n: 1 }),
        cycle(1),
        mustNot(
          sendsMatching({ type: 'contents' }),
          'The copies differ only in a dormant certificate, so their checksums should be equal.',
        ),
      ],
      { ...pair, options: { retention: 2 } },
    ),
    deletion('Discarding a certificate', [
      dormant,
      get('x'),
      reboot,
      update('z', 'v1'),
      counts(0, 1),
      wait(TAU2),
      contents([x]),
      must(
        stores('a', 'red'),
        'τ₁ + τ₂ have passed, so a should have discarded the certificate, and store the older x.',
      ),
    ]),
    deletion('Keeping dormant certificates everywhere', [
      contents([{ ...certificate, sites: ['p1'] }]),
      wait(TAU1 + LATE),
      contents([x]),
      must(
        stores('a', 'red'),
        'a is not a retention site, so after τ₁ it should have no certificate, and store the older x.',
      ),
    ]),
    ...['world', 'timer'].map((cycles) =>
      deletion(
        'Discarding a certificate',
        [remove('obsolete'), wait(TAU1 + TAU2 + LATE), cycles === 'world' ? get('x') : wait(PERIOD)],
        { ...alone, options: { cycles }, rules: [leavesStorage('obsolete')] },
      ),
    ),
    // A short τ₁ lets a short burst outrun it. The crash strikes after the first write, or after the handler.
    ...[true, false].map((isInside) =>
      deletion(
        'Discarding the latest time with the certificate',
        [
          burst(times(40, () => 'x')),
          remove('x'),
          wait(20),
          isInside ? [{ kind: 'crash-inside', node: 'a', keep: 1 }] : [],
          get('x'),
          reboot,
          update('x', 'v1'),
        ],
        { ...alone, options: { tau1: 10, retention: 0 }, rules: [gossip.stampsRise] },
      ),
    ),
    deletion(
      'Discarding the latest time with the certificate',
      [remove('x'), wait(20), burst(times(8, () => 'y')), reboot, update('y', 'v1')],
      { ...alone, options: { tau1: 10, retention: 0 }, rules: [gossip.stampsRise] },
    ),
    ...forms.map((form) =>
      deletion(
        'Sharing dormant certificates',
        [
          remove('x'),
          wait(TAU1 + LATE),
          update('y', 'v1'),
          ask('b', { type: 'cycle', n: 1 }),
          cycle(1),
          mustNot(
            sendsEntries('contents', (all) => all.some(({ value }) => value === null)),
            `The certificate is dormant, so a should leave it out of a ${form} exchange.`,
          ),
        ],
        { ...pair, options: { exchange: form, retention: 2 } },
      ),
    ),
  ]),
  ...lessonStep('D3', 'Awaken', 'death-certificates.ts', [
    ...['red', ''].map((value) =>
      deletion('Where a certificate awakens', [
        dormant,
        get('x'),
        contents([{ ...x, value }]),
        counts(1, 0),
        reboot,
        shares(
          ([it]) => (it?.activated ?? 0) > TAU1 + LATE,
          'An older x met the dormant certificate, so even after a restart a should share it, newly activated.',
        ),
      ]),
    ),
    deletion(
      'Giving an awakened certificate a new stamp',
      [
        dormant,
        contents([x]),
        shares(
          ([it]) => it?.stamp.time === 0.6 && it.stamp.site === 'p1' && it.sites?.join() === 'a',
          'The awakened certificate should have the same stamp and retention sites as before.',
        ),
      ],
      withThree,
    ),
    deletion('Awakening too readily', [
      contents([certificate]),
      wait(PERIOD),
      contents([x]),
      sharesActivated(1, 'The certificate was still active when the older x arrived'),
    ]),
    deletion('Awakening too readily', [
      dormant,
      contents([certificate]),
      contents([{ ...certificate, stamp: oldX.stamp, activated: TAU1 }]),
      sharesNoCertificate('No item has met the dormant certificate'),
      contents([newX]),
      gets('x', 'new', 'x was updated after its deletion'),
    ]),
    ...[300, TAU1 + LATE].map((age) =>
      deletion('Two certificates with one stamp', [
        contents([certificate]),
        wait(age),
        contents([{ ...certificate, activated: 290 }]),
        sharesActivated(290, 'A later activation has arrived'),
        contents([{ ...certificate, activated: 280 }]),
        reboot,
        sharesActivated(290, 'The latest activation wins and is stored'),
      ]),
    ),
    deletion(
      'Leaving the activation out of the checksum',
      [contents([certificate]), cycle(1), wait(PERIOD), contents([{ ...certificate, activated: PERIOD }]), cycle(2)],
      { rules: [checksumsDiffer] },
    ),
    deletion('Where a certificate awakens', [
      contents([x]),
      contents([oldX]),
      contents([x]),
      gets('x', 'red', 'red has the latest stamp'),
      contents([newX]),
      contents([certificate]),
      gets('x', 'new', 'The certificate is older than the item'),
    ]),
    deletion('Two certificates with one stamp', [
      wait(PERIOD),
      contents([{ ...certificate, activated: PERIOD }]),
      contents([{ ...certificate, stamp: newX.stamp }]),
      sharesActivated(1, 'A newer stamp wins even with an earlier activation'),
    ]),
    deletion(
      'Leaving the activation out of the checksum',
      [contents([x]), cycle(1), contents([{ ...x, stamp: newX.stamp }]), cycle(2)],
      { rules: [checksumsDiffer] },
    ),
  ]),
];

export const stepChecks = [...directMail, ...antiEntropy, ...rumours, ...certificates];
