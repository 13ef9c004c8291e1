/** The home page: a title, a way into the first lab and a running cluster, then a challenge, and then the chapters. */

import { chapterNumber, isAppendix } from '../../grading/loader/chapters.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { CHALLENGE_LIST } from './challenge-paths.ts';
import { CLUSTER_SCRIPT } from './home-cluster.ts';
import type { Rendered } from './markdown.ts';
import { bodyOf, frame, type Listed, langOf, type Page, type Site } from './pages.ts';
import { hasSlides, type Note, slidesPath } from './sources.ts';
import { wordsIn } from './words.ts';

/** The cluster that runs on the home page, and its chapter. */
export interface ShownCluster {
  readonly note: Note;
  readonly title: string;
}

/** HTML: the paragraph that follows the title, if there is one. */
export function leadOf(home: Rendered): string | undefined {
  const [, first] = bodyOf(home);
  return first?.startsWith('<p>') ? first : undefined;
}

export function homePage(site: Site, home: Page, shown: ShownCluster | undefined): string {
  const [title = '', ...blocks] = bodyOf(home);
  const lead = leadOf(home) ?? '';
  const challenges = home.blocks.filter(({ kind }) => kind === 'challenge').map(({ html }) => html);
  const rest = blocks.slice(lead === '' ? 0 : 1).filter((html) => !challenges.includes(html));
  const chapters = site.notes.filter(({ language }) => language === 'en').map((note) => chapterCard(site, note));
  const main = `<div class="hero"><div class="pitch">${title}${waysIn(site)}${lead}</div>${cluster(shown)}</div>
${yourLabs(site)}
${invitation(site)}${challenges.join('\n')}
${chapters.length === 0 ? '' : `<h2>Chapters</h2><ol class="chapters">${chapters.join('\n')}</ol>`}
${rest.join('\n')}`;
  return frame(site, home, home.title, main);
}

function invitation({ hasChallenges }: Site): string {
  if (!hasChallenges) return '';
  return `<h2>Break the protocol</h2>
<p class="invitation">In a challenge, you decide which messages arrive and which nodes crash. You need no code.
<a href="${CHALLENGE_LIST}">See all challenges</a>, from easy to hard.</p>`;
}

const lessonsOf = ({ handouts }: Site) => handouts.filter(({ kind, isReleased }) => kind === 'lesson' && isReleased);
const hasEditor = ({ editor }: Site): boolean => editor !== undefined && editor !== 'none';

/** The first of these buttons stands out. They come before the teacher's text, which may be of any length. */
function waysIn(site: Site): string {
  const [lab] = lessonsOf(site);
  const chapter = site.notes.find(({ isReleased }) => isReleased);
  const firstStep = hasEditor(site) ? `#step=${lab?.parts?.[0] ?? 'A'}1` : '';
  const links = [
    ...(lab ? [`<a href="${lab.page}${firstStep}">Start lab ${shortLab(lab.lab)}</a>`] : []),
    ...(chapter ? [`<a href="${chapter.page}">Read the notes</a>`] : []),
  ];
  const promise =
    lab && hasEditor(site) ? '<p class="promise">It runs in your browser, with nothing to install.</p>' : '';
  return `<p class="ways-in">${links.join(' ')}</p>${promise}`;
}

/** `home-progress.browser.ts` fills it in, and shows it to a visitor who has graded a lab. */
function yourLabs(site: Site): string {
  if (!hasEditor(site)) return '';
  const items = lessonsOf(site).map(
    ({ lab, page, title }) => `<li><a href="${page}">${title}</a><span data-lab="${lab}"></span></li>`,
  );
  return `<section class="your-labs" hidden><h2>Your labs</h2>
<p>This is where each lab stood when you last graded it in this browser.
To keep a copy, choose <b>Back up all labs</b> in a lab's Files menu.</p>
<ol>${items.join('\n')}</ol></section>`;
}

/** `home.browser.ts` starts it. */
function cluster(shown: ShownCluster | undefined): string {
  if (shown === undefined) return '';
  return `<figure class="live-cluster"><figcaption><a href="${shown.note.page}">${escaped(shown.title)}</a>
Tap or click a server to crash or restart it.</figcaption><div data-script="${CLUSTER_SCRIPT}"></div></figure>`;
}

function chapterCard({ handouts, notes }: Site, note: Listed<Note>): string {
  const { chapter, title, front } = note;
  const number = isAppendix(chapter) ? '' : `<span class="number">${chapterNumber(chapter)}</span>`;
  if (!note.isReleased)
    return `<li class="later"><h3>${number} ${title}</h3><p>Available from ${front.release}.</p></li>`;
  const labs = handouts.filter((it) => it.chapters.includes(chapter) && it.isReleased && it.kind === 'lesson');
  const translations = notes.filter((it) => it.chapter === chapter && it !== note);
  const forms = [
    ...labs.map((it) => `<a href="${it.page}">Lab ${shortLab(it.lab)}</a>`),
    ...(hasSlides(note) ? [`<a href="${slidesPath(note)}">Slides</a>`] : []),
    ...translations.map((it) => `<a href="${it.page}"${langOf(it.language, 'en')}>${wordsIn[it.language].name}</a>`),
  ];
  return `<li><h3>${number} <a href="${note.page}">${title}</a></h3><p>${escaped(front.summary ?? '')}</p>
<p class="forms">${forms.join(' · ')}</p></li>`;
}
