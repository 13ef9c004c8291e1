import { type NodeId, todo } from '#contract';
import { ClusterNode } from './cluster-node.ts';
import type { Command, Message } from './messages.ts';

/** Part D ★. A cluster node that can move a slot. Your `Server` must now replicate deletions and marks too. */
export class MigratingNode extends ClusterNode {
  override onRequest(command: Command): void {
    if (command.type === 'setSlot') todo('D1: add the mark to your history, and reply once your replicas have it');
    // D2: answer ASK or TRYAGAIN for a slot that you are migrating, and serve `asking` for one that you are importing.
    super.onRequest(command);
  }

  override onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'restore':
      case 'restored':
        todo('D3: move the keys');
        break;
      case 'handOver':
        todo('D4: claim the slot with a new epoch');
        break;
      default:
        super.onMessage(from, message);
    }
  }
}
