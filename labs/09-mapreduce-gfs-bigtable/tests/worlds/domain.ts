/** What the specification promises about the worlds. Its table is generated from this, and the storms draw from it. */
import { typed, type WorldPlan } from '#course';
import type { GfsOptions, JobOptions, TabletOptions } from '../../messages.ts';
import type { JobTypes } from '../protocol.ts';

type Options = Partial<JobOptions & GfsOptions & TabletOptions>;
type Types = Omit<JobTypes, 'options'> & { readonly options: Options };

function range(what: string, from: number, to: number, of: (it: Options) => number | undefined, unit = '') {
  const seen = ({ nodes }: WorldPlan<Types>) =>
    nodes.flatMap(({ options = {} }) => (options.period === undefined ? [] : (of(options) ?? [])));
  return { what, from, to, unit, seen };
}

const periods = (name: 'timeout' | 'lease', from: number, to: number) =>
  range(`\`${name}\``, from, to, (it) => it[name] && it[name] / (it.period ?? 1), 'periods');

export const promises = typed<Types>().domain({
  period: range('`period`', 10, 500, (it) => it.period, 'ms'),
  timeout: periods('timeout', 3, 5),
  lease: periods('lease', 6, 12),
  drift: range('`drift`', 0, 0.25, (it) => it.drift),
  clockOffset: {
    what: '`now()` at the start of a run',
    from: 0,
    to: 1_000_000,
    unit: 'ms',
    seen: ({ nodes }) => nodes.map(({ clock }) => clock?.offset ?? 0),
  },
  workers: range('workers', 1, 8, (it) => it.workers?.length),
  maps: range('`maps`', 1, 24, (it) => it.maps),
  reduces: range('`reduces`', 1, 12, (it) => it.reduces),
  blockSize: range('`blockSize`', 1, 5, (it) => it.blockSize, 'records'),
  chunkservers: range('chunkservers', 3, 5, (it) => it.chunkservers?.length),
  replicas: range('replicas', 2, 3, (it) => it.replicas?.length),
  servers: range('tablet servers', 2, 4, (it) => it.servers?.length),
  memtableSize: range('`memtableSize`', 2, 6, (it) => it.memtableSize, 'entries'),
  tablesMax: range('`tablesMax`', 2, 4, (it) => it.tablesMax),
});
