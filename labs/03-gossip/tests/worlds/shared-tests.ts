/** Parameterised tests, used by both the public and the hidden suite. */

import { type Draw, filters, type Scenario, type Storm, textsOf, unscored, within } from '#course';
import type { Exchange, RumourOptions } from '../../messages.ts';
import { partB, partC, partD } from '../protocol.ts';
import { certificatesOnTime } from '../rules/certificates.ts';
import { converges, reinstatedSurvives, staysDeleted } from '../rules/convergence.ts';
import { databaseRules, stampsRise } from '../rules/database.ts';
import { checksumFirst } from '../rules/exchanges.ts';
import { nothingInvented } from '../rules/origins.ts';
import { accurateReports, equalSums } from '../rules/reports.ts';
import { neededBeforeTheCycle } from '../rules/rumour-answers.ts';
import { rumourCycles } from '../rules/rumour-cycles.ts';
import { hotRumoursAreTold, interestIsLost } from '../rules/rumour-liveness.ts';
import { stampsInOrder } from '../rules/stamp-order.ts';
import { endsOfK, exchangeForms, promises } from './domain.ts';
import { calm, faulty } from './faults.ts';
import { whileConverging } from './patience.ts';
import { askAll, cycle, deletion, update, updates } from './requests.ts';
import { hop, period, rounds, table1 } from './rounds.ts';
import { crowd, sites, someKeys, withClocks } from './sites.ts';

const two = ['n2', 'n10'] as const;

export const databaseConventions = [stampsInOrder, accurateReports];
export const rumourRules = [hotRumoursAreTold, interestIsLost, neededBeforeTheCycle, rumourCycles];
/** A deletion reaches every site, and lasts. */
export const deletionRules = [converges, staysDeleted];

/**
 * Two sites receive the same 40 entries, with fairly long keys, in different orders. After that they have nothing more
 * to tell each other.
 */
export function equalCopies(exchange: Exchange): Scenario {
  const keys = Array.from({ length: 40 }, (_, i) => `shelf ${i} of the corner store`);
  const requests = keys.map((key, i) => update(1 + i, two[(i + (i >> 2)) % 2] ?? '', key, `v${i}`));
  return partB.scenario({
    id: `equal-copies-${exchange}`,
    title: `exchanges between two sites that have the same forty items: ${exchange}`,
    properties: [checksumFirst, converges],
    ownRule: converges,
    world: whileConverging(
      calm(two, { exchange }, { requests, until: 700 }, [
        ...[100, 200, 300, 400, 500, 600].map((at, i) => cycle(at, two[i % 2] ?? '', i + 1)),
        ...askAll(680, two, keys),
      ]),
    ),
    script: [],
  });
}

interface Crowd extends Pick<Storm, 'id' | 'title'> {
  readonly sites: readonly [from: number, to: number];
  readonly updates: number;
  readonly crashes: number;
  readonly partitions: number;
  readonly seeds: number;
}

/** Sites exchange on their own timers. The run continues for at least 34 cycles after the world heals. */
export const exchangeStorm = ({
  sites: size,
  updates: updateCount,
  crashes,
  partitions,
  seeds,
  ...naming
}: Crowd): Storm =>
  partB.storm({
    ...naming,
    properties: [...databaseRules, ...databaseConventions, converges, equalSums],
    features: [...exchangeForms, 'timer cycles'],
    seeds,
    world(draw) {
      const nodes = crowd(draw, ...size);
      const keys = someKeys(draw);
      const period = within(draw, promises.period, 'period');
      const exchange = draw.pick(exchangeForms, 'exchange');
      const plan = {
        nodes: withClocks(draw, sites(nodes, { exchange, cycles: 'timer', period })),
        requests: updates(draw, nodes, keys, updateCount, 24 * period),
        healAt: 24 * period,
        until: 59 * period,
      };
      const before = 20 * period;
      const mix = { crashes, partitions, before, period, keys, askedAt: 58 * period };
      return whileConverging(faulty(draw, plan, mix));
    },
  });

interface RoundsStorm extends Pick<Storm, 'id' | 'title'> {
  readonly exchanges: readonly [Exchange, ...Exchange[]];
  readonly sites: readonly [from: number, to: number];
  readonly seeds: number;
}

/** Each key is updated once, at a random site. Messages are lost in most runs. */
export const roundsStorm = ({ exchanges, sites: size, seeds, ...naming }: RoundsStorm): Storm =>
  partC.storm({
    ...naming,
    properties: [...databaseRules, ...rumourRules],
    features: [...exchanges, 'world cycles', 'blind', 'coin', ...endsOfK],
    seeds,
    world(draw) {
      const nodes = crowd(draw, ...size);
      const news = 38;
      const all = 48;
      const each = draw.pick([period, 150, promises.period.to], 'period');
      const options: RumourOptions = {
        ...table1(within(draw, promises.k, 'k')),
        exchange: draw.pick(exchanges, 'exchange'),
        lose: loss(draw),
        period: each,
      };
      const keys = textsOf(draw, promises.keys, news, (index) => `key${index}`, 'keys');
      const requests = keys.map((key, i) => {
        const at = draw.integer(0, news - 1, 'in', i) * each;
        return update(at + draw.integer(1, each - 1, 'at', i), draw.pick(nodes, 'site', i), key, `v${i + 1}`);
      });
      const chance = draw.chance('has', 'loss') < 0.8 ? draw.between(0.02, 0.2, 'loss') : 0;
      return {
        plan: {
          nodes: sites(nodes, options),
          network: { delay: hop(each), filters: chance > 0 ? [filters.drop({ chance })] : [] },
          requests,
          until: (all + 2) * each,
        },
        workload: rounds(nodes, { most: all, each }),
      };
    },
  });

/** How interest is lost: usually with feedback and a counter. */
export const loss = (draw: Draw): RumourOptions['lose'] => ({
  feedback: draw.chance('feedback') < 0.7,
  by: draw.chance('coin') < 0.2 ? 'coin' : 'counter',
  k: within(draw, promises.k, 'k'),
});

export const lifetimes = { tau1: 600, tau2: 2000, retention: 2 } as const;

/** Everything happens within τ₁. The certificate must work even though one site was down when the item was deleted. */
export function whileAway(away: number): Scenario {
  const options = { exchange: 'push-pull', ...lifetimes, retention: 0 } as const;
  return partD.scenario({
    id: `deleted-while-away-${away}`,
    title: `an item is deleted while a site is down for ${away} ms, within τ₁`,
    properties: [...deletionRules, reinstatedSurvives, certificatesOnTime],
    ownRule: staysDeleted,
    world: calm(
      two,
      options,
      {
        faults: [{ kind: 'crash', node: 'n10', at: 100, restartAfter: away }],
        observe: [900], // more than τ₁ after the deletion, but not after n10 brings the item back
        until: 910,
      },
      [
        update(10, 'n2', 'x', 'v1'),
        update(15, 'n2', 'y', 'v2'),
        cycle(30, 'n10', 1),
        cycle(60, 'n2', 2),
        deletion(110, 'n2', 'x'),
        cycle(150 + away, 'n2', 3),
        cycle(200 + away, 'n10', 4),
        ...askAll(880, two, ['x', 'y']),
      ],
    ),
    script: [],
  });
}

interface CertificateStorm extends Pick<Crowd, 'id' | 'sites' | 'seeds'> {
  /** The rare features, which only a storm with more seeds draws. */
  readonly features?: readonly string[];
}

/** The same keys are updated, deleted and updated again. All copies are reconciled within τ₁. */
export function certificateStorm({ id, sites: [from, to], seeds, features = [] }: CertificateStorm): Storm {
  return partD.storm({
    id,
    title:
      `usually ${from} to ${to} sites update and delete the same keys; crashes, partitions, loss; ` +
      'then a long quiet period',
    // A site that has forgotten a deletion may go back to an older item.
    properties: [
      nothingInvented,
      stampsRise,
      ...deletionRules,
      unscored(reinstatedSurvives),
      certificatesOnTime,
      accurateReports,
      equalSums,
    ],
    features: [...exchangeForms, 'timer cycles', 'retention sites', 'most retention sites', ...features],
    seeds,
    world(draw) {
      const nodes = crowd(draw, from, to);
      const keys = someKeys(draw);
      const period = within(draw, promises.period, 'period');
      const healAt = 16 * period;
      // Deletions start after 5 cycles, and all copies are reconciled 30 cycles after healing.
      const tau1 = draw.pick([50, 60], 'tau1') * period;
      const tau2 = draw.pick([10, 60], 'tau2') * period;
      const options = {
        exchange: draw.pick(exchangeForms, 'exchange'),
        cycles: 'timer',
        period,
        tau1,
        tau2,
        retention: within(draw, promises.retention, 'retention'),
      };
      const over = healAt + tau1 + 200;
      const plan = {
        nodes: sites(nodes, options).map((site, i) => ({
          ...site,
          clock: { offset: i === 0 ? 0 : within(draw, promises.difference, 'offset', i) },
        })),
        requests: [
          ...updates(draw, nodes, keys, 12, 15 * period),
          ...keys.map((key, i) =>
            deletion(draw.integer(5 * period, healAt - 3, 'deleted', i), draw.pick(nodes, 'deleter', i), key),
          ),
          update(healAt - 2, draw.pick(nodes, 'last'), draw.pick(keys, 'kept'), 'again'),
        ],
        observe: [over, over + tau2],
        healAt,
        until: over + tau2 + 10,
      };
      return faulty(draw, plan, {
        crashes: 3,
        partitions: 2,
        before: 12 * period,
        period,
        keys,
        askedAt: over + tau2 - 5,
      });
    },
  });
}
