/** What the specification promises about the worlds. Its table is generated from this, and the storms draw from it. */
import { typed, type WorldPlan } from '#course';
import type { StoreOptions } from '../../messages.ts';
import type { StoreTypes } from '../protocol.ts';

function range(what: string, from: number, to: number, of: (options: StoreOptions) => number, unit = '') {
  const seen = ({ nodes }: WorldPlan<StoreTypes>) => nodes.flatMap(({ options }) => (options ? of(options) : []));
  return { what, from, to, unit, seen };
}

export const promises = typed<StoreTypes>().domain({
  period: range('`period`', 100, 200, ({ period }) => period, 'ms'),
  groups: range('groups', 2, 4, ({ groups }) => groups.length),
  shards: range('shards', 2, 4, ({ owners }) => Object.keys(owners).length),
});
