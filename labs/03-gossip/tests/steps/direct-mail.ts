/** The checks of the steps of part A, direct mail. */

import { bothWays, lessonStep, times, typed, withHint } from '#course';
import type { Entry } from '../../messages.ts';
import * as gossip from '../index.ts';
import { stores } from '../worlds/script-words.ts';
import {
  alone,
  anything,
  burst,
  checksOf,
  database,
  entry,
  get,
  gets,
  getsLatest,
  hasItems,
  oldX,
  pair,
  receive,
  SOON,
  threePeers,
  update,
  withThree,
  withTwo,
  x,
  y,
} from './common.ts';

const { crashInside, expect, hold, never, output, reboot, restart, sends, status, wait } =
  typed<gossip.GossipTypes>().script;
const { whereOutput } = typed<gossip.GossipTypes>();

const mail = checksOf(gossip.scriptedA.protocol, {});
const mailed = (it: Entry) => receive({ type: 'mail', entry: it }, it.stamp.site);
const stampsAfter = (time: number) =>
  expect(
    {
      kind: 'output',
      node: 'a',
      fields: { type: 'updated' },
      where: whereOutput((it) => it.type === 'updated' && it.stamp.time > time),
    },
    SOON,
    `a has stored a stamp with time ${time}, so its own update should have a later time.`,
  );

const compares = (hint: string, nodes: string[], pairs: [number, string, number, string][]) =>
  withHint(hint, {
    call: { file: 'replica.ts', export: 'newer' },
    cases: {
      table: pairs.flatMap(([time, site, otherTime, otherSite]) =>
        bothWays({ time, site }, { time: otherTime, site: otherSite }, nodes),
      ),
    },
    check: gossip.checkNewer,
  });

export const directMail = [
  ...lessonStep('A1', 'Update', 'replica.ts', [
    mail(
      'What an update outputs',
      [
        hold({}),
        update('x', 'v1'),
        expect(
          output('a', { type: 'stored', key: 'x', value: 'v1', stamp: { site: 'a' } }),
          SOON,
          'a should output `stored` for x = v1, with a stamp that names a.',
        ),
        expect(output('a', { type: 'updated', id: 'u-v1' }), SOON, "a should output `updated` with the request's id."),
        update('x', 'v2'),
        expect(stores('a', 'v2'), SOON, 'a should output `stored` for a second update of x too.'),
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
        never(
          status('a', ({ items }) => items !== 1),
          SOON,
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
      { ...alone, properties: [...database.properties, gossip.accurateReports] },
    ),
    mail('Mishandling a missing key', [gets('x', null, 'x has no value yet')], alone),
    mail('Treating an empty value as missing', [update('x', ''), gets('x', '', 'x was set to the empty string')], {
      ...alone,
      properties: [gossip.accurateReports],
    }),
  ]),
  ...lessonStep('A3', 'Reload', 'replica.ts', [
    mail(
      'Write and read back',
      [
        update('x', 'v1'),
        update('y', ''),
        update('x', 'v2'),
        reboot('a'),
        wait(1),
        gets('x', 'v2', 'x was updated before the crash'),
        gets('y', '', 'y was updated before the crash'),
      ],
      { ...alone, properties: [...database.properties, gossip.accurateReports] },
    ),
    ...[1, 2].map((keep) =>
      mail(
        'Outputting before storing',
        [update('x', 'v1'), crashInside('a', keep), update('x', 'v2'), restart('a'), wait(1), get('x')],
        database,
      ),
    ),
    mail(
      'Cutting the key out of the storage key',
      [
        update('k/b:c-d_e. f', 'v1'),
        update('K', 'v2'),
        update('k', 'v3'),
        reboot('a'),
        wait(1),
        gets('k/b:c-d_e. f', 'v1', 'A key can be any string'),
        gets('K', 'v2', 'K and k are different keys'),
      ],
      alone,
    ),
    mail(
      'Forgetting the latest time',
      [update('w', 'v1'), update('y', 'v2'), burst(times(8, () => 'x')), reboot('a'), wait(1), update('x', 'v3')],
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
          expect(
            sends('a', to, { type: 'mail', entry: { key: 'x', value: 'v1' } }),
            SOON,
            `a should mail its update to ${to}.`,
          ),
        ),
      ],
      withThree,
    ),
    mail('Keeping what arrives', [
      mailed(x),
      expect(
        output('a', { type: 'stored', ...x }),
        SOON,
        'a should output `stored` for the mailed entry, with its stamp unchanged.',
      ),
      hasItems(1),
      gets('x', 'red', 'x arrived by mail'),
      reboot('a'),
      wait(1),
      gets('x', 'red', 'x arrived by mail before the crash'),
    ]),
    mail('Sending more mail than needed', [
      update('y', 'v1'),
      expect(anything, SOON, 'a should mail its update to p1.'),
      never(anything, SOON, 'a has one peer, so an update should take one message.'),
    ]),
    mail(
      'Sending more mail than needed',
      [mailed(x), never(anything, SOON, 'a should send nothing when it receives mail.')],
      withTwo,
    ),
    mail('Sending the mail', [update('x', 'v1'), wait(SOON)], { ...database, ...pair }),
    mail(
      'Keeping what arrives',
      [crashInside('a', 1), update('x', 'v1', 'b'), wait(SOON), restart('a'), wait(1), get('x')],
      { ...database, ...pair },
    ),
    mail(
      'Letting the wrong entry win',
      [
        mailed(oldX),
        wait(SOON),
        mailed(x),
        expect(stores('a', 'red'), SOON, 'The second entry is newer, so a should store it.'),
        mailed(oldX),
        never(output('a'), SOON, 'a has a newer entry, so it should ignore this mail.'),
        mailed(x),
        never(output('a'), SOON, 'a already has this entry, so it should ignore the duplicate.'),
        getsLatest(x),
        mailed(entry('x', 'red', 0.5, 'p2')),
        expect(stores('a', 'red'), SOON, "The times are equal and p2 comes after p1, so a should store p2's entry."),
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
