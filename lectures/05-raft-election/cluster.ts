/** The Raft cluster on the home page. */
import type { LiveCluster, RunningNode } from '#figure';
import { type Message, Server, type Status, type Stored } from './server.ts';

const servers = ['s1', 's2', 's3', 's4', 's5'];
const MAJORITY = 3;

function describe(running: readonly RunningNode<Status>[], crashed: readonly RunningNode<Status>[]): string {
  if (running.length === 0) return 'All servers are down. Their terms and votes are safe on disk.';
  const term = Math.max(...running.map(({ status }) => status.term));
  const leaders = running.filter(({ status }) => status.role === 'leader');
  const leader = leaders.find(({ status }) => status.term === term);
  if (running.length < MAJORITY) {
    if (leader !== undefined) return `${leader.id} still leads, but without a majority it could commit nothing.`;
    return `A new leader needs ${MAJORITY} votes, and too few servers are up. Restart one.`;
  }
  const deposed = crashed.find(({ status }) => status.role === 'leader' && status.term < term);
  if (leader !== undefined && deposed !== undefined)
    return `You crashed ${deposed.id}, and now ${leader.id} leads. How many crashes can Raft survive?`;
  if (leader !== undefined) return `${leader.id} is the leader of term ${term}. What happens if you crash it?`;

  const candidates = running.filter(({ status }) => status.role === 'candidate' && status.term === term);
  const [candidate] = candidates;
  if (candidates.length > 1) return `${candidates.length} candidates compete in term ${term}. At most one can win.`;
  if (candidate !== undefined)
    return `${candidate.id} has timed out, and is asking for votes. It needs ${MAJORITY} to lead.`;
  const [oldLeader] = leaders;
  if (oldLeader !== undefined) return `${oldLeader.id} has not heard of term ${term} yet. When it does, it steps down.`;
  return 'There is no leader. The first server to time out will start an election.';
}

const authorities = { leader: 'holds', candidate: 'bids', follower: undefined } as const;
const phrases = { requestVote: 'Vote for me?', voteReply: 'Vote granted', appendEntries: 'Heartbeat' };

const stage: LiveCluster['stage'] = {
  role: ({ status }) => {
    const { role }: Status = status;
    return { word: role, authority: authorities[role] };
  },
  fields: ({ stored }) => {
    const { term = 0, votedFor } = (stored('stored') ?? {}) as Partial<Stored>; // only the server writes it
    return [
      { label: 'term', disk: { kind: 'term', number: term } },
      { label: 'voted for', disk: votedFor ?? 'nobody' },
    ];
  },
  message: ({ type, term }: Message) => ({ words: phrases[type], seal: term }),
};

export const cluster: LiveCluster<Status> = {
  title: 'Raft’s leader election, live',
  roles: { server: Server },
  nodes: servers.map((id) => ({ id, role: 'server' })),
  delay: [36, 40],
  msPerSecond: 50,
  startMs: 500,
  seed: 15, // s1 wins the first election, so the leader stands in the middle
  stage,
  describe,
};
