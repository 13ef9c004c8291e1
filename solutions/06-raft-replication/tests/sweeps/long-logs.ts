/** A sweep in which a lone server boots with a command from each of many clients, and one of them retries. */
import { type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { commandFrom, readFrom, smallCluster, wonAt } from './small-cluster.ts';

const WON = wonAt(200, raft.INTERVAL, raft.DELAY);

export const longLogSweep: Test = raft.partC.sweep({
  id: 'long-log-sweep',
  title: 'a lone server boots with a command from each of its clients, and one of them retries',
  // No client in the run asked for the stored commands, so there is no complete history.
  properties: raft.stormRules.loadC,
  dimensions: { clients: [2, raft.LARGE.entries], 'retrying client': ['the first', 'the last'] },
  world({ clients, 'retrying client': retrying }) {
    const log = times(clients, (i) => ({ term: 1, command: raft.commandOf(commandFrom(`c${i + 1}`)) }));
    const keys = [['hardState', { currentTerm: 1, votedFor: null }]] as const;
    const request = commandFrom(retrying === 'the first' ? 'c1' : `c${clients}`);
    return smallCluster({
      nodes: raft.servers([{}]).map((node) => ({ ...node, storage: { keys, logs: [['log', 1, log]] } })),
      requests: [{ at: WON, node: 's1', request }],
      healAt: WON,
      // The rules recognise a retry only if they have seen the request before.
      closing: [request, readFrom('last')],
      retries: false,
    });
  },
});
