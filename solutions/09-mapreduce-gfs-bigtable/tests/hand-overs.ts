/**
 * Worlds of part B in which a replica fails, its replacement gets stuck at one step, and a second fault strikes there.
 * Nothing else goes wrong, so every run gets that far.
 */
import {
  type Draw,
  type Fault,
  type Json,
  type MessageFilter,
  type NodeId,
  type PlannedWorld,
  type RequestPlan,
  steps,
  times,
  unscored,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { ask, crash, discard, hold, may, output, pause, releaseAll, restart, resume, sent, wait } = steps;
const { PERIOD, appends, reads } = lab;

const isLaterVersion = (message: Json) => Object(message).version > 1;

/** The messages of each step, and how many periods after the first fault a master has usually reached it. */
const STEPS = [
  { match: { type: 'newVersion' }, periods: 6 },
  { match: { type: 'heartbeat', where: isLaterVersion }, periods: 5 },
  { match: { type: 'clone' }, periods: 7 },
  { match: { type: 'copy' }, periods: 7 },
  { match: { type: 'lease' }, periods: 10 },
  { match: { type: 'write' }, periods: 11 },
  { match: { type: 'written' }, periods: 11 },
] as const;

/** The scripted client `p` sends an append to each of these servers at each of these times. */
const probes = (moments: readonly number[], servers: readonly NodeId[]): RequestPlan[] =>
  moments
    .flatMap((at) => servers.map((to) => ({ at, to })))
    .map(({ at, to }, i) => ({
      at,
      node: 'p',
      request: { type: 'send', to, message: { type: 'append', record: { id: `p${i + 1}`, data: 'x' } } },
    }));

function handOverWorld(draw: Draw): PlannedWorld {
  const sequence = draw.sequence('hand-over');
  const { pick, oneIn, between } = sequence;
  const wanted = pick([2, 3]);
  const options = lab.gfsOptions(wanted + pick([1, 2]), wanted, { drift: pick([0.1, 0.25]) });
  const { chunkservers, replicas, lease } = options;
  const machines = [...chunkservers, 'm'];
  const reboot = (node: NodeId, at: number): Fault => ({ kind: 'crash', node, at, restartAfter: PERIOD / 5 });
  const silence = (node: NodeId, at: number, length: number) =>
    pick<Fault>([
      { kind: 'crash', node, at, restartAfter: length },
      { kind: 'pause', node, at, for: length },
      { kind: 'partition', at, for: length, sides: [[node], node === 'm' ? chunkservers : ['m']] },
    ]);

  const { match, periods } = pick(STEPS);
  const firstAt = between(9, 10) * PERIOD;
  const secondAt = firstAt + periods * PERIOD;
  const healAt = secondAt + 16 * PERIOD;
  const first = pick(['s1', pick(replicas)]);
  const others = chunkservers.filter((it) => it !== first);
  const firstSpare = `s${wanted + 1}`;
  const second = pick([...others, firstSpare]);
  const secondSilence = silence(second, secondAt, pick([5, 16]) * PERIOD);
  const faults = [
    silence(first, firstAt, pick([secondAt, secondAt + 5 * PERIOD, healAt]) - firstAt),
    ...pick([
      [reboot('m', secondAt)],
      [silence('m', secondAt, lease)],
      [reboot(second, secondAt)],
      [secondSilence],
      [secondSilence],
      [secondSilence, reboot('m', secondAt)],
      machines.map((node) => reboot(node, secondAt)),
    ]),
    // A master that restarts again must judge by their versions what the two attempts have left behind.
    ...(oneIn(3) ? [reboot('m', secondAt + pick([2, 12]) * PERIOD)] : []),
  ];
  const filters: MessageFilter[] = [
    // The last write before the first fault reaches only some replicas.
    { type: 'write', to: pick(replicas.slice(1)), window: [firstAt - PERIOD, firstAt], then: { kind: 'drop' } },
    {
      ...match,
      ...(oneIn(3) && { to: [second, 'm'] }),
      window: [firstAt, secondAt],
      then: oneIn(3) ? { kind: 'drop' } : { kind: 'hold', until: secondAt + pick([0.5, 5, 11, 14]) * PERIOD },
    },
  ];

  // The chunk may be empty, or have a single record, when it is copied.
  const early = pick([[], [2], [2, 0.5], [2, 0.7, 0.5]]).map((it) => firstAt - it * PERIOD);
  const requests = probes([...early, secondAt - PERIOD, secondAt + 10 * PERIOD], chunkservers);
  const startAt = pick([0, firstAt, secondAt, healAt]);
  const dead = pick([first, second, second]);
  const nodes = [{ id: 'p', role: 'scripted' }, ...lab.gfsNodes(options)];
  return {
    plan: {
      nodes: nodes.map((it) => ({
        ...it,
        clock: lab.clockOf(sequence, options.drift, it.id === 'm' ? 'grantor' : 'holder'),
      })),
      network: { delay: lab.healthy(PERIOD), filters },
      faults,
      requests,
      healAt,
      up: nodes.flatMap(({ id }) => (id === dead ? [] : id)),
      until: healAt + 4 * lease + 60 * PERIOD,
      endsWhen: lab.endsWhenRepaired(options),
    },
    workload: lab.gfsClients(draw, ['c1'], { startAt, pause: 5 * PERIOD, healAt, lastRound: true }),
  };
}

export const handOvers = lab.partB.storm({
  id: 'hand-overs',
  title: 'a second fault strikes at each step of replacing a replica',
  seeds: 50,
  properties: [...lab.gfsSafety.map(unscored), lab.clientsAnswered, lab.reReplicated],
  world: handOverWorld,
});

const FIRST_FAULT = 15 * PERIOD;

/** s1 dies, and the next message of this type is the moment at which its sender or receiver fails. */
function interruptedRepair(type: string, victim: 'sender' | 'receiver', fate: 'restarts' | 'dies') {
  const downFor = (fate === 'dies' ? 1000 : 0.2) * PERIOD;
  const faults: Fault[] = [
    { kind: 'crash', node: 's1', at: FIRST_FAULT },
    { kind: 'triggered', at: FIRST_FAULT, trigger: lab.sends(type), victim, fault: 'crash', for: downFor },
  ];
  return lab.chunkScenario(
    `${type === 'newVersion' ? 'version' : type}-${victim}-${fate}`,
    `a replica dies, and the ${victim} of the next \`${type}\` ${fate}`,
    [
      ...appends('c1', 'a'),
      wait(FIRST_FAULT),
      ...appends('c1', 'b'),
      // A master that knows only what it has stored must now tell the current replicas from the leftovers.
      ...lab.reboot('m', 's1', 's2', 's3', 's4', 's5'),
      ...appends('c2', 'c'),
      ...reads('c1', 'r'),
    ],
    { options: lab.gfsOptions(5, 3), faults },
  );
}

export const interruptedRepairs = [
  ...['newVersion', 'clone', 'copy', 'lease', 'write'].flatMap((type) => [
    interruptedRepair(type, 'sender', 'restarts'),
    interruptedRepair(type, 'receiver', 'restarts'),
    interruptedRepair(type, 'receiver', 'dies'),
  ]),
  lab.chunkScenario('version-unheard', 'the master restarts before any replica has heard of its new version', [
    ...appends('c1', 'a'),
    hold({ from: 'm' }),
    crash('s1'),
    may(sent({ type: 'newVersion' }), 20 * PERIOD),
    crash('m'),
    discard({ from: 'm' }),
    releaseAll,
    restart('m'),
    ...appends('c1', 'b'),
    ...reads('c1', 'r'),
  ]),
  lab.chunkScenario('append-during-copy', 'a replica is given up on, but appends go on while it is replaced', [
    ...appends('c1', 'a'),
    hold({ from: 's1', to: 'm' }),
    hold({ type: 'newVersion' }),
    may(sent({ type: 'copy' }), 5 * PERIOD),
    hold({ type: 'appended' }),
    ask('c1', lab.append('b')),
    wait(PERIOD / 2),
    crash('s1'),
    releaseAll,
    may(output('c1', { id: 'b' }), 100 * PERIOD),
    ...appends('c2', 'c'),
    ...reads('c2', 'r'),
  ]),
  ...['s2', 's3'].map((misses) =>
    lab.chunkScenario(
      `write-misses-${misses}`,
      `a replica dies after a write that did not reach ${misses}, and another record competes for its offset`,
      [
        ...appends('c1', 'a'),
        hold({ type: 'write', to: misses }),
        ask('c1', lab.append('b')),
        may(sent({ type: 'written' }), 5 * PERIOD),
        pause('c1'),
        crash('s1'),
        discard({ type: 'write' }),
        releaseAll,
        ...appends('c2', 'c'),
        resume('c1'),
        // It has been answered already if the replica that should miss the write is the primary.
        may(output('c1', { id: 'b' }), 100 * PERIOD),
        ...reads('c2', 'r'),
      ],
      { options: lab.gfsOptions(4, 3) },
    ),
  ),
  lab.chunkScenario(
    'repair-repeated',
    'the messages of each repair arrive again, after more appends and during later repairs',
    ['s1', 's2', 's3'].flatMap((node) => [
      ...appends('c1', `before ${node}`),
      crash(node),
      ...appends('c1', `without ${node}`),
      restart(node),
      wait(10 * PERIOD),
      ...reads('c1', `with ${node}`),
    ]),
    {
      filters: [
        {
          type: ['newVersion', 'clone', 'copy', 'write', 'written'],
          then: { kind: 'duplicate', copies: 6, spread: [5 * PERIOD, 35 * PERIOD] },
        },
      ],
    },
  ),
];

const drifting = lab.gfsOptions(3, 2, { lease: 12 * PERIOD, drift: 0.25 });
const cutOffAt = [20 * PERIOD, 45 * PERIOD];

export const leaseEnds = lab.partB.scenario({
  id: 'lease-ends',
  title: 'each replica in turn has a slow clock, is cut off from a master with a fast one, and is sent appends',
  ownRule: unscored(lab.onePrimary),
  properties: lab.gfsSafety.map(unscored),
  world: {
    plan: {
      nodes: [{ id: 'p', role: 'scripted' }, ...lab.gfsNodes(drifting, [])].map((it) => ({
        ...it,
        clock: { rate: it.id === 'm' ? 1 + drifting.drift : 1 - drifting.drift },
      })),
      network: { delay: lab.healthy(PERIOD) },
      faults: cutOffAt.map((at, i) => ({ kind: 'partition', at, for: 18 * PERIOD, sides: [[`s${i + 1}`], ['m']] })),
      requests: [
        // A master may grant leases only on demand.
        ...times(20, (i) => ({
          at: 3 * (i + 1) * PERIOD,
          node: 'p',
          request: { type: 'send', to: 'm', message: { type: 'locate', id: `locate${i}` } },
        })),
        ...probes(
          cutOffAt.flatMap((at) => times(4, (i) => at + drifting.lease - (i * PERIOD) / 3)),
          drifting.replicas,
        ),
      ],
      until: 65 * PERIOD,
    },
  },
  script: [],
});
