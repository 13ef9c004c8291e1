/** Makes the students' copy of the course: gathers it, scans it, tries it, and only then writes it. */
import { readdirSync, statSync } from 'node:fs';
import { relative } from 'node:path';
import { CourseError, projectRoot, UsageError } from '../../course/catalogue.ts';
import type { Selection } from '../../course/handout.ts';
import { type Content, contentAt, type Files, hashOfFile, inside, removeFile, writeFiles, writeZip } from '../files.ts';
import { scan } from './canaries.ts';
import { courseFiles, leftOut } from './contents.ts';
import { type Copy, readCopy, withRecord } from './record.ts';
import { type TrialOptions, tryCopy } from './trial.ts';

const isZip = (path: string): boolean => /\.zip$/i.test(path);

/** The copy that an earlier command has made there, if any. Throws a UsageError if anything else would be overwritten. */
export async function earlierCopy(path: string, shown: string): Promise<Copy | undefined> {
  if (/^(labs|solutions|grader|lectures|node_modules|$)([/\\]|$)/.test(relative(projectRoot, path)))
    throw new UsageError(`${shown} is a part of the course itself. Name a folder beside it, such as ../students.`);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined || (stats.isDirectory() && readdirSync(path).every((it) => it.startsWith('.'))))
    return undefined;
  const copy = stats.isDirectory() !== isZip(path) ? await readCopy(path, shown) : undefined;
  if (copy === undefined)
    throw new UsageError(
      `${shown} is there already, and is no students' copy. Name a new or an empty folder, or a new .zip.`,
    );
  return copy;
}

export interface HandoutRequest extends TrialOptions {
  readonly path: string;
  readonly shown: string;
  readonly earlier: Copy | undefined;
  readonly selection: Selection;
  /** The students' edition of the lecture site. */
  readonly site: ReadonlyMap<string, string | Uint8Array>;
  readonly key: string | undefined;
}

export interface Handout {
  readonly files: number;
  readonly canaries: number;
  readonly leftOut: ReadonlyMap<string, readonly string[]>;
  /** How many files differ from the earlier copy. */
  readonly changed: number;
}

/** Throws a CourseError if the copy leaks or does not work, and a UsageError if it cannot be written. */
export async function makeHandout(request: HandoutRequest): Promise<Handout> {
  const { path, earlier, selection } = request;
  const gathered = new Map([
    ...(await courseFiles(selection, projectRoot)),
    ...inside('lectures', withPointers(request.site)),
  ]);
  const { canaries, leaks } = scan(gathered, selection, request.key, projectRoot);
  if (leaks.length > 0)
    throw new CourseError(
      `The students' copy was not written, for it would give too much away:\n  ${leaks.join('\n  ')}`,
    );
  const files = withRecord(gathered, selection, projectRoot);
  if (!isZip(path)) assertUntouched(request, files);
  await tryCopy(files, selection.labs, request);
  const gone = [...(earlier?.files.keys() ?? [])].filter((name) => !files.has(name));
  const changed = new Map(
    [...files].filter(([name, content]) => hashOfFile(content) !== hashOfFile(earlier?.files.get(name))),
  );
  if (isZip(path)) await writeZip(path, inside('lockstep', files));
  else {
    for (const name of gone) removeFile(path, name);
    try {
      writeFiles(path, changed);
    } catch (error) {
      if (earlier === undefined) for (const name of changed.keys()) removeFile(path, name); // so that the next try finds it empty
      throw error;
    }
  }
  const written = new Map([...files].filter(([name]) => !name.startsWith('lectures/')));
  return {
    files: files.size,
    canaries,
    leftOut: leftOut(written, selection.labs, projectRoot),
    changed: changed.size + gone.length,
  };
}

/** What somebody has written there must neither be lost nor be handed out. */
function assertUntouched({ path, shown, earlier }: HandoutRequest, files: Files): void {
  const recorded = earlier?.record.files ?? {};
  const edited = [...new Set([...Object.keys(recorded), ...[...files.keys()].slice(0, -1)])].filter((name) => {
    const hash = hashOfFile(contentAt(path, name));
    return hash !== undefined && hash !== recorded[name] && hash !== hashOfFile(files.get(name));
  });
  if (edited.length > 0)
    throw new UsageError(
      `Somebody has changed files in ${shown}, so nothing was written:\n  ${edited.slice(0, 10).join('\n  ')}\nMove these files away, or name another folder. What students should get belongs in the course itself.`,
    );
}

/** Reports and handouts point to a chapter's notes.md. Its source holds the answers, so here it only leads to the page. */
function withPointers(site: HandoutRequest['site']): Files {
  const files = new Map<string, Content>(
    [...site].map(([path, it]) => [path, typeof it === 'string' ? it : Buffer.from(it)]),
  );
  for (const [path, html] of site) {
    const [, chapter, language = ''] = /^(\d\d-[^/]+)\/index(\.\w+)?\.html$/.exec(path) ?? [];
    const sections = [...String(html).matchAll(/<h([1-3]) id="(.*?)">(.*?)<\/h\1>/g)].map(
      ([, level, id, title = '']) =>
        `${'#'.repeat(Number(level))} ${title.replace(/<(a|span) class="(anchor|number)".*?<\/\1>|<[^>]*>/g, '').trim()}\n\n[Read this in your browser](index${language}.html#${id})\n`,
    );
    if (chapter !== undefined) files.set(`${chapter}/notes${language}.md`, sections.join('\n'));
  }
  return files;
}
