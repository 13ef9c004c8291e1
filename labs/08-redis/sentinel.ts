import { Node, type NodeId, todo } from '#contract';
import type { Message, SentinelOptions, SentinelStatus } from './messages.ts';

/** Part B. A sentinel holds no data. It watches the master, and agrees with the other sentinels on a successor. */
export class Sentinel extends Node<Message, null, never, SentinelOptions> {
  /** What must survive a crash. Store it in one write, before anybody hears of it. */
  private saved = { master: this.options.master, configEpoch: 0, currentEpoch: 0, votedEpoch: 0 };
  private sees: SentinelStatus['sees'] = 'up';

  override onStart(): void {
    todo('B1: in every period, ping all servers and send a hello to the other sentinels');
  }

  override onTimer(_name: string): void {
    todo('B1: notice a silent master, and show that in this.sees');
  }

  override onMessage(_from: NodeId, message: Message): void {
    switch (message.type) {
      case 'pong':
        todo('B1: a valid reply shows that the master is up');
        break;
      case 'isDown':
      case 'downReply':
        todo('B2: give your opinion, and count those of the others');
        break;
      case 'askVote':
        todo('B3: vote once in each epoch');
        break;
      case 'vote':
        todo('B5: count the vote. If you have won, promote the best replica');
        break;
      case 'hello':
        todo('B6: adopt a higher epoch, and a newer configuration');
        break;
    }
  }

  /** From step B2 on, call this in every period while the master is silent. */
  protected askOthers(): void {
    todo('B2: ask the other sentinels whether the master is down');
  }

  /** From step B4 on, call this a random time after you see ODOWN. */
  protected stand(): void {
    todo('B4: take the next epoch, vote for yourself, and ask the others');
  }

  /** From step B6 on, call this when the server that you have promoted says that it is a master. */
  protected announce(_master: NodeId): void {
    todo('B6: store the new configuration, and tell the sentinels and the other servers');
  }

  /** From step B7 on, call this when a `pong` names the wrong master. */
  protected correct(_server: NodeId): void {
    todo('B7: if that has gone on for 4 periods, and your master is up, send replicaOf');
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }
}
