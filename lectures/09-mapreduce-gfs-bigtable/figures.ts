/** The figures of chapter 09: the lab's solution and two known-wrong variants, in small scenarios. */
import type { MessageFilter, RequestPlan } from '#course';
import { type Figure, figure, type Json, type NodeId, steps } from '#figure';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { FileRecord, Replica } from '../../labs/09-mapreduce-gfs-bigtable/messages.ts';

const { ask, crash, hold, pause, restart, resume, wait } = steps;
const { append, get, put, remove } = lab;

const showRecord = (it: FileRecord) =>
  Array.isArray(it) ? it.join(':') : it.type === 'put' ? it.value : it.type === 'delete' ? `delete ${it.row}` : '';
const showChunk = (records: Replica['records']) => records.map((it) => it?.id ?? '_').join('');

/** A message's type, and those of its fields that the captions need. */
// biome-ignore lint/suspicious/noExplicitAny: any message, request or output of the lab
function label(it: any): string {
  const named = ['version', 'offset', 'generation'].flatMap((field) => (field in it ? `${field}=${it[field]}` : []));
  const records = it.cells ?? (it.type === 'copy' || it.type === 'data' ? undefined : it.records);
  const parts = it.parts?.flatMap((part: unknown[], r: number) => (part.length > 0 ? `→ reduce ${r}` : []));
  const contents = parts ?? (records?.length === 0 && it.type !== 'reply' ? '∅' : records?.map(showRecord));
  const task = it.task ? `${it.task.phase} ${it.task.index}` : (it.index ?? it.map);
  const file = it.type === 'reply' ? it.error : (it.to ?? it.file);
  const fields = [it.type, task, file, it.record?.id ?? it.data ?? it.value, contents, it.replicas];
  return [...fields.flat(), ...named].filter((field) => (field ?? '') !== '').join(' ');
}

const routine = ['… starts', '… timer heartbeat fires', '… timer tick fires', '… lost'];

function job(definition: lab.Job, workers: number, reduces: number) {
  const options = lab.jobOptions(definition, workers, { reduces, blockSize: 5, period: 10, timeout: 30 });
  return {
    lab: '09',
    test: 'first-job',
    properties: lab.jobSafety,
    label,
    state: () => ({}),
    world: {
      plan: { nodes: lab.jobNodes(definition, options), network: { delay: 1, fifo: true }, until: 150 },
      workload: lab.application(definition, options, (_, { index }) => 4 + index),
    },
    hide: [...routine, 'co receives heartbeat', '… receives reply', 'gfs receives append', '… from itself'],
  };
}

export const crashedWorker = figure({
  ...job({ kind: 'word-count', splits: ['a b a', 'b c'] }, 2, 1),
  script: [wait(6.5), crash('w1')],
  marks: [
    'w1 crashes',
    'co: timer w1',
    'w2 receives assign … map(index=0)',
    'gfs receives rename … out/0',
    'co receives heartbeat … finished',
  ],
  never: ['w1 receives fetch'],
});

export const lateDuplicate = figure({
  ...job({ kind: 'word-count', splits: ['a b a'] }, 2, 1),
  script: [wait(9), pause('w1'), wait(70), resume('w1')],
  from: 'w1 receives assign … reduce',
  marks: [
    'co: timer w1',
    'gfs receives rename … from w2',
    'co receives heartbeat … finished',
    'gfs receives rename … out/0) from w1',
  ],
  never: ['w1 crashes'],
});

export const twoExecutions = figure({
  ...job({ kind: 'scatter', splits: ['a'] }, 2, 2),
  script: [hold({ from: 'w2', to: 'w1' }), wait(16), crash('w1')],
  marks: [
    'w1 is asked mapped … parts=[[],[[k3',
    'gfs receives rename … out/0',
    'w2 is asked mapped … ]],[]])',
    'gfs receives rename … out/1',
  ],
  never: ['gfs receives append … records=[['],
});

const chunk = (replicas: number, clients: NodeId[], filters: readonly MessageFilter[]) => ({
  lab: '09',
  test: 'first-appends',
  label,
  world: {
    nodes: lab.gfsNodes(lab.gfsOptions(3, replicas, { period: 10, timeout: 30, lease: 60 }), clients),
    network: { delay: 1, filters },
    until: 150,
  },
  state: ({ status }: { status: Replica | null }) =>
    status ? { version: status.version, chunk: showChunk(status.records) } : {},
  hide: [
    ...routine,
    'm receives heartbeat',
    '… receives lease',
    '… receives written',
    '… receives locat',
    'm: timer lease',
    '… timer retry',
  ],
});

export const retriedAppend = figure({
  ...chunk(3, ['c1', 'c2'], [{ to: 's3', type: 'write', nth: 1, then: { kind: 'drop' } }]),
  script: [wait(13), ask('c1', append('A')), wait(4), ask('c2', append('B'))],
  from: 's1 receives append',
  marks: [
    's1 receives append … to s3 (dropped)',
    'c1: timer retry',
    's1 receives append … offset=2',
    's3 receives write … offset=2',
    'c1 receives appended … offset=2',
  ],
});

export const staleReplica = figure({
  ...chunk(2, ['c1'], []),
  script: [
    wait(3),
    crash('s2'),
    wait(62),
    ask('c1', append('A')),
    wait(10),
    restart('s2'),
    wait(3),
    ask('c1', { type: 'read', id: 'r' }),
  ],
  from: 's2 crashes',
  marks: [
    's1 receives newVersion(version=2',
    's3 receives copy',
    'c1 receives appended',
    's2 restarts … version=1',
    'c1 receives locations … replicas=[s1,s3]',
  ],
  never: ['s2 receives write'],
});

type Timed = readonly [at: number, node: NodeId, operation: Parameters<typeof lab.requestOf>[0]];

function tablet(filters: readonly MessageFilter[], timed: readonly Timed[], servers = 2) {
  const options = lab.tabletOptions(servers, { period: 10, lease: 60, memtableSize: 2 });
  const requests = timed.map(
    ([at, node, it], i): RequestPlan<Json> => ({ at, node, request: lab.requestOf(it, i + 1) }),
  );
  // t1 gets the lock first.
  const network = { delay: 1, fifo: true, filters: [lab.stall({ from: 't2' }, 0, 2), ...filters] };
  return {
    lab: '09',
    test: 'first-rows',
    properties: [lab.deletionsKept, lab.rowsLinearizable],
    label,
    world: { nodes: lab.tabletNodes(options), network, requests, until: 150 },
    state: ({ status }) => status ?? {},
    hide: [...routine, 'chubby receives', '… receives denied', '… receives extended'],
  } satisfies Partial<Figure>;
}

const cutOff = lab.stall({ from: 't1', to: 'chubby' }, 5, 200);
const delayedWrite = tablet(
  [cutOff, lab.stall({ from: 't1', to: 'gfs' }, 9, 76)],
  [
    [10, 't1', put('a', 'x')],
    [90, 't2', get('a')],
  ],
);

export const lateWrite = figure({
  ...delayedWrite,
  variant: 'no-fence',
  breaks: 'rows-linearizable',
  from: 't1 is asked put',
  marks: [
    't1 is asked put',
    'chubby: timer',
    't2 receives reply … tablet=left',
    't1 receives reply … outputs ok',
    't2 is asked get … cells=[]',
  ],
});

export const fencedWrite = figure({
  ...delayedWrite,
  from: 't1 is asked put',
  marks: ['gfs receives fence … generation=2', 'gfs receives append … error=fenced'],
  to: 't1 receives reply',
  never: ['… outputs ok'],
});

export const tabletMoves = figure({
  ...tablet(
    [cutOff],
    [
      [10, 't1', put('a', 'x')],
      [58, 't1', get('a')],
      [90, 't2', get('a')],
    ],
  ),
  from: 't1 is asked put',
  marks: ['t1 receives reply … outputs ok', 't1 is asked get … refused', 'chubby: timer', 't2 is asked get … v1'],
});

const writes = [put('a', 'x'), put('b', 'x'), put('c', 'x'), put('d', 'x'), remove('a'), put('c', 'x'), get('a')];

export const deletionDropped = figure({
  ...tablet(
    [],
    writes.map((it, i) => [10 + 10 * i, 't1', it]),
    1,
  ),
  variant: 'deletions-dropped-early',
  breaks: 'deletions-kept',
  marks: ['t1 receives reply … outputs ok(id=c5)', 'gfs receives remove'],
  panels: ['(a)', '(b)'],
  to: 't1 is asked get … v1',
});
