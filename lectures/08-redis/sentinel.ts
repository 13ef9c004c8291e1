import { Node, type NodeId } from '#figure';
import type { ServerMessage } from './server.ts';

type Message =
  | ServerMessage
  | { type: 'isDown' }
  | { type: 'down' }
  | { type: 'askVote'; epoch: number }
  | { type: 'vote'; epoch: number }
  | { type: 'hello'; master: NodeId; configEpoch: number };

/** `votesNeeded`: in the real Sentinel, the greater of the quorum and a majority. */
export type SentinelOptions = { servers: NodeId[]; downAfter: number; quorum: number; votesNeeded: number };

const TICK_MS = 10;
const INFO_WAIT_MS = 5;
/** How many pongs may name the wrong master before we correct a server. The wait lets a newer configuration arrive. */
const PATIENCE = 3;

/**
 * A sentinel that attempts one failover, and reads offsets only after it is elected. It has no disk, discovery,
 * priorities or retries.
 */
export class Sentinel extends Node<Message, never, never, SentinelOptions> {
  status = { sees: 'up', epoch: 0, votedFor: '', master: 'a', configEpoch: 0 };
  sentinels = this.peers.filter((id) => !this.options.servers.includes(id));
  reports = new Set<NodeId>();
  votes = new Set<NodeId>();
  best: { id: NodeId; offset: number } | undefined;
  wrongPongs = new Map<NodeId, number>();

  override onStart() {
    this.setTimer('silence', this.options.downAfter);
    this.setTimer('tick', 0);
  }

  override onTimer(name: string) {
    if (name === 'tick') {
      for (const server of this.options.servers) this.send(server, { type: 'ping' });
      this.sayHello();
      this.setTimer('tick', TICK_MS);
    } else if (name === 'silence') {
      this.status.sees = 'SDOWN';
      this.countReport(this.self);
      if (this.status.sees === 'SDOWN') this.tellSentinels({ type: 'isDown' });
    } else if (this.best !== undefined) this.send(this.best.id, { type: 'promote' });
  }

  override onMessage(from: NodeId, message: Message) {
    const { status } = this;
    switch (message.type) {
      case 'pong':
        return this.handlePong(from, message.master);
      case 'isDown':
        if (status.sees !== 'up') this.send(from, { type: 'down' });
        return;
      case 'down':
        return this.countReport(from);
      case 'askVote':
        if (message.epoch <= status.epoch) return;
        status.epoch = message.epoch;
        status.votedFor = from;
        return this.send(from, { type: 'vote', epoch: message.epoch });
      case 'vote':
        if (message.epoch === status.epoch) this.countVote(from);
        return;
      case 'infoReply':
        if (message.offset > (this.best?.offset ?? -1)) this.best = { id: from, offset: message.offset };
        return;
      case 'promoted':
        this.adopt(from, status.epoch);
        return this.sayHello();
      case 'hello':
        if (message.configEpoch > status.configEpoch) this.adopt(message.master, message.configEpoch);
        return;
      default: // the rest is for servers
    }
  }

  handlePong(from: NodeId, itsMaster: NodeId) {
    const { status } = this;
    if (from === status.master) {
      status.sees = 'up';
      this.reports.clear();
      this.setTimer('silence', this.options.downAfter);
      return;
    }
    const wrong = itsMaster === status.master ? 0 : (this.wrongPongs.get(from) ?? 0) + 1;
    this.wrongPongs.set(from, wrong % PATIENCE);
    if (wrong >= PATIENCE && status.sees === 'up') this.send(from, { type: 'replicaOf', master: status.master });
  }

  countReport(from: NodeId) {
    const { status } = this;
    if (status.sees !== 'SDOWN' || this.reports.add(from).size < this.options.quorum) return;
    status.sees = 'ODOWN';
    if (status.votedFor !== '') return;
    status.epoch += 1;
    status.votedFor = this.self;
    this.tellSentinels({ type: 'askVote', epoch: status.epoch });
    this.countVote(this.self);
  }

  countVote(from: NodeId) {
    if (this.votes.add(from).size !== this.options.votesNeeded) return;
    for (const server of this.options.servers) if (server !== this.status.master) this.send(server, { type: 'info' });
    this.setTimer('select', INFO_WAIT_MS);
  }

  adopt(master: NodeId, configEpoch: number) {
    Object.assign(this.status, { sees: 'up', epoch: Math.max(this.status.epoch, configEpoch), master, configEpoch });
    this.setTimer('silence', this.options.downAfter);
  }

  sayHello() {
    this.tellSentinels({ type: 'hello', master: this.status.master, configEpoch: this.status.configEpoch });
  }

  tellSentinels(message: Message) {
    for (const sentinel of this.sentinels) this.send(sentinel, message);
  }
}
