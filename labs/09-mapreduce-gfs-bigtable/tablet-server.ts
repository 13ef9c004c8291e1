import { Node, type NodeId, todo } from '#contract';
import type { TabletMessage, TabletOptions, TabletOutput, TabletRequest, TabletStatus } from './messages.ts';

/** Part C. Serves the tablet while it holds its lock. Everything durable is in the file system. */
export class TabletServer extends Node<TabletMessage, TabletRequest, TabletOutput, TabletOptions> {
  override onStart(): void {
    todo('C1: in every period, ask Chubby for the lock, or keep it alive');
  }

  override onTimer(_name: string): void {
    todo('C1: ask again');
  }

  override onMessage(_from: NodeId, message: TabletMessage): void {
    switch (message.type) {
      case 'granted':
        todo('C1: remember the generation');
        break;
      case 'denied':
        todo('C1: drop the tablet if this is about your generation');
        break;
      case 'reply':
        todo('C2: continue the recovery');
        break;
    }
  }

  override onRequest(request: TabletRequest): void {
    if (request.type === 'compact') todo('C6: run a major compaction');
    else todo('C3: refuse, read a row, or log a write. Apply and acknowledge a write when its reply arrives');
  }

  /** Call this whenever you are granted the lock. */
  protected recover(): void {
    todo('C2: put up a fence, and then read the log');
  }

  /** Call this whenever the memtable is full. */
  protected flush(): void {
    todo('C4: write the memtable to a table, and append a manifest');
  }

  /** Call this when there would be more than `tablesMax` tables. */
  protected mergeTables(): void {
    todo('C5: replace the newest tables with one');
  }

  /** Call this before you accept a request. */
  protected hasLease(): boolean {
    return todo('C7: work out from `granted` and `extended` whether the lease has ended');
  }

  /** Call this before you accept a write. */
  protected hasRoom(): boolean {
    return todo('C8: limit the writes in flight');
  }

  get status(): TabletStatus {
    return { tablet: null, memtable: 0 };
  }
}
