/** What the specification promises about the worlds. Its table is generated from this, and the storms draw from it. */
import { typed, type WorldPlan } from '#course';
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
