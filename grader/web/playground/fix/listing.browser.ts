/** The lines of a challenge's program, with the flawed ones marked, or with a field in their place. */
import { html, type TemplateResult } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import { dedented, type Excerpt, indentOf } from './flawed-program.ts';

export interface Editing {
  readonly draft: string;
  readonly onInput: (draft: string) => void;
  readonly onFocus: () => void;
  readonly onSubmit: () => void;
}

export interface Listing {
  readonly excerpt: Excerpt;
  readonly mark: 'flawed' | 'fixed';
  /** It stands below the marked lines. */
  readonly note: TemplateResult;
  readonly editing?: Editing | undefined;
}

/** A fix is a few lines. */
const DRAFT_MAX = 2000;

/** Comments are grey, and the name of a method is bold where it is defined. */
function styled(code: string) {
  if (/^(\/\/|\/?\*)/.test(code)) return html`<i>${code}</i>`;
  const [, modifiers, name, rest] = /^((?:\w+ )*)(?!if|for|while|switch)(\w+)(\(.*\{)$/.exec(code) ?? [];
  return name === undefined ? code : html`${modifiers}<b>${name}</b>${rest}`;
}

/** A line that wraps keeps its indentation. */
const line = (text: string) => html`<div class="line" style="--indent: ${indentOf(text)}">${styled(text.trim())}</div>`;

export function listing({ excerpt, mark, note, editing }: Listing): TemplateResult {
  const { before, flawed, after } = excerpt;
  const indent = Math.min(...flawed.map(indentOf));
  const marked = editing === undefined ? flawed.map(line) : field(editing, before.length + 1);
  return html`<div class="excerpt">
    ${before.map(line)}
    <div class="marked is-${mark}" style="--base: ${indent}" role="group"
      aria-label=${mark === 'flawed' ? 'The flaw' : 'Your fix'}>${marked}<p class="ran">${note}</p></div>
    ${after.map(line)}
  </div>`;
}

/** The field lies on an invisible copy of its text, which gives it its height and its line numbers. */
function field({ draft, onInput, onFocus, onSubmit }: Editing, firstLine: number) {
  const onKey = (event: KeyboardEvent) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) onSubmit();
  };
  const copy = draft.split('\n').map((it) => html`<div class="line"><span>${it || ' '}</span></div>`);
  return html`<div class="field">
    <div aria-hidden="true">${copy}</div>
    <textarea aria-label="Your code, from line ${firstLine}" .value=${live(draft)} maxlength=${DRAFT_MAX}
      spellcheck="false" autocapitalize="off" autocomplete="off" autocorrect="off" @focus=${onFocus} @keydown=${onKey}
      @input=${({ target }: Event) => target instanceof HTMLTextAreaElement && onInput(target.value)}></textarea>
  </div>`;
}

/** What the field holds at first. */
export const firstDraft = ({ flawed }: Excerpt): string => dedented(flawed).join('\n');
