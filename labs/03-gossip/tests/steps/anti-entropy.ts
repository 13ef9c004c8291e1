/** The checks of the steps of part B, anti-entropy. */

import { lessonStep, testNamed, times, typed, withHint } from '#course';
import * as gossip from '../index.ts';
import { publicTests } from '../public.suite.ts';
import { stores } from '../worlds/script-words.ts';
import {
  alone,
  anything,
  burst,
  carries,
  checksOf,
  contents,
  cycle,
  differ,
  entry,
  forms,
  gets,
  getsLatest,
  hasItems,
  newX,
  notItself,
  oldX,
  opens,
  pair,
  reachesAll,
  receive,
  SOON,
  sendsEntries,
  timerChecks,
  update,
  withThree,
  x,
  y,
} from './common.ts';
import { checksumsDiffer, sumStays } from './rules.ts';

const { expect, hold, never, reboot, sends, sendsMatching, status, wait } = typed<gossip.GossipTypes>().script;

const exchange = checksOf(gossip.scriptedB.protocol, { exchange: 'push-pull' });
/** After `differ`: b sends its two entries or, in another design, a asks for them with empty contents. */
const pulled = sendsMatching({ type: 'contents', where: ({ entries, reply }) => entries?.length === (reply ? 0 : 2) });

export const antiEntropy = [
  ...lessonStep('B1', 'Checksum', 'anti-entropy.ts', [
    exchange('What the status shows', [wait(2), update('x', 'v1'), hasItems(1), wait(SOON)], {
      ...alone,
      observe: [1, 10],
      properties: [gossip.sumsTell],
    }),
    exchange('Leaving out part of the stamp', [wait(SOON)], {
      ...pair,
      requests: [
        gossip.update(1, 'a', 'x', 'v1', 'u1'),
        gossip.update(1, 'b', 'x', 'v1', 'u2'),
        gossip.update(5, 'a', 'x', 'v1', 'u3'),
      ],
      observe: [3, 10],
      properties: [gossip.sumsTell],
    }),
    exchange(
      'Hashing in order of arrival',
      [update('y', 'v1'), update('x', 'v2'), wait(5), reboot('a'), wait(1), wait(SOON)],
      {
        ...alone,
        observe: [5, 15],
        properties: [sumStays],
      },
    ),
    exchange('Hashing in order of arrival', [wait(SOON)], { ...pair, observe: [5], properties: [sumStays] }),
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
        properties: [gossip.sumsTell],
      },
    ),
    exchange(
      'A short hash of every entry',
      [
        burst(['x', 'y', 'z']),
        expect(
          status('a', ({ sum = '' }) => sum.length > 6),
          SOON,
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
          expect(opens, SOON, 'a should start its cycle by sending a checksum with `reply: false`.'),
          never(anything, SOON, 'a should send one message, to one partner, in a cycle.'),
          update('x', 'v1'),
          cycle(2),
          expect(opens, SOON, 'a should send a checksum in its second cycle too.'),
        ],
        { ...withThree, options: { exchange: form }, properties: [checksumsDiffer] },
      ),
    ),
    ...timerChecks(exchange, {}),
    exchange('Choosing from the wrong range', [reachesAll, notItself], {
      ...withThree,
      options: { cycles: 'timer', period: 10 },
    }),
    exchange(
      'Sending when there is no other site',
      [cycle(1), never(anything, SOON, 'a is alone, so it should send nothing.')],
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
        expect(pulled, SOON, "In pull, b should answer a's checksum with its entries and `reply: false`."),
        never(
          sendsEntries('contents', (it) => it.length > 0),
          SOON,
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
        never(
          sendsMatching({ from: 'a', to: ['a', 'p1', 'p3'] }),
          SOON,
          'The checksum came from p2, so a should answer only p2.',
        ),
      ],
      withThree,
    ),
    ...forms.map((form) =>
      exchange(
        'Answering an equal sum',
        [
          cycle(1),
          never(sendsMatching({ from: 'b' }), SOON, 'The copies are equal, so b should not answer the checksum.'),
        ],
        { ...pair, options: { exchange: form } },
      ),
    ),
    exchange(
      'Mixing up the two checksums of a push',
      [
        hold({ type: 'contents' }),
        differ,
        cycle(1),
        expect(
          sends('b', 'a', { type: 'checksum', reply: true }),
          SOON,
          'In push, b should answer with its own checksum and `reply: true`.',
        ),
        expect(
          carries('contents', ['v1'], { reply: false }),
          SOON,
          "b's copy differs, so a should push its entries, with `reply: false`.",
        ),
        never(sendsMatching({ from: 'b', type: 'contents' }), SOON, 'In push, b should not send its contents.'),
      ],
      { ...pair, options: { exchange: 'push' } },
    ),
    exchange(
      'When to ask for contents in return',
      [
        hold({ type: 'contents' }),
        update('x', 'v1'),
        cycle(1),
        expect(
          sendsMatching({ type: 'contents', where: ({ reply }) => reply === true }),
          SOON,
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
        expect(
          sendsMatching({ type: 'contents', where: ({ entries = [] }) => entries.length > 0 }),
          SOON,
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
        ['red', 'green'].map((value) =>
          expect(stores('a', value), SOON, `a should store both entries, including ${value}.`),
        ),
        contents([y, newX], reply),
        expect(stores('a', 'new'), SOON, 'The second entry is news, so a should store it.'),
        reboot('a'),
        wait(1),
        gets('x', 'new', 'x was merged before the crash'),
      ]),
    ),
    exchange('Overwriting newer entries', [
      contents([x, y]),
      contents([oldX]),
      getsLatest(x),
      gets('y', 'green', 'Nothing has replaced y'),
    ]),
    ...[[], [oldX]].map((theirs) =>
      exchange(
        'The way back',
        [
          contents([x]),
          contents(theirs, true),
          expect(
            sends('a', 'p1', { type: 'contents', entries: [x] }),
            SOON,
            'p1 lacks x = red and set `reply: true`, so a should send it that entry.',
          ),
        ],
        { sites: ['a', 'p2', 'p1', 'p3'] },
      ),
    ),
    exchange('Never ending the exchange', [
      update('z', 'v1'),
      contents([x]),
      never(anything, SOON, 'a should not answer contents with `reply: false`.'),
      contents([x, y], true),
      expect(
        sends('a', 'p1', { type: 'contents', reply: false }),
        SOON,
        'a should return its contents with `reply: false`.',
      ),
      never(anything, SOON, 'a should return its contents only once.'),
    ]),
    withHint('The way back', testNamed(publicTests, 'direction-push-pull')),
    exchange(
      'If the sums mislead',
      [
        differ,
        cycle(1),
        wait(SOON),
        cycle(2),
        never(
          sendsMatching({ from: 'b' }),
          SOON,
          'The first exchange made the copies equal, so b should not answer the second.',
        ),
      ],
      pair,
    ),
    exchange('If the sums mislead', [wait(SOON)], {
      sites: ['a', 'b', 'p1', 'p2'],
      requests: [
        gossip.scriptedSend(1, 'p1', 'a', {
          type: 'contents',
          entries: [entry('x', '2', 2), entry('y', '1', 1, 'p2')],
          reply: false,
        }),
        gossip.scriptedSend(1, 'p2', 'b', {
          type: 'contents',
          entries: [entry('x', '1', 1), entry('y', '2', 2, 'p2')],
          reply: false,
        }),
      ],
      observe: [10],
      properties: [gossip.ofOwnSites(gossip.sumsTell)],
    }),
  ]),
];
