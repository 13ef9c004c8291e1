import type { NodeId } from '#contract';
import type {
  AntiEntropyOptions,
  AntiEntropyStatus,
  CertificateRequest,
  Entry,
  RumourMessage,
} from '../../../messages.ts';
import { Site } from './replica.ts';

/** §1.3: sites first exchange checksums, and compare their full databases only if the checksums disagree. */
export abstract class ExchangingSite<Options extends AntiEntropyOptions> extends Site<
  RumourMessage,
  CertificateRequest,
  Options
> {
  override onStart(): void {
    super.onStart();
    if (this.options.cycles === 'timer') this.setTimer('cycle', this.options.period);
  }

  override onTimer(): void {
    this.setTimer('cycle', this.options.period);
    this.cycle();
  }

  override onRequest(request: CertificateRequest): void {
    if (request.type === 'update') this.update(request.id, { key: request.key, value: request.value });
    if (request.type === 'get') this.get(request.id, request.key);
    if (request.type === 'cycle') this.cycle();
  }

  /** FOR SOME s′ ∈ S DO ResolveDifference[s, s′]. */
  protected cycle(): void {
    this.sendToSome({ type: 'checksum', sum: this.sum, reply: false });
  }

  protected sendToSome(message: RumourMessage): void {
    const partner = this.peers[Math.floor(this.random() * this.peers.length)];
    if (partner !== undefined) this.send(partner, message);
  }

  override onMessage(from: NodeId, message: RumourMessage): void {
    if (message.type === 'contents') {
      for (const entry of message.entries) this.resolve(entry);
      if (message.reply) this.send(from, { type: 'contents', entries: this.database, reply: false });
    }
    if (message.type !== 'checksum' || message.sum === this.sum) return;
    if (message.reply) {
      const { exchange } = this.options;
      const entries = exchange === 'pull' ? [] : this.database;
      this.send(from, { type: 'contents', entries, reply: exchange !== 'push' });
    } else {
      this.send(from, { type: 'checksum', sum: this.sum, reply: true });
    }
  }

  /** The entries that anti-entropy propagates. */
  protected get database(): Entry[] {
    return [...this.copy.values()];
  }

  protected get sum(): string {
    return String(this.database.reduce((sum, entry) => sum + hashOf(entry), 0));
  }
}

export class AntiEntropy extends ExchangingSite<AntiEntropyOptions> {
  get status(): AntiEntropyStatus {
    return { items: this.items, sum: this.sum };
  }
}

/** FNV-1a. */
function hashOf({ key, value, stamp, activated }: Entry): number {
  const text = JSON.stringify([key, value, stamp.time, stamp.site, activated]);
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
