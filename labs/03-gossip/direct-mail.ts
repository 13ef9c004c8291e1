import { type NodeId, todo } from '#contract';
import type { MailMessage, MailRequest, MailStatus } from './messages.ts';
import { Site } from './replica.ts';

/** Part A. §1.2: the site where an update is made mails it to all the others. */
export class DirectMail extends Site<MailMessage, MailRequest> {
  override onRequest(request: MailRequest): void {
    switch (request.type) {
      case 'update':
        this.update(request.id, request.key, request.value);
        todo('A5: mail the entry that `update` returned to every other site, once.');
        break;
      case 'get':
        this.get(request.id, request.key);
        break;
    }
  }

  override onMessage(_from: NodeId, _message: MailMessage): void {
    todo('A5: what does a site do with an entry from another site? See `resolve` in replica.ts.');
  }

  get status(): MailStatus {
    return { items: this.items };
  }
}
