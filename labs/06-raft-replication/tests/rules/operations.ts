/** Which request a reply to a client answers. */
import type { ReplicationOutput } from '#lab/shared/raft';
import type { RaftFacts } from './stored-log.ts';

export type Reply = Extract<ReplicationOutput, { type: 'reply' }>;

/** Each client's latest operation, with the first request for it. */
export class Operations {
  private readonly latest = new Map<string, RaftFacts['request']>();

  /** Returns false if the request is a retry or is outdated. */
  add(fact: RaftFacts['request']): boolean {
    const { client, seq } = fact.request;
    const isNew = seq > (this.latest.get(client)?.request.seq ?? 0);
    if (isNew) this.latest.set(client, fact);
    return isNew;
  }

  answeredBy(output: ReplicationOutput): RaftFacts['request'] | undefined {
    if (output.type !== 'reply') return undefined;
    const asked = this.latest.get(output.client);
    return asked?.request.seq === output.seq ? asked : undefined;
  }
}
