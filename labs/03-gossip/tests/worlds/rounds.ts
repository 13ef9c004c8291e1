/** Part C: worlds of rounds, where the messages of a cycle arrive before the next starts. */
import { filters, type NodeId, typed, type Workload } from '#course';
import type { RumourOptions } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';

const { workload } = typed<GossipTypes>();

/** The default length of a cycle, in ms. */
export const period = 100;

/** A cycle has at most three messages in a row: pull, rumours, feedback. */
export const hop = (cycle: number) => [cycle / 100, cycle / 4] as const;

/** A network in which only anti-entropy can spread an update. */
export const rumoursLost = { delay: 5, filters: [filters.drop({ type: 'rumours' })] } as const;

/** Push, feedback, counter, as in the paper's Table 1; the world starts the cycles. */
export const table1 = (k: number, changes: Partial<RumourOptions> = {}): RumourOptions => ({
  exchange: 'push',
  lose: { feedback: true, by: 'counter', k },
  cycles: 'world',
  period,
  antiEntropy: null,
  ...changes,
});

interface Rounds {
  /** The current cycle. */
  readonly n: number;
  /** The last one with news. */
  readonly news: number;
  /** The sites that have stored something, latest first. A linked list, because an array would have to be copied. */
  readonly storing: Chain;
}

type Chain = { readonly node: NodeId; readonly before: Chain } | null;

interface Cycles {
  readonly most: number;
  /** Stop after this many cycles without news, by which time nothing is hot. Default: no limit. */
  readonly quiet?: number;
  /**
   * Whether a cycle starts at all sites, or only at those that have stored something. In push the others have nothing
   * to do.
   */
  readonly at?: 'all' | 'storing';
  /** One cycle, ms. */
  readonly each?: number;
}

/** Repeatedly starts a cycle, at the same instant at all sites. */
export function rounds(
  nodes: readonly NodeId[],
  { most, quiet = most, at = 'all', each = period }: Cycles,
): Workload<Rounds> {
  const wake = [{ after: each, key: 'cycle' }];
  return workload<Rounds>({
    init: () => ({ state: { n: 0, news: 0, storing: null }, wake }),
    onOutput(state, node, output) {
      if (output.type !== 'stored') return { state };
      return { state: { ...state, news: state.n, storing: { node, before: state.storing } } };
    },
    onTime(state) {
      if (state.n >= most || state.n - state.news > quiet) return { state };
      const n = state.n + 1;
      const storing = new Set<NodeId>();
      for (let link = state.storing; link !== null; link = link.before) storing.add(link.node);
      const beginning = at === 'all' ? nodes : [...storing];
      const requests = beginning.map((node) => ({ node, after: 0, request: { type: 'cycle', n } }));
      return { state: { ...state, n }, requests, wake };
    },
  });
}
