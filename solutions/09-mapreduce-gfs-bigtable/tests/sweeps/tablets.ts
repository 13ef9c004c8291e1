/** The sweeps of parts C and D that enumerate requests, and the steps of a split. */
import { endsOf, sequencesOf, times } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { ROWS, type Turn, WORK_CUTS, worldOf } from '../storms/recoveries.ts';

const { PERIOD, compact, get, promises, put, remove, split } = lab;

const reads = ROWS.map(get);

/** One or more requests. Each put gets a column of its own, which starts with `label`, so none hides another. */
interface Work {
  readonly name: string;
  readonly operations: (label: string, memtableSize: number) => lab.Operation[];
}

const putTo = (row: string): Work => ({ name: `put to ${row}`, operations: (label) => [put(row, label)] });
const deleteOf = (row: string): Work => ({ name: `delete ${row}`, operations: () => [remove(row)] });
const fillWith = (row: string): Work => ({
  name: `a memtable of puts to ${row}`,
  operations: (label, size) => times(size, (nth) => put(row, `${label}.${nth + 1}`)),
});
const compaction: Work = { name: 'compact', operations: () => [compact] };

const operationsOf = (work: readonly Work[], label: string, memtableSize: number): lab.Operation[] =>
  work.flatMap((it, place) => it.operations(`${label}${place + 1}`, memtableSize));

const oneByOne = (operations: readonly lab.Operation[]): Turn['batches'] => operations.map((it) => [it]);

const kindsOfWork = [putTo('a'), deleteOf('a'), fillWith('z'), compaction];

export const requestSequences = lab.partC.sweep({
  id: 'request-sequences',
  title: 'a few requests arrive one after another, without faults',
  properties: [...lab.tabletSafety, lab.compactionPurges, lab.tablesBounded, lab.tabletAvailable],
  dimensions: {
    'earlier requests': [[], [fillWith('a'), fillWith('z'), fillWith('a')]],
    requests: sequencesOf(kindsOfWork, 1, 3),
    tablesMax: endsOf(promises.tablesMax),
  },
  // Only a tablet that already has tables gets near the upper limit, and there two requests are enough.
  skips: ({ 'earlier requests': first, requests, tablesMax }) =>
    tablesMax === promises.tablesMax.from ? first.length > 0 : first.length === 0 || requests.length > 2,
  world({ 'earlier requests': first, requests, tablesMax }) {
    const options = lab.tabletOptions(2, { tablesMax });
    const last = [...operationsOf([...first, ...requests], 'c', options.memtableSize), ...reads];
    const lastAt = 5 * PERIOD;
    const world = lab.calmTablet(options, last, { lastAt });
    return { ...world, plan: { ...world.plan, until: lastAt + lab.timeToServe(options, last) } };
  },
});

const cuts = [
  { name: 'the replies', match: WORK_CUTS.reply },
  { name: 'a new table', match: WORK_CUTS.table },
  { name: 'a manifest', match: WORK_CUTS.manifest },
];

/** Each row is read twice. Otherwise a server that changes tablets between two gets would seem to have both. */
export const afterSplit = [split, ...reads, ...ROWS.flatMap((row) => [put(row, 'last'), get(row)])];

export const splitSteps = lab.partD.sweep({
  id: 'split-steps',
  title: 'a split overlaps other requests, its server is stopped at one of its steps, and both halves move',
  properties: [lab.splitLinearizable, lab.splitCompletes],
  dimensions: {
    'earlier requests': [[], [fillWith('z'), putTo('a')]],
    'request just before and after the split': [null, putTo('z'), deleteOf('z'), compaction],
    'held back, starting with': [null, ...cuts],
    'requests to the successors': [[], [deleteOf('z'), compaction]],
    'the server afterwards': ['down', 'paused'],
  },
  // What a paused server remembers matters most if nothing has changed meanwhile.
  skips: (it) => (it['the server afterwards'] === 'paused') !== (it['requests to the successors'].length === 0),
  world({
    'earlier requests': first,
    'request just before and after the split': rival,
    'held back, starting with': cut,
    'requests to the successors': later,
    'the server afterwards': away,
  }) {
    const options = lab.tabletOptions(3);
    const { memtableSize } = options;
    const rivalOperations = (label: string) => rival?.operations(label, memtableSize) ?? [];
    const before = oneByOne(operationsOf(first, 'c', memtableSize));
    const turns: Turn[] = [
      {
        servers: ['t1'],
        batches: [...before, [...rivalOperations('before'), split, ...rivalOperations('after')], reads],
        cut: cut === null ? undefined : { match: cut.match, batch: before.length },
        pauses: away === 'paused',
      },
      { servers: ['t2', 't3'], batches: [reads, ...oneByOne(operationsOf(later, 'd', memtableSize))] },
    ];
    return worldOf(options, turns, afterSplit);
  },
});
