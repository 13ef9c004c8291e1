/** One term of a played server that campaigns, and leads if it wins. Only its messages to s1 cross the network. */
import type { NodeId } from '#course';
import * as raft from '#lab/shared/raft';
import type { PlayedServer } from './played-server.ts';

export class Rival {
  readonly server: PlayedServer;
  readonly term: number;
  readonly request: raft.RequestVote;
  private readonly votes = new Set<NodeId>();
  private readonly matches = new Map<NodeId, number>();
  /** The configuration in which it campaigned. */
  private readonly electorate: raft.Configuration;
  /** Its guess at how far the log of s1 agrees with its own. */
  agreed: number;

  constructor(server: PlayedServer, term: number) {
    this.server = server;
    this.term = term;
    server.sees(term);
    server.votedFor = server.id;
    this.votes.add(server.id);
    this.electorate = server.configuration;
    this.agreed = server.lastIndex;
    this.request = { type: 'requestVote', term, ...raft.lastEntryOf(server.log) };
  }

  /** A leader that has committed its own removal steps down (thesis §4.2.2). */
  get leads(): boolean {
    const { server } = this;
    const isRemoved = !raft.isVoter(server.configuration, server.id) && this.isConfigurationCommitted;
    return server.term === this.term && !isRemoved && raft.isQuorum(this.electorate, (id) => this.votes.has(id));
  }

  /** Whether it may append a configuration (thesis §4.1). */
  get mayChange(): boolean {
    return this.isConfigurationCommitted && raft.termAt(this.server.log, this.server.commitIndex) === this.term;
  }

  private get isConfigurationCommitted(): boolean {
    return raft.configurationIndexOf(this.server.log) <= this.server.commitIndex;
  }

  /** How far this follower has acknowledged its log. */
  matchOf(follower: NodeId): number {
    return this.matches.get(follower) ?? 0;
  }

  append(command: raft.Command): void {
    this.server.log.entries.push({ term: this.term, command });
  }

  /** Brings another played server up to date. */
  replicate(follower: PlayedServer): void {
    const { server, term } = this;
    const { snapshotIndex } = server.log;
    if (follower.commitIndex < snapshotIndex) follower.answer(server.id, server.snapshotAt(term, snapshotIndex));
    this.hears(follower.id, follower.answer(server.id, server.entriesAfter(term, snapshotIndex, server.lastIndex)));
  }

  hears(from: NodeId, reply: raft.RaftMessage | undefined): void {
    const { server, term } = this;
    if (reply === undefined) return;
    server.sees(reply.term);
    if (reply.term !== term || server.term !== term) return;
    if (reply.type === 'voteReply' && reply.granted) this.votes.add(from);
    if (reply.type !== 'appendReply' && reply.type !== 'snapshotReply') return;
    if (reply.type === 'appendReply' && !reply.success) return;
    const index = Math.min(reply.matchIndex, server.lastIndex);
    this.matches.set(from, Math.max(index, this.matchOf(from)));
    const hasIt = (id: NodeId) => id === server.id || this.matchOf(id) >= index;
    if (raft.termAt(server.log, index) === term && raft.isQuorum(server.configuration, hasIt))
      server.commitIndex = Math.max(server.commitIndex, index);
  }
}
