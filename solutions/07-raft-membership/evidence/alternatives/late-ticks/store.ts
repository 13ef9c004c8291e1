import type { Operation, Snapshot } from '../../../messages.ts';

export class Store {
  private values = new Map<string, string>();
  private sessions = new Map<string, { seq: number; result: string }>();

  get(key: string): string {
    return this.values.get(key) ?? '';
  }

  /** The result; undefined if the client has gone on to a later command. */
  apply(client: string, seq: number, op: Operation): string | undefined {
    const last = this.sessions.get(client);
    if (last && seq <= last.seq) return seq === last.seq ? last.result : undefined;
    const old = this.get(op.key);
    const result = op.type === 'cas' && op.old !== old ? 'failed' : 'ok';
    if (result === 'ok') this.values.set(op.key, op.type === 'append' ? old + op.value : op.value);
    this.sessions.set(client, { seq, result });
    return result;
  }

  encode(): Snapshot['data'] {
    return {
      store: [...this.values].map(([key, value]) => ({ key, value })),
      sessions: [...this.sessions].map(([client, session]) => ({ client, ...session })),
    };
  }

  restore(data: Snapshot['data']): void {
    this.values = new Map(data.store.map(({ key, value }) => [key, value]));
    this.sessions = new Map(data.sessions.map(({ client, seq, result }) => [client, { seq, result }]));
  }
}
