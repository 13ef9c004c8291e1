import { type NodeId, todo } from '#contract';
import type { AntiEntropyMessage, CertificateOptions, CertificateRequest, CertificateStatus } from './messages.ts';
import { Site } from './replica.ts';

/**
 * Part D ★. §2: anti-entropy for a database that supports deletion. You may extend your `AntiEntropy` instead of
 * `Site`: `extends AntiEntropy<CertificateRequest, CertificateOptions>`.
 */
export class DeathCertificates extends Site<AntiEntropyMessage, CertificateRequest, CertificateOptions> {
  override onRequest(request: CertificateRequest): void {
    // A certificate needs `activated` and `sites` before it is stored. Give `Site` a method that creates an entry,
    // which this class can then override or call.
    if (request.type === 'delete') todo('D1: a delete is an update whose value is a death certificate.');
    else todo('D1: handle updates, gets and cycles as in part B.');
  }

  override onMessage(_from: NodeId, _message: AntiEntropyMessage): void {
    todo('D1: handle checksums and contents as in part B.');
  }

  override onTimer(_name: string): void {
    todo('D1: start cycles as in part B.');
  }

  /** Call this at the start of every handler. */
  protected expire(): void {
    todo('D2: which certificates have been active for longer than τ₁, and who keeps them now?');
  }

  /** Call this when an older item meets the certificate for this key. */
  protected maybeAwaken(_key: string): void {
    todo('D3: when does a dormant certificate awaken? And which of its two timestamps changes?');
  }

  get status(): CertificateStatus {
    return todo(
      'D1: return items, sum (excluding dormant certificates), and the counts of active and dormant certificates.',
    );
  }
}
