/**
 * Small worlds for the tests of the search, with their numbers of states and the lengths of their shortest
 * counterexamples.
 */
import type { Json, NodeConstructor } from '#contract';
import type { WorldModel } from '../../../engine/model-checker/model.ts';
import { paxos } from '../models/paxos.ts';
import { twoPhase } from '../models/two-phase.ts';
import * as odd from './odd-models.ts';
import { ball, coins, players } from './small-games.ts';
import * as small from './small-models.ts';

export interface SmallProgram {
  readonly make: (Node: NodeConstructor) => { readonly [name: string]: unknown };
  /** Role → name of its class. */
  readonly roles: { readonly [role: string]: string };
}

/** A world, and what a search of it finds. */
export interface SmallWorld {
  readonly name: string;
  readonly program: SmallProgram;
  readonly model: Omit<WorldModel, 'network'>;
  /** Number of states on `set`, `multiset` and `fifo`. */
  readonly states: readonly [number, number, number];
  /** Rule → length of a shortest counterexample, on each network. */
  readonly violated?: readonly [object, object, object];
  /** The length of a shortest path to an exception. */
  readonly threw?: readonly [number, number, number];
}

export const ping: SmallProgram = { make: small.pingPong, roles: { pinger: 'Pinger', ponger: 'Ponger' } };
const pingNodes = (options: { [key: string]: Json }) => [
  { id: 'a', role: 'pinger', options: { to: 'b', tries: 3, ...options } },
  { id: 'b', role: 'ponger' },
];
export const ring: SmallProgram = { make: small.tokenRing, roles: { member: 'Member' } };
export const members = (count: number, options: { [key: string]: Json }) =>
  Array.from({ length: count }, (_, i) => ({ id: `p${i + 1}`, role: 'member', options: { rounds: 2, ...options } }));
export const counter: SmallProgram = { make: small.counter, roles: { counter: 'Counter' } };
const add = (at: number) => ({ at, node: 'c', request: { type: 'add' } });
export const lock: SmallProgram = { make: small.lock, roles: { locker: 'Locker' } };
export const lockers = (options: { [key: string]: Json }) =>
  ['p1', 'p2'].map((id) => ({ id, role: 'locker', options }));
export const election: SmallProgram = { make: small.election, roles: { candidate: 'Candidate', voter: 'Voter' } };
export const voters = (options: { [key: string]: Json }) => [
  { id: 'c1', role: 'candidate', options: { voter: 'v' } },
  { id: 'c2', role: 'candidate', options: { voter: 'v' } },
  { id: 'v', role: 'voter', options },
];
export const commit: SmallProgram = { make: twoPhase, roles: { rm: 'ResourceManager', tm: 'TransactionManager' } };
const synod: SmallProgram = { make: paxos, roles: { acceptor: 'Acceptor', proposer: 'Proposer' } };
export const acceptors = ['a1', 'a2', 'a3'];

const clerk: SmallProgram = { make: odd.clerk, roles: { clerk: 'Clerk' } };
const ask = (at: number) => ({ at, node: 'k', request: { type: 'word', n: at } });
const alarms: SmallProgram = { make: odd.alarms, roles: { alarms: 'Alarms' } };

const worlds: readonly SmallWorld[] = [
  {
    name: 'ping-pong',
    program: ping,
    model: { nodes: pingNodes({}), properties: [small.reportedOnce, small.reportedInTheEnd] },
    states: [9, 19, 19],
  },
  {
    name: 'ping-pong that reports each answer',
    program: ping,
    model: { nodes: pingNodes({ wrong: true }), properties: [small.reportedOnce] },
    states: [12, 19, 19],
    violated: [{ 'reported-once': 3 }, { 'reported-once': 5 }, { 'reported-once': 5 }],
  },
  {
    name: 'ping-pong with crashes',
    program: ping,
    model: {
      nodes: pingNodes({}),
      crashes: { most: 1 },
      properties: [small.reportedOnce, small.reportedInTheEnd],
    },
    states: [36, 241, 241],
    violated: [
      { 'reported-once': 5 },
      { 'reported-in-the-end': 7, 'reported-once': 6 },
      { 'reported-in-the-end': 7, 'reported-once': 6 },
    ],
  },
  {
    name: 'a ball game without end',
    program: ball,
    model: { nodes: players({}), properties: [small.reportedInTheEnd] },
    states: [6, 4, 4],
    violated: [{ 'reported-in-the-end': 2 }, { 'reported-in-the-end': 0 }, { 'reported-in-the-end': 0 }],
  },
  {
    name: 'a ball game that goes on only while nobody whistles',
    program: ball,
    model: { nodes: players({ whistle: 'always' }), properties: [small.reportedInTheEnd] },
    states: [24, 16, 16],
  },
  {
    name: 'a ball game in which each may always whistle without the ball',
    program: ball,
    model: { nodes: players({ whistle: 'with-ball' }), properties: [small.reportedInTheEnd] },
    states: [19, 16, 16],
    violated: [{ 'reported-in-the-end': 2 }, { 'reported-in-the-end': 0 }, { 'reported-in-the-end': 0 }],
  },
  {
    name: 'two coins',
    program: coins,
    model: {
      nodes: players({}),
      randoms: { outcomes: [0, 0.5] },
      crashes: { most: 1 },
      properties: [small.reportedOnce, small.reportedInTheEnd],
    },
    states: [128, 232, 182],
    violated: [{ 'reported-in-the-end': 2, 'reported-once': 2 }, { 'reported-once': 2 }, { 'reported-once': 2 }],
  },
  {
    name: 'a token ring',
    program: ring,
    model: { nodes: members(3, {}), properties: [small.oneHolder] },
    states: [88, 12, 12],
    violated: [{ 'one-holder': 3 }, {}, {}],
  },
  {
    name: 'a token ring whose first node keeps the token',
    program: ring,
    model: { nodes: members(3, { wrong: true }), properties: [small.oneHolder] },
    states: [1351, 410, 106],
    violated: [{ 'one-holder': 2 }, { 'one-holder': 2 }, { 'one-holder': 2 }],
  },
  {
    name: 'a counter that crashes twice',
    program: counter,
    model: {
      nodes: [{ id: 'c', role: 'counter' }],
      requests: [add(1), add(2), add(3)],
      crashes: { most: 2 },
      properties: [small.neverBack],
    },
    states: [56, 56, 56],
  },
  {
    name: 'a counter with lazy writes',
    program: counter,
    model: {
      nodes: [{ id: 'c', role: 'counter', options: { lazy: true } }],
      requests: [add(1), add(2), { at: 3, node: 'c', request: { type: 'read' } }],
      crashes: { most: 1 },
      properties: [small.neverBack],
    },
    states: [28, 28, 28],
    violated: [{ 'never-back': 4 }, { 'never-back': 4 }, { 'never-back': 4 }],
  },
  {
    name: 'a lock',
    program: lock,
    model: { nodes: lockers({}), workload: small.lockUsers, properties: [small.oneHolder] },
    states: [87, 48, 34],
    violated: [{ 'one-holder': 6 }, { 'one-holder': 6 }, {}],
  },
  {
    name: 'a lock that lets both in',
    program: lock,
    model: { nodes: lockers({ wrong: true }), workload: small.lockUsers, properties: [small.oneHolder] },
    states: [73, 46, 48],
    violated: [{ 'one-holder': 6 }, { 'one-holder': 6 }, { 'one-holder': 6 }],
  },
  {
    name: 'an election',
    program: election,
    model: {
      nodes: voters({}),
      crashes: { most: 2, among: ['v'] },
      properties: [small.oneLeader, small.votedAndBack],
    },
    states: [47, 105, 105],
  },
  {
    name: 'an election whose voter sends before it writes',
    program: election,
    model: { nodes: voters({ wrong: true }), crashes: { most: 1, among: ['v'] }, properties: [small.oneLeader] },
    states: [33, 63, 63],
    violated: [{ 'one-leader': 5 }, { 'one-leader': 5 }, { 'one-leader': 5 }],
  },
  {
    name: 'the same without crashes',
    program: election,
    model: { nodes: voters({ wrong: true }), properties: [small.oneLeader] },
    states: [5, 9, 9],
  },
  {
    name: 'two-phase commit',
    program: commit,
    model: {
      nodes: [...['rm1', 'rm2'].map((id) => ({ id, role: 'rm', options: { tm: 'tm' } })), { id: 'tm', role: 'tm' }],
      properties: [small.oneDecision],
    },
    states: [56, 84, 84],
  },
  {
    name: 'Paxos, one crash',
    program: synod,
    model: {
      nodes: [
        ...acceptors.map((id) => ({ id, role: 'acceptor' })),
        { id: 'q1', role: 'proposer', options: { acceptors, n: 1 } },
        { id: 'q2', role: 'proposer', options: { acceptors, n: 2 } },
      ],
      crashes: { most: 1, among: ['a1'] },
      properties: [small.oneDecision],
      bounds: { depth: 7 },
    },
    states: [1109, 1817, 1727],
  },
  {
    name: 'a clerk that leaves notes to itself',
    program: clerk,
    model: {
      nodes: [
        { id: 'k', role: 'clerk', options: { peer: 'l' } },
        { id: 'l', role: 'clerk' },
      ],
      requests: [ask(1), ask(2)],
      crashes: { most: 1, among: ['k'] },
      properties: [odd.heardInOrder, odd.silenced],
    },
    states: [97, 103, 95],
  },
  {
    name: 'alarms in the order that their durations allow',
    program: alarms,
    model: { nodes: [{ id: 'm', role: 'alarms' }], timers: 'ordered', properties: [odd.shortFirst] },
    states: [15, 15, 15],
  },
  {
    name: 'alarms in any order',
    program: alarms,
    model: { nodes: [{ id: 'm', role: 'alarms' }], properties: [odd.shortFirst] },
    states: [41, 41, 41],
    violated: [{ 'short-first': 1 }, { 'short-first': 1 }, { 'short-first': 1 }],
  },
  {
    name: 'a clerk that stumbles over the third word',
    program: clerk,
    model: {
      nodes: [
        { id: 'k', role: 'clerk', options: { peer: 'l' } },
        { id: 'l', role: 'clerk', options: { stumbles: 3 } },
      ],
      requests: [ask(1), ask(2), ask(3)],
      properties: [odd.heardInOrder],
    },
    states: [21, 23, 21],
    threw: [10, 10, 12],
  },
  {
    name: 'a token ring, as far as the third hand',
    program: ring,
    model: { nodes: members(3, {}), properties: [small.oneHolder], prunes: [odd.pastThreeHands] },
    states: [4, 4, 4],
    violated: [{ 'one-holder': 3 }, {}, {}],
  },
  {
    name: 'a clerk silenced before its first effect',
    program: clerk,
    model: {
      nodes: [
        { id: 'k', role: 'clerk', options: { peer: 'l' } },
        { id: 'l', role: 'clerk' },
      ],
      requests: [ask(1)],
      crashes: { most: 1 },
      properties: [odd.neverSilenced],
    },
    states: [26, 27, 27],
    violated: [{ 'never-silenced': 2 }, { 'never-silenced': 2 }, { 'never-silenced': 2 }],
  },
  {
    name: 'a voter silenced after its last effect',
    program: election,
    model: { nodes: voters({}), crashes: { most: 1 }, properties: [odd.voteIsShown] },
    states: [37, 103, 103],
    violated: [{ 'vote-is-shown': 1 }, { 'vote-is-shown': 1 }, { 'vote-is-shown': 1 }],
  },
  {
    name: 'a voter that crashes only between handlers',
    program: election,
    model: { nodes: voters({}), crashes: { most: 1, betweenHandlers: true }, properties: [odd.voteIsShown] },
    states: [23, 73, 73],
  },
];

export const smallWorlds: readonly SmallWorld[] = worlds.map((world) => ({
  ...world,
  model: { ...world.model, properties: [...world.model.properties, odd.unbroken] },
}));
