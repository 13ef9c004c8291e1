import type { MessageFilter } from '#course';
import { type Figure, figure, type Json, steps } from '#figure';
import * as bigtable from './bigtable.ts';
import { CheckingStore, Chubby, TrustingStore, Writer } from './chubby.ts';
import * as gfs from './gfs.ts';
import * as mapReduce from './mapreduce.ts';

const { ask, crash, pause, restart, resume, wait } = steps;

/** Labels a message with its field values in this order. The last few fields are shown with their names. */
const label = (message: { readonly [field: string]: Json }) =>
  ['type', 'task', 'file', 'to', 'text', 'words', 'places', 'record', 'value', 'values', 'at']
    .flatMap((field) => message[field] ?? [])
    .map((it) => (typeof it === 'object' ? Object.entries(it ?? {}).map((pair) => pair.join('@')) : it))
    .concat(
      ['offset', 'version', 'generation', 'secondaries'].flatMap((it) => (it in message ? `${it}=${message[it]}` : [])),
    )
    .join(' ');

const job = (options: mapReduce.Job) => ({
  roles: { master: mapReduce.Master, worker: mapReduce.Worker, files: mapReduce.Files },
  world: {
    nodes: [
      { id: 'master', role: 'master', options },
      ...['w1', 'w2', 'w3'].map((id) => ({ id, role: 'worker', options })),
      { id: 'gfs', role: 'files' },
    ],
    network: { delay: 1, fifo: true },
    until: 60,
  },
  hide: ['… heartbeat'],
  label,
});

export const crashedWorker = figure({
  ...job({ splits: { m1: 'a b a', m2: 'b c' }, reduces: ['r1'] }),
  script: [wait(2.5), crash('w1')],
  seed: 7,
  marks: [
    'w1 crashes',
    'master: timer w1 … m1=w2',
    'w3 receives data … m1',
    'gfs receives rename … a:2 b:2 c:1',
    'master receives done … finished',
  ],
});

export const lateDuplicate = figure({
  ...job({ splits: { m1: 'a b a' }, reduces: ['r1'] }),
  script: [wait(3.5), pause('w2'), wait(36), resume('w2')],
  from: 'w2 receives reduce',
  marks: [
    'master: timer w2 … r1=w3',
    'gfs receives rename … from w3 … a:2 b:1',
    'master receives done … finished',
    'gfs receives rename … from w2 … out.r1 … a:2 b:1',
  ],
  to: 'master receives done',
  never: ['w2 crashes'],
  thenNever: ['… finished'],
});

export const twoExecutions = figure({
  ...job({ splits: { m1: 'a' }, reduces: ['r1', 'r2'], scatters: true }),
  script: [steps.hold({ from: 'w3', to: 'w1' }), wait(9), crash('w1')],
  seed: 1,
  hide: ['… heartbeat', 'gfs receives write'],
  marks: [
    'w1 receives map … m1.r1=a',
    'gfs receives rename … out.r1 … a:1',
    'w2 receives map … m1.r2=a',
    'gfs receives rename … out.r2 … a:1',
  ],
});

const chunk = (filters: readonly MessageFilter[]) => ({
  roles: { client: gfs.Client, master: gfs.Master, chunkserver: gfs.Chunkserver },
  world: {
    nodes: [
      { id: 'client', role: 'client' },
      ...['s2', 's1', 's3'].map((id) => ({ id, role: 'chunkserver' })),
      { id: 'master', role: 'master' },
    ],
    network: { delay: 1, filters },
    until: 80,
  },
  label,
});
const grant = ask('master', { type: 'grant' });
const append = (record: string) => ask('client', { type: 'append', record });

export const retriedAppend = figure({
  ...chunk([{ to: 's3', type: 'write', nth: 1, then: { kind: 'drop' } }]),
  script: [wait(5), grant, wait(15), append('A'), wait(10), append('B')],
  from: 'client … append',
  marks: [
    's1 receives append … offset=0 … to s3 (dropped) … chunk=A',
    'client receives failed',
    's2 receives write … chunk=ABA',
    's3 receives write … chunk=_BA',
    'client receives appended … offset=2',
  ],
});

export const staleReplica = figure({
  ...chunk([]),
  script: [
    wait(3),
    crash('s3'),
    wait(2),
    grant,
    wait(15),
    append('A'),
    wait(10),
    restart('s3'),
    wait(5),
    ask('master', { type: 'locate' }),
  ],
  from: 's3 crashes',
  marks: [
    'master … grant … version=2',
    'client receives appended',
    'master receives report … version=1 … stale … s3',
    'master … locate … s1 … s2',
  ],
  never: ['s3 receives write', 'master … locate … replicas … s3'],
});

const lockedFile = (store: new () => object): Omit<Figure, 'marks'> => ({
  roles: { writer: Writer, chubby: Chubby, store },
  world: {
    nodes: [
      { id: 'c1', role: 'writer' },
      { id: 'chubby', role: 'chubby' },
      { id: 'c2', role: 'writer' },
      { id: 'store', role: 'store' },
    ],
    network: { delay: 1, filters: [{ from: 'c1', type: 'write', then: { kind: 'deliver', delay: 45 } }] },
    until: 50,
  },
  script: [ask('c1', { type: 'put', value: 'A' }), wait(35), ask('c2', { type: 'put', value: 'B' })],
  label,
});

export const lateWrite = figure({
  ...lockedFile(TrustingStore),
  marks: [
    'c1 receives acquired',
    'chubby: timer session',
    'store receives write … value=B',
    'store receives write … value=A',
  ],
  never: ['… rejected'],
});

export const fencedWrite = figure({
  ...lockedFile(CheckingStore),
  marks: ['store receives write … newest=2', 'store receives write … generation=1 … rejected'],
  to: 'c1 receives rejected',
});

export const tabletMoves = figure({
  roles: { tablet: bigtable.TabletServer, master: bigtable.Master, chubby: Chubby, log: bigtable.CommitLog },
  world: {
    nodes: [
      { id: 't1', role: 'tablet' },
      { id: 'gfs', role: 'log' },
      { id: 't2', role: 'tablet' },
      { id: 'master', role: 'master' },
      { id: 'chubby', role: 'chubby' },
    ],
    network: { delay: 1 },
    faults: [{ kind: 'partition', at: 10, for: 100, sides: [['t1'], ['master', 'chubby']] }],
    requests: [
      { at: 6, node: 't1', request: { type: 'put', value: 'A' } },
      { at: 20, node: 'master', request: { type: 'suspect' } },
      { at: 52, node: 't2', request: { type: 'get' } },
      { at: 54, node: 't1', request: { type: 'get' } },
    ],
    until: 55,
  },
  from: 't1 … put',
  hide: ['… keepAlive'],
  label,
  marks: [
    'master receives busy',
    't1: timer lease … serving=false',
    'chubby: timer session',
    't2 receives log … memtable=A',
    't1 … get … refused',
  ],
});
