/**
 * Storms of a few operations with quiet in between, each of which is disturbed twice. Afterwards, some of its messages
 * arrive again. The other storms never rest, so their next request often repairs what a group has forgotten to do.
 */
import type { Disturbance, Draw, NodeId, PlannedWorld } from '#course';
import { crashOf, drawOldMessages, drawTwoDisturbances, times, within } from '#course';
import type { Op, StoreOptions } from '../../messages.ts';
import { type Part, testsFor } from '../protocol.ts';
import { SETTLING } from '../rules/progress.ts';
import { featuresExcept, promises } from './domain.ts';
import { storeNodes, storeOptions } from './nodes.ts';
import { append, get, move, remove, transaction } from './requests.ts';
import { endingOf, type Mixture, rulesFor, type StoreStorm } from './storms.ts';
import { inPhases, type Planned } from './workload.ts';

/** In periods: the time from one operation to the next, and how long a message takes. */
const SPACING = 12;
const HOP = 1 / 20;

/** Requests of one thread, each of which follows the answer to the one before. */
type Chain = readonly Planned[];

export function disturbedStorm(part: Part, { id, title, seeds, ...mixture }: StoreStorm) {
  // Only snapshots tell a lost shard from a slow move.
  const takesSnapshots = mixture.hasMoves ?? false;
  return testsFor(part, takesSnapshots).storm({
    id,
    title,
    seeds,
    features: featuresExcept({ moves: !mixture.hasMoves, 'a long outage': true, 'the most shards': true }),
    properties: rulesFor(part, mixture, takesSnapshots),
    world: (draw) => new DisturbedStore(draw, mixture).world(takesSnapshots),
  });
}

/** Chosen so that runs of all mixtures have about as many events. */
function operationCount({ crossesShards, hasMoves }: Mixture): number {
  if (!hasMoves) return 10;
  return crossesShards ? 6 : 8;
}

class DisturbedStore {
  private readonly source: Draw;
  private readonly draw: Draw;
  private readonly mixture: Mixture;
  private readonly options: StoreOptions;
  private readonly shards: readonly string[];
  /** Where the shards will be if all moves so far take place. */
  private readonly owners: { [shard: string]: NodeId };
  private readonly dead: NodeId[] = [];
  private requests = 0;

  constructor(source: Draw, mixture: Mixture) {
    this.source = source;
    this.draw = source.sequence('store');
    this.mixture = mixture;
    const groups = this.draw.pick([2, 3, 3, 3, 4]);
    this.shards = [...'abc'].slice(0, this.draw.pick([2, 3, 3]));
    this.owners = Object.fromEntries(this.shards.map((shard, i) => [shard, `g${1 + (i % groups)}`]));
    this.options = storeOptions({ ...this.owners }, groups, within(source, promises.period, 'period'));
  }

  world(takesSnapshots: boolean): PlannedWorld {
    const { options, shards, dead } = this;
    const { period } = options;
    // Nobody reads these until the end, so no remembered answer has a copy of them.
    const firstWrites = shards.map((shard) => this.transaction('c1', [append(`${shard}/z`)]));
    const starts = times(operationCount(this.mixture), (i) => (i + 1) * SPACING * period);
    const operations = starts.map((start) => this.operation(start));
    const timed = operations
      .flatMap(({ requests }) => requests)
      .flatMap(({ at, request: chain }) => chain.map((planned, i) => (i === 0 ? { ...planned, at } : planned)));
    const callers = [...new Set(['c1', 'c2', ...dead, ...timed.map(({ node }) => node)])].sort();
    const nodes = storeNodes(options, callers, takesSnapshots);
    const ids = nodes.map(({ id }) => id);
    const healAt = (starts.length + 2) * SPACING * period;
    const replays = starts.map((start) => this.replay(start, starts, ids));
    // One shard at a time, because a commit across shards would make an idle group tick again.
    const audit = shards.map((shard) => [
      this.transaction('c2', [append(`${shard}/x`), append(`${shard}/y`), get(`${shard}/z`)]),
    ]);
    return {
      plan: {
        nodes,
        network: { delay: HOP * period, filters: [...operations.flatMap(({ filters }) => filters), ...replays] },
        faults: operations.flatMap(({ faults }) => faults),
        up: ids.filter((id) => !dead.includes(id)),
        ...endingOf(healAt, period, SETTLING),
      },
      workload: inPhases([[...firstWrites, ...timed], ...audit], { healAt, period, dead }),
    };
  }

  /** The copies arrive while the operation is being retried, in the quiet after it, or during a later one. */
  private replay(start: number, starts: readonly number[], among: readonly NodeId[]) {
    const { period } = this.options;
    const later = starts.filter((other) => other > start);
    const from = this.draw.pick([start + period, start + 8 * period, start + 20 * period, ...later.slice(0, 2)]);
    const sent = [start, Math.min(from, start + 4 * period)] as const;
    const filter = drawOldMessages(this.source, { sent, arrive: [from, from + 2 * period], among });
    // As in the other storms, this keeps a client that chases a shard from multiplying its messages.
    return { ...filter, nth: times(30, (i) => i + 1) };
  }

  private operation(start: number) {
    const { draw, mixture } = this;
    const { period } = this.options;
    const isMove = mixture.hasMoves === true && draw.oneIn(mixture.crossesShards ? 6 : 3);
    const shards = draw.shuffle(this.shards).slice(0, mixture.crossesShards ? draw.pick([1, 2, 2, 2, 3, 3]) : 1);
    const client = `c${3 + this.dead.length}`;
    // With stale routes, the first hops would only be redirects.
    const reads = shards.map((shard) => get(`${shard}/y`));
    const warmUp = mixture.hasMoves && !isMove && draw.happens(0.7) ? [this.transaction(client, reads)] : [];
    const chain = isMove ? this.moves(draw.pick(shards)) : [this.transaction(client, this.opsOn(shards))];
    // The client's next transaction meets the second phase of this one.
    if (!isMove && draw.oneIn(3)) chain.push(this.rival(client, shards));
    const timing = { start, delay: HOP * period, hops: 5, stall: draw.pick([0.4, 0.7, 2.5]) * period, retry: period };
    const disturbed = drawTwoDisturbances(draw, { ...timing, first: this.disturbances(shards, client) });
    // A lock that has been lost does harm only if somebody else comes in time.
    const witness = draw.oneIn(2) ? [this.rival('c2', shards)] : [];
    // This one may have its locks first, so that the operation is refused or has to wait.
    const holder =
      mixture.crossesShards && draw.oneIn(3) ? [this.transaction('c1', this.opsOn(shards.toReversed()))] : [];
    const requests = [
      { at: start - 3 * period, request: warmUp },
      { at: start - (HOP / 2) * period, request: holder },
      { at: start, request: chain },
      ...disturbed.requests,
      { at: start + draw.between(0, 1.5 * period), request: witness },
    ];
    return { ...disturbed, requests };
  }

  private disturbances(shards: readonly string[], client: NodeId): Disturbance<Chain>[] {
    const { draw, mixture } = this;
    const { groups, period } = this.options;
    const asking = (at: number, chain: Chain) => ({
      requests: chain.slice(0, 1).map(({ node }) => ({ at, node, request: chain })),
    });
    const cutting = (at: number, from: readonly NodeId[], to: readonly NodeId[]) => ({
      filters: [{ from, to, window: [at, at + draw.pick([1.5, 4]) * period], then: { kind: 'drop' } } as const],
    });
    // If a link is cut too, a transfer has to be sent again, or its sender keeps an old copy while the shard moves on.
    const moving: Disturbance<Chain> = (at) => {
      const shard = draw.pick(shards);
      const from = this.owners[shard] as NodeId; // every shard has one
      const chain = this.moves(shard);
      const ends = [from, ...chain.flatMap(({ request }) => (request.type === 'move' ? request.to : []))];
      const links = chain.map((_, i) => draw.shuffle(ends.slice(i, i + 2))).filter(() => draw.oneIn(2));
      const filters = links.flatMap((link) => cutting(at, link.slice(0, 1), link.slice(1)).filters);
      return { ...asking(at, chain), filters };
    };
    const failover: Disturbance<Chain> = (at) =>
      crashOf(draw.oneIn(4) ? [draw.pick(groups)] : groups, period / 1000)(at);
    const death: Disturbance<Chain> = (at) => {
      if (!this.dead.includes(client)) this.dead.push(client);
      return crashOf([client])(at);
    };
    return [
      death,
      (at) => asking(at, [this.rival('c1', shards)]),
      (at) => cutting(at, groups, [client]),
      (at) => cutting(at, groups, [draw.pick(groups)]),
      ...times(mixture.hasMoves ? 4 : 0, () => moving),
      ...times(mixture.hasFailovers ? 3 : 0, () => failover),
    ];
  }

  /** The shard moves, and may move on or back as soon as that is answered. */
  private moves(shard: string): Planned[] {
    const { draw, owners } = this;
    const { groups } = this.options;
    return times(draw.pick([1, 1, 2, 3]), () => {
      const to = draw.pick(draw.oneIn(4) ? groups : groups.filter((group) => group !== owners[shard]));
      owners[shard] = to;
      // A shard's second operator is rarely up to date, so its attempts are misrouted.
      const node = `o${2 * this.shards.indexOf(shard) + draw.pick([1, 1, 1, 2])}`;
      return { node, thread: shard, request: move(++this.requests, shard, to) };
    });
  }

  private rival(client: NodeId, shards: readonly string[]): Planned {
    return this.transaction(client, this.opsOn(this.draw.shuffle(shards).slice(0, this.draw.integer(1, 3))));
  }

  private opsOn(shards: readonly string[]): Op[] {
    const { draw } = this;
    const keys = shards.map((shard) => `${shard}/x`);
    if (draw.oneIn(3)) keys.push(`${draw.pick(shards)}/${draw.pick(['x', 'y'])}`);
    return keys.map((key) => draw.pick([append, append, append, append, get, get, get, remove])(key));
  }

  private transaction(node: NodeId, ops: readonly Op[]): Planned {
    return { node, request: transaction(++this.requests, ops) };
  }
}
