/** Builds the world of a storm or a sweep in the order in which things happen. All times are in periods. */
import type { Condition, Disturbed, Draw, Fault, MessageFilter, NodeId, PlannedWorld } from '#course';
import { crashOf, within } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Op, StoreOptions } from '../../../labs/10-sharded-store/messages.ts';

/** How long a message takes in a storm. */
export const HOP = 1 / 20;

export const shards = ['a', 'b', 'c'];
export const groups = ['g1', 'g2', 'g3'];
export const betweenGroups = { from: groups, to: groups };
const clients = ['c1', 'c2', 'c3', 'c4', 'c5'];

/** The client that uses every key after the faults. */
const AUDITOR = 'c5';

export const otherGroup = (draw: Draw, group: NodeId): NodeId => draw.pick(groups.filter((it) => it !== group));

/** Each shard has one, so that two moves of a shard never overlap. */
const operatorOf = (shard: string): NodeId => `o${1 + 'abcd'.indexOf(shard)}`;

type Match = Pick<MessageFilter, 'from' | 'to' | 'nth' | 'where'>;

export class Timeline {
  /** How far the plan has got. */
  time = 0;
  private readonly options: StoreOptions;
  /** How long a message takes. */
  readonly hop: number;
  private readonly owners: { [shard: string]: NodeId };
  private readonly load: store.Planned[] = [];
  private readonly faults: Fault[] = [];
  private readonly filters: MessageFilter[] = [];
  private readonly dead: NodeId[] = [];
  private requests = 0;

  constructor(options: StoreOptions, hop: number) {
    this.options = options;
    this.hop = hop;
    this.owners = { ...options.owners };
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

  /** Starts a move, unless the shard's previous one is still open. No other shard may use the same operator. */
  startMove(shard: string, to: NodeId, operator = operatorOf(shard)): void {
    this.load.push({ ...this.move(shard, to), node: operator, at: this.time * this.options.period });
  }

  /** Starts a move as soon as the shard's previous one is answered. */
  startNextMove(shard: string, to: NodeId): void {
    this.load.push(this.move(shard, to));
  }

  /** Every group fails over, which takes one hop. */
  failOver(): void {
    const { groups, period } = this.options;
    this.add(crashOf(groups, period / 1000)(this.time * period));
    this.time += this.hop;
  }

  /** The client dies now. */
  kill(client: NodeId): void {
    this.add(crashOf([client])(this.time * this.options.period));
    this.dead.push(client);
  }

  /** The condition has lasted from that time until now. */
  impose(condition: Condition, from: number): void {
    const { period } = this.options;
    this.add(condition.during(from * period, this.time * period));
  }

  /** Its times are in ms. */
  private add({ faults = [], filters = [] }: Partial<Disturbed<never>>): void {
    this.faults.push(...faults);
    this.filters.push(...filters);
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

  /** The messages that were sent between these times are held until now. Later ones overtake them. */
  hold(from: number, until: number, match: Match): void {
    const { period } = this.options;
    const then = { kind: 'hold', until: this.time * period } as const;
    this.filters.push({ ...match, window: [from * period, until * period], then });
  }

  /** The messages that were sent between these times arrive again within the next period. */
  replay(from: number, until: number, match: Match = {}): void {
    const { period } = this.options;
    this.filters.push({
      ...match,
      window: [from * period, until * period],
      then: { kind: 'duplicate', copies: 1, notBefore: this.time * period, spread: [0, period] },
    });
  }

  /** The faults stop now. A client then appends to the keys with these names in every shard. */
  stormWorld(names: readonly string[]): PlannedWorld {
    const keys = shards.flatMap((shard) => names.map((name) => `${shard}/${name}`));
    return this.world([...clients, ...shards.map(operatorOf)], keys, true);
  }

  /** The same with only the clients and the keys that have been used. */
  sweepWorld(takesSnapshots: boolean): PlannedWorld {
    const callers = new Set([...this.load.map(({ node }) => node), AUDITOR]);
    const keys = new Set(this.load.flatMap(({ request }) => store.keysOf(request)));
    return this.world([...callers].sort(), [...keys], takesSnapshots);
  }

  private world(callers: readonly NodeId[], keys: readonly string[], takesSnapshots: boolean): PlannedWorld {
    const { options, load, faults, filters, dead } = this;
    const { period } = options;
    const healAt = this.time * period;
    const nodes = store.storeNodes(options, callers, takesSnapshots);
    const up = nodes.map(({ id }) => id).filter((id) => !dead.includes(id));
    // One shard at a time, because a commit across shards would make an idle group tick again.
    const audit = Object.keys(options.owners).flatMap((shard) => {
      const ops = keys.filter((key) => key.startsWith(shard)).map((key) => store.append(key));
      return ops.length === 0 ? [] : [[this.transaction(AUDITOR, ops)]];
    });
    const network = { delay: this.hop * period, filters };
    return {
      plan: { nodes, network, faults, up, ...store.endingOf(healAt, period, store.SETTLING) },
      workload: store.inPhases([load, ...audit], { healAt, period, dead }),
    };
  }

  private transaction(node: NodeId, ops: readonly Op[]): store.Planned {
    return { node, request: store.transaction(++this.requests, ops) };
  }

  private move(shard: string, to: NodeId): store.Planned {
    this.owners[shard] = to;
    return { node: operatorOf(shard), thread: shard, request: store.move(++this.requests, shard, to) };
  }
}

/** The features that the storms with three groups have in common. */
export const commonFeatures = ['moves', 'a long outage', 'the shortest period', 'the longest period'];

/** For a storm, with three groups. */
export const drawTimeline = (draw: Draw, owners: StoreOptions['owners']): Timeline =>
  new Timeline(store.storeOptions(owners, groups.length, within(draw, store.promises.period, 'period')), HOP);
