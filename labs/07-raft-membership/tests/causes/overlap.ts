/** Why two quorums have no server in common. */
import type { NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import { areQuorum } from './quorums.ts';
import type { Handler, Run } from './run.ts';

interface Decision {
  readonly carriers: readonly NodeId[];
  readonly configuration: raft.Configuration;
}

/** For two decisions whose servers do not overlap. */
export function disjointQuorums(run: Run, { first, second }: { first: Decision; second: Decision }): string {
  const lacking = [first, second].find(({ carriers, configuration }) => !areQuorum(carriers, configuration));
  if (lacking !== undefined) {
    const tally = raft.describeVotes(lacking.carriers, lacking.configuration);
    return `${tally} is not a quorum. Check how that decision was counted.`;
  }
  const hasOwnCommit = (handler: Handler) =>
    run
      .bootUpTo(handler)
      .flatMap(raft.appendsIn)
      .some(({ term, index }) => term === handler.after?.term && index <= handler.after.commitIndex);
  const early = run.handlers.find(
    (it) =>
      it.after?.role === 'leader' &&
      it.before?.configuration.next === null &&
      !raft.sameServers(it.before.configuration.voters, it.after.configuration.voters) &&
      !hasOwnCommit(it),
  );
  const apart = 'Each decision had a quorum, so the two configurations are more than one step apart.';
  if (early === undefined) return `${apart} Find out how each server came to have its own.`;
  return `${apart} In #${early.n}, ${early.node} changes the voters before it has committed an entry from its term.`;
}
