/** The figures of chapter 08: the lab's solution and one known-wrong variant, in small scenarios. */
import type { AnyProperty, Fault } from '#course';
import { type Figure, figure, type NodeId, script } from '#figure';
import * as redis from '#lab/08-redis';
import type { Command, Entry, Message, Reply, ServerStatus } from '../../labs/08-redis/messages.ts';
import { acknowledgedKept, confirmedKept } from './rules.ts';

const { calm, get, sentinels, servers, set } = redis;
const { ask, crash, discard, heal, hold, pause, restart, resume, wait } = script;

type State = NonNullable<Figure['state']>;

/** The first server is the master. */
const monitored = (ids: NodeId[], count = 1) => [...servers(ids), ...sentinels(count, ids, { quorum: 1 })];

const partition = (at: number, until: number, ...sides: [NodeId[], NodeId[]]): { faults: Fault[] } => ({
  faults: [{ kind: 'partition', at, for: until - at, sides }],
});

const keysOf = (data: ServerStatus['data']) => `[${data.map(([key]) => key).join(' ')}]`;
const entryOf = (it: Entry) => (it.type === 'mark' ? it.state : `${it.type} ${it.key}`);

function label(it: Message | Command | Reply): string {
  switch (it.type) {
    case 'set':
    case 'get':
      return `${it.type} ${it.key}${it.asking ? ' with ASKING' : ''}`;
    case 'restore':
    case 'restored':
      return `${it.type} ${it.key}`;
    case 'wait':
      return `WAIT ${it.replicas} by ${it.client}`;
    case 'value':
      return `value ${it.value}`;
    case 'waited':
      return `${it.replicas}`;
    case 'error':
      return it.code;
    case 'stream':
      return it.entries.map(entryOf).join(', ');
    case 'ack':
      return `ack ${it.offset}`;
    case 'fullResync':
      return `fullResync ${keysOf(it.data)}`;
    case 'replicaOf':
      return `replicaOf ${it.master ?? 'no one'}`;
    case 'pong':
      return `pong ${it.master === null ? 'master' : 'replica'}`;
    case 'downReply':
      return `isDown=${it.isDown}`;
    case 'hello':
      return `hello ${it.master}@${it.configEpoch}`;
    case 'askVote':
    case 'askFailover':
    case 'vote':
      return `${it.type} ${it.epoch}`;
    case 'heartbeat':
    case 'update':
      return `${it.type} ${it.claim.owner}@${it.claim.epoch}`;
    case 'fail':
    case 'ask':
    case 'moved':
      return `${it.type} ${it.node}`;
    default:
      return it.type;
  }
}

const serverOrSentinel: State = ({ status: { master, data, sees, configEpoch } }) =>
  data
    ? { follows: master ?? 'no one', data: keysOf(data) }
    : { sees: sees === 'up' ? sees : sees.toUpperCase(), master: `${master}@${configEpoch}` };

/** The tests supply the protocol. The runs stop too early for the rules about how things end. */
const partB = { lab: '08', test: 'first-failover', properties: redis.judging('B'), state: serverOrSentinel, label };
const partC = { lab: '08', test: 'first-election', properties: redis.judging('C'), label };
const partD = { lab: '08', test: 'source-fails-over', properties: redis.judging('D'), label };

/** The run violates this rule, and none of the lab's. */
const losing = (rule: AnyProperty) => ({
  ...partB,
  properties: [...partB.properties, rule],
  breaks: rule.id,
  isIncorrect: false,
  keeps: partB.properties.map(({ id }) => id),
});

const routine = [
  '… timer tick fires',
  '… timer psync fires',
  '… timer "give up" fires',
  '… receives psync',
  '… receives ping',
  '… receives pong',
  '… receives hello',
  '… receives heartbeat',
  '… lost',
];

/** For figures in which the election is not the point. */
const routineAndElection = [...routine, '… timer stand fires', '… timer promote fires'];

export const lostTail = figure({
  ...losing(acknowledgedKept),
  // SDOWN and ODOWN have not been introduced yet.
  state: (view) => (view.status.data ? serverOrSentinel(view) : {}),
  world: calm(monitored(['a', 'b']), 7),
  script: [
    wait(110),
    ask('a', set(1, 'x')),
    wait(10),
    hold({ type: 'stream' }),
    ask('a', set(2, 'y')),
    wait(1),
    crash('a'),
    discard({ type: 'stream' }),
  ],
  from: 'a is asked set',
  marks: ['b receives stream … key=x', 'a is asked … key=y … outputs ok', 'b receives replicaOf(master=null)'],
  never: ['b receives … key=y'],
  hide: routineAndElection,
});

export const replicaReads = figure({
  ...partB,
  world: calm(servers(['a', 'b', 'c']), 1),
  script: [
    wait(10),
    hold({ from: 'a', to: 'b' }),
    ask('a', set(1, 'x')),
    wait(6),
    ask('c', get(2, 'x')),
    wait(2),
    ask('b', get(3, 'x')),
    wait(2),
    heal('late'),
  ],
  from: 'a is asked set',
  marks: ['a is asked set … outputs ok', 'c is asked get … value=v1', 'b is asked get … value=null'],
  to: 'b receives stream',
});

export const waitCounts = figure({
  ...partB,
  world: calm(servers(['a', 'b']), 1),
  script: [
    wait(10),
    ask('a', set(1, 'x', 'c1')),
    wait(1),
    ask('a', redis.waitCommand(2, 1, 20, 'c1')),
    wait(9),
    pause('b'),
    ask('a', set(3, 'y', 'c1')),
    wait(1),
    ask('a', redis.waitCommand(4, 1, 20, 'c1')),
    wait(29),
    ask('a', redis.waitCommand(5, 1, 20, 'c2')),
  ],
  from: 'a is asked set',
  marks: [
    'a receives ack … waited(id=2, replicas=1)',
    'a: timer … waited(id=4, replicas=0)',
    'a is asked wait … client=c2 … waited(id=5, replicas=1)',
  ],
  never: ['b receives … key=y'],
});

/** Three sentinels that time out one after another. */
const staggered = [210, 250, 500].flatMap((downAfter, i) => sentinels(3, ['a', 'b'], { downAfter })[i] ?? []);

export const failover = figure({
  ...partB,
  world: calm([...servers(['a', 'b']), ...staggered], 7),
  script: [wait(110), crash('a')],
  from: 'a crashes',
  marks: [
    's1: timer silence … sees=sdown',
    's1 receives isDown … from s2 … isDown=true',
    's2 receives downReply … from s1 … sees=odown',
    's3 receives askVote … sends vote(epoch=1) to s2 … sees=up',
    'b receives replicaOf(master=null) from s2',
    's2 receives pong(master=null … sends hello(master=b, configEpoch=1',
    's3 receives hello(master=b … status master=b',
  ],
  hide: [...routine, '… receives isDown', '… receives downReply'],
});

export const noMajority = figure({
  ...partB,
  variant: 'quorum-is-enough',
  breaks: 'one-master-per-epoch',
  state: ({ status: { master, data, configEpoch } }) => (data ? {} : { master: `${master}@${configEpoch}` }),
  world: calm(monitored(['a', 'b', 'c'], 2), 9, partition(10, 500, ['b', 's1'], ['c', 's2'])),
  script: [wait(9), crash('a')],
  from: 'a crashes',
  marks: [
    's2 receives pong … status master=c, configEpoch=1',
    's1 receives pong … status master=b, configEpoch=1',
    's1: timer tick … hello(master=b, configEpoch=1, currentEpoch=1) to s2;',
    's2 receives hello(master=b, configEpoch=1',
  ],
  never: ['s2 … status master=b', 's1 … status master=c'],
  hide: routineAndElection,
});

export const twoMasters = figure({
  ...losing(acknowledgedKept),
  world: calm(monitored(['a', 'b']), 14, partition(120, 700, ['a'], ['b', 's1'])),
  script: [wait(110), ask('a', set(1, 'x')), wait(540), ask('b', set(2, 'y')), wait(10), ask('a', set(3, 'z'))],
  from: 'a is asked set',
  marks: [
    'b receives replicaOf(master=null)',
    's1 receives pong … status master=b',
    'b is asked … key=y … outputs ok',
    'a is asked … key=z … outputs ok',
    's1 receives pong(master=null … from a … sends replicaOf(master=b)',
    'a receives fullResync … status … data=[[x,v1],[y,v2]]',
  ],
  hide: routineAndElection,
});

export const confirmedAndLost = figure({
  ...losing(confirmedKept),
  world: calm(monitored(['a', 'b', 'c']), 8),
  script: [
    wait(110),
    hold({ from: 'a', to: 'c' }),
    ask('a', set(1, 'x', 'c1')),
    wait(1),
    ask('a', redis.waitCommand(2, 1, 20, 'c1')),
    wait(9),
    crash('a'),
    discard({ from: 'a', to: 'c' }),
    pause('b'),
    wait(530),
    resume('b'),
  ],
  from: 'a is asked set',
  marks: [
    'a receives ack … from b … waited(id=2, replicas=1)',
    'b pauses',
    'c receives replicaOf(master=null)',
    's1 receives pong … sends replicaOf(master=c) to b',
    'b receives fullResync … status … data=[]',
  ],
  hide: routineAndElection,
});

/** a1 owns slot 0. */
const ownerOf: State = ({ status: { slots } }) => ({ owner: `${slots[0].owner}@${slots[0].epoch}` });

const masterReturns = {
  ...partC,
  world: calm(redis.cluster(redis.shardsOf([2, 1, 1])), 9),
  script: [wait(110), crash('a1'), wait(350), restart('a1')],
};

export const gossipFailure = figure({
  ...masterReturns,
  state: ({ status: { failed } }) => ({ failed }),
  label: (it) => (it.type === 'heartbeat' ? `suspects [${it.suspects}]` : label(it)),
  from: 'a1 crashes',
  marks: [
    'c1: timer tick … suspects=[a1]',
    'a2 receives heartbeat … suspects=[a1]) from c1',
    'b1 receives heartbeat … suspects=[a1]) from c1 … sends fail(node=a1)',
    'a2 receives fail … sets timer stand',
  ],
  never: ['a2 … sends fail'],
  to: 'c1 receives fail',
  hide: ['… suspects=[]', '… psync', '… lost'],
});

export const staleClaim = figure({
  ...masterReturns,
  state: ownerOf,
  from: 'a2: timer stand',
  marks: [
    'a2: timer stand … askFailover(epoch=4',
    'a2 receives vote(epoch=4) … heartbeat(claim={owner:a2,epoch:4',
    'a1: timer tick … heartbeat(claim={owner:a1,epoch:1',
    'a1 receives update … status master=a2',
  ],
  thenNever: ['… status … owner:a1'],
  hide: ['… timer psync fires', '… heartbeat(claim={owner:b1', '… heartbeat(claim={owner:c1', '… lost'],
});

const shards = redis.shardsOf([2, 2, 1]);
const setSlot = (id: number, state: string, shard: number) => ({ type: 'setSlot', id, slot: 0, state, shard });

export const movingSlot = figure({
  ...partD,
  // With six slots, y is in slot 0.
  world: calm(redis.cluster(shards, { slots: redis.slotTable(shards, 6) }), 5),
  script: [
    wait(400),
    ask('a1', set(1, 'y')),
    ask('b1', setSlot(2, 'importing', 0)),
    wait(10),
    ask('a1', setSlot(3, 'migrating', 1)),
    wait(7),
    ask('a1', set(4, 'y')),
    wait(9.5),
    ask('a1', set(5, 'y')),
    wait(1),
    ask('b1', { ...set(6, 'y'), asking: true }),
    wait(5),
    ask('a1', get(7, 'y')),
  ],
  state: (view) => ({ data: keysOf(view.status.data), ...ownerOf(view) }),
  from: 'a1 is asked setSlot',
  marks: [
    'a1 receives ack … sends restore(key=y',
    'a1 is asked set … TRYAGAIN',
    'a1 receives restored … delete(key=y)',
    'a1 is asked set … outputs ask … node=b1',
    'b1 is asked set … asking=true … outputs ok',
    'b1 receives handOver … claim={owner:b1,epoch:4',
    'a1 receives heartbeat(claim={owner:b1,epoch:4',
    'a1 is asked get … outputs moved … node=b1',
  ],
  hide: routine,
});
