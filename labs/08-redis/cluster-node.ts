import { type NodeId, todo } from '#contract';
import type { ClusterOptions, ClusterStatus, Command, Message } from './messages.ts';
import { Server } from './server.ts';

/** CLUSTER KEYSLOT: 0 to 16383. */
export function keySlot(_key: string): number {
  return todo('C1: the CRC-16 of the hash tag, or of the whole key');
}

/** Part C. A server that needs no sentinels. Pass everything that is about replication on to `super`. */
export class ClusterNode extends Server<ClusterOptions> {
  /** What must survive a crash. Store it in one write, before anybody hears of it. */
  protected saved = {
    slots: [...this.options.slots],
    currentEpoch: Math.max(...this.options.slots.map(({ epoch }) => epoch)),
    votedEpoch: 0,
  };
  /** The nodes that are flagged FAIL. */
  protected failed = new Set<NodeId>();

  override onStart(): void {
    todo('C2: load the table, let it decide configuredMaster(), call super.onStart(), and start your heartbeats');
  }

  override onRequest(_command: Command): void {
    todo('C3: serve a key, redirect the client, or answer CLUSTERDOWN. C6: takeover');
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat':
      case 'update':
        todo('C2: merge the claim into your table. C4: count the failure reports. C6: resolve a collision');
        break;
      case 'fail':
        todo('C4: flag the node');
        break;
      case 'askFailover':
      case 'vote':
        todo('C5: elect a replica');
        break;
      default:
        super.onMessage(from, message);
    }
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed] };
  }
}
