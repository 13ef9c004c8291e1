/** The storm in which the student's sentinel s1 is among played servers and sentinels. Times are in periods. */

import type { Draw, NodeId, PlannedWorld } from '#course';
import { pickSize, repeated } from '#course';
import * as redis from '#lab/08-redis';
import type { Message, MessageOf } from '../../../../labs/08-redis/messages.ts';
import { HUGE, type PlayedNetwork, playedWorld, type Subject, type Timing, unusualIfHuge } from './played-peers.ts';

const subject: Subject<keyof PlayedSentinels['moves']> = {
  id: 's1',
  hasClients: false,
  openings: ['outage'],
  atCrash: ['stand', 'stand', 'failover'],
  promises: ['askVote', 'vote', 'replicaOf'],
};

export function playedSentinels(draw: Draw): PlannedWorld {
  const servers = ['a', 'b', 'c', 'd'].slice(0, pickSize(draw, [3, 4], 'servers'));
  const count = pickSize(draw, [2, 3, 3, 4, 4, 5], 'sentinels');
  const quorum = draw.pick([1, 2, 2, count - 1, count], 'quorum');
  const sentinels = redis.sentinels(count, servers, { ...redis.drawOptions(draw).sentinel, quorum });
  // Sometimes only a quorum is reachable, which may be less than a majority.
  const areAllReachable = draw.happens(4 / 5, 'peers');
  const peers = sentinels.slice(1, areAllReachable ? count : Math.max(2, quorum)).map(({ id }) => id);
  const nodes = [...redis.servers(servers), ...sentinels];
  const setting = { servers, peers, quorum, reinstatesMaster: draw.oneIn(5, 'reinstatement') };
  return playedWorld(draw, nodes, subject, (sequence, network) => new PlayedSentinels(sequence, network, setting));
}

interface Setting {
  readonly servers: readonly NodeId[];
  /** The other sentinels that s1 can reach. */
  readonly peers: readonly NodeId[];
  readonly quorum: number;
  /** Whether the peers answer each of s1's promotions with a newer configuration that names the old master. */
  readonly reinstatesMaster: boolean;
}

/** What happens just as the peers have agreed that the master is down. Each makes their opinions obsolete. */
type Twist = 'returns' | 'replaced' | 'withdrawn';

class PlayedSentinels {
  readonly moves = {
    outage: () => this.outage(),
    succession: () => this.succession(),
    changeOpinion: () => this.changeOpinion(),
    silenceServer: () => this.network.stopAnswering(this.someServer(), 'ping'),
    changeRole: () => this.changeRole(),
    askOpinion: () => this.askOpinion(),
    hello: () => this.hello(),
    stand: () => this.stand(),
    failover: () => this.failover(),
  };

  private readonly draw: Draw;
  private readonly network: PlayedNetwork;
  private readonly servers: readonly NodeId[];
  private readonly peers: readonly NodeId[];
  private readonly priorities: ReadonlyMap<NodeId, number>;
  /** What may happen in the middle of s1's failovers in this run. */
  private readonly disturb: () => void;
  /** How long a server takes to obey `replicaOf`. */
  private readonly obeysAfter: number;
  /** A sentinel that never votes for s1, and stands in the same epoch instead. */
  private readonly rival: NodeId | null;
  private readonly reinstatesMaster: boolean;

  private master: NodeId = 'a';
  private currentEpoch: number;
  /** The first configuration, and those that the peers have made since. */
  private readonly configurations = [{ master: this.master, configEpoch: 0 }];
  /** It happens at most once. */
  private twist: Twist | null;

  constructor(draw: Draw, network: PlayedNetwork, { servers, peers, quorum, reinstatesMaster }: Setting) {
    const { pick, happens } = draw;
    this.draw = draw;
    this.network = network;
    this.servers = servers;
    this.peers = peers;
    this.reinstatesMaster = reinstatesMaster;
    this.currentEpoch = unusualIfHuge(draw, 'first epoch', pick([0, 0, 7, HUGE]));
    this.priorities = new Map(servers.map((server) => [server, pick([...repeated(100, { times: 4 }), 20, 0])]));
    this.twist = quorum === 1 ? null : pick([null, null, null, 'returns', 'replaced', 'withdrawn']);
    const { failover, changeRole, stand, hello } = this.moves;
    this.disturb = pick([failover, changeRole, stand, hello, () => this.obeyLateOrder()]);
    this.obeysAfter = pick([0, 0, 2.5, 20]);
    this.rival = happens(4 / 5) ? null : 's2';

    for (const server of servers) this.answerPings(server);
    const replicasStayUp = happens(2 / 3);
    if (!replicasStayUp) network.stopAnswering(pick(['b', 'c']), 'ping', { after: 1.1 });
  }

  react(node: NodeId, message: Message): void {
    if (this.reinstatesMaster) this.reinstateMaster(node, message);
    else if (message.type === 'isDown') this.maybeTwist();
    else if (message.type === 'askVote') this.handleAskVote(node, message);
    else if (message.type === 'replicaOf') {
      this.answerPings(node, { follows: message.master ?? node, after: this.obeysAfter });
      if (message.master === null) this.handlePromotion(node);
    }
  }

  /** Lets s1's failover reach its last stage undisturbed. Then a newer failover ends with the old master. */
  private reinstateMaster(node: NodeId, message: Message): void {
    if (message.type === 'askVote' && this.mayVote(node, message.epoch)) {
      this.currentEpoch = Math.max(this.currentEpoch, message.epoch);
      this.network.vote(node, message.epoch);
    } else if (message.type === 'replicaOf') {
      const { master } = this;
      this.answerPings(node, { follows: message.master ?? node });
      if (message.master !== null) return;
      this.currentEpoch += 2; // so that the peers' epoch is newer than the one that s1 has won
      this.failover({ after: this.draw.pick([0.8, 1.6]), successor: master });
    }
  }

  private mayVote(peer: NodeId, epoch: number): boolean {
    return this.peers.includes(peer) && !this.configurations.some(({ configEpoch }) => configEpoch === epoch);
  }

  private maybeTwist(): void {
    const { network, peers, twist } = this;
    if (twist === null) return;
    this.twist = null;
    const soon = { after: 0.05 };
    for (const peer of peers) network.stopAnswering(peer, 'isDown', soon);
    if (twist === 'withdrawn') {
      for (const peer of peers) network.send(peer, this.opinion({ isDown: false }), soon);
    }
    if (twist === 'replaced') this.failover(soon);
    else network.send(this.master, { type: 'pong', master: null, offset: 0, priority: 100 }, soon);
    if (twist === 'returns') this.answerPings(this.master);
    // The master falls silent again, which tempts s1 to count the obsolete opinions.
    network.stopAnswering(this.master, 'ping', { after: twist === 'returns' ? 7 : 0.01 });
  }

  private handleAskVote(peer: NodeId, request: MessageOf<'askVote'>): void {
    const { pick, oneIn, happens } = this.draw;
    if (!this.mayVote(peer, request.epoch)) return;
    this.currentEpoch = Math.max(this.currentEpoch, request.epoch) + pick([0, 0, 0, 2]);
    const standsItself = peer === this.rival || oneIn(8);
    if (standsItself) this.network.send(peer, request, { after: 0.2 });
    else this.network.vote(peer, request.epoch);
    const isUndisturbed = happens(2 / 3);
    if (!isUndisturbed) this.disturb();
  }

  private handlePromotion(promoted: NodeId): void {
    const { network, servers, master, obeysAfter } = this;
    const { pick, oneIn, happens } = this.draw;
    // The other replicas get new offsets, so a sentinel that chooses again may choose differently.
    for (const server of servers) if (server !== master && server !== promoted) this.answerPings(server);

    // The peers soon call the new master down, whether it is or not.
    const later = { after: obeysAfter + 2 };
    const survives = oneIn(2);
    if (!survives) network.stopAnswering(promoted, 'ping', later);
    for (const peer of this.peers)
      network.answer(peer, 'isDown', { type: 'downReply', master: promoted, isDown: true }, later);

    if (obeysAfter > 0) {
      const isUndisturbed = oneIn(2);
      if (!isUndisturbed) this.disturb();
      return;
    }
    // Others may replace the promoted server before it is announced, even with the old master.
    const staysMaster = happens(2 / 3);
    if (staysMaster) this.master = promoted;
    else this.failover({ after: pick([0.1, 0.8, 1.6]), successor: pick([master, master, ...servers]) });
  }

  /** The master falls silent or changes its role, and all peers but at most one say that it is down. */
  private outage(): void {
    const { pick, happens } = this.draw;
    const dissenter = pick([null, null, null, this.somePeer()]);
    const isSilent = happens(3 / 4);
    if (isSilent) this.network.stopAnswering(this.master, 'ping');
    else this.answerPings(this.master, { follows: this.someServer() });
    for (const peer of this.peers) this.network.answer(peer, 'isDown', this.opinion({ isDown: peer !== dissenter }));
  }

  /** Others replace the master about when s1 would suspect it, and its successor dies too. */
  private succession(): void {
    const after = this.draw.pick([2.5, 3.5, 4.5]);
    this.outage();
    this.failover({ after });
    this.network.stopAnswering(this.master, 'ping', { after });
  }

  private changeOpinion(): void {
    const peer = this.somePeer();
    const says = this.draw.pick(['nothing', 'up', 'down']);
    if (says === 'nothing') this.network.stopAnswering(peer, 'isDown');
    else this.network.answer(peer, 'isDown', this.opinion({ isDown: says === 'down' }));
  }

  private changeRole(): void {
    const server = this.someServer();
    this.answerPings(server, { follows: this.draw.pick([this.master, this.master, server, this.someServer()]) });
  }

  /** A server becomes a master on somebody else's order, which s1 must not take for the success of its own. */
  private obeyLateOrder(): void {
    const server = this.draw.pick(this.servers.slice(1));
    this.answerPings(server, { follows: server, after: 0.1 });
  }

  private askOpinion(): void {
    this.network.send(this.somePeer(), { type: 'isDown', master: this.draw.pick([this.master, ...this.servers]) });
  }

  /** The configuration may be long out of date. */
  private hello(): void {
    const { configurations, currentEpoch } = this;
    this.network.send(this.somePeer(), { type: 'hello', ...this.draw.pick(configurations), currentEpoch });
  }

  /** Peers compete for s1's vote in one epoch. One more request may be for the epoch before or after it. */
  private stand(): void {
    const { network, master } = this;
    const { pick } = this.draw;
    const epoch = this.advanceEpoch();
    for (const after of [0, 0.5, pick([0.6, 5])])
      network.send(this.somePeer(), { type: 'askVote', epoch, master }, { after });
    const peer = this.somePeer();
    network.send(peer, { type: 'askVote', epoch: epoch + pick([-1, 0, 1]), master }, { after: pick([0.1, 0.7]) });
  }

  /** The peers complete a failover without s1, and tell it. */
  private failover(fixed: Timing & { successor?: NodeId } = {}): void {
    const { network, master: old } = this;
    const { pick, oneIn } = this.draw;
    const after = fixed.after ?? pick([0, 0, 2]);
    const master = fixed.successor ?? this.someServer();
    const configEpoch = this.advanceEpoch();
    // An epoch has only one winner.
    if (network.votedEpochs.includes(configEpoch)) return;
    if (this.configurations.some((it) => it.configEpoch >= configEpoch)) return;

    this.master = master;
    this.currentEpoch = Math.max(this.currentEpoch, configEpoch);
    this.configurations.push({ master, configEpoch });
    network.send(this.somePeer(), { type: 'hello', master, configEpoch, currentEpoch: this.currentEpoch }, { after });
    network.send(this.somePeer(), { type: 'isDown', master }, { after: after + pick([0.1, 1.5]) });
    for (const server of this.servers) {
      const missesOrder = server === old || oneIn(3);
      if (!missesOrder) this.answerPings(server);
    }
  }

  /** Lets up to two epochs pass, and returns the current one or the one before. */
  private advanceEpoch(): number {
    this.currentEpoch += this.draw.pick([0, 1, 1, 2]);
    const isCurrent = this.draw.happens(2 / 3);
    return Math.max(1, isCurrent ? this.currentEpoch : this.currentEpoch - 1);
  }

  /** Gives the server a role and a new offset. A server that follows itself is a master. */
  private answerPings(server: NodeId, { follows = this.master, after }: Timing & { follows?: NodeId } = {}): void {
    const pong: Message = {
      type: 'pong',
      master: follows === server ? null : follows,
      offset: unusualIfHuge(this.draw, 'offset', this.draw.pick([0, 9, 10, 11, HUGE])),
      priority: this.priorities.get(server) ?? 0,
    };
    this.network.answer(server, 'ping', pong, { after });
  }

  private opinion({ isDown }: { isDown: boolean }): Message {
    return { type: 'downReply', master: this.master, isDown };
  }

  private somePeer(): NodeId {
    return this.draw.pick(this.peers);
  }

  private someServer(): NodeId {
    return this.draw.pick(this.servers);
  }
}
