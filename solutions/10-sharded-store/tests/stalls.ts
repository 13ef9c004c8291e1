/**
 * A storm in which several transactions are stalled at once, each at its own step, and then resume one by one.
 * Meanwhile the groups fail over, shards move, and other clients use the same keys. In the other storms a lock is held
 * for only a few messages, so a failover or a move rarely meets two holders.
 */
import type { Draw, Fault, MessageFilter, NodeId, PlannedWorld } from '#course';
import { crashOf, numbered, within } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Op, StoreOptions } from '../../../labs/10-sharded-store/messages.ts';

const { append, get, remove } = store;

/** These are in periods, like all times in this file. */
const HOP = 1 / 20;
/** The time for each thing that happens during the stalls. */
const SLOT = 0.45;
/** Nothing is requested for this long after the last stall has ended. */
const QUIET = 5;

/** A client may answer `unknown` after 20 periods. */
const LONG_STALL = 22;

const EPISODES = 3;
const shards = ['a', 'b', 'c'];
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
  properties: store.rulesFor('D', { hasMoves: true, crossesShards: true }, true),
  world: (draw) => new StalledStore(draw).world(),
});

class StalledStore {
  private readonly draw: Draw;
  private readonly changes: readonly Change[];
  private readonly options: StoreOptions;
  /** Where the shards will be if all moves so far take place. */
  private readonly owners: { [shard: string]: NodeId };
  private readonly load: store.Planned[] = [];
  private readonly faults: Fault[] = [];
  private readonly filters: MessageFilter[] = [];
  private requests = 0;
  /** How far the plan has got. */
  private time = 0;
  /** Each episode has a new key in every shard, so that counters of its versions start low and may repeat. */
  private name = '';

  constructor(source: Draw) {
    this.draw = source.sequence('stalls');
    this.changes = this.draw.pick(changeLists);
    this.owners = { a: 'g1', b: this.draw.pick(['g1', 'g2', 'g2']), c: 'g3' };
    this.options = store.storeOptions({ ...this.owners }, 3, within(source, store.promises.period, 'period'));
  }

  world(): PlannedWorld {
    const { options, load, faults, filters } = this;
    const { period } = options;
    const names = numbered('x', EPISODES);
    for (const name of names) this.episode(name);
    const healAt = this.time * period;
    const callers = [...stalledClients, ...otherClients, ...numbered('o', shards.length)];
    const nodes = store.storeNodes(options, callers, true);
    // One shard at a time, because a commit across shards would make an idle group tick again.
    const audit = shards.map((shard) => [
      this.transaction(
        'c5',
        [...names, 'y'].map((name) => append(`${shard}/${name}`)),
      ),
    ]);
    const network = { delay: HOP * period, filters };
    return {
      plan: { nodes, network, faults, ...store.endingOf(healAt, period, store.SETTLING) },
      workload: store.inPhases([load, ...audit], { healAt, period, dead: [] }),
    };
  }

  private episode(name: string): void {
    const { draw } = this;
    this.name = name;
    const clients = stalledClients.slice(0, draw.pick([1, 2, 2, 2, 3]));
    // With stale routes, the first hops would only be redirects.
    for (const [i, client] of [...clients, 'c4'].entries()) {
      this.request(client, shards, i === 0 ? [append] : [get], this.time + i);
    }
    this.time += clients.length + 2;

    // Only readers can all have the same lock.
    const kinds = draw.pick([[get], [get], [append], [append], [append, get, remove]]);
    const [shared = 'a', ...others] = draw.shuffle(shards);
    const stalls = clients.map((client) => this.stall(client, [shared, ...draw.shuffle(others)], kinds));
    this.time += SLOT;
    if (draw.oneIn(6)) this.outwait(clients, shared);
    for (const resume of draw.shuffle(stalls)) {
      this.change(shared);
      for (const kind of draw.pick([[], [], [], [append], [remove], [remove, append]])) {
        this.use([shared], [kind]);
        this.change(shared);
      }
      if (draw.happens(0.8)) this.use(draw.shuffle(shards), [draw.pick([append, append, append, get])]);
      resume();
      this.time += draw.pick([0.5, 1.5]);
    }
    this.time += QUIET;
  }

  /** Starts a transaction whose messages get stuck from one of its hops. Returns the function that ends that. */
  private stall(client: NodeId, order: readonly string[], kinds: readonly Kind[]): () => void {
    const { draw, owners } = this;
    const { groups, period } = this.options;
    const used = order.slice(0, draw.pick([2, 2, 3]));
    const last = owners[used.at(-1) ?? ''] as NodeId; // every shard has one
    const id = this.request(client, draw.oneIn(3) ? used.toReversed() : used, kinds, this.time);
    const from = (this.time + (draw.pick([1, 1, 1, 1, 2, 3, 3, 4, 5]) - 0.5) * HOP) * period;
    const match = { to: draw.oneIn(4) ? groups : last, where: store.mentionsAny([client, id]) };
    this.time += draw.pick([0, 1, 4]) * HOP;
    return () => {
      const until = this.time * period;
      this.filters.push({
        ...match,
        window: [from, until],
        then: draw.oneIn(4) ? { kind: 'drop' } : { kind: 'hold', until },
      });
    };
  }

  /** The stalls last until their clients may give up. Each then has another request, whose first replies are lost. */
  private outwait(clients: readonly NodeId[], shared: string): void {
    const { period } = this.options;
    for (const client of clients) this.load.push(this.transaction(client, [append(`${shared}/y`)]));
    const window = [(this.time + 10) * period, (this.time + LONG_STALL + 4) * period] as const;
    this.filters.push({ to: clients, window, then: { kind: 'drop' } });
    this.time += LONG_STALL;
  }

  private change(shared: string): void {
    const { draw } = this;
    for (const kind of this.changes) {
      if (draw.oneIn(4)) continue;
      if (kind === 'failover') this.failOver();
      else this.move(draw.pick([[shared], [shared], shards]), kind === 'return');
    }
  }

  private use(used: readonly string[], kinds: readonly Kind[]): void {
    this.request(this.draw.pick(otherClients), used, kinds, this.time);
    this.time += SLOT;
  }

  private move(moved: readonly string[], returns: boolean): void {
    const { groups, period } = this.options;
    for (const shard of moved) {
      const node = `o${1 + shards.indexOf(shard)}`;
      const from = this.owners[shard] as NodeId; // every shard has one
      const to = this.draw.pick(groups.filter((group) => group !== from));
      this.load.push({ node, request: store.move(++this.requests, shard, to), at: this.time * period });
      if (returns) this.load.push({ node, request: store.move(++this.requests, shard, from) });
      else this.owners[shard] = to;
    }
    this.time += returns ? 2 * SLOT : SLOT;
  }

  private failOver(): void {
    const { groups, period } = this.options;
    const { faults = [] } = crashOf(groups, period / 1000)(this.time * period);
    this.faults.push(...faults);
    this.time += HOP;
  }

  /** Plans a transaction on this episode's key in each of the shards, and returns its id. */
  private request(client: NodeId, used: readonly string[], kinds: readonly Kind[], at: number): string {
    const planned = this.transaction(
      client,
      used.map((shard) => this.draw.pick(kinds)(`${shard}/${this.name}`)),
    );
    this.load.push({ ...planned, at: at * this.options.period });
    return planned.request.id;
  }

  private transaction(node: NodeId, ops: readonly Op[]): store.Planned {
    return { node, request: store.transaction(++this.requests, ops) };
  }
}
