/**
 * Builds the whole site in memory. It caches what it has rendered and simulated, so changing one note rebuilds only one
 * page.
 */

import { didYouMean } from '../../engine/base/nearest.ts';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { APPENDIX } from '../../grading/loader/chapters.ts';
import { listLabs } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { kitOf, rootFor } from '../../grading/loader/root.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { messageOf } from '../../web/playground/load-lab.ts';
import { partsIn, readCourseFile, releasedOn } from '../course/course-file.ts';
import { COURSE_FILE } from '../course/entries.ts';
import { guideFiles, MAIN_GUIDE, releasedGuide } from '../course/guides.ts';
import { checkDate } from '../course/period.ts';
import { today } from '../course/time.ts';
import { assetsOf } from './assets.ts';
import { type Figures, noFigures, simulateFigures } from './figures.ts';
import { homePage } from './home.ts';
import { type BuiltLab, buildLab } from './lab-assets.ts';
import { labPage } from './lab-page.ts';
import { leaksIn } from './leaks.ts';
import { type Rendered, render } from './markdown.ts';
import * as pages from './pages.ts';
import { Playgrounds } from './playgrounds.ts';
import { type Surroundings, textOf } from './rendering.ts';
import { slidesPage } from './slides.ts';
import {
  chaptersIn,
  homeFile,
  type Note,
  type Problem,
  readHome,
  readNotes,
  readReferences,
  readSource,
  referencesFile,
  type Source,
} from './sources.ts';

export interface Edition {
  /** Instructors get every chapter and every answer. Students get them on their release dates. */
  readonly readers: 'students' | 'instructors';
  /** Today: "2027-03-01". */
  readonly day: string;
  /** Only the handouts of these labs. Default: those that the course file, or else their chapter, releases. */
  readonly labs?: readonly string[] | undefined;
  /**
   * Which tests a lab's page grades with, or that it has no editor. With any value, the challenges and the home page's
   * cluster run. Default: nothing on the site runs a program, as in the student copy.
   */
  readonly editor?: pages.Editor | undefined;
}

export interface Built {
  /** Path in the site → content. With problems, the instructors' edition has gaps and the students' is empty. */
  readonly files: ReadonlyMap<string, string | Uint8Array>;
  readonly problems: readonly Problem[];
  /** Warnings for the author that do not prevent publishing. */
  readonly remarks: readonly Problem[];
  /** The sources outside `lectures/`. */
  readonly outside: readonly string[];
  /** Path in the course → text, for the code that the labs' pages contain. */
  readonly code: ReadonlyMap<string, string>;
  readonly chapters: { readonly all: number; readonly released: number; readonly answered: number };
}

/** In characters of JSON. The home page should load quickly. */
const ANIMATION_MAX = 200_000;

export class Publisher {
  readonly root: string;
  private readonly playgrounds: Playgrounds;
  private readonly figures = new Map<string, Figures>();
  private readonly rendered = new Map<string, { key: string; figures: Figures; result: Rendered }>();
  private readonly labs = new Map<string, BuiltLab>();
  /** Cached state that editing a note cannot change. */
  private fixed:
    | { labs: Manifest[]; references: Surroundings['references']; problems: Problem[]; simulated: Set<string> }
    | undefined;

  /** `root`: the folder that contains lectures/ and labs/. */
  constructor(root: string) {
    this.root = root;
    this.playgrounds = new Playgrounds(root);
  }

  /**
   * The value of `--date`, or else today in the course's time zone. Throws a UsageError if `typed` is far from the
   * course's dates. `build` reports any mistakes in the course file.
   */
  dayOf(typed?: string): string {
    const course = readCourseFile(this.root, () => {});
    checkDate(typed, course?.period);
    return typed ?? today(course?.timeZone);
  }

  /** Call this when any file other than a note has changed: figures, references, a snippet's source, an image. */
  forget(): void {
    this.fixed = undefined;
    this.rendered.clear();
  }

  /** The folder of the chapter that the user typed as "05", "5" or "raft-election". Throws a `UsageError`. */
  chapter(typed: string): string {
    const all = chaptersIn(this.root);
    const word = typed.replace(/^lectures\/|\/$/g, '');
    const found = all.filter((it) => (/^\d+$/.test(word) ? Number(shortLab(it)) === Number(word) : it.includes(word)));
    if (found[0] !== undefined && found.length === 1) return found[0];
    throw new UsageError(`"${typed}" does not match exactly one chapter. Available: ${all.join(', ')}.`);
  }

  async figuresOf(chapter: string): Promise<Figures> {
    const figures = await simulateFigures(this.root, chapter, this.figures.get(chapter));
    this.figures.set(chapter, figures);
    return figures;
  }

  /**
   * `only`: a chapter's folder. If given, only that chapter's figures are simulated and only its problems are reported.
   */
  async build(edition: Edition, only?: string): Promise<Built> {
    const problems: Problem[] = [];
    const site = await this.read(edition, problems, only);
    const files = new Map<string, string | Uint8Array>();
    const whole = new Map<string, string>();
    const add = (page: pages.Page, html: string) => {
      whole.set(page.file, html);
      if (page.isReleased)
        for (const [path, content] of [[page.page, html] as const, ...page.files]) files.set(path, content);
    };
    add(site.home, homePage(site));
    for (const handout of site.handouts) add(handout, pages.handoutPage(site, handout));
    for (const guide of site.guides) add(guide, pages.guidePage(site, guide));
    for (const note of site.notes) {
      add(note, pages.chapterPage(site, note));
      if (note.isReleased) files.set(pages.slidesPath(note), slidesOf(note));
    }
    const all = [site.home, ...site.notes, ...site.handouts, ...site.guides];
    files.set('glossary.html', pages.glossaryPage(site)).set('references.html', pages.referencesPage(site));
    files.set(
      'assets/search.js',
      `document.currentScript.data=[${all.flatMap((it) => (it.isReleased ? sectionsOf(it) : []))}]\n`,
    );
    problems.push(
      ...all.flatMap((page) => [...page.problems, ...brokenAnchors(page, whole, this.root)]),
      ...site.notes.flatMap((it) => mistranslations(it, site)),
    );
    if (!site.isForInstructors && problems.length === 0) problems.push(...this.leaks(files, all, site, edition));
    const code = await this.addLabPages(files, site, edition, problems);
    // These contain nothing from the notes, so they are not searched for leaks.
    for (const [path, content] of await assetsOf()) files.set(path, content);
    for (const lab of site.labsWithChallenges)
      for (const [path, content] of await this.playgrounds.challengeFiles(lab, problems)) files.set(path, content);
    // Any mistake may have turned an answer into ordinary text.
    if (!site.isForInstructors && problems.length > 0) files.clear();

    const isAsked = ({ file }: Problem) =>
      only === undefined || file.startsWith(`lectures/${only}/`) || !/^lectures\/[^/]+\//.test(file);
    const originals = site.notes.filter(({ language }) => language === 'en');
    const released = originals.filter(({ isReleased }) => isReleased);
    return {
      files,
      code,
      problems: problems
        .filter(isAsked)
        .sort((a, b) => (a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1)),
      remarks: site.notes.flatMap(lagOf).filter(isAsked),
      outside: [COURSE_FILE, ...all.flatMap(({ file, quoted }) => [file, ...quoted])].filter(
        (file) => !/^(lectures|\.\.)\//.test(file),
      ),
      chapters: {
        all: originals.length,
        released: released.length,
        answered: released.filter((it) => showsAnswers(it, edition)).length,
      },
    };
  }

  /** Replaces each released lesson with a page to work in. Returns `Built.code`. */
  private async addLabPages(
    files: Map<string, string | Uint8Array>,
    site: pages.Site,
    { editor = 'none' }: Edition,
    problems: Problem[],
  ): Promise<Built['code']> {
    const code = new Map<string, string>();
    const lessons = site.handouts.filter(
      ({ kind, isReleased }) => kind === 'lesson' && isReleased && editor !== 'none',
    );
    const ids = lessons.map(({ lab }) => lab);
    const labs = await Promise.all(ids.map((id) => this.builtLab(id, editor === 'all-tests')));
    for (const [place, lesson] of lessons.entries()) {
      const lab = labs[place] as BuiltLab | string; // one for each lesson
      if (typeof lab === 'string') {
        problems.push({ file: `labs/${lesson.lab}/lab.json`, line: 1, text: `The lab's page cannot be built. ${lab}` });
        continue;
      }
      const hasNotes = site.notes.some(({ chapter, isReleased }) => chapter === lesson.chapter && isReleased);
      const around = { title: lesson.title, course: site.home.title, parts: lesson.parts, hasNotes, labs: ids };
      files.set(lesson.page, labPage(lab, { ...around, lesson: pages.handoutText(site, lesson) }));
      for (const [path, content] of lab.assets) files.set(path, content);
      for (const [path, text] of lab.sources) code.set(path, text);
    }
    return code;
  }

  /** Resolves to a message if the lab has a mistake. The next build then tries again. */
  private async builtLab(id: string, hasHiddenTests: boolean): Promise<BuiltLab | string> {
    const key = `${id} ${hasHiddenTests}`;
    try {
      const lab = this.labs.get(key) ?? (await buildLab(loadManifest(id, this.root), hasHiddenTests));
      this.labs.set(key, lab);
      return lab;
    } catch (error) {
      return messageOf(error);
    }
  }

  private leaks(files: Built['files'], all: readonly pages.Page[], site: pages.Site, edition: Edition): Problem[] {
    const isAnswered = (page: pages.Page) =>
      site.notes.some((it) => it === page && it.isReleased && showsAnswers(it, edition));
    const sources = all.map((it) => ({ ...it, withheld: isAnswered(it) ? ['instructor'] : ['instructor', 'answer'] }));
    const quoted = [referencesFile, ...all.flatMap((it) => it.quoted)].map((file) => readSource(this.root, file) ?? '');
    quoted.push(readSource(kitOf(this.root), referencesFile) ?? '');
    return leaksIn(files, sources, [...quoted, ...site.notes.map(({ front }) => front.summary ?? '')]);
  }

  private async read(edition: Edition, problems: Problem[], only?: string): Promise<pages.Site> {
    const { root } = this;
    if (this.fixed === undefined) {
      const own: Problem[] = [];
      this.fixed = { labs: listLabs(root), references: readReferences(root, own), problems: own, simulated: new Set() };
    }
    const { labs, references, simulated } = this.fixed;
    problems.push(...this.fixed.problems);
    const chapters = chaptersIn(root, problems);
    for (const chapter of only === undefined ? chapters : [only]) {
      if (!simulated.has(chapter)) await this.figuresOf(chapter);
      simulated.add(chapter);
      const problem = this.figures.get(chapter)?.problem;
      if (problem !== undefined) problems.push(problem);
    }
    const isForInstructors = edition.readers === 'instructors';
    const course = readCourseFile(root, (line, text) => problems.push({ file: COURSE_FILE, line, text }));
    const released = edition.labs ?? (course && !isForInstructors ? releasedOn(edition.day, course).labs : undefined);
    const notes = chapters
      .flatMap((chapter) => readNotes(root, chapter, problems))
      .map((note) => ({ ...note, front: { ...note.front, ...course?.chapters.get(note.chapter) } }))
      .map((note) => ({ ...note, isReleased: isForInstructors || (note.front.release ?? '') <= edition.day }));
    const sourceOf = (file: string, page: string, otherwise: string) => {
      const text = readSource(root, file) ?? otherwise;
      return { file, page, language: 'en' as const, text };
    };
    const { text, cluster } = readHome(root, problems);
    const home = { file: homeFile, page: pages.HOME_PAGE, language: 'en' as const, text, isReleased: true };
    const handouts = labs.flatMap(({ id, lecture, title }) => {
      const isReleased = released?.includes(id) ?? notes.find((it) => it.chapter === lecture)?.isReleased ?? true;
      const parts = partsIn(course).parts?.[id];
      const common = { lab: id, chapter: lecture, parts, isReleased };
      return [
        { ...sourceOf(`labs/${id}/README.md`, `labs/${id}.html`, `# ${title}`), ...common, kind: 'lesson' },
        { ...sourceOf(`labs/${id}/spec.md`, `labs/${id}-spec.html`, `# ${title}`), ...common, kind: 'specification' },
      ] as const;
    });
    const releasedLabs = labs.filter(({ id }) => handouts.some(({ lab, isReleased }) => lab === id && isReleased));
    const guides = guidesOf(root, releasedLabs);
    const places = new Map(
      [home, ...notes, ...handouts, ...guides].map(({ file, page, isReleased }) => [file, { page, isReleased }]),
    );
    const playgrounds = await this.playgrounds.definitions(labs, problems);
    const running = edition.editor === undefined ? [] : releasedLabs.filter(({ id }) => playgrounds.has(id));
    const around = {
      playgrounds,
      runsChallenges: edition.editor !== undefined,
      root,
      references,
      labs,
      pages: places,
      isForInstructors,
      number: undefined,
      figures: noFigures,
      showsAnswers: false,
    };
    return {
      home: this.render(home, around),
      handouts: handouts.map((handout) => this.render(handout, around)),
      guides: guides.map((guide) => this.render(guide, around)),
      notes: notes.map((note) =>
        this.render(note, {
          ...around,
          number: note.chapter === APPENDIX ? 'A' : String(Number(shortLab(note.chapter))),
          figures: this.figures.get(note.chapter) ?? noFigures,
          showsAnswers: showsAnswers(note, edition),
        }),
      ),
      references,
      isForInstructors,
      editor: edition.editor,
      labsWithChallenges: running.filter(({ id }) => playgrounds.get(id)?.challenges?.length),
      shown: await this.shownRun(running, cluster, problems),
      day: edition.day,
    };
  }

  /** The example of the lab with the `wanted` number, or else of the first lab that has a short one. */
  private async shownRun(labs: readonly Manifest[], wanted: string | undefined, problems: Problem[]) {
    for (const lab of [...labs.filter(({ id }) => shortLab(id) === wanted), ...labs]) {
      const animation = await this.playgrounds.animation(lab, problems);
      if (animation !== undefined && JSON.stringify(animation).length <= ANIMATION_MAX) return { lab, animation };
    }
    return undefined;
  }

  private render<S extends Source>(source: S, around: Surroundings): S & Rendered {
    const { showsAnswers, isForInstructors, runsChallenges } = around;
    const key = JSON.stringify([source, showsAnswers, isForInstructors, runsChallenges, [...around.pages]]);
    const known = this.rendered.get(source.file);
    const result = known?.key === key && known.figures === around.figures ? known.result : render(source, around);
    this.rendered.set(source.file, { key, figures: around.figures, result });
    return { ...source, ...result };
  }
}

/** The guides that the course or its kit has. */
function guidesOf(root: string, released: readonly Manifest[]) {
  return guideFiles.flatMap((file) => {
    const whole = readSource(root, file);
    if (whole === undefined) return [];
    const page = file === MAIN_GUIDE ? 'labs/index.html' : file.replace(/\.md$/, '.html');
    return { file, page, language: 'en' as const, text: releasedGuide(file, whole, released), isReleased: true };
  });
}

const showsAnswers = ({ front }: Note, { readers, day }: Edition): boolean =>
  readers === 'instructors' || (front.answers !== undefined && front.answers <= day);

/** Caches something derived from a single page until that page is rendered again. */
function perPage<P extends pages.Page, T>(make: (page: P) => T): (page: P) => T {
  const made = new WeakMap<P['blocks'], T>();
  return (page) => {
    const result = made.get(page.blocks) ?? make(page);
    made.set(page.blocks, result);
    return result;
  };
}

const slidesOf = perPage(slidesPage);

/** For the search, as JSON: the URL, the titles and the text of each section. */
const sectionsOf = perPage((page: pages.Page) =>
  pages
    .bodyOf(page)
    .join('')
    .split(/(?=<h[1-3] id=")/)
    .map((html) => {
      const [heading = '', id = ''] = /^<h[1-3] id="(.*?)">.*?<\/h\d>/.exec(html) ?? [];
      const text = textOf(html.slice(heading.length));
      return JSON.stringify({ id: `${page.page}#${id}`, page: page.title, title: textOf(heading), text });
    }),
);

/** `whole`: source file → its page. */
function brokenAnchors({ file: from, links }: pages.Page, whole: ReadonlyMap<string, string>, root: string): Problem[] {
  return links.flatMap(({ line, file, anchor }) => {
    // A course may replace a guide with its own, which need not have the sections that the kit's pages link to.
    if (file !== from && guideFiles.includes(file) && rootFor(file, root) !== kitOf(root)) return [];
    const html = whole.get(file) ?? '';
    if (html.includes(` id="${anchor}"`)) return [];
    const anchors = [...html.matchAll(/ id="(.*?)"/g)].map(([, id = '']) => id);
    return [{ file: from, line, text: `${file} has no anchor #${anchor}.${didYouMean(anchor, anchors)}` }];
  });
}

/** An up-to-date translation has the figures of its original. If it has all the exercises, it has their answers too. */
function mistranslations(note: pages.Page<Note>, { notes }: pages.Site): Problem[] {
  const original = notes.find(({ chapter }) => chapter === note.chapter) ?? note;
  if (note.lagsBehind !== undefined) return [];
  const count = (name: string, { text }: Note) => text.match(new RegExp(`^:::+ ?${name}\\b`, 'gm'))?.length ?? 0;
  const wanted = count('answer', original);
  const found = count('answer', note);
  const texts: string[] = [];
  if (String(original.figures) !== String(note.figures))
    texts.push(`The original has different figures: ${original.figures.join(', ')}.`);
  if (found < wanted && count('exercise', note) >= count('exercise', original))
    texts.push(
      `The original has ${wanted} :::answer, but this translation has ${found}, so an answer may be in plain view. ` +
        'To omit one, leave its :::answer empty.',
    );
  return texts.map((text) => ({ file: note.file, line: 1, text }));
}

function lagOf({ file, lagsBehind }: Note): Problem[] {
  const text =
    `The original has changed, and the page now shows a notice. When the translation is up to date, write "original: ` +
    `${lagsBehind}".`;
  return lagsBehind === undefined ? [] : [{ file, line: 1, text }];
}
