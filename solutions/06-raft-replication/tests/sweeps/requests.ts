/** Sweeps over the short sequences of requests that clients can make on one key. */
import { crashOf, sequencesOf, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { type Asked, firstCommand, START, smallCluster } from './small-cluster.ts';

interface Operation {
  readonly name: string;
  /** `earlier`: the requests so far. */
  readonly after: (earlier: readonly raft.ClientRequest[]) => raft.ClientRequest;
}

const OPENING = raft.put('ann', 1, 'a');

const operations: readonly Operation[] = [
  { name: 'put an empty value', after: ({ length }) => raft.put('ann', length + 1, '') },
  { name: 'append', after: ({ length }) => raft.append('ann', length + 1, 'b') },
  { name: 'cas from the first value', after: ({ length }) => raft.cas('ann', length + 1, 'a', 'c') },
  { name: 'cas from an empty value', after: ({ length }) => raft.cas('ann', length + 1, '', 'a') },
  { name: 'read', after: ({ length }) => raft.read('ann', length + 1) },
  { name: 'another client appends', after: ({ length }) => raft.append('bob', length, 'b') },
  { name: 'repeat the last request', after: (earlier) => earlier.at(-1) ?? OPENING },
  { name: 'repeat the first request', after: () => OPENING },
];

function requestsOf(sequence: readonly Operation[], gap: number): Asked[] {
  const requests = [OPENING];
  for (const operation of sequence) requests.push(operation.after(requests));
  return requests.map((request, i) => ({ at: START + i * gap, node: 's1', request }));
}

const paces = [
  { name: 'at once', gap: 0.1 },
  { name: 'one at a time', gap: 3 * raft.DELAY },
];

export const requestSweeps: readonly Test[] = [
  raft.partC.sweep({
    id: 'request-sweep',
    title: 'after a put, a leader receives one or two more requests for the same key',
    properties: raft.stormRules.leaderC,
    dimensions: { requests: sequencesOf(operations, 1, 2), pace: paces },
    world: ({ requests, pace }) =>
      smallCluster({
        nodes: raft.servers([{}, {}]),
        requests: [firstCommand(), ...requestsOf(requests, pace.gap)],
        healAt: START + 3 * pace.gap,
        retries: false,
      }),
  }),

  raft.partD.sweep({
    id: 'session-sweep',
    title: 'a lone server compacts its log and restarts, and then every request arrives again',
    properties: raft.stormRules.D,
    dimensions: { requests: sequencesOf(operations, 1, 2) },
    world({ requests }) {
      const asked = requestsOf(requests, 1);
      const again = asked.map((it) => ({ ...it, at: it.at + START }));
      return smallCluster({
        nodes: raft.servers(times(1, () => ({ compactAfter: 1 }))),
        requests: [...asked, ...again],
        parts: [crashOf(['s1'], 1)(START + raft.MOMENT)],
        healAt: 2 * START + 3,
        retries: true,
      });
    },
  }),
];
