/** Worlds that wait for slow sites, so that only those that are stuck violate a liveness rule. */
import { type NodeId, type PlannedWorld, typed, type WorkloadRequest } from '#course';
import type { AntiEntropyOptions, GossipOutput, RumourOptions } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';
import { show } from '../rules/entries.ts';

const { endsWhen, workload } = typed<GossipTypes>();

/** What the sites have output, latest first. A linked list, because a table would have to be copied. */
export type Outputs = {
  readonly node: NodeId;
  readonly key: string;
  readonly item: string;
  readonly before: Outputs;
} | null;

export function withOutput(before: Outputs, node: NodeId, output: GossipOutput): Outputs {
  if (output.type === 'updated') return before;
  const item = output.value === null || output.stamp === null ? '' : show(output.stamp);
  return { node, key: output.key, item, before };
}

/** The keys for which the last outputs of the sites differ. `sites`: those to compare even if they have no outputs. */
export function differences(outputs: Outputs, sites: readonly NodeId[] = []): string[] {
  const copies = new Map(sites.map((site) => [site, new Map<string, string>()]));
  for (let link = outputs; link !== null; link = link.before) {
    const copy = copies.get(link.node) ?? new Map<string, string>();
    copies.set(link.node, copy);
    if (!copy.has(link.key)) copy.set(link.key, link.item);
  }
  const all = [...copies.values()];
  const keys = new Set(all.flatMap((copy) => [...copy.keys()]));
  return [...keys].filter((key) => new Set(all.map((copy) => copy.get(key) ?? '')).size > 1);
}

interface Overtime {
  readonly outputs: Outputs;
  readonly rounds: number;
  /** The rounds since a site last stored something. */
  readonly quiet: number;
  /** Whether the copies differed in the previous round. */
  readonly differed: boolean;
  readonly isOver: boolean;
}

/** In ms. If the world starts the cycles, a round is one exchange, which ends before the next starts. */
const turn = 50;
/** If the sites have timers, a round is this many cycles. */
const cyclesPerRound = 10;

/**
 * Lets the run go on past the plan's end while the copies differ and the sites keep storing news. Its workload must
 * consist of `owed` requests, and end with a `get` for every key at every site.
 */
export function whileConverging({ plan, workload: owed }: PlannedWorld): PlannedWorld {
  const requests: readonly WorkloadRequest[] = owed?.init().requests ?? [];
  const asked = requests.map(({ request }) => request as GossipTypes['request']);
  const keys = new Set(asked.flatMap((it) => (it.type === 'get' ? [it.key] : []))).size;
  const planned = (plan.requests ?? []).map(({ request }) => request as GossipTypes['request']);
  const lastCycle = Math.max(0, ...[...planned, ...asked].flatMap((it) => (it.type === 'cycle' ? [it.n] : [])));
  const options = plan.nodes[0]?.options as AntiEntropyOptions & Partial<RumourOptions>; // the same at all sites
  const { cycles, period, antiEntropy } = options;
  const roundMs = cycles === 'world' ? turn : cyclesPerRound * period;
  // More keys need more time, because a slow design may offer them one at a time, even those that its partner has.
  const quietMax = cycles === 'world' ? 10 + 2 * keys : 10 * (antiEntropy ?? 1) + keys;

  const cyclesOf = (round: number): WorkloadRequest[] => {
    const node = plan.nodes[round % plan.nodes.length]?.id ?? '';
    const n = lastCycle + 1 + Math.floor(round / plan.nodes.length);
    return cycles === 'world' ? [{ node, after: 0, request: { type: 'cycle', n } }] : [];
  };

  return {
    plan: {
      ...plan,
      until: plan.until + 3 * quietMax * roundMs,
      endsWhen: endsWhen<Overtime>({ holds: (_, { isOver }) => isOver, for: 0 }),
    },
    workload: workload<Overtime>({
      init: () => ({
        state: { outputs: null, rounds: 0, quiet: 0, differed: false, isOver: false },
        requests,
        wake: [{ after: plan.until, key: 'round' }],
      }),
      onOutput: (state, node, output) => ({
        state: {
          ...state,
          outputs: withOutput(state.outputs, node, output),
          quiet: output.type === 'stored' ? 0 : state.quiet,
        },
      }),
      onTime(state) {
        const differ = differences(state.outputs).length > 0;
        // Overtime ends with a round between equal copies, which `checksum-first` needs to see.
        if ((!differ && !state.differed) || state.quiet >= quietMax) return { state: { ...state, isOver: true } };
        return {
          state: { ...state, rounds: state.rounds + 1, quiet: state.quiet + 1, differed: differ },
          requests: cyclesOf(state.rounds),
          wake: [{ after: roundMs, key: 'round' }],
        };
      },
    }),
  };
}
