/** The types of the protocol. Its roles are in `parts.ts`, because their liberties need rules. */
import type * as raft from '#lab/shared/raft';

/** For rules that ignore played servers, and for worlds that have none. */
export interface ReplicationTypes {
  readonly message: raft.RaftMessage;
  readonly request: raft.ClientRequest;
  readonly output: raft.ReplicationOutput;
  readonly status: raft.ReplicationStatus;
  readonly options: raft.ReplicationOptions;
}
