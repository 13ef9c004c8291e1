/** Marks in the list of challenges what this browser has won and fixed. */
import { ChallengeProgress, type ChallengeRecord, countOfMoves } from '../../web/playground/challenge/progress.ts';

type Standing = 'new' | 'begun' | 'won' | 'fixed';

function standingOf({ moves, hasWon, isFixed }: ChallengeRecord): Standing {
  if (hasWon) return isFixed ? 'fixed' : 'won';
  return moves.length > 0 ? 'begun' : 'new';
}

function resultOf({ moves, best, hasWon, isFixed }: ChallengeRecord): string {
  if (hasWon)
    return `Won in ${best === undefined ? 'an earlier version' : countOfMoves(best)}${isFixed ? ', and fixed' : ''}`;
  return moves.length > 0 ? `${countOfMoves(moves)} made` : '';
}

/** Does nothing on other pages. */
export function showWins(): void {
  const total = document.getElementById('challenges-won');
  if (total === null) return;
  const site = new URL('..', location.href).pathname;
  // A featured challenge has two cards.
  const standings = new Map<string, Standing>();
  for (const result of document.querySelectorAll<HTMLElement>('[data-result-of]')) {
    const id = result.dataset.resultOf ?? '';
    const record = new ChallengeProgress(() => localStorage, site, id).read();
    result.textContent = resultOf(record);
    result.dataset.standing = standingOf(record);
    if (result.closest('.featured') === null) standings.set(id, standingOf(record));
  }
  if (standings.size > 0) total.replaceChildren(...summaryOf([...standings.values()]));
}

/** A tile for each challenge, and the same in words. */
function summaryOf(standings: readonly Standing[]): (Node | string)[] {
  const tiles = document.createElement('span');
  for (const standing of standings) tiles.appendChild(document.createElement('i')).dataset.standing = standing;
  const fixed = standings.filter((it) => it === 'fixed').length;
  const won = fixed + standings.filter((it) => it === 'won').length;
  return [
    tiles,
    `You have won ${won} of ${standings.length} in this browser${fixed > 0 ? `, and fixed ${fixed}` : ''}.`,
  ];
}
