/** The worlds of part B. */
import {
  type Draw,
  type DrawSequence,
  drawFaults,
  type Fault,
  type MessageFilter,
  type NodeId,
  type NodePlan,
  numbered,
  type PlannedWorld,
  type RequestPlan,
  times,
  typed,
  within,
} from '#course';
import type { GfsMessage, GfsOptions } from '../../messages.ts';
import { LEASE } from '../liberties.ts';
import { type Acknowledged, type GfsTypes, partB } from '../protocol.ts';
import { clientsAnswered, completeReplicas, gfsSafety, reReplicated } from '../rules/gfs.ts';
import { limitsOf, promises } from './domain.ts';
import { clockOf, healthy, isOfType, PERIOD, someOf, stall } from './faults.ts';

const { workload, endsWhen } = typed<GfsTypes>();

export const gfsOptions = (servers: number, replicas: number, more: Partial<GfsOptions> = {}): GfsOptions => ({
  master: 'm',
  chunkservers: numbered('s', servers),
  replicas: numbered('s', replicas),
  period: PERIOD,
  timeout: 3 * PERIOD,
  lease: LEASE,
  drift: 0.1,
  ...more,
});

export const gfsNodes = (options: GfsOptions, clients: readonly NodeId[] = ['c1']): NodePlan[] => [
  ...clients.map((id) => ({ id, role: 'client', options: { ...options } })),
  ...options.chunkservers.map((id) => ({ id, role: 'chunkserver', options: { ...options } })),
  { id: 'm', role: 'master', options: { ...options } },
];

export const calmChunk = (options: GfsOptions, periods: number, filters: MessageFilter[] = []): PlannedWorld => ({
  plan: { nodes: gfsNodes(options), network: { delay: healthy(PERIOD), filters }, until: periods * PERIOD },
});

export const append = (id: string, data = id) => ({ type: 'append', id, data }) as const;

interface Answers {
  /** By client: the id of the operation that is unanswered. */
  readonly open: { [client: NodeId]: string | null };
  readonly acknowledged: Acknowledged[];
}

interface Clients extends Answers {
  /** By client: how many operations it has begun. */
  readonly counts: { [client: NodeId]: number };
  phase: 'faults' | 'last round' | 'over';
}

interface Pace {
  /** When the clients begin, in ms. Default 0. */
  readonly startAt?: number;
  /** The longest pause between two operations of a client, in ms. */
  readonly pause: number;
  readonly healAt: number;
  /** Whether one more operation begins after the faults have stopped. */
  readonly lastRound: boolean;
}

/** Each client runs one operation at a time. */
export function gfsClients(draw: Draw, ids: readonly NodeId[], { startAt = 0, pause, healAt, lastRound }: Pace) {
  const next = (state: Clients, node: NodeId) => {
    const count = (state.counts[node] ?? 0) + 1;
    const id = `${node}.${count}`;
    state.counts[node] = count;
    state.open[node] = id;
    // The second client may mostly read, so that what it has cached grows old.
    const readShare = node === 'c2' ? draw.pick([0.35, 1], 'reader') : 0.3;
    const isRead = count > 1 && draw.happens(readShare, 'reads', id);
    const request = isRead ? { type: 'read', id } : append(id, draw.pick(['', 'x', 'x', 'y'], 'data', id));
    const after = (count === 1 ? startAt : 0) + draw.between(0, pause, 'pause', id);
    return { node, request, after, optional: true };
  };
  return workload<Clients>({
    init() {
      const state: Clients = { counts: {}, open: {}, acknowledged: [], phase: 'faults' };
      const end = { after: lastRound ? healAt : 0.7 * healAt, key: 'end' };
      return { state, requests: ids.map((id) => next(state, id)), wake: [end] };
    },
    onTime: (state) => ({ state: { ...state, phase: lastRound ? 'last round' : 'over' } }),
    onOutput(state, node, output) {
      if (output.type === 'appended') state.acknowledged.push(output);
      if (state.open[node] !== output.id) return { state };
      state.open[node] = null;
      if (state.phase === 'over') return { state };
      const requests = [next(state, node)];
      if (state.phase === 'last round') state.phase = 'over';
      return { state, requests };
    },
    onLeftOut(state, { node }) {
      state.open[node] = null;
      return { state };
    },
  });
}

/** An operation that a client begins at `at` ms. */
export interface Ask {
  readonly at: number;
  readonly node: NodeId;
  readonly type: 'append' | 'read';
}

interface ListedClients extends Answers {
  /** By client: the place in the list of the operation that waits for it. */
  readonly waiting: { [client: NodeId]: number | null };
}

/** If a client is busy, only the latest operation waits for it. So a backlog never counts against a deadline. */
export function listedClients(asks: readonly Ask[]) {
  function beginNext(state: ListedClients, node: NodeId) {
    const place = state.waiting[node] ?? null;
    if (place === null || state.open[node]) return { state };
    const id = `${node}.${place + 1}`;
    state.waiting[node] = null;
    state.open[node] = id;
    const request = asks[place]?.type === 'read' ? { type: 'read', id } : append(id, 'x');
    return { state, requests: [{ node, request, after: 0, optional: true }] };
  }
  return workload<ListedClients>({
    init: () => ({
      state: { open: {}, acknowledged: [], waiting: {} },
      wake: asks.map(({ at }, place) => ({ after: at, key: `${place}` })),
    }),
    onTime(state, key) {
      const { node } = asks[Number(key)] as Ask;
      state.waiting[node] = Number(key);
      return beginNext(state, node);
    },
    onOutput(state, node, output) {
      if (output.type === 'appended') state.acknowledged.push(output);
      if (state.open[node] === output.id) state.open[node] = null;
      return beginNext(state, node);
    },
    onLeftOut(state, { node }) {
      state.open[node] = null;
      return { state };
    },
  });
}

export const endsWhenRepaired = ({ replicas, period }: GfsOptions) =>
  endsWhen<Answers>({
    holds(statuses, { open, acknowledged }) {
      const areAllAnswered = Object.values(open).every((it) => it === null);
      const stored = statuses.flatMap((it) => it ?? []);
      return areAllAnswered && completeReplicas(stored, acknowledged) >= replicas.length;
    },
    for: period,
  });

/**
 * `leases` has a client that keeps sending appends to every chunkserver, as one with a stale cache would. `replicas`
 * has more of the student's clients, and more crashes. In `repairs`, the master's orders are slow and servers keep
 * falling silent, so one change of replicas overtakes another.
 */
type Focus = 'leases' | 'replicas' | 'repairs';

/** What all the ingredients of one world share. */
interface Setting extends GfsOptions {
  readonly draw: Draw;
  readonly sequence: DrawSequence;
  readonly focus: Focus;
  readonly healAt: number;
}

interface Episode {
  readonly at: number;
  readonly faults: readonly Fault[];
  readonly filters: readonly MessageFilter[];
}

/** Silences a server for long enough to be replaced. A second fault may strike during the repair. */
function episode(setting: Setting, nth: number): Episode {
  const { draw, focus, healAt, chunkservers, replicas, period, timeout, lease } = setting;
  const { pick, oneIn } = setting.sequence;
  const node = nth === 0 ? pick([...replicas, ...replicas.slice(0, 1)]) : pick(chunkservers);
  const at = draw.between(2 * period, healAt - 3 * timeout, 'episode', nth);
  const length = draw.between(timeout, (focus === 'repairs' ? 1.3 : 2.5) * lease, 'silent for', nth);
  const silence = (server: NodeId, from: number) =>
    pick<Fault>([
      { kind: 'partition', at: from, for: length, sides: [[server], ['m']], oneWay: oneIn(2) },
      { kind: 'partition', at: from, for: length, sides: [[server], ['m']] },
      { kind: 'pause', node: server, at: from, for: length },
      { kind: 'crash', node: server, at: from, restartAfter: length },
    ]);

  // The rest hear what it has sent only after they have moved on.
  const isStalled = oneIn(3);
  if (isStalled) return { at, faults: [], filters: [stall({ from: node }, at, lease + timeout * pick([1, 2]))] };

  const secondary = pick(chunkservers.filter((it) => it !== node));
  const later = at + draw.between(0, pick([period / 4, 2 * timeout]), 'second fault', nth);
  const masterReboot: Fault = { kind: 'crash', node: 'm', at: later, restartAfter: period * pick([0.05, 1]) };
  const faults = [silence(node, at)];
  const lastWritesReachAll = oneIn(3);
  if (!lastWritesReachAll) {
    const lead = 3 * period;
    faults.push({ kind: 'partition', at: Math.max(0, at - lead), for: lead + length, sides: [[node], [secondary]] });
  }
  const secondFault = pick([null, masterReboot, silence(pick(chunkservers), later)]);
  if (secondFault !== null) faults.push(secondFault);
  return { at, faults, filters: [] };
}

/** Short crashes just after a message that others rely on, or just before a write to storage. */
function crashesAtBadMoments(setting: Setting, machines: readonly NodeId[]): Fault[] {
  const { draw, focus, healAt, period, lease } = setting;
  const { pick } = setting.sequence;
  const aimedCrashes = {
    shareOfRuns: 1,
    count: focus === 'leases' ? 1 : pick([1, 3]),
    among: [...machines, 'm'],
    afterSend: ['newVersion', 'lease', 'clone', 'write', 'written'].map(isOfType),
    wait: 2 * lease,
    duration: { oneOf: [period / 20, period / 2] },
  };
  const beforeWrites = times(
    pick([0, 0, 2]),
    (): Fault => ({
      kind: 'crash',
      at: healAt * pick([0.1, 0.3, 0.5]),
      beforeWriteAfter: pick(['send', 'write']),
      node: pick(machines),
      u: pick([0, 0.99]), // the first or the last such write of the handler
      restartAfter: period / 20,
      waitMs: healAt,
    }),
  );
  return [...drawFaults(draw, { aimedCrashes }, { nodes: machines, before: healAt }).faults, ...beforeWrites];
}

/** Messages of a few types arrive, or arrive again, when the chunk may have moved on to another version. */
function lateMessages({ sequence: { pick }, focus, period, lease }: Setting): MessageFilter[] {
  const types = ['newVersion', 'clone', 'clone', 'copy', 'lease', 'write', 'written', 'heartbeat', 'locations', 'data'];
  const filters = times(pick([0, 1, 2]), (): MessageFilter => {
    const type = pick(types);
    const by = [0, period * pick([3, 12, 30])] as const;
    const then = pick([
      { kind: 'reorder', by },
      { kind: 'duplicate', copies: 2, spread: by },
    ]);
    return { type, chance: type === 'heartbeat' ? 0.2 : 0.5, then };
  });
  if (focus === 'repairs') {
    const then = pick([
      { kind: 'reorder', by: [0, 2 * lease] },
      { kind: 'duplicate', copies: 1, spread: [0, 4 * lease] },
    ]);
    filters.unshift({ type: pick(['clone', 'newVersion', ['clone', 'copy', 'newVersion']]), chance: 0.7, then });
  }
  return filters;
}

/** The scripted client `p` finds out which servers act as the primary, and which ones the master hands out. */
function probes({ draw, focus, healAt, chunkservers, period }: Setting, episodes: readonly Episode[]): RequestPlan[] {
  const send = (at: number, to: NodeId, message: GfsMessage) => ({
    at,
    node: 'p',
    request: { type: 'send', to, message },
  });
  const beforeEpisodes = episodes.map(({ at }) => at - period);
  const rounds = focus === 'leases' ? 24 : 0;
  const throughout = times(rounds, (i) => ((i + draw.chance('probe', i)) * healAt) / rounds);
  const appends = [...beforeEpisodes, ...throughout]
    .flatMap((at) => chunkservers.map((to) => ({ at, to })))
    .map(({ at, to }, i) => send(at, to, { type: 'append', record: { id: `p${i + 1}`, data: 'x' } }));
  const locates = times(15, (i) =>
    send(draw.between(0, healAt, 'locate', i), 'm', { type: 'locate', id: `locate${i}` }),
  );
  return [...appends, ...locates];
}

function gfsWorld(draw: Draw, focus: Focus): PlannedWorld {
  const sequence = draw.sequence('gfs');
  const { pick, oneIn } = sequence;
  const period = within(draw, promises.period, 'period');
  const isRepairs = focus === 'repairs';
  const serverCount = isRepairs ? pick([4, 5]) : within(draw, promises.chunkservers, 'servers');
  const servers = numbered('s', draw.reducible('servers', serverCount, isRepairs ? [4] : [3, 4]));
  const replicas = someOf(draw, servers, within(draw, promises.replicas, 'replicas'), 'starts');
  const drift = within(draw, promises.drift, 'drift');
  const timeout = period * (isRepairs ? promises.timeout.from : within(draw, promises.timeout, 'timeout'));
  const lease = period * (isRepairs ? promises.lease.from : within(draw, promises.lease, 'lease'));
  const options = gfsOptions(servers.length, 0, { replicas, period, timeout, lease, drift });
  const clients = numbered('c', focus === 'leases' ? 1 : 2);
  const healAt = 45 * period;
  const machines = [...servers, 'm'];
  const { faults, filters } = drawFaults(
    draw,
    {
      timeUnit: period,
      loss: { probability: [0, 0.15] },
      duplication: { probability: [0, 0.2], maxDelay: { oneOf: [0.5, 4, 20] } },
      reordering: { probability: [0, 0.15], maxDelay: { oneOf: [0.5, 2, 12] } },
      pauses: { count: 2, duration: [1, 16], among: machines },
      crashes: { count: 2, among: machines, duration: { oneOf: [0.05, 1, 8] }, handlerWait: 1 },
      partitions: { duration: [3, 12], oneWay: 0.4, partial: true, shareOfRuns: 0.3 },
    },
    { nodes: someOf(draw, [...machines, ...clients], 9, 'ring'), before: healAt },
  );
  const setting = { ...options, draw, sequence, focus, healAt };
  const episodes = times(isRepairs ? 4 : pick([1, 2, 3]), (i) => episode(setting, i));
  const crashes = crashesAtBadMoments(setting, machines);
  const late = lateMessages(setting);
  const deadMax = Math.min(replicas.length - 1, servers.length - replicas.length);
  const dead = someOf(draw, servers, Math.min(pick([0, 1, 2]), deadMax), 'dies');
  const nodes = [{ id: 'p', role: 'scriptedClient' }, ...gfsNodes(options, clients)];
  return {
    plan: {
      nodes: nodes.map((it) => ({ ...it, clock: clockOf(sequence, drift, it.id === 'm' ? 'grantor' : 'holder') })),
      network: { delay: healthy(period), filters: [...episodes.flatMap((it) => it.filters), ...late, ...filters] },
      faults: [...episodes.flatMap((it) => it.faults), ...faults, ...crashes],
      requests: probes(setting, episodes),
      healAt,
      up: nodes.flatMap(({ id }) => (dead.includes(id) ? [] : id)),
      until: healAt + 4 * lease + 60 * period,
      endsWhen: endsWhenRepaired(options),
    },
    workload: gfsClients(draw, clients, { pause: period * pick([2, 5]), healAt, lastRound: oneIn(2) }),
  };
}

const titles = {
  leases: 'chunkservers fall silent while clocks drift',
  replicas: 'chunkservers fall silent for long enough to be replaced, and return',
  repairs: 'chunkservers fall silent, and the messages that replace them are late or repeated',
};

export const gfsStorm = ({ id, focus, seeds }: { id: string; focus: Focus; seeds: number }) =>
  partB.storm({
    id,
    title: titles[focus],
    seeds,
    features: [...limitsOf('B'), 'long silence'].filter(
      (it) => focus !== 'repairs' || !['most timeout', 'most lease'].includes(it),
    ),
    properties: [...gfsSafety, clientsAnswered, reReplicated],
    world: (draw) => gfsWorld(draw, focus),
  });
