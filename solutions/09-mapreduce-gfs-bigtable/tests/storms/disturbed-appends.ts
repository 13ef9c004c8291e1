/** A storm of part B in which faults strike in the middle of a client's operation. */
import { crashOf, type Draw, drawTwoDisturbances, type PlannedWorld, times, unscored, withOldMessages } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { probes } from './probes.ts';

const { PERIOD } = lab;

const DELAY = PERIOD / 20;
/** Long enough to replace a primary, in ms. */
const TURN = 12 * PERIOD;

/** The scripted client sends an append to every chunkserver. A server that refuses it may get a copy as the primary. */
function disturbedWorld(draw: Draw): PlannedWorld {
  const replicas = draw.pick([2, 3], 'replicas');
  const options = lab.gfsOptions(replicas + 1, replicas);
  const { chunkservers, lease } = options;
  const crashes = [...chunkservers, 'm'].flatMap((id) => [crashOf([id], DELAY / 2), crashOf([id], lease)]);
  const starts = times(2, (i) => 8 * PERIOD + i * TURN);
  const turns = starts.map((start) =>
    drawTwoDisturbances(draw, { start, delay: DELAY, hops: 4, stall: lease, retry: PERIOD, first: crashes }, start),
  );
  const healAt = 3.5 * TURN;
  const plan = {
    nodes: [{ id: 'p', role: 'scriptedClient' }, ...lab.gfsNodes(options)],
    network: { delay: DELAY, filters: turns.flatMap((it) => it.filters) },
    faults: turns.flatMap((it) => it.faults),
    requests: probes(starts, chunkservers),
    healAt,
    until: healAt + 4 * lease + 60 * PERIOD,
    endsWhen: lab.endsWhenRepaired(options),
  };
  const workload = lab.gfsClients(draw, ['c1'], { pause: 5 * PERIOD, healAt, lastRound: true });
  return withOldMessages(draw, { plan, workload });
}

export const disturbedAppends = lab.partB.storm({
  id: 'disturbed-appends',
  title: 'two crashes are aimed at one append; later, old messages and misrouted appends arrive again',
  seeds: 24,
  features: ['least timeout', 'least lease', 'least replicas', 'most replicas', 'long silence'],
  properties: [...lab.gfsSafety, lab.clientsAnswered, lab.reReplicated].map(unscored),
  world: disturbedWorld,
});
