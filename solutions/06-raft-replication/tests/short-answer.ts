/**
 * Lab 06, part A: a follower that answers as etcd does. The paper's leader takes a success to cover its whole request,
 * and is safe with the paper's followers. So no other test makes this move, and this one checks only a convention.
 */
import { script, type Test, testsOf, typed } from '#course';
import * as raft from '#lab/06-raft-replication';

/** A played server outputs the messages that it receives. */
const { workload } = typed<Omit<raft.ReplicationTypes, 'output'> & { readonly output: raft.RaftMessage }>();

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

/** With `cluster`, p1 passes on what it receives. */
const nodes = raft
  .servers([{ term: 2, log: [1, 1, 2] }], 2)
  .map((node) =>
    node.id === 'p1'
      ? { ...node, options: { ...(node.options as raft.ReplicationOptions), cluster: ['s1', 'p1', 'p2'] } }
      : node,
  );
const command = raft.put('ann', 1, 'a');

export const shortAnswer: Test = testsOf('A', raft.protocol).scenario({
  id: 'short-answer',
  title: 'a follower ignores a request that starts among its committed entries, and reports its commitIndex',
  ownRule: raft.ruleOf(raft.replyIndexUsed),
  properties: [raft.replyIndexUsed],
  world: {
    ...raft.calm(nodes, 2 * raft.REPAIR),
    workload: workload<raft.PlayedServer>({
      init: () => ({ state: follower() }),
      onOutput(state, node, request) {
        const message = node === 'p1' ? answerOf(state, request) : undefined;
        return { state, requests: message === undefined ? [] : [{ node, after: 0, request: { to: 's1', message } }] };
      },
    }),
  },
  script: [
    raft.leads('s1'),
    script.ask('s1', command),
    script.may(raft.applies('s1', command), raft.REPAIR),
    script.wait(1),
    script.crash('s1'),
  ],
});
