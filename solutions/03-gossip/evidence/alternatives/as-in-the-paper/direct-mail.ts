import type { NodeId } from '#contract';
import type { MailMessage, MailRequest, MailStatus } from '../../../messages.ts';
import { Site } from './replica.ts';

/** §1.2. */
export class DirectMail extends Site<MailMessage, MailRequest> {
  override onRequest(request: MailRequest): void {
    const { id, key } = request;
    if (request.type === 'get') this.get(id, key);
    else this.broadcast({ type: 'mail', entry: this.update(id, { key, value: request.value }) });
  }

  override onMessage(_from: NodeId, { entry }: MailMessage): void {
    this.resolve(entry);
  }

  get status(): MailStatus {
    return { items: this.items };
  }
}
