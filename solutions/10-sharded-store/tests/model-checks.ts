/** Lab 10's hidden model checks. */
import { append, get, move, storeModel, transaction } from '#lab/10-sharded-store';

const both = transaction(1, [append('a/x'), append('b/x')]);

export const modelChecks = [
  storeModel('C', {
    id: 'one-key-writer',
    title: 'transactions on one key meet a commit',
    requests: { c1: [both], c2: [transaction(2, [append('b/x')]), transaction(3, [get('b/x')])] },
  }),
  storeModel('C', {
    id: 'one-client',
    title: "a client's second commit meets the messages of its first",
    requests: { c1: [both, transaction(2, [append('a/x'), append('b/x')]), transaction(3, [get('b/x')])] },
  }),
  storeModel('D', {
    id: 'coordinator-moves',
    title: 'the first shard of a transaction moves during its commit',
    requests: { c1: [both, transaction(2, [get('b/x')])], o1: [move(1, 'a', 'g2')] },
  }),
];
