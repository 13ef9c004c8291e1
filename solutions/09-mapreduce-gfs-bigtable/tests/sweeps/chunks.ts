/** The sweeps of part B. s1 is the first primary in most designs, but no rule relies on that. */
import {
  conditions,
  crashOf,
  type Disturbed,
  disturbed,
  filters,
  type MessageFilter,
  type PlannedWorld,
  times,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { GfsOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';
import { probes } from '../storms/probes.ts';

const { PERIOD, promises } = lab;

const properties = [...lab.gfsSafety, lab.clientsAnswered, lab.reReplicated];

/** By now most designs have a primary, in ms. */
const START = 4.5 * PERIOD;
const drift = promises.drift.to;

/** From `from` on, and before `to`. */
const momentsEvery = (interval: number, from: number, to: number): number[] =>
  times(Math.ceil((to - from) / interval), (nth) => from + nth * interval);

interface Load {
  readonly name: string;
  /** When the clients are asked, and when the scripted client sends an append to every chunkserver. */
  readonly until: (healAt: number) => { readonly asks: lab.Ask[]; readonly probesAt: number[] };
  readonly filters?: readonly MessageFilter[];
}

const firstRequests: lab.Ask[] = [
  { at: START - 2 * PERIOD, node: 'c1', type: 'append' },
  { at: START - PERIOD, node: 'c2', type: 'read' },
];

const lastRequests = (at: number): lab.Ask[] => [
  { at, node: 'c1', type: 'read' },
  { at, node: 'c2', type: 'append' },
];

const readsOnly: Load = {
  name: 'reads of the empty chunk',
  until: (healAt) => ({
    asks: momentsEvery(3 * PERIOD, START, healAt).map((at) => ({ at, node: 'c2', type: 'read' })),
    probesAt: [],
  }),
};

const steadyLoad: Load = {
  name: 'steady appends and reads',
  until: (healAt) => ({
    asks: [
      ...firstRequests,
      ...momentsEvery(3 * PERIOD, START, healAt - PERIOD).flatMap((at): lab.Ask[] => [
        { at, node: 'c1', type: 'append' },
        { at: at + PERIOD, node: 'c2', type: 'read' },
      ]),
      ...lastRequests(healAt + PERIOD / 2),
    ],
    probesAt: momentsEvery(5 * PERIOD, START + PERIOD, healAt),
  }),
};

/** The clocks are the worst for a lease: the master's is as fast as it may be, and all others are as slow. */
function chunkWorld(options: GfsOptions, load: Load, healAt: number, ...more: Partial<Disturbed>[]): PlannedWorld {
  const { asks, probesAt } = load.until(healAt);
  const nodes = [{ id: 'p', role: 'scriptedClient' }, ...lab.gfsNodes(options, ['c1', 'c2'])];
  const plan = {
    nodes: nodes.map((it) => ({ ...it, clock: { rate: it.id === 'm' ? 1 + options.drift : 1 - options.drift } })),
    network: { delay: PERIOD / 10, filters: load.filters ?? [] },
    requests: probes(probesAt, options.chunkservers),
    healAt,
    until: healAt + 4 * options.lease + 60 * PERIOD,
    endsWhen: lab.endsWhenRepaired(options),
  };
  return { plan: disturbed(plan, ...more), workload: lab.listedClients(asks) };
}

const limitsAt = (end: 'from' | 'to') =>
  lab.gfsOptions(promises.replicas[end] + 1, promises.replicas[end], {
    timeout: promises.timeout[end] * PERIOD,
    lease: promises.lease[end] * PERIOD,
    drift: promises.drift[end],
  });

export const slowNode = lab.partB.sweep({
  id: 'slow-node',
  title: 'one node is slow but steady for longer than a lease, while a replica may have to be replaced',
  properties,
  dimensions: {
    'slow node': ['s1', 's3', 'm'],
    'its delay in timeouts': [0.4, 1.2],
    's2 is down': [false, true],
    'timeout, lease, drift and replicas': [
      { name: 'their minimums', options: limitsAt('from') },
      { name: 'their maximums', options: limitsAt('to') },
    ],
  },
  world({
    'slow node': slow,
    'its delay in timeouts': timeouts,
    's2 is down': isDown,
    'timeout, lease, drift and replicas': { options },
  }) {
    const end = START + options.lease + options.timeout;
    const slowness = conditions.slow(slow, timeouts * options.timeout).during(START, end);
    return chunkWorld(options, steadyLoad, end, slowness, isDown ? conditions.down('s2').during(START, end) : {});
  },
});

/** Long enough to notice that a replica is gone, and for its lease to end, in ms. */
const REPAIR = 9 * PERIOD;

/** A fault that waits for the first message of this type from `at` on, because designs differ in their timing. */
interface SecondFault {
  readonly name: string;
  readonly of: (type: string, at: number, among: readonly string[]) => Partial<Disturbed>;
}

const restartsOrCutOff = (['sender', 'receiver'] as const).flatMap((victim) =>
  (['crash', 'partition'] as const).map(
    (fault): SecondFault => ({
      name: `its ${victim} ${fault === 'crash' ? 'restarts' : 'is cut off'}`,
      of(type, at, among) {
        const duration = fault === 'crash' ? PERIOD / 100 : REPAIR;
        const trigger = lab.isOfType(type);
        return { faults: [{ kind: 'triggered', at, trigger, victim, among, fault, for: duration }] };
      },
    }),
  ),
);

/** It strikes when the spare has been chosen. */
const spareUnheard: SecondFault = {
  name: 'the master stops hearing the spare s3',
  of: (_, at) => conditions.cut({ from: 's3', to: 'm' }).during(at + 3 * PERIOD, at + 3 * PERIOD + REPAIR),
};

export const repairSteps = lab.partB.sweep({
  id: 'repair-steps',
  title: 'one step of replacing a replica stalls or meets a second fault, and later the other replica dies',
  properties,
  dimensions: {
    'replaced replica': ['s1', 's2'],
    message: ['newVersion', 'clone', 'copy', 'lease'],
    'held back': [false, true],
    'second fault': [null, ...restartsOrCutOff, spareUnheard],
  },
  // Without a stall, a long second fault is just another repair.
  skips: (it) => !it['held back'] && !it['second fault']?.name.endsWith('restarts'),
  world({ 'replaced replica': replaced, message: type, 'held back': isHeld, 'second fault': meanwhile }) {
    const options = lab.gfsOptions(4, 2, { drift });
    // The replica returns while the repair is stuck, so the master may take it back.
    const outage = conditions.cut({ from: replaced, to: 'm' }).during(START, START + REPAIR);
    const noticedAt = START + 2 * PERIOD;
    const releasedAt = START + (isHeld ? 2 : 1) * REPAIR;
    const stall: MessageFilter = {
      type,
      window: [noticedAt, START + REPAIR],
      then: { kind: 'hold', until: releasedAt },
    };
    // A design may also send these messages to its clients, which never crash.
    const second = meanwhile?.of(type, noticedAt, [options.master, ...options.chunkservers]) ?? {};
    const world = chunkWorld(options, steadyLoad, releasedAt + 4 * PERIOD, outage, second, {
      filters: isHeld ? [stall] : [],
    });
    // Whatever the repair has left on the other servers shows only when the master has to choose among them.
    const other = options.replicas.find((it) => it !== replaced);
    const up = world.plan.nodes.flatMap(({ id }) => (id === other ? [] : id));
    return { ...world, plan: { ...world.plan, up } };
  },
});

/** How a chunkserver is kept from the master. */
const absences = [
  { name: 'down', of: conditions.down },
  { name: 'unheard by the master', of: (node: string) => conditions.cut({ from: node, to: 'm' }) },
];

const masterRestart = crashOf(['m'], PERIOD / 100);

/** Every message of these types that is sent before `from` arrives again, a few times, within `duration` ms of it. */
const repeated = (type: readonly string[], from: number, duration: number): Partial<Disturbed> => ({
  filters: [
    { type, window: [0, from], then: { kind: 'duplicate', copies: 2, notBefore: from, spread: [0, duration] } },
  ],
});

/** What changes the version, at the time `at`. */
interface Change {
  readonly name: string;
  readonly of: (absence: (typeof absences)[number], at: number) => Partial<Disturbed>;
}

const away = (node: string, duration = REPAIR - PERIOD): Change => ({
  name: `${node} is away for ${duration} ms`,
  of: (absence, at) => absence.of(node).during(at, at + duration),
});

const newMaster: Change = { name: 'the master restarts', of: (_, at) => masterRestart(at) };

/** The client asks again and again, so it has moved on to the next primary when the first answer arrives. */
const slowAnswers: Load = {
  name: 'one append, whose answers are slow',
  until: () => ({ asks: [{ at: PERIOD / 2, node: 'c1', type: 'append' }], probesAt: [] }),
  filters: [filters.delay({ type: 'appended' }, REPAIR + 3 * PERIOD)],
};

export const oldMessages = lab.partB.sweep({
  id: 'old-messages',
  title: 'the version changes twice, and old messages arrive again while the last lease runs out',
  properties,
  dimensions: {
    // The last primary is one that has been a secondary, a spare, the primary all along, or the primary before.
    changes: [
      [away('s1'), newMaster],
      [away('s1'), away('s2')],
      [away('s2'), away('s1')],
      [away('s2'), newMaster],
      [away('s2'), away('s1', 4 * PERIOD)],
    ],
    'kind of absence': absences,
    chunkservers: [3, 4],
    load: [readsOnly, steadyLoad, slowAnswers],
  },
  skips: ({ changes: [first], load }) => load === slowAnswers && !first?.name.startsWith('s1'),
  world({ changes, 'kind of absence': absence, chunkservers, load }) {
    const options = lab.gfsOptions(chunkservers, 2, { drift });
    const settledAt = START + 2 * REPAIR;
    const healAt = settledAt + 2 * options.lease;
    const filters: MessageFilter[] = [
      { type: 'lease', window: [settledAt, healAt], then: { kind: 'drop' } },
      { type: 'lease', chance: 0.5, then: { kind: 'duplicate', copies: 1, spread: [0, 2 * options.lease] } },
      // So each replica has padding.
      { type: 'write', nth: 1, then: { kind: 'drop' } },
    ];
    return chunkWorld(
      options,
      load,
      healAt,
      ...changes.map((change, nth) => change.of(absence, START + nth * REPAIR)),
      { filters },
      repeated(['newVersion', 'clone', 'copy', 'lease', 'write', 'written'], settledAt, 2 * options.lease),
    );
  },
});

export const oldHeartbeats = lab.partB.sweep({
  id: 'old-heartbeats',
  title: 'a secondary is down, and then the master hears only old copies of the primary’s heartbeats',
  properties,
  dimensions: {
    'ms until a heartbeat is repeated': [700, 800, 900],
    'ms until a lease is repeated': [450, 550, 650],
    'ms until new heartbeats are lost': [750, 900],
  },
  world(it) {
    const healAt = START + REPAIR;
    const echo = (type: string, spread: number): MessageFilter => ({
      type,
      then: { kind: 'duplicate', copies: 1, spread },
    });
    return chunkWorld(
      lab.gfsOptions(3, 2, { drift }),
      steadyLoad,
      healAt,
      conditions.down('s2').during(START, healAt),
      conditions.cut({ from: 's1', to: 'm' }).during(it['ms until new heartbeats are lost'], healAt),
      {
        filters: [
          echo('heartbeat', it['ms until a heartbeat is repeated']),
          echo('lease', it['ms until a lease is repeated']),
        ],
      },
    );
  },
});

export const unequalReplicas = lab.partB.sweep({
  id: 'unequal-replicas',
  title: 'one secondary misses the primary’s last writes, replicas are replaced, and old messages arrive again',
  properties,
  dimensions: {
    'server that misses the first writes': ['s2', 's3'],
    'server that misses the last writes': ['s2', 's3'],
    afterwards: [
      { name: 's4 is away', away: 's4', secondCopy: 3 * PERIOD },
      { name: 's3 is away, and a copy is late', away: 's3', secondCopy: 12 * PERIOD },
    ],
    'kind of absence': absences,
    appends: [1, 2, 3, 4],
  },
  skips: (it) =>
    it.afterwards.away === 's3' &&
    (it['server that misses the first writes'] !== 's3' || it['server that misses the last writes'] !== 's3'),
  world(it) {
    const { 'server that misses the first writes': behind, 'kind of absence': absence } = it;
    const secondAt = START + REPAIR;
    const restartAt = secondAt + 7 * PERIOD;
    // A master that has forgotten its primary may have chosen s1 again, whose offsets may be free again.
    const settledAt = restartAt + REPAIR;
    const load: Load = {
      name: 'a few appends at the start and at the end',
      until: (healAt) => ({
        asks: lastRequests(healAt),
        probesAt: [START, settledAt].flatMap((end) => times(it.appends, (nth) => end - (nth + 2) * (PERIOD / 5))),
      }),
    };
    const writesLost = (to: string, end: number): MessageFilter => ({
      type: 'write',
      to,
      window: [end - PERIOD, end],
      then: { kind: 'drop' },
    });
    // The replica that is behind gets the new version first, and copies are slow. So both may be told to clone.
    const ahead = behind === 's2' ? 's3' : 's2';
    const lateVersion = conditions.cut({ from: 'm', to: ahead }).during(START, START + 4 * PERIOD);
    const copies = { type: 'copy', window: [START, START + 7 * PERIOD] } as const;
    const slowCopies = [
      filters.delay({ ...copies, from: ahead }, it.afterwards.secondCopy),
      filters.delay(copies, 3 * PERIOD),
    ];
    return chunkWorld(
      lab.gfsOptions(4, 3, { drift }),
      load,
      settledAt + 2 * PERIOD,
      absence.of('s1').during(START, secondAt),
      absence.of(it.afterwards.away).during(secondAt, settledAt),
      masterRestart(restartAt),
      lateVersion,
      {
        filters: [
          writesLost(behind, START),
          writesLost(it['server that misses the last writes'], settledAt),
          ...slowCopies,
        ],
      },
      repeated(['written'], settledAt, PERIOD),
    );
  },
});
