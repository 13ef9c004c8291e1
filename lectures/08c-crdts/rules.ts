/** The rules that judge this chapter's figures and its challenge. */
import { type Json, type NodeId, type Ref, typed, Violation } from '#course';
import type { Message } from './sessions.ts';
import { isAtMost, maximum, total, type Vector } from './vectors.ts';

/** Every world delivers each replica's updates in order, so a vector says exactly which ones were received. */
type Status = { value: number | string; received: Vector };

const { property } = typed<{ message: Message; request: Json; output: Json; status: Status; options: Json }>();

export const strongConvergence = property<{ [replica: NodeId]: Status & { ref: Ref } }>({
  kind: 'always',
  id: 'strong-convergence',
  rule: 'Replicas that have received the same updates return the same value.',
  class: 'safety',
  source: 'Shapiro et al. 2011',
  cause: 'The value depends on the order in which updates arrive, or on how often they do.',
  goal: 'a replica is updated',
  exercised: (replicas) => Object.values(replicas).some(({ received }) => total(received) > 0),
  initial: () => ({}),
  on: {
    status(replicas, { node, after: { value, received }, ref }) {
      replicas[node] = { value, received, ref };
      for (const [name, other] of Object.entries(replicas)) {
        const hasSameUpdates = isAtMost(received, other.received) && isAtMost(other.received, received);
        if (!hasSameUpdates || other.value === value) continue;
        return new Violation(
          { facts: [other.ref, ref] },
          `After the same updates, ${name} has ${other.value} and ${node} ${value}.`,
        );
      }
      return replicas;
    },
  },
});

export const exactCount = property<boolean>({
  kind: 'always',
  id: 'exact-count',
  rule: 'A counter equals the number of increments that its replica has received.',
  class: 'safety',
  source: 'Shapiro et al. 2011, §3.1',
  cause: 'The merge cannot tell which increments both states include.',
  goal: 'a counter is incremented',
  exercised: (hasCounted) => hasCounted,
  initial: () => false,
  on: {
    status(hasCounted, { node, after: { value, received }, ref }) {
      const increments = total(received);
      if (value === increments) return hasCounted || increments > 0;
      return new Violation({ facts: [ref] }, `${node} reads ${value} after ${increments} increments.`);
    },
  },
});

/** For worlds with one client, in which every write belongs to its session. */
export const readYourWrites = property<Vector>({
  kind: 'always',
  id: 'read-your-writes',
  rule: 'A read is served by a replica that has all earlier writes of the session.',
  class: 'safety',
  source: 'Terry et al. 1994',
  cause: 'The client moved to a replica that is behind.',
  goal: 'the client writes',
  exercised: (writes) => total(writes) > 0,
  initial: () => ({}),
  on: {
    deliver(writes, { from, message, sent, ref }) {
      if (message.type === 'written') return maximum(writes, message.has);
      if (message.type !== 'result' || isAtMost(writes, message.has)) return writes;
      return new Violation({ facts: [sent, ref] }, `${from} answers a read without the client's own write.`);
    },
  },
});
