/** What the specification promises about the worlds. Its table is generated from this, and the storms draw from it. */
import { type Features, type MessageFilter, typed, type WorldPlan } from '#course';
import type { StoreOptions } from '../../messages.ts';
import type { StoreTypes } from '../protocol.ts';

function range(what: string, from: number, to: number, of: (options: StoreOptions) => number, unit = '') {
  const seen = ({ nodes }: WorldPlan<StoreTypes>) => nodes.flatMap(({ options }) => (options ? of(options) : []));
  return { what, from, to, unit, seen };
}

const ranges = {
  period: range('`period`', 100, 200, ({ period }) => period, 'ms'),
  groups: range('groups', 2, 4, ({ groups }) => groups.length),
  shards: range('shards', 2, 4, ({ owners }) => Object.keys(owners).length),
};

export const promises = typed<StoreTypes>().domain(ranges);

type Plan = WorldPlan<StoreTypes>;

/** Part E has too few runs to cross its features. Its groups run the same code as those of part D. */
const feature = (seen: (plan: Plan, options: StoreOptions) => boolean, ...excludes: string[]) => ({
  excludes,
  seen(plan: Plan) {
    const options = plan.nodes.find(({ role }) => role === 'group')?.options;
    return options !== undefined && seen(plan, options);
  },
});

const atEnd = (name: keyof typeof ranges, end: 'from' | 'to', ...excludes: string[]) =>
  feature((plan) => ranges[name].seen(plan).includes(ranges[name][end]), ...excludes);

const someFilter = (holds: (filter: MessageFilter, period: number) => boolean) =>
  feature(({ network: { filters = [] } }, { period }) => filters.some((filter) => holds(filter, period)));

/** In periods. A client may give up after this long. */
const LONG_OUTAGE = 20;

export const features: Features<StoreTypes> = {
  moves: feature(({ nodes }) => nodes.some(({ id }) => id.startsWith('o'))),
  'a client that dies': feature(({ faults = [] }) =>
    faults.some((it) => it.kind === 'crash' && it.node.startsWith('c')),
  ),
  'repeated messages': someFilter(({ then }) => then.kind === 'duplicate'),
  'slow messages': someFilter(({ then }) => ['deliver', 'reorder', 'hold'].includes(then.kind)),
  'steady slowness': someFilter(
    ({ then, chance }, period) =>
      then.kind === 'deliver' && chance === undefined && typeof then.delay === 'number' && then.delay > period / 10,
  ),
  'a long outage': someFilter(
    ({ then, window: [from, to] = [0, 0], chance }, period) =>
      then.kind === 'drop' && chance === undefined && to - from >= LONG_OUTAGE * period,
  ),
  'the shortest period': atEnd('period', 'from', 'the longest period'),
  'the longest period': atEnd('period', 'to'),
  'the fewest groups': atEnd('groups', 'from', 'the most groups'),
  'the most groups': atEnd('groups', 'to'),
  'the fewest shards': atEnd('shards', 'from', 'the most shards'),
  'the most shards': atEnd('shards', 'to'),
};

/** For a storm: the names of all features but those that it `lacks`. Only the sweeps have steady slowness. */
export const featuresExcept = (lacks: { readonly [name: string]: boolean }): string[] =>
  Object.keys(features).filter((name) => !lacks[name] && name !== 'steady slowness');
