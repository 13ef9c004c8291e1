/** Scenarios of parts C and D in which servers take turns, as in `storms/recoveries.ts`, and each is cut short. */

import { type Scenario, times, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { TabletOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { type Match, ROWS, type Turn, WORK_CUTS, worldOf } from '../storms/recoveries.ts';

const { compact, get, put, remove, split } = lab;

interface Replay extends Pick<Scenario, 'id' | 'title'> {
  readonly options: TabletOptions;
  readonly turns: readonly Turn[];
}

const replayScenario = ({ id, title, options, turns }: Replay) =>
  lab.partC.scenario({
    id,
    title,
    ownRule: lab.tabletAvailable,
    properties: [...lab.tabletSafety.map(unscored), lab.tabletAvailable],
    world: worldOf(options, turns, ROWS.map(get)),
    script: [],
  });

const CHANGES = ['create', 'append', 'remove', 'rename'];

/** The stages of a recovery that writes, perhaps in several pieces. */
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

/** For each stage of a recovery: t1 leaves the longest log that it accepts, and t2 gets as far as that stage. */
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
  return replayScenario({
    id: `replays-without-${name}`,
    title,
    options: lab.tabletOptions(2, { memtableSize, tablesMax }),
    turns,
  });
}

export const interruptedReplays = [
  replayScenario({
    id: 'interrupted-replay',
    title: 'a server is stopped at its first table, and its successor at its second, if they write any',
    options: lab.tabletOptions(2),
    turns: [
      {
        servers: ['t1'],
        batches: [[put('a', 'x')], [put('a', 'y'), put('a', 'z')]],
        cut: { match: { type: 'create' } },
      },
      { servers: ['t2'], batches: [], cut: { match: { type: 'create', nth: 2 } } },
    ],
  }),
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
