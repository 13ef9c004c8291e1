/** The worlds of lab 02's exam. Students get this code, minified, so no id or string may give away an answer. */
import { type ChallengeWorld, type NodeId, type NodePlan, typed } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { prune } = typed<lab.CommitTypes>();

/** `bankOf` calls the coordinator `c`, but an exam renumbers its nodes, so every id needs a digit. */
function nodeOf(id: NodeId, role: string, accounts: lab.Balances): NodePlan {
  const options: lab.CommitOptions = { coordinator: 'c1', participants: ['p1', 'p2'], accounts, delay: lab.delay };
  return { id, role, options };
}

const rent = lab.begin('rent', { p1: [lab.add('ann', -60)], p2: [lab.add('bob', 60)] });
const cash = lab.begin('cash', { p1: [lab.add('ann', -70)] });

/** Each participant that inquires multiplies the states of a search. */
const timeoutsOnlyAt = (nodes: readonly NodeId[]) =>
  prune({
    initial: () => false,
    on: { timer: (isOver: boolean, { node }) => isOver || !nodes.includes(node) },
    when: (isOver: boolean) => isOver,
  });

const oneTransfer = {
  protocol: lab.commitProtocol,
  nodes: [
    nodeOf('c1', 'coordinator', {}),
    nodeOf('p1', 'participant', { ann: 100 }),
    nodeOf('p2', 'participant', { bob: 100 }),
  ],
  network: 'set',
  // A node has one timer for each transaction, whose name ends with that transaction.
  stage: { timer: (name) => `Time out on ${name.split(' ').at(-1)}` },
  requests: [{ at: 0, node: 'c1', request: rent }],
  prunes: [timeoutsOnlyAt(['c1', 'p1'])],
  limits: 'no crashes, and timeouts only at c1 and p1',
  goal: lab.ac1Agreement,
} satisfies Partial<ChallengeWorld>;

const oneCrash = { ...oneTransfer, crashes: { most: 1 }, limits: 'one crash, and timeouts only at c1 and p1' };

const oneVotes = ['request c1', 'deliver c1 p2 prepare'];
const bothVote = [...oneVotes, 'deliver c1 p1 prepare'];

export const worlds: ChallengeWorld[] = [
  { ...oneTransfer, id: 'one-transfer' },
  { ...oneTransfer, id: 'one-prepared', opening: oneVotes, goal: lab.ac2NoReversal },
  { ...oneCrash, id: 'one-crash' },
  { ...oneCrash, id: 'committed', opening: [...bothVote, 'deliver p1 c1 vote', 'deliver p2 c1 vote'] },
  {
    ...oneCrash,
    id: 'two-transactions',
    requests: [...oneTransfer.requests, { at: 1, node: 'c1', request: cash }],
    opening: oneVotes,
    prunes: [timeoutsOnlyAt(['c1'])],
    limits: 'one crash, and timeouts only at c1',
    goal: lab.trueBalances,
  },
];
