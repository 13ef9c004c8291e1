/** Lab 10's public tests: for each part, short scenarios, model checks and a storm. */
import { script, type Test } from '#course';
import * as lab from './index.ts';
import { costs } from './scenarios/costs.ts';

const { crash, cut, heal, isolate, reboot, wait } = script;
const { storeModel, storeScenario, storeStorm } = lab;
const { MOMENT, PERIOD, append, get, move, remove, settle, transaction, waitForHops } = lab;

const oneShard = [
  storeScenario('A', {
    id: 'first-transactions',
    title: 'appends and gets on each of two shards, and a delete on one',
    ownRule: lab.succeedsAlone,
    script: (store) => [
      store.commit('c1', append('a/x')),
      store.commit('c1', append('b/x')),
      store.commit('c2', get('a/x'), append('a/x'), get('a/x'), get('a/y')),
      store.commit('c2', remove('b/x'), append('b/x'), append('b/x')),
      store.commit('c1', get('b/x')),
    ],
  }),
  ...(['request', 'reply'] as const).map((lost) =>
    storeScenario('A', {
      id: `lost-${lost}`,
      title: `a ${lost} is lost, and then another client writes`,
      ownRule: lab.answered,
      script: (store) => [
        cut(lost === 'request' ? { from: 'c1' } : { to: 'c1' }),
        store.start('c1', append('a/x')),
        waitForHops(3),
        store.start('c2', append('a/x')),
        waitForHops(3),
        heal(),
        store.finish(),
        store.commit('c2', get('a/x')),
      ],
    }),
  ),
  storeScenario('A', {
    id: 'falling-ids',
    title: "the ids of a client's requests fall",
    script: (store) => [9, 5, 2].map((number) => [store.renumber(number), store.commit('c1', append('a/x'))]),
  }),
  storeScenario('A', {
    id: 'first-failover',
    title: 'a group fails over while the replies to a client are lost',
    script: (store) => [
      store.commit('c1', append('a/x')),
      cut({ to: 'c1' }),
      store.start('c1', append('a/x')),
      waitForHops(3),
      reboot('g1'),
      wait(MOMENT),
      heal(),
      store.finish(),
      store.commit('c1', get('a/x')),
    ],
  }),
  ...(['a', 'b'] as const).map((shard) =>
    storeScenario('A', {
      id: `only-shard-${shard}`,
      title: `only the owner of shard ${shard} can be reached`,
      ownRule: lab.shardsIndependent,
      script: (store) => [
        store.commit('c1', append(`${shard}/x`)),
        settle(),
        isolate(shard === 'a' ? 'g2' : 'g1'),
        store.commit('c1', append(`${shard}/x`)),
      ],
    }),
  ),
  storeModel('A', {
    id: 'two-clients',
    title: 'two clients use one key',
    requests: {
      c1: [transaction(1, [remove('a/x')]), transaction(3, [append('a/x')])],
      c2: [transaction(2, [append('a/x')]), transaction(4, [get('a/x')])],
    },
  }),
  storeStorm('A', {
    id: 'retries',
    title: 'lost, late and duplicated messages, and failovers',
    seeds: 10,
    hasFailovers: true,
  }),
];

const moves = [
  storeScenario('B', {
    id: 'first-move',
    title: 'a shard moves, moves to where it already is, and comes back',
    ownRule: lab.succeedsAlone,
    properties: [lab.shardsPlaced],
    script: (store) => [
      store.commit('c1', append('a/x')),
      ['g2', 'g2', 'g1'].map((to) => [store.move('a', to), store.commit('c1', append('a/x'))]),
      store.move('b', 'g1'),
      store.commit('c1', get('b/x')),
      settle(),
    ],
  }),
  storeScenario('B', {
    id: 'former-owner-gone',
    title: 'after a move, the former owner cannot be reached',
    ownRule: lab.shardsIndependent,
    script: (store) => [
      store.commit('c1', append('a/x')),
      store.move('a', 'g2'),
      settle(),
      store.commit('c1', append('a/x')),
      settle(),
      isolate('g1'),
      store.commit('c1', append('a/x')),
    ],
  }),
  storeScenario('B', {
    id: 'retry-after-move',
    title: 'a client is cut off just after its request, and meanwhile the shard is asked to move',
    script: (store) => [
      cut({ to: 'c1' }),
      store.start('c1', append('a/x')),
      waitForHops(2),
      cut({ from: 'c1' }),
      store.startMove('a', 'g2'),
      wait(3 * PERIOD),
      heal(),
      store.finish(),
      store.commit('c1', get('a/x')),
    ],
  }),
  storeScenario('B', {
    id: 'lost-transfer',
    title: 'the first messages to the new owner are lost',
    ownRule: lab.answered,
    script: (store) => [
      store.commit('c1', append('a/x')),
      cut({ to: 'g2' }),
      store.startMove('a', 'g2'),
      wait(2 * PERIOD),
      heal(),
      store.finish(),
      store.commit('c1', get('a/x')),
      store.move('a', 'g2'),
    ],
  }),
  storeScenario('B', {
    id: 'passing-through',
    title: 'a shard passes through g2, and the first messages from its next owner to g2 are lost',
    ownRule: lab.dataFreed,
    properties: [lab.dataFreed],
    takesSnapshots: true,
    script: (store) => [
      store.commit('c1', append('a/x', lab.PAYLOAD)),
      store.commit('c1', get('a/y')),
      settle(),
      store.move('a', 'g2'),
      settle(),
      cut({ from: 'g3', to: 'g2' }),
      store.startMove('a', 'g3'),
      wait(2 * PERIOD),
      heal(),
      store.finish(),
      store.move('a', 'g3'),
      wait(lab.DEADLINE * PERIOD),
    ],
  }),
  storeModel('B', {
    id: 'one-move',
    title: 'a shard moves during two transactions',
    requests: { c1: [transaction(1, [append('a/x')]), transaction(2, [get('a/x')])], o1: [move(1, 'a', 'g2')] },
  }),
  storeModel('B', {
    id: 'there-and-back',
    title: 'a shard moves away and back during a transaction',
    requests: {
      c1: [transaction(1, [append('a/x')])],
      o1: [move(1, 'a', 'g2'), move(2, 'a', 'g1')],
    },
  }),
  storeStorm('B', { id: 'moves', title: 'shards move under load', seeds: 30, hasMoves: true }),
];

const both = [append('a/x'), append('b/x')];
const writeSkew = {
  c1: [transaction(1, [get('a/x'), append('b/x')])],
  c2: [transaction(2, [get('b/x'), append('a/x')])],
};

const commits = [
  storeScenario('C', {
    id: 'two-groups',
    title: 'transactions across two groups, one at a time',
    ownRule: lab.succeedsAlone,
    script: (store) => [
      store.commit('c1', ...both),
      settle(),
      store.commit('c1', append('b/x'), get('a/x'), get('b/x'), remove('a/x')),
      settle(),
      store.commit('c1', get('a/x'), get('b/x')),
    ],
  }),
  storeScenario('C', {
    id: 'opposite-orders',
    title: 'two transactions need the same two keys, in opposite orders',
    script: (store) => [
      store.start('c1', append('a/x'), append('b/x')),
      store.start('c2', append('b/x'), append('a/x')),
      store.finish(),
      store.commit('c1', ...both),
    ],
  }),
  storeScenario('C', {
    id: 'lost-in-commit',
    title: 'at five points of a commit in turn, all messages are lost for a while',
    ownRule: lab.answered,
    script: (store) =>
      [1, 2, 3, 4, 5].map((hops) => [
        store.start('c1', ...both),
        waitForHops(hops),
        cut({}),
        wait(1.5 * PERIOD),
        heal(),
        store.finish(),
        store.commit('c2', ...both),
        settle(),
      ]),
  }),
  storeScenario('C', {
    id: 'no-conflicts',
    title: 'concurrent transactions share groups, but no shard',
    properties: [lab.noNeedlessAborts],
    owners: { a: 'g1', b: 'g2', c: 'g1', d: 'g2' },
    script: (store) => [
      store.start('c1', get('a/x'), append('a/x'), append('b/x'), append('b/x')),
      store.start('c2', append('d/x'), remove('c/x')),
      store.finish(),
      settle(),
      store.start('c1', get('a/x'), get('c/x')),
      store.start('c2', append('b/x')),
      store.start('c3', get('d/x')),
      store.finish(),
    ],
  }),
  storeScenario('C', {
    id: 'blocked-commit',
    title: 'a transaction needs an unreachable group, and another uses other shards',
    ownRule: lab.shardsIndependent,
    owners: { a: 'g1', b: 'g2', c: 'g2', d: 'g3' },
    script: (store) => [
      store.commit('c2', append('c/x'), append('d/x')),
      settle(),
      isolate('g1'),
      store.start('c1', append('b/x'), append('a/x')),
      wait(PERIOD),
      store.commit('c2', append('c/x'), append('d/x')),
    ],
  }),
  storeModel('C', {
    id: 'writer-and-reader',
    title: 'one transaction writes to two groups, and another reads from both',
    requests: { c1: [transaction(1, both)], c2: [transaction(2, [get('b/x'), get('a/x')])] },
  }),
  storeModel('C', { id: 'write-skew', title: 'each transaction reads what the other writes', requests: writeSkew }),
  storeStorm('C', { id: 'commits', title: 'transactions compete across groups', seeds: 30, crossesShards: true }),
];

const everything = { hasMoves: true, crossesShards: true, hasFailovers: true };

const together = [
  storeScenario('D', {
    id: 'commit-after-moves',
    title: 'the shards of a transaction move together, and apart again',
    ownRule: lab.succeedsAlone,
    properties: [lab.shardsPlaced],
    script: (store) => [
      store.move('b', 'g1'),
      store.commit('c1', ...both),
      settle(),
      store.move('a', 'g2'),
      store.move('b', 'g3'),
      store.commit('c1', ...both),
      settle(),
    ],
  }),
  ...(['a', 'b'] as const).map((shard) =>
    storeScenario('D', {
      id: `move-${shard}-in-commit`,
      title: `shard ${shard} is asked to move while a commit is stalled`,
      script: (store) => [
        store.start('c1', ...both),
        waitForHops(2),
        cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] }),
        store.startMove(shard, 'g3'),
        wait(0.6 * PERIOD),
        store.start('c2', append(`${shard}/x`)),
        wait(0.6 * PERIOD),
        heal('late'),
        store.finish(),
        store.commit('c2', ...both),
      ],
    }),
  ),
  storeScenario('D', {
    id: 'failover-in-commit',
    title: 'at four points of a commit in turn, both groups fail over',
    script: (store) =>
      [2, 3, 4, 5].map((hops) => [
        store.start('c1', ...both),
        waitForHops(hops),
        reboot('g1', 'g2'),
        wait(MOMENT),
        store.finish(),
        store.commit('c2', ...both),
        settle(),
      ]),
  }),
  storeScenario('D', {
    id: 'failover-in-move',
    title: 'during a move, the messages from the old owner to the new one are lost, and both fail over',
    ownRule: lab.answered,
    script: (store) => [
      store.commit('c1', append('a/x')),
      cut({ from: 'g1', to: 'g2' }),
      store.startMove('a', 'g2'),
      wait(0.6 * PERIOD),
      reboot('g1', 'g2'),
      wait(MOMENT),
      heal(),
      store.finish(),
      store.commit('c1', get('a/x')),
      store.move('a', 'g2'),
    ],
  }),
  storeModel('D', {
    id: 'commit-and-move',
    title: 'a shard moves during a commit',
    requests: { c1: [transaction(1, both), transaction(2, [get('b/x')])], o1: [move(1, 'b', 'g1')] },
  }),
  storeModel('D', {
    id: 'commit-and-failover',
    title: 'a group fails over during two commits',
    requests: writeSkew,
    hasFailover: true,
  }),
  storeStorm('D', { id: 'everything', title: 'commits, moves and failovers at once', seeds: 30, ...everything }),
  costs,
];

const onRaft = [
  storeScenario('E', {
    id: 'first-on-raft',
    title: 'each server of a group is down in turn, and then all servers restart',
    ownRule: lab.answered,
    script: (store) => [
      lab.membersOf('g1').map((server) => [crash(server), store.commit('c1', ...both), reboot(server), wait(MOMENT)]),
      store.move('a', 'g2'),
      reboot(...['g1', 'g2'].flatMap((group) => lab.membersOf(group))),
      wait(MOMENT),
      store.commit('c1', get('a/x'), get('b/x')),
    ],
  }),
  storeStorm('E', { id: 'on-raft', title: 'commits and moves while servers crash', seeds: 10, ...everything }),
];

export const publicTests: readonly Test[] = [...oneShard, ...moves, ...commits, ...together, ...onRaft];
