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
    todo('B1: notice a silent master. B2: ask the others about it. B3: stand for election');
  }

  override onMessage(_from: NodeId, message: Message): void {
    switch (message.type) {
      case 'pong':
        todo('B1: remember what the server says. B5: announce your promotion. B6: correct a misconfigured server');
        break;
      case 'isDown':
      case 'downReply':
        todo('B2: give your opinion, and count those of the others');
        break;
      case 'askVote':
      case 'vote':
        todo('B3: vote once in each epoch. B4: if you have won, promote the best replica');
        break;
      case 'hello':
        todo('B5: adopt a higher epoch, and a newer configuration');
        break;
    }
  }

  get status(): SentinelStatus {
    const { master, configEpoch, currentEpoch } = this.saved;
    return { master, configEpoch, currentEpoch, sees: this.sees };
  }
}
