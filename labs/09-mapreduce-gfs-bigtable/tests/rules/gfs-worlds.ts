/** The worlds of part B. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type MessageFilter,
  type NodeId,
  type NodePlan,
  numbered,
  type PlannedWorld,
  pickerOf,
  type RequestPlan,
  times,
  typed,
  within,
} from '#course';
import type { GfsOptions } from '../../messages.ts';
import { promises } from './domain.ts';
import { aimedCrashes, clockOf, healthy, PERIOD, sends, someOf, stall } from './faults.ts';
import { type Acknowledged, clientsAnswered, completeReplicas, gfsSafety, reReplicated } from './gfs.ts';
import { type GfsTypes, partB } from './protocols.ts';

const { workload, endsWhen } = typed<GfsTypes>();

export const gfsOptions = (servers: number, replicas: number, more: Partial<GfsOptions> = {}): GfsOptions => ({
  master: 'm',
  chunkservers: numbered('s', servers),
  replicas: numbered('s', replicas),
  period: PERIOD,
  timeout: 3 * PERIOD,
  lease: 6 * PERIOD,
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

interface Clients {
  /** By client: how many operations it has begun, and the id of the one that is unanswered. */
  readonly counts: { [client: NodeId]: number };
  readonly open: { [client: NodeId]: string | null };
  readonly acknowledged: Acknowledged[];
  phase: 'faults' | 'last round' | 'over';
}

/** Each client runs one operation at a time. With `lastRound`, one more begins after the faults have stopped. */
function clientsOf(draw: Draw, ids: readonly NodeId[], pause: number, healAt: number, lastRound: boolean) {
  const next = (state: Clients, node: NodeId) => {
    const count = (state.counts[node] ?? 0) + 1;
    const id = `${node}.${count}`;
    state.counts[node] = count;
    state.open[node] = id;
    // The second client may mostly read, so that what it has cached grows old.
    const isRead = count > 1 && draw.chance('reads', id) < (node === 'c2' ? draw.pick([0.35, 1], 'reader') : 0.3);
    const request = isRead ? { type: 'read', id } : append(id, draw.pick(['', 'x', 'x', 'y'], 'data', id));
    return { node, request, after: draw.between(0, pause, 'pause', id), optional: true };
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

/**
 * `leases` has a client that keeps sending appends to every chunkserver, as one with a stale cache would. `replicas`
 * has more of the student's clients, and more crashes. In `repairs`, the master's orders are slow and servers keep
 * falling silent, so one change of replicas overtakes another.
 */
type Focus = 'leases' | 'replicas' | 'repairs';

function gfsWorld(draw: Draw, focus: Focus): PlannedWorld {
  const pick = pickerOf(draw, 'gfs');
  const period = within(draw, promises.period, 'period');
  const isRepairs = focus === 'repairs';
  const servers = numbered('s', isRepairs ? pick(4, 5) : within(draw, promises.chunkservers, 'servers'));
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
  // Each episode silences a server for long enough to be replaced. A second fault may strike during the repair.
  const probes: RequestPlan[] = [];
  const probe = (at: number, to: NodeId) => {
    const message = { type: 'append', record: { id: `p${probes.length + 1}`, data: 'x' } };
    probes.push({ at, node: 'p', request: { type: 'send', to, message } });
  };
  const stalls: MessageFilter[] = [];
  const episodes = times(isRepairs ? 4 : pick(1, 2, 3), (i): Fault[] => {
    const node = i === 0 ? pick(...replicas, replicas[0] as NodeId) : pick(...servers);
    const at = draw.between(2 * period, healAt - 3 * timeout, 'episode', i);
    const length = draw.between(timeout, (isRepairs ? 1.3 : 2.5) * lease, 'silent for', i);
    const cut = (it: NodeId, from: number): Fault =>
      pick<Fault[]>(
        { kind: 'partition', at: from, for: length, sides: [[it], ['m']], oneWay: pick(true, false) },
        { kind: 'partition', at: from, for: length, sides: [[it], ['m']] },
        { kind: 'pause', node: it, at: from, for: length },
        { kind: 'crash', node: it, at: from, restartAfter: length },
      );
    for (const to of servers) probe(at - period, to);
    // The rest hear what it has sent only after they have moved on.
    if (pick(true, false, false)) {
      stalls.push(stall({ from: node }, at, lease + timeout * pick(1, 2)));
      return [];
    }
    // Its last writes may reach only some of the secondaries.
    const sides = [[node], [pick(...servers.filter((it) => it !== node))]] as const;
    const partial: Fault = { kind: 'partition', at: Math.max(0, at - 3 * period), for: 3 * period + length, sides };
    const later = at + draw.between(0, pick(period / 4, 2 * timeout), 'second fault', i);
    const reboot: Fault = { kind: 'crash', node: 'm', at: later, restartAfter: period * pick(0.05, 1) };
    return [
      cut(node, at),
      ...pick([], [partial], [partial]),
      ...pick<Fault[][]>([], [reboot], [cut(pick(...servers), later)]),
    ];
  }).flat();
  const aimed = aimedCrashes(draw, {
    nodes: [...machines, 'm'],
    count: focus === 'leases' ? 1 : pick(1, 3),
    before: healAt,
    waitMs: 2 * lease,
    downFor: [period / 20, period / 2],
    after: (['newVersion', 'lease', 'clone', 'write', 'written'] as const).map(sends),
  });
  const torn = times(pick(0, 0, 2), (): Fault => {
    const at = healAt * pick(0.1, 0.3, 0.5);
    const beforeWriteAfter = pick('send', 'write');
    const crash = { kind: 'crash', node: pick(...machines), restartAfter: period / 20, waitMs: healAt } as const;
    return { ...crash, at, beforeWriteAfter, u: pick(0, 0.99) };
  });
  const late = times(pick(0, 1, 2), (): MessageFilter => {
    const type = pick(
      'newVersion',
      'clone',
      'clone',
      'copy',
      'lease',
      'write',
      'written',
      'heartbeat',
      'locations',
      'data',
    );
    const by = [0, period * pick(3, 12, 30)] as const;
    const then = pick({ kind: 'reorder', by }, { kind: 'duplicate', copies: 2, spread: by });
    return { type, chance: type === 'heartbeat' ? 0.2 : 0.5, then };
  });
  if (isRepairs) {
    const then = pick(
      { kind: 'reorder', by: [0, 2 * lease] },
      { kind: 'duplicate', copies: 1, spread: [0, 4 * lease] },
    );
    late.unshift({ type: pick('clone', 'newVersion', ['clone', 'copy', 'newVersion']), chance: 0.7, then });
  }
  for (let i = 0; focus === 'leases' && i < 24; i++)
    for (const to of servers) probe(((i + draw.chance('probe', i)) * healAt) / 24, to);
  const locates = times(15, (i) => ({
    at: draw.between(0, healAt, 'locate', i),
    node: 'p',
    request: { type: 'send', to: 'm', message: { type: 'locate', id: `locate${i}` } },
  }));
  const dead = someOf(
    draw,
    servers,
    Math.min(pick(0, 1, 2), replicas.length - 1, servers.length - replicas.length),
    'dies',
  );
  const nodes = [{ id: 'p', role: 'scripted' }, ...gfsNodes(options, clients)];
  return {
    plan: {
      nodes: nodes.map((it) => ({ ...it, clock: clockOf(pick, drift, it.id === 'm' ? 'grantor' : 'holder') })),
      network: { delay: healthy(period), filters: [...stalls, ...late, ...filters] },
      faults: [...episodes, ...faults, ...aimed, ...torn],
      requests: [...probes, ...locates],
      healAt,
      up: nodes.flatMap(({ id }) => (dead.includes(id) ? [] : id)),
      until: healAt + 4 * lease + 60 * period,
      endsWhen: endsWhen<Clients>({
        holds: (statuses, { open, acknowledged }) =>
          Object.values(open).every((it) => it === null) &&
          completeReplicas(
            statuses.flatMap((it) => it ?? []),
            acknowledged,
          ) >= replicas.length,
        for: period,
      }),
    },
    workload: clientsOf(draw, clients, period * pick(2, 5), healAt, pick(true, false)),
  };
}

const titles = {
  leases: 'primaries are cut off while clocks drift',
  replicas: 'replicas go stale, return and are replaced',
  repairs: 'one change of replicas overtakes another',
};

export const gfsStorm = (id: string, focus: Focus, seeds: number) =>
  partB.storm({
    id,
    title: titles[focus],
    seeds,
    properties: [...gfsSafety, clientsAnswered, reReplicated],
    world: (draw) => gfsWorld(draw, focus),
  });
