/** The operator of a storm, beside the clients of lab 06. It asks who has lately acted as leader, and some others. */
import { type Draw, type Environment, type EnvironmentStep, type NodeId, typed } from '#course';
import * as raft from '#lab/06-raft-replication';
import { INSISTS } from './recovery.ts';
import { type MembershipTypes, without } from './requests.ts';

const { environment } = typed<MembershipTypes>();

/** `removeOther`: a removal of any server but the one that is asked. */
export type Kind = raft.OperatorRequest['type'] | 'removeOther';

interface Setting {
  /** What it asks for until the network heals. */
  readonly kinds: readonly Kind[];
  readonly servers: readonly NodeId[];
  readonly configuration: raft.Configuration;
  /** The shortest election timeout, and when the network heals; ms. */
  readonly timeout: number;
  readonly healAt: number;
}

/** It changes in place, so it is not for explorations. */
export interface Operated {
  clients: raft.Clients;
  /** The latest one that any server has applied, and its index. */
  configuration: raft.Configuration;
  index: number;
  /** The last index that each server has applied. */
  readonly applied: { [node: NodeId]: number };
  /** Whether its last answer was that of a leader. */
  readonly leads: { [node: NodeId]: boolean };
  rounds: number;
  id: number;
  /** After healing: the server that is to be a voter, and the one that is to be no member. */
  wish: { readonly joins: NodeId; readonly leaves: NodeId | null } | null;
}

type Unnumbered<R> = R extends unknown ? Omit<R, 'id'> : never;
type Request = Unnumbered<raft.OperatorRequest>;

/** Undefined: the wish is fulfilled. */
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

/** Whether the wish is fulfilled, and all members have applied this and a command sent after healing. */
export function isContent(state: Operated): boolean {
  const { wish, configuration, index, applied, clients } = state;
  if (wish === null || clients.lateIndex === null || configuration.next !== null || nextFor(state, false)) return false;
  const last = Math.max(index, clients.lateIndex);
  return [...configuration.voters, ...configuration.learners].every((id) => (applied[id] ?? 0) >= last);
}

export function withOperator(
  draw: Draw,
  clients: Environment<raft.Clients>,
  { kinds, servers, configuration, timeout, healAt }: Setting,
): Environment<Operated> {
  type Step = EnvironmentStep<Operated>;
  const pace = draw.pick([0.3, 0.6, 1], 'operator') * timeout;

  /** Mostly one that is valid, as far as the operator knows. */
  function anyRequest({ configuration: { voters, learners }, id }: Operated, node: NodeId): Request {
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
    if (kind === 'reconfigure')
      return { type: kind, voters: among.filter((it) => draw.chance('stays', id, it) < 0.65) };
    const server = draw.pick(among, 'server', id);
    if (kind !== 'removeOther') return { type: kind, server };
    return { type: server === node ? 'promote' : 'remove', server };
  }

  function askAround(state: Operated, after: number): Step {
    const chanceOf = (node: NodeId) => (state.leads[node] ? 1 : raft.isVoter(state.configuration, node) ? 0.4 : 0.1);
    const asked = servers.filter((node) => draw.chance('asks', state.rounds, node) < chanceOf(node));
    const times = draw.chance('twice', state.rounds) < 0.3 ? [0, after / 10] : [0];
    const requests = times.flatMap((after) =>
      asked.map((node) => ({ node, after, request: { ...anyRequest(state, node), id: state.id++ }, optional: true })),
    );
    return { state, requests, wake: [{ after, key: 'operator' }] };
  }

  function insist(state: Operated): Step {
    const request = nextFor(state, kinds.includes('reconfigure'));
    if (request === undefined) return { state };
    const asked = servers.map((node) => ({ node, after: timeout / 20, request: { ...request, id: state.id++ } }));
    return { state, requests: asked };
  }

  function wishOf({ configuration: { voters } }: Operated): Operated['wish'] {
    const joins = draw.pick(voters.length < servers.length ? without(servers, ...voters) : servers, 'joins');
    return { joins, leaves: kinds.includes('remove') ? draw.pick(without(servers, joins), 'leaves') : null };
  }

  const beside = (state: Operated, step: EnvironmentStep<raft.Clients> | undefined): Step => ({ ...step, state });

  return environment<Operated>({
    init() {
      const step = clients.init();
      const state = {
        clients: step.state,
        configuration,
        index: 0,
        applied: {},
        leads: {},
        rounds: 0,
        id: 1,
        wish: null,
      };
      const wake = [
        { after: timeout, key: 'operator' },
        { after: healAt, key: 'wish' },
      ];
      return { ...step, state, wake: [...(step.wake ?? []), ...wake] };
    },
    onTime(state, key) {
      if (key === 'operator')
        return state.wish === null
          ? askAround(state, draw.between(0.2, 1.8, 'round', ++state.rounds) * pace)
          : { state };
      if (key !== 'wish') return beside(state, clients.onTime?.(state.clients, key));
      state.wish ??= wishOf(state);
      state.id = Math.max(state.id, INSISTS);
      return { ...insist(state), wake: [{ after: 2 * timeout, key }] };
    },
    onOutput(state, node, value) {
      if (value.type === 'applied') state.applied[node] = value.index;
      else state.leads[node] = (value.type === 'refused' ? value.reason : value.type) !== 'notLeader';
      if ('id' in value) return { state };
      if (value.type !== 'applied' || value.command.type !== 'configuration')
        return beside(state, clients.onOutput?.(state.clients, node, value));
      if (value.index <= state.index) return { state };
      // A wrong program may name any server.
      const known = (ids: readonly NodeId[]) => ids.filter((id) => servers.includes(id));
      const { voters, next, learners } = value.command;
      state.configuration = { voters: known(voters), next: next && known(next), learners: known(learners) };
      state.index = value.index;
      return next === null ? insist(state) : { state };
    },
    onLeftOut: (state, asked) =>
      'id' in asked.request ? { state } : beside(state, clients.onLeftOut?.(state.clients, asked)),
  });
}
