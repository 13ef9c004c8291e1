/**
 * Keeps duplicate messages out of the log of a sharded store's group. Clients and coordinators repeat themselves at
 * fixed intervals, and under load that is sooner than the answer can arrive. Each copy would cost the group another
 * entry and another answer, which makes it slower still. Dropping one is safe, because the network may lose it too.
 *
 * A lab's own code may drop more copies, such as those of an entry that cannot be committed. This filter lives in the
 * kit rather than in the lab, because changing a lab's given files changes the hash of every program.
 */
import type { NodeId } from '#contract';
import { MESSAGE, REQUEST } from '../../engine/simulator/effects.ts';
import type { Standalone } from '../../engine/simulator/standalone.ts';

type Handlers = Pick<Standalone, 'handle' | 'readStatus'>;

export interface DuplicateFilter {
  /** See `ShardedStore.duplicateWindowMs`. */
  readonly windowMs: number;
  /** The servers of this node's own group. Their messages are never dropped, because heartbeats must repeat. */
  readonly group: readonly NodeId[];
}

/**
 * The same node, but once a request or a message from another group has made it write to its storage, the sender's
 * copies of it are dropped for `windowMs`. A follower writes nothing for such a message, so it accepts the next copy as
 * soon as it becomes the leader. `ids`: all nodes of the cluster, in order.
 */
export function withoutDuplicates(node: Handlers, ids: readonly NodeId[], filter: DuplicateFilter): Handlers {
  const isInGroup = ids.map((id) => filter.group.includes(id));
  /** Sender and content → when its window ends, in µs. The oldest comes first. */
  const stored = new Map<string, number>();
  return {
    readStatus: () => node.readStatus(),
    handle(kind, subject, from, now) {
      const isFromOutside = kind === REQUEST || (kind === MESSAGE && !isInGroup[from]);
      if (!isFromOutside) return node.handle(kind, subject, from, now);
      for (const [key, endsAt] of stored) {
        if (endsAt > now) break;
        stored.delete(key);
      }
      const key = `${from} ${JSON.stringify(subject)}`; // a request names its client
      if (stored.has(key)) return [];
      const effects = node.handle(kind, subject, from, now);
      const hasWritten = Array.isArray(effects) && effects.some((effect) => effect.kind === 'write');
      if (hasWritten) stored.set(key, now + 1000 * filter.windowMs);
      return effects;
    },
  };
}
