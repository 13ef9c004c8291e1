/** Worlds of part B in which a replica fails, and more faults strike while it is being replaced. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type Json,
  type MessageFilter,
  type PlannedWorld,
  script,
  unscored,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { probes } from '../scenarios/leases.ts';

const { ask, crash, discard, hold, may, output, pause, release, releaseAll, restart, resume, sendsMatching, wait } =
  script;
const { PERIOD, appends, reads } = lab;

/** The messages that replace a replica, in order. */
const STEPS = ['newVersion', 'heartbeat', 'clone', 'copy', 'lease', 'write', 'written'];

const inLaterVersion = (type: string) => (message: Json) => lab.sends(type)(message) && Object(message).version > 1;

function handOverWorld(draw: Draw): PlannedWorld {
  const sequence = draw.sequence('hand-over');
  const { pick, between } = sequence;
  const wanted = pick([2, 3]);
  const options = lab.gfsOptions(wanted + pick([1, 2]), wanted, { drift: pick([0.1, 0.25]) });
  const { chunkservers, replicas, lease } = options;
  const machines = [...chunkservers, 'm'];
  const firstAt = between(7, 8) * PERIOD;
  const healAt = firstAt + 25 * PERIOD;
  const first = pick(['s1', pick(replicas)]);
  const length = pick([6, 12, 25]) * PERIOD;
  const firstFault = pick<Fault>([
    { kind: 'crash', node: first, at: firstAt, restartAfter: length },
    { kind: 'pause', node: first, at: firstAt, for: length },
    { kind: 'partition', at: firstAt, for: length, sides: [[first], ['m']] },
  ]);
  // What an interrupted attempt has sent at this step is lost, or arrives during the next attempt.
  const stuckAt = pick(['newVersion', 'clone', 'copy']);
  const { faults, filters } = drawFaults(
    draw,
    {
      timeUnit: PERIOD,
      loss: { only: { type: stuckAt }, probability: 0.7, shareOfRuns: 0.4 },
      reordering: { only: { type: stuckAt }, probability: 0.6, maxDelay: 14 },
      // A master that restarts must tell by their versions what the attempts have left behind.
      crashes: { count: 2, among: ['m'], duration: 0.2, shareOfRuns: 0.6 },
      secondFaults: {
        shareOfRuns: 1,
        count: pick([2, 3, 4]),
        triggers: [...STEPS, stuckAt, stuckAt].map(inLaterVersion),
        after: firstAt / PERIOD,
        duration: { oneOf: [0.2, 0.2, 5, 12] },
      },
    },
    { nodes: machines, before: healAt },
  );
  const lastWriteLost: MessageFilter = {
    type: 'write',
    to: pick(replicas.slice(1)),
    window: [firstAt - PERIOD, firstAt],
    then: { kind: 'drop' },
  };

  // The chunk may be empty, or have a single record, when it is copied.
  const early = pick([[], [2], [2, 0.5], [2, 0.7, 0.5]]).map((it) => firstAt - it * PERIOD);
  const requests = probes([...early, firstAt + 4 * PERIOD, firstAt + 16 * PERIOD], chunkservers);
  const startAt = pick([0, firstAt, firstAt, healAt]);
  const dead = pick(chunkservers);
  const nodes = [{ id: 'p', role: 'scripted' }, ...lab.gfsNodes(options)];
  return {
    plan: {
      nodes: nodes.map((it) => ({
        ...it,
        clock: lab.clockOf(sequence, options.drift, it.id === 'm' ? 'grantor' : 'holder'),
      })),
      network: { delay: lab.healthy(PERIOD), filters: [lastWriteLost, ...filters] },
      faults: [firstFault, ...faults],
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
  title: 'a replica fails, and further faults are aimed at the steps of its replacement',
  seeds: 50,
  properties: [...lab.gfsSafety.map(unscored), lab.clientsAnswered, lab.reReplicated],
  world: handOverWorld,
});

const FIRST_FAULT = 8 * PERIOD;

/** s1 dies, and the next message of this type is the moment at which its sender or receiver fails. */
function interruptedRepair(type: string, victim: 'sender' | 'receiver', fate: 'restarts' | 'dies') {
  const downFor = (fate === 'dies' ? 1000 : 0.2) * PERIOD;
  const options = lab.gfsOptions(5, 3);
  // Another design may pass this message through a client, which never crashes, or the master, which must return.
  const among = fate === 'dies' ? options.chunkservers : [...options.chunkservers, 'm'];
  const faults: Fault[] = [
    { kind: 'crash', node: 's1', at: FIRST_FAULT },
    { kind: 'triggered', at: FIRST_FAULT, trigger: lab.sends(type), victim, among, fault: 'crash', for: downFor },
  ];
  return lab.chunkScenario(
    `${type === 'newVersion' ? 'version' : type}-${victim}-${fate}`,
    `a replica dies, and if a ${type} message follows, its ${victim} ${fate}`,
    [
      ...appends('c1', 'a'),
      wait(FIRST_FAULT),
      ...appends('c1', 'b'),
      // A master that knows only what it has stored must now tell the current replicas from the leftovers.
      ...lab.reboot('m', 's1', 's2', 's3', 's4', 's5'),
      ...appends('c2', 'c'),
      ...reads('c1', 'r'),
    ],
    { options, faults },
  );
}

export const interruptedRepairs = [
  ...['newVersion', 'clone', 'copy', 'lease', 'write'].flatMap((type) => [
    interruptedRepair(type, 'sender', 'restarts'),
    interruptedRepair(type, 'receiver', 'restarts'),
    interruptedRepair(type, 'receiver', 'dies'),
  ]),
  lab.chunkScenario('version-unheard', 'a replica dies, and the master’s messages are lost until it restarts', [
    ...appends('c1', 'a'),
    hold({ from: 'm' }),
    crash('s1'),
    may(sendsMatching({ type: 'newVersion' }), 20 * PERIOD),
    crash('m'),
    discard({ from: 'm' }),
    releaseAll,
    restart('m'),
    ...appends('c1', 'b'),
    ...reads('c1', 'r'),
  ]),
  lab.chunkScenario(
    'append-during-copy',
    'the master stops hearing from a replica, and a client appends while new versions are held up',
    [
      ...appends('c1', 'a'),
      hold({ from: 's1', to: 'm' }),
      hold({ type: 'newVersion' }),
      may(sendsMatching({ type: 'copy' }), 5 * PERIOD),
      hold({ type: 'appended' }),
      ask('c1', lab.append('b')),
      wait(PERIOD / 2),
      crash('s1'),
      releaseAll,
      may(output('c1', { id: 'b' }), 100 * PERIOD),
      ...appends('c2', 'c'),
      ...reads('c2', 'r'),
    ],
  ),
  lab.chunkScenario(
    'late-clone',
    'a replica dies, any order to clone to s3 is held up while s3 is silent, and later another server dies',
    [
      ...appends('c1', 'a'),
      hold({ type: 'clone', where: (message) => Object(message).to === 's3' }),
      crash('s1'),
      may(sendsMatching({ type: 'clone' }), 20 * PERIOD),
      hold({ from: 's3', to: 'm' }),
      ...appends('c1', 'b'),
      release({ type: 'clone' }),
      wait(PERIOD),
      ...appends('c1', 'c'),
      releaseAll,
      crash('s4'),
      restart('s1'),
      ...appends('c1', 'd'),
      ...reads('c1', 'r'),
    ],
    { options: lab.gfsOptions(4, 2) },
  ),
  ...['s2', 's3'].map((misses) =>
    lab.chunkScenario(
      `write-misses-${misses}`,
      `the writes of one append do not reach ${misses}, s1 dies, and another client appends`,
      [
        ...appends('c1', 'a'),
        hold({ type: 'write', to: misses }),
        ask('c1', lab.append('b')),
        may(sendsMatching({ type: 'written' }), 5 * PERIOD),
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
    'offset-used-again',
    's1 crashes during an append, returns with a stale replica, and gets old confirmations during a later append',
    [
      ...appends('c1', 'a'),
      hold({ type: 'write', to: 's2' }),
      hold({ type: 'written', where: (message) => Object(message).offset === 1 }),
      ask('c1', lab.append('b')),
      may(sendsMatching({ type: 'written' }), 5 * PERIOD),
      pause('c1'),
      crash('s1'),
      discard({ type: 'write' }),
      wait(20 * PERIOD),
      // A copy from s2 takes the record away from s1, so its offset is free again.
      hold({ type: 'copy', from: 's3' }),
      crash('s4'),
      restart('s1'),
      wait(20 * PERIOD),
      // A master that has forgotten the primary may choose s1 again.
      ...lab.reboot('m'),
      wait(20 * PERIOD),
      hold({ type: 'write', to: 's3' }),
      ask('c2', lab.append('c')),
      may(sendsMatching({ type: 'write', to: 's3' }), 5 * PERIOD),
      discard({ type: 'write', to: 's3' }),
      releaseAll,
      may(output('c2', { id: 'c' }), 100 * PERIOD),
      resume('c1'),
      may(output('c1', { id: 'b' }), 100 * PERIOD),
      ...reads('c3', 'r'),
    ],
    { options: lab.gfsOptions(4, 3) },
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
