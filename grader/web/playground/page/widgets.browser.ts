/** The small parts from which the playground's panels are built. */
import { html, nothing } from 'lit-html';
import { ifDefined } from 'lit-html/directives/if-defined.js';

const keyNames: { readonly [key: string]: string } = { ArrowLeft: '←', ArrowRight: '→' };

/** `key`: a shortcut, named as in `aria-keyshortcuts`. */
export const keyHint = (key: string | undefined) =>
  key === undefined ? nothing : html`<kbd aria-hidden="true">${keyNames[key] ?? key}</kbd>`;

export const button = (label: string, onClick: () => unknown, key?: string, isDisabled = false) =>
  html`<button type="button" @click=${onClick} aria-keyshortcuts=${ifDefined(key)} ?disabled=${isDisabled}
    >${label}${keyHint(key)}</button>`;

/** A button that opens a box above the rest of the playground. */
export function dropDown(label: string, content: unknown) {
  const boxOf = ({ currentTarget }: Event) => currentTarget as HTMLDetailsElement; // it has the listeners
  const closeIfLeft = (event: FocusEvent) => {
    const staysInside = event.relatedTarget instanceof Node && boxOf(event).contains(event.relatedTarget);
    if (!staysInside) boxOf(event).open = false;
  };
  const closeOnEscape = (event: KeyboardEvent) => {
    if (event.key !== 'Escape') return;
    boxOf(event).querySelector('summary')?.focus();
    boxOf(event).open = false;
  };
  return html`<details class="drop-down" @focusout=${closeIfLeft} @keydown=${closeOnEscape}>
    <summary>${label}</summary><div tabindex="-1">${content}</div></details>`;
}

export const formatTime = (micros: number): string => `${(micros / 1000).toFixed(1)} ms`;

export const inputOf = ({ target }: Event) => target as HTMLInputElement; // only inputs and menus call this
