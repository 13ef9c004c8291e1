/**
 * Lab 03, hidden: the metrics of an epidemic (part C), and the choice of partners (parts B and C).
 *
 * The epidemics' reference means come from 20,000 runs of an array-based simulation like the paper's. `npm run bench --
 * rumours` computes them, along with the reference solution's. A tolerance is at least 5.5 standard errors for the
 * number of runs in its test, and at most half the distance to the nearest misreading of the paper. At k = 1 that is
 * basing answers on the copy as it changes within the cycle (s = 0.2025, m = 1.594). At k = 2 it is the same mistake (s
 * = 0.0464, m = 3.064), or a counter that is never reset (s = 0.048, m = 3.03). The small worlds distinguish the ways
 * to lose interest: coin from counter (feedback: m = 4.10 and 4.52; blind: t_last = 23.4 and 15.7), and blind from
 * feedback (m = 2.8). From k = 3 on, so few sites are missed that s is shown but not graded. The same goes for t_last,
 * because m needs only a few runs.
 */

import { type Facts, type NodeId, type StatisticalTest, statisticalTest, typed } from '#course';
import * as gossip from '#lab/03-gossip';

const { fold } = typed<gossip.RumourTypes>();

/** Runs; s, m and t_last with their tolerances; the paper's s, m, t_last and t_avg. */
type Row = readonly [
  runs: number,
  s: gossip.Expected,
  m: gossip.Expected,
  tLast: gossip.Expected,
  published?: readonly string[],
];

/** For k = 1, 2, … */
const table1: readonly Row[] = [
  [40, [0.1746, 0.0138], [1.744, 0.0523], [16.8, 1.7], ['0.18', '1.7', '16.8', '11.0']],
  [60, [0.0368, 0.0048], [3.3, 0.099], [16.97, 1.7], ['0.037', '3.3', '16.9', '12.1']],
  [5, [0.0107], [4.533, 0.136], [17.31], ['0.011', '4.5', '17.4', '12.5']],
  [4, [0.00356], [5.637, 0.169], [17.55], ['0.0036', '5.6', '17.5', '12.7']],
  [4, [0.00125], [6.682, 0.2], [17.71], ['0.0012', '6.7', '17.7', '12.8']],
];

interface Epidemic extends Pick<gossip.EpidemicTest, 'id' | 'options' | 'quiet'> {
  /** Default: 200. */
  readonly sites?: number;
  readonly row: Row;
}

function epidemic({ id, sites = 200, options, quiet, row }: Epidemic): StatisticalTest {
  const [runs, s, m, tLast, published = []] = row;
  const { feedback, by, k } = options.lose;
  const loss = `${feedback ? 'feedback' : 'blind'}, ${by}, k = ${k}`;
  const title = `${sites === 1000 ? '1,000' : sites} sites, ${options.exchange}, ${loss}`;
  return gossip.epidemic({ id, title, sites, options, quiet, runs, s, m, tLast, published });
}

const losing = (feedback: boolean, by: 'coin' | 'counter') => gossip.table1(3, { lose: { feedback, by, k: 3 } });
const pulling = (exchange: gossip.Exchange) => gossip.table1(1, { exchange });

const epidemics = [
  ...table1.map((row, i) =>
    epidemic({ id: `table-1-k${i + 1}`, sites: 1000, options: gossip.table1(i + 1), quiet: i + 2, row }),
  ),
  epidemic({
    id: 'feedback-coin',
    options: losing(true, 'coin'),
    quiet: 40,
    row: [36, [0.0166], [4.103, 0.185], [17.6]],
  }),
  epidemic({
    id: 'blind-coin',
    options: losing(false, 'coin'),
    quiet: 40,
    row: [52, [0.0614], [2.815, 0.23], [23.4, 3.3]],
  }),
  epidemic({
    id: 'blind-counter',
    options: losing(false, 'counter'),
    quiet: 5,
    row: [24, [0.0587], [2.824, 0.085], [15.7, 2.2]],
  }),
  epidemic({ id: 'pull', options: pulling('pull'), quiet: 12, row: [24, [0.0313], [2.693, 0.13], [13.3]] }),
  epidemic({ id: 'push-pull', options: pulling('push-pull'), quiet: 6, row: [24, [0.0124], [3.671, 0.15], [7.66]] }),
];

const nodes = ['a', 'b', 'c', 'd'];
const cycles = 100;

interface Asked {
  /** By site: the partner of each cycle, in order. */
  readonly [site: NodeId]: readonly NodeId[];
}

const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

/** The mean of a metric over all sites, or undefined unless every site asks. */
const ofSites = (metric: (partners: readonly NodeId[]) => number) => (asked: Asked) =>
  Object.keys(asked).length < nodes.length ? undefined : meanOf(Object.values(asked).map(metric));

/**
 * Checks that partners are chosen "uniformly among all the others". In pull, each site asks one partner in every cycle,
 * whether or not there is news. The first mean comes from 20,000 runs of uniform draws. Its tolerance is eight standard
 * errors, and less than half the distance to a site that picks its first and last partner half as often as the middle
 * one (0.5). The second mean distinguishes uniform draws from taking turns (at most 0.11). Its tolerance is six
 * standard errors.
 */
const partners = statisticalTest({
  id: 'partners',
  title: `four sites that pull, ${cycles} cycles: how often a site asks the same partner`,
  part: 'C',
  protocol: gossip.rumours,
  runs: 5,
  world: () => ({
    plan: {
      nodes: gossip.sites(nodes, gossip.table1(1, { exchange: 'pull' })),
      network: { delay: 1 },
      until: (cycles + 2) * gossip.period,
    },
    workload: gossip.rounds(nodes, { most: cycles }),
  }),
  fold: fold({
    initial: (): Asked => ({}),
    on: {
      send(asked, { node, to, message }) {
        if (message.type !== 'rumours' || !message.pull) return asked;
        return { ...asked, [node]: [...(asked[node] ?? []), to] };
      },
    },
  }),
  metrics: [
    {
      unit: 'of a site’s calls made to its most frequent partner',
      of: ofSites((asked) => Math.max(...nodes.map((node) => asked.filter((it) => it === node).length)) / asked.length),
      held: { rule: gossip.uniformPartners, reference: { mean: 0.3825, tolerance: 0.05, runs: 20_000, atMost: true } },
      published: { value: '1/3, plus noise', source: 'Demers et al. 1987, §1.4' },
    },
    {
      unit: 'of a site’s calls made to the same partner as the call before',
      of: ofSites((asked) => meanOf(asked.slice(1).map((it, i) => (it === asked[i] ? 1 : 0)))),
      held: { rule: gossip.uniformPartners, reference: { mean: 0.3333, tolerance: 0.064, runs: 20_000 } },
    },
  ],
});

export const metrics: readonly StatisticalTest[] = [partners, ...epidemics];

const crowd = Array.from({ length: gossip.promises.sites.to }, (_, i) => `n${i + 1}`);
const many = 100;

/**
 * With nothing to tell, a site sends only to the partners that it chose. Uniform draws miss 23 · (22/23)¹⁰⁰ sites on
 * average. Other strategies that keep returning to every site may miss a few more.
 */
export const neverChosen = statisticalTest({
  id: 'never-chosen',
  title: `${crowd.length} sites with equal copies, ${many} cycles: how many others does a site never choose?`,
  part: 'B',
  protocol: gossip.exchanges,
  runs: 1,
  world: () => ({
    plan: {
      nodes: gossip.sites(crowd, { exchange: 'push', cycles: 'world', period: gossip.period }),
      network: { delay: 1 },
      until: (many + 2) * gossip.period,
    },
    workload: gossip.rounds(crowd, { most: many }),
  }),
  fold: {
    initial: () => new Set<string>(),
    on: { send: (chosen: Set<string>, { node, to }: Facts['send']) => chosen.add(`${node} ${to}`) },
  },
  metrics: [
    {
      unit: 'sites that a site never chooses, on average',
      of: (chosen: Set<string>) => crowd.length - 1 - chosen.size / crowd.length,
      held: {
        rule: { ...gossip.regularExchanges, cause: gossip.wrongPartnerRange },
        reference: { mean: 0.27, tolerance: 3, runs: 20_000, atMost: true },
      },
    },
    {
      // In push, nothing can ever reach such a site.
      unit: 'sites that no site ever chooses',
      of: (chosen: Set<string>) => crowd.filter((to) => !crowd.some((node) => chosen.has(`${node} ${to}`))).length,
      held: {
        rule: { ...gossip.converges, cause: gossip.wrongPartnerRange },
        reference: { mean: 0, tolerance: 0.5, runs: 20_000, atMost: true },
      },
    },
  ],
});
