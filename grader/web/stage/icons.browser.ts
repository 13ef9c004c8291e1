/** The stage's icons. Each takes the colour of the text around it, and always stands beside a word. */
import { html, svg } from 'lit-html';

const shapes = {
  timer: svg`<circle cx="12" cy="13.5" r="8"/><path d="M12 9v4.5l3 2M9.5 2h5"/>`,
  crash: svg`<path d="M13.5 2 5 13.5h6L10 22l9-12h-6.5z" fill="currentColor" stroke-width="1"/>`,
  restart: svg`<path d="M12 3v8M7 6.5a8 8 0 1 0 10 0"/>`,
  request: svg`<path d="M4 5h16v11H11l-4 4v-4H4z"/>`,
  message: svg`<rect x="3" y="5.5" width="18" height="13" rx="2"/><path d="m3.5 7 8.5 6.5L20.5 7"/>`,
  memory: svg`<rect x="6" y="6" width="12" height="12" rx="2"/>
    <path d="M10 2v4M14 2v4M10 18v4M14 18v4M2 10h4M2 14h4M18 10h4M18 14h4" stroke-width="1.7"/>`,
  disk: svg`<ellipse cx="12" cy="6" rx="8" ry="3"/><path d="M4 6v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0"/>`,
  crown: svg`<path d="M4 19 2.5 7 8 11.5 12 4l4 7.5L21.5 7 20 19z" fill="currentColor" stroke-width="1"/>`,
  unequal: svg`<path d="M5 9h14M5 15h14M15.5 4l-7 16" stroke-width="2.6"/>`,
  tear: svg`<path d="m10 2-4 5 4 5-4 5 4 5M18 2l-4 5 4 5-4 5 4 5" stroke-width="1.8"/>`,
  check: svg`<path d="m4 13 5 5L20 6"/>`,
  up: svg`<path d="m5 15 7-7 7 7"/>`,
  undo: svg`<path d="M8 4 3 9l5 5M3 9h11a6 6 0 0 1 0 12h-3"/>`,
  first: svg`<path d="M5 5v14M19 5l-9 7 9 7z"/>`,
  play: svg`<path d="M7 4v16l13-8z" fill="currentColor" stroke-width="1"/>`,
  violated: svg`<path d="M8 2h8l6 6v8l-6 6H8l-6-6V8z" stroke-width="2"/>
    <path d="M12 7v6M12 17v.1" stroke-width="2.8"/>`,
  held: svg`<path d="M12 2l8 3v7c0 5-4 8.5-8 10-4-1.5-8-5-8-10V5z" stroke-width="2"/>
    <path d="m8.5 12 2.5 2.5 4.5-5"/>`,
};

export const icon = (name: keyof typeof shapes) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true">${shapes[name]}</svg>`;
