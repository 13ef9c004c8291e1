import type { RequestPlan } from '#course';
import { figure, filters } from '#figure';
import { agreement, Follower, Leader } from './consensus.ts';
import {
  Caller,
  isLinearizable,
  isSequential,
  LocalReplica,
  type Message,
  OrderedReplica,
  Orderer,
  Server,
} from './registers.ts';

const write = (at: number, node: string, key: string, value: number): RequestPlan => ({
  at,
  node,
  request: { type: 'write', id: `${node}${at}`, key, value },
});
const read = (at: number, node: string, key: string): RequestPlan => ({
  at,
  node,
  request: { type: 'read', id: `${node}${at}`, key },
});

const history = {
  operations: true,
  // A copy's new value would only repeat the write or update in the same row.
  state: () => ({}),
  label: (it: Message) => (it.type === 'read' ? `read ${it.key}` : `${it.type} ${it.key}=${it.value}`),
};
const aroundServer = [
  { id: 'a', role: 'client' },
  { id: 's', role: 'server' },
  { id: 'b', role: 'client' },
];
const pair = [
  { id: 'a', role: 'replica' },
  { id: 'b', role: 'replica' },
];

export const oneCopy = figure({
  ...history,
  roles: { client: Caller, server: Server },
  properties: [isLinearizable],
  world: {
    nodes: aroundServer,
    network: { delay: 2, filters: [filters.delay({ to: 'b', nth: 1 }, 12)] },
    requests: [read(1, 'b', 'x'), write(5, 'a', 'x', 7), read(18, 'b', 'x')],
    until: 30,
  },
  marks: ['s receives read', 's receives write … x=7', 'b receives done … value=0', 'b receives done … value=7'],
});

export const laggingCopy = figure({
  ...history,
  roles: { client: OrderedReplica, server: Orderer },
  properties: [isLinearizable, isSequential],
  breaks: 'linearizable',
  isIncorrect: false,
  keeps: ['sequential'],
  world: {
    nodes: aroundServer,
    network: { delay: 2, filters: [filters.delay({ to: 'b' }, 12)] },
    requests: [write(1, 'a', 'x', 7), read(8, 'b', 'x'), write(10, 'b', 'y', 8), read(27, 'b', 'x')],
    until: 30,
  },
  marks: [
    'a receives update … done',
    'b … read … done … value=0',
    'b receives update … done … y=8',
    'b … read … done … value=7',
  ],
});

export const twoOrders = figure({
  ...history,
  roles: { replica: LocalReplica },
  properties: [isSequential],
  world: {
    nodes: pair,
    network: { delay: 5, fifo: true },
    requests: [write(1, 'a', 'x', 7), write(2, 'b', 'x', 8), read(10, 'a', 'x'), read(11, 'b', 'x')],
    until: 20,
  },
  breaks: 'sequential',
  isIncorrect: false,
  marks: ['a … write … x=7', 'b … write … x=8', 'a … read … done … value=8', 'b … read … done … value=7'],
});

export const effectFirst = figure({
  ...history,
  roles: { replica: LocalReplica },
  properties: [isSequential],
  world: {
    nodes: pair,
    network: { delay: 2, filters: [filters.delay({ nth: 1 }, 12)] },
    requests: [write(1, 'a', 'x', 7), write(3, 'a', 'y', 8), read(7, 'b', 'y'), read(9, 'b', 'x'), read(15, 'b', 'x')],
    until: 20,
  },
  breaks: 'sequential',
  isIncorrect: false,
  marks: ['b … read … done … value=8', 'b … read … done … value=0', 'b … read … done … value=7'],
});

export const partitioned = figure({
  ...history,
  roles: { replica: LocalReplica },
  properties: [isLinearizable],
  world: {
    nodes: pair,
    network: { delay: 2 },
    faults: [{ kind: 'partition', at: 5, for: 100, sides: [['a'], ['b']] }],
    requests: [write(10, 'a', 'x', 7), read(50, 'b', 'x')],
    until: 60,
  },
  breaks: 'linearizable',
  isIncorrect: false,
  marks: ['a … write … done … x=7', 'b … read … done … value=0'],
  never: ['b receives'],
});

const consensus = {
  roles: { leader: Leader, follower: Follower },
  properties: [agreement],
  label: ({ type, value }: { type: string; value: number }) => `${type} ${value}`,
};
const leaderAndFollower = [
  { id: 'a', role: 'leader' },
  { id: 'b', role: 'follower' },
];
const propose = (at: number, node: string, value: number): RequestPlan => ({
  at,
  node,
  request: { type: 'propose', value },
});

export const crashedLeader = figure({
  ...consensus,
  world: {
    nodes: leaderAndFollower,
    network: { delay: 5 },
    faults: [{ kind: 'crash', node: 'a', at: 2 }],
    requests: [propose(1, 'b', 1)],
    until: 40,
  },
  marks: ['a crashes', 'b: timer silence … decide … value=1'],
});

export const slowLeader = figure({
  ...consensus,
  world: {
    nodes: leaderAndFollower,
    network: { delay: 30 },
    requests: [propose(1, 'b', 1), propose(2, 'a', 0)],
    until: 40,
  },
  breaks: 'agreement',
  isIncorrect: false,
  marks: ['a … decide … value=0', 'b: timer silence … decide … value=1', 'b receives propose'],
});
