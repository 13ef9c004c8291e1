import { Node, type NodeId } from '#figure';

type Flag = 'ok' | 'PFAIL' | 'FAIL';

type Message =
  /** `flag`: the sender's view of the owner. */
  | { type: 'gossip'; flag: Flag }
  | { type: 'fail' }
  | { type: 'askVote'; epoch: number }
  | { type: 'vote'; epoch: number }
  /** The heartbeat of a node that believes it owns the slots. */
  | { type: 'claim'; configEpoch: number }
  | { type: 'update'; owner: NodeId; configEpoch: number };

const MASTERS = ['m1', 'm2', 'm3'];
const MAJORITY = 2;
const NODE_TIMEOUT_MS = 25;
const TICK_MS = 10;
const RANK_DELAY_MS = 4;

/**
 * A Cluster node that tracks only the slots originally owned by m1, whose replica is r1. It has no data or disk, and
 * its failure reports never expire.
 */
export class ClusterNode extends Node<Message, never, never, { firstTick: number }> {
  status = { flag: 'ok' as Flag, epoch: 3, owner: 'm1', configEpoch: 1 };
  lastVoteEpoch = 0;
  reports = new Set<NodeId>();
  votes = new Set<NodeId>();

  override onStart() {
    this.setTimer('tick', this.options.firstTick);
  }

  override onTimer(name: string) {
    const { status } = this;
    if (name === 'tick') {
      const { owner, configEpoch, flag } = status;
      this.broadcast(owner === this.self ? { type: 'claim', configEpoch } : { type: 'gossip', flag });
      this.setTimer('tick', TICK_MS);
    } else if (name === 'silence') {
      status.flag = 'PFAIL';
      this.countReport(this.self);
    } else {
      status.epoch += 1;
      for (const master of MASTERS) this.send(master, { type: 'askVote', epoch: status.epoch });
    }
  }

  override onMessage(from: NodeId, message: Message) {
    const { status } = this;
    switch (message.type) {
      case 'gossip':
        if (message.flag !== 'ok') this.countReport(from);
        return;
      case 'fail':
        return this.markFailed();
      case 'askVote':
        if (status.flag !== 'FAIL' || message.epoch < status.epoch || message.epoch <= this.lastVoteEpoch) return;
        status.epoch = this.lastVoteEpoch = message.epoch;
        return this.send(from, { type: 'vote', epoch: message.epoch });
      case 'vote':
        if (message.epoch !== status.epoch || this.votes.add(from).size !== MAJORITY) return;
        this.adopt(this.self, status.epoch);
        return this.broadcast({ type: 'claim', configEpoch: status.configEpoch });
      case 'claim':
        if (message.configEpoch >= status.configEpoch) return this.adopt(from, message.configEpoch);
        return this.send(from, { type: 'update', owner: status.owner, configEpoch: status.configEpoch });
      case 'update':
        if (message.configEpoch > status.configEpoch) this.adopt(message.owner, message.configEpoch);
        return;
      default:
        return message satisfies never;
    }
  }

  countReport(from: NodeId) {
    if (MASTERS.includes(from)) this.reports.add(from);
    if (this.status.flag !== 'PFAIL' || this.reports.size < MAJORITY) return;
    this.markFailed();
    this.broadcast({ type: 'fail' });
  }

  markFailed() {
    if (this.status.flag !== 'FAIL' && this.self === 'r1') this.setTimer('election', RANK_DELAY_MS);
    this.status.flag = 'FAIL';
    this.cancelTimer('silence');
  }

  adopt(owner: NodeId, configEpoch: number) {
    Object.assign(this.status, { flag: 'ok', epoch: Math.max(this.status.epoch, configEpoch), owner, configEpoch });
    this.reports.clear();
    if (owner !== this.self) this.setTimer('silence', NODE_TIMEOUT_MS);
  }
}
