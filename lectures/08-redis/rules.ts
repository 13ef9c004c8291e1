/** Two rules that Redis does not keep. A figure that claims to lose a write must violate one of them. */
import { type Ref, typed, Violation } from '#course';
import type { RedisTypes } from '#lab/08-redis';

/** For one client that writes each key once. A write is lost when a server drops it, or is promoted without it. */
const kept = (id: string, rule: string, needsWait: boolean) =>
  typed<RedisTypes>().property<{ value: string; isPromised: boolean; ref: Ref }[]>({
    id,
    rule,
    class: 'safety',
    source: 'Raft keeps it, Redis does not promise it',
    cause: 'The promoted replica had not received the write.',
    lecture: 'which-writes-are-lost',
    kind: 'always',
    goal: 'a client is told that its write is stored',
    exercised: (writes) => writes.some(({ isPromised }) => isPromised),
    initial: () => [],
    on: {
      output(writes, { value: reply, ref }) {
        // The lab's `set` derives the value from the command's id.
        if (reply?.type === 'ok') return [...writes, { value: `v${reply.id}`, isPromised: !needsWait, ref }];
        if (reply?.type === 'waited' && reply.replicas > 0) return writes.map((it) => ({ ...it, isPromised: true }));
        return writes;
      },
      status(writes, { node, before, after, ref }) {
        if (before?.data === undefined || after?.data === undefined) return writes; // a boot, or a sentinel
        const had = before.data.flat();
        const has = after.data.flat();
        const isPromoted = before.master !== null && after.master === null;
        const lost = writes.find(
          ({ value, isPromised }) => isPromised && (isPromoted || had.includes(value)) && !has.includes(value),
        );
        if (lost === undefined) return writes;
        return new Violation(
          { facts: [lost.ref, ref], subject: { kind: 'status', path: ['data'] } },
          `${node} continues without ${lost.value}.`,
        );
      },
    },
  });

export const acknowledgedKept = kept('acknowledged-kept', 'No acknowledged write is lost.', false);
export const confirmedKept = kept('confirmed-kept', 'No write that WAIT has found on a replica is lost.', true);
