/** What a leader knows when it acts on the operator's requests. */
import { type Facts, type NodeId, optionsAt, type Tracker } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';

export const momentOf = ({ at, ref }: Pick<Facts['request'], 'at' | 'ref'>): raft.Moment => ({ began: at, at, ref });

/** What a server knows in the latest term that it has led. */
export class Leadership {
  /** By id. */
  readonly open = new Map<number, raft.OperatorRequest>();
  /** The open requests, and those that it left unanswered when it stopped leading. It may still carry them out. */
  readonly unanswered = new Map<number, raft.OperatorRequest>();
  readonly matches = new raft.Matches();
  /** When each follower last sent a success reply. */
  readonly heard = new Map<NodeId, raft.Moment>();
  /** The entries that it has appended as leader. */
  own: (raft.Moment & { readonly index: number })[] = [];
  term = 0;
  /** Whether it was no longer leading when this handler started. */
  isOver = false;
  /** Its commitIndex when this handler started. */
  commitIndex = 0;
  /**
   * The same, or its commitIndex before its status showed a configuration that is still unwritten. What it has
   * committed under that configuration cannot justify the change.
   */
  committed = 0;
  /** Whether its status shows a configuration that is still unwritten. */
  isAhead = false;
  /** As `raft.Server.resumed`. */
  resumed = 0;
  /** The latest term whose leader has sent it a request. */
  follows = 0;
  /** The configuration before its latest change. */
  replaced: raft.Replaced | undefined;

  enter(term: number): void {
    if (term <= this.term) return;
    this.term = term;
    this.own = [];
    this.heard.clear();
  }

  /**
   * Whether it has created this entry. Only the leader of a term creates entries of that term, whichever handler writes
   * them. In the handler in which it wins, its status does not show that yet.
   */
  hasCreated(index: number, { term }: raft.Entry): boolean {
    // A later leader may send it one of its old entries back.
    if (term <= this.follows) return term === this.term && index > (this.own.at(-1)?.index ?? 0);
    return true;
  }

  /** Whether a quorum has this index, along with an entry from this term. */
  hasCommitted(index: number, node: NodeId, cluster: raft.Configuration): boolean {
    if (index <= this.committed) return true;
    const [first] = this.own;
    if (first === undefined) return false;
    const having = [node, ...this.matches.followersWith(Math.max(index, first.index), this.term)];
    const { replaced, term, committed } = this;
    const old = replaced && raft.stillCounts(replaced, { term, commitIndex: committed }) ? [replaced.cluster] : [];
    return [cluster, ...old].some((it) => raft.isQuorum(it, (id) => having.includes(id)));
  }
}

/** An entry that a server appends as leader. */
export interface Appending extends raft.OfNode, raft.Moment {
  readonly index: number;
  readonly entry: raft.Entry;
  readonly configuration: raft.Configuration | undefined;
}

export interface Leader extends raft.Stored {
  readonly options: raft.MembershipOptions;
  leadership: Leadership;
  /** For a rule's `on.write`: what the write appends, unless it comes from another leader or appends nothing. */
  appending: Appending | undefined;
}

/** A rule sees `log` and `leadership` as they were before a request, a write, an output or the end of a handler. */
export const leaders: Tracker<Leader, MembershipTypes> = {
  watches: raft.isJudged,
  initial: (node, context) => ({
    ...raft.storedLog.initial(node, context),
    options: optionsAt(context, node),
    leadership: new Leadership(),
    appending: undefined,
  }),
  before: {
    deliver(fact, { leadership }) {
      const { from, message } = fact;
      leadership.matches.add(fact);
      if (raft.isFromLeader(message)) leadership.follows = Math.max(leadership.follows, message.term);
      const isSuccess = raft.acknowledged(message) > 0 || (message.type === 'appendReply' && message.success);
      if (isSuccess && message.term === leadership.term) leadership.heard.set(from, momentOf(fact));
    },
    write(fact, leader) {
      const added = raft.newlyAppended(fact, leader);
      leader.appending = undefined;
      if (added === undefined || !leader.leadership.hasCreated(added.index, added.entry)) return;
      leader.leadership.enter(added.entry.term);
      const { node, at, ref } = fact;
      const { index, entry } = added;
      leader.appending = { node, began: at, at, ref, index, entry, configuration: raft.appendedConfiguration(fact) };
    },
    resume({ at }, { leadership }) {
      leadership.resumed = at;
    },
    handled({ at, began }, { leadership }) {
      if (at > began) leadership.resumed = at;
    },
  },
  after: {
    request({ request }, { leadership }) {
      if (!('id' in request)) return;
      leadership.open.set(request.id, request);
      leadership.unanswered.set(request.id, request);
    },
    write(fact, leader) {
      const { leadership, appending } = leader;
      if (appending !== undefined) {
        leadership.own.push(appending);
        leadership.replaced = raft.replacedBy(fact, leader) ?? leadership.replaced;
      }
      raft.followWrite(leader, fact);
    },
    output({ value }, { leadership }) {
      if (!('id' in value)) return;
      leadership.open.delete(value.id);
      leadership.unanswered.delete(value.id);
    },
    handled({ before, after, sends }, { log, leadership }) {
      if (after.role === 'leader') leadership.enter(after.term);
      else leadership.open.clear();
      leadership.isOver = after.role !== 'leader';
      const differs = (other: raft.Configuration) => !raft.sameConfiguration(after.configuration, other);
      const mayBeAhead = sends.length === 0 && before !== null && (leadership.isAhead || differs(before.configuration));
      leadership.isAhead = mayBeAhead && differs(raft.configurationOf(log));
      if (!leadership.isAhead) leadership.committed = after.commitIndex;
      leadership.commitIndex = after.commitIndex;
    },
    crash(_, leader) {
      raft.followCrash(leader);
      leader.leadership = new Leadership();
    },
  },
};
