/**
 * Writes the lecture site into its folder. `shownAs` is the folder as the user typed it. Both functions throw a
 * `UsageError`.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { isClutter } from '../../grading/loader/clutter.ts';
import { describeFileError, removeBelow } from '../../grading/loader/save.ts';
import { contentAt } from '../../student/hand-in/files.ts';
import type { Edition } from '../../teacher/site/edition.ts';
import { HOME_PAGE, INSTRUCTORS_LABEL } from '../../teacher/site/pages.ts';

/** Lists the files of the last build: only these are ours to remove. */
const FILE_LIST = '.lockstep-site';

const unwritable = (shownAs: string, error: unknown) =>
  new UsageError(
    `The site cannot be written to ${shownAs}: ${describeFileError(error)}.\nUse --out to choose a writable folder.`,
  );

/** The first build requires its own folder, so it cannot overwrite someone's index.html. */
export function assertSiteFolder(folder: string, shownAs: string, readers: Edition['readers']): void {
  let names: string[] = [];
  try {
    names = readdirSync(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw unwritable(shownAs, error); // a file system error
  }
  if (names.some((name) => !isClutter(name) && name !== 'CNAME') && !names.includes(FILE_LIST))
    throw new UsageError(
      `${shownAs} contains files that are not part of a Lockstep site. Use --out to choose a new or empty folder.`,
    );
  const home = contentAt(folder, HOME_PAGE);
  if (readers === 'instructors' && home !== undefined && !home.includes(INSTRUCTORS_LABEL))
    throw new UsageError(
      `${shownAs} contains the students' edition. Replacing it with the instructors' could publish every answer. ` +
        'Use --out to choose another folder.',
    );
}

/**
 * The previous build is removed only once the new one is on disk, and then completely, because no page of the
 * instructors' edition may be left behind. Other files in the folder are left alone.
 */
export function writeSite(folder: string, shownAs: string, files: ReadonlyMap<string, string | Uint8Array>): void {
  const draft = join(folder, `${FILE_LIST}-draft`);
  const place = (under: string, path: string) => {
    mkdirSync(dirname(join(under, path)), { recursive: true });
    return join(under, path);
  };
  const note = (paths: Iterable<string>) => writeFileSync(join(folder, FILE_LIST), [...paths].join('\n'));
  try {
    for (const [path, content] of files) writeFileSync(place(draft, path), content);
    const old = existsSync(join(folder, FILE_LIST)) ? readFileSync(join(folder, FILE_LIST), 'utf8').split(/\r?\n/) : [];
    note([...old, ...files.keys()]); // in case this build is cut short
    for (const path of files.keys()) renameSync(join(draft, path), place(folder, path));
    for (const path of old)
      if (!files.has(path) && join(folder, path).startsWith(folder + sep)) removeBelow(folder, path);
    note(files.keys());
  } catch (error) {
    throw unwritable(shownAs, error);
  } finally {
    if (existsSync(draft)) rmSync(draft, { recursive: true });
  }
}
