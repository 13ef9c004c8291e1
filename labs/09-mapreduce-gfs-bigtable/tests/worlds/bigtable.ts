/** The worlds of parts C and D. */
import {
  type Draw,
  type DrawSequence,
  drawFaults,
  type Fault,
  type Json,
  type MessageFilter,
  type NodeId,
  type NodePlan,
  numbered,
  type PlannedWorld,
  times,
  within,
} from '#course';
import type { TabletOptions } from '../../messages.ts';
import { partC, partD } from '../protocol.ts';
import { deletionsKept, rowsLinearizable, splitLinearizable, writesLogged } from '../rules/bigtable.ts';
import { replayBounded, splitCompletes, tabletAvailable } from '../rules/recovery.ts';
import { limitsOf, promises } from './domain.ts';
import { clockOf, healthy, isOfType, PERIOD, slow, someOf, stall } from './faults.ts';
import { clientsOf, endsWith, get, type Load, type Operation, put, remove } from './tablet-clients.ts';

export const tabletOptions = (servers: number, more: Partial<TabletOptions> = {}): TabletOptions => ({
  servers: numbered('t', servers),
  chubby: 'chubby',
  fileSystem: 'gfs',
  period: PERIOD,
  lease: 6 * PERIOD,
  drift: 0.1,
  memtableSize: 2,
  tablesMax: 2,
  ...more,
});

export const tabletNodes = (options: TabletOptions): NodePlan[] => [
  ...options.servers.map((id) => ({ id, role: 'server', options: { ...options } })),
  { id: 'gfs', role: 'fileSystem' },
  { id: 'chubby', role: 'chubby', options: { lease: options.lease } },
];

/** How long the operations of the last round may take after the faults have stopped, in ms. */
export const timeToServe = ({ lease, period }: TabletOptions, last: readonly Operation[]): number =>
  6 * lease + 20 * last.length * period;

/** A healthy world in which the operations in `last` run one after another. */
export function calmTablet(options: TabletOptions, last: readonly Operation[], more: Partial<Load> = {}): PlannedWorld {
  const load = { timed: [], last, lastAt: 5 * PERIOD, ...more };
  return {
    plan: {
      nodes: tabletNodes(options),
      network: { delay: healthy(PERIOD), fifo: true },
      until: load.lastAt + (40 + 10 * last.length) * PERIOD,
      endsWhen: endsWith(load, 5 * PERIOD),
    },
    workload: clientsOf(undefined, options, load),
  };
}

const ROWS = ['', '10', '9', '__proto__', 'a/b', 'b'];
const COLUMNS = ['x', '', 'constructor', 'a/b'];
/** What the shrinker tries in their place. The rows sort in the same order. */
const ordinaryRow = (row: string) => 'KLMNab'.charAt(ROWS.indexOf(row));
const ordinaryColumn = (column: string) => 'xyzw'.charAt(COLUMNS.indexOf(column));

type Focus = 'takeovers' | 'crashes' | 'splits';

type Timed = Load['timed'][number];

/** What all the ingredients of one world share. */
interface Setting extends TabletOptions {
  readonly draw: Draw;
  readonly sequence: DrawSequence;
  /** In increasing order, if the tablet splits. */
  readonly rows: readonly string[];
  readonly columns: readonly string[];
  readonly healAt: number;
}

/** Operations come in bursts, so that some are in flight during each compaction. */
function randomLoad({ draw, sequence, rows, columns, healAt, period, servers }: Setting): Timed[] {
  const { pick } = sequence;
  const getShare = 0.3;
  const deleteShare = pick([0.1, 0.2]);
  const compactShare = pick([0, 0.03, 0.1]);
  const burstSize = pick([1, 3, 9]);
  return times(pick([30, 60]), (i) => {
    const at = draw.between(0, healAt, 'burst', Math.floor(i / burstSize)) + draw.between(0, 0.4 * period, 'at', i);
    const row = draw.pick(rows, 'row', i);
    const kind = draw.chance('kind', i);
    if (kind > 1 - compactShare) return { at, operation: { type: 'compact' }, node: draw.pick(servers, 'compacts', i) };
    if (kind < deleteShare) return { at, operation: remove(row) };
    if (kind < deleteShare + getShare) return { at, operation: get(row) };
    return { at, operation: put(row, draw.pick(columns, 'column', i)) };
  });
}

/** A row that no server has seen before the nth takeover. */
const freshRow = (nth: number) => `new${nth}`;

/**
 * Nobody knows in advance who holds the lock, so all servers but the successor are cut off from Chubby. The predecessor
 * is given writes as late as possible, and the successor as early as possible.
 */
function takeover(setting: Setting, nth: number, at: number, node: NodeId, load: readonly Timed[]) {
  const { draw, rows, columns, period, lease, servers } = setting;
  const { pick, oneIn } = setting.sequence;
  const others = servers.filter((it) => it !== node);
  const length = lease + period * draw.between(2.5, 8, 'stall for', nth);
  const written = pick([rows, [freshRow(nth)]]);
  // A predecessor that nobody writes to does not run into the fence, and so keeps its stale memory for longer.
  const isQuiet = oneIn(2);
  const timed = [
    ...load.filter((it) => !isQuiet || it.at < at || it.at > at + length),
    ...[0.1, 0.3].map((delay) => ({ at: at + delay * period, operation: put(pick(rows), pick(columns)) })),
    ...[0.2, 0.7, 1.2, 1.7, 2.3, 3, 4, 5.5].map((delay, i) => ({
      at: at + lease + delay * period,
      operation: put(pick(written), `c${i}`),
      node,
    })),
  ];
  const fromChubby = { from: 'chubby', to: others };
  const toFiles = { from: others, to: 'gfs' };
  const duringTakeover = lease + period * draw.between(0, 1.5, 'writes arrive', nth);
  const more = pick<MessageFilter[]>([
    [],
    // The last extension arrives late.
    [stall(fromChubby, at - 1.5 * period, pick([0.7 * lease, lease + period]))],
    [stall(fromChubby, at - 1.5 * period, pick([0.7 * lease, lease + period]))],
    // A write is stored, but its server hears that it has lost the lock before the reply arrives.
    [stall({ from: 'gfs', to: others }, at, length + period)],
    // The log's last records arrive during the takeover, or after it.
    [stall(toFiles, at, duringTakeover)],
    [stall(toFiles, at, duringTakeover), slow('fence', 2 * period)],
    [stall(toFiles, at - lease * draw.between(0, 0.5, 'earlier', nth), length)],
  ]);
  return { timed, filters: [stall({ from: others, to: 'chubby' }, at, length), ...more] };
}

/** Every server restarts while replies are on their way to it. */
function rebootOfAll({ sequence, servers, period }: Setting, at: number) {
  const { pick } = sequence;
  return {
    faults: servers.map((node): Fault => ({ kind: 'crash', node, at, restartAfter: period / 10 })),
    filters: ['chubby', 'gfs'].map((from) => {
      const before = period * (from === 'chubby' ? 1.5 : pick([0.1, 0.9]));
      return stall({ from }, at - before, before + period * pick([0.2, 1]));
    }),
  };
}

/** Entries have a `row`, and manifests have a `redo`. */
export const appendsWith = (field: 'row' | 'redo') => (it: Json) =>
  isOfType('append')(it) && Object(it).records.some((record: object) => field in record);

/** Whoever has the tablet crashes after every write that it sends to the log, and is back at once. */
function crashLoop({ sequence, servers, period, rows, columns }: Setting, from: number, until: number) {
  const { pick } = sequence;
  const moments = times(20, (i) => from + 0.8 * i * period).filter((at) => at < until);
  const aim = { afterSend: appendsWith('row'), waitMs: 0.7 * period, restartAfter: period / 100 };
  return {
    faults: moments.flatMap((at) => servers.map((node): Fault => ({ kind: 'crash', node, at, ...aim }))),
    timed: moments.map((at) => ({ at: at + 0.4 * period, operation: put(pick(rows), pick(columns)) })),
  };
}

/** A split in the middle of a burst of writes to an upper row. It is asked for again later, in case it has failed. */
function splitLoad({ draw, sequence, rows, period, healAt }: Setting, split: Operation, at: number): Timed[] {
  const { pick, oneIn } = sequence;
  const upper = rows.at(-1) as string;
  const write = (i: number) => (i === 1 && oneIn(2) ? remove(upper) : put(upper, `s${i}`));
  return [
    ...[pick([-1, -0.1]), -0.04, 0.02, 0.06, 0.15, 0.3].map((delay, i) => ({
      at: at + delay * period,
      operation: write(i),
    })),
    // These compete with the entries that the new tablet has inherited.
    { at: at + 5 * period, operation: put(upper, 's0') },
    { at: at + 6 * period, operation: get(upper) },
    { at: at + 7 * period, operation: put(upper, 's2') },
    { at: at + 8 * period, operation: get(upper) },
    ...[0, 1.5, 3].map((delay) => ({ at: at + delay * period, operation: split })),
    ...times(5, (i) => ({ at: draw.between(at, healAt, 'split again', i), operation: split })),
  ];
}

/** The lesson calls the first lock `left`. */
const asksForSecondLock = (it: Json) => Object(it).type === 'acquire' && Object(it).lock !== 'left';

const crashPoints = [...['create', 'remove', 'read', 'acquire'].map(isOfType), appendsWith('redo'), appendsWith('row')];

/** The faults that are not timed to meet a split or a takeover. */
function randomFaults({ draw, sequence, servers, period, lease, healAt }: Setting, focus: Focus) {
  const { pick, oneIn, happens } = sequence;
  const scope = { nodes: servers, before: healAt };
  const { faults, filters } = drawFaults(
    draw,
    {
      timeUnit: lease,
      slowMessages: { probability: [0, 0.1], maxDelay: { oneOf: [0.03, 0.1, 0.5] } },
      pauses: { count: 2, duration: [0.5, 2], among: servers, shareOfRuns: 0.5 },
    },
    scope,
  );
  const crashesPerServer = { takeovers: happens(3 / 4) ? 0 : 1, crashes: pick([1, 2, 4]), splits: pick([0, 0, 1, 3]) };
  const aimedCrashes = {
    shareOfRuns: 1,
    count: crashesPerServer[focus] * servers.length,
    afterSend: crashPoints,
    wait: lease,
    duration: { oneOf: [period / 100, period / 20, period, focus === 'crashes' ? period / 5 : 2 * lease] },
  };
  faults.push(...drawFaults(draw, { aimedCrashes }, scope).faults);

  // The first filter that matches a message wins, so the more specific ones are put in front.
  const isOneTypeSlow = oneIn(2);
  if (isOneTypeSlow) {
    const type = pick(['fence', 'read', 'create', 'append', 'granted']);
    filters.unshift(slow(type, period * pick([1, 3])));
  }
  const isFileSystemStalled = oneIn(2);
  if (isFileSystemStalled) {
    const link = pick([{ to: 'gfs' }, { from: 'gfs' }]);
    filters.unshift(stall(link, draw.between(0, healAt, 'backlog'), lease * pick([0.3, 1])));
  }
  return { faults, filters };
}

function tabletWorld(draw: Draw, focus: Focus): PlannedWorld {
  const sequence = draw.sequence('tablet');
  const { pick, oneIn, integer } = sequence;
  const period = within(draw, promises.period, 'period');
  const serverCount = draw.reducible('servers', within(draw, promises.servers, 'servers'), [2, 3]);
  const options = tabletOptions(serverCount, {
    period,
    lease: period * within(draw, promises.lease, 'lease'),
    drift: within(draw, promises.drift, 'drift'),
    memtableSize: within(draw, promises.memtableSize, 'memtable'),
    tablesMax: within(draw, promises.tablesMax, 'tables'),
  });
  const { servers, lease, drift } = options;
  const isSplit = focus === 'splits';
  const healAt = (focus === 'crashes' ? 3 : 5) * lease;
  const drawnRows = someOf(draw, ROWS, isSplit ? pick([3, 4]) : pick([1, 2, 4]), 'rows').sort();
  const rows = drawnRows.map((it) => draw.unusual('row', it, ordinaryRow(it)));
  if (isSplit) rows.sort(); // the shrinker may have replaced only some
  const drawnColumns = someOf(draw, COLUMNS, pick([1, 2, 4]), 'columns');
  const columns = drawnColumns.map((it) => draw.unusual('column', it, ordinaryColumn(it)));
  const setting = { ...options, draw, sequence, rows, columns, healAt };
  const { faults, filters } = randomFaults(setting, focus);

  const splitsAt = healAt * pick([0.15, 0.3, 0.6]);
  const hasReboot = focus !== 'takeovers' && oneIn(2);
  if (hasReboot) {
    const delay = draw.between(1.5, 3.5, 'reboot') + pick([0, 0, isSplit ? 4 : 0]);
    const all = rebootOfAll(setting, splitsAt + period * delay);
    faults.push(...all.faults);
    filters.unshift(...all.filters);
  } else if (isSplit) {
    const aim = { at: splitsAt, afterSend: asksForSecondLock, waitMs: healAt, restartAfter: period / 100 };
    faults.push(...servers.map((node): Fault => ({ kind: 'crash', node, ...aim })));
  }

  let timed = randomLoad(setting);
  const hasCrashLoop = focus === 'crashes' && oneIn(3);
  if (hasCrashLoop) {
    const loop = crashLoop(setting, 2 * period, healAt);
    faults.push(...loop.faults);
    timed.push(...loop.timed);
  }
  const successors = someOf(draw, servers, focus === 'takeovers' ? 2 : integer(0, 1), 'successors');
  for (const [i, node] of successors.entries()) {
    const start = focus === 'takeovers' ? 0.5 + 2 * i + draw.between(0, 0.5, 'stall', i) : pick([0.5, 1, 1.5]);
    const next = takeover(setting, i, start * lease, node, timed);
    timed = next.timed;
    filters.unshift(...next.filters);
  }

  // After the healing, every row is read to find lost writes, and the usual rows must accept writes again.
  const last = [
    ...[...rows, ...successors.map((_, i) => freshRow(i))].map(get),
    ...rows.flatMap((row) => [put(row, 'last'), get(row)]),
  ];
  if (isSplit) {
    const split: Operation = { type: 'split', row: rows[pick([1, rows.length - 1])] as string };
    timed.push(...splitLoad(setting, split, splitsAt));
    last.unshift(split);
  }

  const load = { timed, last, lastAt: healAt };
  const serversNeeded = isSplit ? 2 : 1;
  const survivorCount = Math.max(serversNeeded, pick([1, servers.length - 1, servers.length]));
  const survivors = someOf(draw, servers, survivorCount, 'up');
  const clocked = (it: NodePlan) => (it.role === 'server' ? { ...it, clock: clockOf(sequence, drift, 'holder') } : it);
  return {
    plan: {
      nodes: tabletNodes(options).map(clocked),
      network: { delay: healthy(period), fifo: true, filters },
      faults,
      healAt,
      up: ['gfs', 'chubby', ...survivors],
      until: healAt + timeToServe(options, last),
      endsWhen: endsWith(load, 0),
    },
    workload: clientsOf(draw, options, load),
  };
}

export const tabletSafety = [writesLogged, deletionsKept, rowsLinearizable];

const titles = {
  takeovers: 'servers are cut off or paused, lose the lock, and come back',
  crashes: 'servers crash in the middle of writes, compactions and recoveries',
  splits: 'the tablet splits under load, crashes and takeovers',
};

export const tabletStorm = ({ id, focus, seeds }: { id: string; focus: Focus; seeds: number }) =>
  (focus === 'splits' ? partD : partC).storm({
    id,
    title: titles[focus],
    seeds,
    features: [...limitsOf('C'), 'long silence'],
    properties:
      focus === 'splits' ? [splitLinearizable, splitCompletes] : [...tabletSafety, replayBounded, tabletAvailable],
    world: (draw) => tabletWorld(draw, focus),
  });
