/** Lab 10's public tests: for each part, short scenarios, model checks and a storm. */
import type { Test } from '#course';
import * as lab from './index.ts';
import { costs } from './scenarios/costs.ts';

const { append, get, move, remove, storeModel, storeScenario, storeStorm, transaction } = lab;

const oneShard = [
  storeScenario('A', {
    id: 'first-transactions',
    title: 'appends and gets on each of two shards, and a delete on one',
    rule: lab.succeedsAlone,
    script(s) {
      s.commit('c1', append('a/x'));
      s.commit('c1', append('b/x'));
      s.commit('c2', get('a/x'), append('a/x'), get('a/x'), get('a/y'));
      s.commit('c2', remove('b/x'), append('b/x'), append('b/x'));
      s.commit('c1', get('b/x'));
    },
  }),
  ...(['request', 'reply'] as const).map((lost) =>
    storeScenario('A', {
      id: `lost-${lost}`,
      title: `a ${lost} is lost, and then another client writes`,
      rule: lab.answered,
      script(s) {
        s.cut(lost === 'request' ? { from: 'c1' } : { to: 'c1' });
        s.start('c1', append('a/x'));
        s.waitForHops(3);
        s.start('c2', append('a/x'));
        s.waitForHops(3);
        s.heal();
        s.finish();
        s.commit('c2', get('a/x'));
      },
    }),
  ),
  storeScenario('A', {
    id: 'falling-ids',
    title: "the ids of a client's requests fall",
    script(s) {
      for (const number of [9, 5, 2]) {
        s.renumber(number);
        s.commit('c1', append('a/x'));
      }
    },
  }),
  storeScenario('A', {
    id: 'first-failover',
    title: 'a group fails over while the replies to a client are lost',
    script(s) {
      s.commit('c1', append('a/x'));
      s.cut({ to: 'c1' });
      s.start('c1', append('a/x'));
      s.waitForHops(3);
      s.restart('g1');
      s.heal();
      s.finish();
      s.commit('c1', get('a/x'));
    },
  }),
  ...(['a', 'b'] as const).map((shard) =>
    storeScenario('A', {
      id: `only-shard-${shard}`,
      title: `only the owner of shard ${shard} can be reached`,
      rule: lab.shardsIndependent,
      script(s) {
        s.commit('c1', append(`${shard}/x`));
        s.settle();
        s.isolate(shard === 'a' ? 'g2' : 'g1');
        s.commit('c1', append(`${shard}/x`));
      },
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
  storeStorm('A', 'retries', 'lost, late and duplicated messages, and failovers', 10, { hasFailovers: true }),
];

const moves = [
  storeScenario('B', {
    id: 'first-move',
    title: 'a shard moves, moves to where it already is, and comes back',
    rule: lab.succeedsAlone,
    properties: [lab.shardsPlaced],
    script(s) {
      s.commit('c1', append('a/x'));
      for (const to of ['g2', 'g2', 'g1']) {
        s.move('a', to);
        s.commit('c1', append('a/x'));
      }
      s.move('b', 'g1');
      s.commit('c1', get('b/x'));
      s.settle();
    },
  }),
  storeScenario('B', {
    id: 'former-owner-gone',
    title: 'after a move, the former owner cannot be reached',
    rule: lab.shardsIndependent,
    script(s) {
      s.commit('c1', append('a/x'));
      s.move('a', 'g2');
      s.settle();
      s.commit('c1', append('a/x'));
      s.settle();
      s.isolate('g1');
      s.commit('c1', append('a/x'));
    },
  }),
  storeScenario('B', {
    id: 'retry-after-move',
    title: 'a client is cut off just after its request, and meanwhile the shard is asked to move',
    script(s) {
      s.cut({ to: 'c1' });
      s.start('c1', append('a/x'));
      s.waitForHops(2);
      s.cut({ from: 'c1' });
      s.startMove('a', 'g2');
      s.wait(3);
      s.heal();
      s.finish();
      s.commit('c1', get('a/x'));
    },
  }),
  storeScenario('B', {
    id: 'lost-transfer',
    title: 'the first messages to the new owner are lost',
    rule: lab.answered,
    script(s) {
      s.commit('c1', append('a/x'));
      s.cut({ to: 'g2' });
      s.startMove('a', 'g2');
      s.wait(2);
      s.heal();
      s.finish();
      s.commit('c1', get('a/x'));
      s.move('a', 'g2');
    },
  }),
  storeScenario('B', {
    id: 'passing-through',
    title: 'a shard passes through g2, and the first messages from its next owner to g2 are lost',
    rule: lab.dataFreed,
    properties: [lab.dataFreed],
    takesSnapshots: true,
    script(s) {
      s.commit('c1', append('a/x', lab.PAYLOAD));
      s.commit('c1', get('a/y'));
      s.settle();
      s.move('a', 'g2');
      s.settle();
      s.cut({ from: 'g3', to: 'g2' });
      s.startMove('a', 'g3');
      s.wait(2);
      s.heal();
      s.finish();
      s.move('a', 'g3');
      s.wait(lab.DEADLINE);
    },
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
  storeStorm('B', 'moves', 'shards move under load', 30, { hasMoves: true }),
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
    rule: lab.succeedsAlone,
    script(s) {
      s.commit('c1', ...both);
      s.settle();
      s.commit('c1', append('b/x'), get('a/x'), get('b/x'), remove('a/x'));
      s.settle();
      s.commit('c1', get('a/x'), get('b/x'));
    },
  }),
  storeScenario('C', {
    id: 'opposite-orders',
    title: 'two transactions need the same two keys, in opposite orders',
    script(s) {
      s.start('c1', append('a/x'), append('b/x'));
      s.start('c2', append('b/x'), append('a/x'));
      s.finish();
      s.commit('c1', ...both);
    },
  }),
  storeScenario('C', {
    id: 'lost-in-commit',
    title: 'at five points of a commit in turn, all messages are lost for a while',
    rule: lab.answered,
    script(s) {
      for (let hops = 1; hops <= 5; hops++) {
        s.start('c1', ...both);
        s.waitForHops(hops);
        s.cut({});
        s.wait(1.5);
        s.heal();
        s.finish();
        s.commit('c2', ...both);
        s.settle();
      }
    },
  }),
  storeScenario('C', {
    id: 'no-conflicts',
    title: 'concurrent transactions share groups, but no shard',
    properties: [lab.noNeedlessAborts],
    owners: { a: 'g1', b: 'g2', c: 'g1', d: 'g2' },
    script(s) {
      s.start('c1', get('a/x'), append('a/x'), append('b/x'), append('b/x'));
      s.start('c2', append('d/x'), remove('c/x'));
      s.finish();
      s.settle();
      s.start('c1', get('a/x'), get('c/x'));
      s.start('c2', append('b/x'));
      s.start('c3', get('d/x'));
      s.finish();
    },
  }),
  storeScenario('C', {
    id: 'blocked-commit',
    title: 'a transaction needs an unreachable group, and another uses other shards',
    rule: lab.shardsIndependent,
    owners: { a: 'g1', b: 'g2', c: 'g2', d: 'g3' },
    script(s) {
      s.commit('c2', append('c/x'), append('d/x'));
      s.settle();
      s.isolate('g1');
      s.start('c1', append('b/x'), append('a/x'));
      s.wait(1);
      s.commit('c2', append('c/x'), append('d/x'));
    },
  }),
  storeModel('C', {
    id: 'writer-and-reader',
    title: 'one transaction writes to two groups, and another reads from both',
    requests: { c1: [transaction(1, both)], c2: [transaction(2, [get('b/x'), get('a/x')])] },
  }),
  storeModel('C', { id: 'write-skew', title: 'each transaction reads what the other writes', requests: writeSkew }),
  storeStorm('C', 'commits', 'transactions compete across groups', 30, { crossesShards: true }),
];

const everything = { hasMoves: true, crossesShards: true, hasFailovers: true };

const together = [
  storeScenario('D', {
    id: 'commit-after-moves',
    title: 'the shards of a transaction move together, and apart again',
    rule: lab.succeedsAlone,
    properties: [lab.shardsPlaced],
    script(s) {
      s.move('b', 'g1');
      s.commit('c1', ...both);
      s.settle();
      s.move('a', 'g2');
      s.move('b', 'g3');
      s.commit('c1', ...both);
      s.settle();
    },
  }),
  ...(['a', 'b'] as const).map((shard) =>
    storeScenario('D', {
      id: `move-${shard}-in-commit`,
      title: `shard ${shard} is asked to move while a commit is stalled`,
      script(s) {
        s.start('c1', ...both);
        s.waitForHops(2);
        s.cut({ from: ['g1', 'g2'], to: ['g1', 'g2'] });
        s.startMove(shard, 'g3');
        s.wait(0.6);
        s.start('c2', append(`${shard}/x`));
        s.wait(0.6);
        s.heal('late');
        s.finish();
        s.commit('c2', ...both);
      },
    }),
  ),
  storeScenario('D', {
    id: 'failover-in-commit',
    title: 'at four points of a commit in turn, both groups fail over',
    script(s) {
      for (let hops = 2; hops <= 5; hops++) {
        s.start('c1', ...both);
        s.waitForHops(hops);
        s.restart('g1', 'g2');
        s.finish();
        s.commit('c2', ...both);
        s.settle();
      }
    },
  }),
  storeScenario('D', {
    id: 'failover-in-move',
    title: 'during a move, the messages from the old owner to the new one are lost, and both fail over',
    rule: lab.answered,
    script(s) {
      s.commit('c1', append('a/x'));
      s.cut({ from: 'g1', to: 'g2' });
      s.startMove('a', 'g2');
      s.wait(0.6);
      s.restart('g1', 'g2');
      s.heal();
      s.finish();
      s.commit('c1', get('a/x'));
      s.move('a', 'g2');
    },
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
  storeStorm('D', 'everything', 'commits, moves and failovers at once', 30, everything),
  costs,
];

const onRaft = [
  storeScenario('E', {
    id: 'first-on-raft',
    title: 'each server of a group is down in turn, and then all servers restart',
    rule: lab.answered,
    script(s) {
      for (const server of lab.membersOf('g1')) {
        s.kill(server);
        s.commit('c1', ...both);
        s.restart(server);
      }
      s.move('a', 'g2');
      s.restart(...['g1', 'g2'].flatMap((group) => lab.membersOf(group)));
      s.commit('c1', get('a/x'), get('b/x'));
    },
  }),
  storeStorm('E', 'on-raft', 'commits and moves while servers crash', 10, everything),
];

export const publicTests: readonly Test[] = [...oneShard, ...moves, ...commits, ...together, ...onRaft];
