/** Lab 06, part C: replies arrive in time, under load and over slow links. */
import { script, type Test } from '#course';
import * as raft from '#lab/06-raft-replication';
import { repairUnderLoad } from './repairs.ts';
import { SLOW_DEADLINE, slowNetwork } from './slow-network.ts';

const { leads, partC, put, read, servers } = raft;
const { ask, may, wait } = script;

/**
 * Catches a batch timer that every request resets. A command is allowed half an interval plus a round trip, and a read
 * four intervals.
 */
const beforeStream = (id: string, first: raft.ClientRequest, then: raft.ClientRequest['type']): Test =>
  partC.scenario({
    id,
    title: `an idle leader receives a ${first.type}, and then a ${then} every 0.2 ms`,
    ...(first.type === 'read'
      ? { ownRule: raft.clientsAnswered }
      : { ownRule: raft.commitLatency, properties: [raft.replyAfterApply] }),
    world: raft.reliable(servers(Array(2).fill({ heartbeatInterval: 20 })), {
      delay: 0.4,
      requests: raft.stream(400, 263.1, 0.2, (client) =>
        then === 'read' ? read(client, 1) : put(client, 1, 'a', 'y'),
      ),
    }),
    script: [
      wait(263),
      ask('s1', first),
      first.type === 'read'
        ? raft.strictly(raft.expectReply('s1', first, undefined, 4 * 20))
        : [raft.strictly(raft.expectApplied('s1', first, 11)), may(raft.replies('s1', first), 4 * 20)],
    ],
  });

export const deadlineTests: readonly Test[] = [
  beforeStream('steady-reads', read('ann', 1), 'read'),
  beforeStream('command-before-reads', put('ann', 1, 'a'), 'read'),
  beforeStream('read-before-commands', read('ann', 1), 'command'),

  partC.scenario({
    id: 'repair-under-reads',
    title: 'a follower returns while reads keep arriving',
    ownRule: raft.followerRepaired,
    properties: [raft.readConfirmed],
    ...repairUnderLoad((client) => read(client, 1)),
  }),

  partC.scenario({
    id: 'slow-reads',
    title: 'a read is confirmed only after two more heartbeats have been sent',
    ownRule: raft.clientsAnswered,
    world: slowNetwork,
    script: [
      leads('s1'),
      wait(1000),
      ask('s1', read('ann', 1)),
      raft.expectReply('s1', read('ann', 1), '', SLOW_DEADLINE),
    ],
  }),
];
