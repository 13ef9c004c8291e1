/** Lab 06, part B: what commands cost when nothing goes wrong. */
import { type Draw, type PlannedWorld, steps, type Test } from '#course';
import * as raft from '#lab/06-raft-replication';

const { leads, mustApply, partB, put, servers, times } = raft;
const { ask, wait } = steps;

/** The whole script fits into few heartbeat intervals. */
const unhurried = (size: number) =>
  servers(Array.from({ length: size }, (_, i) => ({ heartbeatInterval: 400, ...raft.timeout(i === 0 ? 800 : 1200) })));

const oneAtATime = (id: string, size: number): Test =>
  partB.scenario({
    id,
    title: `a client sends ${size} servers twelve commands, each when the one before is committed`,
    about: raft.commitLatency,
    also: [raft.messagesPerCommand, raft.bytesPerCommand],
    nodes: unhurried(size),
    script: [
      leads('s1'),
      wait(10),
      ...times(12, (seq) => [
        ask('s1', put('ann', seq, 'a')),
        mustApply('s1', put('ann', seq, 'a'), 200 + 2 * raft.DELAY + 1),
        wait(10),
      ]),
    ],
  });

/** Finds a timer that each command sets anew, if it is longer than `gap` ms. A round trip takes a 25th of the interval. */
const steadyCommands = (id: string, size: number, gap: number): Test =>
  partB.scenario({
    id,
    title: `a new command comes every ${gap} ms, and the leader needs its own disk for a majority`,
    about: raft.commitLatency,
    nodes: servers(Array(size).fill({ heartbeatInterval: 20 })),
    delay: 0.4,
    requests: raft.stream(12 / gap, 270, gap, (client) => put(client, 1, 'a')),
    script: [wait(269), mustApply('s1', put('c1', 1, 'a'), 1 + 10 + 0.8 + 0.2)],
  });

/** Commands of all sizes come in bursts, in streams and alone. */
function commandsOnly(draw: Draw): PlannedWorld {
  const size = draw.pick([1, 2, 2, 3, 3, 5], 'servers');
  const nodes = servers(Array(size).fill({ maxEntries: draw.pick([1, 2, 5, raft.promises.maxEntries.to], 'batch') }));
  const gaps = draw.pick([[0], [0, 0, 0, 30], [1, 5], [0, 5, 60]], 'pace');
  let at = 300 + draw.between(0, raft.INTERVAL, 'start');
  const requests = Array.from({ length: draw.integer(2, 14, 'commands') }, (_, i) => {
    at += 0.001 + draw.between(0, draw.pick(gaps, 'pace', i), 'gap', i);
    return { at, node: 's1', request: put(`c${i + 1}`, 1, 'a'.repeat(draw.pick([0, 1, 1, 200], 'size', i))) };
  });
  return raft.calm(nodes, at + 2 * raft.INTERVAL, { requests, network: { delay: raft.DELAY, fifo: true } });
}

export const costTests: readonly Test[] = [
  oneAtATime('one-at-a-time', 3),
  oneAtATime('one-at-a-time-of-two', 2),

  steadyCommands('steady-commands', 2, 0.1),
  steadyCommands('steady-commands-alone', 1, 0.02),

  partB.scenario({
    id: 'all-at-once',
    title: 'twenty clients send a command within two round trips; then the cluster is idle',
    about: raft.bytesPerCommand,
    also: [raft.messagesPerCommand],
    nodes: unhurried(3),
    script: [leads('s1'), wait(10), ...times(20, (nth) => [ask('s1', put(`c${nth}`, 1, 'a')), wait(0.4)]), wait(4000)],
  }),

  partB.storm({
    id: 'cost-storm',
    title: 'commands of all sizes come in bursts, in streams and alone; nothing goes wrong',
    properties: raft.stormRules.costs,
    seeds: 100,
    world: commandsOnly,
  }),
];
