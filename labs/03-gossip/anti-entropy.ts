import { type NodeId, todo } from '#contract';
import type { AntiEntropyMessage, AntiEntropyOptions, AntiEntropyRequest, AntiEntropyStatus } from './messages.ts';
import { Site } from './replica.ts';

/** Part B. §1.3: every site periodically compares its copy with that of another site, chosen at random. */
export class AntiEntropy<
  Request extends { readonly type: string } = AntiEntropyRequest,
  Options extends AntiEntropyOptions = AntiEntropyOptions,
> extends Site<AntiEntropyMessage, AntiEntropyRequest | Request, Options> {
  override onStart(): void {
    super.onStart();
    if (this.options.cycles === 'timer') todo('B2: start an exchange every this.options.period ms.');
  }

  override onRequest(request: AntiEntropyRequest): void {
    switch (request.type) {
      case 'update':
        this.update(request.id, request.key, request.value); // anti-entropy will find it
        break;
      case 'get':
        this.get(request.id, request.key);
        break;
      case 'cycle':
        this.beginExchange();
        break;
    }
  }

  override onTimer(_name: string): void {
    todo('B2: start the next exchange.');
  }

  override onMessage(_from: NodeId, message: AntiEntropyMessage): void {
    switch (message.type) {
      case 'checksum':
        todo('B3: compare the sums. If they differ, which site sends its contents in push, in pull and in push-pull?');
        break;
      case 'contents':
        todo('B4: merge the entries (ResolveDifference in the paper).');
        break;
    }
  }

  private beginExchange(): void {
    todo('B2: choose a partner with this.random(), and send it your checksum. What if there is no other site?');
  }

  get status(): AntiEntropyStatus {
    return todo('B1: return the number of items, and a checksum that is the same for equal copies.');
  }
}
