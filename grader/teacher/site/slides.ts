/** Makes a chapter's reveal.js slides: from its slides.md, or else from its notes. */

import { chapterNumber, isAppendix } from '../../grading/loader/chapters.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { documentOf, type Page } from './pages.ts';
import { type Block, hrefOf, stripTags } from './rendering.ts';
import { narrationFromCaption, unfoldingFigure } from './slide-figures.ts';
import { type Note, slidesPath } from './sources.ts';
import { type Words, wordsIn } from './words.ts';

/** All three are HTML. */
interface Slide {
  readonly title: string;
  content: string;
  notes: string;
}

/** A challenge's slide only states it. The title links to the page where it is played. */
const contentOf = ({ kind, html }: Block): string =>
  kind === 'challenge' ? html.replace(/<p class="try">[\s\S]*/, '</div>') : html;

/** `blocks`: those of a slides.md. */
export function writtenSlides(blocks: readonly Block[]): Slide[] {
  const slides: Slide[] = [];
  for (const block of blocks) {
    const title = /^<h2[^>]*>([\s\S]*)<\/h2>/.exec(block.html)?.[1];
    const slide = slides.at(-1);
    if (title !== undefined) slides.push({ title, content: '', notes: '' });
    else if (slide !== undefined) slide[block.kind === 'notes' ? 'notes' : 'content'] += contentOf(block);
  }
  // An edition may withhold all of a slide's content, such as the challenge of a lab that is not released.
  return slides.filter(({ content }) => content.trim() !== '');
}

const shownKinds = new Set(
  'slide algorithm definition theorem proof exercise challenge snippet table code blockKatex list'.split(' '),
);

/** The content of each slide that a block of the notes becomes. Prose becomes none. */
function piecesOf(block: Block, note: Page<Note>): string[] {
  const { kind, html } = block;
  const words = wordsIn[note.language];
  if (kind === 'figure')
    return [...note.published.values()]
      .filter(({ id }) => html.includes(` id="${id}"`))
      .map((figure) => unfoldingFigure(figure, narrationFromCaption(figure, words), words));
  if (kind === 'facts') {
    const rows = html.match(/<tr><th scope="row">[\s\S]*?<\/tr>/g) ?? [];
    return rows.map((row) => `<table class="facts">${row}</table>`);
  }
  return shownKinds.has(kind) || html.startsWith('<p><img') ? [contentOf(block)] : [];
}

/**
 * Each visual block of the notes gets a slide. The prose before it becomes its speaker notes, and so does the prose
 * after the last block of a section.
 */
export function derivedSlides(note: Page<Note>): Slide[] {
  const sections: Block[][] = [];
  for (const block of note.blocks) {
    if (block.kind === 'heading') sections.push([]);
    if (block.kind !== 'footnotes') sections.at(-1)?.push(block);
  }
  return sections.flatMap(([heading, ...blocks]) => {
    const title = stripTags(heading?.html ?? '');
    const slides: Slide[] = [];
    const prose: string[] = [];
    for (const block of blocks) {
      const pieces = piecesOf(block, note);
      if (pieces.length === 0) prose.push(`<p>${stripTags(block.html)}</p>`);
      for (const content of pieces) slides.push({ title, content, notes: prose.splice(0).join('') });
    }
    const last = slides.at(-1);
    if (last !== undefined) last.notes += prose.join('');
    return slides;
  });
}

/** Any chapter may be a class's first, so every deck explains the notation before its first diagram. */
function withLegend(slides: readonly Slide[], { legend }: Words): readonly Slide[] {
  const first = slides.findIndex(({ content }) => content.includes('class="unfolding" data-run='));
  if (first < 0) return slides;
  const content = `<ul>${legend.points.map((point) => `<li>${point}</li>`).join('')}</ul>`;
  return slides.toSpliced(first, 0, { title: legend.title, content, notes: legend.notes });
}

export function slidesPage(note: Page<Note>, slides: readonly Slide[]): string {
  const words = wordsIn[note.language];
  const page = slidesPath(note);
  const back = hrefOf(page, note.page);
  const number = isAppendix(note.chapter) ? '' : `<p>${words.chapter(chapterNumber(note.chapter))}</p>`;
  const links = `<a href="?print-pdf">${words.print}</a> · <a href="${back}">${words.toNotes}</a>`;
  const cover = `<section><div class="cover">${number}<h1>${note.title}</h1>
<p data-summary>${escaped(note.front.summary ?? '')}</p><p class="keys">${words.keys} · ${links}</p></div></section>`;
  const sections = withLegend(slides, words).map(
    ({ title, content, notes }) =>
      `<section><div class="title fitted"><h2>${title}</h2></div><div class="content fitted">${content}</div>` +
      `<aside class="notes">${notes}</aside></section>`,
  );
  const all = [cover, ...sections].join('\n').replaceAll('href="#', `href="${back}#`);
  const body = `<main><div class="reveal"><div class="slides">\n${all}\n</div></div></main>`;
  // The speaker view of reveal.js is a window with an inline script, which a content security policy would block.
  const head = { title: `${words.slides}: ${note.title}`, name: 'slides', policy: 'none' } as const;
  return documentOf({ page, language: note.language }, head, body);
}
