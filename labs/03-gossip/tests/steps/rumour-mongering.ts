/** The checks of the steps of part C, rumour mongering. */

import { lessonStep, times, typed } from '#course';
import type { Entry } from '../../messages.ts';
import * as gossip from '../index.ts';
import { stores } from '../worlds/script-words.ts';
import {
  alone,
  anything,
  carries,
  checksOf,
  contents,
  cycle,
  database,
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
  PERIOD,
  pair,
  pushPull,
  reachesAll,
  receive,
  SOON,
  sendsEntries,
  threePeers,
  timerChecks,
  update,
  withThree,
  withTwo,
  x,
  y,
} from './common.ts';
import { partnersRepeat } from './rules.ts';

const { ask, expect, hold, never, reboot, sendsMatching, status, wait } = typed<gossip.GossipTypes>().script;

const lose = (k: number, by = 'counter', feedback = true) => ({ lose: { feedback, by, k } });
const blind = (k: number, by = 'counter') => lose(k, by, false);
const rumour = checksOf(gossip.scriptedC.protocol, { exchange: 'push', ...lose(2), antiEntropy: null });
const pull = { exchange: 'pull' };

const hear = (entries: Entry[], from = 'p1') => receive({ type: 'rumours', entries, pull: false }, from);
const asked = (from = 'p1') => receive({ type: 'rumours', entries: [], pull: true }, from);
const feedback = (needed: boolean, entries = [x], from = 'p1') =>
  receive({ type: 'feedback', entries: entries.map(({ key, stamp }) => ({ key, stamp, needed })) }, from);
const hasHot = (...keys: string[]) =>
  expect(
    status('a', ({ hot = [] }) => hot.toSorted().join() === keys.join()),
    SOON,
    `\`hot\` in a's status should now be [${keys.join(', ')}].`,
  );
const tells = (value: string) => sendsEntries('rumours', (entries) => entries.some((it) => it.value === value));
const answers = ({ key, stamp }: Entry, needed: boolean, why: string, to = 'p1') =>
  expect(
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
    SOON,
    `${why}, so a should answer ${to} with that entry's key and stamp, and \`needed: ${needed}\`.`,
  );
const stillTells = (n: number, why: string, value = 'red') => [
  cycle(n),
  expect(tells(value), SOON, `${why}, so a should tell x = ${value} in cycle ${n}.`),
];
const hasStopped = (n: number, why: string) => [
  cycle(n),
  never(tells('red'), SOON, `${why}, so a should no longer tell x = red in cycle ${n}.`),
];
/** x becomes hot at a, and cycle 1 starts. */
const spreading = [hear([x]), wait(SOON), cycle(1)];
const many = times(60, (i) => entry(`k${i}`, 'v', i + 1));
const keeps = (least: number, most: number, sentence: string) =>
  expect(
    sendsEntries('rumours', ({ length }) => least <= length && length <= most),
    SOON,
    sentence,
  );
const backedUp = { options: { antiEntropy: 1 } };

export const rumours = [
  ...lessonStep('C1', 'Hot rumours', 'rumour-mongering.ts', [
    rumour('From the update to the status', [update('x', 'v1'), hasHot('x')], database),
    rumour('Not keeping one rumour per key', [
      update('x', 'v1'),
      update('x', 'v2'),
      update('y', 'v3'),
      hasHot('x', 'y'),
    ]),
    rumour('From the update to the status', [
      update('x', 'v1'),
      hasItems(1),
      reboot('a'),
      wait(1),
      update('y', 'v2'),
      hasItems(2),
    ]),
  ]),
  ...lessonStep('C2', 'Tell', 'rumour-mongering.ts', [
    ...forms.map((form) =>
      rumour(
        'What the message holds',
        [
          update('x', 'v1'),
          update('x', 'v2'),
          update('y', 'v3'),
          never(anything, SOON, 'a should wait for a cycle before it tells a rumour.'),
          [1, 2].map((n) => [
            cycle(n),
            expect(
              carries('rumours', form === 'pull' ? [] : ['v2', 'v3'], { pull: form !== 'push' }),
              SOON,
              `In ${form}, a should send ${form === 'pull' ? 'no entries' : 'x = v2 and y = v3'} ` +
                `with \`pull: ${form !== 'push'}\` in cycle ${n}.`,
            ),
            never(anything, SOON, 'a should send one message, to one partner, in a cycle.'),
          ]),
        ],
        { ...withThree, options: { exchange: form } },
      ),
    ),
    rumour('Treating all forms alike when nothing is hot', [
      cycle(1),
      never(anything, SOON, 'In push, a should send nothing if nothing is hot.'),
    ]),
    ...[pull, pushPull].map((options) =>
      rumour(
        'Treating all forms alike when nothing is hot',
        [
          cycle(1),
          expect(
            carries('rumours', [], { pull: true }),
            SOON,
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
        never(
          sendsMatching({ nth: 176 }),
          SOON,
          'In 400 cycles, a chose one of its 3 peers over 175 times. Each should get about 133.',
        ),
        notItself,
      ],
      { ...withThree, options: { ...pull, cycles: 'timer', period: 10 }, properties: [partnersRepeat] },
    ),
    rumour(
      'Favouring some partners',
      [update('x', 'v1'), cycle(1), never(anything, SOON, 'a is alone, so it should send nothing.')],
      alone,
    ),
    rumour('Favouring some partners', [cycle(1), never(anything, SOON, 'a is alone, so it has nobody to ask.')], {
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
          expect(stores('a', 'red'), SOON, 'x is news, so a should store it.'),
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
        expect(
          sendsMatching({ from: 'a', to: 'p1', type: 'feedback', where: ({ entries }) => entries?.length === 2 }),
          SOON,
          'a should answer both entries in one `feedback` message.',
        ),
        never(sendsMatching({ type: 'feedback' }), SOON, 'a should answer each entry only once.'),
      ],
      withTwo,
    ),
    rumour(
      'When to send feedback',
      [
        hear([x]),
        never(sendsMatching({ type: 'feedback' }), SOON, '`lose.feedback` is false, so a should send no feedback.'),
      ],
      { options: blind(2) },
    ),
    rumour(
      'When to send feedback',
      [
        asked(),
        never(sendsMatching({ type: 'feedback' }), SOON, 'The message had no entries, so a should send no feedback.'),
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
          never(anything, SOON, 'Nothing is hot, so a should not answer.'),
          update('y', 'v1'),
          spreading,
          asked('p2'),
          never(sendsMatching({ from: 'a', to: 'p1' }), SOON, 'p2 asked, so a should answer only p2.'),
          expect(
            carries('rumours', ['red', 'v1'], { pull: false }),
            SOON,
            'a should answer with both of its hot rumours, and `pull: false`.',
          ),
          hear([x]),
          never(tells('red'), SOON, 'The message has `pull: false`, so a should send no rumours back.'),
        ],
        { ...withTwo, options: { ...pull, ...options } },
      ),
    ),
    rumour(
      'Answering a pull',
      [
        spreading,
        receive({ type: 'rumours', entries: [x], pull: true }),
        expect(
          carries('rumours', ['red'], { pull: false }),
          SOON,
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
          never(tells('red'), SOON, 'x has only just arrived, so a should not pass it on yet.'),
          asked('p2'),
          never(anything, SOON, "a's only rumour arrived in this cycle, so it should not answer p2."),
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
        never(anything, SOON, 'Nothing is hot any more, so a should send nothing.'),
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
        threePeers.map((from) => asked(from)),
        threePeers.map((from) => feedback(from === 'p2', [x], from)),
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
        expect(tells('red'), SOON, 'a has never told x, so it should still be hot when p1 asks.'),
        cycle(3),
        asked(),
        never(tells('red'), SOON, 'a is blind, k is 1 and it told x in cycle 2, so it should have lost interest.'),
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
        never(anything, SOON, 'Blind, with a coin and k = 1, no rumour should survive being told once.'),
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
        expect(
          tells('red'),
          SOON,
          'a is blind, k is 2 and it told x only in cycle 1, so x should still be hot in cycle 3.',
        ),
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
        never(tells('red'), SOON, 'k is 1 and cycle 1 was unnecessary, so a should have lost interest, in pull too.'),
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
        expect(opens, SOON, '`antiEntropy` is 1, so a should send a checksum with `reply: false` in every cycle.'),
        expect(tells('red'), SOON, 'a should tell its rumours in the same cycle.'),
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
        never(
          sendsMatching({ type: 'checksum', nth: 6, window: [0, 14 * PERIOD] }),
          SOON,
          '`antiEntropy` is 3, so a should start an exchange only in every third cycle.',
        ),
      ],
      { options: { cycles: 'timer', antiEntropy: 3 } },
    ),
    rumour(
      'Skipping the exchange when nothing is hot',
      [cycle(1), expect(opens, SOON, '`antiEntropy` is 1, so a should send a checksum although nothing is hot.')],
      backedUp,
    ),
    rumour('When to start an exchange', [reachesAll, notItself], {
      ...withThree,
      options: { cycles: 'timer', period: 10, antiEntropy: 1 },
    }),
    rumour('When to start an exchange', [cycle(1), never(anything, SOON, 'a is alone, so it should send nothing.')], {
      ...alone,
      ...backedUp,
    }),
    // The specification also allows push or pull, so each site starts an exchange.
    rumour(
      'The rest of the exchange',
      [
        hold({ type: 'rumours' }),
        differ,
        reboot('a'),
        wait(1),
        reboot('b'),
        wait(1),
        ask('b', { type: 'cycle', n: 1 }),
        cycle(1),
        expect(stores('a', 'v3'), SOON, 'No rumour arrives, so an exchange should bring z to a.'),
        expect(stores('b', 'v1'), SOON, 'No rumour arrives, so an exchange should bring x to b.'),
        wait(SOON),
        cycle(2),
        never(
          sendsMatching({ type: 'contents' }),
          SOON,
          'The copies are now equal, so no more contents should be sent.',
        ),
      ],
      { ...pair, ...backedUp },
    ),
    rumour(
      'The rest of the exchange',
      [
        contents([x]),
        never(anything, SOON, 'a should not answer contents with `reply: false`.'),
        contents([], true),
        expect(
          carries('contents', ['red'], { reply: false }),
          SOON,
          'p1 set `reply: true`, so a should return its entries with `reply: false`.',
        ),
        contents([oldX]),
        getsLatest(x),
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
          expect(opens, SOON, `\`antiEntropy\` is 1, so a should send a checksum in ${form.exchange} too.`),
          expect(carries('rumours', [], { pull: true }), SOON, 'a should ask for rumours in the same cycle.'),
        ],
        { options: { ...form, ...blind(2), antiEntropy: 1 } },
      ),
    ),
  ]),
];
