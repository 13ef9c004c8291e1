/**
 * Faults that outlast any sensible timeout: no promise may expire. Designs differ in when they make theirs, so there is
 * a scenario for each of the first few messages of a commit or a move.
 */
import { script, unscored } from '#course';
import {
  append,
  DEADLINE,
  get,
  PERIOD,
  type Script,
  shardsIndependent,
  shardsPlaced,
  showHops,
  storeScenario,
} from '#lab/10-sharded-store';

/** In periods. */
const OUTAGE = 250;
/** A wait that keeps doubling may end just after the shorter outage, but then it misses the deadline of this one. */
const LONGER_OUTAGE = OUTAGE + DEADLINE + 10;
const groups = ['g1', 'g2'];
const both = [append('a/x'), append('b/x')];

/** Other clients can still reach both groups, and try both keys near the end of the outage. */
function outlast(s: Script, outage = OUTAGE): void {
  s.wait(outage);
  s.start('c2', append('a/x'));
  s.start('c3', append('b/x'));
  s.wait(3);
  s.heal();
  s.finish();
}

const commitOutage = (hops: number, hasFailover: boolean) =>
  storeScenario(hasFailover ? 'D' : 'C', {
    id: `commit-${hasFailover ? 'failover' : 'outage'}-${hops}`,
    title: `${showHops(hops)} into a commit, the groups ${hasFailover ? 'fail over and ' : ''}lose contact`,
    script(s) {
      s.start('c1', ...both);
      s.waitForHops(hops);
      s.cut({ from: groups, to: groups });
      s.isolate('c1');
      s.waitForHops(2);
      if (hasFailover) s.restart(...groups);
      outlast(s, hasFailover && hops % 2 === 1 ? LONGER_OUTAGE : OUTAGE);
      s.commit('c2', ...both);
    },
  });

/** For designs that send only on ticks: the groups hear from each other once in a little over two periods. */
const slowCommitOutage = (rounds: 1 | 2) =>
  storeScenario('C', {
    id: `slow-commit-outage-${rounds}`,
    title: `in a commit, messages between groups get through only ${rounds === 1 ? 'once' : 'twice'} before an outage`,
    script(s) {
      s.cut({ from: groups, to: groups });
      s.start('c1', ...both);
      for (let round = 0; round < rounds; round++) {
        s.wait(2.3);
        s.add(script.release({}));
      }
      outlast(s);
      s.commit('c2', ...both);
    },
  });

const moveOutage = (hops: number) =>
  storeScenario('B', {
    id: `move-outage-${hops}`,
    title: `${showHops(hops)} into a move, the groups lose contact for a long time`,
    properties: [unscored(shardsPlaced)],
    script(s) {
      s.commit('c1', append('a/x'));
      s.startMove('a', 'g2');
      s.waitForHops(hops);
      s.cut({ from: groups, to: groups });
      s.wait(1);
      s.start('c1', append('a/x'));
      outlast(s, hops % 2 === 0 ? LONGER_OUTAGE : OUTAGE);
      s.commit('c1', append('a/x'));
      s.commit('c2', get('a/x'));
      s.settle();
    },
  });

const clientDies = (hops: number) =>
  storeScenario('C', {
    id: `client-dies-${hops}`,
    title: `${showHops(hops)} into a commit, the client dies and the next messages are lost`,
    script(s) {
      s.start('c1', ...both);
      s.waitForHops(hops);
      s.kill('c1');
      s.cut({});
      s.wait(0.5);
      s.heal();
      s.commit('c2', ...both);
    },
  });

/**
 * After "unknown", a client has two transactions under way. One that never gives up simply runs them in turn. If the
 * second `isUnrelated`, it can commit first. Otherwise it needs a key of the first, and may be refused or have to wait.
 */
const clientMovesOn = (shard: string, hops: number, isUnrelated = false) =>
  storeScenario('C', {
    id: `client-moves-on-${shard}-${hops}${isUnrelated ? '-unrelated' : ''}`,
    title: 'a commit is stalled until its client may have given up, and then the replies to that client are lost',
    script(s) {
      s.cut({ from: groups, to: groups });
      s.start('c1', ...both);
      s.startNext('c1', append(`${shard}/${isUnrelated ? 'y' : 'x'}`));
      s.add(script.may(script.output('c1'), (DEADLINE + 1) * PERIOD));
      s.waitForHops(hops);
      s.cut({ to: 'c1' });
      for (let hop = 0; hop < 4; hop++) {
        s.waitForHops(2);
        s.add(script.release({ from: groups, to: groups }));
      }
      s.heal();
      s.finish();
      s.commit('c2', ...both, get(`${shard}/y`));
    },
  });

/** c2 needs only shard c at g1. `start` begins other work, during which g2 becomes unreachable. */
function bystander(s: Script, hops: number, start: () => void, meanwhile?: () => void): void {
  s.commit('c2', append('c/x'));
  s.settle();
  start();
  s.waitForHops(hops);
  s.isolate('g2');
  s.wait(0.5);
  meanwhile?.();
  s.wait(2);
  s.commit('c2', append('c/x'));
}

const withBystander = { rule: shardsIndependent, owners: { a: 'g1', b: 'g2', c: 'g1' } };

const blockedMove = (direction: 'out' | 'in', hops: number) =>
  storeScenario('B', {
    ...withBystander,
    id: `blocked-move-${direction}-${hops}`,
    title: `g2 is cut off ${showHops(hops)} into a move, while a client uses another shard of g1`,
    script: (s) => bystander(s, hops, () => (direction === 'out' ? s.startMove('a', 'g2') : s.startMove('b', 'g1'))),
  });

const blockedDrain = (shards: 'ab' | 'ba', hops: number) =>
  storeScenario('D', {
    ...withBystander,
    id: `blocked-drain-${shards}-${hops}`,
    title: `g2 is cut off ${showHops(hops)} into a commit, shard a is asked to move, and a client uses shard c`,
    script(s) {
      const startCommit = () => s.start('c1', ...[...shards].map((shard) => append(`${shard}/x`)));
      bystander(s, hops, startCommit, () => s.startMove('a', 'g3'));
    },
  });

export const outages = [
  storeScenario('A', {
    id: 'reply-outage',
    title: 'a client is cut off for a long time, just after its request',
    script(s) {
      s.start('c1', append('a/x'));
      s.waitForHops(1);
      s.isolate('c1');
      outlast(s);
      s.commit('c2', get('a/x'));
    },
  }),
  storeScenario('D', {
    id: 'former-participant-gone',
    title: 'a transaction across groups, while the former owner of its shards cannot be reached',
    rule: shardsIndependent,
    owners: { a: 'g1', b: 'g1' },
    script(s) {
      s.move('a', 'g2');
      s.move('b', 'g3');
      s.settle();
      s.commit('c1', ...both);
      s.settle();
      s.isolate('g1');
      s.commit('c1', ...both);
    },
  }),
  ...[1, 2].flatMap((hops) => [blockedMove('out', hops), blockedMove('in', hops)]),
  ...[2, 4].flatMap((hops) => [blockedDrain('ab', hops), blockedDrain('ba', hops)]),
  slowCommitOutage(1),
  slowCommitOutage(2),
  ...[1, 3].flatMap((hops) => [clientMovesOn('a', hops), clientMovesOn('b', hops)]),
  ...[1, 3].flatMap((hops) => [clientMovesOn('a', hops, true), clientMovesOn('b', hops, true)]),
  ...[1, 2, 3, 4].flatMap((hops) => [moveOutage(hops), clientDies(hops)]),
  ...[1, 2, 3, 4, 5].map((hops) => commitOutage(hops, false)),
  ...[2, 3, 5].map((hops) => commitOutage(hops, true)),
];
