/**
 * A world for storms in which s1 is the only real server. Its played peers take turns with it as leader. A real cluster
 * needs several elections to produce one conflict, or one reply from an earlier term; here most terms do.
 */
import { type Draw, drawFaults, type Fault, type PlannedWorld, type RequestPlan, repeated, typed } from '#course';
import * as raft from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { lateIndexOf } from '../rules/progress.ts';
import { LATECOMER } from '../rules/waits.ts';
import { servers } from './clusters.ts';
import { Crowd, SNAPSHOT_SIZE, sizeUpTo } from './crowd.ts';
import { LARGE, ranges } from './domain.ts';
import { type ClusterSetting, PlayedCluster } from './played-cluster.ts';
import { put } from './script-words.ts';

/** A played server outputs the messages that it receives. */
const { endsWhen, workload } = typed<
  Omit<ReplicationTypes, 'output'> & { readonly output: raft.ReplicationOutput | raft.RaftMessage }
>();

export interface Played {
  /** The number of servers, s1 included. The others are p1, p2, …. Default: drawn. */
  readonly size?: number;
  /** More options for s1. With `compactAfter`, played leaders send snapshots. */
  readonly options: Partial<raft.ReplicationOptions>;
  /** The probability that the played servers leave the next election to s1. */
  readonly leads: number;
  /** Whether s1 crashes and may have a slow disk. */
  readonly crashes: boolean;
  /** False before part C: a command is done when s1 applies it. */
  readonly replies: boolean;
  readonly reads: boolean;
  readonly hasSmallBatches: boolean;
}

type Move = (cluster: PlayedCluster) => void;

/** The run goes on until it has about this many messages, or fewer if they are large. */
const MESSAGES = { small: 165, large: 50 };

/** When the played servers make their moves, when clients ask s1, and when it crashes. Times are in ms. */
class Schedule {
  readonly moves: { readonly at: number; readonly move: Move }[] = [];
  readonly requests: RequestPlan[] = [];
  readonly faults: Fault[] = [];
  readonly heartbeatInterval: number;
  readonly timeout: number;
  readonly delay: number;
  at = 0;
  /** An estimate. */
  private messages = 0;
  private readonly draw: Draw;
  private readonly played: Played;
  private readonly peers: number;
  private readonly crowd: Crowd;
  /** A crash also clears what s1 should have forgotten, so some runs have none. */
  private readonly crashRate: number;

  constructor(draw: Draw, played: Played, peers: number, crowd: Crowd, messages: number) {
    this.draw = draw;
    this.played = played;
    this.peers = peers;
    this.crowd = crowd;
    this.heartbeatInterval = draw.pick([20, 45, 90], 'heartbeats');
    this.timeout = Math.max(90, this.heartbeatInterval * draw.pick([2, 3, 5, 12], 'timeout'));
    // On the slowest links, a round trip takes longer than a heartbeat interval.
    this.delay = draw.chance('slow links') < 0.3 ? this.timeout / 20 : this.heartbeatInterval / 40;
    this.crashRate = played.crashes ? draw.pick(played.leads < 0.5 ? [1] : [0, 0, 0.3, 1], 'crashes') : 0;
    for (let turn = 1; this.messages < messages; turn++) {
      if (draw.chance('leads', turn) < played.leads) this.leaveToJudged(turn);
      const isCutShort = this.leaveToRival(turn);
      if (draw.chance('unheard', turn) < (isCutShort ? 0.7 : 0.15)) this.leaveUnheard();
      if (this.crashes(0.3, 'reboots', turn)) this.crash();
    }
    if (draw.chance('leads last') < played.leads) this.leaveToJudged(0);
    this.at += 3 * this.delay; // the last crash and the last burst come before healing
  }

  private add(move: Move, lasts: number): void {
    this.moves.push({ at: this.at, move });
    this.at += lasts;
  }

  private crashes(chance: number, ...key: (string | number)[]): boolean {
    return this.draw.chance(...key) < chance * this.crashRate;
  }

  /** With `u`, the crash interrupts the next handler. */
  private crash(u?: number, after = 0): void {
    const at = this.at + after;
    const delay = this.delay;
    this.faults.push({ kind: 'crash', node: 's1', at, restartAfter: delay / 4, ...(u && { u, waitMs: 2 * delay }) });
    if (u === undefined) this.at += delay / 2;
  }

  private ask(count: number, span: number, reads: number): void {
    const times = Array.from({ length: count }, (_, i) => this.draw.between(0, span, 'asks', this.moves.length, i));
    for (const time of times.sort((a, b) => a - b)) {
      const request = this.crowd.next(reads);
      this.requests.push({ at: this.at + time, node: 's1', request });
    }
  }

  /** Returns whether the turn ends with a crash, so that what s1 does next depends only on what it finds at boot. */
  private leaveToRival(turn: number): boolean {
    const { draw, delay, played } = this;
    const isUnseen = this.peers >= 4 && draw.chance('unseen', turn) < 0.25 * played.leads;
    const requests = isUnseen ? 0 : draw.pick([0, ...repeated(1, { times: 7 }), 2, 2, 2, 3, 5], 'requests', turn);
    const spreads = draw.chance('spreads', turn) < 0.5;
    this.add((cluster) => cluster.elect(requests === 0 || draw.chance('asks', turn) < 0.2), 3 * delay);
    if (isUnseen) this.add((cluster) => cluster.leadUnseen(), delay);
    if (draw.chance('asks a follower', turn) < 0.15) this.ask(1, 8 * delay, played.reads ? 0.5 : 0);
    for (let nth = 1; nth <= requests; nth++) {
      const crashes = this.crashes(spreads && nth === 1 ? 0.6 : 0.15, 'crashes', turn, nth);
      if (crashes) this.crash(draw.chance('u', turn, nth));
      this.add((cluster) => cluster.lead(spreads), delay * draw.between(3, 7, 'gap', turn, nth));
      this.messages += 3;
      if (crashes && draw.chance('falls silent', turn, nth) < 0.35) return true;
    }
    return false;
  }

  /** s1 campaigns, which reveals where its log ends. No server hears it, so the next leader may have the same term. */
  private leaveUnheard(): void {
    this.add((cluster) => cluster.listen(0, false), this.timeout);
    this.messages += this.peers;
    this.leaveToRival(-this.moves.length);
  }

  /** s1 times out. It reaches fewer and fewer servers, so that it is deposed with unfinished work. */
  private leaveToJudged(turn: number): void {
    const { draw, delay, peers, played, heartbeatInterval } = this;
    const enough = Math.ceil(peers / 2);
    const phases = [peers, enough, enough - 1, 0].filter(
      (_, i) => draw.chance('phase', turn, i) < (i < 2 ? 0.45 : 0.65),
    );
    this.add((cluster) => cluster.listen(phases[0] ?? 0, true), this.timeout + 2 * delay);
    this.messages += 3 * peers;
    for (const [phase, count] of phases.entries()) {
      const isBurst = draw.chance('burst', turn, phase) < 0.5;
      // The shortest phase lets only the first request of a burst through.
      const isCutShort = isBurst && draw.chance('cut short', turn, phase) < 0.5;
      const usual = Math.max(heartbeatInterval, 6 * delay) * draw.between(0.3, 0.9, 'lasts', turn, phase);
      const lasts = isCutShort ? 1.4 * delay : usual;
      const requests = draw.pick(count < enough || isCutShort ? [1, 2, 4, 7] : [0, 1, 2, 4], 'requests', turn, phase);
      const reads = played.reads ? draw.pick([0, 0.3, 0.6], 'reads', turn, phase) : 0;
      this.ask(requests, isBurst ? delay / 4 : lasts, reads);
      if (this.crashes(0.08, 'leader crashes', turn, phase))
        this.crash(draw.chance('leader u', turn, phase), lasts * draw.chance('crashes at', turn, phase));
      this.add((cluster) => cluster.listen(count, true), lasts);
      this.messages += (1 + requests * reads) * peers + (1 + requests) * count * 1.5;
    }
  }
}

interface State {
  readonly cluster: PlayedCluster;
  /** The operations that clients retry once the network has healed. */
  readonly open: Map<string, raft.ClientRequest>;
}

const isOver = (status: raft.ReplicationStatus | null | undefined, { cluster, open }: State, up: readonly string[]) =>
  status?.role === 'leader' &&
  open.size === 0 &&
  up.every((id) => raft.isJudged(id) || (cluster.acknowledged.get(id) ?? 0) >= status.commitIndex);

/** Once the network has healed, s1 must win again, repair the followers that are up, and answer every client. */
export function playedPeers(draw: Draw, played: Played): PlannedWorld {
  // Among fewer than five servers, an entry that one follower has can hardly be overwritten.
  const drawn = draw.pick(played.leads < 0.5 ? [5, 5, 7] : [2, 3, 3, 3, 4, 5, 5, 5, 5, 7], 'servers');
  const size = played.size ?? draw.reducible('servers', drawn, [2, 3, 4, 5]);
  const hasUnusualClients = draw.chance('unusual clients') < played.leads;
  const crowd = new Crowd(draw, 'c', hasUnusualClients);
  const hasSnapshots = typeof played.options.compactAfter === 'number';
  const sessions = hasSnapshots ? draw.pick([0, 0, 1, 1, sizeUpTo(draw, LARGE.entries, 'sessions')], 'crowded') : 0;
  const hasBulk = sessions < LARGE.entries && draw.chance('bulk') < (hasSnapshots ? 0.08 : 0.35);
  const bulk = hasBulk ? sizeUpTo(draw, LARGE.batch, 'bulk') : 0;
  // s1's clients get half of the remaining space, and the played leaders' clients get the other half.
  if (hasSnapshots) crowd.room = (SNAPSHOT_SIZE.most - SNAPSHOT_SIZE.perClient * (sessions + bulk)) / 2;
  const { room } = crowd;
  const schedule = new Schedule(draw, played, size - 1, crowd, MESSAGES[sessions + bulk > 100 ? 'large' : 'small']);
  const { moves, requests, faults, heartbeatInterval, timeout, delay, at: healAt } = schedule;
  const maxEntries = played.hasSmallBatches && bulk < 20 ? draw.pick([1, 2, 5], 'batch') : ranges.maxEntries.to;
  const options = { heartbeatInterval, ...raft.timeout(timeout), maxEntries, ...played.options };
  const plain = servers([options], size - 1);
  const ids = plain.map(({ id }) => id);
  const isSlow = played.crashes && bulk === 0 && draw.chance('slow disk') < 0.25;
  // The shrinker removes no server that another's options name.
  const nodes = plain.map((node) =>
    node.id === 's1'
      ? { ...node, ...(isSlow && { writeLatency: [0, Math.min(delay, timeout / 40)] as const }) }
      : { ...node, options: { ...(node.options as raft.ReplicationOptions), maxEntries: LARGE.batch, cluster: ids } },
  );
  const setting: ClusterSetting = {
    peers: ids.slice(1),
    configuration: { voters: ids, next: null, learners: [], isFixed: true },
    hasSnapshots,
    hasUnusualClients,
    sessions,
    room,
    bulk,
    delay,
  };
  const isBare = draw.chance('bare') < 0.5;
  const up = isBare ? ids.slice(0, raft.majorityOf(ids)) : ids;
  const late = { probability: [0.02, 0.15], maxDelay: { oneOf: [2, 10] }, only: { to: 's1' } } as const;
  const profile = { timeUnit: delay, reordering: late, duplication: late };
  const { filters } = drawFaults(draw, profile, { nodes: ids, before: healAt });
  const reactionOf = (state: State) => ({ state, requests: state.cluster.network.outbox.splice(0) });
  return {
    plan: {
      nodes,
      requests,
      faults,
      network: { delay: [delay / 2, delay], filters },
      healAt,
      up,
      // The bulk may have to be searched and sent entry by entry, and then once more to a follower.
      until: healAt + 30 * timeout + 6 * bulk * delay,
      endsWhen: endsWhen<State>({ holds: ([status], state) => isOver(status, state, up), for: delay }),
    },
    workload: workload<State>({
      init: () => ({
        state: {
          cluster: new PlayedCluster(draw, setting),
          open: new Map([...(played.replies ? crowd.latest : []), [LATECOMER, put(LATECOMER, 1, 'a')]]),
        },
        wake: [...moves.map(({ at }, nth) => ({ after: at, key: `${nth}` })), { after: healAt, key: 'heal' }],
      }),
      onTime(state, key) {
        const { cluster, open } = state;
        if (key === 'heal') cluster.heal(up);
        if (key === 'heal' || key === 'retry') {
          const retries = [...open.values()].map((request) => ({ node: 's1', after: 0, request }));
          return { state, requests: retries, wake: [{ after: 0.7 * timeout, key: 'retry' }] };
        }
        cluster.begin(Number(key));
        moves[Number(key)]?.move(cluster);
        return reactionOf(state);
      },
      onOutput(state, node, output) {
        const { cluster, open } = state;
        if (!raft.isJudged(node)) cluster.receive(node, output as raft.RaftMessage); // see above
        if (output.type === 'reply' && open.get(output.client)?.seq === output.seq) open.delete(output.client);
        if (output.type === 'applied' && !played.replies && lateIndexOf(output) !== null) open.delete(LATECOMER);
        return reactionOf(state);
      },
    }),
  };
}
