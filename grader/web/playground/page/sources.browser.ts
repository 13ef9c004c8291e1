/** Text that points at files: the problems in a program, and links to its lines and to the pages of the course. */
import { html, nothing } from 'lit-html';
import type { Problem } from '../../../grading/compiler/program.ts';
import type { Player } from './player.browser.ts';

const PROBLEMS_MAX = 3;

/** "labs/NN-name/spec.md#rule" or "server.ts:12". The group makes `split` keep what it matches. */
const reference = /((?:labs|lectures)\/[\w./-]+\.md(?:#[\w-]+)?|[\w./-]+\.ts:\d+(?::\d+)?)/;

/** Shows what is in backticks as code, and turns paths into links, as far as the page can follow them. */
export function withLinks(player: Player, text: string) {
  const linked = (prose: string) => prose.split(reference).map((it, i) => (i % 2 === 0 ? it : linkTo(player, it)));
  return text.split(/`([^`]+)`/).map((it, i) => (i % 2 === 0 ? linked(it) : html`<code>${it}</code>`));
}

function linkTo({ options, program }: Player, text: string) {
  const [path = '', line] = text.split(':');
  if (line === undefined) {
    const href = options.hrefOf?.(path);
    return href === undefined ? text : html`<a href=${href} target="_blank" rel="noopener">${text}</a>`;
  }
  const { openSource } = options;
  if (openSource === undefined || program === undefined) return text;
  const file = path.startsWith(`${program.folder}/`) ? path.slice(program.folder.length + 1) : path;
  const open = () => openSource({ file, line: Number(line) });
  return html`<button type="button" class="place" @click=${open}>${file}${text.slice(path.length)}</button>`;
}

export function problemList(player: Player, problems: readonly Problem[]) {
  const more = problems.length - PROBLEMS_MAX;
  return html`<div class="card failed"><h2>The program cannot run yet</h2>
    ${problems.slice(0, PROBLEMS_MAX).map((it) => problemOf(player, it))}
    ${more > 0 ? html`<p>There are ${problems.length} problems in all. Fix these first.</p>` : nothing}</div>`;
}

function problemOf(player: Player, { file, line, column, source, text, fix }: Problem) {
  const place = [file, line, column].filter(Boolean).join(':');
  return html`<p><b>${withLinks(player, place)}</b> ${withLinks(player, text)}</p>
    ${source === '' ? nothing : html`<pre>${source.trim()}</pre>`}
    ${fix === '' ? nothing : html`<p>Fix: ${withLinks(player, fix)}</p>`}`;
}
