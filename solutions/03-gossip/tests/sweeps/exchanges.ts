/** Lab 03, hidden: single exchanges, calm or stalled, and exchanges under conditions that last. Times are in ms. */

import {
  conditions,
  endsOf,
  inTurn,
  type Json,
  type NodeId,
  type PlannedWorld,
  type SweepStep,
  sequencesOf,
  stalled,
} from '#course';
import * as gossip from '#lab/03-gossip';
import { two } from '../scenarios/reconciled.ts';
import { deletes, exchanges, restarts, steadily, updates, withParts } from './steps.ts';

const delay = 2;
const anyCopy = [...gossip.databaseRules, ...gossip.databaseConventions];

/** Who updates a key, and when. */
const histories: readonly { readonly name: string; readonly at: { readonly [site: string]: number } }[] = [
  { name: 'no site', at: {} },
  { name: 'n2', at: { n2: 1 } },
  { name: 'n10', at: { n10: 1 } },
  { name: 'n2, then n10', at: { n2: 1, n10: 5 } },
  { name: 'n10, then n2', at: { n10: 1, n2: 5 } },
  { name: 'both at once', at: { n2: 1, n10: 1 } },
];

const updatesOf = (key: string, { at }: (typeof histories)[number], start: number): gossip.Requests =>
  Object.entries(at).map(([site, after]) => gossip.update(start + after, site, key, `${key}-${site}`));

export const everyDifference = gossip.partB.sweep({
  id: 'every-difference',
  title: 'two copies differ in up to two keys, in every way, and one site starts a single exchange',
  properties: [gossip.oneExchangeResolves],
  dimensions: {
    exchange: gossip.exchangeForms,
    starter: two,
    'x is updated by': histories,
    'y is updated by': histories,
  },
  world({ exchange, starter, 'x is updated by': x, 'y is updated by': y }) {
    // The specification sets no deadline for an exchange, and a design may pace its messages with a timer.
    const plan = { network: { delay }, requests: [...updatesOf('x', x, 0), ...updatesOf('y', y, 10)], until: 560 };
    return gossip.calm(two, { exchange }, plan, [gossip.cycle(50, starter, 1), ...gossip.askAll(550, two, ['x'])]);
  },
});

type Options = { readonly [name: string]: Json };

/** Only `holder` has x when n2 starts the exchange that stalls. */
function stalledExchange(options: Options, holder: NodeId, hop: number, meanwhile: readonly SweepStep[]): PlannedWorld {
  const start = 10;
  const gap = 20;
  const before = [updates(holder, 'x').at(1), exchanges('n2').at(start)];
  const stall = stalled({ start, delay, hop, match: {}, for: (meanwhile.length + 1) * gap });
  const askedAt = stall.to + gap;
  const plan = { network: { delay }, until: askedAt + 1 };
  const world = gossip.calm(two, options, plan, gossip.askAll(askedAt, two, ['x']));
  const { parts } = inTurn(meanwhile, { from: stall.from + 1, gap });
  return gossip.whileConverging(withParts(world, ...before, stall, ...parts));
}

export const stalledExchanges = gossip.partB.sweep({
  id: 'stalled-exchanges',
  title: 'one message of an exchange is held back during further updates and exchanges',
  properties: [...anyCopy, gossip.converges, gossip.equalSums],
  dimensions: {
    exchange: gossip.exchangeForms,
    'x is at': two,
    'stalled hop': [1, 2, 3],
    meanwhile: sequencesOf([...two.map((site) => updates(site, 'x')), ...two.map(exchanges)], 2, 2),
  },
  world: ({ exchange, 'x is at': holder, 'stalled hop': hop, meanwhile }) =>
    stalledExchange({ exchange }, holder, hop, meanwhile),
});

export const stalledDeletions = gossip.partD.sweep({
  id: 'stalled-deletions',
  title: 'one message of an exchange is held back while an item is deleted and updated, or a site restarts',
  properties: [
    gossip.nothingInvented,
    gossip.stampsRise,
    gossip.accurateReports,
    ...gossip.deletionRules,
    gossip.reinstatedSurvives,
    gossip.certificatesAreKept,
  ],
  dimensions: {
    exchange: gossip.exchangeForms,
    'stalled hop': [2, 3],
    meanwhile: sequencesOf([...two.map((site) => deletes(site, 'x')), updates('n2', 'x'), restarts('n10')], 2, 2),
  },
  // No certificate expires before the run ends.
  world: ({ exchange, 'stalled hop': hop, meanwhile }) =>
    stalledExchange({ exchange, ...gossip.lifetimes, tau1: gossip.promises.tau1.to }, 'n2', hop, meanwhile),
});

/** The longest, so that a condition lasts long for a design that counts ms, as well as for one that counts cycles. */
const period = gossip.promises.period.to;

/** None is a crash, because the rule about the rate of exchanges assumes that sites stay up. */
const lasting = {
  condition: [
    conditions.idle,
    conditions.slow('n10', 1.5 * period),
    conditions.silent('n10'),
    conditions.cut({ to: 'n10' }),
    steadily('n2 updates z', 0.8 * period, (nth) => gossip.update(0, 'n2', 'z', `v${nth}`)),
  ],
  'for how many cycles': [3, 60],
  'n10 starts with': ['no item', 'an item'],
  'x is updated': ['as the condition begins', 'as the condition ends'],
} as const;

type Lasting = { readonly [Dimension in keyof typeof lasting]: (typeof lasting)[Dimension][number] };

/** Nothing is updated afterwards, because that could restart exchanges that have stopped. */
function underCondition(options: Options, it: Lasting): PlannedWorld {
  const start = 3.5 * period;
  const healAt = start + it['for how many cycles'] * period;
  const askedAt = healAt + 4 * period;
  const plan = { network: { delay }, healAt, until: askedAt + 1 };
  const gets = [...gossip.askAll(healAt, two, ['x']), ...gossip.askAll(askedAt, two, ['x', 'y', 'z'])];
  return gossip.whileConverging(
    withParts(
      gossip.calm(two, { ...options, cycles: 'timer', period }, plan, gets),
      it['n10 starts with'] === 'an item' ? updates('n10', 'y').at(1) : {},
      it.condition.during(start, healAt),
      updates('n2', 'x').at(it['x is updated'] === 'as the condition begins' ? start + 1 : healAt - 1),
    ),
  );
}

export const lastingConditions = gossip.partB.sweep({
  id: 'lasting-conditions',
  title: 'two sites exchange on their timers while one is idle, slow, cut off or busy, briefly or for long',
  properties: [...anyCopy, gossip.converges, gossip.timelyExchanges, gossip.equalSums],
  dimensions: { exchange: gossip.exchangeForms, ...lasting },
  world: (it) => underCondition({ exchange: it.exchange }, it),
});

export const lastingBackup = gossip.partC.sweep({
  id: 'lasting-backup',
  title: 'two sites back up their rumours while one is idle, slow, cut off or busy, briefly or for long',
  properties: [...anyCopy, gossip.everywhereInTheEnd, gossip.timelyExchanges],
  dimensions: { antiEntropy: endsOf(gossip.promises.antiEntropy), ...lasting },
  // Each rumour is told once, so only an exchange can make up for its loss.
  world: ({ antiEntropy, ...it }) =>
    underCondition({ exchange: 'push', antiEntropy, lose: { feedback: false, by: 'counter', k: 1 } }, it),
});
