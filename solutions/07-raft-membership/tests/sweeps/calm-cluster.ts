/**
 * The world of most sweeps. s1 is elected and commits a command, and from `START` on the case takes its course. After
 * healing, the cluster must apply a new command, and make the changes that the operator keeps requesting.
 */
import {
  conditions,
  type Disturbed,
  disturbed,
  type NodeId,
  type PlannedWorld,
  typed,
  type WorkloadRequest,
} from '#course';
import * as raft from '#lab/07-raft-membership';
import { addLearner, demandOf, type Order } from './orders.ts';

const { endsWhen, workload } = typed<raft.MembershipTypes>();

/**
 * The election timeouts, in ms. They are short, because every heartbeat costs time, and the same for all servers: a
 * design may reset its timer in every new term, so a server with a stale log and a shorter timeout could starve it.
 */
export const TIMEOUT = { min: 2 * raft.INTERVAL, max: 3 * raft.INTERVAL };

/** By then most designs have committed the first command. A slower one may refuse the operator as busy. In ms. */
export const START = TIMEOUT.max + raft.INTERVAL;

export interface Cluster {
  /** "s1 s2 s3" */
  readonly machines: string;
  readonly configuration: raft.Configuration;
  readonly setup?: raft.Setup;
}

interface Course {
  /** What the operator asks for before healing. Afterwards it keeps requesting the changes that are not yet made. */
  readonly orders: readonly Order[];
  readonly happenings: readonly Partial<Disturbed<raft.MembershipRequest>>[];
  readonly healAt: number;
  /** A server that stays down after healing. */
  readonly lost?: NodeId | undefined;
}

interface Progress {
  readonly demand: raft.Demand;
  /** The latest configuration that any server has applied, and its index. */
  configuration: raft.Configuration;
  index: number;
  lateIndex: number | null;
  /** The server that last served a request. */
  leader: NodeId;
  /** The changes that are still to be made, in order. Null until the network heals. */
  wishes: readonly Order[] | null;
  id: number;
  /** The changes that have finished since healing. */
  steps: number;
}

/**
 * How many finished changes the operator follows with an immediate request. A lone voter commits without delay, so if
 * its changes had no effect, the clock would never move.
 */
const STEPS_MAX = 20;

/** Whether asking for it would change this configuration. */
function isStillWanted(order: Order, configuration: raft.Configuration): boolean {
  const request = order.withId(0);
  return request.type !== 'transfer' && (configuration.next !== null || raft.resultOf(request, configuration) !== null);
}

/** `commitIndexOf` also knows of the entries that came in a snapshot, which are never output. */
function isOver({ wishes, configuration, index, lateIndex }: Progress, commitIndexOf: (id: NodeId) => number): boolean {
  if (wishes?.length !== 0 || lateIndex === null || configuration.next !== null) return false;
  const last = Math.max(index, lateIndex);
  return [...configuration.voters, ...configuration.learners].every((id) => commitIndexOf(id) >= last);
}

/** The latecomer and the operator first try the server that seems to lead, and then all of them. */
function insisting(servers: NodeId[], first: raft.Configuration, { orders, healAt, lost }: Course) {
  function wishFor(state: Progress, asked: readonly NodeId[]): WorkloadRequest<raft.MembershipRequest>[] {
    const wishes = state.wishes ?? [];
    const done = wishes.findIndex((it) => isStillWanted(it, state.configuration));
    state.wishes = done < 0 ? [] : wishes.slice(done);
    const [wish] = state.wishes;
    return wish === undefined ? [] : asked.map((node) => ({ node, after: 0, request: wish.withId(state.id++) }));
  }

  /** A server that has been removed returns with what it knew then, and a new one must learn everything. */
  const wishesAfter = ({ configuration }: Progress): Order[] => [
    ...orders,
    ...servers
      .filter((id) => !raft.isMember(configuration, id))
      .slice(0, 1)
      .map(addLearner),
  ];

  const command = raft.put(raft.LATECOMER, 1, 'late', 'late');
  return workload<Progress>({
    init: () => ({
      state: {
        demand: demandOf(orders),
        configuration: first,
        index: 0,
        lateIndex: null,
        leader: 's1',
        wishes: null,
        id: raft.INSISTS,
        steps: 0,
      },
      wake: [{ after: healAt + raft.DELAY, key: 'insist' }],
    }),
    onTime(state, key) {
      const asked = state.wishes === null ? [state.leader] : servers;
      // The handout promises that a change succeeds only when all servers are up.
      state.wishes ??= lost === undefined ? wishesAfter(state) : [];
      const commands = state.lateIndex === null ? asked.map((node) => ({ node, after: 0, request: command })) : [];
      return { state, requests: [...commands, ...wishFor(state, asked)], wake: [{ after: 3 * raft.INTERVAL, key }] };
    },
    onOutput(state, node, value) {
      if (value.type === 'reply' || value.type === 'changed') state.leader = node;
      if (value.type !== 'applied') return { state };
      state.lateIndex ??= raft.lateIndexOf(value);
      if (value.command.type !== 'configuration' || value.index <= state.index) return { state };
      state.configuration = raft.knownPart(value.command, servers);
      state.index = value.index;
      if (state.wishes === null || value.command.next !== null) return { state };
      return { state, requests: wishFor(state, ++state.steps > STEPS_MAX ? [] : [node]) };
    },
  });
}

export function calmCluster(cluster: Cluster, course: Course): PlannedWorld {
  const { happenings, healAt, lost } = course;
  const { machines, configuration, setup } = cluster;
  const servers = machines.split(' ');
  const up = servers.filter((id) => id !== lost);
  const timeouts = { electionTimeoutMin: TIMEOUT.min, electionTimeoutMax: TIMEOUT.max };
  // The other voters start late, so that s1 wins the first election. A crash at 0 ms could precede the first boot.
  const lateStarts = raft
    .without(configuration.voters, 's1')
    .map((id) => conditions.down(id).during(1, TIMEOUT.min - 5));
  const plan = {
    nodes: raft.machines(machines, configuration, { all: { ...timeouts, ...setup } }),
    network: { delay: raft.DELAY },
    requests: [{ at: START - raft.MOMENT, node: 's1', request: raft.put('ann', 1, 'a') }],
    healAt,
    up,
    until: healAt + raft.RECOVERY * TIMEOUT.max,
    endsWhen: endsWhen<Progress>({
      holds: (statuses, state) =>
        isOver(state, (id) => (id === lost ? Infinity : (statuses[up.indexOf(id)]?.commitIndex ?? 0))),
      for: 0,
    }),
  };
  return {
    plan: disturbed(plan, ...lateStarts, ...happenings),
    workload: insisting(servers, configuration, course),
  };
}
