/** The reveal.js speaker view, which `slides.browser.ts` loads on demand. */
import Notes from 'reveal.js/plugin/notes';

Object.assign(document.currentScript ?? {}, { data: Notes });
