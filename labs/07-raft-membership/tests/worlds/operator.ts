/**
 * The operator in a storm, which runs alongside lab 06's clients. It sends requests to servers that recently acted as
 * leader, and to a few others.
 */
import { type Draw, type NodeId, typed, type Workload, type WorkloadReaction } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';
import { INSISTS } from '../rules/recovery.ts';
import { without } from '../rules/requests.ts';
import type { Demand, Kind } from './domain.ts';

const { workload } = typed<MembershipTypes>();

/**
 * How many times the operator follows a finished change with its next request at once. After that, it only retries
 * periodically. A few changes reach any goal, but a program whose changes lead nowhere would be asked without end.
 */
const CHANGES_MAX = 50;

interface Setting {
  /** What it asks for until the network heals. */
  readonly kinds: readonly Kind[];
  readonly servers: readonly NodeId[];
  readonly configuration: raft.Configuration;
  /** The minimum election timeout and the time at which the network heals, in ms. */
  readonly timeout: number;
  readonly healAt: number;
}

/** This state is mutated in place, so it cannot be used in model checks. */
export interface Operated {
  readonly demand: Demand;
  clients: raft.Clients;
  /** The latest configuration that any server has applied, and its index. */
  configuration: raft.Configuration;
  index: number;
  /** The last index that each server has applied. */
  readonly applied: { [node: NodeId]: number };
  /** Whether each server's last answer showed it to be the leader. */
  readonly leads: { [node: NodeId]: boolean };
  rounds: number;
  /** The changes that have finished since healing. */
  changes: number;
  id: number;
  /** The goal after healing: the server that should become a voter, and the one that should leave the cluster. */
  wish: { readonly joins: NodeId; readonly leaves: NodeId | null } | null;
}

type Unnumbered<R> = R extends unknown ? Omit<R, 'id'> : never;
type Request = Unnumbered<raft.OperatorRequest>;

/** The next request towards the goal, or undefined if the goal has been reached. */
function nextFor({ wish, configuration }: Operated, isJoint: boolean): Request | undefined {
  if (wish === null) return undefined;
  const { joins, leaves } = wish;
  const voters = configuration.next ?? configuration.voters;
  if (!voters.includes(joins)) {
    if (!configuration.learners.includes(joins)) return { type: 'addLearner', server: joins };
    if (!isJoint) return { type: 'promote', server: joins };
    return { type: 'reconfigure', voters: [...voters.filter((id) => id !== leaves), joins] };
  }
  return leaves !== null && raft.isMember(configuration, leaves) ? { type: 'remove', server: leaves } : undefined;
}

/**
 * Whether the goal has been reached, and every member has applied that configuration and a command sent after healing.
 */
export function isContent(state: Operated): boolean {
  const { wish, configuration, index, applied, clients } = state;
  if (wish === null || clients.lateIndex === null || configuration.next !== null || nextFor(state, false)) return false;
  const last = Math.max(index, clients.lateIndex);
  return [...configuration.voters, ...configuration.learners].every((id) => (applied[id] ?? 0) >= last);
}

/** An incorrect program may name any server. */
export function knownPart({ voters, next, learners }: raft.Configuration, servers: readonly NodeId[]) {
  const known = (ids: readonly NodeId[]) => ids.filter((id) => servers.includes(id));
  return { voters: known(voters), next: next && known(next), learners: known(learners) };
}

/** A request for `node`, which is usually valid in this configuration. Its draws are keyed by `id`. */
export function anyRequest(
  draw: Draw,
  { kinds, servers, configuration: { voters, learners } }: Pick<Setting, 'kinds' | 'servers' | 'configuration'>,
  node: NodeId,
  id: number,
): Request {
  const spares = without(servers, ...voters, ...learners);
  const members = [...voters, ...learners];
  const fitting = {
    addLearner: spares,
    promote: learners,
    remove: [...members, node],
    removeOther: voters.length > 2 ? members : learners,
    transfer: voters,
    reconfigure: members,
  };
  const isWild = draw.chance('wild', id) < 0.1;
  const possible = kinds.filter((kind) => fitting[kind].length > 0);
  const kind = draw.pick(isWild || possible.length === 0 ? kinds : possible, 'kind', id);
  const among = isWild || fitting[kind].length === 0 ? servers : fitting[kind];
  if (kind === 'reconfigure') return { type: kind, voters: among.filter((it) => draw.chance('stays', id, it) < 0.65) };
  const server = draw.pick(among, 'server', id);
  if (kind !== 'removeOther') return { type: kind, server };
  return { type: server === node ? 'promote' : 'remove', server };
}

export function withOperator(
  draw: Draw,
  clients: Workload<raft.Clients>,
  { kinds, servers, configuration, timeout, healAt }: Setting,
): Workload<Operated> {
  type Reaction = WorkloadReaction<Operated>;
  const pace = draw.pick([0.3, 0.6, 1], 'operator') * timeout;

  function askAround(state: Operated, after: number): Reaction {
    const chanceOf = (node: NodeId) => (state.leads[node] ? 1 : raft.isVoter(state.configuration, node) ? 0.4 : 0.1);
    const asked = servers.filter((node) => draw.chance('asks', state.rounds, node) < chanceOf(node));
    const times = draw.chance('twice', state.rounds) < 0.3 ? [0, after / 10] : [0];
    const requests = times.flatMap((after) =>
      asked.map((node) => {
        const request = anyRequest(draw, { kinds, servers, configuration: state.configuration }, node, state.id);
        return { node, after, request: { ...request, id: state.id++ }, optional: true };
      }),
    );
    return { state, requests, wake: [{ after, key: 'operator' }] };
  }

  function insist(state: Operated): Reaction {
    const request = nextFor(state, kinds.includes('reconfigure'));
    if (request === undefined) return { state };
    const asked = servers.map((node) => ({ node, after: timeout / 20, request: { ...request, id: state.id++ } }));
    return { state, requests: asked };
  }

  function wishOf({ configuration: { voters } }: Operated): Operated['wish'] {
    const joins = draw.pick(voters.length < servers.length ? without(servers, ...voters) : servers, 'joins');
    return { joins, leaves: kinds.includes('remove') ? draw.pick(without(servers, joins), 'leaves') : null };
  }

  const fromClients = (state: Operated, reaction: WorkloadReaction<raft.Clients> | undefined): Reaction => ({
    ...reaction,
    state,
  });

  return workload<Operated>({
    init() {
      const reaction = clients.init();
      const state = {
        demand: { kinds, reads: true, isSteady: false, firstId: 1, burst: 1, changes: 1 },
        clients: reaction.state,
        configuration,
        index: 0,
        applied: {},
        leads: {},
        rounds: 0,
        changes: 0,
        id: 1,
        wish: null,
      };
      const wake = [
        { after: timeout, key: 'operator' },
        { after: healAt, key: 'wish' },
      ];
      return { ...reaction, state, wake: [...(reaction.wake ?? []), ...wake] };
    },
    onTime(state, key) {
      if (key === 'operator')
        return state.wish === null
          ? askAround(state, draw.between(0.2, 1.8, 'round', ++state.rounds) * pace)
          : { state };
      if (key !== 'wish') return fromClients(state, clients.onTime?.(state.clients, key));
      state.wish ??= wishOf(state);
      state.id = Math.max(state.id, INSISTS);
      return { ...insist(state), wake: [{ after: 2 * timeout, key }] };
    },
    onOutput(state, node, value) {
      if (value.type === 'applied') state.applied[node] = value.index;
      else state.leads[node] = (value.type === 'refused' ? value.reason : value.type) !== 'notLeader';
      if ('id' in value) return { state };
      if (value.type !== 'applied' || value.command.type !== 'configuration')
        return fromClients(state, clients.onOutput?.(state.clients, node, value));
      if (value.index <= state.index) return { state };
      state.configuration = knownPart(value.command, servers);
      state.index = value.index;
      if (state.wish === null || value.command.next !== null) return { state };
      return ++state.changes > CHANGES_MAX ? { state } : insist(state);
    },
    onLeftOut: (state, asked) =>
      'id' in asked.request ? { state } : fromClients(state, clients.onLeftOut?.(state.clients, asked)),
  });
}
