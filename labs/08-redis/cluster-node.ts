import { type NodeId, todo } from '#contract';
import type { Claim, ClusterOptions, ClusterStatus, Command, Message } from './messages.ts';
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

  override onRequest(command: Command): void {
    if (command.type === 'takeover') todo("C8: as a replica, claim your shard's slots with a new epoch");
    else todo('C3: serve a key, redirect the client, or answer CLUSTERDOWN');
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat':
      case 'update':
        todo('C2: merge the claim into your table');
        break;
      case 'fail':
        todo('C4: flag the node');
        break;
      case 'askFailover':
        todo('C5: as a master, vote once in each epoch to replace a failed master');
        break;
      case 'vote':
        todo('C7: count the vote. If you have won, claim the slots of your shard');
        break;
      default:
        super.onMessage(from, message);
    }
  }

  /** From step C4 on, call this in every period for each node that you suspect. */
  protected considerFailing(_node: NodeId): void {
    todo('C4: if a majority of the masters suspect it, flag it and tell everybody');
  }

  /** From step C6 on, call this when your master is flagged and you have waited your turn. */
  protected stand(): void {
    todo('C6: ask for votes in a new epoch');
  }

  /** From step C8 on, call this when you are a master and another master sends its claim. */
  protected resolveCollision(_claim: Claim): void {
    todo('C8: if it has your epoch and you come first in this.nodes, take a new one');
  }

  override get status(): ClusterStatus {
    const { currentEpoch, slots } = this.saved;
    return { ...super.status, currentEpoch, slots, failed: [...this.failed] };
  }
}
