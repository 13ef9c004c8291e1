/** Storms in which each command meets two crashes, and old messages and requests arrive again afterwards. */
import {
  crashOf,
  type Draw,
  drawTwoDisturbances,
  type PlannedWorld,
  type Test,
  times,
  unscored,
  withOldMessages,
} from '#course';
import * as raft from '#lab/06-raft-replication';

const ids = ['s1', 's2', 's3'];
const COMMANDS = 3;
/** In ms: the longest election timeout, and the time for one command. The latter is enough for two elections. */
const TIMEOUT = 300;
const TURN = 3 * TIMEOUT;

/** The client asks every server, so that it reaches the leader at a known moment. The others refuse. */
const toAll = (at: number, request: raft.ClientRequest) => ids.map((node) => ({ at, node, request }));

function disturbedCommands(draw: Draw, compactAfter: number | null): PlannedWorld {
  const nodes = raft.servers(ids.map(() => ({ electionTimeoutMin: 200, electionTimeoutMax: TIMEOUT, compactAfter })));
  const crashes = [crashOf(ids, 1), ...ids.flatMap((id) => [crashOf([id], 1), crashOf([id], TIMEOUT)])];
  const over = (COMMANDS + 0.5) * TURN;
  const healAt = over + TURN;
  const turns = times(COMMANDS, (i) => {
    const start = (i + 0.5) * TURN;
    const command = raft.append('ann', i + 1, `a${i + 1}`);
    const operation = { start, delay: raft.DELAY, hops: 3, stall: TIMEOUT, retry: raft.INTERVAL, first: crashes };
    const requests = [
      ...toAll(start, command),
      ...(draw.oneIn(2, 'retries', i) ? toAll(start + 2 * TIMEOUT, command) : []),
      ...toAll(start + 2.5 * TIMEOUT, raft.read('bob', i + 1)),
      ...(draw.oneIn(3, 'no copy', i) ? [] : toAll(draw.between(over, healAt - TIMEOUT, 'copy', i), command)),
    ];
    return { ...drawTwoDisturbances(draw, operation, i), requests };
  });
  const plan = {
    nodes,
    network: { delay: raft.DELAY, filters: turns.flatMap((it) => it.filters) },
    faults: turns.flatMap((it) => it.faults),
    requests: [...turns.flatMap((it) => it.requests), ...toAll(healAt - raft.INTERVAL, raft.read('cy', 1))],
    healAt,
    until: healAt + 30 * TIMEOUT,
  };
  // Only the latecomer runs, which shows that the cluster still works.
  const world = raft.withClients(draw, plan, TIMEOUT, { clients: 0, operations: 1, replies: true });
  return withOldMessages(draw, world, { sent: [0, over - TURN], arrive: [over - TURN, healAt] });
}

const title = 'servers crash twice during each command; later, old messages and refused requests arrive again';

// These runs are too short to reach every goal with every design.
export const disturbedTests: readonly Test[] = [
  raft.partC.storm({
    id: 'disturbed-commands',
    title,
    properties: raft.stormRules.impatientC.map(unscored),
    seeds: 12,
    features: ['reads'],
    world: (draw) => disturbedCommands(draw, null),
  }),
  raft.partD.storm({
    id: 'disturbed-snapshots',
    title: `with snapshots, ${title}`,
    properties: raft.stormRules.impatientD.map(unscored),
    seeds: 8,
    features: ['reads', 'snapshots'],
    world: (draw) => disturbedCommands(draw, 1),
  }),
];
