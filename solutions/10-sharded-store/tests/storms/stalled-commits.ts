/**
 * A storm in which several transactions are stalled at once, each at its own hop, and then resume one by one.
 * Meanwhile the groups fail over, shards move, and other clients use the same keys. In the other storms a lock is held
 * for only a few messages, so a failover or a move rarely meets two holders.
 */
import { type Draw, type NodeId, numbered, type PlannedWorld } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Op } from '../../../../labs/10-sharded-store/messages.ts';
import { commonFeatures, drawTimeline, groups, HOP, otherGroup, shards, type Timeline } from '../timeline.ts';

const { append, get, remove } = store;

/** The time for each thing that happens during the stalls. It is in periods, like all times in this file. */
const SLOT = 0.45;
/** Nothing is requested for this long after the last stall has ended. */
const QUIET = 5;

/** A client may answer `unknown` after 20 periods. */
const LONG_STALL = 22;

const EPISODES = 3;
const stalledClients = ['c1', 'c2', 'c3'];
const otherClients = ['c4', 'c5'];

/** `return`: a move to another group and back. */
type Change = 'failover' | 'move' | 'return';

/** Each run keeps repeating one of these, so that a bug which needs a change at one exact moment gets it. */
const changeLists: readonly (readonly Change[])[] = [
  ['failover'],
  ['failover'],
  ['move'],
  ['return'],
  ['move', 'failover'],
];

type Kind = (key: string) => Op;

export const stalledCommits = store.testsFor('D', true).storm({
  id: 'stalled-commits',
  title: 'commits are stalled, while shards may move and groups may fail over',
  seeds: 40,
  features: [...commonFeatures, 'slow messages'],
  properties: store.rulesFor('D', { hasMoves: true, crossesShards: true }, true),
  world: (draw) => new StalledStore(draw).world(),
});

class StalledStore {
  private readonly draw: Draw;
  private readonly changes: readonly Change[];
  private readonly timeline: Timeline;
  /** Each episode has a new key in every shard, so that counters of its versions start low and may repeat. */
  private name = '';

  constructor(source: Draw) {
    this.draw = source.sequence('stalls');
    this.changes = this.draw.pick(changeLists);
    this.timeline = drawTimeline(source, { a: 'g1', b: this.draw.pick(['g1', 'g2', 'g2']), c: 'g3' });
  }

  world(): PlannedWorld {
    const names = numbered('x', EPISODES);
    for (const name of names) this.episode(name);
    return this.timeline.stormWorld([...names, 'y']);
  }

  private episode(name: string): void {
    const { draw, timeline } = this;
    this.name = name;
    const clients = stalledClients.slice(0, draw.pick([1, 2, 2, 2, 3]));
    // With stale routes, the first hops would only be redirects.
    for (const [i, client] of [...clients, 'c4'].entries()) {
      this.request(client, shards, i === 0 ? [append] : [get], timeline.time + i);
    }
    timeline.time += clients.length + 2;

    // Only readers can all have the same lock.
    const kinds = draw.pick([[get], [get], [append], [append], [append, get, remove]]);
    const [shared = 'a', ...others] = draw.shuffle(shards);
    const stalls = clients.map((client) => this.stall(client, [shared, ...draw.shuffle(others)], kinds));
    timeline.time += SLOT;
    if (draw.oneIn(6)) this.outwait(clients, shared);
    for (const resume of draw.shuffle(stalls)) {
      this.change(shared);
      for (const kind of draw.pick([[], [], [], [append], [remove], [remove, append]])) {
        this.use([shared], [kind]);
        this.change(shared);
      }
      if (draw.happens(0.8)) this.use(draw.shuffle(shards), [draw.pick([append, append, append, get])]);
      resume();
      timeline.time += draw.pick([0.5, 1.5]);
    }
    timeline.time += QUIET;
  }

  /** Starts a transaction whose messages get stuck from one of its hops. Returns the function that ends that. */
  private stall(client: NodeId, order: readonly string[], kinds: readonly Kind[]): () => void {
    const { draw, timeline } = this;
    const used = order.slice(0, draw.pick([2, 2, 3]));
    const last = timeline.ownerOf(used.at(-1) ?? '');
    const id = this.request(client, draw.oneIn(3) ? used.toReversed() : used, kinds, timeline.time);
    const from = timeline.time + (draw.pick([1, 1, 1, 1, 2, 3, 3, 4, 5]) - 0.5) * HOP;
    const match = { to: draw.oneIn(4) ? groups : last, where: store.mentionsAny([client, id]) };
    timeline.time += draw.pick([0, 1, 4]) * HOP;
    return () => timeline.cut(match, draw.oneIn(4) ? 'lost' : 'late', from);
  }

  /** The stalls last until their clients may give up. Each then has another request, whose first replies are lost. */
  private outwait(clients: readonly NodeId[], shared: string): void {
    const { timeline } = this;
    for (const client of clients) timeline.startNext(client, [append(`${shared}/y`)]);
    timeline.cut({ to: clients }, 'lost', timeline.time + 10, timeline.time + LONG_STALL + 4);
    timeline.time += LONG_STALL;
  }

  private change(shared: string): void {
    const { draw, timeline } = this;
    for (const kind of this.changes) {
      if (draw.oneIn(4)) continue;
      if (kind === 'failover') timeline.failOver();
      else this.move(draw.pick([[shared], [shared], shards]), kind === 'return');
    }
  }

  private use(used: readonly string[], kinds: readonly Kind[]): void {
    const { draw, timeline } = this;
    this.request(draw.pick(otherClients), used, kinds, timeline.time);
    timeline.time += SLOT;
  }

  private move(moved: readonly string[], returns: boolean): void {
    const { draw, timeline } = this;
    for (const shard of moved) {
      const from = timeline.ownerOf(shard);
      timeline.startMove(shard, otherGroup(draw, from));
      if (returns) timeline.startNextMove(shard, from);
    }
    timeline.time += returns ? 2 * SLOT : SLOT;
  }

  /** Plans a transaction on this episode's key in each of the shards, and returns its id. */
  private request(client: NodeId, used: readonly string[], kinds: readonly Kind[], at: number): string {
    const ops = used.map((shard) => this.draw.pick(kinds)(`${shard}/${this.name}`));
    return this.timeline.start(client, ops, at);
  }
}
