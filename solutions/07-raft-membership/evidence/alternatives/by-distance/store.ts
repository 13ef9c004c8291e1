import type { Operation, Snapshot } from '../../../messages.ts';

/** The state machine: values, and each client's last command. */
export class Store {
  private readonly values = new Map<string, string>();
  private readonly sessions = new Map<string, { seq: number; result: string }>();

  constructor(data?: Snapshot['data']) {
    for (const { key, value } of data?.store ?? []) this.values.set(key, value);
    for (const { client, seq, result } of data?.sessions ?? []) this.sessions.set(client, { seq, result });
  }

  read(key: string): string {
    return this.values.get(key) ?? '';
  }

  resultOf(client: string, seq: number): string | undefined {
    const session = this.sessions.get(client);
    return session?.seq === seq ? session.result : undefined;
  }

  execute(client: string, seq: number, op: Operation): void {
    if (seq <= (this.sessions.get(client)?.seq ?? 0)) return;
    const old = this.read(op.key);
    const failed = op.type === 'cas' && op.old !== old;
    if (!failed) this.values.set(op.key, op.type === 'append' ? old + op.value : op.value);
    this.sessions.set(client, { seq, result: failed ? 'failed' : 'ok' });
  }

  dump(): Snapshot['data'] {
    return {
      store: [...this.values].map(([key, value]) => ({ key, value })),
      sessions: [...this.sessions].map(([client, session]) => ({ client, ...session })),
    };
  }
}
