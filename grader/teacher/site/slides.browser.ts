/** The script for the slides. */
import Reveal, { type RevealPlugin } from 'reveal.js';
import type { openStepper } from './figures.browser.ts';
import { load } from './load.browser.ts';
import { offerSteps } from './step-buttons.browser.ts';

const assets = new URL('.', (document.currentScript as HTMLScriptElement).src); // a classic script
const width = 1280;
const height = 720;
const deck = new Reveal({
  width,
  height,
  margin: 0.03,
  center: false,
  navigationMode: 'linear',
  hash: true,
  slideNumber: 'c/t',
  transition: 'none',
  pdfMaxPagesPerSlide: 1,
  // `fit` can measure only slides that are laid out.
  viewDistance: 100,
  mobileViewDistance: 100,
  scrollActivationWidth: 0,
});

/** Shrinks the font of anything that is too tall for its slide. */
function fit(): void {
  for (const block of document.querySelectorAll<HTMLElement>('.fitted')) {
    block.style.fontSize = '';
    for (let size = 95; size >= 45 && block.scrollHeight > block.clientHeight + 1; size -= 5)
      block.style.fontSize = `${size}%`;
  }
}

/** The speaker view is large, and only the speaker needs it. */
let speaker: Promise<{ open(): void }> | undefined;
async function loadSpeakerView() {
  const plugin = (await load<() => RevealPlugin & { open(): void }>(`${assets}speaker.js`))();
  await plugin.init?.(deck);
  return plugin;
}

let stepper: Promise<typeof openStepper> | undefined;

void deck.initialize().then(() => {
  offerSteps(async (figure) => {
    stepper ??= load(`${assets}stepper.js`);
    await (await stepper)(figure, { onOpened: fit });
  });
  fit();
  // Opening an answer makes the slide taller.
  addEventListener('toggle', fit, true);
  deck.addKeyBinding({ keyCode: 83, key: 'S', description: 'Speaker notes view' }, async () => {
    speaker ??= loadSpeakerView();
    (await speaker).open();
  });
});
