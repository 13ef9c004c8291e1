/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type AnyProperty, type Json, lessonStep, type Step, steps, testNamed, times } from '#course';
import type { JobOptions, TabletOptions } from '../messages.ts';
import { fill, publicTests, words } from './public.suite.ts';
import * as lab from './rules/index.ts';
import type { Operation } from './rules/tablet-clients.ts';

const { ask, crash, delivered, expect, hold, output, pause, restart, resume, sends, sent, wait } = steps;
const { PERIOD, appends, compact, get, put, reads, remove } = lab;

const named = (id: string) => testNamed(publicTests, id);

// ── A. MapReduce ────────────────────────────────────────────────────────────────────────────────────────────────────

const workers = ['w1', 'w2'];

const job = (script: Step[], properties: AnyProperty[] = [], options: Partial<JobOptions> = {}, count = 2) => ({
  protocol: lab.partA.protocol,
  world: lab.calmJob(words, lab.jobOptions(words, count, options), () => 2 * PERIOD),
  properties,
  script,
});

const idleHeartbeat = sends('w1', 'co', { type: 'heartbeat', running: null });
const reportsMap = (index: number) => sent({ type: 'heartbeat', where: (it) => Object(it).maps.includes(index) });
const assignsReduce = expect(
  sends('co', workers, { type: 'assign', task: { phase: 'reduce' } }),
  20 * PERIOD,
  'co assigned no reduce task within 20 periods. By step A2, it should once all map tasks are reported.',
);

const GROUPS = 'be: 2, is: 1, it: 1, not: 1, or: 1, that: 1, to: 2';
function hasAllGroups(value: Json): boolean {
  const groups: { key: string; values: string[] }[] = Object(value).groups ?? [];
  return groups.map(({ key, values }) => `${key}: ${values.length}`).join(', ') === GROUPS;
}

const mapReduce = [
  ...lessonStep('A1', 'Report', 'worker.ts', [
    job([
      pause('co'),
      ...times(3, () =>
        expect(idleHeartbeat, 1.5 * PERIOD, 'A period passed without a heartbeat in which w1 says it is idle.'),
      ),
    ]),
  ]),
  ...lessonStep('A2', 'Assign', 'coordinator.ts', [
    job(
      [
        hold({ type: 'assign' }),
        ...times(3, (index) =>
          expect(
            sends('co', [...workers, 'w3'], { type: 'assign', task: { phase: 'map', index } }),
            2 * PERIOD,
            `For 2 periods, co sent no \`assign\` for map task ${index}. This check expects the tasks in order.`,
          ),
        ),
      ],
      [],
      {},
      3,
    ),
  ]),
  ...lessonStep('A3', 'Map', 'worker.ts', [
    job(
      [
        expect(output('w1', { type: 'map' }), 3 * PERIOD, 'w1 did not output `map` within 3 periods.'),
        ...times(3, (i) => expect(reportsMap(i), 8 * PERIOD, `For 8 periods, no heartbeat reported map task ${i}.`)),
      ],
      [lab.noWastedWork],
    ),
  ]),
  ...lessonStep('A4', 'Shuffle', 'worker.ts', [
    job(
      [
        assignsReduce,
        expect(sent({ type: 'fetch' }), PERIOD, 'co assigned a reduce task, but the workers sent no `fetch`.'),
        expect(sent({ type: 'part' }), PERIOD, 'No worker answered a `fetch` with a `part`.'),
        expect(
          { kind: 'output', where: hasAllGroups, fields: { type: 'reduce' } },
          2 * PERIOD,
          `No worker output \`reduce\` with these keys, in this order, and this many values for each: ${GROUPS}.`,
        ),
      ],
      [lab.keysSorted],
      { reduces: 1 },
    ),
  ]),
  ...lessonStep('A5', 'Commit', 'worker.ts', [
    job(
      [
        assignsReduce,
        expect(output('gfs', { type: 'appended' }), 5 * PERIOD, 'No worker appended its reduced records to a file.'),
        expect(output('gfs', { type: 'renamed' }), 3 * PERIOD, 'A worker wrote a file, but no rename succeeded.'),
        expect(
          sent({ type: 'heartbeat', where: (it) => Object(it).reduces.length > 0 }),
          2 * PERIOD,
          'A rename succeeded, but no heartbeat reported the reduce task.',
        ),
        expect(output('co', { type: 'finished' }), 8 * PERIOD, 'co did not output `finished`.'),
      ],
      [...lab.jobSafety, lab.onlyOutputFiles],
    ),
  ]),
  ...lessonStep('A6', 'Give up', 'coordinator.ts', [
    job(
      [
        expect(output('w1', { type: 'map' }), 3 * PERIOD, 'w1 started no map task.'),
        crash('w1'),
        expect(
          output('co', { type: 'finished' }),
          40 * PERIOD,
          'w1 died in a map task, and w2 did not finish the job.',
        ),
      ],
      lab.jobSafety,
    ),
    job(
      [
        assignsReduce,
        crash('w1'),
        expect(
          output('co', { type: 'finished' }),
          50 * PERIOD,
          'w1 died when the first reduce task was assigned, and w2 did not finish the job.',
        ),
      ],
      lab.jobSafety,
    ),
  ]),
  ...lessonStep('A7', 'Back up', 'coordinator.ts', [named('slow-map'), named('slow-reduce')]),
];

// ── B. GFS ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const chunk = (script: Step[]) => ({
  protocol: lab.partB.protocol,
  world: lab.calmChunk(lab.gfsOptions(3, 2), 250),
  properties: lab.gfsSafety,
  script,
});

const lease = sends('m', ['s1', 's2'], { type: 'lease' });

const gfs = [
  ...lessonStep('B1', 'Lease', 'master.ts', [
    chunk([
      ...times(3, () =>
        expect(sends('s1', 'm', { type: 'heartbeat' }), 1.5 * PERIOD, 'A period passed without a heartbeat from s1.'),
      ),
      expect(lease, 15 * PERIOD, 'm granted no lease to either replica.'),
      expect(lease, 6 * PERIOD, 'm granted a lease, but did not extend it.'),
    ]),
  ]),
  ...lessonStep('B2', 'Append', 'chunkserver.ts', [
    chunk([
      ask('c1', lab.append('a')),
      expect(sent({ type: 'locate' }), PERIOD, 'c1 had a record to append, but sent the master no `locate`.'),
      expect(sent({ type: 'locations' }), 15 * PERIOD, 'm did not answer `locate` with `locations`.'),
      expect(sent({ type: 'append' }), PERIOD, 'c1 did not send its record to the primary.'),
      expect(sent({ type: 'write' }), 15 * PERIOD, 'c1 sent its record, but no chunkserver sent a `write`.'),
      expect(sent({ type: 'written' }), PERIOD, 'The secondary did not answer `write` with `written`.'),
      expect(
        output('c1', { type: 'appended' }),
        3 * PERIOD,
        'A chunkserver sent `written`, but c1 output no `appended`.',
      ),
      hold({ type: 'append' }),
      ask('c1', lab.append('b')),
      expect(sent({ type: 'append' }), 3 * PERIOD, 'c1 did not send its second record to the primary.'),
      expect(sent({ type: 'append' }), 10 * PERIOD, 'c1 got no answer, but did not try again.'),
    ]),
  ]),
  ...lessonStep('B3', 'Read', 'client.ts', [named('first-appends')]),
  ...lessonStep(
    'B4',
    'Replace',
    'master.ts',
    ['s1', 's2'].map((silent) =>
      chunk([
        ...appends('c1', 'a', 30),
        crash(silent),
        expect(sent({ type: 'clone' }), 20 * PERIOD, `${silent} died, but m asked no replica to \`clone\` itself.`),
        expect(sent({ type: 'copy' }), 10 * PERIOD, 'No chunkserver answered `clone` by sending a `copy`.'),
        ...appends('c1', 'b', 50),
        ...reads('c1', 'r', 20),
      ]),
    ),
  ),
  ...lessonStep('B5', 'Recover', 'master.ts', [
    chunk([
      ...appends('c1', 'a', 30),
      crash('s1'),
      ...appends('c1', 'b', 50),
      crash('m'),
      restart('s1'),
      restart('m'),
      ...reads('c1', 'r', 20),
      ...appends('c1', 'c', 50),
    ]),
  ]),
];

// ── C and D. Bigtable ───────────────────────────────────────────────────────────────────────────────────────────────

/** One server, whose memtable and list of tables never fill up unless `options` say so. */
function tablet(script: Step[], options: Partial<TabletOptions> = {}, properties: AnyProperty[] = []) {
  const nodes = lab.tabletNodes(lab.tabletOptions(1, { memtableSize: 50, tablesMax: 50, ...options }));
  return {
    protocol: lab.partC.protocol,
    world: { plan: { nodes, network: { delay: PERIOD / 20, fifo: true }, until: 200 * PERIOD } },
    properties: [...lab.tabletSafety, ...properties],
    script,
  };
}

/** t1 gets these requests one after another. Their numbers start at `first`. */
const serves = (operations: Operation[], first = 1): Step[] =>
  operations.flatMap((operation, i) => {
    const request = lab.requestOf(operation, first + i);
    const type = request.type === 'get' ? 'row' : 'ok';
    const sentence = `t1 did not answer the ${request.type} ${request.id} with \`${type}\`.`;
    return [ask('t1', request), expect(output('t1', { type, id: request.id }), 3 * PERIOD, sentence), wait(PERIOD / 2)];
  });

const loads = wait(3 * PERIOD);
const reboots = [crash('t1'), restart('t1'), loads];
const toChubby = (type: string) => sends('t1', 'chubby', { type });

const bigtable = [
  ...lessonStep('C1', 'Lock', 'tablet-server.ts', [
    tablet([
      expect(toChubby('acquire'), 2 * PERIOD, 't1 did not ask Chubby for the lock.'),
      ...times(2, () =>
        expect(delivered({ type: 'extended' }), 3 * PERIOD, 't1 was granted the lock, but did not keep it alive.'),
      ),
      pause('t1'),
      wait(8 * PERIOD),
      resume('t1'),
      expect(toChubby('acquire'), 4 * PERIOD, 't1 lost its lock during a pause, but did not ask for it again.'),
    ]),
  ]),
  ...lessonStep('C2', 'Recover', 'tablet-server.ts', [
    tablet([
      expect(
        sends('t1', 'gfs', { type: 'fence', generation: 1 }),
        3 * PERIOD,
        't1 sent no `fence` with generation 1, which comes with the first grant of the lock.',
      ),
      expect(sent({ type: ['read', 'list'] }), PERIOD, 't1 put up a fence, but did not read its manifest.'),
    ]),
  ]),
  ...lessonStep('C3', 'Serve', 'tablet-server.ts', [
    tablet([
      loads,
      ...serves([put('a', 'x'), put('a', 'y'), put('a', 'x'), get('a'), remove('a'), put('a', 'y'), get('a')]),
      ...reboots,
      ...serves([get('a'), put('a', 'y'), get('a')], 10),
    ]),
  ]),
  ...lessonStep('C4', 'Flush', 'tablet-server.ts', [
    tablet(
      [
        loads,
        ...serves(fill(2)),
        expect(output('gfs', { type: 'created' }), 2 * PERIOD, 'Two puts fill a memtable, but t1 created no table.'),
        ...serves(fill(12), 10),
        ...reboots,
        ...serves([get('row0'), put('row0', 'c0'), get('row0')], 30),
      ],
      { memtableSize: 2 },
      [lab.replayBounded],
    ),
  ]),
  ...lessonStep('C5', 'Merge', 'tablet-server.ts', [
    tablet(
      [
        loads,
        ...serves([...fill(4), remove('row3'), ...fill(3), ...fill(3), ...fill(3), ...fill(3)]),
        ...reboots,
        ...serves([get('row0'), get('row3')], 30),
      ],
      { memtableSize: 2, tablesMax: 2 },
      [lab.tablesBounded],
    ),
  ]),
  ...lessonStep('C6', 'Purge', 'tablet-server.ts', [
    tablet([loads, ...serves([...fill(4), remove('row0'), compact, get('row0'), get('row1')])], { memtableSize: 2 }, [
      lab.compactionPurges,
    ]),
    named('compactions'),
  ]),

  ...lessonStep('D1', 'Split', 'splitting-server.ts', [
    {
      ...tablet([
        loads,
        ...serves([put('a', 'x'), put('z', 'x'), { type: 'split', row: 'm' }, get('a')]),
        ask('t1', lab.requestOf(get('z'), 5)),
        expect(
          output('t1', { type: 'refused' }),
          PERIOD,
          't1 acknowledged a split at row "m", but did not refuse a get of row "z".',
        ),
      ]),
      protocol: lab.partD.protocol,
      properties: [lab.splitLinearizable],
    },
  ]),
  ...lessonStep('D2', 'Adopt', 'splitting-server.ts', [named('first-split')]),
];

export const stepChecks = [...mapReduce, ...gfs, ...bigtable];
