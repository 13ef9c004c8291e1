/** Decides which pages an edition of the site has. It reads their sources, but renders and simulates nothing. */
import type { Manifest } from '../../grading/course/manifest.ts';
import { chaptersOfLab } from '../../grading/loader/chapters.ts';
import { partsIn, readCourseFile, releasedOn } from '../course/course-file.ts';
import { COURSE_FILE } from '../course/entries.ts';
import { guideFiles, MAIN_GUIDE, releasedGuide } from '../course/guides.ts';
import { withTitle } from './course-title.ts';
import { type Editor, type Handout, HOME_PAGE, type Scheduled } from './pages.ts';
import {
  chaptersIn,
  type Deck,
  homeFile,
  type Note,
  type Problem,
  readDeck,
  readHome,
  readNotes,
  readSource,
} from './sources.ts';

export interface Edition {
  /** Instructors get every chapter and every answer. Students get them on their release dates. */
  readonly readers: 'students' | 'instructors';
  /** Today: "2027-03-01". */
  readonly day: string;
  /** Only the handouts of these labs. Default: those that the course file, or else their chapter, releases. */
  readonly labs?: readonly string[] | undefined;
  /**
   * Which tests a lab's page grades with, or that it has no editor. With any value, the labs' challenges run.
   * Default: only the chapters' own challenges run, as in the student copy.
   */
  readonly editor?: Editor | undefined;
  /** Where the site will be published: "https://example.org/course/". Only link previews need it. */
  readonly url?: string | undefined;
}

/** The sources of all pages, including unreleased ones. */
export interface Sources {
  readonly home: Scheduled;
  readonly notes: readonly Scheduled<Note>[];
  readonly decks: readonly Scheduled<Deck>[];
  readonly handouts: readonly Scheduled<Handout>[];
  readonly guides: readonly Scheduled[];
  readonly releasedLabs: readonly Manifest[];
  /** See `readHome`. */
  readonly cluster: string | undefined;
}

/** Adds the mistakes that it finds to `problems`. */
export function readEdition(root: string, edition: Edition, labs: readonly Manifest[], problems: Problem[]): Sources {
  const chapters = chaptersIn(root, problems);
  const isForInstructors = edition.readers === 'instructors';
  const course = readCourseFile(root, (line, text) => problems.push({ file: COURSE_FILE, line, text }));
  const released = edition.labs ?? (course && !isForInstructors ? releasedOn(edition.day, course).labs : undefined);
  const notes = (course?.contents ?? chapters)
    .flatMap((chapter) => readNotes(root, chapter, problems))
    .map((note) => ({ ...note, front: { ...note.front, ...course?.chapters.get(note.chapter) } }))
    .map((note) => ({ ...note, isReleased: isForInstructors || (note.front.release ?? '') <= edition.day }));
  const decks = notes.flatMap((note) => {
    const deck = readDeck(root, note);
    return deck === undefined ? [] : { ...deck, isReleased: note.isReleased };
  });
  const englishSource = (file: string, page: string, otherwise: string) => {
    const text = readSource(root, file) ?? otherwise;
    return { file, page, language: 'en' as const, text };
  };
  const { text: written, cluster } = readHome(root, problems);
  const text = withTitle(written, course?.title);
  const home = { file: homeFile, page: HOME_PAGE, language: 'en' as const, text, isReleased: true };
  const handouts = labs.flatMap((lab) => {
    const { id, lecture, title } = lab;
    const isReleased = released?.includes(id) ?? notes.find((it) => it.chapter === lecture)?.isReleased ?? true;
    const parts = partsIn(course).parts?.[id];
    const common = { lab: id, chapters: chaptersOfLab(lab), parts, isReleased };
    return [
      { ...englishSource(`labs/${id}/README.md`, `labs/${id}.html`, `# ${title}`), ...common, kind: 'lesson' },
      {
        ...englishSource(`labs/${id}/spec.md`, `labs/${id}-spec.html`, `# ${title}`),
        ...common,
        kind: 'specification',
      },
    ] as const;
  });
  const releasedLabs = labs.filter(({ id }) => handouts.some(({ lab, isReleased }) => lab === id && isReleased));
  return { home, notes, decks, handouts, guides: guidesOf(root, releasedLabs), releasedLabs, cluster };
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

export const showsAnswers = ({ front }: Note, { readers, day }: Edition): boolean =>
  readers === 'instructors' || (front.answers !== undefined && front.answers <= day);
