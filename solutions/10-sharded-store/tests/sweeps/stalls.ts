/**
 * Messages of a commit or a move stall, and other things happen meanwhile. Students design their own messages, so a
 * stall names only links, times and requests. All times are in periods.
 */
import { type NodeId, sequencesOf, times } from '#course';
import * as store from '#lab/10-sharded-store';
import { threeGroups } from '../scenarios/changes.ts';
import { betweenGroups, groups, HOP, type Timeline } from '../timeline.ts';
import {
  B,
  C,
  commit,
  D,
  FAST,
  failover,
  leavesAndReturns,
  moves,
  nothing,
  perform,
  rivals,
  runs,
  type Step,
  smallStore,
  startOfHop,
} from './steps.ts';

const { append, get, mentionsAny, remove } = store;

type Fate = 'are late' | 'arrive again';

/** The messages that reach a group in this hop of the operation are affected until the other steps are over. */
function stalledDuring(operation: Step, hop: number, fate: Fate, meanwhile: readonly Step[]): Timeline {
  const timeline = smallStore(FAST);
  const sent = [startOfHop(hop, timeline), startOfHop(hop + 1, timeline)] as const;
  perform(timeline, operation, ...meanwhile);
  if (fate === 'are late') timeline.hold(...sent, { to: groups });
  else timeline.replay(...sent, { to: groups });
  return timeline;
}

/** A group often keeps a shard that is on its way apart from the others, and restores it with other code. */
const failoverInTransit = (shard: string): Step => ({
  name: `shard ${shard} is asked to move to g3 and back, and all groups fail over before it gets there`,
  plan(timeline) {
    const owner = timeline.ownerOf(shard);
    const start = timeline.time;
    perform(timeline, moves(shard, 'g3'), failover);
    timeline.cut({ to: 'g3' }, 'lost', start);
    timeline.time += 2;
    timeline.startMove(shard, owner);
  },
});

const stalledHops = D.tests.sweep({
  id: 'each-stalled-hop',
  title: 'one hop of a commit stalls, a shard moves or the groups fail over, and other clients write its keys',
  properties: D.properties,
  dimensions: {
    hop: [1, 2, 3, 4],
    'its messages': ['are late', 'arrive again'],
    meanwhile: [failover, moves('a', 'g2'), leavesAndReturns('b'), failoverInTransit('a'), failoverInTransit('b')],
  },
  world: (it) => D.finish(stalledDuring(commit, it.hop, it['its messages'], [it.meanwhile, rivals])),
});

/** A design that validates what it has read must notice this, even if the key's version has started again. */
const replacedKeys = D.tests.sweep({
  id: 'each-replaced-key',
  title: 'one hop of a commit is late, while another client deletes one of its keys and creates it again',
  properties: D.properties,
  dimensions: { hop: [2, 3], shard: ['a', 'b'], 'in between': ['a failover', 'a move there and back'] },
  world({ hop, shard, 'in between': between }) {
    const key = `${shard}/z`;
    const change = between === 'a failover' ? failover : leavesAndReturns(shard);
    const meanwhile = [runs('c2', remove(key)), change, runs('c2', append(key))];
    return D.finish(stalledDuring(runs('c1', append('a/z'), append('b/z')), hop, 'are late', meanwhile));
  },
});

const opNamed = { get, append, delete: remove };
type OpName = keyof typeof opNamed;

/** On both shards, because it is up to the design which of them coordinates, and which hears the decision last. */
const onBothKeys = (client: NodeId, names: readonly OpName[]): Step =>
  runs(client, ...['a/z', 'b/z'].flatMap((key) => names.map((name) => opNamed[name](key))));

/**
 * A transaction that uses a key twice needs the stronger of the two locks, in whichever order its ops come. The other
 * transaction only reads, because a writer would conflict with the weaker lock too.
 */
const repeatedKeys = C.tests.sweep({
  id: 'each-repeated-key',
  title: 'one transaction uses each key twice, another reads the same keys, and one hop of the first to start is late',
  properties: C.properties,
  dimensions: {
    'ops on each key': sequencesOf<OpName>(['get', 'append', 'delete'], 2, 2),
    'the reader': ['starts first', 'starts second'],
    hop: [1, 2, 3, 4, 5],
  },
  world({ 'ops on each key': names, 'the reader': reader, hop }) {
    const timeline = smallStore(FAST);
    const sent = [startOfHop(hop, timeline), startOfHop(hop + 1, timeline)] as const;
    if (reader === 'starts first') perform(timeline, onBothKeys('c1', ['get']), onBothKeys('c2', names));
    else perform(timeline, onBothKeys('c1', names), onBothKeys('c2', ['get']));
    // Only to one group, so that the other may carry out the decision first.
    timeline.hold(...sent, { to: 'g2' });
    return C.finish(timeline);
  },
});

/** While one group keeps a commit open, the coordinator gets old and repeated messages from another. */
const unreachableGroups = D.tests.sweep({
  id: 'each-unreachable-group',
  title: "c1's commit meets a lock and stops reaching one of three groups, and then its old messages arrive",
  properties: D.properties,
  dimensions: {
    'c2 is busy': [
      { name: 'writing b/x, briefly', op: append('b/x'), periods: 0.5 },
      { name: 'writing c/x, briefly', op: append('c/x'), periods: 0.5 },
      { name: 'reading b/x, throughout', op: get('b/x'), periods: 4 },
    ],
    unreachable: [
      { name: 'g3 from hop 2', group: 'g3', hop: 2, retries: 0 },
      { name: 'g3 from hop 4', group: 'g3', hop: 4, retries: 0 },
      { name: 'g2 from hop 4', group: 'g2', hop: 4, retries: 0 },
      { name: 'g2 from hop 4 of the first retry', group: 'g2', hop: 4, retries: 1 },
    ],
    "keys of c1's next transaction": [
      ['a/y', 'b/y'],
      ['b/y', 'c/y'],
    ],
    'before the old messages': [nothing, failover, moves('a', 'g1'), leavesAndReturns('b')],
  },
  world({ 'c2 is busy': busy, unreachable, ...it }) {
    const timeline = smallStore(FAST, threeGroups);
    const first = timeline.time;
    const holder = timeline.start('c2', [busy.op, append('a/w')]);
    timeline.cut({ ...betweenGroups, where: mentionsAny([holder]) }, 'late', first, first + busy.periods);
    perform(timeline, runs('c1', get('a/x')));

    const start = timeline.time;
    const cutFrom = startOfHop(unreachable.hop, timeline) + unreachable.retries;
    const where = mentionsAny([timeline.start('c1', [get('a/x'), append('a/v'), get('b/x'), append('c/x')])]);
    const nextOps = it["keys of c1's next transaction"].map((key) => append(key));
    timeline.startNext('c1', nextOps);
    timeline.time += 1.5;
    perform(timeline, it['before the old messages']);
    timeline.cut({ to: unreachable.group, where }, 'lost', cutFrom, timeline.time + 1.5);
    timeline.hold(start, start + 0.5, { from: 'g2', to: 'g1', where });
    timeline.replay(first - FAST, timeline.time);
    return D.finish(timeline);
  },
});

/** The owners of shards b and c each try a commit with shard a, and so learn where it is. */
function lookForShard(timeline: Timeline): void {
  timeline.start('c1', [append('b/x'), append('a/x')]);
  timeline.start('c2', [append('c/y'), append('a/y')]);
  timeline.time += 1.2;
}

const movesThrough = (timeline: Timeline, owners: readonly NodeId[]) =>
  perform(timeline, ...owners.map((to) => moves('a', to)));

/** Shard a visits every group and returns. Its first transfer is lost, so the messages name many epochs and owners. */
function goAround(timeline: Timeline): void {
  const start = timeline.time;
  movesThrough(timeline, ['g2']);
  timeline.cut({ from: 'g1', to: 'g2' }, 'lost', start);
  lookForShard(timeline);
  movesThrough(timeline, ['g3']);
  lookForShard(timeline);
  movesThrough(timeline, ['g1']);
}

/** g1 must keep its old copy of the shard, and must never mistake it for the current one, wherever that goes next. */
const unconfirmedMoves = D.tests.sweep({
  id: 'each-unconfirmed-move',
  title: 'shard a moves from g1 to g3 and on, while g1 hears nothing from g3, and then old messages arrive again',
  properties: D.properties,
  dimensions: {
    'it moves on to': [[], ['g1'], ['g2', 'g1'], ['g2', 'g3']],
    'the last move': ['gets through', 'is stuck'],
    afterwards: [nothing, failover, moves('a', 'g2'), moves('a', 'g3')],
    'the last operator': ['o1', 'o4'],
  },
  // A move between g1 and g3 cannot finish anyway.
  skips: (it) => it['the last move'] === 'gets through' && it['it moves on to'][0] !== 'g2',
  world(it) {
    const timeline = smallStore(HOP, { a: 'g1', b: 'g1', c: 'g2' });
    const start = timeline.time;
    goAround(timeline);

    const departure = timeline.time;
    const journey = ['g3', ...it['it moves on to']];
    movesThrough(timeline, journey.slice(0, -1));

    const from = timeline.ownerOf('a');
    const to = journey.at(-1) ?? '';
    const lastMove = timeline.time;
    timeline.startMove('a', to, it['the last operator']);
    timeline.time += 0.2;
    lookForShard(timeline);
    // In opposite orders, so that most designs abort one.
    timeline.start('c3', [append('a/w'), append('c/w')]);
    perform(timeline, runs('c4', append('c/w'), append('a/w')));

    const end = timeline.time + 3;
    timeline.cut({ from: 'g3', to: 'g1' }, 'lost', departure, end);
    if (it['the last move'] === 'is stuck') timeline.cut({ from, to }, 'lost', lastMove, end);
    // A client may chase the shard back and forth while it is stuck, and each copy may start another chase.
    timeline.replay(start - HOP, timeline.time, { to: groups, nth: times(8, (i) => i + 1) });
    timeline.time += 1.2;
    perform(timeline, it.afterwards);
    return D.finish(timeline);
  },
});

/** This includes the pointless moves, to the group that has the shard. */
const pairsOfMoves = B.tests.sweep({
  id: 'each-pair-of-moves',
  title: 'two operators move shard a, one after the other, and then the messages of the first move arrive again',
  properties: B.properties,
  dimensions: { 'from g1, it is asked to move to': sequencesOf(groups, 2, 2) },
  world({ 'from g1, it is asked to move to': [first = '', second = ''] }) {
    const timeline = smallStore(HOP);
    const start = timeline.time;
    perform(timeline, moves('a', first));
    // The operator has to ask again, perhaps another group.
    timeline.time += 2;
    timeline.cut({ to: 'o1' }, 'lost', start);
    timeline.time += 2;
    const end = timeline.time;
    timeline.startMove('a', second, 'o2');
    timeline.time += 3;
    timeline.replay(start - HOP, end, { to: groups });
    return B.finish(timeline);
  },
});

export const stalls = [stalledHops, replacedKeys, repeatedKeys, unreachableGroups, unconfirmedMoves, pairsOfMoves];
