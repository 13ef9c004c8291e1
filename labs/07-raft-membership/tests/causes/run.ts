/** What this lab's likely causes ask of a failing run. */
import type { FailingRun, LikelyCause, NodeId, NodeView, RanHandler } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';

export type Run = FailingRun<MembershipTypes>;
export type Handler = RanHandler<MembershipTypes>;
export type View = NodeView<MembershipTypes>;

/** The stored log at the end of the run. */
export function logOf(view: View): raft.StoredLog {
  const snapshot = view.stored('snapshot') as raft.Snapshot | undefined;
  return {
    first: view.first('log'),
    entries: view.log('log').map(raft.entryOf),
    snapshotIndex: snapshot?.lastIncludedIndex ?? 0,
    snapshotTerm: snapshot?.lastIncludedTerm ?? 0,
    base: snapshot?.configuration ?? view.options.configuration,
  };
}

export const changeIn = (handler: Handler) =>
  raft.appendsIn(handler).find(({ command }) => command?.type === 'configuration');

export const operatorRequestIn = ({ request }: Handler): raft.OperatorRequest | undefined =>
  request !== undefined && 'id' in request ? request : undefined;

export const sendsEntries = ({ sends }: Handler, follower?: NodeId): boolean =>
  sends.some(({ to, message }) => to === (follower ?? to) && raft.isFromLeader(message));

export const truncationIn = ({ writes }: Handler) => writes.map(({ op }) => op).find((op) => op.kind === 'truncate');

/** The server that violates the rule, in the handler of the second fact. */
interface Culprit extends Handler {
  readonly after: raft.MembershipStatus;
  readonly view: View;
  /** Its handlers before this one. */
  readonly earlier: readonly Handler[];
}

function culpritOf(run: Run): Culprit | undefined {
  const { second } = run;
  const view = run.viewOf(second?.node);
  if (!second?.after || view === undefined) return undefined;
  const earlier = run.handlersOf(second.node).filter(({ n }) => n < second.n);
  return { ...second, after: second.after, view, earlier };
}

/** A finder that starts from that server. */
export const aboutCulprit =
  <Details = unknown>(find: (culprit: Culprit, run: Run, details: Details) => string | undefined) =>
  (run: Run, details: Details): string | undefined => {
    const culprit = culpritOf(run);
    return culprit && find(culprit, run, details);
  };

/** A guess that is shown only if that server meets the condition. */
export const guessIf = (condition: (culprit: Culprit, run: Run) => boolean, text: string): LikelyCause => ({
  text,
  if(run: Run) {
    const culprit = culpritOf(run);
    return culprit !== undefined && condition(culprit, run);
  },
});
