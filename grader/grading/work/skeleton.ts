/** Tells a student's own work from the skeleton, even if an editor or a later version of the course has changed it. */
import { join } from 'node:path';
import type { Manifest } from '../course/manifest.ts';
import { readText } from '../loader/read-text.ts';
import { courseRoot } from '../loader/root.ts';
import { skeletonPath } from '../loader/skeletons.ts';

/** Hand-in file → the result of `codeOf` for its skeleton. */
export const skeletonOf = ({ id, handIn }: Manifest): ReadonlyMap<string, string> =>
  new Map(
    handIn.flatMap((name) => {
      const places = [skeletonPath(id, name), `labs/${id}/${name}`].map((path) => readText(join(courseRoot, path)));
      const file = places.find((it) => it.kind === 'text');
      return file === undefined ? [] : [[name, codeOf(file.text)] as const];
    }),
  );

// Every closing delimiter is optional, so that no input makes the search backtrack.
const STRING_OR_COMMENT = /(['"`])(?:\\.|(?!\1)[^\\\r\n]){0,2000}\1?|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g;

/** Every line keeps its number. */
export const blankComments = (text: string): string =>
  text.replace(STRING_OR_COMMENT, (it) => (it.startsWith('/') ? it.replace(/.+/g, '') : it));

/** The text without comments, the wording of its todos, and whatever a formatter changes. Only for comparing. */
export const codeOf = (text: string): string =>
  text
    .replace(STRING_OR_COMMENT, (it) => (it.startsWith('/') ? '' : `\0${it.replace(/['"`\\]/g, '')}\0`))
    .replace(/[\s;,]+/g, '')
    .replace(/todo\(\0[^\0]*\0/g, 'todo(');

/** `code`: the result of `codeOf`. */
export const todosIn = (code = ''): number => code.split('todo(').length - 1;
