/**
 * A world for storms in which s1 leads throughout, starts with a long log, and is never left in peace. A backlog builds
 * up while followers are away, and requests keep arriving until they have caught up. No client retries for lack of a
 * reply.
 */
import {
  type Draw,
  type Fault,
  filters,
  type Mixture,
  type NodePlan,
  type PlannedWorld,
  pickSize,
  type Test,
  typed,
  type Workload,
  type WorkloadRequest,
} from '#course';
import * as raft from '#lab/06-raft-replication';

const { endsWhen, workload } = typed<raft.ReplicationTypes>();

/** How long the handout lets a server be down, in ms. */
const OUTAGE = 60_000;
/** The election timeout of the followers, in ms. */
const PATIENT = 1200;
/** A stream gives up after this many requests, which is later than the deadline that it tests. */
const STREAM_MAX = 900;

interface Load {
  /** The command that s1 receives as soon as it can have won. */
  readonly first: WorkloadRequest<raft.ClientRequest>;
  /** The other requests that arrive before the network heals. */
  readonly backlog: readonly WorkloadRequest[];
  readonly crowd: raft.Crowd;
  readonly reads: number;
  readonly interval: number;
  readonly healAt: number;
  readonly followers: readonly string[];
  /** How long the cluster is idle before the latecomer's request, in ms. */
  readonly rest: number;
}

interface Clients {
  /** The first stream lasts until the followers have caught up, and the second until the latecomer has its reply. */
  phase: 'faults' | 'repair' | 'drain' | 'rest' | 'latecomer' | 'done';
  streamed: number;
  /** The last index that s1 has applied, until the network heals. */
  owed: number;
  readonly behind: Set<string>;
  /** By client: the seq of the operation in a stream for which it is waiting. */
  readonly open: Map<string, number>;
}

function clientsOf(draw: Draw, load: Load): Workload<Clients> {
  const { first, backlog, crowd, reads, interval, healAt, followers, rest } = load;
  const gaps = {
    repair: draw.pick([1 / 40, 1 / 40, 1 / 5], 'repair'),
    latecomer: 1 / draw.pick([20, 100, 700, 700], 'late'),
  };
  const late = reads > 0 && draw.chance('late read') < 0.4 ? raft.read : raft.put;
  /** A stream always has a few commands, because only `applied` shows that a follower has caught up. */
  const streamed = (nth: number) => [crowd.next(reads), ...(nth % 32 === 1 ? [crowd.newcomer()] : [])];

  /** With `gap`, the stream goes on after this many heartbeat intervals. */
  function ask(state: Clients, asked: readonly raft.ClientRequest[], gap?: number) {
    for (const it of asked) if (crowd.isLatest(it)) state.open.set(it.client, it.seq);
    const requests = asked.map((request, i) => {
      return { node: 's1', after: i / 1000, request, optional: request.client !== raft.LATECOMER };
    });
    return { state, requests, wake: gap === undefined ? [] : [{ after: gap * interval, key: 'stream' }] };
  }

  function settle(state: Clients) {
    if (state.phase !== 'drain' || state.open.size > 0) return { state };
    state.phase = 'rest';
    return { state, wake: [{ after: rest, key: 'latecomer' }] };
  }

  return workload<Clients>({
    init: () => ({
      state: { phase: 'faults', streamed: 0, owed: 0, behind: new Set(followers), open: new Map() },
      requests: [first, ...backlog],
      wake: [{ after: healAt, key: 'repair' }],
    }),
    onTime(state, key) {
      if (key === 'repair' || key === 'latecomer') state.phase = key;
      if (key === 'latecomer') {
        state.streamed = STREAM_MAX;
        return ask(state, [late(raft.LATECOMER, 1, 'x')], gaps.latecomer);
      }
      const isRepair = state.phase === 'repair';
      const goesOn = isRepair ? state.behind.size > 0 : state.open.has(raft.LATECOMER);
      if (goesOn && ++state.streamed % STREAM_MAX > 0)
        return ask(state, streamed(state.streamed), isRepair ? gaps.repair : gaps.latecomer);
      state.phase = isRepair ? 'drain' : 'done';
      return isRepair ? settle(state) : ask(state, crowd.audit());
    },
    onOutput(state, node, output) {
      // A candidate that defers its vote requests may not have won yet.
      const { client, seq } = first.request;
      if (state.phase === 'faults' && output.type === 'notLeader' && output.client === client && output.seq === seq)
        return { state, requests: [{ ...first, after: interval / 4 }] };
      if (output.type === 'applied' && state.phase === 'faults' && node === 's1') state.owed = output.index;
      if (output.type === 'applied' && state.phase === 'repair' && output.index > state.owed) state.behind.delete(node);
      if (output.type !== 'applied' && state.open.get(output.client) === output.seq) state.open.delete(output.client);
      return settle(state);
    },
    /** A shrunk run must not wait for its reply. */
    onLeftOut(state, { request }) {
      state.open.delete(request.client);
      return { state };
    },
  });
}

/** s1 has a command from each of many clients, in few or many terms. Others have a prefix, and perhaps a tail. */
function withLogs(draw: Draw, nodes: readonly NodePlan[], crowd: raft.Crowd, length: number): NodePlan[] {
  const perTerm = draw.pick([2, 7, 40, 300], 'per term');
  const termAt = (index: number) => Math.ceil(index / perTerm);
  const log = Array.from({ length }, (_, i) => ({ term: termAt(i + 1), command: raft.commandOf(crowd.newcomer()) }));
  const keys = [['hardState', { currentTerm: termAt(length), votedFor: null }]] as const;
  return nodes.map((node, position) => {
    const lacks =
      position === 0 ? 0 : draw.pick([0, 0, 3, draw.integer(0, length, 'lacks', position), length], 'has', position);
    const entries: raft.Entry[] = log.slice(0, Math.max(0, length - lacks));
    // The leader of the last term in its prefix may have gone on, without reaching anybody else.
    const { term = 0 } = entries.at(-1) ?? {};
    if (term > 0 && term < termAt(length) && draw.chance('tail', position) < 0.6) {
      entries.push(...log.slice(entries.length, term * perTerm));
      const end = draw.integer(entries.length, length, 'tail ends', position);
      while (entries.length < end) entries.push(raft.oldEntry(entries.length + 1, term));
    }
    return { ...node, storage: { keys, logs: entries.length === 0 ? [] : [['log', 1, entries]] } };
  });
}

/** Each run is large in one way at most, since the costs would multiply. */
function underLoad(draw: Draw, has: Mixture, hasSnapshots: boolean): PlannedWorld {
  const large = draw.pick(has('stored logs') ? ['log', 'log', 'log', 'backlog', 'outage'] : ['backlog'], 'large');
  // A follower needs a snapshot only if the others can commit without it.
  const sizes = hasSnapshots ? [1, 2, 3, 3, 3, 3, 3, 3, 3, 3] : [1, 2, 2, 2, 3, 3];
  const size = pickSize(draw, large === 'backlog' ? [...sizes, 3, 4] : sizes, 'servers');
  const interval = large === 'outage' ? draw.pick([20, 70, 300, 300], 'slow') : draw.pick([20, 20, 45, 100], 'fast');
  const timeout = Math.min(PATIENT - 2 * interval, Math.max(90, interval * draw.pick([2, 5, 55], 'timeout')));
  const length = raft.sizeUpTo(draw, large === 'log' ? raft.LARGE.entries : 12, 'log');
  const backlog = Math.max(
    large === 'backlog' ? raft.sizeUpTo(draw, raft.LARGE.backlog, 'backlog') : 0,
    draw.integer(hasSnapshots ? 40 : 20, 60, 'few'),
  );
  const isSmall = has('small batches') && length < 200;
  const compactAfter = Math.min(30, Math.max(draw.integer(1, 12, 'compact'), Math.ceil((length + backlog) / 12)));
  const setup = {
    heartbeatInterval: interval,
    maxEntries: isSmall ? draw.pick([1, 2, 5, 17], 'batch') : raft.promises.maxEntries.to,
    compactAfter: hasSnapshots ? compactAfter : null,
  };
  const crowd = new raft.Crowd(draw, 'c');
  if (hasSnapshots) crowd.room = raft.SNAPSHOT_SIZE.most;
  const plain = raft.servers([{ ...setup, ...raft.timeout(timeout) }, ...Array(size - 1).fill(setup)]);
  const nodes = has('stored logs') ? withLogs(draw, plain, crowd, length) : plain;
  const followers = nodes.slice(1).map(({ id }) => id);

  // A leader may drop reads until it has committed an entry, and the handout gives it this long for a first command.
  const first = { after: timeout + interval, node: 's1', request: crowd.newcomer() };
  const start = first.after + interval * (4 + length / 20);
  const reads = has('reads') ? draw.pick([0.3, 0.7, 1, 1], 'reads') : 0;
  const newcomers = draw.pick([0.1, 0.95, 0.95], 'newcomers');
  // Followers that are cut off must not time out.
  const gap = Math.min(
    interval / draw.pick([3, 20, 100, 1000, 20_000], 'gap'),
    Math.max(1, 900 - 2 * interval) / backlog,
  );
  const requests = Array.from({ length: backlog - 1 }, (_, i) => ({
    after: start + (i + 1) * gap,
    optional: true,
    node: 's1',
    request: crowd.next(reads, newcomers),
  }));
  const idle =
    large === 'outage' ? Math.min(OUTAGE - 1000, interval * draw.integer(1, interval === 300 ? 9 : 900, 'idle')) : 0;
  const healAt = start + backlog * gap + idle + interval * draw.between(0, 0.2, 'heals');
  const faults = followers.flatMap((node, position): Fault[] => {
    const at = start + gap * backlog * draw.pick([0, 0, 0, 0.5], 'leaves', position);
    const lasts = { kind: 'partition', at, for: healAt - at, oneWay: true } as const;
    const crash = { kind: 'crash', node, at, u: draw.chance('u', position), waitMs: gap / 2 } as const;
    const unheard = { ...lasts, sides: [[node], ['s1']] } as const;
    const away = [crash, unheard, idle > 0 ? crash : ({ ...lasts, sides: [['s1'], [node]] } as const)];
    const isAway = position === 0 || draw.chance('all fail') < (hasSnapshots ? 0.1 : 0.4);
    return isAway ? [draw.pick<Fault>(away, 'fault', position)] : [];
  });
  // At least as long as a read may take. With slow heartbeats, more than a minute, which sessions must outlast.
  const rest = interval * (interval === 300 ? draw.integer(205, 260, 'rest') : draw.between(4, 5, 'rest'));
  const copied = filters.duplicate({ chance: 0.05 }, [0, interval / 10]);
  const isOver = (statuses: readonly (raft.ReplicationStatus | null)[], { phase, open }: Clients) =>
    phase === 'done' && open.size === 0 && new Set(statuses.map((it) => it?.commitIndex)).size === 1;
  return {
    plan: {
      nodes,
      faults,
      network: { delay: [interval / 60, interval / 50], filters: [copied] },
      healAt,
      // Long enough to send every entry in a round trip of its own.
      until: healAt + rest + 400 * interval,
      endsWhen: endsWhen({ holds: isOver, for: 0 }),
    },
    workload: clientsOf(draw, { first, backlog: requests, crowd, reads, interval, healAt, followers, rest }),
  };
}

const features = ['small batches', 'stored logs', 'reads', 'large counters'];

export const loadTests: readonly Test[] = [
  raft.partC.storm({
    id: 'load-storm',
    title: 'a leader with a long log builds up a backlog while followers are away, and requests never stop arriving',
    properties: raft.stormRules.loadC,
    seeds: 36,
    features,
    world: (draw, has) => underLoad(draw, has, false),
  }),

  raft.partD.storm({
    id: 'snapshot-load-storm',
    title: 'a leader compacts a long log while followers are away, and requests never stop arriving',
    properties: raft.stormRules.loadD,
    seeds: 20,
    features: [...features, 'snapshots'],
    world: (draw, has) => underLoad(draw, has, true),
  }),
];
