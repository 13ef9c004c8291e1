import type { Node } from '#contract';
import type {
  AppendEntries,
  AppendReply,
  InstallSnapshot,
  Message,
  Options,
  Output,
  Request,
} from '../../../messages.ts';
import { RaftLog } from './log.ts';
import { Store } from './store.ts';

export type Host = Node<Message, Request, Output, Options>;

/** Ticks in a heartbeat interval. */
export const BEAT = 5;
/** Ticks by which a leader puts off a request: less than half an interval. */
export const PUT_OFF = 2;

/** The server's only timer, and how often it has been set in this boot. */
export class Ticks {
  count = 0;
  private readonly host: Host;

  constructor(host: Host) {
    this.host = host;
  }

  /** Of one tick, in ms. */
  get length(): number {
    return this.host.options.heartbeatInterval / BEAT;
  }

  next(): void {
    this.count++;
    this.host.setTimer('tick', this.length);
  }

  /** Whether so many times `electionTimeoutMax` have passed since that tick. It errs by less than one tick. */
  havePassed(timeouts: number, since: number): boolean {
    return (this.count - since) * this.length >= timeouts * this.host.options.electionTimeoutMax;
  }
}

/** What a server does in every role: count ticks, keep the log, and apply it. */
export class Replica {
  commitIndex = 0;
  readonly log: RaftLog;
  readonly ticks: Ticks;
  readonly store = new Store();
  /** The latest command that each client has asked of this server. */
  readonly waiting = new Map<string, number>();
  private readonly host: Host;

  constructor(host: Host) {
    this.host = host;
    this.log = new RaftLog(host);
    this.ticks = new Ticks(host);
  }

  get isConfigurationCommitted(): boolean {
    return this.log.configurationIndex <= this.commitIndex;
  }

  load(): void {
    this.log.load();
    if (this.log.snapshot) this.store.restore(this.log.snapshot.data);
    this.commitIndex = this.log.base;
  }

  accept(m: AppendEntries): Omit<AppendReply, 'type' | 'term' | 'round'> {
    const { log } = this;
    if (m.prevLogIndex < log.base) return { success: true, matchIndex: this.commitIndex };
    if (m.prevLogIndex > log.last) return { success: false, matchIndex: 0, conflictIndex: log.last + 1 };
    if (!log.has(m.prevLogIndex, m.prevLogTerm)) {
      const conflictTerm = log.termAt(m.prevLogIndex);
      return { success: false, matchIndex: 0, conflictTerm, conflictIndex: log.firstOf(conflictTerm) };
    }
    log.merge(m.prevLogIndex + 1, m.entries);
    const matchIndex = m.prevLogIndex + m.entries.length;
    this.commit(Math.min(m.leaderCommit, matchIndex));
    return { success: true, matchIndex };
  }

  install({ lastIncludedIndex, lastIncludedTerm, configuration, data }: InstallSnapshot): void {
    if (lastIncludedIndex <= this.commitIndex) return;
    this.log.compact({ lastIncludedIndex, lastIncludedTerm, configuration, data });
    this.store.restore(data);
    this.commitIndex = lastIncludedIndex;
  }

  commit(index: number): void {
    if (index <= this.commitIndex) return;
    for (const { term, command } of this.log.slice(this.commitIndex + 1, index - this.commitIndex)) {
      this.host.output({ type: 'applied', index: ++this.commitIndex, term, command });
      if (command.type !== 'client') continue;
      const { client, seq, op } = command;
      const result = this.store.apply(client, seq, op);
      if (result === undefined || this.waiting.get(client) !== seq) continue;
      this.waiting.delete(client);
      this.host.output({ type: 'reply', client, seq, result });
    }
    const { compactAfter } = this.host.options;
    if (compactAfter === null || index - this.log.base < compactAfter) return;
    this.log.compact({
      lastIncludedIndex: index,
      lastIncludedTerm: this.log.termAt(index),
      configuration: this.log.configurationAt(index),
      data: this.store.encode(),
    });
  }
}
