/**
 * A world for storms in which s1 leads throughout, and no client retries for lack of a reply. In other storms, a new
 * election or a persistent client hides a request that a leader has dropped, or a follower that it has given up on.
 */
import {
  type Draw,
  type Fault,
  filters,
  maybe,
  type PlannedWorld,
  pickSize,
  repeated,
  typed,
  type Workload,
} from '#course';
import * as raft from '#lab/06-raft-replication';

const { endsWhen, workload } = typed<raft.ReplicationTypes>();

/** Requests arrive in waves. Each wave starts once the latest operations of the previous one have been answered. */
const WAVES = 8;
const WAVE_SIZE = 5;
/** How long the faults last, in ms. No follower times out during this period. */
const FAULTS = 600;

interface Planned {
  /** The time since the previous request, in ms. */
  readonly gap: number;
  readonly request: raft.ClientRequest;
}

/**
 * Uses a few unusual strings, so that operations collide. Clients give up early, and their duplicate and old requests
 * arrive at any time. `pace` is a typical gap between requests, in ms.
 */
function crowd(draw: Draw, pace: number): Planned[] {
  const names = draw.pick([['ann'], ['ann', 'bob', 'cy'], ['1', '11', ''], ['__proto__', 'constructor']], 'clients');
  const clients = raft.unusualNames(draw, 'client', names);
  const keys = raft.unusualNames(draw, 'key', draw.pick([['x'], ['x', ''], ['__proto__', 'toString']], 'keys'));
  const planned: Planned[] = [];
  for (let nth = 0; nth < WAVES * WAVE_SIZE; nth++) {
    const client = draw.pick(clients, 'client', nth);
    const earlier = planned.flatMap(({ request }) => (request.client === client ? [request] : []));
    const seq = Math.max(0, ...earlier.map((it) => it.seq)) + draw.pick([...repeated(1, { times: 4 }), 9], 'seq', nth);
    const text = (key: string) => draw.pick(['', 'a', 'b'], key, nth);
    const key = draw.pick(keys, 'key', nth);
    const value = text('value');
    const read = raft.read(client, seq, key);
    const fresh = [raft.put(client, seq, value, key), raft.append(client, seq, value, key), read, read];
    const isOld = earlier.length > 0 && draw.chance('again', nth) < 0.3;
    const choices = isOld ? earlier.slice(-3) : [...fresh, raft.cas(client, seq, text('old'), value, key)];
    const gap = draw.between(0, draw.pick([0.2, 1, 4], 'pace', nth) * pace, 'gap', nth);
    planned.push({ gap, request: draw.pick(choices, 'request', nth) });
  }
  return planned;
}

interface Clients {
  /** The requests that are still to come. */
  readonly left: Planned[];
  /** Whether the next of them waits for replies. */
  isWaiting: boolean;
  /** By client: the seq of its latest operation. */
  readonly latest: Map<string, number>;
  /** The clients that are waiting for a reply. */
  readonly open: Set<string>;
}

/** The crowd starts once s1 has answered a first command, since a leader may drop reads until then. */
function clientsOf(planned: readonly Planned[], start: number): Workload<Clients> {
  const next = ({ left }: Clients) => left.slice(0, 1).map(({ gap }) => ({ after: gap, key: 'next' }));
  const first = { node: 's1', request: raft.put('first', 1, 'a', 'y') };
  return workload<Clients>({
    init: () => ({
      state: { left: [...planned], isWaiting: true, latest: new Map([['first', 1]]), open: new Set(['first']) },
      requests: [{ ...first, after: start }],
    }),
    onTime(state) {
      const { request } = state.left.shift() as Planned; // `next` has seen it
      const { client, seq } = request;
      if (seq >= (state.latest.get(client) ?? 0)) {
        state.latest.set(client, seq);
        state.open.add(client);
      }
      state.isWaiting = state.open.size > 0 && (planned.length - state.left.length) % WAVE_SIZE === 0;
      const requests = [{ node: 's1', after: 0, request, optional: true }];
      return { state, requests, wake: state.isWaiting ? [] : next(state) };
    },
    onOutput(state, _, output) {
      // A candidate that defers its vote requests may not have won yet.
      if (output.type === 'notLeader' && output.client === 'first')
        return { state, requests: [{ ...first, after: raft.INTERVAL }] };
      if (output.type === 'reply' && state.latest.get(output.client) === output.seq) state.open.delete(output.client);
      if (!state.isWaiting || state.open.size > 0) return { state };
      state.isWaiting = false;
      return { state, wake: next(state) };
    },
    /** A shrunk run must not wait for its reply. */
    onLeftOut(state, { request }) {
      const { client, seq } = request;
      return this.onOutput?.(state, 's1', { type: 'reply', client, seq, result: '' }) ?? { state };
    },
  });
}

/** The log of s1 ends in the latest term, so it wins. The others have prefixes of a log that conflicts with it. */
function logsOf(draw: Draw, size: number): number[][] {
  const some = (term: number, side: number) => Array(draw.integer(1, 5, 'log', term, side)).fill(term);
  const rival = [...some(1, 1), ...some(2, 1)];
  const others = Array.from({ length: size - 1 }, (_, i) => rival.slice(0, draw.integer(0, 10, 'has', i)));
  return [[...some(1, 0), ...some(3, 0)], ...others];
}

/** With `compactAfter`, servers take snapshots. */
export function oneLeader(draw: Draw, compactAfter: number | null): PlannedWorld {
  const size = pickSize(draw, [1, 2, 2, ...repeated(3, { times: 4 }), 4, 5], 'servers');
  const maxEntries = draw.pick([1, 2, raft.promises.maxEntries.to], 'batch');
  // On a slow network, a round trip takes longer than a heartbeat interval. A message still takes at most a 20th of a
  // timeout.
  const isSlow = size > 1 && draw.chance('slow') < 0.25;
  const [heartbeatInterval, timeout] = isSlow ? [60, 1000] : [raft.INTERVAL, 200];
  const delay = isSlow ? ([35, 50] as const) : ([raft.DELAY / 2, raft.DELAY] as const);
  const setup = { term: 3, heartbeatInterval, maxEntries, compactAfter };
  const nodes = raft.servers(
    logsOf(draw, size).map((log, i) => ({ log, ...setup, ...(i === 0 && raft.timeout(timeout)) })),
  );
  const ids = nodes.map(({ id }) => id);
  const won = timeout + heartbeatInterval / 2 + 2 * delay[1];
  const healAt = won + FAULTS;
  const moment = (...key: (string | number)[]) => draw.between(won, won + FAULTS / 4, ...key);

  const faults = ids.slice(1).flatMap((node, i): Fault[] => {
    const at = moment('fault', i);
    const lasts = draw.pick([1, 50, FAULTS], 'lasts', i);
    return draw.pick<Fault[]>(
      [
        [],
        [{ kind: 'crash', node, at, u: draw.chance('u', i), restartAfter: lasts }],
        [{ kind: 'partition', at, for: lasts, sides: [['s1'], [node]], oneWay: true }],
        [{ kind: 'partition', at, for: lasts, sides: [[node], ['s1']], oneWay: true }],
      ],
      'kind',
      i,
    );
  });
  const mix = { type: ['appendEntries', 'appendReply', 'installSnapshot', 'snapshotReply'], chance: 0.25 };
  const later = [0, draw.pick([2, 10], 'later') * delay[1]] as const;
  // The majority does not need this follower, so compaction repeatedly overtakes it.
  const weak = [
    filters.drop({ to: 's3', type: mix.type, chance: 0.6 }),
    filters.duplicate({ from: 's3', type: mix.type, chance: 0.7 }, [0, 2 * raft.INTERVAL]),
  ];
  const mishaps = [
    ...(size > 2 ? maybe(draw, 'weak', weak) : []),
    ...maybe(draw, 'loss', [filters.drop(mix)]),
    ...maybe(draw, 'copies', [filters.duplicate(mix, later)]),
    ...maybe(draw, 'late', [filters.reorder(mix, later)]),
  ];
  const up = draw.chance('all return') < 0.6 ? ids : ids.slice(0, raft.majorityOf(ids));
  // Followers may need repair before the first command, and again after the crowd.
  const until = healAt + (isSlow ? 30 * 1200 : 2 * raft.REPAIR + (WAVES + 7) * raft.PATIENCE);
  // This command finds the leader idle, so that commit-latency can time it.
  const last = { gap: raft.PATIENCE, request: raft.put('last', 1, 'a') };
  return {
    plan: {
      nodes,
      faults,
      network: { delay, filters: mishaps },
      healAt,
      up,
      until,
      endsWhen: endsWhen({ holds: isOver, for: raft.INTERVAL }),
    },
    workload: clientsOf(
      [...crowd(draw, isSlow ? 2 * delay[1] : draw.pick([4, 4, 20], 'pace')), ...(isSlow ? [] : [last])],
      won,
    ),
  };
}

function isOver(statuses: readonly (raft.ReplicationStatus | null)[], { left, open }: Clients): boolean {
  if (left.length + open.size > 0) return false;
  return new Set(statuses.map((it) => it?.commitIndex)).size === 1;
}
