/**
 * Worlds of parts C and D in which servers take turns, so the test knows who has the tablet. Each turn may be cut short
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

type Match = Pick<MessageFilter, 'from' | 'type' | 'nth' | 'where'>;

interface Turn {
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
const RECOVERY_STEPS = [
  ...['fence', 'read', 'create', 'create', 'remove'].map(lab.sends),
  lab.appendsWith('redo'),
  lab.appendsWith('redo'),
];

/** Crashes during the recoveries that begin at these times. The server is back at once, so it keeps its turn. */
function crashesInRecoveries(draw: Draw, { servers }: TabletOptions, starts: readonly number[], healAt: number) {
  const secondFaults = {
    shareOfRuns: 1,
    count: 2 * starts.length,
    triggers: RECOVERY_STEPS,
    after: { oneOf: starts },
    nthMax: 2,
    kinds: ['crash'],
    victims: ['sender'],
    duration: PERIOD / 100,
  } as const;
  return drawFaults(draw, { secondFaults }, { nodes: servers, before: healAt }).faults;
}

/** With `draw`, servers also crash during their recoveries. */
function worldOf(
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
      until: healAt + 6 * options.lease + 20 * last.length * PERIOD,
      endsWhen: lab.endsWith(load, 0),
    },
    workload: lab.clientsOf(undefined, options, load),
  };
}

/** The steps of a flush, a compaction or a split. The first three leave a long log behind. */
const WORK_CUTS = {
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
const ROWS = ['a', 'z'];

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

export const recoveries = lab.partC.storm({
  id: 'recoveries',
  title: 'servers take turns, and may be stopped at any step of their work or their recovery',
  seeds: 40,
  properties: [...[...lab.tabletSafety, lab.replayBounded].map(unscored), lab.tabletAvailable],
  world: (draw) => recoveriesWorld(draw, { isSplit: false }),
});

export const splitRecoveries = lab.partD.storm({
  id: 'split-recoveries',
  title: 'servers take turns, and may be stopped at any step of a split or a recovery',
  seeds: 30,
  properties: [unscored(lab.splitLinearizable), lab.splitCompletes],
  world: (draw) => recoveriesWorld(draw, { isSplit: true }),
});

const replayScenario = (id: string, title: string, options: TabletOptions, turns: readonly Turn[]) =>
  lab.partC.scenario({
    id,
    title,
    ownRule: lab.tabletAvailable,
    properties: [...lab.tabletSafety.map(unscored), lab.tabletAvailable],
    world: worldOf(options, turns, ROWS.map(get)),
    script: [],
  });

const CHANGES = ['create', 'append', 'remove', 'rename'];

/** The steps of a recovery that writes, perhaps in several pieces. */
const RECOVERY_CUTS: readonly Match[] = [
  { type: 'read', nth: 2 },
  { type: 'create' },
  { type: ['append', 'rename'] },
  { type: ['remove', 'rename'] },
  { type: 'create', nth: 2 },
  { type: 'append', nth: 2 },
  { type: CHANGES, nth: 2 },
  { type: CHANGES, nth: 3 },
];

/** For each step of a recovery: t1 leaves the longest log that it accepts, and t2 gets as far as that step. */
function everyReplayCut(name: keyof typeof WORK_CUTS, memtableSize: number, tablesMax: number) {
  const turns = RECOVERY_CUTS.flatMap((match): Turn[] => {
    const batches = [
      ROWS.map(get),
      [put('z', 'x')],
      [compact], // so that the memtable is empty
      ...times(2 * memtableSize - 2, (i) => [put('a', `c${i}`)]),
      [remove('z')],
      times(memtableSize + 1, (i) => put('a', `c${2 * i}`)),
    ];
    return [
      { servers: ['t1'], batches, cut: { match: WORK_CUTS[name], batch: batches.length - 1 } },
      { servers: ['t2'], batches: [[get('a')], [put('a', 'first')]], cut: { match } },
    ];
  });
  const title =
    `a server is stopped in a burst of puts, if it gets to its next ${name}, ` +
    'and its successor at each step of a recovery in turn';
  return replayScenario(`replays-without-${name}`, title, lab.tabletOptions(2, { memtableSize, tablesMax }), turns);
}

export const interruptedReplays = [
  replayScenario(
    'interrupted-replay',
    'a server is stopped at its first table, and its successor at its second, if they write any',
    lab.tabletOptions(2),
    [
      {
        servers: ['t1'],
        batches: [[put('a', 'x')], [put('a', 'y'), put('a', 'z')]],
        cut: { match: { type: 'create' } },
      },
      { servers: ['t2'], batches: [], cut: { match: { type: 'create', nth: 2 } } },
    ],
  ),
  everyReplayCut('reply', 2, 3),
  everyReplayCut('table', 3, 4),
  everyReplayCut('manifest', 2, 2),
  everyReplayCut('removal', 2, 2),
];

const inOrder = (...operations: lab.Operation[]) => operations.map((it) => [it]);

const SPLIT_CUTS = {
  ...WORK_CUTS,
  'second table': { type: 'create', nth: 2 },
  'second append': { type: 'append', nth: 2 },
  'third append': { type: 'append', nth: 3 },
};

/** Whatever the two attempts leave behind is out of date by the time of the third. */
export const interruptedSplits = Object.entries(SPLIT_CUTS).map(([name, match]) => {
  const attempt = { batches: [[split], [], []], cut: { match, batch: 0 } };
  const turns: Turn[] = [
    { servers: ['t1'], batches: inOrder(put('a', 'x'), put('m', 'x'), put('z', 'x')) },
    { servers: ['t2'], ...attempt },
    { servers: ['t1'], ...attempt, pauses: true },
    { servers: ['t2', 't3'], batches: inOrder(get('m'), remove('m'), put('z', 'y'), compact, put('a', 'y')) },
  ];
  return lab.partD.scenario({
    id: `split-without-${name.replace(' ', '-')}`,
    title: `a split is stopped twice before any ${name}, and is tried again after more writes`,
    ownRule: lab.splitCompletes,
    properties: [unscored(lab.splitLinearizable), lab.splitCompletes],
    world: worldOf(lab.tabletOptions(3), turns, [split, get('a'), get('m'), get('z'), put('z', 'y'), get('z')]),
    script: [],
  });
});

/** In its first compaction, the new tablet stops depending on what it has inherited. */
export const firstCompactions = Object.entries(WORK_CUTS).map(([name, match]) => {
  const turns: Turn[] = [
    { servers: ['t1'], batches: [...inOrder(put('a', 'x'), put('m', 'x'), put('z', 'x'), split), []] },
    { servers: ['t2', 't3'], batches: inOrder(remove('z'), compact), cut: { match, batch: 1 } },
    { servers: ['t1', 't4'], batches: inOrder(get('a'), get('m'), get('z'), remove('a'), remove('m'), compact) },
  ];
  return lab.partD.scenario({
    id: `halves-without-${name}`,
    title: `the first compaction of each half is stopped before any ${name}, and the next leaves no rows`,
    ownRule: lab.splitCompletes,
    properties: [unscored(lab.splitLinearizable), lab.splitCompletes],
    world: worldOf(lab.tabletOptions(4), turns, [split, get('a'), get('m'), put('z', 'x'), get('z')]),
    script: [],
  });
});
