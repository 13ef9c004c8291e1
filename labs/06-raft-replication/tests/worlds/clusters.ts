/** The clusters of lab 05, with commands in their logs, and with clients. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type FaultProfile,
  filters,
  type Json,
  type MessageFilter,
  maybe,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  type RequestPlan,
  typed,
  type WorldPlan,
} from '#course';
import * as raft from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { areDone, type ClientMix, type Clients, clients } from './clients.ts';
import { promises } from './domain.ts';

const { endsWhen } = typed<ReplicationTypes>();

export type Setup = raft.Setup & Partial<raft.ReplicationOptions>;

/** The entry that an earlier leader left at this index. */
export const oldEntry = (index: number, term: number): raft.Entry => ({
  term,
  command: { type: 'client', client: 'old', seq: index, op: { type: 'append', key: 'k', value: `${term}` } },
});

function replicating({ options, storage, ...node }: NodePlan, more: Setup = {}): NodePlan {
  const plan = {
    options: { maxEntries: promises.maxEntries.to, compactAfter: null, ...(options as Setup), ...more },
    ...node,
  };
  if (storage === undefined) return plan;
  const commands = (entries: readonly Json[]) => entries.map((it, i) => oldEntry(i + 1, raft.entryOf(it).term));
  const logs = storage.logs.map(([name, first, entries]) => [name, first, commands(entries)] as const);
  return { storage: { keys: storage.keys, logs }, ...plan };
}

/** The heartbeat interval in scripts, in ms. */
export const INTERVAL = 100;

interface ScriptSetting {
  /** The message delay in ms. Default: `DELAY`. */
  readonly delay?: number;
  /** Requests that arrive at fixed times, while the script waits. */
  readonly requests?: readonly RequestPlan[];
  /** When the run ends even if the script has not, in ms. */
  readonly until?: number;
}

/** A world for a script. Its links deliver every message in order, unless the script says otherwise. */
export function reliable(nodes: readonly NodePlan[], setting: ScriptSetting = {}): PlannedWorld {
  const { delay = raft.DELAY, requests = [], until = 100_000 } = setting;
  return raft.calm(nodes, until, { requests, network: { delay, fifo: true } });
}

/**
 * s1, s2, …, and `played` scripted servers. Unless its setup says otherwise, s1 times out after 200 ms, and the others
 * after 1200 ms.
 */
export const servers = (setups: readonly Setup[], played = 0): NodePlan[] =>
  [
    ...raft.cluster(
      ...setups.map((it, i) => ({ heartbeatInterval: INTERVAL, ...raft.timeout(i === 0 ? 200 : 1200), ...it })),
    ),
    ...Array.from({ length: played }, (_, i) => raft.server(`p${i + 1}`)),
  ].map((node) => replicating(node));

interface Stormy extends ClientMix {
  /**
   * How long the faults last and how long the servers then have to recover, in multiples of the maximum election
   * timeout.
   */
  readonly timeouts: readonly [mix: number, calm: number];
  /** Whether servers crash and have slow disks. */
  readonly crashes: boolean;
  readonly compactAfter?: number;
  readonly sizes?: readonly number[];
  /** As for `rough`. */
  readonly ours?: readonly number[];
}

/** A world for storms: each run has its own cluster, timing and mix of faults. */
export function stormy(
  draw: Draw,
  { timeouts: [mix, calm], crashes, compactAfter, sizes, ours, ...clientMix }: Stormy,
): PlannedWorld {
  const { plan } = raft.rough(draw, { timeouts: mix, logs: draw.chance('logs') < 0.4, heals: true, sizes, ours });
  const { electionTimeoutMin: min, electionTimeoutMax: max } = (plan.nodes[0] as NodePlan)
    .options as raft.ElectionOptions; // the same for all servers
  const ids = plan.nodes.map(({ id }) => id);
  const healAt = mix * max;
  const options = {
    maxEntries: draw.pick([1, 2, 5, promises.maxEntries.to], 'batch'),
    compactAfter: compactAfter ?? null,
  };
  const nodes = plan.nodes.map((node, index): NodePlan => {
    const isSlow = crashes && draw.chance('slow disk', index) < 0.3;
    // This server wins most elections, so it runs into leftovers from its earlier terms.
    const isEager = index === 0 && draw.chance('eager') < 0.5;
    const more = isEager
      ? { ...options, electionTimeoutMax: Math.max(promises.timeoutMax.from, min + min / 10) }
      : options;
    return replicating(isSlow ? { writeLatency: [0, min / 40], ...node } : node, more);
  });
  const network = { delay: plan.network.delay, filters: filtersOf(draw, ids, mix, max) };
  const faults = [
    ...(plan.faults ?? []).filter(({ kind }) => crashes || kind !== 'crash'),
    ...isolations(draw, ids, mix, max),
  ];
  return withClients(draw, { ...plan, nodes, network, faults, healAt, until: healAt + calm * max }, min, clientMix);
}

/**
 * The run ends when the clients are done and every server that is up has applied a command sent after healing.
 * `timeout` is how long a client waits for a reply, in ms.
 */
export const withClients = (
  draw: Draw,
  plan: WorldPlan & { readonly healAt: number },
  timeout: number,
  clientMix: ClientMix,
): PlannedWorld => ({
  plan: {
    ...plan,
    endsWhen: endsWhen<Clients>({ holds: (statuses, state) => isOver(statuses, state, clientMix), for: 0 }),
  },
  workload: clients(draw, { servers: plan.nodes.map(({ id }) => id), timeout, healAt: plan.healAt, ...clientMix }),
});

function isOver(statuses: readonly (raft.ReplicationStatus | null)[], state: Clients, clientMix: ClientMix): boolean {
  const { lateIndex } = state;
  if (lateIndex === null || !areDone(state, clientMix) || !raft.isSettled(statuses)) return false;
  return statuses.every((it) => (it?.commitIndex ?? 0) >= lateIndex);
}

/**
 * In a long run, one minority after another is cut off. A leader in that minority is replaced while clients can still
 * reach it.
 */
function isolations(draw: Draw, ids: readonly NodeId[], timeouts: number, timeout: number): Fault[] {
  const size = ids.length - raft.majorityOf(ids);
  const faults: Fault[] = [];
  for (let at = 8, first = draw.integer(0, 6, 'isolated'); size > 0 && at < timeouts; at += 4, first += size) {
    const few = ids.filter((_, index) => (index + first) % ids.length < size);
    const sides = [few, ids.filter((id) => !few.includes(id))] as const;
    faults.push({ kind: 'partition', at: at * timeout, for: 3.5 * timeout, sides });
  }
  return faults;
}

/** During a blackout, few of a leader's requests get through, so it is replaced and leaves entries on a minority. */
function filtersOf(draw: Draw, ids: readonly NodeId[], timeouts: number, timeout: number): MessageFilter[] {
  const blackouts = Array.from({ length: Math.ceil(timeouts / 5) }, (_, i) => {
    const from = draw.between(1, timeouts - 1, 'blackout', i) * timeout;
    return filters.drop({ window: [from, from + timeout], type: ['appendEntries', 'installSnapshot'], chance: 0.9 });
  });
  const profile: FaultProfile = {
    timeUnit: timeout,
    loss: { probability: [0, 0.15] },
    duplication: { probability: 0.1, maxDelay: { oneOf: [0.1, 0.5, 2] } },
    reordering: { probability: [0.05, 0.4], maxDelay: { oneOf: [0.1, 0.5, 2] } },
  };
  const drawn = drawFaults(draw, profile, { nodes: ids, before: timeouts * timeout });
  return [...maybe(draw, 'blackouts', blackouts), ...drawn.filters];
}
