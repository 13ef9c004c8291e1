/** Marks the wins in the list of challenges. */
import { ChallengeProgress, countOfMoves } from '../../web/playground/challenge/progress.ts';

const site = new URL('..', (document.currentScript as HTMLScriptElement).src); // a classic script in assets/
const progressOf = (id: string) => new ChallengeProgress(() => localStorage, site.pathname, id);

/** Does nothing except in the list of challenges. */
export function showWins(): void {
  const total = document.getElementById('challenges-won');
  if (total === null) return;
  const results = document.querySelectorAll<HTMLElement>('[data-result-of]');
  let wins = 0;
  for (const result of results) {
    const { best } = progressOf(result.dataset.resultOf ?? '').read();
    result.textContent = best === undefined ? '' : `Won in ${countOfMoves(best)}`;
    if (best !== undefined) wins++;
  }
  total.textContent = wins === 0 ? '' : `You have won ${wins} of ${results.length} in this browser.`;
}
