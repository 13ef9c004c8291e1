/** Source code with colours and line numbers. Its styles are in `viewer.css`. */
import { html, nothing, type TemplateResult } from 'lit-html';
import type { LineMark } from '../../views/reports/code-marks.ts';
import { type Token, tokensOf } from '../../views/reports/tokens.ts';

interface ListingOptions {
  /** Default: 1. */
  readonly firstLine?: number;
  readonly marks?: readonly LineMark[];
  /** The number of the line that the reader has gone to. */
  readonly current?: number | undefined;
}

/** How a marked line looks, in a listing and in the editor. A style sheet draws `data-value` beside it. */
export const markAttributes = ({ hasRun, isCited, text }: LineMark) => ({
  class: [...(hasRun ? ['ran'] : []), ...(isCited ? ['cited'] : [])].join(' '),
  ...(text !== '' && { 'data-value': text }),
});

/** Each line has its number in `data-line`. Long lines wrap. */
export function listing(text: string, { firstLine = 1, marks = [], current }: ListingOptions = {}): TemplateResult {
  const marked = new Map(marks.map((it) => [it.line, markAttributes(it)]));
  const lines = tokensOf(text.replace(/\r?\n$/, '')).map((tokens, place) => {
    const number = firstLine + place;
    const mark = marked.get(number);
    // What wraps is indented a little more than the start of its line.
    const indent = Math.max(0, tokens[0]?.text.search(/[^ ]|$/) ?? 0) + 2;
    return html`<div class="line ${mark?.class} ${number === current ? 'current' : ''}" data-line=${number}><code
      style="--indent:${indent}ch" data-value=${mark?.['data-value'] ?? nothing}>${tokens.map(coloured)}</code></div>`;
  });
  return html`<div class="listing">${lines}</div>`;
}

const coloured = ({ kind, text }: Token) => (kind === 'plain' ? text : html`<span class="code-${kind}">${text}</span>`);

/** One line of code, without a number. */
export const colouredLine = (text: string) => tokensOf(text).flat().map(coloured);
