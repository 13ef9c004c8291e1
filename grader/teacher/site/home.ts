/** The home page: a title, two ways in and a running cluster, then the map of the course, and then the chapters. */

import { chapterNumber, isAppendix } from '../../grading/loader/chapters.ts';
import { markupOf } from '../../views/picture/markup.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { mark } from '../../web/page/mark.ts';
import { challengePath } from './challenge-paths.ts';
import { CLUSTER_SCRIPT } from './home-cluster.ts';
import { mapMarkup, stationsOf } from './home-map.ts';
import type { Rendered } from './markdown.ts';
import { bodyOf, frame, type Listed, langOf, type Page, type Site } from './pages.ts';
import { stripTags } from './rendering.ts';
import { hasSlides, type Note, slidesPath } from './sources.ts';
import { wordsIn } from './words.ts';

/** The cluster that runs on the home page, and its chapter. */
export interface ShownCluster {
  readonly note: Note;
  readonly title: string;
}

/** The page's first challenge, which becomes its main button. */
export interface Invitation {
  readonly id: string;
  readonly title: string;
  readonly fewestMoves: number;
}

/** A longer title than this, in characters, is set smaller. */
const SHORT_TITLE_MAX = 12;

/** HTML: the paragraph that follows the title, if there is one. */
export function leadOf(home: Rendered): string | undefined {
  const [, first] = bodyOf(home);
  return first?.startsWith('<p>') ? first : undefined;
}

export function homePage(
  site: Site,
  home: Page,
  shown: ShownCluster | undefined,
  invitation: Invitation | undefined,
): string {
  const [title = '', ...blocks] = bodyOf(home);
  const lead = leadOf(home) ?? '';
  const box = invitation && home.blocks.find(({ kind, html }) => kind === 'challenge' && html !== '')?.html;
  const rest = blocks.slice(lead === '' ? 0 : 1).filter((html) => html !== box);
  const size = stripTags(home.title).length > SHORT_TITLE_MAX ? ' long' : '';
  const chapters = originalsOf(site)
    .map((note) => chapterItem(site, note))
    .join('\n');
  const main = `<div class="hero"><div class="pitch"><div class="brand${size}">${markupOf(mark)}${title}</div>
${lead}${waysIn(site, invitation)}</div>${cluster(shown)}</div>
${courseMap(site)}
${chapters === '' ? '' : `<h2 id="chapters">Notes and slides</h2><ol class="chapters">${chapters}</ol>`}
${rest.join('\n')}`;
  return frame(site, home, home.title, main);
}

const originalsOf = ({ notes }: Site) => notes.filter(({ language }) => language === 'en');
const lessonsOf = ({ handouts }: Site) => handouts.filter(({ kind, isReleased }) => kind === 'lesson' && isReleased);
const hasEditor = ({ editor }: Site): boolean => editor !== undefined && editor !== 'none';

/** Two buttons, of which the first stands out. */
function waysIn(site: Site, invitation: Invitation | undefined): string {
  const lessons = lessonsOf(site);
  const first = stationsOf(originalsOf(site), lessons).find(({ lab }) => lab !== undefined);
  const lesson = lessons.find(({ lab }) => lab === first?.lab);
  const chapter = site.notes.find(({ isReleased }) => isReleased);
  const links: string[] = [];
  if (invitation !== undefined) {
    const { id, title, fewestMoves } = invitation;
    const moves = fewestMoves === 1 ? '1 move' : `${fewestMoves} moves`;
    links.push(`<a class="play" href="${challengePath(id)}">${escaped(title)} in ${moves}</a>`);
  }
  if (lesson !== undefined) {
    const firstStep = hasEditor(site) ? `#step=${lesson.parts?.[0] ?? 'A'}1` : '';
    links.push(`<a id="next-lab" href="${lesson.page}${firstStep}">Start the first lab</a>`);
  }
  if (chapter !== undefined) links.push(`<a href="${chapter.page}">Read the notes</a>`);
  const promise = lesson && hasEditor(site) ? '<p class="promise">In your browser, with nothing to install.</p>' : '';
  return `<p class="ways-in">${links.slice(0, 2).join(' ')}</p>${promise}`;
}

function courseMap(site: Site): string {
  const stations = stationsOf(originalsOf(site), lessonsOf(site));
  if (stations.length === 0) return '';
  const backup = `<p id="kept-here" hidden>The map shows where each lab stood when you last graded it in this browser.
To keep a copy, choose <b>Back up all labs</b> in a lab's Files menu.</p>`;
  const key = '<p class="key"><span class="lab">Lab</span> <span>Notes only</span></p>';
  return `<nav class="course" aria-labelledby="course"><h2 id="course">The course</h2>
${stations.some(({ lab }) => lab !== undefined) ? key : ''}
${mapMarkup(stations)}${hasEditor(site) ? backup : ''}</nav>`;
}

/** `home.browser.ts` starts it. */
function cluster(shown: ShownCluster | undefined): string {
  if (shown === undefined) return '';
  return `<figure class="live-cluster"><figcaption><a href="${shown.note.page}">${escaped(shown.title)}</a>
</figcaption><div data-script="${CLUSTER_SCRIPT}"></div></figure>`;
}

function chapterItem(site: Site, note: Listed<Note>): string {
  const { chapter, title, front } = note;
  const number = isAppendix(chapter) ? '' : `<span class="number">${chapterNumber(chapter)}</span>`;
  if (!note.isReleased) return `<li>${number}<h3>${title}</h3><p>Available from ${front.release}.</p></li>`;
  const labs = lessonsOf(site).filter((it) => it.chapters.includes(chapter));
  const translations = site.notes.filter((it) => it.chapter === chapter && it !== note);
  const forms = [
    ...labs.map((it) => `<a href="${it.page}">Lab ${shortLab(it.lab)}</a>`),
    ...(hasSlides(note) ? [`<a href="${slidesPath(note)}">Slides</a>`] : []),
    ...translations.map((it) => `<a href="${it.page}"${langOf(it.language, 'en')}>${wordsIn[it.language].name}</a>`),
  ];
  return `<li>${number}<h3><a href="${note.page}">${title}</a></h3><p>${escaped(front.summary ?? '')}</p>
<p class="forms">${forms.join(' · ')}</p></li>`;
}
