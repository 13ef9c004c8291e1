/** The script for every page except the slides: figures, search and the theme. The text needs none of it. */
import { offerTheme, pictureElement } from '#views/browser';
import { fitFigures, offerSteps } from './figures.browser.ts';
import { offerSearch } from './search.browser.ts';

const one = <T extends HTMLElement>(selector: string) => document.querySelector(selector) as T; // the frame has it

function prepareFigures(): void {
  offerSteps({ drawState: pictureElement });
  fitFigures();
}

prepareFigures();
addEventListener('replaced', prepareFigures);
offerSearch(one('#search'), one('dialog'));
offerTheme(one('#theme'));
