/**
 * A storm that goes through several situations that the others rarely reach, because each needs one fault to last
 * while several things happen. All times are in periods.
 */
import { type Draw, type NodeId, numbered, times, unscored } from '#course';
import * as store from '#lab/10-sharded-store';
import { threeGroups } from '../scenarios/changes.ts';
import { betweenGroups, commonFeatures, drawTimeline, HOP, otherGroup, shards, type Timeline } from '../timeline.ts';

const { append, get, remove } = store;

/** Plans one situation. It has the keys with this name to itself, and shares those named y. */
type Episode = (draw: Draw, timeline: Timeline, name: string) => void;

const appendsTo = (used: readonly string[], name: string) => used.map((shard) => append(`${shard}/${name}`));

/** How far an operation gets before a fault. Some designs send at once, and others only on ticks. */
const headStart = (draw: Draw): number =>
  draw.oneIn(3) ? draw.between(1, 3) : draw.pick([0.5, 1.5, 2.5, 2.5, 3.5]) * HOP;

/** Some of these shards are asked to move, and the groups may fail over. */
function disturb(draw: Draw, timeline: Timeline, among: readonly string[]): void {
  for (const shard of among) {
    if (draw.oneIn(2)) timeline.startMove(shard, otherGroup(draw, timeline.ownerOf(shard)));
  }
  timeline.time += 0.5;
  if (draw.oneIn(3)) timeline.failOver();
}

function longOutage(draw: Draw, timeline: Timeline, name: string): void {
  const used = draw.shuffle(shards).slice(0, 2);
  timeline.start('c1', appendsTo(used, name));
  const owners = used.map((shard) => timeline.ownerOf(shard));
  const start = timeline.time + headStart(draw);
  timeline.time = start + draw.between(draw.pick([30, 250]), 400);
  // The groups that had work have now counted many more ticks than the others.
  timeline.start('c2', appendsTo(draw.shuffle(used), draw.pick([name, 'y'])));
  timeline.time += 0.5;
  disturb(draw, timeline, used);
  timeline.cut(draw.oneIn(3) ? betweenGroups : { from: owners, to: owners }, 'lost', start);
  if (draw.oneIn(2)) timeline.cut({ from: 'c1' }, 'lost', start);
}

/** A client that answers `unknown` is still waiting for its next answer when the abandoned commit resumes. */
function abandonedCommit(draw: Draw, timeline: Timeline, name: string): void {
  const used = draw.shuffle(shards).slice(0, 2);
  timeline.start('c1', appendsTo(used, name));
  const start = timeline.time + draw.pick([0, 1.5]) * HOP;
  timeline.time += draw.between(21, store.DEADLINE + 10);
  timeline.start('c1', appendsTo([draw.pick(used)], draw.pick([name, 'y'])));
  // A design may take one round trip to read before it commits.
  const repliesLost = timeline.time + draw.pick([0.5, 2.5]) * HOP;
  timeline.time += 0.5;
  if (draw.oneIn(4)) disturb(draw, timeline, used);
  timeline.cut(betweenGroups, draw.pick(['lost', 'late']), start);
  timeline.time += draw.between(2, 5);
  timeline.cut({ to: 'c1' }, 'lost', repliesLost);
}

/** A shard travels, and the messages of its journey arrive again while one more move is stuck. */
function replayedMoves(draw: Draw, timeline: Timeline, name: string): void {
  const journeyStart = timeline.time;
  const moveOn = () => timeline.startMove('a', otherGroup(draw, timeline.ownerOf('a')));
  for (let moves = draw.integer(2, 4); moves > 0; moves--) {
    timeline.start('c1', appendsTo(draw.pick([['a'], ['a', 'b']]), name));
    timeline.time += 4;
    moveOn();
    timeline.time += 4;
  }
  const journeyEnd = timeline.time;
  const source = timeline.ownerOf('a');
  moveOn();
  const cutOff = draw.pick([source, source, timeline.ownerOf('a')]);
  const start = timeline.time + draw.pick([0, 0, 1.5, 2.5]) * HOP;
  timeline.time += 2;
  timeline.replay(journeyStart, journeyEnd);
  timeline.time += 2;
  if (draw.oneIn(3)) timeline.failOver();
  timeline.cut(draw.oneIn(4) ? { to: cutOff } : { from: cutOff }, 'lost', start);
}

/** Starts a transaction on shard a and on a shard that it cannot reach. Returns a function that ends the stall. */
function stall(draw: Draw, timeline: Timeline, name: string, client: NodeId, kind: typeof get): () => void {
  const other = draw.pick(['b', 'c']);
  const start = timeline.time;
  const id = timeline.start(client, [kind(`a/${name}`), kind(`${other}/${name}`)]);
  timeline.time += 0.4;
  return () => timeline.cut({ to: timeline.ownerOf(other), where: store.mentionsAny([client, id]) }, 'late', start);
}

/** Shard a goes through a failover, a move, or a move there and back. */
function relocate(draw: Draw, timeline: Timeline): void {
  const owner = timeline.ownerOf('a');
  const change = draw.pick(['failover', 'failover', 'move', 'return', 'return']);
  if (change === 'failover') timeline.failOver();
  else timeline.startMove('a', otherGroup(draw, owner));
  if (change === 'return') timeline.startNextMove('a', owner);
  timeline.time += 1;
}

/** Readers share a key, and finish one by one. After each, a writer tries to overtake the others. */
function stalledReaders(draw: Draw, timeline: Timeline, name: string): void {
  const stalls = times(draw.integer(2, 3), (i) => stall(draw, timeline, name, `c${i + 1}`, get));
  for (const resume of draw.shuffle(stalls)) {
    relocate(draw, timeline);
    resume();
    timeline.time += 1;
    timeline.start(draw.pick(['c4', 'c5']), appendsTo(draw.shuffle(shards), name));
    timeline.time += 1;
  }
}

/** Others try to delete the key of a stalled transaction, and to write it as many times as before. */
function recreatedKey(draw: Draw, timeline: Timeline, name: string): void {
  const writes = draw.integer(1, 2);
  const use = (kind: typeof get, count: number) => {
    timeline.start('c2', [kind(`a/${name}`)]);
    for (let i = 1; i < count; i++) timeline.startNext('c2', [kind(`a/${name}`)]);
    timeline.time += 1;
  };
  use(append, writes);
  const resume = stall(draw, timeline, name, 'c1', draw.pick([append, append, get]));
  if (draw.oneIn(3)) relocate(draw, timeline);
  use(remove, 1);
  relocate(draw, timeline);
  use(append, writes);
  resume();
}

/** The shards are asked to return to their first owners, and the clients learn the routes again. */
function recover(timeline: Timeline): void {
  timeline.time += 4;
  for (const [shard, owner] of Object.entries(threeGroups)) {
    if (timeline.ownerOf(shard) !== owner) timeline.startMove(shard, owner);
  }
  timeline.time += 5;
  const reads = shards.map((shard) => get(`${shard}/y`));
  for (const client of ['c1', 'c2']) {
    timeline.start(client, reads);
    timeline.time += 4;
  }
}

const episodes: readonly Episode[] = [abandonedCommit, replayedMoves, stalledReaders, recreatedKey];

export const lastingFaults = store.testsFor('D', true).storm({
  id: 'lasting-faults',
  title: 'commits and moves are stalled one after another, and then groups lose contact for a long time',
  seeds: 40,
  features: [...commonFeatures, 'slow messages', 'repeated messages'],
  properties: store.rulesFor('D', { hasMoves: true, crossesShards: true }, true).map(unscored),
  world(source) {
    const draw = source.sequence('episodes');
    const timeline = drawTimeline(source, threeGroups);
    for (const [i, episode] of draw.shuffle(episodes).entries()) {
      episode(draw, timeline, `x${i + 1}`);
      recover(timeline);
    }
    // This one comes last, because the deadline for an answer counts from the end of all faults.
    longOutage(draw, timeline, 'x');
    return timeline.stormWorld([...numbered('x', episodes.length), 'x', 'y']);
  },
});
