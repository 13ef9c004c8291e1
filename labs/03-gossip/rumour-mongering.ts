import { type NodeId, todo } from '#contract';
import type { RumourMessage, RumourOptions, RumourRequest, RumourStatus } from './messages.ts';
import { Site } from './replica.ts';

/** Part C. §1.4: a new update is a hot rumour, which a site passes on to others until it loses interest. */
export class RumourMongering extends Site<RumourMessage, RumourRequest, RumourOptions> {
  override onStart(): void {
    super.onStart();
    if (this.options.cycles === 'timer') todo('C2: start a cycle every this.options.period ms.');
  }

  override onRequest(request: RumourRequest): void {
    switch (request.type) {
      case 'update':
        this.update(request.id, request.key, request.value);
        todo('C1: the entry that `update` returned is a hot rumour. What do you need to remember about it?');
        break;
      case 'get':
        this.get(request.id, request.key);
        break;
      case 'cycle':
        this.beginCycle();
        break;
    }
  }

  override onTimer(_name: string): void {
    todo('C2: start the next cycle.');
  }

  override onMessage(_from: NodeId, message: RumourMessage): void {
    switch (message.type) {
      case 'rumours':
        todo('C3: store any new entries. When does each become hot here? Was it needed when this cycle started?');
        break;
      case 'feedback':
        todo('C4: was the contact useful? How does that affect the counter, or the coin?');
        break;
      case 'checksum':
      case 'contents':
        todo('C5: back up the rumours with anti-entropy, as in part B.');
        break;
    }
  }

  private beginCycle(): void {
    todo('C2: choose a partner with this.random(), then send it your hot rumours (push) or ask for its own (pull).');
  }

  get status(): RumourStatus {
    return todo('C1: return the number of items, and the keys of the hot rumours.');
  }
}
