/** The figures of chapter 09: the lab's solution and a known-wrong variant, in small scenarios. */
import type { MessageFilter } from '#course';
import { figure, filters, type NodeId, script } from '#figure';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { Replica } from '../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { chunkLabel, jobLabel } from './labels.ts';

const { ask, crash, hold, pause, restart, resume, wait } = script;
const { append } = lab;

const routine = ['… starts', '… timer heartbeat fires', '… timer tick fires', '… lost'];

const showChunk = (records: Replica['records']) => records.map((it) => it?.id ?? '_').join('');

function job(definition: lab.Job, workers: number, reduces: number) {
  const options = lab.jobOptions(definition, workers, { reduces, blockSize: 5, period: 10, timeout: 30 });
  return {
    lab: '09',
    test: 'first-job',
    properties: lab.jobSafety,
    label: jobLabel,
    state: () => ({}),
    world: {
      plan: { nodes: lab.jobNodes(definition, options), network: { delay: 1, fifo: true }, until: 150 },
      workload: lab.application(definition, options, (_, { index }) => 4 + index),
    },
    hide: [
      ...routine,
      'co receives heartbeat',
      '… receives reply',
      'gfs receives append',
      '… from itself',
      '… timer shuffle fires',
    ],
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
    'w2 is asked reduced',
  ],
  to: 'gfs receives rename … out/1',
  never: ['gfs receives append … records=[['],
});

const chunk = (replicas: number, clients: NodeId[], filters: readonly MessageFilter[]) => ({
  lab: '09',
  test: 'first-appends',
  label: chunkLabel,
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
    '… receives locate',
    '… receives locations',
    'm: timer lease',
    '… timer retry',
  ],
});

const lostWrite = {
  ...chunk(3, ['c1', 'c2'], [filters.drop({ to: 's3', type: 'write', nth: 1 })]),
  script: [wait(13), ask('c1', append('A')), wait(4), ask('c2', append('B'))],
  from: 's1 receives append',
};

export const retriedAppend = figure({
  ...lostWrite,
  marks: [
    's1 receives append … to s3 (dropped)',
    'c1: timer retry',
    's1 receives append … offset=2',
    's3 receives write … offset=2',
    'c1 receives appended … offset=2',
  ],
});

export const noPadding = figure({
  ...lostWrite,
  variant: 'no-padding',
  breaks: 'appends-replicated',
  marks: [
    's1 receives append … to s3 (dropped)',
    's3 receives write … offset=1 … records=[{id:B',
    'c2 receives appended … offset=1',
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
