/** Opens a page's challenges, and marks the wins in their list. The player is large, so it is loaded on demand. */
import type { ChallengeData, OpenChallenge } from './challenge-player.browser.ts';
import { ChallengeProgress, countOfMoves } from './challenge-progress.ts';
import { load } from './load.browser.ts';
import { Once } from './once.ts';

const site = new URL('..', (document.currentScript as HTMLScriptElement).src); // a classic script in assets/
const progressOf = (id: string) => new ChallengeProgress(() => localStorage, site.pathname, id);

const styleSheets = new Once<string, unknown>();

function loadStyleSheet(href: string): Promise<unknown> {
  const sheet = Object.assign(document.createElement('link'), { rel: 'stylesheet', href });
  document.head.append(sheet);
  return new Promise((resolve, reject) => Object.assign(sheet, { onload: resolve, onerror: reject }));
}

async function loadPlayer(challenge: HTMLElement, player: HTMLElement): Promise<void> {
  const { id = '', worker = '', graph = '', ownPage } = challenge.dataset;
  const styleSheet = `${site}assets/challenge.css`;
  const [open, workerCode, data] = await Promise.all([
    load<OpenChallenge>(`${site}assets/challenge.js`),
    load<string>(worker),
    load<ChallengeData>(graph),
    styleSheets.get(styleSheet, () => loadStyleSheet(styleSheet)),
  ]);
  await open(player, { ...data, id, workerCode, site, progress: progressOf(id), isOwnPage: ownPage !== undefined });
}

/** May be called again for new challenges. */
export function offerChallenges(): void {
  for (const challenge of document.querySelectorAll<HTMLElement>('.challenge[data-graph]')) {
    const button = challenge.querySelector('button');
    if (button !== null && button.onclick === null) offer(challenge, button);
  }
}

type State = 'closed' | 'loading' | 'open' | 'failed';

function offer(challenge: HTMLElement, button: HTMLButtonElement): void {
  const { close = '', loading = '', failed = '' } = challenge.dataset;
  const startsOpen = challenge.dataset.startsOpen !== undefined;
  const part = (selector: string) => challenge.querySelector(selector) as HTMLElement; // `challenge-box.ts` writes it
  const player = part('.player');
  const label = button.textContent;
  const messages = { closed: '', loading, open: '', failed };
  let state: State = 'closed';
  let isLoaded = false;

  const show = (next: State) => {
    state = next;
    const isOpen = state === 'open';
    player.hidden = !isOpen;
    button.hidden = startsOpen && state !== 'failed';
    button.textContent = isOpen ? close : label;
    button.classList.toggle('primary', !isOpen);
    button.ariaExpanded = String(isOpen);
    part('.try [role=status]').textContent = messages[state];
    challenge.querySelector('.command')?.toggleAttribute('hidden', state !== 'failed'); // only a lab's has one
  };
  const open = async () => {
    show('loading');
    try {
      if (!isLoaded) await loadPlayer(challenge, player);
      isLoaded = true;
      show('open');
    } catch {
      show('failed'); // the next click tries again
    }
  };

  button.onclick = async () => {
    if (state === 'loading') return;
    if (state === 'open') return show('closed');
    await open();
    challenge.scrollIntoView({ block: 'nearest' });
  };
  // The browser would restore the position before the game is there, and end up below it.
  if (challenge.dataset.ownPage !== undefined) history.scrollRestoration = 'manual';
  if (startsOpen) void open();
  else show('closed');
}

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
