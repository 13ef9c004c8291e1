/** Nodes, prunes and openings for the challenges of the Raft labs. */
import { type NodeId, type NodePlan, typed } from '#course';
import type { RaftTypes } from './index.ts';

const { prune } = typed<RaftTypes>();

/** For the program in `flawed/small-raft.ts`, in which only these servers have an election timer. */
export const withCandidates = (candidates: readonly NodeId[], nodes: readonly NodePlan[]): NodePlan[] =>
  nodes.map((node) => ({ ...node, options: { ...Object(node.options), candidates } }));

export const termsUpTo = (last: number) =>
  prune({
    initial: () => false,
    on: { send: (isOver: boolean, { message }) => isOver || message.term > last },
    when: (isOver: boolean) => isOver,
  });

export const electionsUpTo = (most: number) =>
  prune({
    initial: () => 0,
    on: {
      status: (count: number, { before, after }) =>
        count + Number(after?.role === 'candidate' && after.term !== before?.term),
    },
    when: (count: number) => count > most,
  });

/** Ends a challenge's path when a server stands for a term after its `last`, or has no `last` and stands at all. */
export const elections = (last: { readonly [candidate: NodeId]: number }) =>
  prune({
    initial: () => false,
    on: {
      status: (isOver: boolean, { node, after }) =>
        isOver || (after?.role === 'candidate' && after.term > (last[node] ?? 0)),
    },
    when: (isOver: boolean) => isOver,
  });

/** No appendEntries from a later term arrives at `server` (default: anywhere). These cause most of the states. */
export const entriesUpTo = (term: number, server?: NodeId) =>
  prune({
    initial: () => false,
    on: {
      deliver: (isOver: boolean, { node, message }) =>
        isOver ||
        (message.type === 'appendEntries' && message.term > term && (server === undefined || node === server)),
    },
    when: (isOver: boolean) => isOver,
  });

const roundTrips = (from: NodeId, peers: string, request: string, reply: string): string[] =>
  peers.split(' ').flatMap((peer) => [`deliver ${from} ${peer} ${request}`, `deliver ${peer} ${from} ${reply}`]);

/** `candidate` times out, and gets a reply from each of `voters`, such as 's2 s3'. */
export const campaign = (candidate: NodeId, voters: string): string[] => [
  `fire ${candidate} election`,
  ...roundTrips(candidate, voters, 'requestVote', 'voteReply'),
];

/** s1 asks `voters` for their votes and wins, and `followers` acknowledge its no-op. */
export const firstLeader = (voters: string, followers = voters): string[] => [
  ...campaign('s1', voters),
  ...roundTrips('s1', followers, 'appendEntries', 'appendReply'),
];
