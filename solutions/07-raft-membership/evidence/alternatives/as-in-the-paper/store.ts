import type { Operation, Snapshot } from '../../../messages.ts';

/** The state machine, with each client's latest serial number and response (§8). */
export class Store {
  private readonly values = new Map<string, string>();
  private readonly sessions = new Map<string, { seq: number; result: string }>();

  constructor(data?: Snapshot['data']) {
    for (const { key, value } of data?.store ?? []) this.values.set(key, value);
    for (const { client, seq, result } of data?.sessions ?? []) this.sessions.set(client, { seq, result });
  }

  get(key: string): string {
    return this.values.get(key) ?? '';
  }

  /** Executes a command at most once. There is no result if the client has since moved on. */
  apply(client: string, seq: number, op: Operation): string | undefined {
    const session = this.sessions.get(client);
    if (session !== undefined && seq <= session.seq) return seq === session.seq ? session.result : undefined;
    const result = this.execute(op);
    this.sessions.set(client, { seq, result });
    return result;
  }

  toData(): Snapshot['data'] {
    return {
      store: [...this.values].map(([key, value]) => ({ key, value })),
      sessions: [...this.sessions].map(([client, session]) => ({ client, ...session })),
    };
  }

  private execute(op: Operation): string {
    switch (op.type) {
      case 'put':
        this.values.set(op.key, op.value);
        return 'ok';
      case 'append':
        this.values.set(op.key, this.get(op.key) + op.value);
        return 'ok';
      case 'cas':
        if (this.get(op.key) !== op.old) return 'failed';
        this.values.set(op.key, op.value);
        return 'ok';
    }
  }
}
