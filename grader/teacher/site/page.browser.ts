/** The script for the pages that `frame` lays out: figures, the list of challenges, search and the theme. */

import { offerTheme } from '../../web/page/panes.browser.ts';
import { showWins } from './challenge-list.browser.ts';
import { prepareFigures } from './figures.browser.ts';
import { offerSearch } from './search.browser.ts';

const one = <T extends HTMLElement>(selector: string) => document.querySelector(selector) as T; // the frame has it

prepareFigures();
addEventListener('replaced', prepareFigures);
// Back may bring up a page as it was left, without running its script again.
for (const event of ['replaced', 'storage', 'pageshow']) addEventListener(event, showWins);
showWins();
offerSearch(one('#search'), one('dialog'));
offerTheme(one('#theme'));
