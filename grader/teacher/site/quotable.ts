/** Decides which file a snippet or an image names, and whether students may see it. */
import { realpathSync } from 'node:fs';
import { isAbsolute, join, posix, relative, sep } from 'node:path';
import { rootFor } from '../../grading/loader/root.ts';
import type { Rendering } from './rendering.ts';

/**
 * Solutions and hidden tests (also those of an installed kit), sources with answers, results, and dot files such as the
 * course key and Git's data.
 */
const secret =
  /^(node_modules|solutions|grader\/dev\/support\/models|[^/]*-results)\/|^lectures\/.*\/(notes|slides)[^/]*\.md|(^|\/)\.[^./]/i;

/** Each of these may be a link to a folder elsewhere. */
const tops = ['solutions', 'lectures', 'labs', ''];

/**
 * The file's own path in the course, whatever links or other spellings lead to it. Undefined if it does not exist, or
 * lies outside the course.
 */
function canonical(root: string, file: string): string | undefined {
  const real = (path: string) => {
    try {
      return realpathSync.native(join(root, path));
    } catch {
      return undefined;
    }
  };
  const target = real(file);
  for (const top of tops) {
    const folder = real(top);
    if (folder === undefined || target === undefined) continue;
    const path = relative(folder, target);
    if (!isAbsolute(path) && path.split(sep)[0] !== '..') return posix.join(top, ...path.split(sep));
  }
  return undefined;
}

export interface Quotable {
  /** Relative to the course root, with `/` as the separator. */
  readonly file: string;
  /** False if it does not exist, or lies outside the course. */
  readonly isInCourse: boolean;
}

/**
 * `path` is relative to `folder`, and may have backslashes on every system. If students must not see the file here,
 * reports that at `token` and returns undefined.
 */
export function quotable(folder: string, path: string, token: object, context: Rendering): Quotable | undefined {
  const file = posix.join(folder, path.replaceAll('\\', '/'));
  const own = canonical(rootFor(file, context.root), file);
  const secretPath = context.isPrivate
    ? undefined
    : [own, file].find((name) => name !== undefined && secret.test(name));
  if (secretPath === undefined) return { file, isInCourse: own !== undefined && !file.startsWith('../') };
  context.refuse(token, `Students must not see ${secretPath}. Put this between ":::instructor" and ":::".`);
  return undefined;
}
