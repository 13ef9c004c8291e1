/** The checks of parts C and D. They run your servers with the real file system and Chubby. */
import {
  type AnyProperty,
  type Description,
  filters,
  type Instruction,
  type Json,
  lessonStep,
  type MessageFilter,
  type Script,
  script,
  times,
  violationKind,
  withHint,
} from '#course';
import type { TabletOptions, TabletRequest } from '../../messages.ts';
import * as lab from '../index.ts';
import { fill } from '../public.suite.ts';
import { DELAY, SOON } from './common.ts';

const {
  ask,
  crash,
  crashInside,
  delivered,
  expect,
  heal,
  hold,
  may,
  never,
  output,
  pause,
  reboot,
  release,
  resume,
  sends,
  sendsMatching,
  status,
  wait,
} = script;
const { PERIOD, compact, get, put, remove, split } = lab;

const answersOtherwise = violationKind(
  ({ node, operation, type }: { node: string; operation: TabletRequest; type: string }) => {
    const row = 'row' in operation ? ` (row "${operation.row}")` : '';
    return `${node} did not answer the ${operation.type} ${operation.id}${row} with \`${type}\`.`;
  },
);

/** Numbers the requests of one check. */
class Client {
  private count = 0;

  /** The server gets these requests in quick succession, and may answer in any way. */
  asks(node: string, ...operations: lab.Operation[]): Script {
    return operations.map((it) => [ask(node, lab.requestOf(it, ++this.count)), wait(0.001 * PERIOD)]);
  }

  /** The server must execute these requests, one after another. */
  runs(node: string, ...operations: lab.Operation[]): Script {
    return operations.map((it) => this.gets(node, it, it.type === 'get' ? 'row' : 'ok'));
  }

  /** The server must give this type of answer. */
  gets(node: string, operation: lab.Operation, type: string): Script {
    const request = lab.requestOf(operation, ++this.count);
    const description = answersOtherwise({ node, operation: request, type });
    return [
      ask(node, request),
      expect(output(node, { type, id: request.id }), 3 * PERIOD, description),
      wait(0.5 * PERIOD),
    ];
  }
}

interface Setting {
  /** By default there is one server, which never reaches a limit that a later step deals with. */
  readonly options?: Partial<TabletOptions>;
  /** Besides the safety rules. */
  readonly properties?: readonly AnyProperty[];
  readonly filters?: readonly MessageFilter[];
  readonly isSplit?: boolean;
}

/** t1 gets the lock first. With a `drift`, its clock is as slow as it may be. */
function tablet(hint: string, script: (client: Client) => Script, setting: Setting = {}) {
  const { properties = [], filters = [], isSplit = false } = setting;
  const options = lab.tabletOptions(1, {
    memtableSize: 50,
    tablesMax: 50,
    lease: 500 * PERIOD,
    drift: 0,
    ...setting.options,
  });
  const nodes = lab
    .tabletNodes(options)
    .map((it) => (it.id === 't1' ? { ...it, clock: { rate: 1 - options.drift } } : it));
  const headStart = options.servers.slice(1).map((from) => lab.stall({ from, to: 'chubby' }, 0, 3 * PERIOD));
  const network = { delay: DELAY, fifo: true, filters: [...headStart, ...filters] };
  return withHint(hint, {
    protocol: (isSplit ? lab.partD : lab.partC).protocol,
    world: { plan: { nodes, network, until: 200 * PERIOD } },
    properties: [...(isSplit ? [lab.splitLinearizable] : lab.tabletSafety), ...properties],
    script: script(new Client()),
  });
}

const twoServers = { options: { servers: ['t1', 't2'], lease: 6 * PERIOD } };
const slowClock = { options: { ...twoServers.options, lease: 12 * PERIOD, drift: 0.25 } };
const flushing = { options: { memtableSize: 2 } };
const merging = { options: { memtableSize: 2, tablesMax: 2 } };
const bounded = { ...flushing, properties: [lab.replayBounded] };
const purging = { ...flushing, properties: [lab.compactionPurges] };
const splitting = { options: { memtableSize: 4, tablesMax: 2 }, isSplit: true };
const twoTablets = { options: { ...splitting.options, ...twoServers.options }, isSplit: true };

const loads = wait(3.5 * PERIOD);
const reboots = [reboot('t1'), loads];
const acquires = sends('t1', 'chubby', { type: 'acquire' });
const grantsT2 = sendsMatching({ to: 't2', type: 'granted' });
const holdCalls = hold({ from: 't1', to: 'gfs' });
const holdReplies = hold({ from: 'gfs', to: 't1' });
const lockMoves = [
  hold({ from: 't1', to: 'chubby' }),
  expect(grantsT2, 20 * PERIOD, 't2 did not get the lock that t1 had lost.'),
];
const adopts = expect(
  status('t2', { tablet: 'right' }),
  12 * PERIOD,
  'The tablet has split, but the idle server t2 did not load `right`.',
);

/** Puts to this many columns of row "a", so that one get shows whether any is lost. */
const columns = (count: number) => times(count, (i) => put('a', `c${i}`));

/** After `before` puts, t1 crashes at each point in turn of handling the reply to one more. A get follows `then`. */
const crashesInFlush = (hint: string, before: number, setting: Setting, then: (c: Client) => Script = () => []) =>
  times(4, (i) =>
    tablet(
      hint,
      (c) => [
        loads,
        c.runs('t1', ...columns(before)),
        holdReplies,
        c.asks('t1', put('a', 'x')),
        may(sendsMatching({ type: 'reply' }), SOON),
        crashInside('t1', i + 1),
        heal('late'),
        wait(PERIOD),
        reboots,
        then(c),
        c.runs('t1', get('a')),
      ],
      setting,
    ),
  );

/** What t1 reads is in the directory that it has fenced. */
function readsBehindFence(): Script {
  const directoryOf = (message: Json): string => Object(message).file.split('/')[0];
  let fenced = '';
  const isFirstFence = (message: Json) => {
    fenced = directoryOf(message);
    return Object(message).generation === 1;
  };
  return [
    expect(
      sendsMatching({ to: 'gfs', type: 'fence', where: isFirstFence }),
      3 * PERIOD,
      't1 was granted generation 1, but sent no `fence` with it.',
    ),
    expect(
      sendsMatching({ to: 'gfs', type: ['read', 'list'], where: (it) => directoryOf(it) === fenced }),
      SOON,
      't1 read nothing in the directory that it had fenced.',
    ),
  ];
}

/** t1 is asked for a row that its successor has just changed. */
const staleGet = (c: Client) => [
  wait(0.8 * PERIOD),
  c.runs('t2', put('a', 'x')),
  c.asks('t1', get('a')),
  wait(2 * PERIOD),
];

const hasRecordWith = (text: string) => (value: Json) =>
  JSON.stringify(Object(value).records ?? []).includes(`"${text}"`);

/** A table with this value has been created at any time so far, or is created soon. */
function hasTableWith(value: string, description: Description): Instruction {
  const where = (change: Json) => Object(change).type === 'created' && hasRecordWith(value)(change);
  return expect({ kind: 'output', node: 'gfs', where }, 3 * PERIOD, description, { mayBeEarly: true });
}

/** A row above the split, which the picture then shows in full. */
type UpperRow = { readonly row: string };

const splitsWithoutRow = violationKind(
  ({ row }: UpperRow) => `t1 split at row "m", but created no table with the value of row "${row}".`,
);
const splitsWithoutPut = violationKind(
  ({ row }: UpperRow) => `A put to row "${row}" was in flight when the split began, and no table has its value.`,
);
const writesAfterSplit = violationKind(
  ({ row }: UpperRow) => `t1 accepted a put to row "${row}" after the split at row "m" had begun.`,
);

export const bigtable = [
  ...lessonStep('C1', 'Lock', 'tablet-server.ts', [
    tablet('Asking in every period', () => [
      expect(acquires, 2.5 * PERIOD, 't1 did not ask Chubby for the lock.'),
      times(3, () =>
        expect(delivered({ type: 'extended' }), 2.5 * PERIOD, 't1 was granted the lock, but did not keep it alive.'),
      ),
    ]),
    tablet(
      'Asking in every period',
      () => [
        never(grantsT2, 8 * PERIOD, 't2 was granted a lock while t1 should have been holding it.'),
        crash('t1'),
        expect(grantsT2, 10 * PERIOD, 't1 died, but t2 did not get the lock.'),
      ],
      twoServers,
    ),
    tablet(
      'Ignoring a denial',
      () => [
        loads,
        pause('t1'),
        wait(8 * PERIOD),
        resume('t1'),
        expect(acquires, 5 * PERIOD, 't1 lost its lock during a pause, but did not ask for it again.'),
      ],
      { options: { lease: 6 * PERIOD } },
    ),
    tablet(
      'Mixing up generations',
      () => [
        holdCalls,
        wait(5.1 * PERIOD),
        holdReplies,
        never(
          acquires,
          6 * PERIOD,
          'Chubby was slow and granted the lock several times. t1 held the latest generation, but asked again.',
        ),
        expect(delivered({ type: 'extended' }), SOON, 't1 did not keep its latest generation alive.'),
      ],
      { filters: [filters.delay({ from: 'chubby' }, 2.4 * PERIOD)] },
    ),
  ]),
  ...lessonStep('C2', 'Recover', 'tablet-server.ts', [
    tablet('The two calls', readsBehindFence),
    // The first instruction takes whichever call comes first.
    tablet('Reading before fencing', () => [
      may(sendsMatching({ type: ['fence', 'read'] }), 3 * PERIOD),
      never(sendsMatching({ type: 'fence', nth: 1 }), SOON, 't1 sent its fence only after it had begun to read.'),
    ]),
    tablet('Waiting for a log that does not exist', () => [
      expect(
        status('t1', (it) => Object(it).tablet !== null),
        4 * PERIOD,
        'The tablet is new, and `status.tablet` did not show that t1 had loaded it.',
      ),
    ]),
    tablet(
      'The two calls',
      () => [
        loads,
        pause('t1'),
        wait(8 * PERIOD),
        resume('t1'),
        expect(
          sends('t1', 'gfs', { type: 'fence', generation: 2 }),
          6 * PERIOD,
          't1 lost its lock, but sent no `fence` for its next generation.',
        ),
      ],
      { options: { lease: 6 * PERIOD } },
    ),
  ]),
  ...lessonStep('C3', 'Serve', 'tablet-server.ts', [
    ...[put('a', 'x'), remove('a')].map((write) =>
      tablet('Applying a write before it is logged', (c) => [
        loads,
        holdCalls,
        c.asks('t1', write),
        never(
          output('t1', { type: 'ok' }),
          SOON,
          `t1 acknowledged a ${write.type} that had not reached the file system.`,
        ),
      ]),
    ),
    tablet('The path of a write', (c) => [loads, c.runs('t1', put('a', 'x'), remove('a'))]),
    tablet('Reading a row', (c) => [
      loads,
      c.runs(
        't1',
        get('a'),
        put('a', 'x'),
        put('a', 'y'),
        put('a', 'x'),
        put('b', 'x'),
        get('a'),
        remove('a'),
        get('a'),
        put('a', 'y'),
        get('a'),
        get('b'),
      ),
    ]),
    tablet('The path of a write', (c) => [
      loads,
      c.asks('t1', put('a', 'x'), put('a', 'y')),
      expect(
        output('t1', { type: 'ok', id: 'c1' }),
        SOON,
        't1 got two puts at once, and did not acknowledge the first.',
      ),
      wait(PERIOD),
      c.runs('t1', get('a')),
    ]),
    tablet('Applying a write before it is logged', (c) => [
      loads,
      holdCalls,
      c.asks('t1', put('a', 'x'), get('a')),
      never(
        output('t1', { type: 'row', cells: [['x', 'v1']] }),
        SOON,
        't1 returned a value that had not reached the file system.',
      ),
    ]),
    tablet('Serving during the recovery', (c) => [hold({ from: 'chubby' }), c.gets('t1', get('a'), 'refused')]),
    tablet('Serving during the recovery', (c) => [
      loads,
      c.runs('t1', put('a', 'x')),
      hold({ type: 'read' }),
      reboots,
      c.asks('t1', get('a')),
      wait(1.5 * PERIOD),
    ]),
    tablet('Numbering from the start again', (c) => [
      loads,
      c.runs('t1', put('a', 'y'), remove('a'), put('a', 'x')),
      reboots,
      c.runs('t1', get('a'), put('a', 'x'), get('a')),
    ]),
    tablet('Reading a row', (c) => [loads, c.runs('t1', put('a', '__proto__'), put('a', ''), get('a'))]),
  ]),
  ...lessonStep('C4', 'Flush', 'tablet-server.ts', [
    // The specification lets a server wait until it has three memtables' worth.
    tablet(
      'Writing a table',
      (c) => [
        loads,
        columns(7).map((it) => [c.asks('t1', it), wait(1.2 * PERIOD)]),
        hasTableWith('v1', 'Two puts fill a memtable, but after seven, t1 had created no table with the first.'),
      ],
      flushing,
    ),
    tablet(
      'Writing a table',
      (c) => [
        loads,
        c.runs('t1', ...columns(3), get('a'), put('b', 'x'), remove('a'), put('b', 'y'), get('a'), get('b')),
      ],
      flushing,
    ),
    tablet(
      'Recovering from the manifest',
      (c) => [loads, c.runs('t1', ...columns(11)), reboots, c.runs('t1', get('a'))],
      bounded,
    ),
    tablet(
      'Losing the sequence number',
      (c) => [loads, c.runs('t1', ...columns(4)), reboots, c.runs('t1', put('a', 'c3'), get('a'))],
      flushing,
    ),
    tablet(
      "Reusing a table's name",
      (c) => [
        loads,
        c.runs('t1', ...columns(2)),
        reboots,
        c.runs('t1', put('a', 'x'), put('a', 'y')),
        reboots,
        c.runs('t1', get('a')),
      ],
      flushing,
    ),
    tablet(
      'Skipping writes in flight',
      (c) => [
        loads,
        c.runs('t1', put('a', 'x')),
        c.asks('t1', ...columns(2)),
        wait(2 * PERIOD),
        reboots,
        c.runs('t1', get('a')),
      ],
      flushing,
    ),
    ...crashesInFlush('Writing a table', 1, flushing),
    ...crashesInFlush("Reusing a table's name", 1, flushing, (c) => [
      c.runs('t1', put('a', 'y'), put('a', 'z')),
      reboots,
    ]),
    tablet(
      'Writing a table',
      (c) => [
        loads,
        ['', ':', '/'].map((it) => c.runs('t1', put(`a${it}b`, 'c'), put('a', `b${it}c`), get(`a${it}b`), get('a'))),
      ],
      flushing,
    ),
  ]),
  ...lessonStep('C5', 'Merge', 'tablet-server.ts', [
    ...[6, 8].map((count) =>
      tablet('Staying within the limit', (c) => [loads, c.runs('t1', ...columns(count)), wait(2 * PERIOD)], {
        ...merging,
        properties: [lab.tablesBounded],
      }),
    ),
    tablet(
      'Keeping everything in step',
      (c) => [
        loads,
        c.runs('t1', ...columns(8), put('a', 'c5'), put('a', 'c0'), get('a')),
        reboots,
        c.runs('t1', get('a')),
      ],
      { ...merging, properties: [lab.replayBounded] },
    ),
    tablet(
      'Dropping deletions in a merge',
      (c) => [loads, c.runs('t1', ...columns(2), remove('a'), ...fill(5), get('a')), reboots, c.runs('t1', get('a'))],
      merging,
    ),
    ...crashesInFlush('Removing the old tables first', 5, merging),
  ]),
  ...lessonStep('C6', 'Purge', 'tablet-server.ts', [
    tablet('Reusing the merge', (c) => [loads, c.runs('t1', ...columns(3), compact, get('a'))], flushing),
    tablet(
      'Answering before the files are gone',
      (c) => [
        loads,
        c.runs('t1', ...columns(2), remove('a')),
        holdCalls,
        c.asks('t1', compact),
        never(
          output('t1', { type: 'ok' }),
          SOON,
          't1 acknowledged a compaction before its calls had reached the file system.',
        ),
      ],
      flushing,
    ),
    ...[[put('b', 'x'), ...columns(3)], columns(2), columns(1)].map((puts) =>
      tablet(
        'Keeping the deletions',
        (c) => [loads, c.runs('t1', ...puts, remove('a'), compact, get('a'), get('b'))],
        purging,
      ),
    ),
    tablet(
      'What the manifest says',
      (c) => [
        loads,
        c.runs('t1', ...columns(3), compact, compact),
        reboots,
        c.runs('t1', put('a', 'c2'), get('a'), remove('a'), compact),
        reboots,
        c.runs('t1', get('a')),
      ],
      flushing,
    ),
  ]),
  ...lessonStep('C7', 'Step down', 'tablet-server.ts', [
    tablet('Keeping track of the lease', (c) => [loads, lockMoves, wait(4 * PERIOD), staleGet(c)], twoServers),
    tablet('Keeping track of the lease', (c) => [wait(15 * PERIOD), c.runs('t1', put('a', 'x'), get('a'))], twoServers),
    tablet('Overestimating the lease', (c) => [loads, lockMoves, staleGet(c)], slowClock),
    tablet(
      'Overestimating the lease',
      (c) => [
        loads,
        hold({ from: 'chubby', to: 't1' }),
        wait(2 * PERIOD),
        lockMoves,
        release({ from: 'chubby' }),
        staleGet(c),
      ],
      twoServers,
    ),
    tablet(
      'Acknowledging a fenced write',
      (c) => [
        loads,
        holdCalls,
        c.asks('t1', put('a', 'x')),
        lockMoves,
        wait(PERIOD),
        release({ to: 'gfs' }),
        wait(PERIOD),
      ],
      twoServers,
    ),
    tablet(
      'Writes whose fate is unknown',
      (c) => [
        loads,
        holdReplies,
        c.asks('t1', put('a', 'x')),
        lockMoves,
        release({ to: 'chubby' }),
        wait(2 * PERIOD),
        c.runs('t2', get('a')),
      ],
      twoServers,
    ),
    tablet(
      'Taking an old reply for a new one',
      (c) => [
        loads,
        c.runs('t1', ...columns(2)),
        holdReplies,
        c.asks('t1', put('a', 'x')),
        wait(1.2 * PERIOD),
        reboots,
        heal('late'),
        wait(2 * PERIOD),
        c.runs('t1', get('a'), put('a', 'y'), get('a')),
      ],
      flushing,
    ),
  ]),
  ...lessonStep('C8', 'Bound the log', 'tablet-server.ts', [
    ...[columns(8), times(8, () => remove('a'))].map((writes) =>
      tablet(
        'Accepting every write',
        (c) => [loads, holdReplies, c.asks('t1', ...writes), wait(PERIOD), reboot('t1'), heal('late'), loads],
        bounded,
      ),
    ),
    tablet(
      'Counting the writes in flight',
      (c) => [loads, c.asks('t1', ...columns(5)), wait(3 * PERIOD), c.runs('t1', put('a', 'x'), get('a'))],
      flushing,
    ),
    tablet(
      'Not flushing after a recovery',
      (c) => [
        loads,
        columns(8).map((it) => [
          holdReplies,
          c.asks('t1', it),
          wait(0.5 * PERIOD),
          reboot('t1'),
          heal('late'),
          wait(2.5 * PERIOD),
        ]),
      ],
      bounded,
    ),
  ]),

  ...lessonStep('D1', 'Split', 'splitting-server.ts', [
    tablet(
      'The path of a split',
      (c) => [
        loads,
        c.runs('t1', put('z', 'x'), split),
        hasTableWith('v1', splitsWithoutRow({ row: 'z' })),
        c.runs('t1', split),
      ],
      splitting,
    ),
    tablet(
      'The path of a split',
      (c) => [
        loads,
        hold({ to: 'gfs', where: hasRecordWith('split') }),
        c.asks('t1', split),
        never(output('t1', { type: 'ok' }), 2 * PERIOD, 't1 acknowledged a split that was not stored yet.'),
      ],
      splitting,
    ),
    tablet(
      'Which rows are yours',
      (c) => [
        loads,
        c.runs('t1', put('a', 'x'), split, get('a')),
        [get('z'), put('m', 'x'), remove('z')].map((it) => c.gets('t1', it, 'refused')),
        c.runs('t1', ...columns(4), compact),
        reboots,
        c.gets('t1', get('z'), 'refused'),
        c.runs('t1', get('a'), split),
      ],
      splitting,
    ),
    // A server may refuse the first split while it is busy, and copy the rows at the second.
    tablet(
      'Copying while writes are in flight',
      (c) => [
        loads,
        c.asks('t1', put('z', 'x'), split),
        wait(1.5 * PERIOD),
        c.asks('t1', split),
        hasTableWith('v1', splitsWithoutPut({ row: 'z' })),
      ],
      splitting,
    ),
    tablet(
      'Serving the upper rows until the commit',
      (c) => [
        loads,
        c.asks('t1', split, put('z', 'x')),
        never(output('t1', { type: 'ok', id: 'c2' }), 2 * PERIOD, writesAfterSplit({ row: 'z' })),
      ],
      splitting,
    ),
    // t1 loses its lock during a split, or crashes between the table and the manifest.
    tablet(
      'The path of a split',
      (c) => [
        loads,
        holdReplies,
        c.asks('t1', split),
        pause('t1'),
        wait(8 * PERIOD),
        resume('t1'),
        wait(5 * PERIOD),
        heal('late'),
        wait(2 * PERIOD),
        c.runs('t1', split),
      ],
      { ...splitting, options: { lease: 6 * PERIOD } },
    ),
    tablet(
      'The path of a split',
      (c) => [
        loads,
        c.runs('t1', put('z', 'x')),
        c.asks('t1', split),
        crashInside('t1', 1),
        wait(2 * PERIOD),
        reboots,
        c.runs('t1', split, get('a')),
      ],
      splitting,
    ),
  ]),
  ...lessonStep('D2', 'Adopt', 'splitting-server.ts', [
    tablet(
      'Finding the split',
      (c) => [
        never(grantsT2, 5 * PERIOD, 't2 took a lock before the tablet had split.'),
        c.runs('t1', split),
        adopts,
        wait(PERIOD),
        c.runs('t2', put('z', 'x'), get('z')),
        c.runs('t1', put('a', 'x')),
      ],
      twoTablets,
    ),
    tablet(
      'The first manifest',
      (c) => [
        loads,
        pause('t2'),
        c.runs('t1', put('m', 'x'), put('y', 'x'), ...columns(2), remove('y'), put('z', 'x'), split, compact),
        resume('t2'),
        adopts,
        wait(PERIOD),
        c.runs('t2', get('m'), get('y'), get('z')),
      ],
      twoTablets,
    ),
    tablet(
      'Numbering the new tablet from zero',
      (c) => [
        loads,
        c.runs('t1', put('z', 'y'), put('z', 'x'), split),
        adopts,
        wait(PERIOD),
        c.runs('t2', put('z', 'x'), get('z')),
      ],
      twoTablets,
    ),
    tablet(
      'Serving every row',
      (c) => [loads, c.runs('t1', put('a', 'x'), split), adopts, wait(PERIOD), c.gets('t2', get('a'), 'refused')],
      twoTablets,
    ),
    tablet(
      'The first manifest',
      (c) => [
        loads,
        c.runs('t1', put('z', 'x'), split),
        adopts,
        wait(PERIOD),
        c.runs('t2', remove('z'), compact, put('z', 'y')),
        reboot('t2'),
        adopts,
        wait(PERIOD),
        c.runs('t2', get('z')),
      ],
      twoTablets,
    ),
    tablet(
      'The first manifest',
      (c) => [
        loads,
        c.runs('t1', put('z', 'x')),
        c.asks('t1', remove('z'), split),
        wait(1.5 * PERIOD),
        c.runs('t1', split),
        wait(10 * PERIOD),
        c.runs('t2', get('z')),
      ],
      twoTablets,
    ),
    tablet(
      'The first manifest',
      (c) => [
        loads,
        pause('t2'),
        c.runs('t1', put('z', 'x'), compact, split, compact),
        resume('t2'),
        adopts,
        wait(PERIOD),
        c.runs('t2', get('z')),
      ],
      twoTablets,
    ),
  ]),
  ...lessonStep('D3', 'Take over either tablet', 'splitting-server.ts', [
    tablet(
      'Abandoning the first tablet',
      (c) => [
        loads,
        pause('t3'),
        c.runs('t1', put('a', 'x'), split),
        adopts,
        resume('t3'),
        crash('t1'),
        expect(
          status('t3', { tablet: 'left' }),
          15 * PERIOD,
          't1 died after the split, but the idle server t3 did not take over `left`.',
        ),
        wait(PERIOD),
        c.runs('t3', get('a')),
      ],
      { ...twoTablets, options: { ...twoTablets.options, servers: ['t1', 't2', 't3'] } },
    ),
    tablet(
      'Loading the new tablet blindly',
      (c) => [
        loads,
        pause('t2'),
        c.runs('t1', put('z', 'x'), split),
        resume('t2'),
        may(sends('t2', 'chubby', { type: 'acquire', lock: 'right' }), 12 * PERIOD),
        hold({ to: 't2' }),
        reboot('t2'),
        wait(0.2 * PERIOD),
        release({ from: 'chubby' }),
        wait(0.2 * PERIOD),
        heal('late'),
        wait(10 * PERIOD),
        c.runs('t2', get('z')),
      ],
      twoTablets,
    ),
  ]),
];
