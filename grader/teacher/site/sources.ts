/** Reads the site's sources: chapters with their front matter, and the list of references. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Static, Type } from '@sinclair/typebox';
import { record } from '../../grading/course/schemas.ts';
import { chapterNumber, isChapterFolder } from '../../grading/loader/chapters.ts';
import { isClutter } from '../../grading/loader/clutter.ts';
import { kitOf, rootFor } from '../../grading/loader/root.ts';
import { type Language, languages } from '../../views/viewer/languages.ts';
import { Day, readYaml, Text } from '../course/yaml.ts';

/** The lines between the two `---` that open a Markdown file, and the text after them. */
function frontMatterOf(text: string): { readonly yaml: string | undefined; readonly body: string } {
  const [head = '', yaml] = /^---\n((?:[\s\S]*?\n)??)---(?:\n|$)/.exec(text) ?? [];
  return { yaml, body: text.slice(head.length) };
}

/** A mistake in a source. `file` is relative to the course root, with `/` as the separator. */
export interface Problem {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

export const describeProblem = ({ file, line, text }: Problem): string => `${file}:${line}: ${text}`;

/** A Markdown file that becomes a page. */
export interface Source {
  readonly file: string;
  /** The page's path in the site. */
  readonly page: string;
  readonly language: Language;
  /** Front matter is replaced by empty lines, so that lines keep their numbers. */
  readonly text: string;
}

export interface Note extends Source {
  /** The chapter's folder: "05-raft-election". */
  readonly chapter: string;
  /** A translation uses the same dates as its original. */
  readonly front: Partial<FrontMatter>;
  /** Set only if this translates an older original: the hash of the current original. */
  readonly lagsBehind?: string;
}

/** A chapter's slides.md, or a translation of it. */
export interface Deck extends Source {
  readonly note: Note;
}

const Original = record({
  summary: Text,
  release: Day,
  answers: Day,
  slides: Type.Optional(Type.String({ enum: ['none'], description: 'none, for a page without slides' })),
  // These three place the chapter on the home page's map.
  label: Type.Optional(Text),
  route: Type.Optional(Text),
  needs: Type.Optional(
    Type.Array(Type.String({ pattern: '^[0-9]{2}[a-z]?$', description: "a chapter's number, such as 05 or 06b" }), {
      description: "a list of chapters' numbers, such as [00b, 05]",
    }),
  ),
});
const Translation = record({ summary: Text, original: Text });
type FrontMatter = Static<typeof Original> & Static<typeof Translation>;

const Reference = record({
  label: Text,
  authors: Text,
  title: Text,
  in: Text,
  url: Type.Optional(Type.String({ pattern: '^https?://', description: 'a URL that starts with https://' })),
});
const References = Type.Record(Type.String(), Reference, { description: 'a list of `key:` with their fields' });
export type References = Static<typeof References>;

export const Facts = Type.Array(
  record({ system: Text, version: Text, does: Text, textbook: Text, follows: Text, source: Text }),
  { minItems: 1, description: 'a list: each fact starts with `- system:`' },
);

/** Normalised so that the text is the same on every system. Undefined if there is no such file. */
export function readSource(root: string, file: string): string | undefined {
  try {
    return readFileSync(join(rootFor(file, root), file), 'utf8')
      .replace(/^\ufeff/, '')
      .replace(/\r\n?/g, '\n');
  } catch {
    return undefined;
  }
}

export const homeFile = 'lectures/index.md';

const HomeFrontMatter = record({ cluster: Type.Optional(Text) });

/** Lines keep their numbers. */
const withoutFrontMatter = (whole: string, body: string): string =>
  whole.slice(0, whole.length - body.length).replace(/[^\n]/g, '') + body;

/** `cluster`: the number of the chapter whose cluster the page should show. */
export function readHome(root: string, problems: Problem[]): { readonly text: string; readonly cluster?: string } {
  const whole = readSource(root, homeFile) ?? '# Lecture notes';
  const { yaml, body } = frontMatterOf(whole);
  const refuse = (line: number, text: string) => problems.push({ file: homeFile, line: line + 1, text });
  const front = yaml === undefined ? undefined : readYaml(yaml, HomeFrontMatter, refuse);
  return { ...front, text: withoutFrontMatter(whole, body) };
}

export const referencesFile = 'lectures/references.yaml';

/** The kit's works, and those that a course folder adds. */
export function readReferences(root: string, problems: Problem[]): References {
  const refuse = (line: number, text: string) => problems.push({ file: referencesFile, line, text });
  const references: References = {};
  for (const folder of new Set([kitOf(root), root]))
    Object.assign(references, readYaml(readSource(folder, referencesFile) ?? '', References, refuse));
  return references;
}

/** The chapters' folders, in their default order. */
export function chaptersIn(root: string, problems: Problem[] = []): string[] {
  const folder = join(root, 'lectures');
  const entries = existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  const chapters: string[] = [];
  const names = entries.flatMap((entry) => (entry.isDirectory() && !isClutter(entry.name) ? entry.name : []));
  for (const name of names.sort()) {
    const refuse = (text: string) => problems.push({ file: `lectures/${name}/notes.md`, line: 1, text });
    const previous = chapters.at(-1) ?? '';
    if (chapterNumber(previous) === chapterNumber(name)) refuse(`${previous} has the same number.`);
    if (isChapterFolder(name)) chapters.push(name);
    else if (existsSync(join(folder, name, 'notes.md')))
      refuse(`A chapter's folder must be called "appendix", or start with two digits: 11-${name}.`);
  }
  return chapters;
}

/** `notes.md`, `notes.zh.md`; `index.html`, `index.zh.html`. */
export const inLanguage = (name: string, language: Language, ending: string): string =>
  language === 'en' ? `${name}.${ending}` : `${name}.${language}.${ending}`;

/** The chapter's original, then its translations. */
export function readNotes(root: string, chapter: string, problems: Problem[]): Note[] {
  const notes: Note[] = [];
  for (const language of languages) {
    const file = `lectures/${chapter}/${inLanguage('notes', language, 'md')}`;
    const whole = readSource(root, file);
    const [original] = notes;
    const refuse = (line: number, text: string) => problems.push({ file, line, text });
    if (whole === undefined && original !== undefined) continue;
    if (whole === undefined) {
      refuse(1, 'This file is missing or cannot be read. Every chapter has one.');
      return [];
    }
    const { yaml, body } = frontMatterOf(whole);
    if (yaml === undefined)
      refuse(1, 'The front matter is missing: a line "---", a line "summary: …", and another "---".');
    const schema = original === undefined ? Original : Translation;
    const own: Note['front'] =
      (yaml !== undefined && readYaml(yaml, schema, (line, text) => refuse(line + 1, text))) || {};
    const hash = original && hashOfOriginal(root, original);
    notes.push({
      file,
      page: `${chapter}/${inLanguage('index', language, 'html')}`,
      language,
      text: withoutFrontMatter(whole, body),
      chapter,
      front: { ...original?.front, ...own },
      ...(hash !== undefined && own.original !== hash && { lagsBehind: hash }),
    });
  }
  return notes;
}

/** It covers the slides too, so that neither half of a translation falls behind unnoticed. */
function hashOfOriginal(root: string, original: Note): string {
  const slides = readDeck(root, original)?.text ?? '';
  return createHash('sha256').update(original.text.trim()).update(slides.trim()).digest('hex').slice(0, 10);
}

export const hasSlides = ({ front }: Note): boolean => front.slides !== 'none';

export const slidesPath = ({ chapter, language }: Note): string =>
  `${chapter}/${inLanguage('slides', language, 'html')}`;

/** Undefined if nobody has written slides for the chapter in this language. */
export function readDeck(root: string, note: Note): Deck | undefined {
  const { chapter, language } = note;
  const file = `lectures/${chapter}/${inLanguage('slides', language, 'md')}`;
  const text = hasSlides(note) ? readSource(root, file) : undefined;
  return text === undefined ? undefined : { file, page: slidesPath(note), language, text, note };
}
