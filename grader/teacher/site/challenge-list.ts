/** Finds the challenges of an edition, and puts them in order. It loads their definitions, but searches nothing. */
import type { Manifest } from '../../grading/course/manifest.ts';
import { chapterNumber, chaptersOfLab, isAppendix } from '../../grading/loader/chapters.ts';
import { playgroundEntry } from '../../grading/loader/load-playground.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { buildLabel, stepFragment } from '../../web/playground/challenge/markup.ts';
import { chapterOrigin, labOrigin, type SiteChallenge } from './challenge-box.ts';
import { CHALLENGE_LIST, challengeAnchor, challengePath } from './challenge-paths.ts';
import { challengesEntry } from './chapter-challenges.ts';
import type { Sources } from './edition.ts';
import { chaptersOf, type Site } from './pages.ts';
import type { Playgrounds } from './playgrounds.ts';
import { type Problem, readSource } from './sources.ts';

/** Where to read about a challenge: its chapter, or its lab if the edition has no such chapter. */
interface Topic {
  /** Both are HTML: "Raft: elections", and "Chapter 05 · Raft: elections". */
  readonly title: string;
  readonly fullTitle: string;
  readonly page: string;
  /** Undefined if that page does not include the challenge. */
  readonly anchor: string | undefined;
  /** Its position in the course. */
  readonly place: number;
}

export interface ListedChallenge extends SiteChallenge {
  readonly topic: Topic;
  /** For a lab's challenge: the address of its step of the lesson, from the site's root, and what its button says. */
  readonly build?: { readonly page: string; readonly fragment: string; readonly text: string };
}

interface Definition {
  readonly id: string;
  readonly file: string;
}

/** Every page's header needs this, so it only reads the files: loading them all would delay the first page. */
export function definesChallenges(root: string, { notes, releasedLabs }: Sources): boolean {
  const files = [
    ...releasedLabs.map(({ id }) => playgroundEntry(id)),
    ...notes.filter(({ isReleased }) => isReleased).map(({ chapter }) => challengesEntry(chapter)),
  ];
  return files.some((file) => /\bchallenges\b/.test(readSource(root, file) ?? ''));
}

/** The released challenges, from easy to hard. The ids of the others are checked too, long before their release. */
export async function listChallenges(
  site: Site,
  labs: readonly Manifest[],
  playgrounds: Playgrounds,
  problems: Problem[],
): Promise<ListedChallenge[]> {
  const definitions: Definition[] = [];
  const released: ListedChallenge[] = [];
  for (const lab of labs) {
    const lesson = site.handouts.find((it) => it.lab === lab.id && it.kind === 'lesson');
    const origin = labOrigin(lab.id, site.editor !== undefined);
    for (const defined of (await playgrounds.definition(lab, problems))?.challenges ?? []) {
      definitions.push({ id: defined.id, file: playgroundEntry(lab.id) });
      if (!lesson?.isReleased) continue;
      const challenge = { ...defined, origin };
      const topic = chapterTopic(site, chaptersOfLab(lab), challenge) ?? {
        title: escaped(lab.title),
        fullTitle: lesson.title,
        page: lesson.page,
        anchor: undefined,
        place: site.notes.length,
      };
      const text = buildLabel(origin.number, defined.step);
      const build = { page: lesson.page, fragment: fragmentOf(site, lesson.text, defined.step), text };
      released.push({ ...challenge, topic, build });
    }
  }
  for (const { chapter } of site.notes.filter(({ language }) => language === 'en')) {
    for (const defined of (await playgrounds.ofChapter(chapter, problems)) ?? []) {
      definitions.push({ id: defined.id, file: challengesEntry(chapter) });
      const challenge = { ...defined, origin: chapterOrigin(chapter) };
      const topic = chapterTopic(site, [chapter], challenge);
      if (topic !== undefined) released.push({ ...challenge, topic });
    }
  }
  problems.push(...definitions.flatMap((it) => problemsOfId(it, definitions)));
  return released.filter(({ id }) => canNamePage(id)).sort(easierFirst);
}

/** Without an editor, a lesson is an ordinary page, whose headings have the anchors that GitHub would give them. */
function fragmentOf({ editor }: Site, lesson: string, step: string | undefined): string {
  if (editor !== 'none' || step === undefined) return stepFragment(step);
  const [, heading = ''] = new RegExp(`^### (${step} .*)`, 'm').exec(lesson) ?? [];
  return `#${heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')}`;
}

const tutorialRank = ({ tutorial }: ListedChallenge): number => (tutorial === undefined ? 1 : 0);

const easierFirst = (a: ListedChallenge, b: ListedChallenge): number =>
  tutorialRank(a) - tutorialRank(b) || a.difficulty - b.difficulty || a.topic.place - b.topic.place;

/** Of these chapters, the one that includes the challenge, or else the first. Undefined if none is released. */
function chapterTopic(site: Site, chapters: readonly string[], { id, origin }: SiteChallenge): Topic | undefined {
  const released = chaptersOf(site, 'en');
  const notes = chapters.flatMap((chapter) => released.filter((it) => it.chapter === chapter));
  const including = notes.find(({ text }) =>
    [...text.matchAll(/:: ?challenge +\S+ +(\S+)/g)].some(([, included]) => included === id),
  );
  const note = including ?? notes[0];
  if (note === undefined) return undefined;
  const { chapter, title, page } = note;
  return {
    title,
    fullTitle: isAppendix(chapter) ? title : `Chapter ${chapterNumber(chapter)} · ${title}`,
    page,
    anchor: including && challengeAnchor(origin.number, id),
    place: released.indexOf(note),
  };
}

/** Upper case is ruled out because some file systems ignore case. */
const canNamePage = (id: string): boolean => /^[a-z0-9-]+$/.test(id) && challengePath(id) !== CHALLENGE_LIST;

/** A clash is reported for both files, because `lectures check` may be looking at only one of them. */
function problemsOfId(definition: Definition, all: readonly Definition[]): Problem[] {
  const { id, file } = definition;
  if (!canNamePage(id)) {
    const text =
      `The challenge "${id}" needs another id, because the id names its page. ` +
      'Use lower-case letters, digits and hyphens, and not "index".';
    return [{ file, line: 1, text }];
  }
  const other = all.find((it) => it !== definition && it.id === id);
  if (other === undefined) return [];
  const text =
    `${other.file} also has a challenge "${id}", and only one can have the page ${challengePath(id)}. ` +
    'Change one of the ids, and the ::challenge lines that name it.';
  return [{ file, line: 1, text }];
}
