/**
 * A world for storms in which s1 leads repeatedly. Each reign ends in the middle of its work, and some of its last
 * messages arrive during the next. Independent faults rarely produce this pattern, which exposes any state that a
 * leader has carried over from an earlier term.
 */
import {
  type Draw,
  type Fault,
  filters,
  type MessageFilter,
  type MessageMatch,
  type NodeId,
  type PlannedWorld,
  pickSize,
} from '#course';
import * as raft from '#lab/06-raft-replication';

/** The election timeout of s1, in ms. */
const EAGER = 200;
/** The range of the others' election timeouts, in ms. */
const MIN = 400;
const MAX = 500;
const REQUESTS = ['appendEntries', 'installSnapshot'];

/** With `compactAfter`, servers take snapshots. */
export function reigns(draw: Draw, compactAfter: number | null): PlannedWorld {
  const setup = { maxEntries: draw.pick([1, 2, raft.promises.maxEntries.to], 'batch'), compactAfter };
  const patient = { electionTimeoutMin: MIN, electionTimeoutMax: MAX, ...setup };
  const nodes = raft.servers([setup, ...Array(pickSize(draw, [2, 2, 4], 'followers')).fill(patient)]);
  const others = nodes.slice(1).map(({ id }) => id);
  const mishaps: MessageFilter[] = [];
  const faults: Fault[] = [];
  const dropBetween = (match: MessageMatch, from: number, to: number) =>
    mishaps.push(filters.drop({ ...match, window: [from, to] }));
  const half = (...key: (string | number)[]): NodeId[] => {
    const first = draw.integer(0, others.length / 2, ...key);
    return others.slice(first, first + others.length / 2);
  };

  let won = EAGER;
  for (let nth = draw.integer(1, 2, 'reigns'); nth > 0; nth--) {
    const between = (from: number, to: number, key: string) => draw.between(from, to, key, nth);
    const happens = (chance: number, key: string) => draw.chance(key, nth) < chance;
    const cut = won + between(200, 600, 'cut');
    // While s1 is cut off, a rival wins and replaces its entries, or all candidates fail, or s1 just restarts.
    const end = draw.pick(['rival', 'rival', 'rival', 'no winner', 'restart'] as const, 'end', nth);
    const back = cut + (end === 'restart' ? between(20, 100, 'away') : MAX + between(50, 200, 'away'));
    const fall = back + (end === 'rival' ? between(20, 250, 'follows') : end === 'no winner' ? 100 : 0);
    const next = fall + EAGER;

    if (happens(0.5, 'lagging'))
      dropBetween({ from: 's1', to: half('lagging', nth) }, won, cut - between(0, 150, 'lags'));
    // The last entries of s1 reach at most one follower, which has no say in the next election if there are five
    // servers.
    const last = draw.pick(others, 'last', nth);
    const early = cut - between(0, 150, 'early');
    if (others.length > 2) dropBetween({ to: last, type: ['requestVote', 'voteReply'] }, cut, back);
    // Replies may be slow, so that s1 is still committing when it has later entries that no other server receives.
    if (happens(0.4, 'slow replies'))
      mishaps.push(filters.holdUntil({ to: 's1', window: [early - 60, cut] }, cut + 150));
    const until = next + between(-50, 150, 'late');
    for (const peer of others) {
      for (const link of [
        { from: 's1', to: peer },
        { from: peer, to: 's1' },
      ]) {
        const from = peer === last && draw.chance('lasts', link.from, nth) < 0.7 ? cut : early;
        if (draw.chance('late', link.from, link.to, nth) < 0.5)
          mishaps.push(filters.holdUntil({ ...link, window: [from, cut + 100] }, until));
        dropBetween(link, from, back);
      }
    }
    if (end === 'restart' || happens(0.15, 'reboot'))
      faults.push({ kind: 'crash', node: 's1', at: back - 10, restartAfter: 10 });
    if (happens(0.2, 'follower reboots')) faults.push({ kind: 'crash', node: last, at: fall, restartAfter: 10 });
    // In the end only s1 follows the rival, so that it can win again.
    dropBetween({ from: others, to: others }, end === 'rival' ? back - between(0, 100, 'split') : cut, next);
    dropBetween({ from: others, type: REQUESTS }, fall, next + EAGER);
    dropBetween({ from: others, type: 'requestVote' }, fall, next + 2 * EAGER);
    if (happens(0.5, 'slow')) mishaps.push(filters.delay({ window: [next - 100, next + 300] }, [20, 70]));
    won = next;
  }

  const healAt = won + 300;
  const up = draw.chance('all return') < 0.3 ? 'all' : ['s1', ...half('up')];
  const plan = {
    nodes,
    faults,
    network: { delay: [raft.DELAY / 2, raft.DELAY], filters: mishaps },
    healAt,
    up,
    until: healAt + 30 * MAX,
  } as const;
  // A rival that no client finds leaves s1 with a shorter log, and with clients that are still waiting for it.
  const home = draw.chance('loyal') < 0.6 ? 's1' : undefined;
  return raft.withClients(draw, plan, 100, { clients: 4, operations: 9, replies: true, late: 2, home });
}
