/**
 * This lab's public tests. Their rules are in `rules/`. `npx lockstep grade 03` also runs hidden tests, which check the
 * same rules with more schedules.
 */

import { filters, propertyTest, script, type Test } from '#course';
import * as gossip from './index.ts';

const { expect, heal, hold, never, wait } = script;

// ── A. Direct mail ──────────────────────────────────────────────────────────────────────────────────────────────────

const newerTable = propertyTest({
  id: 'newer-table',
  title: 'newer(a, b, nodes), case by case',
  part: 'A',
  ownRule: gossip.lastWriterWins,
  call: { file: 'replica.ts', export: 'newer' },
  cases: {
    table: [
      [{ time: 2, site: 'n1' }, { time: 1, site: 'n1' }, ['n1', 'n2']],
      [{ time: 1, site: 'n2' }, { time: 2, site: 'n1' }, ['n1', 'n2']],
      [{ time: 3, site: 'n2' }, { time: 3, site: 'n1' }, ['n1', 'n2']],
      [{ time: 3, site: 'n1' }, { time: 3, site: 'n2' }, ['n1', 'n2']],
      [{ time: 3, site: 'n1' }, { time: 3, site: 'n1' }, ['n1', 'n2']], // no stamp is newer than itself
      [{ time: 3, site: 'n10' }, { time: 3, site: 'n2' }, ['n2', 'n10']], // as strings, n10 < n2
      [{ time: 10, site: 'n1' }, { time: 9, site: 'n2' }, ['n1', 'n2']], // as strings, 10 < 9
      [{ time: 0.5, site: 'n1' }, { time: 0.25, site: 'n2' }, ['n1', 'n2']],
    ],
  },
  check: gossip.checkNewer,
});

const three = ['n2', 'n10', 'n1'] as const;

const mailOrder = gossip.partA.scenario({
  id: 'mail-order',
  title: 'the mail for an older update arrives after the mail for a newer one',
  properties: [gossip.mailToAll, gossip.mailArrives, gossip.accurateReports],
  ownRule: gossip.mailArrives,
  world: {
    plan: { nodes: gossip.sites(three), network: { delay: 5 }, healAt: 250, until: 320 },
    workload: gossip.owed(gossip.askAll(300, three, ['x'])),
  },
  script: [
    hold({ from: 'n2', to: 'n1' }),
    gossip.askToUpdate('n2', 'x', 'old'),
    wait(20),
    gossip.askToUpdate('n10', 'x', 'new'),
    wait(20),
    heal('late'),
  ],
});

const gentleMail = gossip.partA.storm({
  id: 'gentle-mail',
  title: 'updates to a few keys, some at the same instant; mail is reordered but never lost',
  properties: [...gossip.databaseRules, ...gossip.databaseConventions, gossip.mailToAll, gossip.mailArrives],
  seeds: 50,
  world(draw) {
    const nodes = gossip.crowd(draw, 8, 14);
    const keys = gossip.someKeys(draw);
    const slow = draw.pick([1, 10, 100], 'slow');
    const plan = {
      nodes: gossip.withClocks(draw, gossip.sites(nodes)),
      network: {
        delay: [slow, 10 * slow],
        filters: [filters.reorder({ chance: 0.3 }, [10 * slow, 100 * slow])],
      },
      faults: [0, 1, 2].map((i) => ({
        kind: 'pause' as const,
        node: draw.pick(nodes, 'pause', i),
        at: draw.between(1, 120 * slow, 'pause-at', i),
        for: 30 * slow,
      })),
      requests: gossip.updates(draw, nodes, keys, 20, 120 * slow),
      healAt: 300 * slow,
      until: 500 * slow,
    } as const;
    return { plan, workload: gossip.owed(gossip.askAll(480 * slow, nodes, keys)) };
  },
});

// ── B. Anti-entropy ─────────────────────────────────────────────────────────────────────────────────────────────────

/** One site sends an entry and the other stores it, so either can be at fault. */
const bothSites = { blames: ['n2', 'n10'] };

/** n2 has x, n10 has y, and n2 starts the exchange. */
const direction = (exchange: gossip.Exchange) =>
  gossip.partB.scenario({
    id: `direction-${exchange}`,
    title: `n2 has x, n10 has y, and n2 starts an exchange: ${exchange}`,
    properties: [],
    ownRule: gossip.exchangeDirection,
    world: gossip.calm(['n2', 'n10'], { exchange }, { until: 300 }),
    script: [
      gossip.askToUpdate('n10', 'y', 'v2'),
      gossip.storesItsOwn('n10', 'v2'),
      gossip.askToUpdate('n2', 'x', 'v1'),
      gossip.storesItsOwn('n2', 'v1'),
      gossip.askToCycle('n2', 1),
      exchange === 'pull'
        ? never(gossip.stores('n10', 'v1'), 100, 'n2 pulled, but its entry for x travelled to n10.', bothSites)
        : expect(
            gossip.stores('n10', 'v1'),
            100,
            `n2 was asked to start an exchange (${exchange}), but n10 did not store n2's entry for x.`,
            bothSites,
          ),
      exchange === 'push'
        ? never(gossip.stores('n2', 'v2'), 100, 'n2 pushed, but the entry for y travelled from n10 to n2.', bothSites)
        : expect(
            gossip.stores('n2', 'v2'),
            100,
            `n2 was asked to start an exchange (${exchange}), but it did not store n10's entry for y.`,
            bothSites,
          ),
    ],
  });

const gentleAntiEntropy = gossip.exchangeStorm({
  id: 'gentle-anti-entropy',
  title: 'usually four to six sites, few updates; crashes, cut links, lost messages; then the world heals',
  sites: [4, 6],
  updates: 10,
  crashes: 2,
  partitions: 2,
  seeds: 20,
});

// ── C. Rumour mongering ─────────────────────────────────────────────────────────────────────────────────────────────

/**
 * With two sites there is no choice of partner: a tells b, each learns that its next contact was unnecessary, and both
 * go quiet.
 */
const twoSites = gossip.partC.scenario({
  id: 'two-sites',
  title: 'two sites, two updates, k = 1',
  properties: [gossip.rumourCycles],
  ownRule: gossip.rumourCycles,
  world: {
    plan: {
      nodes: gossip.sites(['a', 'b'], gossip.table1(1)),
      network: { delay: 5 },
      requests: [gossip.update(1, 'a', 'x', 'v1'), gossip.update(2, 'a', 'y', 'v2')],
      until: 700,
    },
    workload: gossip.rounds(['a', 'b'], { most: 6 }),
  },
  script: ['v1', 'v2'].map((value) => [
    gossip.storesItsOwn('a', value),
    expect(
      gossip.stores('b', value),
      150,
      `${value} was assigned at a, whose only partner is b, but b did not store it in cycle 1.`,
    ),
  ]),
});

const fourSites = gossip.roundsStorm({
  id: 'four-sites',
  title: 'usually four sites that push, in rounds; some messages are lost',
  exchanges: ['push'],
  sites: [4, 4],
  seeds: 16,
});

/** In the order of the parts. */
export const publicTests: readonly Test[] = [
  newerTable,
  mailOrder,
  gentleMail,
  direction('push'),
  direction('pull'),
  direction('push-pull'),
  gossip.equalCopies('push-pull'),
  gentleAntiEntropy,
  twoSites,
  fourSites,
  gossip.whileAway(300),
  gossip.certificateStorm({ id: 'gentle-certificates', sites: [4, 5], seeds: 13 }),
];
