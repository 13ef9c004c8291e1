/** Every operation with nothing to do, or with a single item, followed by a restart and more work. */
import { script, type Test, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { crash, may, output, restart, wait } = script;
const { PERIOD, appends, compact, get, put, reads, reboot, remove, split } = lab;

function smallestJob(id: string, title: string, text: string) {
  const job: lab.Job = { kind: 'word-count', splits: [text] };
  return lab.partA.scenario({
    id,
    title,
    ownRule: lab.jobFinishes,
    properties: [...lab.jobSafety.map(unscored), lab.jobFinishes],
    world: lab.calmJob(job, lab.jobOptions(job, 1, { reduces: 1, blockSize: 1, backups: true }), () => 2 * PERIOD),
    script: [may(output('w1', { type: 'reduce' }), 30 * PERIOD), ...reboot('w1')],
  });
}

const rebootChunk = reboot('m', 's1', 's2', 's3');
const rebootTablet = reboot('t1', 't2');

/** Writes to both halves of a split tablet, and reads them before and after a restart. */
const useBothHalves = [
  ...['m', 'a'].flatMap((row) => [get(row), put(row, 'x'), get(row)]),
  ...rebootTablet,
  split,
  get('m'),
  get('a'),
];

export const specialCases: readonly Test[] = [
  smallestJob('empty-job', 'the input is empty, and the only worker restarts', ''),
  smallestJob('one-word', 'the input is one word, and the only worker restarts', 'a'),

  lab.chunkScenario('empty-chunk', 'servers crash and restart while a chunk is empty, and when it has one record', [
    ...reads('c1', 'r1'),
    crash('s1'),
    wait(12 * PERIOD),
    ...reads('c1', 'r2'),
    // Only the copy is left of the current version.
    crash('s2'),
    ...reboot('m', 's3'),
    restart('s1'),
    ...appends('c1', 'a'),
    crash('s3'),
    restart('s2'),
    wait(12 * PERIOD),
    ...rebootChunk,
    ...reads('c1', 'r3'),
    ...appends('c1', 'b'),
    ...reads('c1', 'r4'),
  ]),

  lab.tabletScenario('empty-tablet', 'a tablet without rows is read, compacted and recovered, and then written', [
    ...[[get('a')], [compact], [remove('a')], [remove('a'), compact, compact]].flatMap((it) => [
      ...it,
      ...rebootTablet,
    ]),
    put('a', 'x'),
    get('a'),
    ...rebootTablet,
    get('a'),
  ]),
  lab.tabletScenario(
    'one-cell',
    'a single cell is written, deleted and compacted, with a restart after each change',
    [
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
    ].flatMap((change) => [...change, ...rebootTablet, get('a')]),
  ),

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

  lab.tabletScenario('no-rows-split', 'a tablet without rows splits, and restarts', [
    split,
    ...rebootTablet,
    ...useBothHalves,
  ]),
  lab.tabletScenario('lower-row-split', 'a tablet splits above its only row, and restarts', [
    put('a', 'x'),
    split,
    ...useBothHalves,
  ]),
  lab.tabletScenario('upper-row-split', 'a tablet splits at its only row, compacts, and restarts', [
    put('m', 'x'),
    compact,
    split,
    compact,
    ...rebootTablet,
    ...useBothHalves,
  ]),
  lab.tabletScenario('deleted-row-split', 'a tablet splits when its only upper row has just been deleted', [
    put('m', 'x'),
    put('m', 'y'),
    remove('m'),
    split,
    ...useBothHalves,
  ]),
];
