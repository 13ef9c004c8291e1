/** What the checks of the steps look for that a script cannot say, because it relates several moments of a run. */
import { type NodeId, ofLesson, type Ref, typed, Violation } from '#course';
import type { ExchangeTypes, GossipTypes } from '../protocol.ts';

const { property } = typed<GossipTypes>();

/** For runs in which every observed site has the same entries to share. */
export const sumStays = typed<ExchangeTypes>().property<{ first?: { node: NodeId; sum: string; ref: Ref } }>({
  ...ofLesson,
  id: 'sum-stays',
  rule: 'The sum depends only on the entries that a site shares.',
  goal: 'a sum is observed',
  exercised: ({ first }) => first !== undefined,
  initial: () => ({}),
  on: {
    observe(state, { node, status: { sum }, ref }) {
      state.first ??= { node, sum, ref };
      if (sum === state.first.sum) return state;
      const because = `The shared entries are equal, but the sum was ${state.first.sum}, and is ${sum} at ${node}.`;
      const subject = { kind: 'status', path: ['sum'], expected: { is: state.first.sum } } as const;
      const nodes = [...new Set([node, state.first.node])];
      return new Violation({ facts: [state.first.ref, ref], subject, nodes }, because);
    },
  },
});

/** For one site, whose copy changes between any two checksums that it sends. */
export const checksumsDiffer = property<{ last?: { text: string; ref: Ref } }>({
  ...ofLesson,
  id: 'checksums-differ',
  rule: 'A checksum describes the copy as it is when the message is sent.',
  goal: 'a checksum is sent',
  exercised: ({ last }) => last !== undefined,
  initial: () => ({}),
  on: {
    send(state, { node, message, ref }) {
      if (message.type !== 'checksum') return state;
      const text = JSON.stringify(message);
      if (text !== state.last?.text) return { last: { text, ref } };
      const field = message.parts === undefined ? 'sum' : 'parts';
      return new Violation(
        { facts: [state.last.ref, ref], subject: { kind: 'send', path: [field], expected: { isNot: message[field] } } },
        `An entry at ${node} changed, but it sent the same checksum again.`,
      );
    },
  },
});

/** For one site with three peers. Random draws go 60 times without a repetition in fewer than one run in 10^10. */
export const partnersRepeat = property<{ last: NodeId | null; changes: number }>({
  ...ofLesson,
  id: 'partners-repeat',
  rule: 'The choice of a partner does not depend on earlier choices.',
  goal: 'a partner is chosen',
  exercised: ({ last }) => last !== null,
  initial: () => ({ last: null, changes: 0 }),
  on: {
    send({ last, changes }, { node, to, ref }) {
      if (changes < 60) return { last: to, changes: to === last ? 0 : changes + 1 };
      return new Violation(
        // No single choice is wrong, so the last one stands for them all.
        { facts: [ref], subject: { kind: 'send' } },
        `In 60 cycles, ${node} never chose the same one of its 3 peers twice in a row.`,
      );
    },
  },
});

/** By the end of the run, no stored value mentions this key of the database. */
export const leavesStorage = (key: string) =>
  property<{ mentions: { [name: string]: Ref }; hasWritten: boolean; last: Ref }>({
    ...ofLesson,
    id: 'leaves-storage',
    rule: 'A discarded certificate is removed from storage.',
    goal: 'something is stored',
    exercised: ({ hasWritten }) => hasWritten,
    initial: () => ({ mentions: {}, hasWritten: false, last: 0 }),
    on: {
      handled: (state, { ref }) => ({ ...state, last: ref }),
      write({ mentions }, { op, ref }) {
        if (op.kind === 'set' && JSON.stringify(op.value).includes(key)) mentions[op.key] = ref;
        else if ('key' in op) delete mentions[op.key];
        return { mentions, hasWritten: true, last: ref };
      },
    },
    atEnd({ mentions, last }) {
      const [left] = Object.entries(mentions);
      if (left === undefined) return undefined;
      const [name, ref] = left;
      return new Violation(
        { facts: [ref], absent: { kind: 'write', pattern: { key: name } }, due: [ref, last] },
        `The certificate has expired, but it is still in storage, under "${name}".`,
      );
    },
  });
