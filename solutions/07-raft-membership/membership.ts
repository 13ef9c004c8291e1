import type { NodeId } from '#contract';
import { changed, votersOf, without } from './configuration.ts';
import type { RaftLog, RaftNode } from './log.ts';
import type { Change, Command, Configuration, OperatorRequest, Reason } from './messages.ts';
import type { Replica } from './replica.ts';

/** What this file needs from `leader.ts`. */
interface Leader {
  readonly replica: Replica;
  readonly term: number;
  readonly hasCommittedInTerm: boolean;
  /** Whether this follower has acknowledged the whole log. */
  isLevel(follower: NodeId): boolean;
  replicateTo(follower: NodeId): void;
  append(command: Command): number;
}

type Task =
  /** One round of §4.2.1: each of these learners must still acknowledge `index`, before the `operator` timer fires. */
  | { readonly step: 'catchUp'; readonly configuration: Configuration; readonly index: number; behind: NodeId[] }
  | { readonly step: 'commit' }
  | { readonly step: 'transfer'; readonly successor: NodeId };

/** The operator's request that a leader is working on. It lives for one term. § refers to the thesis. */
export class Membership {
  private readonly node: RaftNode;
  private readonly leader: Leader;
  private readonly log: RaftLog;
  private open: (Task & { readonly id: number }) | null = null;

  constructor(node: RaftNode, leader: Leader) {
    this.node = node;
    this.leader = leader;
    this.log = leader.replica.log;
  }

  /** §3.10: the log must stop growing, or the successor may never catch up. */
  get isTransferring(): boolean {
    return this.open?.step === 'transfer';
  }

  handleRequest(request: OperatorRequest): void {
    if (this.isBusy()) return this.refuse(request.id, 'busy');
    if (request.type === 'transfer') this.beginTransfer(request.id, request.server);
    else this.beginChange(request);
  }

  private isBusy(): boolean {
    if (this.open !== null) return true;
    if (!this.leader.replica.isConfigurationCommitted) return true; // §4.1: one change at a time
    // The 2015 fix: until I commit in my term, an earlier leader's change may still override mine.
    return !this.leader.hasCommittedInTerm;
  }

  private refuse(id: number, reason: Reason): void {
    this.node.output({ type: 'refused', id, reason });
  }

  private begin(id: number, task: Task): void {
    this.open = { id, ...task };
    this.node.setTimer('operator', this.node.options.electionTimeoutMax);
  }

  handleTimeout(): void {
    const { open } = this;
    if (open === null || open.step === 'commit') return; // an entry cannot be taken back
    this.refuse(open.id, open.step === 'transfer' ? 'timedOut' : 'notCaughtUp');
    this.open = null;
  }

  /** A follower has just acknowledged my log up to `matchIndex`. */
  handleProgress(follower: NodeId, matchIndex: number): void {
    const { open } = this;
    if (open?.step === 'transfer' && follower === open.successor) this.handOver(follower);
    if (open?.step !== 'catchUp' || matchIndex < open.index) return;
    open.behind = without(open.behind, [follower]);
    if (open.behind.length === 0) this.append(open.id, open.configuration);
  }

  // ── Changes (§4.1, §4.2.1; §6 of the paper) ───────────────────────────────────────────────────────────────────────

  private beginChange(change: Change): void {
    const present = this.log.configuration;
    const configuration = changed(present, change);
    if (configuration === null) return this.refuse(change.id, 'invalid');
    const behind = without(votersOf(configuration), present.voters);
    if (behind.length === 0) return this.append(change.id, configuration);
    // Even a learner that has caught up must reply once more, because it may have died since.
    this.begin(change.id, { step: 'catchUp', configuration, index: this.log.lastIndex, behind });
    for (const learner of behind) this.leader.replicateTo(learner);
  }

  private append(id: number, configuration: Configuration): void {
    this.open = { id, step: 'commit' };
    this.leader.append({ type: 'configuration', ...configuration });
  }

  /** True if it has appended an entry. A joint configuration may have come from an earlier leader. */
  handleCommit(): boolean {
    if (!this.leader.replica.isConfigurationCommitted) return false;
    const { next, learners } = this.log.configuration;
    if (next !== null) {
      this.leader.append({ type: 'configuration', voters: next, next: null, learners });
    } else if (this.open?.step === 'commit') {
      this.node.output({ type: 'changed', id: this.open.id });
      this.open = null;
    }
    return next !== null;
  }

  // ── Transfer (§3.10) ──────────────────────────────────────────────────────────────────────────────────────────────

  private beginTransfer(id: number, successor: NodeId): void {
    const isVoter = this.log.configuration.voters.includes(successor);
    if (!isVoter || successor === this.node.self) return this.refuse(id, 'invalid');
    this.begin(id, { step: 'transfer', successor });
    this.handOver(successor);
  }

  /** Resends timeoutNow on each reply from the successor, in case it was lost. */
  private handOver(successor: NodeId): void {
    if (this.leader.isLevel(successor)) this.node.send(successor, { type: 'timeoutNow', term: this.leader.term });
  }
}
