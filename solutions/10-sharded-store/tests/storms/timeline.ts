/** Builds the world of a storm of part D in the order in which things happen. All times are in periods. */
import type { Draw, Fault, MessageFilter, NodeId, PlannedWorld } from '#course';
import { crashOf, within } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Op, StoreOptions } from '../../../../labs/10-sharded-store/messages.ts';

/** How long a message takes. */
export const HOP = 1 / 20;

export const shards = ['a', 'b', 'c'];
export const groups = ['g1', 'g2', 'g3'];
const clients = ['c1', 'c2', 'c3', 'c4', 'c5'];

export const otherGroup = (draw: Draw, group: NodeId): NodeId => draw.pick(groups.filter((it) => it !== group));

/** Each shard has one, so that two moves of a shard never overlap. */
const operatorOf = (shard: string): NodeId => `o${1 + shards.indexOf(shard)}`;

type Match = Pick<MessageFilter, 'from' | 'to' | 'where'>;

export class Timeline {
  /** How far the plan has got. */
  time = 0;
  private readonly options: StoreOptions;
  private readonly owners: { [shard: string]: NodeId };
  private readonly load: store.Planned[] = [];
  private readonly faults: Fault[] = [];
  private readonly filters: MessageFilter[] = [];
  private requests = 0;

  constructor(draw: Draw, owners: StoreOptions['owners']) {
    this.owners = { ...owners };
    this.options = store.storeOptions(owners, groups.length, within(draw, store.promises.period, 'period'));
  }

  /** Where the shard will be if all moves so far take place. */
  ownerOf(shard: string): NodeId {
    return this.owners[shard] as NodeId; // every shard has one
  }

  /** Starts a transaction, unless the client is still busy then. Returns its id. */
  start(client: NodeId, ops: readonly Op[], at = this.time): string {
    const planned = this.transaction(client, ops);
    this.load.push({ ...planned, at: at * this.options.period });
    return planned.request.id;
  }

  /** Starts a transaction as soon as the client has answered its previous one. */
  startNext(client: NodeId, ops: readonly Op[]): void {
    this.load.push(this.transaction(client, ops));
  }

  /** Starts a move, unless the shard's previous one is still open. */
  startMove(shard: string, to: NodeId): void {
    this.load.push({ ...this.move(shard, to), at: this.time * this.options.period });
  }

  /** Starts a move as soon as the shard's previous one is answered. */
  startNextMove(shard: string, to: NodeId): void {
    this.load.push(this.move(shard, to));
  }

  /** Every group fails over, which takes one hop. */
  failOver(): void {
    const { period } = this.options;
    const { faults = [] } = crashOf(groups, period / 1000)(this.time * period);
    this.faults.push(...faults);
    this.time += HOP;
  }

  /** The messages that are sent between these times are lost, or held until the cut ends. */
  cut(match: Match, messages: 'lost' | 'late', from: number, until = this.time): void {
    const { period } = this.options;
    this.filters.push({
      ...match,
      window: [from * period, until * period],
      then: messages === 'lost' ? { kind: 'drop' } : { kind: 'hold', until: until * period },
    });
  }

  /** The messages that were sent between these times arrive again within the next period. */
  replay(from: number, until: number): void {
    const { period } = this.options;
    this.filters.push({
      window: [from * period, until * period],
      then: { kind: 'duplicate', copies: 1, notBefore: this.time * period, spread: [0, period] },
    });
  }

  /** The faults stop now. A client then appends to the keys with these names in every shard. */
  world(names: readonly string[]): PlannedWorld {
    const { options, load, faults, filters } = this;
    const { period } = options;
    const healAt = this.time * period;
    const nodes = store.storeNodes(options, [...clients, ...shards.map(operatorOf)], true);
    // One shard at a time, because a commit across shards would make an idle group tick again.
    const audit = shards.map((shard) => {
      const ops = names.map((name) => store.append(`${shard}/${name}`));
      return [this.transaction('c5', ops)];
    });
    const network = { delay: HOP * period, filters };
    return {
      plan: { nodes, network, faults, ...store.endingOf(healAt, period, store.SETTLING) },
      workload: store.inPhases([load, ...audit], { healAt, period, dead: [] }),
    };
  }

  private transaction(node: NodeId, ops: readonly Op[]): store.Planned {
    return { node, request: store.transaction(++this.requests, ops) };
  }

  private move(shard: string, to: NodeId): store.Planned {
    this.owners[shard] = to;
    return { node: operatorOf(shard), request: store.move(++this.requests, shard, to) };
  }
}
