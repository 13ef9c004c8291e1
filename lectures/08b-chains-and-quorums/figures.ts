/** The figures of chapter 08b. Most scenarios run twice: with a rule of the algorithm, and without it. */
import type { MessageFilter, WorldPlan } from '#course';
import { type Figure, figure, filters, type NodeId, script } from '#figure';
import { AbdServer, ReadsInOnePhase } from './abd.ts';
import { AnyServerReads, ChainServer } from './chain.ts';
import { DynamoServer, StrictQuorumServer, type Version } from './dynamo.ts';
import { isLinearizable } from './linearizable.ts';
import { PrimaryBackup, PrimaryReadsAlone } from './primary-backup.ts';
import { read, view, write } from './register.ts';

const { ask, crash, wait } = script;
const { delay, drop } = filters;

const label: NonNullable<Figure['label']> = (it) => {
  if (it.copy) return `${it.type} ${it.copy.value}, tag ${it.copy.counter}${it.copy.writer}`;
  if (it.hint) return `store, hint ${it.hint}`;
  if (it.versions) return `${it.type} [${it.versions.map(({ value }: Version) => value).join(' | ')}]`;
  if (it.view) return `${it.type}, view ${it.view.number}`;
  if (it.index) return `${it.type} ${it.index}`;
  if (it.type === 'view') return `view ${it.number}: ${it.members.join(', ')}`;
  if (it.type === 'write') return `write ${it.value}`;
  if (it.type === 'done') return it.id.startsWith('read') ? `${it.value}` : 'ok';
  return it.type;
};

const judged = { properties: [isLinearizable], label };

const server = (id: NodeId, unreachable: NodeId[] = []) => ({ id, role: 'server', options: { unreachable } });

const worldOf = (ids: NodeId[], ...filters: MessageFilter[]): WorldPlan => ({
  nodes: ids.map((id) => server(id)),
  network: { delay: 2, filters },
  until: 100,
});

const abc = ['a', 'b', 'c'];

const deposedPrimary = {
  ...judged,
  world: worldOf(['a', 'b']),
  script: [
    ask('a', write(7)),
    wait(6),
    ask('b', view(2, ['b'])),
    wait(2),
    ask('b', write(8)),
    wait(2),
    ask('a', read(1)),
  ],
};

export const fencedRead = figure({
  ...deposedPrimary,
  roles: { server: PrimaryBackup },
  marks: ['a receives ack … outputs', 'b is asked view', 'b is asked write … outputs', 'b receives … sends refuse'],
  to: 'a receives refuse',
  thenNever: ['… outputs'],
});

export const unfencedRead = figure({
  ...deposedPrimary,
  roles: { server: PrimaryReadsAlone },
  breaks: 'linearizable',
  marks: ['b is asked write … outputs', 'a is asked read … outputs … value=7)'],
});

const readsDuringUpdate = {
  ...judged,
  world: worldOf(abc, delay({ from: 'b', to: 'c' }, 8)),
  script: [ask('a', write(7)), wait(3), ask('a', read(1)), wait(4), ask('c', read(2))],
};

export const chainWrite = figure({
  ...readsDuringUpdate,
  roles: { server: ChainServer },
  marks: [
    'a is asked write',
    'c receives read … outputs … value=null)',
    'c receives update … outputs',
    'a receives ack … sent=[]',
  ],
});

export const readAtHead = figure({
  ...readsDuringUpdate,
  roles: { server: AnyServerReads },
  breaks: 'linearizable',
  marks: ['a is asked read … outputs … value=7)', 'c is asked read … outputs … value=null)'],
  to: 'c receives update',
});

export const chainRepair = figure({
  ...judged,
  roles: { server: ChainServer },
  world: worldOf(abc, drop({ from: 'b', to: 'c' })),
  script: [
    ask('a', write(7)),
    wait(3),
    crash('b'),
    wait(5),
    ask('c', view(2, ['a', 'c'])),
    wait(2),
    ask('a', view(2, ['a', 'c'])),
  ],
  marks: ['b crashes', 'c is asked view', 'a is asked view … sends update', 'c receives update … outputs'],
  to: 'a receives ack',
});

/** The write's second phase is slow. The first read hears from a, and the second from b. */
const readsDuringWrite = {
  ...judged,
  world: worldOf(
    abc,
    delay({ from: 'a', type: 'store' }, 40),
    delay({ to: 'c', type: ['query', 'store'] }, 40),
    delay({ from: 'c', to: 'a' }, 40),
  ),
  script: [ask('a', write(7)), wait(6), ask('b', read(1)), wait(10), ask('c', read(2))],
};

export const noWriteBack = figure({
  ...readsDuringWrite,
  roles: { server: ReadsInOnePhase },
  breaks: 'linearizable',
  marks: [
    'a receives copy … sends store',
    'b receives copy … from a … outputs … value=7)',
    'c receives copy … from b … outputs … value=null)',
  ],
});

export const writeBack = figure({
  ...readsDuringWrite,
  roles: { server: AbdServer },
  marks: [
    'b receives copy … from a … sends store',
    'b receives stored … outputs … value=7)',
    'c receives stored … outputs … value=7)',
  ],
});

export const siblings = figure({
  label,
  // With commas, two siblings would look like one basket with two items.
  state: ({ status }) => ({ values: `[${status.values.join(' | ')}]` }),
  roles: { server: DynamoServer },
  world: worldOf(abc, drop({ to: ['a', 'c'], type: 'store' }), delay({ to: 'c', type: 'query' }, 3)),
  script: [ask('a', write('milk')), wait(5), ask('c', write('eggs')), wait(5), ask('a', read(1))],
  marks: [
    'a is asked write',
    'b receives store … from c … values=[milk,eggs]',
    'a receives versions … from b … outputs … milk | eggs',
    'a: timer repair … sends repair … to c',
  ],
  to: 'c receives repair',
});

const left = ['a', 'b'];
const right = ['c', 'd'];

const splitWorld: WorldPlan = {
  nodes: [...left.map((id) => server(id, right)), ...right.map((id) => server(id, left))],
  network: { delay: 2 },
  faults: [{ kind: 'partition', at: 0, for: 16, sides: [left, right] }],
  until: 100,
};

const writeInPartition = {
  ...judged,
  world: splitWorld,
  script: [wait(1), ask('c', write('milk')), wait(6), ask('a', read(1)), wait(11), ask('d', { type: 'reconnected' })],
  hide: ['a: timer repair'],
};

export const strictQuorum = figure({
  ...writeInPartition,
  roles: { server: StrictQuorumServer },
  marks: ['c is asked write', 'a receives versions … outputs … value=null)'],
  never: ['c … outputs'],
});

export const sloppyQuorum = figure({
  ...writeInPartition,
  roles: { server: DynamoServer },
  breaks: 'linearizable',
  isIncorrect: false,
  marks: [
    'd receives store … hint=a',
    'c receives stored … outputs',
    'a receives versions … outputs … value=null)',
    'a receives handoff … values=[milk]',
  ],
});
