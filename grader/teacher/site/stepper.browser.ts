/** The stepper for figures, which `slides.browser.ts` loads on demand. */
import { openStepper } from './figures.browser.ts';

Object.assign(document.currentScript ?? {}, { data: openStepper });
