/** The checks of the steps of part D, death certificates. */

import { lessonStep, times, typed } from '#course';
import type { Entry } from '../../messages.ts';
import * as gossip from '../index.ts';
import { stores } from '../worlds/script-words.ts';
import {
  alone,
  burst,
  checksOf,
  contents,
  cycle,
  entry,
  forms,
  get,
  gets,
  getsLatest,
  hasItems,
  newX,
  oldX,
  opens,
  PERIOD,
  pair,
  pushPull,
  request,
  SOON,
  sendsEntries,
  update,
  withThree,
  x,
  y,
} from './common.ts';
import { checksumsDiffer, leavesStorage, sumStays } from './rules.ts';

const { ask, crashInside, expect, never, output, reboot, sendsMatching, status, wait } =
  typed<gossip.GossipTypes>().script;

const TAU1 = 500;
const TAU2 = 900;
/** A site may be late in noticing that a period has ended. */
const LATE = gossip.grace + 10;
const deletion = checksOf(gossip.scriptedD.protocol, { ...pushPull, tau1: TAU1, tau2: TAU2, retention: 1 });

const remove = (key: string) => request('a', { type: 'delete', id: `d-${key}`, key });
/** It deletes `x`, but not `newX`, and a is its retention site. */
const certificate = { ...entry('x', null, 0.6), activated: 1, sites: ['a'] };
const dormant = [contents([certificate]), wait(TAU1 + LATE)];
const counts = (active: number, asleep: number) =>
  expect(
    status('a', { certificates: active, dormant: asleep }),
    SOON,
    `a's status should now show \`certificates: ${active}\` and \`dormant: ${asleep}\`.`,
  );
/** p1 asks for a's contents. */
const shares = (test: (entries: readonly Entry[]) => boolean, sentence: string) => [
  contents([], true),
  expect(sendsEntries('contents', test), SOON, sentence),
];
const sharesActivated = (time: number, why: string) =>
  shares(
    ([it]) => it?.activated === time,
    `${why}, so a's contents should have the certificate with \`activated: ${time}\`.`,
  );
const sharesNoCertificate = (why: string) => [
  contents([], true),
  never(
    sendsEntries('contents', (all) => all.some(({ value }) => value === null)),
    SOON,
    `${why}, so it should not be in a's contents.`,
  ),
];

export const certificates = [
  ...lessonStep('D1', 'Delete', 'death-certificates.ts', [
    deletion(
      'Reusing part B',
      [
        update('x', 'v1'),
        hasItems(1),
        cycle(1),
        expect(stores('b', 'v1'), SOON, 'An exchange should bring x to b, as in part B.'),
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
      expect(
        stores('a', null),
        SOON,
        'a should output `stored` with a null value, even for a key that it did not have.',
      ),
      expect(output('a', { type: 'updated', id: 'd-x' }), SOON, "a should output `updated` with the request's id."),
      reboot('a'),
      wait(1),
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
        expect(stores('b', null), SOON, "The certificate should replace b's x in the next exchange."),
      ],
      { ...pair, properties: [gossip.stampsRise, gossip.nothingInvented] },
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
          times(12, (i) => remove(`k${i}`)),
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
      never(
        status('a', (it) => it.dormant !== 1),
        SOON,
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
      properties: [gossip.ofOwnSites(sumStays)],
    }),
    deletion(
      'Sharing dormant certificates',
      [
        remove('x'),
        wait(TAU1 + LATE),
        ask('b', { type: 'cycle', n: 1 }),
        cycle(1),
        never(
          sendsMatching({ type: 'contents' }),
          SOON,
          'The copies differ only in a dormant certificate, so their checksums should be equal.',
        ),
      ],
      { ...pair, options: { retention: 2 } },
    ),
    deletion('Discarding a certificate', [
      dormant,
      get('x'),
      reboot('a'),
      wait(1),
      update('z', 'v1'),
      counts(0, 1),
      wait(TAU2),
      contents([x]),
      expect(
        stores('a', 'red'),
        SOON,
        'τ₁ + τ₂ have passed, so a should have discarded the certificate, and store the older x.',
      ),
    ]),
    deletion('Keeping dormant certificates everywhere', [
      contents([{ ...certificate, sites: ['p1'] }]),
      wait(TAU1 + LATE),
      contents([x]),
      expect(
        stores('a', 'red'),
        SOON,
        'a is not a retention site, so after τ₁ it should have no certificate, and store the older x.',
      ),
    ]),
    ...['world', 'timer'].map((cycles) =>
      deletion(
        'Discarding a certificate',
        [remove('obsolete'), wait(TAU1 + TAU2 + LATE), cycles === 'world' ? get('x') : wait(PERIOD)],
        { ...alone, options: { cycles }, properties: [leavesStorage('obsolete')] },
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
          isInside ? crashInside('a', 1) : [],
          get('x'),
          reboot('a'),
          wait(1),
          update('x', 'v1'),
        ],
        { ...alone, options: { tau1: 10, retention: 0 }, properties: [gossip.stampsRise] },
      ),
    ),
    deletion(
      'Discarding the latest time with the certificate',
      [remove('x'), wait(20), burst(times(8, () => 'y')), reboot('a'), wait(1), update('y', 'v1')],
      { ...alone, options: { tau1: 10, retention: 0 }, properties: [gossip.stampsRise] },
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
          never(
            sendsEntries('contents', (all) => all.some(({ value }) => value === null)),
            SOON,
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
        reboot('a'),
        wait(1),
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
        reboot('a'),
        wait(1),
        sharesActivated(290, 'The latest activation wins and is stored'),
      ]),
    ),
    deletion(
      'Leaving the activation out of the checksum',
      [contents([certificate]), cycle(1), wait(PERIOD), contents([{ ...certificate, activated: PERIOD }]), cycle(2)],
      { properties: [checksumsDiffer] },
    ),
    deletion('Where a certificate awakens', [
      contents([x]),
      contents([oldX]),
      contents([x]),
      getsLatest(x),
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
      { properties: [checksumsDiffer] },
    ),
  ]),
];
