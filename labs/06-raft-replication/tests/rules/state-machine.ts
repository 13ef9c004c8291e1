/** The store as the handout defines it. The rules compare replies and snapshots against it. */
import type { Command, Snapshot } from '#lab/shared/raft';

export class StateMachine {
  readonly values = new Map<string, string>();
  readonly sessions = new Map<string, Snapshot['data']['sessions'][number]>();

  constructor(data?: Snapshot['data']) {
    for (const { key, value } of data?.store ?? []) this.values.set(key, value);
    for (const session of data?.sessions ?? []) this.sessions.set(session.client, session);
  }

  get data(): Snapshot['data'] {
    return { store: [...this.values].map(([key, value]) => ({ key, value })), sessions: [...this.sessions.values()] };
  }

  read(key: string): string {
    return this.values.get(key) ?? '';
  }

  /** A retry changes nothing, and neither does a command whose client has moved on. */
  apply({ client, seq, op }: Extract<Command, { type: 'client' }>): void {
    if (seq <= (this.sessions.get(client)?.seq ?? 0)) return;
    const fails = op.type === 'cas' && this.read(op.key) !== op.old;
    if (!fails) this.values.set(op.key, (op.type === 'append' ? this.read(op.key) : '') + op.value);
    this.sessions.set(client, { client, seq, result: fails ? 'failed' : 'ok' });
  }
}
