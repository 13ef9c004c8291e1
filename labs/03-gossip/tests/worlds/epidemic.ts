/** Part C: a test that measures an epidemic (§1.4). One update is injected before cycle 1 in a world of rounds. */
import { type Metric, type NodeId, type Rule, type StatisticalTest, statisticalTest, toMillis, typed } from '#course';
import type { RumourOptions } from '../../messages.ts';
import { type RumourTypes, rumours } from '../protocol.ts';
import { lastCycle, residue, traffic } from '../rules/rumour-metrics.ts';
import { update } from './requests.ts';
import { hop, period, rounds } from './rounds.ts';
import { sites } from './sites.ts';

interface Epidemic {
  /** By site: the cycle in which the update arrived. */
  readonly reached: { [site: NodeId]: number };
  sent: number;
}

const fold = typed<RumourTypes>().fold({
  initial: (): Epidemic => ({ reached: {}, sent: 0 }),
  on: {
    output(state, { node, value, at }) {
      if (value.type === 'stored') state.reached[node] ??= Math.floor(toMillis(at) / period);
      return state;
    },
    send(state, { node, to, message: rumour }) {
      if (rumour.type === 'rumours' && node !== to) state.sent += rumour.entries.length;
      return state;
    },
  },
});

/** Mean and tolerance. Without a tolerance, the metric is shown but not graded. */
export type Expected = readonly [mean: number, tolerance?: number];

export interface EpidemicTest extends Pick<StatisticalTest, 'id' | 'title' | 'runs'> {
  readonly sites: number;
  readonly options: RumourOptions;
  /** Cycles without news after which no site is hot any more. */
  readonly quiet: number;
  readonly s: Expected;
  readonly m: Expected;
  readonly tLast: Expected;
  /** The paper's s, m, t_last and t_avg. */
  readonly published: readonly string[];
}

/** The number of runs from which the reference means were computed. */
const referenceRuns = 20_000;

const TABLE = 'Demers et al. 1987, Table 1';

/** In the order of the metrics. t_avg has no chart, because the paper's cannot be compared with ours. */
const plotted = [
  'Residue s: the fraction of the sites never reached',
  'Traffic m: updates sent per site',
  'Delay t_last: cycles until the last site is reached',
];

export function epidemic(it: EpidemicTest): StatisticalTest {
  const { id, title, runs, options, quiet, published } = it;
  const nodes = Array.from({ length: it.sites }, (_, i) => `s${i + 1}`);
  const plan = {
    nodes: sites(nodes, options),
    network: { delay: hop(period) },
    requests: [update(1, 's1', 'k', 'v')],
    until: 200 * period,
  };
  const workload = rounds(nodes, { most: 150, quiet, at: options.exchange === 'push' ? 'storing' : 'all' });
  /** Counts only runs in which there was an epidemic at all. */
  const metric = (
    unit: string,
    of: (cycles: readonly number[], sent: number) => number,
    rule?: Rule,
    [mean, tolerance]: Partial<Expected> = [],
  ): Omit<Metric, 'published'> => ({
    unit,
    of({ reached, sent }: Epidemic) {
      const cycles = Object.values(reached);
      return cycles.length === 0 ? undefined : of(cycles, sent);
    },
    ...(rule && mean && tolerance && { held: { rule, reference: { mean, tolerance, runs: referenceRuns } } }),
  });
  const metrics = [
    metric('of the sites never reached (s)', ({ length }) => 1 - length / it.sites, residue, it.s),
    metric('updates sent per site (m)', (_, sent) => sent / it.sites, traffic, it.m),
    metric('cycles to the last site (t_last)', (cycles) => Math.max(...cycles), lastCycle, it.tLast),
    // The paper's t_avg in this table matches no straightforward definition.
    metric('cycles to a site, on average (t_avg)', (cycles) => cycles.reduce((a, b) => a + b, 0) / cycles.length),
  ].map((one, i): Metric => {
    const value = published[i];
    if (value === undefined) return one;
    const quantity = plotted[i];
    const point = {
      table: `${TABLE}: rumours among 1,000 sites`,
      name: `k = ${options.lose.k}`,
      published: Number(value),
    };
    return {
      ...one,
      published: { value, source: TABLE },
      ...(quantity !== undefined && { point: { ...point, quantity } }),
    };
  });
  const world = () => ({ plan, workload });
  return statisticalTest({
    id,
    title,
    part: 'C',
    protocol: rumours,
    runs,
    world,
    fold,
    metrics,
    onlyMeansMatter: true,
  });
}
