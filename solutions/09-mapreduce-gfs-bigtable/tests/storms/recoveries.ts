/**
 * Storms of parts C and D in which servers take turns, so the test knows who has the tablet. Each turn may be cut short
 * at any call to the file system: that call and all later ones arrive only after the next turn's fence.
 */
import {
  type Draw,
  type DrawSequence,
  drawFaults,
  type Fault,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  times,
  unscored,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { TabletOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';

const { PERIOD, compact, get, put, remove, split } = lab;

export type Match = Pick<MessageFilter, 'from' | 'type' | 'nth' | 'where'>;

export interface Turn {
  /** Only these run. None of them ran in the turn before. */
  readonly servers: readonly NodeId[];
  /** Each server gets every operation. Those of one batch are in flight together. */
  readonly batches: readonly (readonly lab.Operation[])[];
  /** The first message that is held up, counting from the start of the turn or from this batch. */
  readonly cut?: { readonly match: Match; readonly batch?: number } | undefined;
  /** The servers end the turn with a pause instead of a crash, so they begin their next with stale memory. */
  readonly pauses?: boolean;
}

/** Time for a server to get a free lock and recover, in ms. A slower one refuses the first batches. */
const RECOVERY = 3.5 * PERIOD;
const BATCH = 0.4 * PERIOD;

/** What a server sends during a recovery, which may also write out the log that it has read. */
const RECOVERY_CALLS = [
  ...['fence', 'read', 'create', 'create', 'remove'].map(lab.isOfType),
  lab.appendsWith('redo'),
  lab.appendsWith('redo'),
];

/** Crashes during the recoveries that begin at these times. The server is back at once, so it keeps its turn. */
function crashesInRecoveries(draw: Draw, { servers }: TabletOptions, starts: readonly number[], healAt: number) {
  const secondFaults = {
    shareOfRuns: 1,
    count: 2 * starts.length,
    triggers: RECOVERY_CALLS,
    after: { oneOf: starts },
    nthMax: 2,
    kinds: ['crash'],
    victims: ['sender'],
    duration: PERIOD / 100,
  } as const;
  return drawFaults(draw, { secondFaults }, { nodes: servers, before: healAt }).faults;
}

/** With `draw`, servers also crash during their recoveries. */
export function worldOf(
  options: TabletOptions,
  turns: readonly Turn[],
  last: readonly lab.Operation[],
  draw?: Draw,
): PlannedWorld {
  const untilLockIsFree = options.lease + PERIOD / 2;
  const faults: Fault[] = [];
  const filters: MessageFilter[] = [];
  const timed: lab.Load['timed'][number][] = [];
  const stopped = new Map<NodeId, { at: number; pauses: boolean }>();
  function wake(node: NodeId, now: number): void {
    const { at, pauses } = stopped.get(node) ?? { at: PERIOD / 100, pauses: false };
    faults.push(
      pauses ? { kind: 'pause', node, at, for: now - at } : { kind: 'crash', node, at, restartAfter: now - at },
    );
  }

  let start = untilLockIsFree;
  const takeovers: number[] = [];
  for (const { servers, batches, cut, pauses = false } of turns) {
    const timeOf = (batch: number) => start + RECOVERY + batch * BATCH;
    const end = timeOf(batches.length + 1);
    const next = end + untilLockIsFree;
    for (const node of servers) {
      wake(node, start);
      stopped.set(node, { at: end, pauses });
      for (const [i, batch] of batches.entries())
        timed.push(...batch.map((operation, j) => ({ at: timeOf(i) + (j * PERIOD) / 1000, operation, node })));
    }
    if (cut !== undefined) {
      const window = [cut.batch === undefined ? start : timeOf(cut.batch), end] as const;
      filters.push({ ...cut.match, window, then: { kind: 'hold', until: next + RECOVERY } });
    }
    takeovers.push(next);
    start = next;
  }
  // The servers of the last turn return later, so that the tablet moves once more.
  for (const node of options.servers) wake(node, start + (turns.at(-1)?.servers.includes(node) ? 3 * PERIOD : 0));

  const healAt = start + RECOVERY;
  if (draw !== undefined) faults.push(...crashesInRecoveries(draw, options, takeovers, healAt));
  const load = { timed, last, lastAt: healAt };
  return {
    plan: {
      nodes: lab.tabletNodes(options),
      network: { delay: lab.healthy(PERIOD), fifo: true, filters },
      faults,
      healAt,
      until: healAt + lab.timeToServe(options, last),
      endsWhen: lab.endsWith(load, 0),
    },
    workload: lab.clientsOf(undefined, options, load),
  };
}

/** The stages of a flush, a compaction or a split. The first three leave a long log behind. */
export const WORK_CUTS = {
  reply: { from: 'gfs' },
  table: { type: 'create' },
  manifest: { where: lab.appendsWith('redo') },
  removal: { type: ['remove', 'rename'] },
} satisfies { [name: string]: Match };

/** The work of one turn: nothing, one operation, or enough to fill a memtable or several. */
function work({ pick, oneIn, integer }: DrawSequence, size: number, rows: readonly string[]): Turn['batches'] {
  const write = () => (oneIn(6) ? remove(pick(rows)) : put(pick(rows), `c${integer(1, 6)}`));
  const oneByOne = (count: number) => times(count, () => [write()]);
  const burst = () => [
    ...pick([[], [[compact]]]),
    ...oneByOne(pick([size - 1, size - 1, 2 * size - 1])),
    times(size + 1, write),
  ];
  const deleteAll = rows.map((row) => [remove(row)]);
  return pick([
    () => oneByOne(pick([0, 1, size, 3 * size])),
    () => [...oneByOne(pick([0, 1, size + 1])), pick([[compact], [compact, compact], [write(), compact, write()]])],
    () => [...deleteAll, ...pick([[], [[compact]]])],
    burst,
    burst,
  ])();
}

/** One row on each side of the split. */
export const ROWS = ['a', 'z'];

function recoveriesWorld(draw: Draw, { isSplit }: { isSplit: boolean }): PlannedWorld {
  const sequence = draw.sequence('turns');
  const { pick, oneIn, shuffle } = sequence;
  const options = lab.tabletOptions(isSplit ? 4 : 2, { memtableSize: pick([2, 2, 3]), tablesMax: pick([2, 3, 4]) });
  const reads = ROWS.map(get);
  const turns: Turn[] = [];
  const splitRound = isSplit ? pick([0, 0, 1]) : Infinity;
  const rounds = isSplit ? 3 : 5;
  for (let round = 0; round < draw.reducible('rounds', rounds, [1, 2, 3]); round++) {
    const someWork = () => work(sequence, options.memtableSize, pick([ROWS, ROWS, [pick(ROWS)]]));
    const batches = [reads, ...someWork()];
    if (round >= splitRound) batches.push(pick([[split], [split], [compact, split], [split, compact]]));
    if (round >= splitRound && oneIn(2)) batches.push([], ...someWork());
    const rested = options.servers.filter((it) => !turns.at(-1)?.servers.includes(it));
    turns.push({
      servers: shuffle(rested).slice(0, pick([1, 2, 2])),
      batches,
      cut: oneIn(3) ? undefined : { match: pick(Object.values(WORK_CUTS)), batch: batches.length - 1 },
      pauses: oneIn(5),
    });
  }
  const last = [...reads, ...ROWS.flatMap((row) => [put(row, 'c1'), get(row)])];
  return worldOf(options, turns, isSplit ? [split, ...last] : last, draw);
}

const features = ['least lease', 'least memtableSize', 'least tablesMax', 'most tablesMax', 'long silence'];

export const recoveries = lab.partC.storm({
  id: 'recoveries',
  title: 'servers take turns, and may be stopped at any step of their work or their recovery',
  seeds: 40,
  features,
  properties: [...[...lab.tabletSafety, lab.replayBounded].map(unscored), lab.tabletAvailable],
  world: (draw) => recoveriesWorld(draw, { isSplit: false }),
});

export const splitRecoveries = lab.partD.storm({
  id: 'split-recoveries',
  title: 'servers take turns, and may be stopped at any step of a split or a recovery',
  seeds: 30,
  features,
  properties: [unscored(lab.splitLinearizable), lab.splitCompletes],
  world: (draw) => recoveriesWorld(draw, { isSplit: true }),
});
