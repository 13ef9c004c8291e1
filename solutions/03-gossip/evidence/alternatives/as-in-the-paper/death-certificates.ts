import type { NodeId } from '#contract';
import type {
  CertificateOptions,
  CertificateRequest,
  CertificateStatus,
  Entry,
  RumourMessage,
} from '../../../messages.ts';
import { ExchangingSite } from './anti-entropy.ts';
import { newer } from './replica.ts';

/** §2.1 and §2.2: dormant death certificates, with an activation timestamp. */
export class DeathCertificates extends ExchangingSite<CertificateOptions> {
  override onRequest(request: CertificateRequest): void {
    this.expire();
    if (request.type === 'delete')
      this.update(request.id, { key: request.key, value: null, activated: this.now(), sites: this.retentionSites() });
    else super.onRequest(request);
  }

  override onMessage(from: NodeId, message: RumourMessage): void {
    this.expire();
    super.onMessage(from, message);
  }

  override onTimer(): void {
    this.expire();
    super.onTimer();
  }

  /** Chooses r sites at random. */
  private retentionSites(): NodeId[] {
    const sites = [...this.nodes];
    while (sites.length > this.options.retention) sites.splice(Math.floor(this.random() * sites.length), 1);
    return sites;
  }

  private isOlderThan(threshold: number, { activated }: Entry): boolean {
    return activated !== undefined && this.now() - activated > threshold;
  }

  private expire(): void {
    const { tau1, tau2 } = this.options;
    for (const entry of this.copy.values()) {
      if (!this.isOlderThan(entry.sites?.includes(this.self) ? tau1 + tau2 : tau1, entry)) continue;
      this.copy.delete(entry.key);
      this.storage.delete(entry.key);
    }
  }

  protected override resolve(entry: Entry): boolean {
    if (super.resolve(entry)) return true;
    const mine = this.copy.get(entry.key);
    if (mine?.activated === undefined) return false;
    if (entry.activated === undefined) {
      // An obsolete item reactivates a dormant certificate, whose ordinary timestamp stays as it is.
      if (this.isOlderThan(this.options.tau1, mine)) this.write({ ...mine, activated: this.now() });
    } else if (!newer(mine.stamp, entry.stamp, this.nodes) && entry.activated > mine.activated) {
      this.write(entry);
    }
    return false;
  }

  /** Dormant certificates are not propagated by anti-entropy. */
  protected override get database(): Entry[] {
    return super.database.filter((entry) => !this.isOlderThan(this.options.tau1, entry));
  }

  get status(): CertificateStatus {
    const { items, sum, database } = this;
    return { items, sum, certificates: database.length - items, dormant: this.copy.size - database.length };
  }
}
