/**
 * The played servers as an adversary: which of their legal moves they make, and what becomes of their replies. They
 * keep Raft's rules, so whatever they send is legal, even in a shrunk run.
 */

import type { Draw, NodeId, WorkloadRequest } from '#course';
import { repeated } from '#course';
import * as raft from '#lab/07-raft-membership';
import { conditionOf, type Tick } from './played-episodes.ts';
import { JUDGED, nextConfiguration, type Setting } from './played-setting.ts';

type Peer = raft.PlayedServer;
type Sent = { readonly from: NodeId; readonly message: raft.RaftMessage };

/** Late copies are drawn by kind, so that rare messages are repeated as often as common ones. */
function kindOf(message: raft.RaftMessage): string {
  if (message.type === 'appendReply' && !message.success) return 'refusal';
  return raft.acknowledged(message) > 0 ? 'success' : `${message.type} ${'transfer' in message}`;
}

const isVoter = ({ id, configuration }: Peer): boolean => raft.isVoter(configuration, id);
const mayStand = (peer: Peer): boolean => isVoter(peer) || raft.isLeaving(peer.id, peer.log, peer.commitIndex);
const endOf = ({ log }: Peer): raft.LogEnd => raft.lastEntryOf(log);

function peerOf(id: NodeId, { options: { configuration }, term, history, hasHistory }: Setting): Peer {
  const data = { store: [], sessions: [] };
  const peer = new raft.PlayedServer(id, { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration, data }, term);
  if (hasHistory(id)) peer.log.entries.push(...history);
  return peer;
}

export class Cluster {
  private readonly draw: Draw;
  private readonly setting: Setting;
  private readonly outbox: WorkloadRequest[];
  private readonly peers: readonly Peer[];
  private readonly sent = new Map<string, Sent[]>();
  /** The first appendEntries that each peer received from s1. */
  private readonly firstRequests = new Map<NodeId, raft.RaftMessage>();
  /** The last episode in which each peer answered a timeoutNow with late replies. */
  private readonly lateEpisodes = new Map<NodeId, number>();
  private rival: raft.Rival | undefined;
  /** Null before the first tick and after healing. */
  private tick: Tick | null = null;
  /** Whether a played server is meant to lead in this episode. */
  private isPlayed = false;
  private round = 0;
  /** The highest term that s1 has shown, and the highest index that it has applied. */
  private termSeen = 0;
  private applied = 0;
  /** The latest committed configuration, which is what the operator knows. */
  committed: { readonly index: number; readonly configuration: raft.Configuration };

  constructor(draw: Draw, setting: Setting, outbox: WorkloadRequest[]) {
    this.draw = draw;
    this.setting = setting;
    this.outbox = outbox;
    this.peers = raft.without(setting.machines, JUDGED).map((id) => peerOf(id, setting));
    const { lastIndex: index, configuration } = peerOf(JUDGED, { ...setting, hasHistory: () => true });
    this.committed = { index, configuration };
  }

  noteApplied({ index, command }: Extract<raft.MembershipOutput, { type: 'applied' }>): void {
    this.applied = Math.max(this.applied, index);
    if (command.type === 'configuration') this.noteCommitted(index, command);
  }

  private noteCommitted(index: number, configuration: raft.Configuration): void {
    if (index > this.committed.index)
      this.committed = { index, configuration: raft.knownPart(configuration, this.setting.machines) };
  }

  heal(): void {
    this.tick = null;
    this.rival = undefined;
  }

  private send(from: NodeId, message: raft.RaftMessage, after = 0): void {
    const earlier = this.sent.get(kindOf(message)) ?? [];
    earlier.push({ from, message });
    this.sent.set(kindOf(message), earlier);
    this.repeat({ from, message }, after);
  }

  private repeat({ from, message }: Sent, after: number): void {
    this.outbox.push({ node: from, after, request: { to: JUDGED, message }, optional: this.tick !== null });
  }

  private repeatLast(kind: string, id: NodeId): void {
    const last = this.sent.get(kind)?.findLast(({ from }) => from === id);
    if (last !== undefined) this.repeat(last, this.setting.options.heartbeatInterval / 4);
  }

  // ── Answers ───────────────────────────────────────────────────────────────────────────────────────────────────────

  /** A message from s1 has arrived at a played server. */
  receive(id: NodeId, message: raft.RaftMessage): void {
    const { draw, tick } = this;
    const { options, demand } = this.setting;
    const peer = this.peers.find((it) => it.id === id) as Peer; // only they pass messages on
    this.termSeen = Math.max(this.termSeen, message.term);
    if (message.type === 'appendEntries' && !this.firstRequests.has(id)) this.firstRequests.set(id, message);
    const isCounted = raft.isVoter(this.committed.configuration, id);
    const link = tick === null || this.isPlayed ? undefined : conditionOf(draw, tick.episode, id, isCounted);
    if (link === 'stuck' || link === 'refusing') {
      this.repeatLast(link === 'stuck' ? 'success' : 'refusal', id);
      return;
    }
    if (link === 'deaf' || (link === 'unchanging' && raft.carriesChange(message))) return;
    const reply = peer.answer(JUDGED, message);
    const episode = tick?.episode.nth ?? -1;
    const lag = demand.isSteady ? 0.25 : tick === null ? 0 : draw.pick([0, 0.05, 0.3], 'lag', episode, id);
    const intervals = link === 'slow' ? draw.between(0.3, 3, 'slow', episode, id) : lag;
    if (reply !== undefined && link !== 'mute') this.send(id, reply, intervals * options.heartbeatInterval);
    if (message.type === 'timeoutNow') {
      const obeys = tick === null || draw.chance('obeys', episode) < 0.5;
      if (obeys && message.term === peer.term && isVoter(peer)) this.stand(peer, peer.term + 1, true);
      else if (!obeys) this.refuseLate(peer, episode);
    } else if (reply === undefined && this.rival?.server === peer) {
      this.hearReply(this.rival, message, draw.chance('goes on', episode) < 0.85);
    }
  }

  /**
   * While s1 waits for its successor, an old refusal arrives, and the answer to a late copy of its first request. This
   * happens once per episode: s1 may resend timeoutNow on every reply, and then the messages would keep doubling.
   */
  private refuseLate(peer: Peer, episode: number): void {
    if (this.lateEpisodes.get(peer.id) === episode) return;
    this.lateEpisodes.set(peer.id, episode);
    this.repeatLast('refusal', peer.id);
    const request = this.firstRequests.get(peer.id);
    const reply = request && peer.answer(JUDGED, request);
    if (reply !== undefined) this.send(peer.id, reply);
  }

  private hearReply(rival: raft.Rival, reply: raft.RaftMessage, goesOn: boolean): void {
    const { server, agreed } = rival;
    rival.hears(JUDGED, reply);
    if (!rival.leads || reply.term !== rival.term) return;
    const isRefusal = reply.type === 'appendReply' && !reply.success;
    const guess = isRefusal ? Math.min(agreed, reply.conflictIndex ?? agreed >> 1) - 1 : agreed;
    rival.agreed = Math.max(guess, rival.matchOf(JUDGED));
    if (goesOn && rival.agreed !== agreed && rival.agreed < server.lastIndex) this.request(rival, rival.agreed);
  }

  /** Sends s1 the entries after this index, or the snapshot that has replaced them. */
  private request({ server: leader, term }: raft.Rival, after: number, count = Infinity): void {
    const { snapshotIndex } = leader.log;
    const prev = Math.max(0, Math.min(after, leader.lastIndex));
    const last = prev + Math.min(count, this.setting.options.maxEntries);
    if (prev < snapshotIndex) this.send(leader.id, leader.snapshotAt(term, snapshotIndex, this.round++));
    else this.send(leader.id, leader.entriesAfter(term, prev, last, this.round++));
  }

  // ── Moves of their own ────────────────────────────────────────────────────────────────────────────────────────────

  onTick(tick: Tick): void {
    const { draw, rival } = this;
    const { episode, nth, key } = tick;
    this.tick = tick;
    if (nth === 0) {
      // Only a played leader can bring s1 back into the cluster.
      const isOut = !raft.isVoter(this.committed.configuration, JUDGED);
      this.isPlayed = episode.kind === 'played' || (isOut && draw.chance('steps in', key) < 0.85);
      this.rival = undefined;
      if (rival?.leads) this.handOver(rival, key, !this.isPlayed);
    }
    if (this.isPlayed && !this.rival?.leads && nth % 2 === 0) this.elect(key);
    if (this.rival?.leads) this.lead(this.rival, tick);
    const noise = draw.pick(this.isPlayed ? [0, 0.2, 0.6] : [0, 0, 0.1, 0.3], 'noisy', episode.nth);
    if (draw.chance('noise', key) < noise) this.disturb(tick);
  }

  private stand(candidate: Peer, term: number, isTransfer = false): void {
    const rival = new raft.Rival(candidate, term);
    for (const voter of this.peers)
      if (voter !== candidate && raft.isVoter(candidate.configuration, voter.id))
        rival.hears(voter.id, voter.answer(candidate.id, rival.request));
    this.rival = rival;
    // If the request is late, the first that s1 hears of the term is an entry or a snapshot.
    const isLate =
      rival.leads &&
      this.tick !== null &&
      (this.tick.crashes || this.draw.chance('late request', term + this.setting.lowered) < 0.5);
    const after = isLate ? this.setting.options.heartbeatInterval / 2 : 0;
    this.send(candidate.id, { ...rival.request, ...(isTransfer && { transfer: true }) }, after);
  }

  /** The candidate often has the shortest log that can win, because that causes the most conflicts. */
  private elect(key: string): void {
    const { draw, peers } = this;
    const canWin = (peer: Peer, withJudged: boolean) => {
      const backers = peers.filter((it) => it.wouldVoteFor(endOf(peer))).map(({ id }) => id);
      return raft.isQuorum(peer.configuration, (id) => (id === JUDGED ? withJudged : backers.includes(id)));
    };
    const hopeful = peers.filter((peer) => mayStand(peer) && canWin(peer, true));
    const certain = hopeful.filter((peer) => canWin(peer, false));
    const among = certain.length > 0 && draw.chance('certain', key) < 0.8 ? certain : hopeful;
    if (among.length === 0) return;
    const shortest = among.reduce((one, other) => (one.wouldVoteFor(endOf(other)) ? one : other));
    const candidate = draw.pick([shortest, draw.pick(among, 'candidate', key)], 'shortest', key);
    // It may stand in the same term as s1.
    const least = Math.max(...peers.map(({ term }) => term + 1), this.termSeen + draw.pick([0, 1, 1], 'rival', key));
    this.stand(candidate, least + draw.pick([0, 0, 0, 1, 7], 'terms skipped', key));
  }

  /** A leader that has committed its own removal may name a successor that is not level. */
  private handOver(rival: raft.Rival, key: string, isToJudged: boolean, after = 0): void {
    const { server, term } = rival;
    if (!this.setting.demand.kinds.includes('transfer') || this.draw.chance('hands over', key) < 0.4) return;
    const maySucceed = (id: NodeId) =>
      id !== server.id &&
      raft.isVoter(server.configuration, id) &&
      (!rival.leads || rival.matchOf(id) === server.lastIndex);
    const successor = this.peers.find((it) => it.term === term && maySucceed(it.id) && isVoter(it));
    if (isToJudged && maySucceed(JUDGED)) this.send(server.id, { type: 'timeoutNow', term }, after);
    if (!isToJudged && successor !== undefined) this.stand(successor, term + 1, true);
  }

  /** Towards the end of its episode a leader may reach only s1, so that its last entries are rolled back. */
  private lead(rival: raft.Rival, tick: Tick): void {
    const { draw } = this;
    const { episode, nth, key } = tick;
    const { server } = rival;
    const isCutOff = episode.kind === 'played' && nth > 0 && nth >= episode.ticks - episode.cutOff;
    if (nth > 0 && draw.chance('tries a transfer', episode.nth) < (isCutOff ? 0.9 : 0.3))
      this.handOver(rival, key, true, episode.gap * draw.pick(isCutOff ? [0.5] : [0, 1.5, 3], 'transfer takes', key));
    const count = nth === 0 ? 1 : draw.integer(isCutOff ? 1 : 0, isCutOff ? 3 : 2, 'adds', key);
    for (let left = count; left > 0; left--) {
      const isFetching = episode.kind !== 'played' && !raft.isVoter(server.configuration, JUDGED);
      const rate = isFetching ? 1 : isCutOff ? (left === 1 ? 0.8 : 0.1) : episode.changes;
      rival.append(this.commandOf(rival, rate, isFetching ? 1 : isCutOff ? 0.8 : 0.4, `${key}.${left}`));
    }
    const isJudgedFirst = nth > 0 && draw.chance('s1 first', episode.nth) < 0.5;
    if (isJudgedFirst) this.inform(rival, tick);
    const { configuration } = server;
    const isReached = (id: NodeId) => !isCutOff && draw.chance('reaches', key, id) < 0.85;
    for (const peer of this.peers)
      if (peer === server || (raft.isMember(configuration, peer.id) && isReached(peer.id))) rival.replicate(peer);
    this.noteCommitted(server.commitIndex, raft.configurationOf(server.log, server.commitIndex));
    if (!isJudgedFirst) this.inform(rival, tick);
    if (server.term === rival.term && !rival.leads) this.handOver(rival, key, true);
  }

  /** A change with probability `rate`, which concerns s1 with probability `focus`. */
  private commandOf(rival: raft.Rival, rate: number, focus: number, key: string): raft.Command {
    const { draw } = this;
    const { server, term } = rival;
    const { id: leader, configuration } = server;
    const changes = rival.mayChange && draw.chance('changes', key) < rate;
    const next = changes ? nextConfiguration(draw, this.setting, configuration, { leader, focus, key }) : null;
    const isUnheardLearner = configuration.learners.includes(JUDGED) && rival.matchOf(JUDGED) === 0;
    if (next !== null && !(isUnheardLearner && raft.isVoter(next, JUDGED))) return { type: 'configuration', ...next };
    if (endOf(server).lastLogTerm < term && draw.chance('no-op', key) < 0.6) return { type: 'noop' };
    return raft.oldEntry(server.lastIndex + 1, term).command;
  }

  private inform(rival: raft.Rival, tick: Tick): void {
    if (this.sendsSnapshot(rival, tick)) return;
    const prev = rival.agreed + this.draw.pick([...repeated(0, { times: 5 }), -1, -3, 1], 'prev', tick.key);
    this.request(rival, prev, this.draw.pick([0, 1, ...repeated(Infinity, { times: 4 })], 'count', tick.key));
  }

  private sendsSnapshot({ server: leader, term }: raft.Rival, { key, crashes }: Tick): boolean {
    const { draw } = this;
    if (this.setting.options.compactAfter === null || draw.chance('sends snapshot', key) >= (crashes ? 0.9 : 0.25))
      return false;
    const { log, commitIndex } = leader;
    // The rules learn what a client's command did only when s1 applies it.
    const unseen = log.entries.findIndex(
      ({ command }, i) => log.first + i > this.applied && command.type === 'client' && command.client !== 'old',
    );
    const most = unseen < 0 ? commitIndex : Math.min(commitIndex, log.snapshotIndex + unseen);
    const index = crashes ? most : most - draw.pick([0, 0, 1, 3], 'snapshot lags', key);
    if (index < Math.max(1, log.snapshotIndex)) return false;
    this.send(leader.id, leader.snapshotAt(term, index, this.round++));
    return true;
  }

  /** Late copies of earlier messages, and then perhaps a candidate that has lost touch with the leader. */
  private disturb({ episode, key }: Tick): void {
    const { draw } = this;
    const kinds = [...this.sent.values()];
    for (let left = kinds.length === 0 ? 0 : draw.integer(0, 3, 'copies', key); left > 0; left--) {
      const earlier = draw.pick(kinds, 'late kind', key, left).slice(-draw.pick([1, 3, Infinity], 'age', key, left));
      this.repeat(draw.pick(earlier, 'late', key, left), episode.gap * draw.between(0.1, 0.4, 'late by', key, left));
    }
    const peer = draw.pick(this.peers, 'disrupts', key);
    // The newer term of a member soon deposes s1.
    const chance = raft.isMember(this.committed.configuration, peer.id) && !this.isPlayed ? 0.1 : 0.5;
    if (!mayStand(peer) || peer === this.rival?.server || draw.chance('stands', key) >= chance) return;
    const { request } = new raft.Rival(peer, Math.max(peer.term, this.termSeen) + 1);
    this.send(peer.id, request, episode.gap / 2);
  }
}
