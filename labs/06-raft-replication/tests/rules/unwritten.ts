/**
 * A server may take its steps in memory, and write, send and apply in a later handler, as etcd's Ready loop does. So
 * its role when it writes an entry says nothing about where that entry came from, and a status that is ahead of its
 * storage has no effect until a message or a result leaves it.
 */
import { sentIn, type Tracker } from '#course';
import * as raft from '#lab/shared/raft';
import { type RaftFacts, storedLog, termLed } from './stored-log.ts';

export interface Unwritten extends raft.Stored {
  /** The requests that it could accept and may not have written, until it replies or sends as a later leader. */
  accepted: (raft.AppendEntries | raft.InstallSnapshot)[];
  /** The latest term that it has led, until it sends something in another role. It may still write its own entries. */
  led: number | null;
  /** Its term when this handler started. */
  term: number;
  /** Whether this handler has output a result. A refusal or a redirection is none. */
  hasResult: boolean;
}

/** Whether a request that it has yet to answer brings this entry. */
export const isAccepted = ({ accepted }: Unwritten, index: number, term: number): boolean =>
  accepted.some((request) =>
    request.type === 'installSnapshot'
      ? index < request.lastIncludedIndex || (index === request.lastIncludedIndex && term === request.lastIncludedTerm)
      : request.entries[index - request.prevLogIndex - 1]?.term === term,
  );

/** Whether the request passes the consistency check, against entries that are either written or accepted. */
export const fits = ({ prevLogIndex, prevLogTerm }: raft.AppendEntries, server: Unwritten): boolean =>
  raft.holds(server.log, prevLogIndex, prevLogTerm) || isAccepted(server, prevLogIndex, prevLogTerm);

/** Whether a request that it has yet to answer may have replaced, in memory, entries that are still in its log. */
export const mayHaveReplaced = ({ accepted, log }: Unwritten): boolean =>
  accepted.some((request) =>
    request.type === 'installSnapshot'
      ? !raft.holds(log, request.lastIncludedIndex, request.lastIncludedTerm)
      : request.entries.some(({ term }, i) => (raft.termAt(log, request.prevLogIndex + 1 + i) ?? term) !== term),
  );

export const repliesToLeader = (handler: Pick<RaftFacts['handled'], 'sends'>): boolean =>
  (sentIn(handler, 'appendReply') ?? sentIn(handler, 'snapshotReply')) !== undefined;

/** Whether neither a message nor a result has left the server in this handler. */
export const isSilent = ({ sends }: Pick<RaftFacts['handled'], 'sends'>, { hasResult }: Unwritten): boolean =>
  sends.length === 0 && !hasResult;

const nothingUnwritten = () => ({ accepted: [], led: null, term: 0, hasResult: false });

/** As `storedLog`. A rule's `on.deliver` does not yet see the message in `accepted`. */
export const unwritten: Tracker<Unwritten, raft.RaftTypes> = {
  watches: raft.isJudged,
  initial: (node, context) => ({ ...storedLog.initial(node, context), ...nothingUnwritten() }),
  after: {
    write: storedLog.after.write,
    deliver({ message }, server) {
      if (message.term < server.term) return;
      if (message.type === 'installSnapshot' || (message.type === 'appendEntries' && fits(message, server)))
        server.accepted.push(message);
    },
    output({ value }, server) {
      const { type } = value as raft.MembershipOutput; // lab 07's outputs include those of lab 06
      server.hasResult ||= type !== 'notLeader' && type !== 'refused';
    },
    handled(handler, server) {
      const { after, sends } = handler;
      if (server.accepted.length > 0) {
        const sent = sends.findLast((it) => raft.isFromLeader(it.message))?.message.term ?? 0;
        server.accepted = repliesToLeader(handler) ? [] : server.accepted.filter(({ term }) => term >= sent);
      }
      server.led = termLed(handler) ?? (sends.length > 0 ? null : server.led);
      server.term = after?.term ?? 0;
      server.hasResult = false;
    },
    crash(_, server) {
      raft.followCrash(server);
      Object.assign(server, nothingUnwritten());
    },
  },
};
