/** Worlds of part B in which faults strike in the middle of a client's operation. */
import {
  askedOnce,
  crashOf,
  type Draw,
  drawTwoDisturbances,
  type Json,
  type PlannedWorld,
  type SingleRequest,
  script,
  times,
  unscored,
  withOldMessages,
} from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { probes } from '../scenarios/leases.ts';

const { ask, crash, discard, expect, hold, output, releaseAll, restart, wait } = script;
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
    nodes: [{ id: 'p', role: 'scripted' }, ...lab.gfsNodes(options)],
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
  properties: [...lab.gfsSafety, lab.clientsAnswered, lab.reReplicated].map(unscored),
  world: disturbedWorld,
});

const once = (id: string, title: string, request: Json): SingleRequest => ({
  id,
  title,
  ask: [ask('c1', request), wait(PERIOD / 2)],
  answer: [expect(output('c1', { id: 'b' }), 100 * PERIOD, `c1 did not answer the ${id} "b" within 100 periods.`)],
});

/** The client has cached the locations, and hears nothing from now on. */
const stall = [...lab.appends('c1', 'a'), ...lab.reads('c1', 'r'), hold({ to: 'c1', from: ['s1', 's2', 's3'] })];
const reconnect = [discard({}), releaseAll];

const replacement = {
  id: 'replacement',
  title: 'a replica dies, and the master restarts',
  stall,
  change: [crash('s1'), crash('m'), wait(PERIOD), restart('m'), ...reconnect],
};
const requests = [once('append', 'an append', lab.append('b')), once('read', 'a read', { type: 'read', id: 'b' })];

// The usual title says that the request is sent only once, but here the student's client sends it, and may retry.
export const waitingOperations = requests.flatMap((request) =>
  askedOnce([request], [replacement]).map(({ id, script }) =>
    lab.chunkScenario(id, `a client is asked for ${request.title}, and has to wait while ${replacement.title}`, script),
  ),
);
