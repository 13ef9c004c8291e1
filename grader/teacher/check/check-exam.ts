/** Checks the flaws of a lab's exam: each one can be won, but not by luck, and not with another one's answer. */
import { CourseError } from '../../grading/course/errors.ts';
import type { Challenge } from '../../grading/course/playground.ts';
import { loadPlayground } from '../../grading/loader/load-playground.ts';
import { stageProblemsIn } from './check-stage.ts';
import { hasExam, loadFlaws, type ProvenFlaw } from './flaws.ts';
import type { LabCheck } from './lab-check.ts';

/** A random game may have this many times the fewest moves … */
const MOVES_FACTOR = 3;
/** … and must win less often than this. */
const WIN_RATE_LIMIT = 0.05;
const GAMES = { usual: 300, full: 5000 } as const;

export async function checkExam({ manifest, isFull, say }: LabCheck): Promise<void> {
  if (!hasExam(manifest.id)) return;
  let flaws: ProvenFlaw[];
  try {
    flaws = await loadFlaws(manifest);
  } catch (error) {
    if (!(error instanceof CourseError)) throw error;
    return say(false, error.message);
  }
  const challenges = (await loadPlayground(manifest.id))?.challenges ?? [];
  checkFlaws(flaws, challenges, { isFull, say });
  for (const { variant, game, answer } of flaws)
    for (const problem of stageProblemsIn(game, answer)) say(false, `exam flaw ${variant}, on the stage: ${problem}`);
}

/** `challenges`: the lab's public ones. */
export function checkFlaws(
  flaws: readonly Pick<ProvenFlaw, 'variant' | 'game' | 'answer'>[],
  challenges: readonly Pick<Challenge, 'id' | 'variant'>[],
  { isFull, say }: Pick<LabCheck, 'isFull' | 'say'>,
): void {
  for (const flaw of flaws) {
    const name = `exam flaw ${flaw.variant}`;
    const rate = randomWinRate(flaw, isFull ? GAMES.full : GAMES.usual);
    const luck = `random play wins ${(100 * rate).toFixed(1)} % (it must be under ${100 * WIN_RATE_LIMIT} %)`;
    say(rate < WIN_RATE_LIMIT, `${name}: it takes ${flaw.answer.length} moves, and ${luck}`);
    for (const other of flaws)
      if (other !== flaw && flaw.game.judge(other.answer).isWon)
        say(false, `${name}: the shortest win of ${other.variant} wins it too`);
    for (const { id, variant } of challenges)
      if (variant === flaw.variant) say(false, `${name}: the public challenge ${id} gives away its answer`);
  }
}

/** From 0 to 1. Most duplicates are wasted moves, so a player who avoids them is tried too. The better one counts. */
function randomWinRate({ game, answer }: Pick<ProvenFlaw, 'game' | 'answer'>, games: number): number {
  const hasDuplicates = game.position([]).network === 'set';
  let mostWins = 0;
  for (const duplicates of hasDuplicates ? [true, false] : [false]) {
    let wins = 0;
    for (let seed = 1; seed <= games; seed++)
      if (game.playAtRandom(seed, MOVES_FACTOR * answer.length, { duplicates }).isWon) wins++;
    mostWins = Math.max(mostWins, wins);
  }
  return mostWins / games;
}
