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

  /** The result, if this is the client's last command. */
  resultOf(client: string, seq: number): string | undefined {
    const session = this.sessions.get(client);
    return session?.seq === seq ? session.result : undefined;
  }

  execute(client: string, seq: number, op: Operation): void {
    const session = this.sessions.get(client);
    if (session && seq <= session.seq) return;
    this.sessions.set(client, { seq, result: this.perform(op) });
  }

  dump(): Snapshot['data'] {
    return {
      store: [...this.values].map(([key, value]) => ({ key, value })),
      sessions: [...this.sessions].map(([client, session]) => ({ client, ...session })),
    };
  }

  private perform(op: Operation): string {
    const old = this.read(op.key);
    if (op.type === 'cas' && op.old !== old) return 'failed';
    this.values.set(op.key, op.type === 'append' ? old + op.value : op.value);
    return 'ok';
  }
}
