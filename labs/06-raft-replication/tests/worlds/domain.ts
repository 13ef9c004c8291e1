/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { type Features, type FirstRequests, typed, type WorldPlan } from '#course';
import { type ClientRequest, isJudged, promises as ofElections } from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';

const { domain } = typed<ReplicationTypes>();

type Plan = WorldPlan<ReplicationTypes>;
type World = FirstRequests<ReplicationTypes>;

const optionsIn = ({ nodes }: Plan, name: 'maxEntries' | 'compactAfter', judged = true): number[] =>
  nodes.flatMap(({ id, options }) => (isJudged(id) === judged ? (options?.[name] ?? []) : []));

const option = (name: 'maxEntries' | 'compactAfter', to: number) => ({
  what: `\`${name}\``,
  from: 1,
  to,
  seen: (plan: Plan) => optionsIn(plan, name),
});

/** Logs grow in this lab, so lab 05's bound on their length does not apply. */
const { entries: _, ...inherited } = ofElections;

/** The ranges that lab 07 builds on. */
export const ranges = {
  ...inherited,
  ...domain({ maxEntries: option('maxEntries', 64), compactAfter: option('compactAfter', 30) }),
};

/** How large things get. Each is just beyond the round numbers that a program might take for a limit. */
export const LARGE = { entries: 1100, backlog: 520, batch: 300, value: 5000, counter: 0x1_0000_0000 } as const;

/** Every counter starts below this value, and no run is long enough to double it. */
export const COUNTER_START_MAX = 2 ** 44;

/** Only some storms are this large, so smaller values are not reported. */
const largest = (what: string, size: number, seen: (plan: Plan, world: World) => readonly number[]) => ({
  what,
  from: size,
  to: size,
  seen: (plan: Plan, world: World) => seen(plan, world).filter((it) => it >= size),
});

const logsIn = ({ nodes }: Plan): number[] =>
  nodes.flatMap(({ storage }) => storage?.logs.map(([, , entries]) => entries.length) ?? []);

const backlogIn = (_: Plan, { workload }: World) => workload?.init().requests ?? [];

/** The requests that are known before the run. Clients that wait for replies decide on theirs as they go. */
const requestsIn = (plan: Plan, world: World): ClientRequest[] =>
  [...(plan.requests ?? []), ...backlogIn(plan, world)].flatMap(({ node, request }) => (isJudged(node) ? request : []));

const hasLargeSeq = (plan: Plan, world: World): boolean =>
  requestsIn(plan, world).some(({ seq }) => seq > LARGE.counter);

export const promises = {
  ...ranges,
  ...domain({
    entries: largest('the most entries, keys and clients to start with', LARGE.entries, logsIn),
    backlog: largest('the most requests during an outage', LARGE.backlog, (...world) => [backlogIn(...world).length]),
    batch: largest('`maxEntries` of a simulated leader', LARGE.batch, (plan) => optionsIn(plan, 'maxEntries', false)),
    value: largest('the most characters in the `value` of an operation', LARGE.value, (...world) =>
      requestsIn(...world).map((it) => (it.type === 'command' ? it.op.value.length : 0)),
    ),
    counter: largest('terms, indices, `seq` and `round` stay below 2^45, but may exceed', LARGE.counter, (...world) =>
      hasLargeSeq(...world) ? [LARGE.counter] : [],
    ),
  }),
};

export const features: Features<ReplicationTypes> = {
  snapshots: { seen: (plan) => optionsIn(plan, 'compactAfter').length > 0 },
  'small batches': { seen: (plan) => optionsIn(plan, 'maxEntries').some((it) => it < ranges.maxEntries.to) },
  'stored logs': { seen: (plan) => logsIn(plan).length > 0 },
  reads: { seen: (...world) => requestsIn(...world).some(({ type }) => type === 'read') },
  'large counters': { seen: hasLargeSeq },
};
