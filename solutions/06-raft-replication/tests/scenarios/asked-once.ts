/** A client's only request waits at a leader that has lost its majority, until a follower returns. */
import { askedOnce, type SingleRequest, script, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';

const { crash, restart } = script;

const requests = [raft.read('bob', 1), raft.put('bob', 1, 'b')].map(
  (request): SingleRequest => ({
    id: request.type,
    title: `a ${request.type}`,
    ask: raft.tries('s1', request),
    answer: [raft.expectReply('s1', request, undefined, raft.EVENTUALLY)],
  }),
);

/** The long timeout keeps even a leader that checks its quorum in office. */
const servers = (setup: raft.Setup = {}) => raft.servers([{ ...raft.timeout(1000), ...setup }, setup, setup]);

/** s3 misses three commands, and then s2 crashes too. */
const stall = [
  raft.settles('s1'),
  crash('s3'),
  times(3, (i) => raft.commits('s1', raft.put('ann', i + 1, `a${i + 1}`))),
  crash('s2'),
];

const withEntries = askedOnce(requests, [
  { id: 'restart', title: 'a follower with the whole log restarts', stall, change: [restart('s2')] },
  { id: 'repair', title: 'a follower returns and catches up', stall, change: [restart('s3')] },
]);

const withSnapshot = askedOnce(requests, [
  { id: 'snapshot', title: 'a follower returns and needs a snapshot', stall, change: [restart('s3')] },
]);

export const askedOnceTests: readonly Test[] = [
  ...withEntries.map((test) =>
    raft.partC.scenario({ ...test, ownRule: raft.clientsAnswered, world: raft.reliable(servers()) }),
  ),
  ...withSnapshot.map((test) =>
    raft.partD.scenario({
      ...test,
      ownRule: raft.earlierRules.liveness,
      world: raft.reliable(servers({ compactAfter: 1 })),
    }),
  ),
];
