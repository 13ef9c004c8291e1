/**
 * The peers of s1, played by the test. They follow Raft, so whatever they send is legal, even in a shrunk run. But they
 * choose the worst moments.
 */

import type { Draw, DrawSequence, NodeId } from '#course';
import { repeated } from '#course';
import * as raft from '#lab/shared/raft';
import { dataOf } from '../rules/history.ts';
import { acknowledged } from '../rules/stored-log.ts';
import { Crowd, commandOf, counterStart } from './crowd.ts';
import { LARGE } from './domain.ts';
import { PlayedNetwork } from './played-network.ts';
import { Rival } from './played-rival.ts';
import { PlayedServer } from './played-server.ts';

export interface ClusterSetting {
  readonly peers: readonly NodeId[];
  /** The configuration at index 0. */
  readonly configuration: raft.Cluster;
  readonly hasSnapshots: boolean;
  /** Whether s1 has clients with unusual names. Otherwise the played leaders do. */
  readonly hasUnusualClients: boolean;
  /** How many clients and keys their first snapshot has. With 0, they start without one. */
  readonly sessions: number;
  /** How much the played leaders' clients may add to that first snapshot. */
  readonly room: number;
  /** How many entries one of their leaders appends at once. */
  readonly bulk: number;
  /** The longest message delay, in ms. */
  readonly delay: number;
}

export class PlayedCluster {
  readonly network: PlayedNetwork;
  /** By server: the last index that it has acknowledged since the network healed, in the last term that s1 led. */
  readonly acknowledged = new Map<NodeId, number>();
  private readonly draw: DrawSequence;
  private readonly setting: ClusterSetting;
  private readonly servers: readonly PlayedServer[];
  private readonly crowd: Crowd;
  /** Commands that s1 has sent. Their clients may retry at a played leader. */
  private readonly overheard: raft.Command[] = [];
  /** The servers that the requests of s1 reach, and whether its vote requests reach all of them anyway. */
  private reached: readonly PlayedServer[];
  private hearsCandidate = true;
  private rival: Rival | undefined;
  private round: number;
  private bulk: number;
  /** The last term that s1 is known to have led. */
  private reign = 0;

  constructor(draw: Draw, setting: ClusterSetting) {
    this.draw = draw.sequence();
    this.restartDraws(0);
    this.network = new PlayedNetwork(this.draw, setting.delay);
    this.setting = setting;
    this.crowd = new Crowd(draw, 'q', !setting.hasUnusualClients);
    this.round = counterStart(draw, 'round');
    this.bulk = setting.bulk;
    const index = setting.sessions > 0 ? Math.max(setting.sessions, counterStart(draw, 'index')) : 0;
    const term = Math.max(Math.sign(index), counterStart(draw, 'term'));
    for (let left = setting.sessions; left > 0; left--) this.crowd.newcomer();
    this.crowd.room = setting.room;
    const last = { lastIncludedIndex: index, lastIncludedTerm: index === 0 ? 0 : term };
    const snapshot = { ...last, configuration: setting.configuration, data: dataOf(this.crowd.expected) };
    this.servers = setting.peers.map((id) => new PlayedServer(id, snapshot, term));
    this.reached = this.servers;
  }

  // ── Moves ─────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Call this before each move. */
  begin(move: number): void {
    this.restartDraws(move);
  }

  /** From now on, the requests of s1 reach this many servers. */
  listen(count: number, hearsCandidate: boolean): void {
    this.reached = this.rotated(this.servers).slice(0, count);
    this.hearsCandidate = hearsCandidate;
  }

  /** From now on, these servers answer at once, and the others are down. */
  heal(up: readonly NodeId[]): void {
    this.reached = this.servers.filter(({ id }) => up.includes(id));
    this.network.isHealed = true;
  }

  /**
   * A played server campaigns in one of the next terms. Usually it has the worst log that can win without s1, and so
   * overwrites as much as possible. If it does not `ask` s1, its first request as leader brings the news of the term.
   */
  elect(asks: boolean): void {
    const { draw, network } = this;
    const up = network.isHealed ? this.reached : this.servers;
    const backersOf = ({ log }: PlayedServer) => up.filter((it) => it.wouldVoteFor(raft.lastEntryOf(log)));
    const voters = this.rotated(up).filter(({ id, configuration }) => raft.isVoter(configuration, id));
    const ranked = voters.sort((a, b) => backersOf(a).length - backersOf(b).length);
    const canWin = (it: PlayedServer) =>
      raft.isQuorum(it.configuration, (id) => backersOf(it).some((b) => b.id === id));
    if (ranked.length === 0) return;
    const usual = (network.isHealed ? undefined : ranked.find(canWin)) ?? ranked.at(-1);
    const server = usual !== undefined && (network.isHealed || draw.happens(0.8)) ? usual : draw.pick(ranked);
    const backers = this.rotated(backersOf(server));
    const jump = draw.pick([...repeated(1, { times: 5 }), 2, 3, 90]);
    const term = Math.max(...backers.map((it) => it.term)) + draw.unusual('term increase of', jump, Math.min(jump, 5));
    const rival = new Rival(server, term);
    this.rival = rival;
    for (const it of backers) if (!rival.leads) rival.hears(it.id, it.answer(server.id, rival.request));
    if (asks || !rival.leads) network.send(server, rival.request);
  }

  /**
   * The played leader appends, and sends s1 one request. If it `spreads` its entries among the played servers, they are
   * committed, and s1 may get them as a snapshot. Otherwise they become a tail for the next leader to overwrite.
   */
  lead(spreads: boolean): void {
    if (!this.rival?.leads) this.elect(false);
    const { draw, rival } = this;
    if (!rival?.leads) return;
    const { server } = rival;
    const isFirst = raft.lastEntryOf(server.log).lastLogTerm < rival.term;
    const count = draw.pick(spreads ? [0, 1, 1, 2] : [0, 1, 2, 4, 6]);
    if (isFirst && draw.happens(count === 0 ? 0.9 : 0.3)) rival.append({ type: 'noop' });
    for (let left = count; left > 0; left--) rival.append(this.nextCommand());
    if (spreads || draw.happens(0.5)) for (; this.bulk > 0; this.bulk--) rival.append(commandOf(this.crowd.newcomer()));
    // Around this index, the log of s1 begins to differ.
    const settled = Math.min(server.lastIndex, Math.max(...this.servers.map((it) => it.commitIndex)));
    const others = this.rotated(this.servers.filter((it) => it !== server));
    for (const it of spreads ? others : others.slice(0, Number(draw.happens(0.2))))
      if (server.commitIndex < server.lastIndex) rival.replicate(it);
    const { commitIndex, log } = server;
    if (this.setting.hasSnapshots && commitIndex > 0 && draw.happens(spreads ? 0.6 : 0.12)) {
      const wanted = draw.pick([commitIndex, commitIndex, settled + 1, settled + draw.pick([2, 3, 0, -4])]);
      const index = Math.max(1, log.snapshotIndex, Math.min(wanted, commitIndex));
      this.network.send(server, server.snapshotAt(rival.term, index, ++this.round));
    } else {
      const prev = draw.pick([rival.agreed, settled]) + draw.pick([...repeated(0, { times: 5 }), 1, -1, -2, -9]);
      const count = draw.happens(spreads ? 0.6 : 0.25) ? draw.pick([0, 0, 1, 2]) : LARGE.batch;
      this.request(rival, Math.max(log.snapshotIndex, prev), count);
    }
  }

  /** The played leader replaces the longest tail of another played server, but s1 keeps its own (Figure 8). */
  leadUnseen(): void {
    const { rival } = this;
    if (!rival?.leads) return;
    const others = this.rotated(this.servers.filter((it) => it !== rival.server));
    rival.append(this.nextCommand());
    for (const it of others.sort((a, b) => b.lastIndex - a.lastIndex).slice(0, 1)) rival.replicate(it);
  }

  private nextCommand(): raft.Command {
    if (this.overheard.length > 0 && this.draw.happens(0.2)) return this.draw.pick(this.overheard.slice(-8));
    const request = this.crowd.next(0);
    return request.type === 'command' ? commandOf(request) : { type: 'noop' }; // this crowd never reads
  }

  /** Sends s1 up to `count` entries after this index, or the snapshot that has replaced them. */
  private request({ server, term }: Rival, after: number, count: number = LARGE.batch): void {
    const { snapshotIndex } = server.log;
    const prev = Math.min(after, server.lastIndex);
    const round = ++this.round;
    const isCompacted = prev < snapshotIndex;
    const message = isCompacted
      ? server.snapshotAt(term, snapshotIndex, round)
      : server.entriesAfter(term, prev, prev + count, round);
    this.network.send(server, message);
  }

  // ── Messages from s1 ──────────────────────────────────────────────────────────────────────────────────────────────

  receive(id: NodeId, message: raft.RaftMessage): void {
    const { network } = this;
    const server = this.servers.find((it) => it.id === id) as PlayedServer; // only they pass messages on
    if (message.type === 'voteReply' || message.type === 'appendReply' || message.type === 'snapshotReply')
      return this.hearReply(server, message);
    if (message.type === 'appendEntries')
      for (const { command } of message.entries) if (command.type === 'client') this.overheard.push(command);
    if (raft.isFromLeader(message) && message.term > this.reign) {
      this.reign = message.term;
      this.acknowledged.clear();
      for (let left = 4; left > 0; left--) network.repeat(this.reign);
    } else if (raft.isFromLeader(message) && this.draw.happens(0.2))
      network.repeat(this.draw.pick([this.reign, this.reign, Infinity]));
    const isVote = message.type === 'requestVote';
    const isCurrent = message.term >= server.term;
    const arrives = this.reached.includes(server) || (isVote && this.hearsCandidate && !network.isHealed);
    const index = acknowledged(network.request(server, message, arrives) ?? null);
    if (!network.isHealed || !arrives) return;
    this.acknowledged.set(id, Math.max(index, this.acknowledged.get(id) ?? 0));
    if (isVote && isCurrent) this.helpOut(message);
  }

  /** If s1 can never win with its log, a played leader brings it up to date and then falls silent. */
  private helpOut(request: raft.RequestVote): void {
    const backers = ['s1', ...this.reached.flatMap((it) => (it.wouldVoteFor(request) ? [it.id] : []))];
    if (this.reached.every((it) => raft.isQuorum(it.configuration, (id) => backers.includes(id)))) return;
    this.elect(false);
    if (this.rival === undefined) return;
    this.rival.agreed = request.lastLogIndex;
    if (this.rival.leads) this.request(this.rival, this.rival.agreed);
  }

  private hearReply(server: PlayedServer, reply: raft.VoteReply | raft.AppendReply | raft.SnapshotReply): void {
    const { rival, network } = this;
    server.sees(reply.term);
    if (this.draw.happens(0.12)) network.repeat();
    if (rival?.server !== server || reply.term !== rival.term) return;
    const hasLed = rival.leads;
    rival.hears('s1', reply);
    if (!rival.leads || (reply.type === 'voteReply' ? hasLed : reply.round !== this.round)) return;
    const isRefusal = reply.type === 'appendReply' && !reply.success;
    if (isRefusal) {
      // A hint may lead into the snapshot of s1, where it may refuse too. Single steps cannot miss the match.
      const agreed = Math.min(rival.agreed, server.lastIndex);
      const hint = network.isHealed ? agreed : (reply.conflictIndex ?? Math.floor((server.commitIndex + agreed) / 2));
      rival.agreed = Math.max(0, Math.min(hint, agreed) - 1);
      if (agreed === 0) return;
    } else if (reply.type !== 'voteReply') {
      rival.agreed = reply.matchIndex;
      if (reply.matchIndex >= server.lastIndex) return;
    }
    if (network.isHealed || this.draw.happens(isRefusal ? 0.8 : 0.45)) this.request(rival, rival.agreed);
  }

  /** Draws are counted from the start of each move, so that shrinking one move leaves the others alone. */
  private restartDraws(move: number): void {
    this.draw.restart('played', move);
    this.draw.chance(); // The seeds that variants name were found with draws that count from 1.
  }

  /** The same items, beginning anywhere. */
  private rotated<T>(list: readonly T[]): T[] {
    const first = this.draw.integer(0, list.length - 1);
    return [...list.slice(first), ...list.slice(0, first)];
  }
}
