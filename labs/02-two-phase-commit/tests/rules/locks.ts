/** A participant holds its locks until it knows the decision. */

import { causeOf, entry, type NodeId, own, showName, typed, Violation, violationKind } from '#course';
import type { Vote } from '../../messages.ts';
import { lockIgnored } from '../causes/locks.ts';
import type { CommitTypes } from '../protocol.ts';
import {
  type AboutTx,
  type ByNode,
  type ByTx,
  isLateVote,
  isPlayed,
  learnWork,
  opsOf,
  type Tx,
  type Work,
  type YesVotes,
  yesVotes,
} from './ledger.ts';

const { property } = typed<CommitTypes>();

interface Locks extends YesVotes {
  readonly work: ByTx<Work>;
  /** The results in its votes as a reader, which it may repeat even after others have locked the accounts. */
  readonly readOnly: ByNode<string>;
  exercised: boolean;
}

/** An account that both transactions touch at this node, and that at least one of them adds to. */
function conflictOf({ work }: Locks, node: NodeId, tx: Tx, other: Tx): string | undefined {
  const others = opsOf(work, other, node);
  return opsOf(work, tx, node).find((op) =>
    others.some(({ account, type }) => account === op.account && (type === 'add' || op.type === 'add')),
  )?.account;
}

const votesOnLocked = violationKind(
  ({ node, tx, vote, account, heldBy }: AboutTx & { vote: Vote; account: string; heldBy: Tx }) =>
    `${node} votes ${vote} on ${showName(tx)}, which touches ${showName(account)}, ` +
    `but ${showName(heldBy)} touches it too and is prepared here and undecided.`,
);

export const locksUntilDecided = property<Locks>({
  id: 'locks-until-decided',
  class: 'safety',
  rule:
    'Until it is decided, a prepared transaction locks every account that it touches. Any other transaction that ' +
    'touches one of them receives a no vote, except that two reads may share a lock.',
  source: 'Lampson & Sturgis 1979, §7: locks are held until the intentions are carried out',
  cause: [causeOf(votesOnLocked, lockIgnored)],
  lecture: 'intentions-and-locks',
  kind: 'always',
  goal: 'a participant has a prepared transaction and its locks',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ work: {}, open: {}, closed: {}, readOnly: {}, exercised: false }),
  on: {
    ...yesVotes,
    request: learnWork,
    send(state, fact) {
      const { node, ref, message } = fact;
      if (message.type !== 'vote' || message.vote === 'no' || isPlayed(node)) return state;
      const { tx, vote } = message;
      if (isLateVote(state, node, tx)) return state;
      // A reader needs no locks, even if it votes yes instead of read-only.
      const isWriter = opsOf(state.work, tx, node).some(({ type }) => type === 'add');
      if (isWriter) state.exercised = true;
      else {
        const read = JSON.stringify(Object.entries(message.read).sort());
        const earlier = entry(state.readOnly, node, {});
        if (own(earlier, tx) === read) return state;
        entry(earlier, tx, read);
      }
      for (const [other, since] of Object.entries(state.open[node] ?? {})) {
        const common = other === tx ? undefined : conflictOf(state, node, tx, other);
        if (common === undefined) continue;
        return new Violation(
          { facts: [since, ref], subject: { kind: 'send', path: ['vote'], expected: { is: 'no' } } },
          votesOnLocked({ node, tx, vote, account: common, heldBy: other }),
        );
      }
      return isWriter ? yesVotes.send(state, fact) : state;
    },
  },
});
