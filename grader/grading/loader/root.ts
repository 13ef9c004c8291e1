/**
 * Where the kit and the course are. They are the same folder in Lockstep's own repository and in a student copy. A
 * teacher's *course folder* has the kit as a dependency instead.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder that contains grader/. */
export const kitRoot = fileURLToPath(new URL('../../..', import.meta.url));

/** Where a course folder has the kit, or a link to it. */
export const KIT_PACKAGE = 'node_modules/lockstep';

/** The folder itself, then its parent, and so on. */
export const foldersAround = (folder: string): string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...foldersAround(dirname(folder))];

/**
 * The nearest folder around `cwd` that depends on this very kit, or else the kit itself. A student copy is a different
 * kit, so it never mistakes a course folder around it for its course.
 */
function findCourse(cwd: string, kit: string): string {
  const hasKit = (folder: string) =>
    existsSync(join(folder, KIT_PACKAGE)) && realpathSync(join(folder, KIT_PACKAGE)) === realpathSync(kit);
  return foldersAround(cwd).find(hasKit) ?? kit;
}

/** The folder that contains labs/, solutions/ and lectures/. */
export const courseRoot = findCourse(process.cwd(), kitRoot);

export const isCourseFolder = courseRoot !== kitRoot;

/** The kit of the course in `root`. */
export const kitOf = (root: string): string =>
  existsSync(join(root, KIT_PACKAGE)) ? realpathSync(join(root, KIT_PACKAGE)) : root;

/**
 * The folder that a path is relative to. grader/ is always the kit's, and so are the students' guides in labs/ unless
 * the course in `root` has its own. Everything else is the course's.
 */
export function rootFor(path: string, root: string): string {
  const isMissingGuide = /^labs\/[^/]+\.md$/.test(path) && !existsSync(join(root, path));
  return path.startsWith('grader/') || isMissingGuide ? kitOf(root) : root;
}

/** For messages: the path from the course to a file of the kit. */
export const shownInKit = (path: string): string => (isCourseFolder ? `${KIT_PACKAGE}/${path}` : path);
