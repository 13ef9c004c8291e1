/** Makes figures interactive, on pages and on slides. Without JavaScript they remain static images. */
import type { SpaceTime } from '#views';
import { DiagramView, type pictureElement, stepThrough } from '#views/browser';

/** Loads a script that sets `document.currentScript.data`: unlike `fetch`, this works in a page opened from disk. */
export const load = <Data>(src: string): Promise<Data> =>
  new Promise((resolve, reject) => {
    const script: HTMLScriptElement & { data?: Data } = Object.assign(document.createElement('script'), { src });
    script.addEventListener('load', () => resolve(script.data as Data)); // the publisher has written it
    script.addEventListener('error', reject);
    document.head.append(script);
  });

/**
 * May be called again for new figures. `onOpened` is called when a figure has grown to show its controls. A slide has
 * no room for the picture of state, so it passes no `drawState`.
 */
export function offerSteps({
  onOpened,
  drawState,
}: {
  onOpened?: () => void;
  drawState?: typeof pictureElement;
}): void {
  for (const figure of document.querySelectorAll<HTMLElement>('figure.run')) {
    const button = figure.querySelector('button');
    const svg = figure.querySelector('svg');
    const stage = figure.querySelector<HTMLElement>('.stage');
    if (button === null || svg === null || stage === null || button.onclick !== null) continue;
    button.hidden = false;
    button.onclick = async () => {
      const run = await load<SpaceTime>(figure.dataset.run ?? '');
      if (button.hidden) return; // a double click
      button.hidden = true;
      const go = stepThrough(new DiagramView(run, svg), stage, drawState);
      onOpened?.();
      go(0);
    };
  }
}
