/** A storm of part B in which a replica fails, and more faults strike while it is being replaced. */
import { type Draw, drawFaults, type Fault, type Json, type MessageFilter, type PlannedWorld, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { probes } from './probes.ts';

const { PERIOD } = lab;

/** The messages that replace a replica, in order. */
const REPAIR_MESSAGES = ['newVersion', 'heartbeat', 'clone', 'copy', 'lease', 'write', 'written'];

const inLaterVersion = (type: string) => (message: Json) => lab.isOfType(type)(message) && Object(message).version > 1;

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
  // What an interrupted attempt has sent of this type is lost, or arrives during the next attempt.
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
        triggers: [...REPAIR_MESSAGES, stuckAt, stuckAt].map(inLaterVersion),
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
  const nodes = [{ id: 'p', role: 'scriptedClient' }, ...lab.gfsNodes(options)];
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
  features: ['least timeout', 'least lease', 'most drift', 'least replicas', 'most replicas', 'long silence'],
  properties: [...lab.gfsSafety.map(unscored), lab.clientsAnswered, lab.reReplicated],
  world: handOverWorld,
});
