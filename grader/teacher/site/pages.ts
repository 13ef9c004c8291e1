/** Lays out the pages: the shared frame, a chapter, a handout, a guide, the glossary and the references. */
import { chapterNumber, isAppendix } from '../../grading/loader/chapters.ts';
import { markupOf } from '../../views/picture/markup.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import type { Language } from '../../views/viewer/languages.ts';
import { headOf, type Policy } from '../../web/page/document.ts';
import { mark } from '../../web/page/mark.ts';
import { fontStyle } from './assets.ts';
import { CHALLENGE_LIST, challengePath } from './challenge-paths.ts';
import type { Rendered } from './markdown.ts';
import { type Heading, hrefOf, stripTags } from './rendering.ts';
import { hasSlides, type Note, type References, type Source, slidesPath } from './sources.ts';
import { wordsIn } from './words.ts';

export type Scheduled<S extends Source = Source> = S & { readonly isReleased: boolean };
/** What other pages know about a page, which need not have been rendered. */
export type Listed<S extends Source = Source> = Scheduled<S> & Pick<Rendered, 'title'>;
export type Page<S extends Source = Source> = Scheduled<S> & Rendered;

/** One of the two pages of a lab's handout. */
export interface Handout extends Source {
  readonly kind: 'lesson' | 'specification';
  readonly lab: string;
  /** The lab's chapters, with the main one first. */
  readonly chapters: readonly string[];
  /** The parts that the course file assigns, if it does not assign all. */
  readonly parts: readonly string[] | undefined;
}

/** Which tests the editor on a lab's page grades with. */
export type Editor = 'all-tests' | 'public-tests' | 'none';

export const HOME_PAGE = 'index.html';

/** Opens the label that only the pages of the instructors' edition have. */
export const INSTRUCTORS_LABEL = '<span class="edition">';

/** One edition of the site. */
export interface Site {
  readonly home: Listed;
  /** Originals and translations, including unreleased ones. */
  readonly notes: readonly Listed<Note>[];
  readonly handouts: readonly Listed<Handout>[];
  /** The students' guide, and then those that it links to. */
  readonly guides: readonly Listed[];
  readonly references: () => References;
  /** Whether pages link to the list of challenges. */
  readonly hasChallenges: boolean;
  readonly isForInstructors: boolean;
  /** See `Edition`. */
  readonly editor: Editor | undefined;
  /** Today: "2027-03-01". */
  readonly day: string;
}

type Place = Pick<Source, 'page' | 'language'>;

interface Head {
  /** HTML. */
  readonly title: string;
  /** The name of the page's style sheet and script in assets/. */
  readonly name: string;
  readonly policy: Policy | 'none';
}

export const documentOf = ({ page, language }: Place, { title, name, policy }: Head, body: string) => `<!doctype html>
<html lang="${wordsIn[language].tag}">
<head>
${headOf(title, policy)}
${fontStyle(page)}
<link rel="stylesheet" href="${hrefOf(page, `assets/${name}.css`)}">
${body.includes('class="katex"') ? `<link rel="stylesheet" href="${hrefOf(page, 'assets/math.css')}">` : ''}
<script defer src="${hrefOf(page, `assets/${name}.js`)}"></script>
</head>
<body>
${body}
</body>
</html>
`;

export const langOf = (language: Language, around: Language) =>
  language === around ? '' : ` lang="${wordsIn[language].tag}"`;

/** The released chapters, each in this language if it has been translated. */
export const chaptersOf = ({ notes }: Site, language: Language) =>
  notes
    .filter((note) => note.language === 'en' && note.isReleased)
    .map((note) => notes.find((it) => it.chapter === note.chapter && it.language === language) ?? note);

export function frame(
  site: Site,
  place: Place,
  title: string,
  main: string,
  headings: readonly Heading[] = [],
): string {
  const { page, language } = place;
  const words = wordsIn[language];
  const item = (to: string, html: string, more = '') =>
    `<li><a href="${hrefOf(page, to)}"${more}${to === page ? ' aria-current="page"' : ''}>${html}</a></li>`;
  const chapters = chaptersOf(site, language).map((it) => {
    const number = isAppendix(it.chapter) ? '' : `<span>${chapterNumber(it.chapter)}</span> `;
    return item(it.page, number + it.title, langOf(it.language, language));
  });
  const guides = site.guides.map((it) => item(it.page, it.title, langOf('en', language)));
  const sections = headings
    .filter(({ level }) => level === 2)
    .map(({ id, text }) => `<li><a href="#${id}">${text}</a></li>`);
  const list = (heading: string, items: readonly string[]) =>
    items.length === 0 ? '' : `<nav aria-label="${heading}"><p>${heading}</p><ul>${items.join('')}</ul></nav>`;
  const backMatter = [item('glossary.html', words.glossary), item('references.html', words.references)];
  const isHome = page === HOME_PAGE;
  // The home page lists the chapters itself.
  const lists = isHome
    ? [list(words.guides, guides), list(words.backMatter, backMatter)]
    : [list(words.contents, sections), list(words.chapters, [...chapters, ...backMatter]), list(words.guides, guides)];
  const name = `${markupOf(mark)}<span>${site.home.title}</span>`;
  const brand = `<a class="home" href="${hrefOf(page, HOME_PAGE)}"${langOf('en', language)}>${name}</a>`;
  const links = [
    ...(site.hasChallenges ? [`<a href="${hrefOf(page, CHALLENGE_LIST)}">${words.challenge.all}</a>`] : []),
    ...(isHome && main.includes(' data-lab="') ? ['<a href="#course">Labs</a>'] : []),
    ...(isHome && main.includes('id="chapters"') ? ['<a href="#chapters">Notes</a>'] : []),
  ];
  const body = `<a class="skip" href="#text">${words.skip}</a>
<header>${isHome ? '' : brand}
${site.isForInstructors ? `${INSTRUCTORS_LABEL}${words.edition}</span>` : ''}
${links.length === 0 ? '' : `<nav>${links.join(' ')}</nav>`}
<button type="button" id="search" hidden>${words.search}</button><button type="button" id="theme" hidden>${words.theme}</button></header>
<div class="columns">
<main id="text">${main}</main>
<aside>${lists.join('\n')}</aside>
</div>
<dialog aria-label="${words.search}" data-root="${hrefOf(page, '.') || '.'}/" data-nothing="${words.nothingFound}"><form method="dialog"><input type="search" aria-label="${words.search}" autofocus><button>${words.close}</button></form><p role="status"></p><ul></ul></dialog>`;
  const fullTitle = isHome ? title : `${title} · ${site.home.title}`;
  const policy = { loadsFiles: true, runsPrograms: /class="live-cluster"/.test(main) };
  return documentOf(place, { title: fullTitle, name: isHome ? 'home' : 'page', policy }, body);
}

/** The blocks that the page shows. */
export const bodyOf = ({ blocks }: Rendered): string[] =>
  blocks.flatMap(({ kind, html }) => (kind === 'slide' ? [] : html));

function bibliography(keys: Iterable<string>, references: References): string {
  const works = [...new Set(keys)].flatMap((key) => (references[key] ? [{ key, ...references[key] }] : []));
  const items = works
    .sort((a, b) => (a.label < b.label ? -1 : 1))
    .map((work) => {
      const title = work.url ? `<a href="${escaped(work.url)}">${escaped(work.title)}</a>` : escaped(work.title);
      return (
        `<li id="cite-${escaped(work.key)}"><b>${escaped(work.label)}</b> ${escaped(work.authors)}: ` +
        `<cite>${title}</cite>. ${escaped(work.in)}.</li>`
      );
    });
  return `<ul class="works" lang="en">${items.join('\n')}</ul>`;
}

export function chapterPage(site: Site, note: Page<Note>): string {
  const { page, language, chapter, front } = note;
  const words = wordsIn[language];
  const to = (target: string, html: string, more = '') => `<a href="${hrefOf(page, target)}"${more}>${html}</a>`;
  const forms = [
    ...(isAppendix(chapter) ? [] : [words.chapter(chapterNumber(chapter))]), // its title says what it is
    ...(hasSlides(note) ? [to(slidesPath(note), words.slides)] : []),
    ...site.handouts.flatMap((it) =>
      it.chapters.includes(chapter) && it.isReleased ? to(it.page, words[it.kind]) : [],
    ),
    ...site.notes.flatMap((it) =>
      it.chapter === chapter && it.file !== note.file
        ? to(it.page, wordsIn[it.language].name, langOf(it.language, language))
        : [],
    ),
  ];
  const isLater = (day: string | undefined): day is string => day !== undefined && day > site.day;
  const notices = [
    ...(note.lagsBehind === undefined ? [] : [words.lags]),
    ...(isLater(front.release) ? [words.unreleased(front.release)] : []),
    ...(isLater(front.answers) ? [words.answersFrom(front.answers)] : []),
  ].map((text) => `<p class="notice">${text}</p>`);
  const chapters = chaptersOf(site, language);
  const neighbourLinks = ([-1, 1] as const).flatMap((by) => {
    const other = chapters[chapters.findIndex(({ file }) => file === note.file) + by];
    if (other === undefined) return [];
    const direction = by < 0 ? words.previous : words.next;
    const title = `<span${langOf(other.language, language)}>${other.title}</span>`;
    return to(other.page, `<small>${direction}</small> ${title}`, ` rel="${by < 0 ? 'prev' : 'next'}"`);
  });
  const [title, ...rest] = bodyOf(note);
  const cited = note.cited.length === 0 ? [] : [{ level: 2, id: 'works-cited', text: words.references }];
  const works = cited.map(
    ({ id, text }) => `<h2 id="${id}">${text}</h2>${bibliography(note.cited, site.references())}`,
  );
  const main = `<p class="forms">${forms.join(' · ')}</p>${title}<p class="summary">${escaped(front.summary ?? '')}</p>
${[...challengeLinks(note), ...notices, ...rest, ...works].join('\n')}<p class="turns">${neighbourLinks.join('')}</p>`;
  return frame(site, note, note.title, main, [...note.headings, ...cited]);
}

/** One paragraph, or none. The challenges themselves may be many screens further down. */
function challengeLinks({ page, language, challenges }: Page<Note>): string[] {
  const links = [...challenges].map(
    ([id, title]) => `<a href="${hrefOf(page, challengePath(id))}"${langOf('en', language)}>${escaped(title)}</a>`,
  );
  const label = wordsIn[language].challenge.inChapter;
  return links.length === 0 ? [] : [`<p class="forms">${label}${links.join(' · ')}</p>`];
}

/** A section of a chapter that mentions a part of a lab. */
export interface LabMention {
  readonly note: Note;
  readonly section: Heading;
  readonly part: string;
}

/** A paragraph of links to the sections that mention this part; '' if there are none. */
export function notesOnPart(handout: Handout, part: string, mentions: readonly LabMention[]): string {
  const sections = mentions
    .filter((it) => it.part === part)
    .map(
      ({ note, section }) =>
        `<a href="${hrefOf(handout.page, note.page)}#${section.id}">${section.text}` +
        `${note.chapter === handout.chapters[0] ? '' : ` (${chapterNumber(note.chapter)})`}</a>`,
    );
  return sections.length === 0 ? '' : `<p class="forms">In the notes: ${[...new Set(sections)].join(' · ')}</p>`;
}

/** Each part of the lab links back to the sections that mention it. */
export function handoutText(handout: Handout & Rendered, mentions: readonly LabMention[]): string {
  const main = bodyOf(handout).map((html) => {
    const part = /^<h\d[^>]*>Part ([A-Z])\b/.exec(html)?.[1];
    return part === undefined ? html : `<span id="part-${part}"></span>${html}${notesOnPart(handout, part, mentions)}`;
  });
  return main.join('\n');
}

export const handoutPage = (site: Site, handout: Page<Handout>, mentions: readonly LabMention[]): string =>
  frame(site, handout, handout.title, handoutText(handout, mentions), handout.headings);

export const guidePage = (site: Site, guide: Page): string =>
  frame(site, guide, guide.title, bodyOf(guide).join('\n'), guide.headings);

/** The glossary is built from the chapters' definitions, so it cannot disagree with them. */
export function glossaryPage(site: Site, notes: readonly Page<Note>[]): string {
  const released = notes.filter(({ isReleased }) => isReleased);
  const lists = [...new Set(released.map(({ language }) => language))].map((language) => {
    const terms = released.flatMap((note) =>
      note.language === language ? note.terms.map((it) => ({ ...it, note })) : [],
    );
    // Code points do not give a useful order for Chinese, so its terms stay in chapter order.
    if (language === 'en')
      terms.sort((a, b) => (stripTags(a.term).toLowerCase() < stripTags(b.term).toLowerCase() ? -1 : 1));
    const items = terms.map(({ term, id, html, note }) => {
      const words = wordsIn[language];
      const chapter = isAppendix(note.chapter) ? words.appendix : words.chapter(chapterNumber(note.chapter));
      // Their URLs are relative to the chapter.
      const unlinked = html.replace(/<sup><a id="footnote.*?<\/sup>|<\/?a\b[^>]*>/g, '');
      return `<dt><a href="${note.page}#${id}">${term}</a> <small>${chapter}</small></dt><dd>${unlinked}</dd>`;
    });
    const heading = language === 'en' ? '' : `<h2>${wordsIn[language].glossary}</h2>`;
    return items.length === 0
      ? ''
      : `<section${langOf(language, 'en')}>${heading}<dl class="glossary">${items.join('\n')}</dl></section>`;
  });
  return frame(site, { page: 'glossary.html', language: 'en' }, 'Glossary', `<h1>Glossary</h1>${lists.join('')}`);
}

export function referencesPage(site: Site, notes: readonly Page<Note>[]): string {
  const cited = notes.flatMap((note) => (note.isReleased ? note.cited : []));
  const main = `<h1>References</h1>${bibliography(cited, site.references())}`;
  return frame(site, { page: 'references.html', language: 'en' }, 'References', main);
}
