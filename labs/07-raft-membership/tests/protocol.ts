/** The types of the protocol. Its roles are in `parts.ts`, because their liberties need rules. */
import type * as raft from '#lab/06-raft-replication';

export interface MembershipTypes {
  readonly message: raft.RaftMessage;
  readonly request: raft.MembershipRequest;
  readonly output: raft.MembershipOutput;
  readonly status: raft.MembershipStatus;
  readonly options: raft.MembershipOptions;
}
