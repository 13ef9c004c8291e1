/** Source code with colours and line numbers. Its styles are in `viewer.css`. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { type Token, tokensOf } from '../../views/reports/tokens.ts';

interface ListingOptions {
  /** Default: 1. */
  readonly firstLine?: number;
  /** The numbers of the lines to highlight. */
  readonly marked?: readonly number[];
  /** The numbers of the lines that ran, which get a bar in the margin. Default: not known. */
  readonly ran?: readonly number[] | undefined;
}

/** Each line has its number in `data-line`. Long lines wrap. */
export function listing(text: string, { firstLine = 1, marked = [], ran }: ListingOptions = {}): TemplateResult {
  const lines = tokensOf(text.replace(/\r?\n$/, '')).map((tokens, place) => {
    const number = firstLine + place;
    const hasRun = ran?.includes(number) ?? false;
    const kind = `line${marked.includes(number) ? ' marked' : ''}${hasRun ? ' ran' : ''}`;
    // What wraps is indented a little more than the start of its line.
    const indent = Math.max(0, tokens[0]?.text.search(/[^ ]|$/) ?? 0) + 2;
    const code = html`<code style="--indent:${indent}ch">${tokens.map(coloured)}</code>`;
    return html`<div class=${kind} data-line=${number} title=${hasRun ? 'This line ran' : nothing}>${code}</div>`;
  });
  return html`<div class="listing">${lines}</div>`;
}

const coloured = ({ kind, text }: Token) => (kind === 'plain' ? text : html`<span class="code-${kind}">${text}</span>`);

/** The lines from `first` to `last` of a file, without the indentation that they share. */
export function excerptListing(
  source: string,
  first: number,
  last: number,
  marked: readonly number[] = [],
  ran?: readonly number[],
) {
  const lines = source.split(/\r?\n/).slice(first - 1, last);
  const indent = Math.min(...lines.filter((line) => line.trim() !== '').map((line) => line.search(/\S/)));
  return listing(lines.map((line) => line.slice(indent)).join('\n'), { firstLine: first, marked, ran });
}
