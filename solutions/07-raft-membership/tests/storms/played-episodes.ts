/**
 * Until the network heals, a run is a series of episodes. Each draws its own behaviour for the played servers, the
 * clients and the operator, and keeps it for a while, because many mistakes show only when one condition lasts.
 */
import type { Draw, Fault, NodeId } from '#course';
import { JUDGED, type Setting } from './played-setting.ts';

export interface Episode {
  readonly nth: number;
  /**
   * `played`: a played server tries to lead. `busy`: s1 may win, and is asked for much. `stalled`: some of its
   * followers make no progress for longer than any rule allows a leader to rely on them.
   */
  readonly kind: 'played' | 'busy' | 'stalled';
  /** Its start and the time between its ticks, in ms. */
  readonly at: number;
  readonly gap: number;
  readonly ticks: number;
  /** For a played leader: in how many of its last ticks it reaches only s1, and the share of changes before that. */
  readonly cutOff: number;
  readonly changes: number;
  /** For a stall: whether it begins with a change. Otherwise it ends with one, when the leader’s knowledge is old. */
  readonly isAboutChange: boolean;
  /** Whether the episode before left s1 with entries that no other server has. */
  readonly rollsBack: boolean;
}

/** A moment at which the played servers, the clients and the operator may act. */
export interface Tick {
  readonly episode: Episode;
  /** From 0 within its episode. */
  readonly nth: number;
  readonly at: number;
  /** For draws. */
  readonly key: string;
  /** Whether s1 crashes in its next handler. */
  readonly crashes: boolean;
}

/** Every tick costs more with many machines, and every boot with a long log. */
function ticksOf(draw: Draw, { machines, history, options, demand }: Setting): number {
  if (demand.changes > 3) return 0;
  if (machines.length > 6 || history.length > 12) return draw.integer(6, 16, 'ticks');
  return draw.integer(40, 56, 'ticks') + (options.checkQuorum ? 8 : 0); // leaders that step down send less
}

function episodesOf(draw: Draw, setting: Setting): { episodes: Episode[]; healAt: number } {
  const { heartbeatInterval, electionTimeoutMax: timeout } = setting.options;
  const episodes: Episode[] = [];
  let at = heartbeatInterval / 2;
  for (let nth = 0, left = ticksOf(draw, setting); left > 0; nth++) {
    const last = episodes.at(-1)?.kind ?? 'played';
    const stalls = last === 'busy' && draw.chance('stalls', nth) < 0.75;
    const kind = stalls ? 'stalled' : draw.chance('is played', nth) < setting.playedShare ? 'played' : 'busy';
    const gap = heartbeatInterval * draw.between(kind === 'played' ? 0.2 : 0.7, 1.1, 'gap', nth);
    const election = last === 'played' || setting.options.checkQuorum ? 1 : 0;
    const timeouts = { played: 0, busy: election, stalled: draw.pick([2.3, 2.3, 2.3, 4], 'lasts', nth) }[kind];
    const ticks = Math.ceil((timeouts * timeout) / gap) + draw.integer(2, stalls ? 3 : 6, 'length', nth);
    // A server that has rolled something back is often left alone with the result, since more changes could repair it.
    const rollsBack = last === 'played' && (episodes.at(-1)?.cutOff ?? 0) > 0;
    const cutOff = draw.pick(rollsBack ? [0, 0, 1] : [0, 1, 1, 2, 3], 'cut off', nth);
    const changes = draw.pick(rollsBack ? [0, 0, 0, 0.5] : [0, 0.3, 0.6], 'rate of changes', nth);
    const isAboutChange = draw.chance('about a change', nth) < (setting.options.checkQuorum ? 0.75 : 0.15);
    episodes.push({ nth, kind, at, gap, ticks, cutOff, changes, isAboutChange, rollsBack });
    const isSilent = kind === 'played' && draw.chance('silence', nth) < (rollsBack ? 0.7 : 0.2);
    at += gap * ticks + (isSilent ? draw.pick([1.4, 1.4, 2.4], 'silent for', nth) * timeout : 0);
    left -= ticks;
  }
  return { episodes, healAt: at };
}

export function scheduleOf(draw: Draw, setting: Setting): { ticks: Tick[]; faults: Fault[]; healAt: number } {
  const { episodes, healAt } = episodesOf(draw, setting);
  const rate = draw.pick([0, 0, 0.05, 0.15], 'crashes');
  // A rollback takes several writes, most of all with a snapshot, and a crash may fall between any two.
  const inRollbacks = setting.options.compactAfter === null ? 2 * rate : 0.8;
  const ticks = episodes.flatMap((episode) =>
    Array.from({ length: episode.ticks }, (_, nth): Tick => {
      const key = `${episode.nth}.${nth}`;
      const chance = episode.kind !== 'played' ? rate / 10 : episode.rollsBack && nth === 0 ? inRollbacks : rate;
      const crashes = draw.chance('crash', key) < chance;
      return { episode, nth, at: episode.at + nth * episode.gap, key, crashes };
    }),
  );
  const faults = ticks.flatMap(({ episode: { gap }, at, key, crashes }): Fault[] => {
    if (!crashes) return [];
    const restartAfter = gap * draw.between(0.05, 0.5, 'down', key);
    // Most writes come in the middle of a handler.
    const u = (draw.chance('effects', key) + draw.between(0.2, 1, 'later effects', key)) / 2;
    return [{ kind: 'crash', node: JUDGED, at, u, waitMs: gap / 4, restartAfter }];
  });
  return { ticks, faults, healAt };
}

/**
 * What the network does to one follower of s1 during an episode. `deaf`: it receives nothing. `mute`: its replies are
 * lost. `stuck` and `refusing`: all that arrives are copies of its last success, or of its last refusal. `unchanging`:
 * it receives no configuration.
 */
type Condition = 'slow' | 'deaf' | 'mute' | 'stuck' | 'refusing' | 'unchanging';

const OF_VOTERS: readonly Condition[] = ['slow', 'deaf', 'mute', 'stuck', 'stuck', 'unchanging'];
const OF_LEARNERS: readonly Condition[] = ['deaf', 'stuck', 'stuck', 'refusing', 'refusing'];

export function conditionOf(
  draw: Draw,
  { kind, nth, isAboutChange }: Episode,
  id: NodeId,
  isVoter: boolean,
): Condition | undefined {
  if (kind !== 'stalled') return draw.chance('slow', nth, id) < 0.2 ? 'slow' : undefined;
  const share = isVoter ? draw.pick(isAboutChange ? [0, 0, 0.5, 1] : [0, 0.5, 1], 'share stalled', nth) : 0.85;
  if (draw.chance('stalled', nth, id) >= share) return undefined;
  return isAboutChange && !isVoter ? 'unchanging' : draw.pick(isVoter ? OF_VOTERS : OF_LEARNERS, 'condition', nth, id);
}
