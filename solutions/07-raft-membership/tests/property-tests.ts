/** `isQuorum`, called with arbitrary configurations and servers. */
import type { Test } from '#course';
import * as raft from '#lab/07-raft-membership';

export const propertyTests: readonly Test[] = [
  raft.quorumTest(
    {
      id: 'quorums-suffice',
      title: 'isQuorum is called with arbitrary servers, some of which are a bare majority',
      part: 'A',
      ownRule: raft.ofSufficing,
    },
    false,
  ),

  raft.quorumTest(
    {
      id: 'joint-quorum-law',
      title: 'isQuorum is called with joint configurations and arbitrary servers',
      part: 'D',
      ownRule: raft.jointIsBoth,
    },
    true,
  ),

  raft.quorumTest(
    {
      id: 'joint-quorums-suffice',
      title: 'isQuorum is called with arbitrary servers, some of which are a majority of both lists',
      part: 'D',
      ownRule: raft.ofSufficing,
    },
    true,
  ),
];
