/**
 * An order that proves a history linearizable without a search: each command takes effect when it is first applied, and
 * each read at some point while it is pending. Correct programs always have such an order, whereas a search can run out
 * of steps when many appends are unanswered.
 */

import type { ClientRequest, ReplicationOutput } from '#lab/shared/raft';
import { covers, extend, historyOf, valueIn } from './history.ts';

export class Witness {
  /** False once a reply does not fit this order. Another order may still explain it. */
  holds = true;
  private readonly store = historyOf();
  /** By seq and client. `since`: how many writes there were at the first request. */
  private readonly asked = new Map<string, { readonly request: ClientRequest; readonly since: number }>();
  private readonly writes: { readonly key: string; readonly old: string }[] = [];

  ask(request: ClientRequest): void {
    const id = `${request.seq} ${request.client}`;
    if (!this.asked.has(id)) this.asked.set(id, { request, since: this.writes.length });
  }

  /** Only operations that a client requested take effect, whatever a server claims to apply. */
  apply({ client, seq }: Pick<ClientRequest, 'client' | 'seq'>): void {
    if (covers(this.store, { client, seq })) return;
    const request = this.asked.get(`${seq} ${client}`)?.request;
    if (request?.type !== 'command') return;
    this.writes.push({ key: request.op.key, old: valueIn(this.store, request.op.key) });
    extend(this.store, { type: 'client', client, seq, op: request.op });
  }

  /** For the first reply to a client's latest operation. Within a handler, it may come before `applied`. */
  answer(reply: Extract<ReplicationOutput, { type: 'reply' }>): void {
    const { client, seq, result } = reply;
    const asked = this.asked.get(`${seq} ${client}`);
    if (asked?.request.type === 'read') {
      const { key } = asked.request;
      const had = () => this.writes.slice(asked.since).some((it) => it.key === key && it.old === result);
      this.holds &&= result === valueIn(this.store, key) || had();
    } else {
      this.apply(reply);
      const session = this.store.clients.get(client);
      this.holds &&= session?.seq === seq && session.result === result;
    }
  }
}
