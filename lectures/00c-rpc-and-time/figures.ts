import type { RequestPlan } from '#course';
import { figure, filters } from '#figure';
import { atMostOnce } from './at-most-once.ts';
import { HastyServer, realTimeOrder, WaitingServer, Writer } from './commit-wait.ts';
import { Monitor, Sender } from './detector.ts';
import { agreement, General } from './generals.ts';
import { Grantor, Holder, LateHolder, oneHolder } from './lease.ts';
import { TimeClient, TimeServer } from './ntp.ts';
import { Client, ForgetfulServer, Server } from './rpc.ts';

const request = (at: number, node: string, type: string): RequestPlan => ({ at, node, request: { type } });
const typeOnly = ({ type }: { type: string }) => type;

const crashAfterCall = {
  properties: [atMostOnce],
  world: {
    nodes: [
      { id: 'c', role: 'client' },
      { id: 's', role: 'server' },
    ],
    network: { delay: 5, filters: [filters.drop({ type: 'result', window: [0, 20] })] },
    faults: [{ kind: 'crash', node: 's', at: 20, restartAfter: 5 }],
    requests: [request(5, 'c', 'pay')],
    until: 60,
  },
  label: ({ type, seq }: { type: string; seq?: number }) => (seq === undefined ? type : `${type} ${seq}`),
} as const;

export const forgottenCall = figure({
  ...crashAfterCall,
  roles: { client: Client, server: ForgetfulServer },
  state: ({ node, status }) => (node === 's' ? { last: status?.last } : {}),
  breaks: 'at-most-once',
  marks: ['s receives call … executed', 's crashes', 's receives call … executed', 'c receives result … succeeded'],
});

export const refusedCall = figure({
  ...crashAfterCall,
  roles: { client: Client, server: Server },
  state: ({ node, status }) => (node === 's' ? { ...status } : {}),
  marks: ['s receives call … executed', 's … incarnation=2', 's receives call … refused', 'c receives … unknown'],
});

export const lastMessage = figure({
  roles: { general: General },
  properties: [agreement],
  world: {
    nodes: [
      { id: 'a', role: 'general' },
      { id: 'b', role: 'general' },
    ],
    network: { delay: 5, filters: [filters.drop({ type: 'confirm' })] },
    requests: [request(5, 'a', 'plan')],
    until: 40,
  },
  label: ({ type, value }: { type: string; value?: string }) => value ?? type,
  breaks: 'agreement',
  marks: ['a receives ack … dropped', 'b: timer dawn … stay', 'a: timer dawn … attack'],
});

export const growingTimeout = figure({
  roles: { sender: Sender, monitor: Monitor },
  world: {
    nodes: [
      { id: 'q', role: 'sender' },
      { id: 'p', role: 'monitor' },
    ],
    network: { delay: 1, filters: [filters.delay({ nth: [2, 4] }, 9)] },
    faults: [{ kind: 'crash', node: 'q', at: 49.5 }],
    until: 100,
  },
  marks: [
    'p: timer silence … suspected=true',
    'p receives heartbeat … timeout=30',
    'q crashes',
    'p: timer silence … suspected=true',
  ],
  never: ['… timeout=60'],
  thenNever: ['… suspected=false'],
});

export const fourTimestamps = figure({
  roles: { client: TimeClient, server: TimeServer },
  world: {
    nodes: [
      { id: 'c', role: 'client', clock: { offset: 0 } },
      { id: 's', role: 'server', clock: { offset: 50 } },
    ],
    network: { delay: 2, filters: [filters.delay({ type: 'query' }, 8)] },
    requests: [request(10, 'c', 'measure')],
    until: 30,
  },
  label: ({ type, offset, delay }) => (type === 'estimate' ? `offset=${offset} delay=${delay}` : type),
  marks: ['c … t1=10', 's receives query … t2=68', 's: timer … t3=70', 'c receives time … delay=10, offset=53'],
});

const slowGrant = {
  properties: [oneHolder],
  world: {
    nodes: [
      { id: 'a', role: 'holder' },
      { id: 'g', role: 'grantor' },
      { id: 'b', role: 'holder' },
    ],
    network: { delay: 5, filters: [filters.delay({ to: 'a' }, 60)] },
    requests: [
      request(5, 'a', 'acquire'),
      request(125, 'b', 'acquire'),
      request(140, 'b', 'check'),
      request(150, 'a', 'check'),
    ],
    until: 160,
  },
  label: typeOnly,
} as const;

export const twoHolders = figure({
  ...slowGrant,
  roles: { holder: LateHolder, grantor: Grantor },
  breaks: 'one-holder',
  marks: ['g receives … freeAt=120', 'a receives grant … expiry=160', 'b … check … valid', 'a … check … valid'],
});

export const safeLease = figure({
  ...slowGrant,
  roles: { holder: Holder, grantor: Grantor },
  marks: ['a receives grant … expiry=95', 'b … check … valid', 'a … check … expired'],
});

const skewedServers = {
  properties: [realTimeOrder],
  world: {
    nodes: [
      { id: 's1', role: 'server', clock: { offset: 4 } },
      { id: 'c', role: 'client' },
      { id: 's2', role: 'server', clock: { offset: -4 } },
    ],
    network: { delay: 1 },
    requests: [request(99, 'c', 'begin')],
    until: 140,
  },
  label: typeOnly,
  to: 'c receives done',
} as const;

export const reversedStamps = figure({
  ...skewedServers,
  roles: { client: Writer, server: HastyServer },
  breaks: 'real-time-order',
  marks: ['s1 receives write … stamp=109', 'c receives done', 's2 receives write … stamp=103'],
});

export const commitWait = figure({
  ...skewedServers,
  roles: { client: Writer, server: WaitingServer },
  marks: ['s1 receives write … stamp=109', 's1: timer wait … clock=115', 's2 receives write … stamp=114'],
});
