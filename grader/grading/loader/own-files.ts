/**
 * A student may add files and folders to a lab. Such an own file is part of the program if a hand-in file imports it,
 * directly or through other own files. Any other file is never read, so a broken draft costs nothing.
 */
import { posix } from 'node:path';
import { isProgramPath } from '#engine';
import { givenFiles, type Manifest } from '../course/manifest.ts';
import { modulesOf } from './hash.ts';
import { publicEntry } from './load-suite.ts';
import { SIZE_MAX, type TextFile } from './read-text.ts';
import { courseRoot } from './root.ts';

/** The most own files in a program. Together they may be as long as one file: `SIZE_MAX`. */
const OWN_FILES_MAX = 100;

const tooMuch: TextFile = {
  kind: 'unusable',
  line: 0,
  why: `exceeds the limit: you may add up to ${OWN_FILES_MAX} files to a lab, with ${SIZE_MAX / 1_000_000} MB in total`,
  fix: 'Merge small files, and remove what the program does not need',
};

/**
 * The paths that an import in the file `from` may refer to, best first: `./x.ts`, `./x.js` and `./x` all mean `x.ts`,
 * and `./x` may also mean a folder with an index.ts. Paths start at the lab. None if the specifier is not relative.
 */
export function importTargets(specifier: string, from: string): string[] {
  if (!/^\.\.?(\/|$)/.test(specifier)) return [];
  const path = posix.join(posix.dirname(from), specifier);
  if (/\.[jt]s$/.test(path)) return [path.replace(/\.js$/, '.ts')];
  const index = posix.join(path, 'index.ts');
  return /[./]$/.test(specifier) ? [index] : [`${path}.ts`, index];
}

/** The paths that belong to the course in every lab. */
export const isReservedPath = (path: string): boolean => path === 'messages.ts' || path.startsWith('tests/');

/** Returns a test for whether a student's own file can have a path, because none of the lab's files has it. */
export function ownPathsOf(lab: Manifest, root = courseRoot): (path: string) => boolean {
  const taken = [...lab.handIn, ...givenFiles(lab)];
  let testModules: ReadonlyMap<string, string> | undefined;
  return (path) => {
    if (!isProgramPath(path) || isReservedPath(path) || taken.includes(path)) return false;
    // A teacher's lab may have more files like messages.ts.
    testModules ??= modulesOf([publicEntry(lab.id)], lab, root);
    return !testModules.has(`labs/${lab.id}/${path}`);
  };
}

/** Comments and other strings are matched too, so that what looks like an import inside them is passed over. */
const TOKENS = new RegExp(
  [
    /\b(?:from|import)\s*(?:\(\s*)?['"](?<specifier>[^'"\n]*)['"]/,
    /\/\/.*/,
    /\/\*[\s\S]*?(?:\*\/|$)/,
    /'(?:[^'\\\n]|\\.)*'?/,
    /"(?:[^"\\\n]|\\.)*"?/,
    /`(?:[^`\\]|\\[\s\S])*`?/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

/** Not the compiler's list: that lacks the imports of types, and there is none while the file has a syntax error. */
const specifiersIn = (text: string): Set<string> =>
  new Set([...text.matchAll(TOKENS)].flatMap(({ groups }) => groups?.specifier ?? []));

/**
 * Path → contents, for the hand-in files and then the own files that they import. An import of a file that does not
 * exist adds nothing; the build reports it at its line. `textOf` is only asked for paths inside the lab's folder.
 */
export function programFiles(
  { handIn }: Manifest,
  textOf: (path: string) => TextFile,
  isOwnPath: (path: string) => boolean,
): Map<string, TextFile> {
  const files = new Map(handIn.map((name) => [name, textOf(name)]));
  let size = 0;
  // The loop also visits the files that it adds.
  for (const [from, importer] of files) {
    if (importer.kind !== 'text') continue;
    for (const specifier of specifiersIn(importer.text)) {
      for (const path of importTargets(specifier, from)) {
        if (files.has(path) || !isOwnPath(path)) break;
        const file = textOf(path);
        if (file.kind === 'missing') continue;
        if (file.kind === 'text') size += file.text.length;
        if (files.size >= handIn.length + OWN_FILES_MAX || size > SIZE_MAX) return files.set(path, tooMuch);
        files.set(path, file);
        break;
      }
    }
  }
  return files;
}
