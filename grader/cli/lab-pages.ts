/** Serves a lab's page for `play` and `watch`. */
import { existsSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Manifest } from '../grading/course/manifest.ts';
import { failedBefore } from '../grading/loader/logbook.ts';
import type { ProgramSource } from '../grading/loader/read-program.ts';
import { pageAssets, type ServeOptions, type Serving, serve } from '../web/lab/serve.ts';
import { type LoadedLab, loadLab } from '../web/playground/load-lab.ts';
import type { Context } from './context.ts';
import { historyUseOf, versionsFor } from './history-file.ts';
import { readLogbook } from './logbook-file.ts';

/** With all of its tests, so that any counterexample can continue in the playground. Throws a CourseError. */
export async function loadLabForPage(manifest: Manifest): Promise<LoadedLab> {
  const [lab] = await Promise.all([loadLab(manifest, 'all'), pageAssets()]);
  return lab;
}

/** Throws a UsageError. */
export async function serveLabPage(
  { lab, grade, ...rest }: Pick<ServeOptions, 'lab' | 'grade' | 'run' | 'port'>,
  source: ProgramSource,
  context: Context,
): Promise<Serving> {
  const course = await context.course();
  const { manifest } = lab;
  const isOwn = source.kind === 'handed-in';
  const historyUse = historyUseOf(source);
  const notesFile = context.isStudentCopy ? 'index.html' : 'notes.md';
  const lectures = join(course.root, 'lectures');
  const folders = existsSync(lectures) ? readdirSync(lectures) : [];
  return serve({
    ...rest,
    lab,
    read: () => course.program(manifest, source),
    folder:
      source.kind === 'folder'
        ? resolve(context.cwd, source.path)
        : resolve(course.root, isOwn ? 'labs' : 'solutions', manifest.id),
    grade(request) {
      const logged = isOwn && request.quick ? failedBefore(readLogbook(course.root), manifest.id) : [];
      return grade({ ...request, failedBefore: request.failedBefore ?? logged });
    },
    baselines: (program, report) => versionsFor(course.root, manifest, { program, report }, historyUse).baselines,
    chapters: folders.filter((folder) => existsSync(join(lectures, folder, notesFile))),
    siteFile: context.isStudentCopy
      ? (path) => builtFile(course.root, path)
      : (await import('./teacher/rendered-notes.ts')).renderedFiles(course.root),
  });
}

/** The student copy contains the built site. */
async function builtFile(root: string, path: string): Promise<Uint8Array | undefined> {
  const isInside = /^([\w-][\w. -]*\/)*[\w-][\w. -]*$/.test(path);
  return isInside ? readFile(join(root, 'lectures', path)).catch(() => undefined) : undefined;
}
