/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { type Features, typed, type WorldPlan } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';

const { domain } = typed<MembershipTypes>();

type Plan = WorldPlan<MembershipTypes>;

/** `removeOther`: a removal of any server except the one that receives the request. */
export type Kind = raft.OperatorRequest['type'] | 'removeOther';

/** What the operator and the clients of a storm ask for. Its workload keeps this in its state, as `demand`. */
export interface Demand {
  readonly kinds: readonly Kind[];
  readonly reads: boolean;
  /** Whether commands arrive faster than followers reply, so that a leader's log is never wholly committed. */
  readonly isSteady: boolean;
  readonly firstId: number;
  /** The largest number of requests that the operator sends at once. */
  readonly burst: number;
  /** How many changes in a row it insists on once the network has healed. */
  readonly changes: number;
}

type World = { readonly workload?: { readonly init: () => object } };

const demandOf = ({ workload }: World): Demand | undefined =>
  (workload?.init() as { state: { demand: Demand } } | undefined)?.state.demand; // as in every workload of this lab

const demanded = (field: 'firstId' | 'burst' | 'changes') => (_: Plan, world: World) => {
  const demand = demandOf(world);
  return demand === undefined ? [] : [demand[field]];
};

const logsOf = ({ nodes }: Plan): raft.Entry[][] =>
  nodes.flatMap(({ id, storage }) => (raft.isJudged(id) ? [storage?.logs[0]?.[2].map(raft.entryOf) ?? []] : []));

const { servers, timeoutMin, timeoutMax, heartbeat, term, ids, maxEntries, compactAfter } = raft.ranges;

export const promises = domain({
  servers: { ...servers, what: 'machines', from: 2, to: 17 },
  voters: {
    what: 'voters at index 0',
    from: 1,
    to: 17,
    seen: ({ nodes }: Plan) => nodes.flatMap(({ options }) => options?.configuration.voters.length ?? []),
  },
  timeoutMin,
  timeoutMax,
  heartbeat,
  term,
  ids,
  maxEntries,
  compactAfter,
  entries: {
    what: 'entries in a log at the first boot',
    from: 0,
    to: 1100,
    seen: (plan: Plan) => logsOf(plan).map(({ length }) => length),
  },
  configurations: {
    what: 'configurations among them',
    from: 0,
    to: 130,
    seen: (plan: Plan) => logsOf(plan).map((log) => log.filter((it) => it.command.type === 'configuration').length),
  },
  firstId: { what: 'the `id` of the operator’s first request', from: 0, to: 2 ** 40, seen: demanded('firstId') },
  burst: { what: 'requests that the operator sends you at once', from: 1, to: 130, seen: demanded('burst') },
  changes: { what: 'changes in a row, in one term', from: 1, to: 270, seen: demanded('changes') },
});

const asksFor = (...kinds: Kind[]) => ({
  seen: (_: Plan, world: World) => demandOf(world)?.kinds.some((kind) => kinds.includes(kind)) ?? false,
});

export const features: Features<MembershipTypes> = {
  promotions: asksFor('promote'),
  removals: asksFor('removeOther', 'remove'),
  'self-removal': asksFor('remove'),
  transfers: asksFor('transfer'),
  'joint changes': asksFor('reconfigure'),
  snapshots: { seen: ({ nodes }) => nodes.some(({ options }) => typeof options?.compactAfter === 'number') },
  checkQuorum: { seen: ({ nodes }) => nodes.some(({ options }) => options?.checkQuorum) },
  reads: { seen: (_, world) => demandOf(world)?.reads ?? false },
  'steady load': { seen: (_, world) => demandOf(world)?.isSteady ?? false },
};
