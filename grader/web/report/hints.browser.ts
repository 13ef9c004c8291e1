/** Reveals hints one at a time. A page may offer the same hints in several places. */
import { html, nothing } from 'lit-html';
import type { Hint, Hints } from './report-host.ts';
import { prose } from './words.browser.ts';

export class HintLog {
  /** `Hints.id` → the hints that have been revealed, oldest first, and the `about` at the time of the last. */
  private readonly revealed = new Map<string, { readonly hints: readonly Hint[]; readonly about: Hints['about'] }>();
  private readonly onChange: () => void;

  constructor(onChange: () => void) {
    this.onChange = onChange;
  }

  /** A hint stays when the failure changes, because the student may be halfway through following it. */
  cards({ id }: Hints) {
    const cards = this.seen(id).map(
      ({ title, content }) => html`<div class="card warning hint"><b>${prose(title)}</b>${content}</div>`,
    );
    return html`<div class="hints" aria-live="polite">${cards}</div>`;
  }

  /** `onReveal` is called once the new hint has been drawn. */
  button(hints: Hints, onReveal = () => {}) {
    const { id, about, all } = hints;
    if (all.length === 0) return nothing;
    const seen = this.seen(id);
    // A new mistake gets its own hint first, even if the student has seen that before.
    const isNew = seen.length === 0 || (about !== undefined && about !== this.revealed.get(id)?.about);
    const next = isNew ? all[0] : all.find(({ title }) => !seen.some((it) => it.title === title));
    const reveal = () => {
      if (next === undefined) return;
      this.revealed.set(id, { hints: [...seen.filter(({ title }) => title !== next.title), next], about });
      this.onChange();
      onReveal();
    };
    const offer = isNew ? 'Hint' : 'Next hint';
    const label = next === undefined ? 'No more hints' : offer;
    return html`<button type="button" aria-disabled=${next === undefined} @click=${reveal}>${label}</button>`;
  }

  private seen(id: string): readonly Hint[] {
    return this.revealed.get(id)?.hints ?? [];
  }
}
