/** What the specification promises about the worlds. Its table is generated from this, and the storms draw from it. */
import { type Features, typed, type WorldPlan } from '#course';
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

const LIMITS = {
  A: ['timeout', 'blockSize'],
  B: ['timeout', 'lease', 'drift', 'replicas'],
  C: ['lease', 'drift', 'memtableSize', 'tablesMax'],
} as const;

type Limit = (typeof LIMITS)[keyof typeof LIMITS][number];

/** The two ends of the option's range. */
function endsOfLimit(name: Limit): Features<Types> {
  const { from, to, seen } = promises[name];
  return {
    [`least ${name}`]: { seen: (plan, world) => seen(plan, world).includes(from), excludes: [`most ${name}`] },
    [`most ${name}`]: { seen: (plan, world) => seen(plan, world).includes(to) },
  };
}

/** How long each pause, partition, crash or stall lasts, in ms. */
function silencesOf({ faults = [], network: { filters = [] } }: WorldPlan<Types>): number[] {
  const ofFaults = faults.map((it) => ('for' in it ? it.for : 'restartAfter' in it ? (it.restartAfter ?? 0) : 0));
  return [
    ...ofFaults,
    ...filters.map(({ window, then }) => (then.kind === 'hold' ? then.until - (window?.[0] ?? 0) : 0)),
  ];
}

export const features: Features<Types> = {
  ...Object.assign({}, ...Object.values(LIMITS).flat().map(endsOfLimit)),
  backups: { seen: ({ nodes }) => nodes.some(({ options }) => options?.backups) },
  'steady slowness': {
    seen: ({ network: { filters = [] } }) =>
      filters.some((it) => it.then.kind === 'deliver' && it.chance === undefined),
  },
  // It is longer than the lease, or in part A than the timeout.
  'long silence': {
    seen(plan) {
      const patience = Math.max(...plan.nodes.map(({ options }) => options?.lease ?? options?.timeout ?? 0));
      return silencesOf(plan).some((it) => it > patience);
    },
  },
};

/** For a storm that draws each of the part's limits from its whole range. Part D has those of part C. */
export const limitsOf = (part: keyof typeof LIMITS): string[] =>
  LIMITS[part].flatMap((name) => Object.keys(endsOfLimit(name)));
