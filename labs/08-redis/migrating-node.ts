import { type NodeId, todo } from '#contract';
import { ClusterNode } from './cluster-node.ts';
import type { Command, CommandOf, Message } from './messages.ts';

/** Part D ★. A cluster node that can move a slot. Your `Server` must now replicate deletions and marks too. */
export class MigratingNode extends ClusterNode {
  override onRequest(command: Command): void {
    if (command.type === 'setSlot') todo('D1: add the mark to your history, and reply once your replicas have it');
    else super.onRequest(command);
  }

  /** From step D2 on, call this for a key whose slot is marked. */
  protected onMovingKey(_command: CommandOf<'get' | 'set'>): void {
    todo('D2: as the source, answer `ask` or TRYAGAIN where you must. As the target, serve `asking`');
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
