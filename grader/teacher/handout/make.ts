/** Makes the student copy of the course: gathers the files, scans them, tests them, and only then writes them. */
import { statSync } from 'node:fs';
import { relative } from 'node:path';
import { CourseError, UsageError } from '../../grading/course/errors.ts';
import { isChapterFolder } from '../../grading/loader/chapters.ts';
import { listFolder } from '../../grading/loader/clutter.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { type Content, type Files, underFolder } from '../../student/hand-in/files.ts';
import { type Copy, readCopy, withRecord } from '../../student/update/record.ts';
import { graphFiles } from '../../web/playground/load-lab.ts';
import { scanForLeaks } from './canaries.ts';
import { leftOut } from './contents.ts';
import { assertUntouched, attemptsAt, type Destination, isZip, writeCopy, ZIP_FOLDER } from './destination.ts';
import { type TrialOptions, tryCopy } from './trial.ts';

/** The copy that an earlier command made there, if any. Throws a UsageError if anything else would be overwritten. */
export async function earlierCopy(path: string, shown: string): Promise<Copy | undefined> {
  if (/^(labs|solutions|grader|lectures|node_modules|$)([/\\]|$)/.test(relative(courseRoot, path)))
    throw new UsageError(`${shown} is part of the course itself. Choose a folder outside it, such as ../students.`);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined || (stats.isDirectory() && listFolder(path).length === 0)) return undefined;
  const found = stats.isDirectory() !== isZip(path) ? await readCopy(path, shown) : undefined;
  // An autograder contains a copy too, and so does the folder around another class's copy.
  const copy = found?.top === (isZip(path) ? `${ZIP_FOLDER}/` : '') ? found : undefined;
  if (copy === undefined && attemptsAt(path) === undefined)
    throw new UsageError(
      `${shown} already exists and is not a student copy. Choose a new or empty folder, or a new .zip.`,
    );
  return copy;
}

export interface StudentCopyRequest extends Destination, TrialOptions {
  /** The `courseFiles` of the selection. */
  readonly contents: Files;
  /** The students' edition of the lecture site. */
  readonly site: ReadonlyMap<string, string | Uint8Array>;
  /** Markdown for the end of the README. */
  readonly schedule?: string | undefined;
  readonly keys: readonly string[];
}

export interface StudentCopy {
  readonly files: number;
  readonly canaries: number;
  readonly leftOut: ReadonlyMap<string, readonly string[]>;
  /** How many files differ from the earlier copy. */
  readonly changed: number;
}

/** Throws a CourseError if the copy leaks or does not work, and a UsageError if it cannot be written. */
export async function makeStudentCopy(request: StudentCopyRequest): Promise<StudentCopy> {
  const { selection } = request;
  const gathered = new Map([
    ...request.contents,
    ...(await graphFiles(selection.labs)),
    ...underFolder('lectures', withPointers(request.site)),
  ]);
  if (request.schedule) gathered.set('README.md', `${gathered.get('README.md')}\n${request.schedule}`);
  const { canaries, leaks } = scanForLeaks(gathered, selection, request.keys, courseRoot);
  if (leaks.length > 0)
    throw new CourseError(
      `The student copy was not written, because it would leak secret material:\n  ${leaks.join('\n  ')}`,
    );
  const files = withRecord(gathered, selection, courseRoot);
  assertUntouched(request, files);
  await tryCopy(files, selection.labs, request);
  const changed = await writeCopy(request, files);
  const written = new Map([...files].filter(([name]) => !name.startsWith('lectures/')));
  return {
    files: files.size,
    canaries,
    leftOut: leftOut(written, selection.labs, courseRoot),
    changed,
  };
}

/**
 * Reports and handouts point to a chapter's notes.md. The real file contains the answers, so the copy gets a stub that
 * links to the page.
 */
function withPointers(site: StudentCopyRequest['site']): Files {
  const files = new Map<string, Content>(
    [...site].map(([path, it]) => [path, typeof it === 'string' ? it : Buffer.from(it)]),
  );
  for (const [path, html] of site) {
    const [, folder = '', language = ''] = /^([^/]+)\/index(\.\w+)?\.html$/.exec(path) ?? [];
    const sections = [...String(html).matchAll(/<h([1-3]) id="(.*?)">(.*?)<\/h\1>/g)].map(
      ([, level, id, title = '']) =>
        `${'#'.repeat(Number(level))} ` +
        `${title.replace(/<(a|span) class="(anchor|number)".*?<\/\1>|<[^>]*>/g, '').trim()}\n\n` +
        `[Read this in your browser](index${language}.html#${id})\n`,
    );
    if (isChapterFolder(folder)) files.set(`${folder}/notes${language}.md`, sections.join('\n'));
  }
  return files;
}
