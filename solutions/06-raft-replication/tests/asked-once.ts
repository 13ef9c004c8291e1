/** A client's only request waits at a leader that has lost its majority, until a follower returns. */
import { askedOnce, type SingleRequest, script, type Test } from '#course';
import * as raft from '#lab/06-raft-replication';

const requests = [raft.read('bob', 1), raft.put('bob', 1, 'b')].map(
  (request): SingleRequest => ({
    id: request.type,
    title: `a ${request.type}`,
    ask: raft.tries('s1', request),
    answer: [raft.mustReply('s1', request, undefined, raft.EVENTUALLY)],
  }),
);

/** The long timeout keeps even a leader that checks its quorum in office. */
const servers = (setup: raft.Setup = {}) => raft.servers([{ ...raft.timeout(1000), ...setup }, setup, setup]);

/** s3 misses three commands, and then s2 crashes too. */
const stall = [
  ...raft.settles('s1'),
  script.crash('s3'),
  ...raft.times(3, (seq) => raft.commits('s1', raft.put('ann', seq, `a${seq}`))),
  script.crash('s2'),
];

const withEntries = askedOnce(requests, [
  { id: 'restart', title: 'a follower with the whole log restarts', stall, change: [script.restart('s2')] },
  { id: 'repair', title: 'a follower returns and catches up', stall, change: [script.restart('s3')] },
]);

const withSnapshot = askedOnce(requests, [
  { id: 'snapshot', title: 'a follower returns and needs a snapshot', stall, change: [script.restart('s3')] },
]);

export const askedOnceTests: readonly Test[] = [
  ...withEntries.map((test) => raft.partC.scenario({ ...test, about: raft.clientsAnswered, nodes: servers() })),
  ...withSnapshot.map((test) =>
    raft.partD.scenario({ ...test, about: raft.earlierRules.liveness, nodes: servers({ compactAfter: 1 }) }),
  ),
];
