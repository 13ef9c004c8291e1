/**
 * Turns a chapter into reveal.js slides. Each visual block gets a slide, and the prose around it becomes the speaker
 * notes.
 */

import { APPENDIX } from '../../grading/loader/chapters.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { escaped } from '../../views/viewer/svg.ts';
import { documentOf, type Page, slidesPath } from './pages.ts';
import { type Block, hrefOf, textOf } from './rendering.ts';
import type { Note } from './sources.ts';
import { wordsIn } from './words.ts';

const shownKinds = new Set(
  'slide figure definition theorem proof exercise challenge facts snippet table code blockKatex'.split(' '),
);

/** A numbered list is usually an algorithm; other lists are prose. */
const isShown = ({ kind, html }: Block): boolean => shownKinds.has(kind) || html.startsWith('<ol');

interface Slide {
  readonly html: string;
  readonly notes: string[];
}

function piecesOf({ kind, html }: Block): string[] {
  // A challenge is played in the notes. Its slide has only the title and the task.
  if (kind === 'challenge') return [html.replace(/<p class="try">[\s\S]*/, '</div>')];
  if (kind !== 'facts') return [html];
  // A table of facts is too much for one slide: each fact gets its own.
  return (html.match(/<tr><th scope="row">[\s\S]*?<\/tr>/g) ?? []).map((row) => `<table class="facts">${row}</table>`);
}

/** The prose before a block leads up to it; prose after the last block stays with that block. */
function sectionSlides([heading, ...blocks]: readonly Block[]): Slide[] {
  const title = `<h2>${textOf(heading?.html ?? '')}</h2>`;
  const slides: Slide[] = [];
  const notes: string[] = [];
  for (const block of blocks) {
    if (!isShown(block)) notes.push(textOf(block.html));
    else
      for (const html of piecesOf(block))
        slides.push({ html: `${title}<div class="fitted">${html}</div>`, notes: notes.splice(0) });
  }
  slides.at(-1)?.notes.push(...notes);
  return slides.length > 0 ? slides : [{ html: `<div class="cover">${title}</div>`, notes }];
}

export function slidesPage(note: Page<Note>): string {
  const words = wordsIn[note.language];
  const page = slidesPath(note);
  const back = hrefOf(page, note.page);
  const sections: Block[][] = [];
  for (const block of note.blocks) {
    if (block.kind === 'heading') sections.push([]);
    if (block.kind !== 'footnotes') sections.at(-1)?.push(block);
  }
  const [[first = { html: '', notes: [] }, ...opening] = [], ...others] = sections.map(sectionSlides);
  const number = note.chapter === APPENDIX ? '' : `<p>${words.chapter(shortLab(note.chapter))}</p>`;
  const cover = `<div class="cover">${number}<h1>${note.title}</h1>
<p>${escaped(note.front.summary ?? '')}</p><p class="keys">${words.keys} · <a href="${back}">${words.toNotes}</a></p></div>`;
  const isBare = first.html.startsWith('<div class="cover">');
  const slideOf = ({ html, notes }: Slide) => {
    const spoken = notes.map((text) => `<p>${text}</p>`).join('');
    return `<section>${html.replaceAll('href="#', `href="${back}#`)}<aside class="notes">${spoken}</aside></section>`;
  };
  // In the overview, each section of the chapter is a column.
  const slides = [
    [{ html: cover, notes: first.notes }, ...(isBare ? [] : [{ ...first, notes: [] }]), ...opening],
    ...others,
  ].map((column) => `<section class="column">${column.map(slideOf).join('\n')}</section>`);
  const body = `<main><div class="reveal"><div class="slides">\n${slides.join('\n')}\n</div></div></main>`;
  // The speaker view of reveal.js is a window with an inline script, which a content security policy would block.
  const head = { title: `${words.slides}: ${note.title}`, name: 'slides', policy: 'none' } as const;
  return documentOf({ page, language: note.language }, head, body);
}
