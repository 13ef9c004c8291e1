/** What the specification promises about the worlds. Its table is generated from this, and the storms draw from it. */
import { type Fault, type Features, type MessageFilter, typed, type WorldPlan } from '#course';
import type { RedisTypes } from '../protocol.ts';

type Options = RedisTypes['options'];

function range(what: string, from: number, to: number, of: (it: Options) => number | undefined, unit = '') {
  const seen = ({ nodes }: WorldPlan<RedisTypes>) => nodes.flatMap(({ options = {} }) => of(options) ?? []);
  return { what, from, to, unit, seen };
}

const periods = (name: 'maxLag' | 'downAfter' | 'failoverTimeout' | 'nodeTimeout', from: number, to: number) =>
  range(`\`${name}\``, from, to, (it) => it[name] && it[name] / (it.period ?? 1), 'periods');

export const promises = typed<RedisTypes>().domain({
  period: range('`period`', 20, 1000, (it) => it.period, 'ms'),
  maxLag: periods('maxLag', 2, 5),
  sentinels: range('sentinels', 1, 5, (it) => it.sentinels?.length),
  downAfter: periods('downAfter', 2, 5),
  failoverTimeout: periods('failoverTimeout', 5, 8),
  shards: range('shards', 3, 5, (it) => it.shards?.length),
  nodeTimeout: periods('nodeTimeout', 2, 4),
});

type Plan = WorldPlan<RedisTypes>;

const withOptions = (holds: (it: Options) => boolean): Features<RedisTypes>[string] => ({
  seen: ({ nodes }) => nodes.some(({ options = {} }) => holds(options)),
});

/** The timeout that matters most in the world's part is at this end of its range. */
function timeoutIsAt(end: 'from' | 'to', plan: Plan): boolean {
  const timeout = [promises.nodeTimeout, promises.downAfter, promises.maxLag].find(
    (it) => it.seen(plan, {}).length > 0,
  );
  return timeout?.seen(plan, {}).includes(timeout[end]) ?? false;
}

const periodOf = ({ nodes }: Plan): number => nodes[0]?.options?.period ?? 0;

const slowsDown = ({ then }: MessageFilter, plan: Plan) =>
  then.kind === 'deliver' && typeof then.delay === 'number' && then.delay > periodOf(plan) / 20;

/** How long a node is down, paused or cut off. */
function lengthOf(fault: Fault): number {
  if (fault.kind === 'crash') return fault.restartAfter ?? Infinity;
  return 'for' in fault ? fault.for : 0;
}

/** The storms draw these like any other option or fault, and not as a mixture, so they do not list them. */
export const features: Features<RedisTypes> = {
  'a backlog of 1': withOptions((it) => it.backlog === 1),
  minReplicas: withOptions((it) => (it.minReplicas ?? 0) > 0),
  'a quorum of 1': withOptions((it) => it.quorum === 1),
  'a unanimous quorum': {
    ...withOptions(({ quorum = 0, sentinels }) => quorum > 1 && quorum === sentinels?.length),
    excludes: ['a quorum of 1'],
  },
  'the shortest timeout': { seen: (plan) => timeoutIsAt('from', plan) },
  'the longest timeout': { seen: (plan) => timeoutIsAt('to', plan), excludes: ['the shortest timeout'] },
  'a slow node': { seen: (plan) => (plan.network.filters ?? []).some((it) => slowsDown(it, plan)) },
  'a long outage': { seen: (plan) => (plan.faults ?? []).some((it) => lengthOf(it) >= 5 * periodOf(plan)) },
};
