import { Node, type NodeId } from '#contract';
import type {
  AppendEntries,
  AppendReply,
  ClientRequest,
  Command,
  Configuration,
  InstallSnapshot,
  Message,
  OperatorRequest,
  Options,
  Output,
  PreVote,
  Reason,
  Request,
  RequestVote,
  Role,
  SnapshotReply,
  Status,
} from '../../../messages.ts';
import { isQuorum, membersOf, votersOf } from './configuration.ts';
import { Leadership } from './leader.ts';
import { RaftLog } from './log.ts';
import { type CatchUp, configurationAfter } from './membership.ts';
import { Store } from './store.ts';

/** Raft. § and figures refer to Ongaro & Ousterhout (2014); "thesis" is Ongaro's dissertation. */
export class Server extends Node<Message, Request, Output, Options> {
  // Figure 2: persistent state.
  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  private readonly log = new RaftLog(this.storage, this.options.configuration);

  // Figure 2: volatile state.
  private commitIndex = 0;
  private lastApplied = 0;
  private store = new Store();
  private leadership: Leadership | null = null;
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private votes = new Set<NodeId>();
  private heardFromLeaderAt = -Infinity;

  get status(): Status {
    return {
      role: this.role,
      term: this.currentTerm,
      votedFor: this.votedFor,
      leader: this.leader,
      commitIndex: this.commitIndex,
      configuration: this.log.configuration,
    };
  }

  override onStart(): void {
    const saved = this.storage.get('hardState');
    this.currentTerm = saved?.currentTerm ?? 0;
    this.votedFor = saved?.votedFor ?? null;
    this.log.trimToSnapshot();
    this.restoreSnapshot();
    this.resetElectionTimer();
  }

  override onTimer(name: string): void {
    switch (name) {
      case 'election':
        this.onElectionTimeout();
        break;
      case 'task':
        this.abandonTask();
        break;
      case 'heartbeat':
        this.sendHeartbeats();
        break;
      case 'quorum':
        this.checkQuorum();
        break;
    }
  }

  override onMessage(from: NodeId, message: Message): void {
    // §6, thesis §4.2.3: while a leader is alive, a RequestVote neither updates the term nor gets a vote.
    if (message.type === 'requestVote' && !message.transfer && this.options.checkQuorum && this.hasLiveLeader()) return;
    // Figure 2, "All Servers". The term of a pre-vote is only hypothetical.
    if (message.type !== 'preVote' && message.term > this.currentTerm) {
      this.persist(message.term, null);
      this.becomeFollower(null);
    }
    switch (message.type) {
      case 'preVote':
        this.onPreVote(from, message);
        break;
      case 'preVoteReply':
        if (this.role !== 'preCandidate' || message.asked !== this.currentTerm + 1) break;
        if (message.granted) this.countVote(from);
        break;
      case 'requestVote':
        this.onRequestVote(from, message);
        break;
      case 'voteReply':
        if (this.role === 'candidate' && message.term === this.currentTerm && message.granted) this.countVote(from);
        break;
      case 'timeoutNow':
        // Thesis §3.10: the same effect as the election timer firing.
        if (message.term === this.currentTerm && this.role !== 'leader' && this.mayStand()) this.startElection(true);
        break;
      case 'appendEntries':
        this.onAppendEntries(from, message);
        break;
      case 'installSnapshot':
        this.onInstallSnapshot(from, message);
        break;
      case 'appendReply':
      case 'snapshotReply':
        if (message.term === this.currentTerm) this.onReply(from, message);
        break;
    }
  }

  // ── Elections (§5.2) ──

  private persist(currentTerm: number, votedFor: NodeId | null): void {
    this.storage.set('hardState', { currentTerm, votedFor });
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
  }

  private resetElectionTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('election', min + this.random() * (max - min));
  }

  private isQuorum(agrees: (id: NodeId) => boolean): boolean {
    return isQuorum(this.log.configuration, this.nodes.filter(agrees));
  }

  private isVoter(id: NodeId): boolean {
    return votersOf(this.log.configuration).includes(id);
  }

  /** Thesis §4.2.2: a removed voter may be needed as leader until its removal is committed. */
  private mayStand(): boolean {
    if (this.isVoter(this.self)) return true;
    const index = this.log.configurationIndex;
    return index > this.commitIndex && votersOf(this.log.configurationAt(index - 1)).includes(this.self);
  }

  private onElectionTimeout(): void {
    if (!this.mayStand())
      this.becomeFollower(null); // only a leader can change that, and it restarts the timer
    else if (this.options.preVote) this.startPreVote();
    else this.startElection();
  }

  private hasLiveLeader(): boolean {
    if (this.role === 'leader') return true;
    return this.leader !== null && this.now() - this.heardFromLeaderAt < this.options.electionTimeoutMin;
  }

  private lastEntry(): { lastLogIndex: number; lastLogTerm: number } {
    return { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm };
  }

  /** §5.4.1. */
  private isUpToDate(candidate: RequestVote | PreVote): boolean {
    const { lastLogIndex, lastLogTerm } = this.lastEntry();
    if (candidate.lastLogTerm !== lastLogTerm) return candidate.lastLogTerm > lastLogTerm;
    return candidate.lastLogIndex >= lastLogIndex;
  }

  private becomeFollower(leader: NodeId | null): void {
    if (this.role === 'leader') {
      this.leadership = null; // §8: waiting clients time out and retry
      this.cancelTimer('heartbeat');
      this.cancelTimer('quorum');
      this.cancelTimer('task');
      this.resetElectionTimer();
    }
    this.role = 'follower';
    this.leader = leader;
  }

  private follow(leader: NodeId): void {
    this.becomeFollower(leader);
    this.heardFromLeaderAt = this.now();
    this.resetElectionTimer();
  }

  /** Thesis §9.6. */
  private startPreVote(): void {
    this.role = 'preCandidate';
    this.canvass({ type: 'preVote', term: this.currentTerm + 1, ...this.lastEntry() });
  }

  /** Figure 2, "Candidates". */
  private startElection(transfer = false): void {
    this.role = 'candidate';
    this.persist(this.currentTerm + 1, this.self);
    this.canvass({ type: 'requestVote', term: this.currentTerm, ...this.lastEntry(), ...(transfer && { transfer }) });
  }

  private canvass(request: PreVote | RequestVote): void {
    this.leader = null;
    this.votes = new Set();
    this.resetElectionTimer();
    for (const id of this.peers) {
      if (this.isVoter(id)) this.send(id, request);
    }
    this.countVote(this.self);
  }

  private countVote(voter: NodeId): void {
    this.votes.add(voter);
    if (!this.isQuorum((id) => this.votes.has(id))) return;
    if (this.role === 'preCandidate') this.startElection();
    else this.becomeLeader();
  }

  /** Thesis §9.6: the log is up to date, and no leader was heard for a baseline election timeout. */
  private onPreVote(from: NodeId, request: PreVote): void {
    const granted = request.term > this.currentTerm && this.isUpToDate(request) && !this.hasLiveLeader();
    this.send(from, { type: 'preVoteReply', term: this.currentTerm, asked: request.term, granted });
  }

  /** Figure 2, "RequestVote RPC". */
  private onRequestVote(from: NodeId, request: RequestVote): void {
    const free = this.votedFor === null || this.votedFor === from;
    const granted = request.term === this.currentTerm && free && this.isUpToDate(request);
    if (granted) {
      this.persist(this.currentTerm, from);
      this.resetElectionTimer();
    }
    this.send(from, { type: 'voteReply', term: this.currentTerm, granted });
  }

  // ── Leaders (§5.3) ──

  private becomeLeader(): void {
    this.role = 'leader';
    this.leader = this.self;
    this.leadership = new Leadership(this.currentTerm);
    this.cancelTimer('election');
    this.setTimer('heartbeat', this.options.heartbeatInterval);
    if (this.options.checkQuorum) this.setTimer('quorum', this.options.electionTimeoutMax);
    this.propose(this.leadership, { type: 'noop' }); // §8
    this.advance(this.leadership);
  }

  /** Thesis §6.2: step down after an election timeout without answers from a majority. */
  private checkQuorum(): void {
    const heard = this.leadership?.heard;
    if (heard === undefined) return;
    if (this.isQuorum((id) => id === this.self || heard.has(id))) {
      heard.clear();
      this.setTimer('quorum', this.options.electionTimeoutMax);
    } else {
      this.becomeFollower(null);
    }
  }

  /** Heartbeats double as the retries of unanswered RPCs (§5.5). */
  private sendHeartbeats(): void {
    if (this.leadership === null) return;
    for (const id of this.leadership.followers.keys()) this.replicateTo(this.leadership, id);
    this.setTimer('heartbeat', this.options.heartbeatInterval);
  }

  private propose(leadership: Leadership, command: Command): void {
    const index = this.log.append({ term: this.currentTerm, command });
    // Thesis §4.1: an entry, even C_new itself, is replicated to the servers of the latest configuration.
    const members = membersOf(this.log.configuration);
    for (const id of this.peers) {
      if (!members.includes(id)) leadership.followers.delete(id);
      else if (!leadership.followers.has(id)) leadership.addFollower(id, index);
    }
    for (const [id, progress] of leadership.followers) {
      if (progress.sentUpTo < progress.nextIndex) this.replicateTo(leadership, id);
    }
    this.advanceCommitIndex(leadership);
  }

  /** Sends up to `limit` entries from nextIndex on, or the snapshot if they have been discarded (§7). */
  private replicateTo(leadership: Leadership, follower: NodeId, limit = this.options.maxEntries): void {
    const progress = leadership.followers.get(follower);
    if (progress === undefined) return;
    const prevLogIndex = progress.nextIndex - 1;
    const { snapshot } = this.log;
    if (snapshot !== undefined && prevLogIndex < snapshot.lastIncludedIndex) {
      if (limit === 0) return;
      progress.sentUpTo = snapshot.lastIncludedIndex;
      const round = leadership.startCall(progress, { prevLogIndex, lastIndex: snapshot.lastIncludedIndex });
      this.send(follower, { type: 'installSnapshot', term: this.currentTerm, ...snapshot, round });
      return;
    }
    const entries = this.log.slice(progress.nextIndex, limit);
    const lastIndex = prevLogIndex + entries.length;
    if (entries.length > 0) progress.sentUpTo = lastIndex;
    this.send(follower, {
      type: 'appendEntries',
      term: this.currentTerm,
      prevLogIndex,
      prevLogTerm: this.log.termAt(prevLogIndex) ?? 0,
      entries,
      leaderCommit: this.commitIndex,
      round: leadership.startCall(progress, { prevLogIndex, lastIndex }),
    });
  }

  /** An RPC returns. As in Figure 2, matchIndex follows from the arguments that were sent. */
  private onReply(from: NodeId, reply: AppendReply | SnapshotReply): void {
    const { leadership } = this;
    const progress = leadership?.followers.get(from);
    const call = progress?.calls.get(reply.round);
    if (leadership === null || progress === undefined || call === undefined) return;
    progress.calls.delete(reply.round);
    progress.answeredRound = Math.max(progress.answeredRound, reply.round);
    leadership.heard.add(from);

    if (reply.type === 'snapshotReply' || reply.success) {
      progress.succeededRound = Math.max(progress.succeededRound, reply.round);
      progress.matchIndex = Math.max(progress.matchIndex, call.lastIndex);
      progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
      this.advanceCommitIndex(leadership);
      const idle = progress.sentUpTo < progress.nextIndex;
      if (idle && this.log.lastIndex >= progress.nextIndex) this.replicateTo(leadership, from);
    } else if (call.prevLogIndex === progress.nextIndex - 1 && call.prevLogIndex > progress.matchIndex) {
      // §5.3: decrement nextIndex, bypassing the whole conflicting term, and retry.
      const hint = Math.min(reply.conflictIndex ?? call.prevLogIndex, call.prevLogIndex);
      progress.nextIndex = Math.max(progress.matchIndex + 1, hint);
      this.replicateTo(leadership, from);
    }
    this.handOverIfLevel(leadership, from);
    this.advance(leadership);
  }

  /** §5.4.2: only entries of the current term are committed by counting replicas. */
  private advanceCommitIndex({ followers }: Leadership): void {
    for (let n = this.log.lastIndex; n > this.commitIndex; n--) {
      if (!this.isQuorum((id) => id === this.self || (followers.get(id)?.matchIndex ?? 0) >= n)) continue;
      if (this.log.termAt(n) === this.currentTerm) this.commitUpTo(n);
      return;
    }
  }

  // ── Followers (§5.3, §7) ──

  /** Figure 2, "AppendEntries RPC", steps 1 to 5. */
  private onAppendEntries(from: NodeId, request: AppendEntries): void {
    const reply = { type: 'appendReply', term: this.currentTerm, round: request.round } as const;
    if (request.term < this.currentTerm) {
      this.send(from, { ...reply, success: false, matchIndex: 0 });
      return;
    }
    this.follow(from);
    // Whatever the snapshot covers is committed, and so matches the leader's log (§5.4.3).
    const { prevLogIndex } = request;
    if (prevLogIndex >= this.log.snapshotIndex && this.log.termAt(prevLogIndex) !== request.prevLogTerm) {
      this.send(from, { ...reply, success: false, matchIndex: 0, ...this.conflictHint(prevLogIndex) });
      return;
    }
    let index = prevLogIndex;
    for (const entry of request.entries) {
      index += 1;
      if (index <= this.log.snapshotIndex || this.log.termAt(index) === entry.term) continue;
      if (index <= this.log.lastIndex) this.log.truncateFrom(index);
      this.log.append(entry);
    }
    this.commitUpTo(Math.min(request.leaderCommit, index));
    this.send(from, { ...reply, success: true, matchIndex: index });
  }

  /** §5.3: the term of the conflicting entry, and the first index stored for that term. */
  private conflictHint(prevLogIndex: number): { conflictIndex: number; conflictTerm?: number } {
    const conflictTerm = this.log.termAt(prevLogIndex);
    if (conflictTerm === undefined) return { conflictIndex: this.log.lastIndex + 1 };
    let conflictIndex = prevLogIndex;
    while (conflictIndex - 1 > this.log.snapshotIndex && this.log.termAt(conflictIndex - 1) === conflictTerm) {
      conflictIndex -= 1;
    }
    return { conflictIndex, conflictTerm };
  }

  /** Figure 13, with the snapshot in one chunk. */
  private onInstallSnapshot(from: NodeId, request: InstallSnapshot): void {
    const { lastIncludedIndex, lastIncludedTerm, configuration, data, round } = request;
    if (request.term < this.currentTerm) {
      this.send(from, { type: 'snapshotReply', term: this.currentTerm, round, matchIndex: 0 });
      return;
    }
    this.follow(from);
    if (lastIncludedIndex > this.log.snapshotIndex) {
      this.log.saveSnapshot({ lastIncludedIndex, lastIncludedTerm, configuration, data });
      if (lastIncludedIndex > this.lastApplied) this.restoreSnapshot();
    }
    this.send(from, { type: 'snapshotReply', term: this.currentTerm, round, matchIndex: lastIncludedIndex });
  }

  // ── The state machine (§7) and its clients (§8) ──

  private commitUpTo(index: number): void {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    while (this.lastApplied < this.commitIndex) {
      this.lastApplied += 1;
      const { term, command } = this.log.at(this.lastApplied);
      this.output({ type: 'applied', index: this.lastApplied, term, command });
      if (command.type !== 'client') continue;
      const { client, seq, op } = command;
      const result = this.store.apply(client, seq, op);
      const receivedHere = this.role === 'leader' && term === this.currentTerm;
      if (receivedHere && result !== undefined) this.output({ type: 'reply', client, seq, result });
    }
    this.snapshotIfDue();
  }

  private snapshotIfDue(): void {
    const { compactAfter } = this.options;
    if (compactAfter === null || this.lastApplied - this.log.snapshotIndex < compactAfter) return;
    this.log.saveSnapshot({
      lastIncludedIndex: this.lastApplied,
      lastIncludedTerm: this.log.at(this.lastApplied).term,
      configuration: this.log.configurationAt(this.lastApplied), // thesis §5.1
      data: this.store.toData(),
    });
  }

  private restoreSnapshot(): void {
    this.store = new Store(this.log.snapshot?.data);
    this.commitIndex = this.log.snapshotIndex;
    this.lastApplied = this.log.snapshotIndex;
  }

  override onRequest(request: Request): void {
    if (request.type === 'command' || request.type === 'read') this.onClientRequest(request);
    else this.onOperatorRequest(request);
    if (this.leadership !== null) this.advance(this.leadership);
  }

  private onClientRequest(request: ClientRequest): void {
    const { client, seq } = request;
    const { leadership } = this;
    if (leadership === null) {
      this.output({ type: 'notLeader', client, seq, leader: this.leader });
    } else if (leadership.task?.stage === 'transfer') {
      // Thesis §3.10, step 1: stop accepting new client requests.
      this.output({ type: 'notLeader', client, seq, leader: leadership.task.target });
    } else if (request.type === 'command') {
      this.propose(leadership, { type: 'client', client, seq, op: request.op });
    } else {
      leadership.reads.push({ client, seq, key: request.key, afterRound: leadership.round });
      for (const id of leadership.followers.keys()) this.replicateTo(leadership, id, 0);
    }
  }

  /** §8's two precautions: an entry of this term is committed, and a majority has answered a later heartbeat. */
  private serveReads(leadership: Leadership): void {
    if (this.log.termAt(this.commitIndex) !== this.currentTerm) return;
    const { followers, reads } = leadership;
    for (const { client, seq, key, afterRound } of [...reads]) {
      if (!this.isQuorum((id) => id === this.self || (followers.get(id)?.answeredRound ?? 0) > afterRound)) return;
      reads.shift();
      this.output({ type: 'reply', client, seq, result: this.store.get(key) });
    }
  }

  // ── Leadership transfer (thesis §3.10) and membership changes (thesis ch. 4) ──

  private onOperatorRequest(request: OperatorRequest): void {
    const { id } = request;
    const { leadership } = this;
    if (leadership === null) {
      this.refuse(id, 'notLeader');
    } else if (leadership.task !== null || !this.mayReconfigure()) {
      this.refuse(id, 'busy');
    } else if (request.type === 'transfer') {
      if (request.server === this.self || !this.isVoter(request.server)) this.refuse(id, 'invalid');
      else this.startTransfer(leadership, id, request.server);
    } else {
      const configuration = configurationAfter(this.log.configuration, request);
      if (configuration === null) this.refuse(id, 'invalid');
      else this.startChange(leadership, id, configuration);
    }
  }

  private refuse(id: number, reason: Reason): void {
    this.output({ type: 'refused', id, reason });
  }

  /** Thesis §4.1: the previous change is committed. Ongaro's 2015 correction: so is an entry of this term. */
  private mayReconfigure(): boolean {
    if (this.log.configurationIndex > this.commitIndex || this.log.configuration.next !== null) return false;
    return this.log.termAt(this.commitIndex) === this.currentTerm;
  }

  /** Thesis §3.10: normal replication updates the target (step 2). Give up after about an election timeout. */
  private startTransfer(leadership: Leadership, id: number, target: NodeId): void {
    leadership.task = { stage: 'transfer', id, target };
    this.setTimer('task', this.options.electionTimeoutMax);
    this.handOverIfLevel(leadership, target);
  }

  /** Thesis §3.10, step 3. */
  private handOverIfLevel({ task, followers }: Leadership, id: NodeId): void {
    if (task?.stage !== 'transfer' || task.target !== id) return;
    if (followers.get(id)?.matchIndex !== this.log.lastIndex) return;
    this.send(id, { type: 'timeoutNow', term: this.currentTerm });
  }

  private startChange(leadership: Leadership, id: number, configuration: Configuration): void {
    this.setTimer('task', 2 * this.options.electionTimeoutMax);
    this.startCatchUpRound(leadership, id, configuration);
  }

  /** Thesis §4.2.1: each round sends the new voters, if any, all entries that the leader had at its start. */
  private startCatchUpRound(leadership: Leadership, id: number, configuration: Configuration): void {
    const newVoters = votersOf(configuration).filter((voter) => !this.isVoter(voter));
    leadership.task = {
      stage: 'catchUp',
      id,
      configuration,
      newVoters,
      upTo: this.log.lastIndex,
      afterRound: leadership.round,
      startedAt: this.now(),
    };
    for (const voter of newVoters) this.replicateTo(leadership, voter, 0);
  }

  /** Thesis §4.2.1: the change goes ahead once a round has lasted less than an election timeout. */
  private checkCatchUp(leadership: Leadership, task: CatchUp): void {
    const complete = task.newVoters.every((id) => {
      const progress = leadership.followers.get(id);
      return progress !== undefined && progress.matchIndex >= task.upTo && progress.succeededRound > task.afterRound;
    });
    if (!complete) return;
    if (task.newVoters.length > 0 && this.now() - task.startedAt >= this.options.electionTimeoutMin) {
      this.startCatchUpRound(leadership, task.id, task.configuration);
      return;
    }
    this.cancelTimer('task');
    leadership.task = { stage: 'appended', id: task.id };
    this.appendConfiguration(leadership, task.configuration);
  }

  private abandonTask(): void {
    const { leadership } = this;
    if (leadership === null || leadership.task === null || leadership.task.stage === 'appended') return;
    this.refuse(leadership.task.id, leadership.task.stage === 'transfer' ? 'timedOut' : 'notCaughtUp');
    leadership.task = null;
  }

  private appendConfiguration(leadership: Leadership, configuration: Configuration): void {
    // The new quorum gets a whole period in which to answer.
    leadership.heard.clear();
    if (this.options.checkQuorum) this.setTimer('quorum', this.options.electionTimeoutMax);
    this.propose(leadership, { type: 'configuration', ...configuration });
  }

  /** Takes the steps that have become possible. It may step down, so it comes last in a handler. */
  private advance(leadership: Leadership): void {
    if (leadership.task?.stage === 'catchUp') this.checkCatchUp(leadership, leadership.task);
    // Thesis §4.3: C_new follows once C_old,new is committed.
    const { next, learners } = this.log.configuration;
    if (next !== null && this.log.configurationIndex <= this.commitIndex) {
      this.appendConfiguration(leadership, { voters: next, next: null, learners });
    }
    this.serveReads(leadership);
    if (this.log.configurationIndex > this.commitIndex) return;
    // Thesis Figure 4.1, §4.2.2: C_new is committed. Reply, and step down if this server was removed.
    if (leadership.task?.stage === 'appended') {
      this.output({ type: 'changed', id: leadership.task.id });
      leadership.task = null;
    }
    if (!this.isVoter(this.self)) this.becomeFollower(null);
  }
}
