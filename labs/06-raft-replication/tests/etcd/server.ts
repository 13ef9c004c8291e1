/**
 * A lab 06 server built on etcd's library. The library makes the decisions, and this class supplies what it leaves to
 * the application: timers, storage and the store.
 */
import type { NodeId } from '#contract';
import { SharedNode } from '#engine';
import type * as raft from '#lab/06-raft-replication';
import { dataOf, extend, historyOf, valueIn } from '#lab/06-raft-replication';
import type { Call, Library, Ready } from './library.ts';
import {
  fromBytes,
  fromPbEntry,
  fromPbSnapshot,
  Translation,
  toBytes,
  toPbEntry,
  toPbSnapshot,
} from './translation.ts';

type Message = raft.ReplicationMessage;
const roles = { StateFollower: 'follower', StateCandidate: 'candidate', StateLeader: 'leader' } as const;

/**
 * The size of a typical entry. The library limits how many of its own messages are in flight, which prevents a flood
 * only if few of them have to be split to fit `maxEntries`.
 */
const BYTES_PER_ENTRY = 128;

export class EtcdServer extends SharedNode<
  Message,
  raft.ClientRequest,
  raft.ReplicationOutput,
  raft.ReplicationOptions
> {
  status: raft.ReplicationStatus = { role: 'follower', term: 0, votedFor: null, leader: null, commitIndex: 0 };
  private readonly library: Library;
  private readonly log = this.storage.log('log');
  private readonly translation = new Translation(this.options.maxEntries, (index) => this.termAt(index));
  private store = historyOf();
  private snapshot = (this.storage.get('snapshot') as raft.Snapshot | undefined) ?? this.snapshotAt(0, 0);
  private reads = 0;

  constructor(library: Library) {
    super();
    this.library = library;
  }

  override onStart(): void {
    const { log, snapshot } = this;
    const { currentTerm: term = 0, votedFor = null } = (this.storage.get('hardState') ?? {}) as Partial<raft.HardState>;
    this.status = { ...this.status, term, votedFor };
    this.store = historyOf(snapshot.data);
    const entries = [];
    for (let index = log.first; index <= log.length; index++)
      entries.push(toPbEntry(log.read(index) as raft.Entry, index));
    const hardState = { term, vote: this.numberOf(votedFor), commit: snapshot.lastIncludedIndex };
    this.resetElectionTimer();
    const maxBytes = this.options.maxEntries * BYTES_PER_ENTRY;
    this.call({ kind: 'boot', hardState, snapshot: toPbSnapshot(snapshot), entries, maxBytes });
  }

  override onTimer(): void {
    if (this.status.role === 'leader') {
      this.setTimer('timeout', this.options.heartbeatInterval);
      return this.call({ kind: 'tick' });
    }
    this.resetElectionTimer();
    this.call({ kind: 'campaign' });
  }

  override onRequest(request: raft.ClientRequest): void {
    const { role, leader } = this.status;
    if (role !== 'leader') this.output({ type: 'notLeader', client: request.client, seq: request.seq, leader });
    // The library identifies a read by these bytes alone, so a retry needs different ones.
    else if (request.type === 'read') this.call({ kind: 'read', data: toBytes({ ...request, nth: ++this.reads }) });
    else this.call({ kind: 'propose', data: toBytes({ ...request, type: 'client' }) });
  }

  override onMessage(from: NodeId, message: Message): void {
    const { term } = this.status;
    if (message.type === 'appendEntries' || message.type === 'installSnapshot') {
      // Without CheckQuorum or PreVote, the library does not answer a stale leader.
      const refusal = { term, round: message.round, matchIndex: 0 };
      if (message.term >= term) this.resetElectionTimer();
      else if (message.type === 'installSnapshot') this.send(from, { type: 'snapshotReply', ...refusal });
      else this.send(from, { type: 'appendReply', success: false, ...refusal });
    }
    const head = { from: this.numberOf(from), to: this.numberOf(this.self), term: message.term };
    this.call({ kind: 'step', message: { ...head, ...this.translation.toEtcd(message) } }, message);
  }

  private call(call: Call, cause?: Message): void {
    const { state, term, vote, leader, commit, readies = [] } = this.library(this.numberOf(this.self), call);
    const before = this.status;
    const role = roles[state];
    const votedFor = this.nodes[vote - 1] ?? null;
    this.status = { role, term, votedFor, leader: this.nodes[leader - 1] ?? null, commitIndex: commit };
    if (term !== before.term || votedFor !== before.votedFor)
      this.storage.set('hardState', { currentTerm: term, votedFor });
    if (role === 'leader' && before.role !== 'leader') this.setTimer('timeout', this.options.heartbeatInterval);
    if (role !== 'leader' && before.role === 'leader') this.resetElectionTimer();
    for (const ready of readies) {
      this.persist(ready);
      this.transmit(ready, cause);
      this.apply(ready);
    }
    if (commit - this.snapshot.lastIncludedIndex < (this.options.compactAfter ?? Infinity)) return;
    this.saveSnapshot(this.snapshotAt(commit, this.termAt(commit) ?? 0));
    this.call({ kind: 'compact', snapshot: toPbSnapshot(this.snapshot) });
  }

  private persist({ snapshot, entries = [] }: Ready): void {
    if (snapshot.metadata.index > 0) {
      this.log.truncateFrom(this.log.first, { lazy: true });
      this.saveSnapshot(fromPbSnapshot(snapshot));
      this.store = historyOf(this.snapshot.data);
    }
    for (const entry of entries) {
      if (entry.Index <= this.log.length) this.log.truncateFrom(entry.Index, { lazy: true });
      this.log.append(fromPbEntry(entry), { lazy: entry !== entries.at(-1) });
    }
  }

  private transmit({ messages = [] }: Ready, cause: Message | undefined): void {
    for (const theirs of messages) {
      for (const message of this.translation.fromEtcd(theirs, cause)) {
        if (message.type === 'voteReply' && message.granted) this.resetElectionTimer();
        this.send(this.nodes[theirs.to - 1] as NodeId, message); // one of the voters
      }
    }
  }

  /** Committed entries are applied immediately, so no read has to wait for its index. */
  private apply({ committed = [], reads = [] }: Ready): void {
    for (const entry of committed) {
      const { term, command } = fromPbEntry(entry);
      this.output({ type: 'applied', index: entry.Index, term, command });
      if (command.type !== 'client') continue;
      extend(this.store, command);
      const session = this.store.clients.get(command.client);
      if (this.status.role === 'leader' && session?.seq === command.seq) this.output({ type: 'reply', ...session });
    }
    for (const { RequestCtx } of reads) {
      const { client, seq, key } = fromBytes(RequestCtx);
      this.output({ type: 'reply', client, seq, result: valueIn(this.store, key) });
    }
  }

  private snapshotAt(lastIncludedIndex: number, lastIncludedTerm: number): raft.Snapshot {
    const configuration = { voters: [...this.nodes], next: null, learners: [] };
    return { lastIncludedIndex, lastIncludedTerm, configuration, data: dataOf(this.store) };
  }

  private saveSnapshot(snapshot: raft.Snapshot): void {
    this.snapshot = snapshot;
    this.storage.set('snapshot', snapshot, { lazy: true });
    this.log.discardBefore(snapshot.lastIncludedIndex + 1);
  }

  private termAt(index: number): number | undefined {
    if (index === this.snapshot.lastIncludedIndex) return this.snapshot.lastIncludedTerm;
    return (this.log.read(index) as raft.Entry | undefined)?.term;
  }

  private numberOf(id: NodeId | null): number {
    return id === null ? 0 : this.nodes.indexOf(id) + 1;
  }

  private resetElectionTimer(): void {
    const { electionTimeoutMin: min, electionTimeoutMax: max } = this.options;
    this.setTimer('timeout', min + this.random() * (max - min));
  }
}
