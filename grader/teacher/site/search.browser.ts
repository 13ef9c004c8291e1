/** Searches all pages, without a server. The index is loaded the first time the reader opens the search. */
import { html, render } from 'lit-html';
import MiniSearch from 'minisearch';
import { load } from './load.browser.ts';

/** Its strings are escaped. */
interface Section {
  readonly id: string;
  readonly page: string;
  readonly title: string;
  readonly text: string;
}

const letterSequences = (text: string): string[] =>
  text.match(/\p{Script=Han}+|(?:(?!\p{Script=Han})[\p{L}\p{N}])+/gu) ?? [];
const isHan = (run: string) => /^\p{Script=Han}/u.test(run);

/** Chinese has no spaces: each pair of adjacent characters counts as a word, and so does the last character. */
const searchTerms = (text: string, isQuery: boolean): string[] =>
  letterSequences(text).flatMap((run) => {
    if (!isHan(run)) return run;
    const pairs = [...run].map((sign, i, signs) => sign + (signs[i + 1] ?? ''));
    return isQuery && pairs.length > 1 ? pairs.slice(0, -1) : pairs;
  });

const unescaped = (markup: string): string =>
  markup.replace(
    /&(#\d+|#x\w+|\w+);/g,
    (entity) => new DOMParser().parseFromString(entity, 'text/html').body.textContent,
  );

async function loadIndex(root: string) {
  const decoded = ({ id, page, title, text }: Section) => ({
    id,
    page: unescaped(page),
    title: unescaped(title),
    text: unescaped(text),
  });
  const index = new MiniSearch<Section>({
    fields: ['title', 'text'],
    storeFields: ['page', 'title', 'text'],
    tokenize: (text) => searchTerms(text, false),
    searchOptions: {
      tokenize: (text) => searchTerms(text, true),
      prefix: true,
      combineWith: 'AND',
      boost: { title: 4 },
    },
  });
  index.addAll((await load<Section[]>(`${root}assets/search.js`)).map(decoded));
  return index;
}

/** The words around the first match. */
function excerptOf(text: string, terms: readonly string[]) {
  const lower = text.toLowerCase();
  const term = terms.find((it) => lower.includes(it)) ?? '';
  const at = lower.indexOf(term);
  const before = text.slice(Math.max(0, at - 50), at);
  const after = text.slice(at + term.length, at + 130);
  return html`${at > 50 ? '…' : ''}${before}<mark>${text.slice(at, at + term.length)}</mark>${after}…`;
}

export function offerSearch(button: HTMLElement, dialog: HTMLDialogElement): void {
  const { root = '', nothing = '' } = dialog.dataset;
  const part = <T extends HTMLElement>(selector: string) => dialog.querySelector(selector) as T; // the frame has it
  const input = part<HTMLInputElement>('input');
  const list = part('ul');
  let index: Promise<MiniSearch<Section>> | undefined;
  const open = () => {
    index ??= loadIndex(root);
    dialog.showModal();
  };
  button.hidden = false;
  button.addEventListener('click', open);
  addEventListener('keydown', (event) => {
    const isTyping =
      event.target instanceof Element && event.target.closest('input:not([type=range]), textarea, [contenteditable]');
    if (event.key !== '/' || dialog.open || isTyping) return;
    event.preventDefault();
    open();
  });
  input.addEventListener('input', async () => {
    const query = input.value.trim().toLowerCase();
    const found = (await index)?.search(query).slice(0, 20) ?? [];
    part('[role=status]').textContent = found.length === 0 && query !== '' ? nothing : '';
    const items = found.map(({ id, page, title, text, terms }) => {
      const where = page === title ? '' : html` <small>${page}</small>`;
      return html`<li><a href=${root + id}>${title}</a>${where}<p>${excerptOf(text, [query, ...terms])}</p></li>`;
    });
    render(items, list);
  });
  input.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' || event.isComposing) return;
    event.preventDefault();
    list.querySelector('a')?.click();
  });
  list.addEventListener('click', ({ target }) => target instanceof HTMLAnchorElement && dialog.close());
}
