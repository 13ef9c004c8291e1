/** The figures of chapter 10: the lab's solution and known-wrong variants, in small scenarios. */
import type { MessageFilter } from '#course';
import { type Figure, figure, filters, script } from '#figure';
import * as lab from '#lab/10-sharded-store';
import type { GroupStatus, Op } from '../../labs/10-sharded-store/messages.ts';

const { reboot, wait } = script;
const { MOMENT, PERIOD, append, get, waitForHops } = lab;

const showOp = ({ type, key }: Op) => `${type} ${key}`;
const showList = (list: readonly string[]) => `[${list.join(', ')}]`;

/** Students design their own messages, so these show little more than their purpose. */
const label: NonNullable<Figure['label']> = ({ type, id, txn, ops, results, shard, to, owner }) => {
  switch (type) {
    case 'transaction':
      return `${id}: ${ops.map(showOp).join('; ')}`;
    case 'committed':
      return `committed ${results.map(showList).join(' ')}`;
    case 'vote':
      return `vote ${id} ${results === null ? 'no' : 'yes'}`;
    case 'move':
      return `move ${shard} to ${to}`;
    case 'route':
      return `route ${shard} at ${owner}`;
    default:
      return `${type} ${txn?.id ?? id ?? shard}`;
  }
};

const state: NonNullable<Figure['state']> = ({ status }) => {
  if (status?.shards === undefined) return {}; // a client
  const { shards, locks = [] }: GroupStatus = status;
  return { shards, locks: showList(locks.map(({ key, holder }) => `${key}:${holder}`)) };
};

/** Shard a starts at g1, and b at g2. */
function scenario(script: lab.StoreScript, ...filters: MessageFilter[]) {
  const test = lab.storeScenario('D', { id: 'figure', title: '', script, filters });
  return {
    lab: '10',
    test: 'commit-after-moves',
    properties: [lab.strictlySerializable],
    world: test.world,
    script: test.script,
    label,
    state,
  };
}

/** The messages of this type that are sent before the first retry. */
const beforeRetry = (type: string) => ({ type, window: [0, PERIOD] }) as const;

const operator = ['o1 receives', '… sends moved', '… receives installed'];

export const retryAfterMove = figure({
  ...scenario(
    (store) => [store.start('c1', append('a/x')), waitForHops(3), store.move('a', 'g2'), store.finish()],
    filters.drop(beforeRetry('result')),
  ),
  variant: 'sessions-stay-behind',
  hide: operator,
  breaks: 'strictly-serializable',
  marks: ['g1 receives execute', 'g2 receives install', 'g2 receives execute', 'c1 receives result … [[v1]]'],
});

export const fracturedRead = figure({
  ...scenario((store) => [
    store.start('c1', append('a/x'), append('b/x')),
    waitForHops(2),
    store.start('c2', get('b/x'), get('a/x')),
    store.finish(),
  ]),
  variant: 'reads-ignore-locks',
  breaks: 'strictly-serializable',
  marks: ['g2 receives execute', 'g1 receives vote', 'g1 receives prepare', 'c2 receives result … [[],[v1]]'],
});

export const writeSkew = figure({
  ...scenario((store) => [
    store.start('c1', get('a/x'), append('b/x')),
    waitForHops(1),
    store.start('c2', get('b/x'), append('a/x')),
    store.finish(),
  ]),
  variant: 'no-read-locks',
  breaks: 'strictly-serializable',
  marks: ['g1 receives execute', 'g2 receives execute', 'c1 receives result … [[],[]]', 'c2 receives result … [[],[]]'],
});

export const lostUpdate = figure({
  ...scenario((store) => [
    store.start('c1', get('a/x'), append('b/x')),
    waitForHops(2),
    store.start('c2', append('b/x')),
    store.finish(),
  ]),
  variant: 'one-phase-ignores-locks',
  breaks: 'strictly-serializable',
  marks: ['g2 receives prepare', 'g2 receives execute', 'c2 receives result … [[]]', 'c1 receives result … [[],[]]'],
});

export const staleRead = figure({
  ...scenario(
    (store) => [
      store.move('a', 'g2'),
      store.commit('c1', append('a/x')),
      waitForHops(1),
      store.commit('c2', get('a/x')),
    ],
    filters.drop(beforeRetry('installed')),
  ),
  variant: 'reads-from-old-copy',
  hide: operator,
  breaks: 'strictly-serializable',
  marks: [
    'g2 receives install',
    'c1 receives result',
    'g1 receives execute … from c2',
    'c2 receives result … t2 … [[]]',
  ],
});

export const coordinatorFailsOver = figure({
  ...scenario(
    (store) => [
      store.start('c1', append('a/x'), append('b/x')),
      store.finish(),
      reboot('g1'),
      wait(MOMENT),
      wait(2 * PERIOD),
    ],
    filters.drop(beforeRetry('commit')),
  ),
  marks: ['g2 receives prepare', 'g1 receives vote', 'g1 restarts', 'g2 receives commit … locks=[]'],
});

export const deadlock = figure({
  ...scenario((store) => [
    store.start('c1', append('a/x'), append('b/x')),
    waitForHops(1),
    store.start('c2', append('b/x'), append('a/x')),
    wait(5 * PERIOD),
  ]),
  variant: 'waits-for-locks',
  marks: ['g1 receives execute', 'g2 receives execute', 'g2 receives prepare', 'g1 receives prepare'],
  never: ['… receives vote', '… receives result'],
});

const moveDuringCommit: lab.StoreScript = (store) => [
  store.start('c1', append('a/x'), append('b/x')),
  waitForHops(2),
  store.startMove('b', 'g3'),
  store.finish(),
  wait(PERIOD),
  store.commit('c1', get('a/x'), get('b/x')),
];

export const lockStaysBehind = figure({
  ...scenario(moveDuringCommit),
  variant: 'locks-stay-behind',
  hide: [...operator, '… receives ack', 'g3 receives commit … id:t2'],
  breaks: 'strictly-serializable',
  marks: ['g2 receives prepare', 'g3 receives install', 'g3 receives commit', 'c1 receives result … t2 … [[v1],[]]'],
});

export const lockMovesAlong = figure({
  ...scenario(moveDuringCommit),
  panels: ['(a)', '(b)', '(c)', '(d)'],
  marks: [
    'g2 receives prepare',
    'g2 receives move',
    'g3 receives install … holder:t1',
    'g3 receives commit … locks=[]',
  ],
});
