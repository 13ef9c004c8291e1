/** Lab 06, part B: what commands cost when nothing goes wrong. */
import { script, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';

const { leads, expectApplied, partB, put, servers, strictly } = raft;
const { ask, expect, may, wait } = script;

/** In ms. The whole script fits into a few of these heartbeat intervals. */
const LONG_INTERVAL = 300;

/** The others are still waiting if s1 asks for their votes an interval after its timeout. */
const unhurried = (size: number) =>
  servers(
    Array.from({ length: size }, (_, i) => ({
      heartbeatInterval: LONG_INTERVAL,
      ...raft.timeout(i === 0 ? 600 : 1200),
    })),
  );

const oneAtATime = (id: string, size: number): Test =>
  partB.scenario({
    id,
    title: `a client sends ${size} servers twelve commands, each once the previous one is committed`,
    ownRule: raft.commitLatency,
    properties: [raft.messagesPerCommand, raft.bytesPerCommand],
    world: raft.reliable(unhurried(size)),
    script: [
      leads('s1'),
      wait(10),
      times(12, (i) => [
        ask('s1', put('ann', i + 1, 'a')),
        strictly(expectApplied('s1', put('ann', i + 1, 'a'), LONG_INTERVAL / 2 + 2 * raft.DELAY + 1)),
        wait(10),
      ]),
    ],
  });

/**
 * Catches a timer that every command resets, if it is longer than `gap` ms. The first command arrives just after a
 * heartbeat.
 */
const steadyCommands = (id: string, size: number, gap: number): Test =>
  partB.scenario({
    id,
    title: `a new command arrives every ${gap} ms, and the leader needs its own disk for a majority`,
    ownRule: raft.commitLatency,
    world: raft.reliable(servers(Array(size).fill({ heartbeatInterval: 20 })), {
      delay: 0.4,
      requests: raft.stream(12 / gap, 263, gap, (client) => put(client, 1, 'a')),
    }),
    script: [wait(262), strictly(expectApplied('s1', put('c1', 1, 'a'), 1 + 10 + 0.8 + 0.2))],
  });

export const costTests: readonly Test[] = [
  oneAtATime('one-at-a-time', 3),
  oneAtATime('one-at-a-time-of-two', 2),

  steadyCommands('steady-commands', 2, 0.1),
  steadyCommands('steady-commands-alone', 1, 0.02),

  partB.scenario({
    id: 'all-at-once',
    title: 'twenty clients send a command within two round trips; then the cluster is idle',
    ownRule: raft.bytesPerCommand,
    properties: [raft.messagesPerCommand],
    world: raft.reliable(unhurried(3)),
    script: [
      leads('s1'),
      wait(10),
      times(20, (i) => [ask('s1', put(`c${i + 1}`, 1, 'a')), wait(0.4)]),
      wait(10 * LONG_INTERVAL),
    ],
  }),

  partB.scenario({
    id: 'never-idle',
    title: 'for ten heartbeat intervals, several commands arrive in each round trip',
    ownRule: raft.bytesPerCommand,
    properties: [raft.messagesPerCommand],
    world: raft.reliable(servers(Array(2).fill({ heartbeatInterval: 20 })), {
      delay: 0.43,
      requests: raft.stream(2000, 263, 0.1, (client) => put(client, 1, 'a')),
    }),
    script: [wait(463)],
  }),

  partB.scenario({
    id: 'burst',
    title:
      'twelve commands arrive together, and only one fits in a message; ' +
      'an election timeout lasts 50 heartbeat intervals',
    ownRule: raft.commandsNotDeferred,
    world: raft.reliable(
      servers([1000, 1200].map((ms) => ({ heartbeatInterval: 20, maxEntries: 1, ...raft.timeout(ms) }))),
      { delay: 0.4 },
    ),
    script: [
      leads('s1'),
      wait(22),
      times(12, (i) => ask('s1', put(`c${i + 1}`, 1, 'a'))),
      may(raft.applies('s1', put('c12', 1, 'a')), 20 * 20),
      wait(20),
    ],
  }),

  partB.scenario({
    id: 'many-batches',
    title: 'a follower needs 30 batches to catch up, and has 20 heartbeat intervals',
    ownRule: raft.commitLatency,
    world: raft.reliable(servers([{ term: 1, log: Array(30).fill(1), maxEntries: 1 }, { term: 1 }])),
    script: [
      leads('s1'),
      ask('s1', put('ann', 1, 'a')),
      strictly(
        expect(
          raft.applies('s2', put('ann', 1, 'a')),
          raft.REPAIR,
          raft.catchesUpSlowly({ node: 's2', client: 'ann', seq: 1, within: raft.REPAIR }),
          raft.afterReplication('s2'),
        ),
      ),
    ],
  }),
];
