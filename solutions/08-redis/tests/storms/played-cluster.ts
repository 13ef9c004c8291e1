/**
 * The storm in which one cluster node is the student's: the replica a2, which stands for election, or the master b1,
 * which votes. Most failures are in shard a, where a3 is a2's rival. Times are in periods.
 */
import type { Draw, NodeId, PlannedWorld } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim, Message, Owner } from '../../../../labs/08-redis/messages.ts';
import { HUGE, type PlayedNetwork, playedWorld, type Subject, type Timing, unusualIfHuge } from './played-peers.ts';

type Move = keyof PlayedCluster['moves'];

const candidate: Subject<Move> = {
  id: 'a2',
  hasClients: true,
  openings: ['outage', 'death', 'death', 'cascade'],
  atCrash: ['failover', 'takeover'],
  promises: ['heartbeat', 'vote'],
};

const voter: Subject<Move> = {
  id: 'b1',
  hasClients: true,
  openings: ['isolation', 'isolation', 'deposal', 'vacancy', 'vacancy'],
  atCrash: ['stand', 'stand', 'failover'],
  promises: ['vote'],
};

/** The number of nodes in each shard. */
const SHARD_SIZES = [
  [3, 2, 1],
  [3, 1, 2],
  [4, 1, 1],
  [3, 2, 1, 1],
  [3, 1, 1, 1, 1],
];

export function playedCluster(draw: Draw): PlannedWorld {
  const subject = draw.happens(3 / 5, 'subject') ? candidate : voter;
  const shards = redis.shardsOf(redis.reducibleShards(draw, draw.pick(SHARD_SIZES, 'shards'), SHARD_SIZES));
  const slots = redis.slotTable(shards, shards.length + draw.integer(0, 2, 'slots'));
  const nodes = redis.cluster(shards, { ...redis.drawOptions(draw).cluster, slots });
  const setting = { subject: subject.id, shards, slots };
  return playedWorld(draw, nodes, subject, (sequence, network) => new PlayedCluster(sequence, network, setting));
}

interface Setting {
  readonly subject: NodeId;
  readonly shards: readonly (readonly NodeId[])[];
  /** The table that every node starts with. */
  readonly slots: readonly Owner[];
}

interface Heartbeat extends Timing {
  /** Default: nobody. A node never suspects itself. */
  readonly suspects?: NodeId | undefined;
  /** Whether it has its shard's latest claim, or the one before. Default true. */
  readonly isCurrent?: boolean;
}

/** An id starts with the letter of its shard. */
const isSameShard = (one: NodeId, other: NodeId): boolean => one[0] === other[0];

class PlayedCluster {
  readonly moves = {
    outage: () => this.outage(this.someMaster(), { dissenter: this.somePeer() }),
    death: () => this.death(),
    vacancy: () => this.vacancy(),
    rumour: () => this.rumour(),
    isolation: () => this.isolation(),
    takeover: () => this.takeover(),
    deposal: () => this.deposal(),
    cascade: () => this.cascade(),
    calm: () => this.calm(),
    gossip: () => this.gossip(),
    update: () => this.update(),
    stand: () => this.stand(),
    failover: (): void => this.failover(this.draw.pick(['a1', 'a3', this.somePeer()])),
  };

  private readonly draw: Draw;
  private readonly network: PlayedNetwork;
  private readonly subject: NodeId;
  private readonly peers: readonly NodeId[];
  private readonly slots: readonly Owner[];
  /** The offset that the subject gets from any master. It decides the subject's rank. */
  private readonly snapshotOffset: number;
  /** What may happen in the middle of the subject's elections in this run. */
  private readonly disturb: () => void;

  private currentEpoch: number;
  /** The first claims, and those that the peers have made since, oldest first. */
  private readonly claims: Claim[];
  /** Above the ids of the world's own commands. */
  private nextCommandId = 1000;

  constructor(draw: Draw, network: PlayedNetwork, { subject, shards, slots }: Setting) {
    const { pick, oneIn, happens } = draw;
    this.draw = draw;
    this.network = network;
    this.subject = subject;
    this.peers = shards.flat().filter((node) => node !== subject);
    this.slots = slots;
    this.currentEpoch = unusualIfHuge(draw, 'first epoch', pick([shards.length, 8, HUGE]));
    this.claims = slots.slice(0, shards.length).map(({ owner, epoch }) => this.claimBy(owner, epoch));
    this.snapshotOffset = pick([0, 9, 9]);

    const rivalWins = () => this.rivalWins();
    // It has won the epoch before the subject's, and the news arrives ahead of the votes.
    const rivalWasFirst = () => this.rivalWins({ after: 0, epochsAgo: 2 });
    const { failover, gossip, stand, calm } = this.moves;
    this.disturb = pick([rivalWins, rivalWins, rivalWasFirst, rivalWasFirst, failover, gossip, stand, calm]);

    const startsPartitioned = oneIn(5);
    for (const peer of this.peers) {
      const isSilent = startsPartitioned && happens(2 / 3);
      if (!isSilent) this.heartbeat(peer);
    }
    // A replica that has copied nothing must not stand.
    const isSnapshotWithheld = oneIn(8);
    if (!isSnapshotWithheld) this.serveSnapshots('a1');
  }

  /** The masters of the other shards vote for the subject whenever it asks. */
  react(node: NodeId, message: Message): void {
    if (message.type !== 'askFailover' || this.masterOf(node) !== node || isSameShard(node, this.subject)) return;
    this.currentEpoch = Math.max(this.currentEpoch, message.epoch);
    const isUndisturbed = this.network.votedEpochs.includes(message.epoch) || this.draw.oneIn(4);
    if (!isUndisturbed) this.disturb();
    this.currentEpoch += this.draw.pick([0, 0, 0, 2]);
    this.network.vote(node, message.epoch);
  }

  /** A master falls silent, and all peers but the dissenter report it. */
  private outage(master: NodeId, { dissenter }: { dissenter?: NodeId } = {}): void {
    const { network } = this;
    const { pick, happens } = this.draw;
    network.stopRepeating(master, { after: 0.8 });
    network.stopAnswering(master, 'psync');
    for (const peer of this.peers)
      if (peer !== master && peer !== dissenter) this.heartbeat(peer, { suspects: master });
    const isUnannounced = happens(2 / 3);
    if (isUnannounced) return;
    const announcer = this.somePeer();
    network.send(announcer, { type: 'fail', node: pick([master, master, this.subject]) }, { after: pick([1, 7]) });
  }

  /** All peers report the master of shard a. */
  private death(): void {
    this.outage(this.masterOf('a1'));
  }

  /** That master dies, and replicas stand once every design must suspect it. */
  private vacancy(): void {
    this.death();
    this.stand({ after: 7 });
  }

  /** The reports have been withdrawn, or have expired, by the time that the master really falls silent. */
  private rumour(): void {
    const { network, peers } = this;
    const master = this.someMaster();
    const reportsExpire = this.draw.happens(2 / 3);
    for (const peer of peers) this.heartbeat(peer, { suspects: master });
    if (!reportsExpire) {
      for (const peer of peers) this.heartbeat(peer, { after: 1 });
    }
    for (const peer of peers) network.stopRepeating(peer, { after: peer === master && reportsExpire ? 8 : 1.1 });
  }

  /** The subject loses touch with the masters. If they return, a client asks b1's shard before it may serve again. */
  private isolation(): void {
    const { pick, oneIn } = this.draw;
    const isPermanent = oneIn(3);
    for (const master of this.peers.filter((peer) => this.masterOf(peer) === peer)) {
      const staysInTouch = oneIn(4) && isPermanent;
      if (!staysInTouch) this.network.stopRepeating(master);
    }
    if (isPermanent) return;
    const length = 9;
    for (const peer of this.peers) this.heartbeat(peer, { after: length });
    const get = redis.get(this.nextCommandId++, redis.keyIn(1, this.slots.length));
    this.network.command(get, { after: length + pick([0.05, 0.1]) });
  }

  /** The operator orders a takeover, perhaps just as news of another shard arrives. */
  private takeover(): void {
    const isUndisturbed = this.draw.oneIn(2);
    if (!isUndisturbed) this.failover('c1', { after: 0.1 });
    this.network.command({ type: 'takeover' }, { after: 0.05 });
  }

  /** A master is deposed while its report about another is still recent. */
  private deposal(): void {
    const old = this.masterOf('a1');
    this.network.stopRepeating('c1');
    this.heartbeat(old, { suspects: 'c1', after: 0 });
    this.failover(old === 'a1' ? 'a3' : 'a1');
    this.heartbeat(old, { after: 1.5 });
  }

  /** The rival takes over while the subject waits its turn, and fails too. */
  private cascade(): void {
    const { network } = this;
    const { pick } = this.draw;
    const old = this.masterOf('a1');
    network.send('c1', { type: 'fail', node: old });
    network.stopRepeating(old);
    this.rivalWins({ after: pick([0.1, 0.4]) });
    for (const sibling of ['a1', 'a4']) if (this.peers.includes(sibling)) this.heartbeat(sibling, { after: 0.5 });
    network.send('c1', { type: 'fail', node: 'a3' }, { after: pick([0.7, 2]) });
  }

  /** Every peer is up, and suspects nobody. */
  private calm(): void {
    for (const peer of this.peers) this.heartbeat(peer);
  }

  /** One peer changes what its heartbeats say. */
  private gossip(): void {
    const { pick, happens } = this.draw;
    this.heartbeat(this.somePeer(), { suspects: pick([undefined, this.someMaster()]), isCurrent: happens(2 / 3) });
  }

  private update(): void {
    const sender = this.somePeer();
    const claim = this.claimOf(this.somePeer(), { isCurrent: this.draw.oneIn(2) });
    this.network.send(sender, { type: 'update', claim });
  }

  /** Replicas take turns to ask for the subject's vote, usually in the same epoch: three soon, and one much later. */
  private stand({ after: start = 0 }: Timing = {}): void {
    const { network, subject } = this;
    const { pick, oneIn, happens } = this.draw;
    this.currentEpoch += pick([0, 1, 1, 2]);
    const replicas = this.peers.filter((peer) => this.masterOf(peer) !== peer && this.masterOf(peer) !== subject);
    const delays = [0, pick([0.1, 0.5]), 0.6, 10];
    for (const [i, delay] of delays.entries()) {
      const replica = replicas[i % replicas.length] ?? 'a3';
      const claim = this.claimOf(replica, { isCurrent: happens(3 / 4) });
      if (claim.owner === replica || claim.owner === subject) continue;
      const after = start + delay;
      const isUnannounced = oneIn(5);
      if (!isUnannounced) network.send(replica, { type: 'fail', node: claim.owner }, { after });
      const epoch = Math.max(this.currentEpoch, claim.epoch + 1);
      network.send(replica, { type: 'askFailover', epoch, claim }, { after: after + 0.04 });
    }
  }

  /** The node claims its shard's slots, in an epoch that may collide. `after` delays only its own heartbeats. */
  private failover(node: NodeId, { after }: Timing = {}): void {
    const { pick, oneIn } = this.draw;
    const epoch = Math.max(this.claimOf(node).epoch, this.currentEpoch + pick([-1, -1, 0, 1, 2]));
    this.claims.push(this.claimBy(node, epoch));
    this.currentEpoch = Math.max(this.currentEpoch, epoch);
    this.serveSnapshots(node);
    const skipsHeartbeat = oneIn(3);
    if (!skipsHeartbeat) this.heartbeat(node, { after });
    const skipsUpdate = oneIn(3);
    if (!skipsUpdate) this.network.send(this.somePeer(), { type: 'update', claim: this.claimOf(node) });
  }

  /** The rival takes over, before or after the subject's votes arrive, and falls silent too. */
  private rivalWins(fixed: Timing & { epochsAgo?: number } = {}): void {
    const { network } = this;
    const { pick, oneIn } = this.draw;
    const after = fixed.after ?? pick([0, 1.5, 1.5]);
    const epochsAgo = fixed.epochsAgo ?? pick([0, 0, 2]);
    this.currentEpoch++;
    this.claims.push(this.claimBy('a3', Math.max(this.claimOf('a3').epoch, this.currentEpoch - epochsAgo)));
    network.send('c1', { type: 'update', claim: this.claimOf('a3') }, { after: after + 0.05 });
    network.stopRepeating('a3');
    const isUnannounced = oneIn(3);
    if (!isUnannounced) network.send('c1', { type: 'fail', node: 'a3' }, { after: after + pick([0, 0, 0.1]) });
  }

  /** Sets the heartbeat that the node repeats. By default it starts at some point in the next period. */
  private heartbeat(node: NodeId, fixed: Heartbeat = {}): void {
    const { pick } = this.draw;
    const { suspects, isCurrent = true } = fixed;
    const after = fixed.after ?? pick([0, 0.2, 0.7]);
    const heartbeat: Message = {
      type: 'heartbeat',
      claim: this.claimOf(node, { isCurrent }),
      currentEpoch: this.currentEpoch,
      offset: pick([0, 9, 10, 10]),
      suspects: suspects === undefined || suspects === node ? [] : [suspects],
    };
    this.network.repeat(node, heartbeat, { after });
  }

  private serveSnapshots(node: NodeId): void {
    this.network.answer(node, 'psync', {
      type: 'fullResync',
      asked: { replId: null, offset: 0 },
      offset: this.snapshotOffset,
      replId: node,
      data: [],
      marks: [],
    });
  }

  /** A claim to all the slots of the owner's shard. */
  private claimBy(owner: NodeId, epoch: number): Claim {
    return { owner, epoch, slots: this.slots.flatMap((row, slot) => (isSameShard(row.owner, owner) ? [slot] : [])) };
  }

  /** The latest claim of the node's shard, or else the one before, if there is one. */
  private claimOf(node: NodeId, { isCurrent = true } = {}): Claim {
    const claims = this.claims.filter(({ owner }) => isSameShard(owner, node));
    const latest = claims.at(-1) as Claim; // every shard starts with a claim
    return isCurrent ? latest : (claims.at(-2) ?? latest);
  }

  private masterOf(node: NodeId): NodeId {
    return this.claimOf(node).owner;
  }

  private someMaster(): NodeId {
    return this.masterOf(this.draw.happens(3 / 4) ? 'a1' : 'c1');
  }

  private somePeer(): NodeId {
    return this.draw.pick(this.peers);
  }
}
