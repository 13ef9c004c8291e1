/** The script for every page except the slides: figures, search and the theme. The text needs none of it. */
import { pictureSvg } from '#views/browser';
import { offerSteps } from './figures.browser.ts';
import { offerSearch } from './search.browser.ts';

const one = <T extends HTMLElement>(selector: string) => document.querySelector(selector) as T; // the frame has it

offerSteps({ drawState: pictureSvg });
addEventListener('replaced', () => offerSteps({ drawState: pictureSvg }));
offerSearch(one('#search'), one('dialog'));

const { dataset } = document.documentElement;
const theme = one('#theme');
const isDark = () => (dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches);
theme.hidden = false;
theme.ariaPressed = String(isDark());
theme.addEventListener('click', () => {
  dataset.theme = isDark() ? 'light' : 'dark';
  theme.ariaPressed = String(isDark());
  try {
    localStorage.theme = dataset.theme;
  } catch {
    // storage is unavailable, so the choice applies only to this page
  }
});
