/** What the leader at the end of a run has sent and received. */

import { type NodeId, sent } from '#course';
import * as raft from '#lab/shared/raft';
import { acknowledged } from '../rules/stored-log.ts';
import { type Handler, intervalOf, isReply, isRequest, isRunning, logOf, type Run } from './run.ts';

/** The leader at the end of a run. */
export class Leadership {
  readonly run: Run;
  readonly node: NodeId;
  readonly term: number;
  readonly commitIndex: number;
  readonly log: raft.StoredLog;
  /** Those since it won. */
  readonly handlers: readonly Handler[];

  constructor(run: Run, last: Handler) {
    this.run = run;
    this.node = last.node;
    this.term = last.after?.term ?? 0;
    this.commitIndex = last.after?.commitIndex ?? 0;
    this.log = logOf(run, last.node);
    this.handlers = run.bootUpTo(last).filter(({ after }) => after?.role === 'leader' && after.term === this.term);
  }

  get isAlone(): boolean {
    return raft.isAlone(this.log.base, this.node);
  }

  /** Whether it is too long ago for any deferred work to be still to come. */
  isOld({ event }: Handler, intervals = 1): boolean {
    return (this.run.events.at(-1)?.at ?? 0) - event.at > intervals * intervalOf(this.run, this.node);
  }

  /** The handlers in which it receives an acknowledgement of this index. */
  receipts(index: number): Handler[] {
    return this.handlers.filter(({ message }) => message?.term === this.term && acknowledged(message) >= index);
  }

  requestsTo(follower: NodeId) {
    return sent(this.handlers, 'appendEntries', 'installSnapshot').filter(({ to }) => to === follower);
  }

  /** The follower's replies in this term, each with the last request that it had received by then. */
  repliesOf(follower: NodeId) {
    const replies = [];
    let request: raft.RaftMessage | undefined;
    for (const handler of this.run.handlersOf(follower)) {
      if (handler.from === this.node && isRequest(handler.message)) request = handler.message;
      for (const { to, message } of handler.sends)
        if (to === this.node && isReply(message) && isRequest(request) && request.term === this.term)
          replies.push({ handler, request, reply: message });
    }
    return replies;
  }
}

export function leadershipOf(run: Run): Leadership | undefined {
  const [last] = run.nodes
    .filter(({ node, status }) => status?.role === 'leader' && isRunning(run, node))
    .flatMap(({ node }) => run.handlersOf(node).at(-1) ?? [])
    .sort((a, b) => (b.after?.term ?? 0) - (a.after?.term ?? 0));
  return last && new Leadership(run, last);
}
