import type { Operation, Snapshot } from './messages.ts';

/** The state machine. Sessions are part of it, so all servers agree on which commands are repeats (§8, thesis §6.3). */
export class Store {
  private readonly values: Map<string, string>;
  private readonly sessions: Map<string, { seq: number; result: string }>;

  constructor(data?: Snapshot['data']) {
    this.values = new Map(data?.store.map(({ key, value }) => [key, value]));
    this.sessions = new Map(data?.sessions.map(({ client, seq, result }) => [client, { seq, result }]));
  }

  get data(): Snapshot['data'] {
    const store = [...this.values].map(([key, value]) => ({ key, value }));
    const sessions = [...this.sessions].map(([client, { seq, result }]) => ({ client, seq, result }));
    return { store, sessions };
  }

  read(key: string): string {
    return this.values.get(key) ?? '';
  }

  apply(client: string, seq: number, op: Operation): void {
    const last = this.sessions.get(client);
    if (last !== undefined && seq <= last.seq) return;
    this.sessions.set(client, { seq, result: this.carryOut(op) });
  }

  /** Undefined unless this is the client's last command: nobody is waiting for the result of an earlier one. */
  resultOf(client: string, seq: number): string | undefined {
    const session = this.sessions.get(client);
    return session?.seq === seq ? session.result : undefined;
  }

  private carryOut(op: Operation): string {
    const old = this.read(op.key);
    if (op.type === 'cas' && old !== op.old) return 'failed';
    this.values.set(op.key, op.type === 'append' ? old + op.value : op.value);
    return 'ok';
  }
}
