/** Lab 05: identical servers in a world without randomness, so that only their timeouts can break a tie. */
import { filters, symmetric, type Test, typed } from '#course';
import * as raft from '#lab/05-raft-election';

const { endsWhen } = typed<raft.RaftTypes>();

/** The longest timeout, in ms. */
const TIMEOUT = 300;

/** Votes are lost at first, so even a program that is lucky at once has to try again. */
function tied(size: number, setup: raft.Setup = {}) {
  const healAt = 2 * TIMEOUT;
  const nodes = raft.cluster(...Array(size).fill({ electionTimeoutMax: TIMEOUT, ...setup }));
  const { plan } = raft.calm(nodes, healAt + raft.TIMEOUTS_MAX * TIMEOUT, {
    network: { delay: raft.DELAY, filters: [filters.drop({ type: 'voteReply' })] },
    healAt,
    endsWhen: endsWhen({ holds: raft.isSettled, for: 0 }),
  });
  return {
    ownRule: raft.leaderInTheEnd,
    properties: [raft.leaderInTheEnd],
    world: { plan: symmetric(plan, { delay: raft.DELAY }) },
    script: [],
  };
}

export const tieTests: readonly Test[] = [
  raft.partB.scenario({
    id: 'identical-servers',
    title: 'two identical servers boot at the same instant, and their first elections fail',
    ...tied(2),
  }),

  raft.partD.scenario({
    id: 'identical-pre-candidates',
    title: 'four identical servers with pre-vote boot at the same instant, and their first elections fail',
    ...tied(4, { preVote: true, checkQuorum: true }),
  }),
];
