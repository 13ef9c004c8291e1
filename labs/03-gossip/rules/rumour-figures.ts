/** Part C: the figures of an epidemic, §1.4: one update, injected before cycle 1 in a world of rounds. */
import { type Figure, type Measure, measure, type NodeId, type Rule, typed } from '#course';
import type { RumourOptions } from '../messages.ts';
import { type RumourTypes, rumours } from './protocols.ts';
import { hop, period, rounds, sites, update } from './worlds.ts';

const tables = { source: 'Demers et al. 1987, §1.4, Tables 1 to 3', lecture: 'residue-traffic-and-delay' };

export const residue: Rule = {
  ...tables,
  id: 'residue',
  rule: 'The residue s, the fraction of sites that a rumour never reaches, is that of the algorithm.',
  cause:
    'A partner is not chosen uniformly among the others; a useful contact does not reset the counter; or counter and coin, or blind and feedback, are mixed up. If rules about single cycles break too, fix those first: they show more.',
};

export const traffic: Rule = {
  ...tables,
  id: 'traffic',
  rule: 'The traffic m, updates sent for each site, is that of the algorithm.',
  cause:
    'Interest is lost too early or too late (in pull, several sites ask in one cycle: their answers count as one contact, useful if any was); or rumours are sent more or less than once a cycle; or what arrived in this cycle is told in this cycle. See also `residue`.',
};

export const lastCycle: Rule = {
  ...tables,
  id: 'last-cycle',
  rule: 'The delay t_last, cycles until the last of the sites that a rumour reaches, is that of the algorithm.',
  cause: 'An infected site tells the rumour in the cycle in which it came, or waits a cycle too long.',
};

interface Epidemic {
  /** By site: the cycle in which the update came. */
  readonly reached: { [site: NodeId]: number };
  sent: number;
}

const fold = typed<RumourTypes>().fold({
  initial: (): Epidemic => ({ reached: {}, sent: 0 }),
  on: {
    output(state, { node, value, at }) {
      if (value.type === 'stored') state.reached[node] ??= Math.floor(at / 1000 / period);
      return state;
    },
    send(state, { node, to, message: rumour }) {
      if (rumour.type === 'rumours' && node !== to) state.sent += rumour.entries.length;
      return state;
    },
  },
});

/** Mean and tolerance; without a tolerance the figure is only shown. */
export type Expected = readonly [mean: number, tolerance?: number];

export interface EpidemicMeasure extends Pick<Measure, 'id' | 'title' | 'runs'> {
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

/** Runs behind the means. */
const referenceRuns = 20_000;

export function epidemic(it: EpidemicMeasure): Measure {
  const { id, title, runs, options, quiet, published } = it;
  const nodes = Array.from({ length: it.sites }, (_, i) => `s${i + 1}`);
  const plan = {
    nodes: sites(nodes, options),
    network: { delay: hop(period) },
    requests: [update(1, 's1', 'k', 'v')],
    until: 200 * period,
  };
  const environment = rounds(nodes, { most: 150, quiet, at: options.exchange === 'push' ? 'storing' : 'all' });
  /** Of runs in which there was an epidemic at all. */
  const figure = (
    unit: string,
    of: (cycles: readonly number[], sent: number) => number,
    rule?: Rule,
    [mean, tolerance]: Partial<Expected> = [],
  ): Omit<Figure, 'published'> => ({
    unit,
    of({ reached, sent }: Epidemic) {
      const cycles = Object.values(reached);
      return cycles.length === 0 ? undefined : of(cycles, sent);
    },
    ...(rule && mean && tolerance && { held: { rule, reference: { mean, tolerance, runs: referenceRuns } } }),
  });
  const figures = [
    figure('of the sites never reached (s)', ({ length }) => 1 - length / it.sites, residue, it.s),
    figure('updates sent a site (m)', (_, sent) => sent / it.sites, traffic, it.m),
    figure('cycles to the last site (t_last)', (cycles) => Math.max(...cycles), lastCycle, it.tLast),
    // What the paper means by it for this table fits no plain definition.
    figure('cycles to a site, on average (t_avg)', (cycles) => cycles.reduce((a, b) => a + b, 0) / cycles.length),
  ].map((one, i): Figure => {
    const value = published[i];
    return value === undefined ? one : { ...one, published: { value, source: 'Demers et al. 1987, Table 1' } };
  });
  const world = () => ({ plan, environment });
  return measure({ id, title, part: 'C', protocol: rumours, runs, world, fold, figures });
}
