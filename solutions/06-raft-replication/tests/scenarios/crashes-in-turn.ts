/** Interrupts one of a follower's handlers with a crash after its first effect, then after its second, and so on. */
import { type Script, script, times } from '#course';
import { requestVote, says, scriptedLeader } from '#lab/06-raft-replication';

const { crashInside, restart } = script;

type Leader = ReturnType<typeof scriptedLeader>;

/** More effects than such a handler has. */
const EFFECTS = 14;

/**
 * The term of the entries that prevail in this round. In every other round it is earlier than the deposed leader's, as
 * in Figure 8.
 */
const prevailing = (round: number): number => 3 * round - (round % 2 === 0 ? 2 : 0);

/**
 * Each round has two new leaders, whose logs differ in the four entries up to `last`. `round` returns what s1 receives
 * first, and the message during which it crashes. After restarting, s1 is asked for a vote that depends on which log it
 * has. It then receives the message again, followed by the last entries.
 */
export const crashesInTurn = (round: (current: Leader, deposed: Leader, last: number) => [Script, Script]): Script =>
  times(2 * EFFECTS, (i) => {
    const nth = i + 1;
    const term = 3 * nth;
    const last = 4 * nth;
    const log = Array.from({ length: last }, (_, index) => prevailing(1 + Math.floor(index / 4)));
    const current = scriptedLeader('p1', term, log);
    const stale = [...log].fill(term - 1, -4);
    const [before, interrupted] = round(current, scriptedLeader('p2', term - 1, stale), last);
    return [
      before,
      crashInside('s1', Math.ceil(nth / 2)),
      interrupted,
      restart('s1'),
      says('p2', requestVote(term, nth % 2 === 0 ? log.slice(0, -1) : stale)),
      interrupted,
      [3, 2].map((n) => current.sendsEntries(last - n, last, last)),
    ];
  });
