/**
 * How many round trips a leader needs to find where a follower's log agrees with its own (§5.3), for logs of any shape.
 */
import { type Draw, filters, sentIn, statisticalTest, type Test, typed, type Workload } from '#course';
import * as raft from '#lab/06-raft-replication';

const { fold, whereMessage } = typed<raft.ReplicationTypes>();

/**
 * The leader's log and the follower's. They share the first terms, and part of the next. Later terms occur in one log
 * only.
 */
function logsOf(draw: Draw): number[][] {
  const logs: number[][] = [[], []];
  const last = draw.integer(1, 8, 'terms');
  const split = draw.integer(0, last, 'split');
  for (let term = 1; term <= last; term++) {
    for (const [side, log] of logs.entries()) {
      if (term > split && side !== draw.integer(0, 1, 'side', term)) continue;
      log.push(...Array(draw.integer(1, Math.floor(100 / last), 'entries', term, term < split ? 0 : side)).fill(term));
    }
  }
  return logs;
}

/** In ms. */
const UNTIL = 2000;

/**
 * p1 votes once it is asked, which may be a heartbeat interval after s1's timeout. The new leader then gets a command.
 */
const election: Workload<{ hasVoted: boolean }> = {
  init: () => ({ state: { hasVoted: false } }),
  onOutput(state, node) {
    if (node !== 'p1' || state.hasVoted) return { state };
    const requests = [
      { after: 0, node: 'p1', request: { to: 's1', message: raft.voteReply(9) } },
      { after: raft.ARRIVED, node: 's1', request: raft.put('ann', 1, 'a') },
    ];
    return { state: { hasVoted: true }, requests };
  },
};

interface Tries {
  readonly k: number;
  /** Values of prevLogIndex. */
  readonly refused: Set<number>;
  hasMatched: boolean;
}

export const randomLogs: Test = statisticalTest({
  id: 'random-logs',
  title: 'a new leader meets a follower; their logs have up to 100 entries from up to 8 terms',
  part: 'B',
  protocol: raft.protocol,
  runs: 600,
  world(draw) {
    const [leader = [], follower = []] = logsOf(draw);
    const servers = raft.servers(
      [leader, follower].map((log, i) => ({ term: 8, log, maxEntries: 1, ...raft.timeout(1000 + 200 * i) })),
      1,
    );
    // With this option, p1 outputs what it receives.
    const cluster = servers.map(({ id }) => id);
    const nodes = servers.map((node) =>
      node.id === 'p1' ? { ...node, options: { ...Object(node.options), cluster } } : node,
    );
    // The search ends at the first success; copying the entries would only take time.
    const where = whereMessage(({ success }) => success === true);
    const afterTheEnd = 2 * UNTIL;
    const held = [
      filters.holdUntil({ type: 'appendReply', where }, afterTheEnd),
      // Only the request that p1 answers reaches it.
      filters.delay({ from: 's1', to: 'p1', type: 'requestVote', where: raft.isOfTerm(9) }, raft.DELAY),
      filters.holdUntil({ to: 'p1' }, afterTheEnd),
    ];
    const network = { delay: raft.DELAY, fifo: true, filters: held };
    return { plan: { nodes, network, until: UNTIL }, workload: election };
  },
  fold: fold({
    initial: (context): Tries => ({
      k: raft.conflictingTerms(context, 's1', 's2'),
      refused: new Set(),
      hasMatched: false,
    }),
    on: {
      handled(tries, handler) {
        const reply = sentIn(handler, 'appendReply');
        if (reply?.success) tries.hasMatched = true;
        else if (reply && handler.message?.type === 'appendEntries') tries.refused.add(handler.message.prevLogIndex);
        return tries;
      },
    },
  }),
  metrics: [
    { of: ({ k }: Tries) => k, unit: 'conflicting terms (k)' },
    { of: ({ refused }: Tries) => refused.size, unit: 'refused tries' },
    {
      of: ({ k, refused, hasMatched }: Tries) =>
        hasMatched ? Math.max(0, refused.size - k - raft.DOUBLINGS) : undefined,
      unit: `attempts beyond k + ${raft.DOUBLINGS}`,
      held: { rule: raft.fewRoundTrips, reference: { mean: 0, tolerance: 0, runs: 600, atMost: true } },
    },
  ],
});
