/**
 * Faults that outlast any sensible timeout: no promise may expire. Designs differ in when they make theirs, so there is
 * a scenario for each of the first few messages of a commit or a move.
 */
import { type Script, script, times, unscored } from '#course';
import {
  append,
  DEADLINE,
  get,
  MOMENT,
  PERIOD,
  type Store,
  settle,
  shardsIndependent,
  shardsPlaced,
  showHops,
  storeScenario,
  waitForHops,
} from '#lab/10-sharded-store';

const { crash, cut, heal, isolate, may, output, reboot, release, wait } = script;

/** In periods. */
const OUTAGE = 250;
/** A wait that keeps doubling may end just after the shorter outage, but then it misses the deadline of this one. */
const LONGER_OUTAGE = OUTAGE + DEADLINE + 10;
const groups = ['g1', 'g2'];
const both = [append('a/x'), append('b/x')];

/** Other clients can still reach both groups, and try both keys near the end of the outage. */
const outlast = (store: Store, outage = OUTAGE): Script => [
  wait(outage * PERIOD),
  store.start('c2', append('a/x')),
  store.start('c3', append('b/x')),
  wait(3 * PERIOD),
  heal(),
  store.finish(),
];

const commitOutage = (hops: number, hasFailover: boolean) =>
  storeScenario(hasFailover ? 'D' : 'C', {
    id: `commit-${hasFailover ? 'failover' : 'outage'}-${hops}`,
    title: `${showHops(hops)} into a commit, the groups ${hasFailover ? 'fail over and ' : ''}lose contact`,
    script: (store) => [
      store.start('c1', ...both),
      waitForHops(hops),
      cut({ from: groups, to: groups }),
      isolate('c1'),
      waitForHops(2),
      hasFailover ? [reboot(...groups), wait(MOMENT)] : [],
      outlast(store, hasFailover && hops % 2 === 1 ? LONGER_OUTAGE : OUTAGE),
      store.commit('c2', ...both),
    ],
  });

/** For designs that send only on ticks: the groups hear from each other once in a little over two periods. */
const slowCommitOutage = (rounds: 1 | 2) =>
  storeScenario('C', {
    id: `slow-commit-outage-${rounds}`,
    title: `in a commit, messages between groups get through only ${rounds === 1 ? 'once' : 'twice'} before an outage`,
    script: (store) => [
      cut({ from: groups, to: groups }),
      store.start('c1', ...both),
      times(rounds, () => [wait(2.3 * PERIOD), release({})]),
      outlast(store),
      store.commit('c2', ...both),
    ],
  });

const moveOutage = (hops: number) =>
  storeScenario('B', {
    id: `move-outage-${hops}`,
    title: `${showHops(hops)} into a move, the groups lose contact for a long time`,
    properties: [unscored(shardsPlaced)],
    script: (store) => [
      store.commit('c1', append('a/x')),
      store.startMove('a', 'g2'),
      waitForHops(hops),
      cut({ from: groups, to: groups }),
      wait(PERIOD),
      store.start('c1', append('a/x')),
      outlast(store, hops % 2 === 0 ? LONGER_OUTAGE : OUTAGE),
      store.commit('c1', append('a/x')),
      store.commit('c2', get('a/x')),
      settle(),
    ],
  });

const clientDies = (hops: number) =>
  storeScenario('C', {
    id: `client-dies-${hops}`,
    title: `${showHops(hops)} into a commit, the client dies and the next messages are lost`,
    script: (store) => [
      store.start('c1', ...both),
      waitForHops(hops),
      crash('c1'),
      cut({}),
      wait(0.5 * PERIOD),
      heal(),
      store.commit('c2', ...both),
    ],
  });

/**
 * After "unknown", a client has two transactions under way. One that never gives up simply runs them in turn. If the
 * second `isUnrelated`, it can commit first. Otherwise it needs a key of the first, and may be refused or have to wait.
 */
const clientMovesOn = (shard: string, hops: number, isUnrelated = false) =>
  storeScenario('C', {
    id: `client-moves-on-${shard}-${hops}${isUnrelated ? '-unrelated' : ''}`,
    title: 'a commit is stalled until its client may have given up, and then the replies to that client are lost',
    script: (store) => [
      cut({ from: groups, to: groups }),
      store.start('c1', ...both),
      store.startNext('c1', append(`${shard}/${isUnrelated ? 'y' : 'x'}`)),
      may(output('c1'), (DEADLINE + 1) * PERIOD),
      waitForHops(hops),
      cut({ to: 'c1' }),
      times(4, () => [waitForHops(2), release({ from: groups, to: groups })]),
      heal(),
      store.finish(),
      store.commit('c2', ...both, get(`${shard}/y`)),
    ],
  });

/** c2 needs only shard c at g1. `start` begins other work, during which g2 becomes unreachable. */
const bystander = (store: Store, hops: number, start: () => Script, meanwhile: () => Script = () => []): Script => [
  store.commit('c2', append('c/x')),
  settle(),
  start(),
  waitForHops(hops),
  isolate('g2'),
  wait(0.5 * PERIOD),
  meanwhile(),
  wait(2 * PERIOD),
  store.commit('c2', append('c/x')),
];

const withBystander = { ownRule: shardsIndependent, owners: { a: 'g1', b: 'g2', c: 'g1' } };

const blockedMove = (direction: 'out' | 'in', hops: number) =>
  storeScenario('B', {
    ...withBystander,
    id: `blocked-move-${direction}-${hops}`,
    title: `g2 is cut off ${showHops(hops)} into a move, while a client uses another shard of g1`,
    script: (store) =>
      bystander(store, hops, () => (direction === 'out' ? store.startMove('a', 'g2') : store.startMove('b', 'g1'))),
  });

const blockedDrain = (shards: 'ab' | 'ba', hops: number) =>
  storeScenario('D', {
    ...withBystander,
    id: `blocked-drain-${shards}-${hops}`,
    title: `g2 is cut off ${showHops(hops)} into a commit, shard a is asked to move, and a client uses shard c`,
    script(store) {
      const startCommit = () => store.start('c1', ...[...shards].map((shard) => append(`${shard}/x`)));
      return bystander(store, hops, startCommit, () => store.startMove('a', 'g3'));
    },
  });

export const outages = [
  storeScenario('A', {
    id: 'reply-outage',
    title: 'a client is cut off for a long time, just after its request',
    script: (store) => [
      store.start('c1', append('a/x')),
      waitForHops(1),
      isolate('c1'),
      outlast(store),
      store.commit('c2', get('a/x')),
    ],
  }),
  storeScenario('D', {
    id: 'former-participant-gone',
    title: 'a transaction across groups, while the former owner of its shards cannot be reached',
    ownRule: shardsIndependent,
    owners: { a: 'g1', b: 'g1' },
    script: (store) => [
      store.move('a', 'g2'),
      store.move('b', 'g3'),
      settle(),
      store.commit('c1', ...both),
      settle(),
      isolate('g1'),
      store.commit('c1', ...both),
    ],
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
