import { type NodeId, property, type Ref, Violation } from '#course';
import type { Reply, ServerStatus } from './server.ts';

/** A promised write is lost when a server is promoted without it, or drops it. */
const kept = (id: string, rule: string, promisedBy: (reply: Reply) => string[]) =>
  property<{ key: string; ref: Ref }[]>({
    id,
    rule,
    class: 'safety',
    source: 'Raft keeps it, Redis does not promise it',
    cause: 'The promoted replica had not received the write.',
    lecture: 'which-writes-are-lost',
    kind: 'always',
    goal: 'a client is told that its write is stored',
    exercised: (promised) => promised.length > 0,
    initial: () => [],
    on: {
      // Only servers have outputs.
      output: (promised, { value, ref }) => [...promised, ...promisedBy(value as Reply).map((key) => ({ key, ref }))],
      status(promised, fact) {
        // A sentinel has no `data`, so it is skipped.
        const [before, after] = [fact.before, fact.after] as (Partial<ServerStatus> | null)[];
        if (before?.data === undefined || after?.data === undefined) return promised;
        const isPromoted = before.master !== fact.node && after.master === fact.node;
        const lost = promised.find(
          ({ key }) => (isPromoted || before.data?.includes(key)) && !after.data?.includes(key),
        );
        return lost ? new Violation(`${fact.node} continues without ${lost.key}.`, lost.ref, fact.ref) : promised;
      },
    },
  });

export const acknowledgedKept = kept('acknowledged-kept', 'No acknowledged write is lost.', (reply) =>
  reply.type === 'ok' ? [reply.key] : [],
);

export const confirmedKept = kept('confirmed-kept', 'No write that WAIT has found on a replica is lost.', (reply) =>
  reply.type === 'waited' && reply.replicas > 0 ? reply.keys : [],
);

export const oneMasterPerEpoch = property<{ [configEpoch: number]: { master: NodeId; ref: Ref } }>({
  id: 'one-master-per-epoch',
  rule: 'Two configurations with the same epoch name the same master.',
  class: 'safety',
  source: 'Redis Sentinel, "Configuration epochs"',
  cause: 'A sentinel acted without the votes of a majority.',
  lecture: 'epochs',
  kind: 'always',
  goal: 'a failover is completed',
  exercised: (named) => 1 in named,
  initial: () => ({}),
  on: {
    status(named, { after, ref }) {
      // A server has no `configEpoch`, so it is skipped.
      const { master, configEpoch } = after as { master: NodeId; configEpoch?: number };
      if (configEpoch === undefined) return named;
      const first = named[configEpoch] ?? { master, ref };
      if (first.master === master) return { ...named, [configEpoch]: first };
      return new Violation(`Epoch ${configEpoch} names both ${first.master} and ${master}.`, first.ref, ref);
    },
  },
});
