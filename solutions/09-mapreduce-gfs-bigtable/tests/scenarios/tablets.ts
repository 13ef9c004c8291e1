/** Scenarios of parts C and D about a tablet's contents: inherited tables, cells that look alike, or nearly nothing. */
import { script, type Test, unscored, withSubstitutes } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { crash, heal, hold, reboot, restart, wait } = script;
const { PERIOD, compact, get, put, remove, split } = lab;

export const lateFirstCompaction = lab.partD.scenario({
  id: 'late-first-compaction',
  title: 'after a split, any calls of t2’s first compaction arrive once t3 has had time to take over',
  ownRule: lab.splitCompletes,
  properties: [unscored(lab.splitLinearizable), lab.splitCompletes],
  world: lab.calmTablet(lab.tabletOptions(3), [lab.split, get('a'), get('z')], {
    timed: [
      { at: 10 * PERIOD, node: 't1', operation: put('z', 'x') },
      { at: 11 * PERIOD, node: 't1', operation: lab.split },
      { at: 21 * PERIOD, node: 't2', operation: lab.compact },
    ],
    lastAt: 36 * PERIOD,
  }),
  script: [
    crash('t2'),
    crash('t3'),
    wait(13 * PERIOD),
    restart('t2'),
    wait(7 * PERIOD),
    hold({ from: 't2', to: 'gfs' }),
    wait(2 * PERIOD),
    crash('t2'),
    restart('t3'),
    wait(12 * PERIOD),
    // t1 has kept its lock, so the fence of its directory is too low to stop t2's calls.
    heal('late'),
    wait(PERIOD),
    reboot('t3'),
  ],
});

const SEPARATORS = ['', ...'/:,; |#-._=@\t\n\0'];

export const lookalikeCells = withSubstitutes(({ unusual }) => {
  // Row and column together spell the same string in both cells.
  const lookalikes = SEPARATORS.flatMap((it, i) => [
    put(unusual('row', `a${it}b`, `r${i + 1}`), 'c'),
    put('a', unusual('column', `b${it}c`, `c${i + 1}`)),
  ]);
  const readBack = [...new Set(lookalikes.map((it) => ('row' in it ? it.row : '')))].map(get);
  return lab.partC.scenario({
    id: 'lookalike-cells',
    title: 'different cells whose row and column spell the same string',
    ownRule: lab.tabletAvailable,
    properties: [unscored(lab.rowsLinearizable), lab.tabletAvailable],
    world: lab.calmTablet(lab.tabletOptions(2, { memtableSize: 6 }), [...lookalikes, lab.compact, ...readBack]),
    script: [],
  });
});

const rebootTablet = reboot('t1', 't2');

/** Writes to both halves of a split tablet, and reads them before and after a restart. */
const useBothHalves = [
  ['m', 'a'].map((row) => [get(row), put(row, 'x'), get(row)]),
  rebootTablet,
  split,
  get('m'),
  get('a'),
];

/** Every operation with nothing to do, or with a single item, followed by a restart and more work. */
export const smallestTablets: readonly Test[] = [
  lab.tabletScenario({
    id: 'empty-tablet',
    title: 'a tablet without rows is read, compacted and recovered, and then written',
    script: [
      [[get('a')], [compact], [remove('a')], [remove('a'), compact, compact]].map((it) => [it, rebootTablet]),
      put('a', 'x'),
      get('a'),
      rebootTablet,
      get('a'),
    ],
  }),
  lab.tabletScenario({
    id: 'one-cell',
    title: 'a single cell is written, deleted and compacted, with a restart after each change',
    script: [
      [put('a', 'x')],
      [put('a', 'x')],
      [compact],
      [put('a', 'x'), compact, compact],
      [remove('a')],
      [compact],
      [put('a', 'x')],
      [remove('a'), compact, put('a', 'x')],
      [remove('a'), remove('a'), remove('a')],
      [put('a', 'x')],
    ].map((change) => [change, rebootTablet, get('a')]),
  }),

  lab.partC.scenario({
    id: 'one-table',
    title: 'three major compactions follow two puts and a deletion',
    ownRule: unscored(lab.compactionPurges),
    properties: [...lab.tabletSafety, lab.compactionPurges, lab.tablesBounded].map(unscored),
    world: lab.calmTablet(lab.tabletOptions(2, { memtableSize: 3 }), [
      put('a', 'x'),
      put('b', 'x'),
      remove('a'),
      compact,
      compact,
      compact,
      get('a'),
      get('b'),
    ]),
    script: [],
  }),

  lab.tabletScenario({
    id: 'no-rows-split',
    title: 'a tablet without rows splits, and restarts',
    script: [split, rebootTablet, useBothHalves],
  }),
  lab.tabletScenario({
    id: 'lower-row-split',
    title: 'a tablet splits above its only row, and restarts',
    script: [put('a', 'x'), split, useBothHalves],
  }),
  lab.tabletScenario({
    id: 'upper-row-split',
    title: 'a tablet splits at its only row, compacts, and restarts',
    script: [put('m', 'x'), compact, split, compact, rebootTablet, useBothHalves],
  }),
  lab.tabletScenario({
    id: 'deleted-row-split',
    title: 'a tablet splits when its only upper row has just been deleted',
    script: [put('m', 'x'), put('m', 'y'), remove('m'), split, useBothHalves],
  }),
];
