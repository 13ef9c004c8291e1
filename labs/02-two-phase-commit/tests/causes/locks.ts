/** The finding for a vote that ignores a lock. */
import { own } from '#course';
import type { Tx } from '../rules/ledger.ts';
import { type Handler, type Run, type Story, storyOf } from './run.ts';
import { paragraph } from './timers.ts';

export function lockIgnored(
  run: Run,
  { tx, account, heldBy }: { tx: Tx; account: string; heldBy: Tx },
): string | undefined {
  const { first: holds, second: votes } = run;
  const holder = storyOf(run, heldBy);
  const other = storyOf(run, tx);
  if (!holds || !votes || !holder || !other) return undefined;
  const { node } = votes;
  const isLocked = (status: Handler['after']) => own(status?.locks, account) !== undefined;
  const release = run
    .handlersOf(node)
    .findLast((it) => it.n > holds.n && it.n < votes.n && isLocked(it.before) && !isLocked(it.after));
  if (release !== undefined && !isLocked(votes.before))
    return `The lock disappears from the status of ${node} in #${release.n}.`;
  const onlyReads = ({ work }: Story) => !work[node]?.some((op) => op.account === account && op.type === 'add');
  return (
    paragraph(
      holds.boot !== votes.boot &&
        !isLocked(votes.before) &&
        `${node} restarts between the two votes, and must then lock the account again.`,
      onlyReads(holder) && `${holder.name} only reads the account, but that must lock it too.`,
      onlyReads(other) && `${other.name} only reads the account, but a read must respect a lock too.`,
    ) || undefined
  );
}
