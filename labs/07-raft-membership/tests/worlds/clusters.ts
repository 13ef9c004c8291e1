/** The clusters of lab 06, running on machines that are not all members. */
import {
  type Draw,
  filters,
  type MessageFilter,
  maybe,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  typed,
} from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';
import { RECOVERY } from '../rules/deadlines.ts';
import { type Kind, promises } from './domain.ts';
import { isContent, type Operated, withOperator } from './operator.ts';

const { endsWhen, whereMessage } = typed<MembershipTypes>();

/** `configuration('s1 s2 + s2 s3', 's4')`: voters, optionally the next voters, and learners. */
export function configuration(voters: string, learners = ''): raft.Configuration {
  const [old = [], next = null] = voters.split(' + ').map((ids) => ids.split(' '));
  return { voters: old, next, learners: learners.split(' ').filter(Boolean) };
}

export interface Setup extends Omit<raft.Setup, 'log'> {
  /**
   * Its log before the first boot. Each item is an entry or the term of a command. The server's term is at least that
   * of the last entry.
   */
  readonly log?: readonly (number | raft.Entry)[];
}

/** A number stands for a command of that term. */
export const entriesOf = (log: readonly (number | raft.Entry)[]): raft.Entry[] =>
  log.map((it, i) => (typeof it === 'number' ? raft.oldEntry(i + 1, it) : it));

const LATE = { electionTimeoutMin: promises.timeoutMin.to, electionTimeoutMax: promises.timeoutMax.to };

const roleOf = (id: NodeId): string => (id[0] === 'r' ? 'reference' : raft.isJudged(id) ? 'server' : 'played');

/**
 * The machines `ids`, with this configuration at index 0. `setups` is keyed by id, and `all` applies to every machine.
 * By default, the first machine times out after 200 ms, and the others after 1200 to 2400 ms.
 */
export function machines(
  ids: string,
  first: raft.Configuration,
  setups: { readonly [id: NodeId]: Setup } = {},
): NodePlan[] {
  return ids.split(' ').map((id, index) => {
    const { log = [], term = 0, ...options } = { ...setups.all, ...setups[id] };
    const entries = entriesOf(log);
    const usual = { heartbeatInterval: raft.INTERVAL, maxEntries: promises.maxEntries.to, compactAfter: null };
    const setup = {
      ...usual,
      ...(index === 0 ? raft.timeout(200) : LATE),
      ...options,
      configuration: first,
    };
    const { storage, ...node } = raft.server(id, { ...setup, term: Math.max(term, entries.at(-1)?.term ?? 0) });
    const logs = entries.length === 0 ? [] : [['log', 1, entries] as const];
    return { ...node, role: roleOf(id), ...(storage && { storage: { ...storage, logs } }) };
  });
}

interface Stormy {
  readonly kinds: readonly Kind[];
  readonly checkQuorum: boolean;
  /** Whether the network heals, and the operator then retries a change until it succeeds. */
  readonly heals: boolean;
  readonly compactAfter?: number;
  /** Whether the first three servers are voters, and one or two of them are ours. */
  readonly isMixed?: boolean;
  /** How long the faults last, in multiples of the maximum election timeout. Default: 12. */
  readonly lasts?: number;
}

/** A world for storms: each run has its own machines, configuration, timing and mix of faults. */
export function stormy(draw: Draw, setting: Stormy): PlannedWorld {
  const { kinds, checkQuorum, heals, isMixed = false, lasts = 12, ...more } = setting;
  const clientMix = { clients: 2, operations: 5, replies: true };
  const sizes = isMixed ? [4, 5, 5, 6] : [2, 3, 4, 4, 5, 5, 5, 6, 7];
  const ours = isMixed
    ? draw.pick(
        [
          [0, 3],
          [1, 2, 4],
        ],
        'ours',
      )
    : [];
  const world = raft.stormy(draw, { timeouts: [lasts, RECOVERY], crashes: true, sizes, ours, ...clientMix, ...more });
  const { healAt = 0, up: _, endsWhen: __, ...plan } = world.plan;
  const servers = plan.nodes.map(({ id }) => id);
  const voters = isMixed ? 3 : Math.min(servers.length, draw.pick([1, 2, 3, 3, 4, 4, 5], 'voters'));
  const learners = servers.slice(voters, voters + draw.integer(0, 2, 'learners'));
  const first = { voters: servers.slice(0, voters), next: null, learners };
  const nodes = plan.nodes.map((node) => ({
    ...node,
    role: roleOf(node.id),
    options: { ...(node.options as raft.ReplicationOptions), checkQuorum, configuration: first },
  }));
  const timeout = nodes[0]?.options.electionTimeoutMin ?? 0;
  const network = { ...plan.network, filters: [...slowChanges(draw), ...(plan.network.filters ?? [])] };
  const workload = withOperator(draw, world.workload as Clients, {
    kinds,
    servers,
    configuration: first,
    timeout,
    healAt,
  });
  if (!heals) return { plan: { ...plan, nodes, network, until: healAt - 1 }, workload };
  const ending = endsWhen<Operated>({
    holds: (statuses, state) => !statuses.includes(null) && isContent(state),
    for: 0,
  });
  return { plan: { ...plan, nodes, network, healAt, endsWhen: ending }, workload };
}

type Clients = Parameters<typeof withOperator>[1];

/** Whether a message carries a configuration. */
export const carriesChange = whereMessage(
  ({ entries }) => entries?.some(({ command }) => command.type === 'configuration') ?? false,
);

/** A change that reaches few servers stays uncommitted, and may overlap with an election. */
const slowChanges = (draw: Draw): readonly MessageFilter[] =>
  maybe(draw, 'slow changes', [
    filters.drop({ type: 'appendEntries', where: carriesChange, chance: draw.between(0.3, 0.8, 'slow') }),
  ]);
