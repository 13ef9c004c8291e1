/**
 * Lab 06, part A: a follower that answers as etcd does. The paper's leader takes a success to cover its whole request,
 * and is safe with the paper's followers. So no other test makes this move, and this one checks only a convention.
 */
import { script, type Test, testsOf } from '#course';
import * as raft from '#lab/06-raft-replication';

const { ask, crash, may, wait } = script;

/** p1 has committed two of its three entries. */
function follower(): raft.PlayedServer {
  const { append, snapshot } = raft.messagesOf(1, [1, 1, 1]);
  const server = new raft.PlayedServer('p1', snapshot(0), 1);
  server.answer('p2', append(0, 3, 2));
  return server;
}

function answerOf(server: raft.PlayedServer, request: raft.RaftMessage): raft.RaftMessage | undefined {
  const { term, commitIndex } = server;
  if (request.type === 'appendEntries' && request.term === term && request.prevLogIndex < commitIndex)
    return { type: 'appendReply', term, success: true, round: request.round, matchIndex: commitIndex };
  const reply = server.answer('s1', request);
  if (reply?.type !== 'appendReply') return reply;
  // Without conflictTerm, a leader that follows the hint goes back past the committed entries.
  const { conflictTerm: _, ...plain } = reply;
  return plain;
}

const nodes = raft.servers([{ term: 2, log: [1, 1, 2] }], 2);
const command = raft.put('ann', 1, 'a');

export const shortAnswer: Test = testsOf('A', raft.protocol).scenario({
  id: 'short-answer',
  title: 'a follower ignores a request that starts among its committed entries, and reports its commitIndex',
  ownRule: raft.ruleOf(raft.replyIndexUsed),
  properties: [raft.replyIndexUsed],
  world: raft.withPlayedFollower(raft.calm(nodes, 2 * raft.REPAIR), { initial: follower, answer: answerOf }),
  script: [raft.leads('s1'), ask('s1', command), may(raft.applies('s1', command), raft.REPAIR), wait(1), crash('s1')],
});
