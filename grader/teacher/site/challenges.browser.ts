/** The buttons that open a chapter's challenges. The playground is large, so it is loaded only then. */
import { load } from './load.browser.ts';
import type { OpenChallenge } from './playground.browser.ts';

const assets = new URL('.', (document.currentScript as HTMLScriptElement).src); // a classic script

async function loadPlayground(): Promise<OpenChallenge> {
  const sheet = Object.assign(document.createElement('link'), { rel: 'stylesheet', href: `${assets}playground.css` });
  const styled = new Promise((resolve, reject) => Object.assign(sheet, { onload: resolve, onerror: reject }));
  document.head.append(sheet);
  const [open] = await Promise.all([load<OpenChallenge>(`${assets}playground.js`), styled]);
  return open;
}

let playground: Promise<OpenChallenge> | undefined;

/** May be called again for new challenges. */
export function offerChallenges(): void {
  for (const challenge of document.querySelectorAll<HTMLElement>('.challenge[data-files]')) {
    const button = challenge.querySelector('button');
    if (button !== null && button.onclick === null) offer(challenge, button);
  }
}

function offer(challenge: HTMLElement, button: HTMLButtonElement): void {
  const { lab = '', id = '', files = '', close = '', offline = '', failed = '' } = challenge.dataset;
  const part = (selector: string) => challenge.querySelector(selector) as HTMLElement; // `blocks.ts` writes it
  const box = part('.box-for-playground');
  const label = button.textContent;
  let opened: ReturnType<OpenChallenge> | undefined;

  const show = (isOpen: boolean) => {
    box.hidden = !isOpen;
    button.textContent = isOpen ? close : label;
    button.classList.toggle('primary', !isOpen);
    button.ariaExpanded = String(isOpen);
  };
  const fallBack = (why: string) => {
    part('[role=status]').textContent = why;
    part('.command').hidden = false;
  };

  button.hidden = false;
  part('.command').hidden = true;
  button.onclick = async () => {
    // A page from disk may not fetch the state graph.
    if (location.protocol === 'file:') return fallBack(offline);
    const isOpen = box.hidden !== false;
    show(isOpen);
    if (isOpen) challenge.scrollIntoView({ block: 'nearest' });
    try {
      playground ??= loadPlayground();
      opened ??= playground.then((open) => open(box, { lab, id, files }));
      (await opened).setVisible(!box.hidden);
      part('[role=status]').textContent = '';
      part('.command').hidden = true;
      if (!box.hidden) part('.playground').focus({ preventScroll: true });
    } catch {
      // The next click tries again.
      playground = undefined;
      opened = undefined;
      show(false);
      fallBack(failed);
    }
  };
}
