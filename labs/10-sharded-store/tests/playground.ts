/** What `lockstep play 10` offers. */
import type { Playground, PlaygroundWorld, RequestButton, RequestPlan } from '#course';
import type { Op } from '../messages.ts';
import { challenges } from './challenges.ts';
import * as lab from './index.ts';

const { DELAY, append, get, move, transaction } = lab;

const owners = { a: 'g1', b: 'g2' };
const clients = ['c1', 'c2'];

/** The world's own requests have the numbers up to this. */
const OWN_REQUESTS = 2;

const button = (label: string, ...ops: Op[]): RequestButton => ({
  label,
  nodes: clients,
  request: (nth) => transaction(OWN_REQUESTS + nth, ops),
});

const oneShard = ['a/x', 'b/x'].flatMap((key) => [
  button(`append ${key}`, append(key)),
  button(`get ${key}`, get(key)),
]);
const twoShards = [button('append to both', append('a/x'), append('b/x')), button('get both', get('b/x'), get('a/x'))];
const moves = ['g1', 'g2', 'g3'].map(
  (to): RequestButton => ({
    label: `move b to ${to}`,
    nodes: ['o1'],
    request: (nth) => move(OWN_REQUESTS + nth, 'b', to),
  }),
);

const firstAppend = { at: 1, node: 'c1', request: transaction(1, [append('b/x')]) };
const firstCommit = { at: 1, node: 'c1', request: transaction(1, [append('a/x'), append('b/x')]) };
const firstRead = { at: 7 * DELAY, node: 'c2', request: transaction(2, [get('b/x')]) };
const firstMove = { at: 1.5 * DELAY, node: 'o1', request: move(1, 'b', 'g3') };

function world(
  part: lab.Part,
  id: string,
  title: string,
  requests: RequestPlan[],
  buttons: RequestButton[],
): PlaygroundWorld {
  const hasMoves = requests.includes(firstMove);
  const callers = hasMoves ? [...clients, 'o1'] : clients;
  const options = lab.storeOptions(owners, hasMoves ? 3 : 2);
  // Part A's world must run before `snapshot` is written.
  const hasFailovers = part === 'D';
  return {
    id,
    title,
    parts: part,
    protocol: lab.testsFor(part, hasFailovers).protocol,
    properties: [lab.strictlySerializable],
    plan: { nodes: lab.storeNodes(options, callers, hasFailovers), network: { delay: DELAY }, requests },
    buttons,
    isSequential: true,
    // A client that has crashed would be free to restart, which the lab rules out. Pause it instead.
    outsideModel: hasFailovers ? callers.map((node) => `crash ${node}` as const) : ['crash'],
    msPerSecond: DELAY,
  };
}

const onRaft: PlaygroundWorld = {
  id: 'on-raft',
  title: 'Two groups on your Raft',
  parts: 'E',
  protocol: lab.parts.E.protocol,
  properties: [lab.strictlySerializable],
  plan: {
    nodes: lab.raftNodes(lab.storeOptions(owners, 2), clients),
    network: { delay: DELAY },
    requests: [firstCommit],
  },
  buttons: twoShards,
  isSequential: true,
  layout: { columns: [lab.membersOf('g1'), clients, lab.membersOf('g2')] },
  outsideModel: ['crash c1', 'crash c2'],
  msPerSecond: 3 * DELAY,
};

export const playground: Playground = {
  worlds: [
    world('A', 'two-shards', 'Two shards', [firstAppend, firstRead], oneShard),
    world('B', 'moves', 'A shard that moves', [firstAppend, firstMove, firstRead], [...oneShard, ...moves]),
    world('C', 'commits', 'Transactions across groups', [firstCommit, firstRead], [...twoShards, ...oneShard]),
    world('D', 'everything', 'Commits, moves and failovers', [firstCommit, firstMove], [...twoShards, ...moves]),
    onRaft,
  ],
  challenges,
  example: {
    world: 'everything',
    actions: [],
    moments: [
      { at: 2.3 * DELAY, caption: 't1 has locked a key in each group.' },
      { at: 2.8 * DELAY, caption: 'The operator moves shard b. For a moment, no group serves it.' },
      { at: 6 * DELAY, caption: 't1 has committed. Shard b has arrived with its lock, and waits for the decision.' },
      { at: 14 * DELAY, caption: 'The decision has found the new owner, which writes and releases the lock.' },
    ],
    alt: 'A transaction locks shards a and b. Shard b moves from g2 to g3 with its lock, and the transaction commits.',
  },
};
