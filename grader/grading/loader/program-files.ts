/**
 * A student may add files and folders to a lab. Such an own file is part of the program if a hand-in file imports it,
 * directly or through other own files. Any other file is never read, so a broken draft costs nothing.
 * Nothing here reads the disk, so a browser puts a program together in the same way.
 */
import { isProgramPath } from '../../engine/simulator/node-error-bytes.ts';
import { type Manifest, referenceName } from '../course/manifest.ts';
import { missingFile, type Problem, type Program, wholeFile } from './program.ts';
import { SIZE_MAX, type TextFile } from './text-file.ts';

/** How many files a student may add. Together they share the size limit of one file: `SIZE_MAX`. */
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
  const path = normalisePath(`${from}/../${specifier}`);
  if (/\.[jt]s$/.test(specifier)) return [path.replace(/\.js$/, '.ts')];
  const index = normalisePath(`${path}/index.ts`);
  return /[./]$/.test(specifier) ? [index] : [`${path}.ts`, index];
}

/** Like `posix.normalize` for a relative path, which a browser does not have. */
export function normalisePath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..' && (parts.at(-1) ?? '..') !== '..') parts.pop();
    else if (part !== '.' && part !== '') parts.push(part);
  }
  return parts.join('/');
}

/** The paths that belong to the course in every lab. */
export const isReservedPath = (path: string): boolean => path === 'messages.ts' || path.startsWith('tests/');

/** Whether the path is free in a lab that has no file of that name. */
export const mayBeOwnPath = (path: string): boolean => isProgramPath(path) && !isReservedPath(path);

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
 * exist adds nothing; the build reports it at its line. `readFile` is only asked for paths inside the lab's folder.
 */
export function programFiles(
  { handIn }: Pick<Manifest, 'handIn'>,
  readFile: (path: string) => TextFile,
  isOwnPath: (path: string) => boolean,
): Map<string, TextFile> {
  const files = new Map(handIn.map((name) => [name, readFile(name)]));
  let size = 0;
  // The loop also visits the files that it adds.
  for (const [from, importer] of files) {
    if (importer.kind !== 'text') continue;
    for (const specifier of specifiersIn(importer.text)) {
      for (const path of importTargets(specifier, from)) {
        if (files.has(path) || !isOwnPath(path)) break;
        const file = readFile(path);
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

/** `fixOf` gives advice for a missing file, if there is anything better to suggest than restoring it. */
export function handInOf(
  found: ReadonlyMap<string, TextFile>,
  fixOf: (name: string) => string | undefined,
): Pick<Program, 'files' | 'problems'> {
  const files = new Map<string, string>();
  const problems: Problem[] = [];
  const missing: Problem[] = [];
  for (const [name, file] of found) {
    if (file.kind === 'text') files.set(name, file.text);
    else if (file.kind === 'missing') missing.push(missingFile(name, fixOf(name)));
    else problems.push({ ...wholeFile(name, `the file ${file.why}`, `${file.fix}.`), line: file.line });
  }
  return files.size === found.size ? { files } : { files, problems: [...problems, ...missing] };
}

/** A `given` file is stored in tests/, but in a program it is next to the hand-in files whose values it imports. */
export const asProgramFile = (givenText: string): string =>
  givenText.replace(/^(import (?!type )[^;]* from ['"])\.\.\//gm, '$1./');

/** The program as a student copy runs it: its own nodes take the place of the solution's. */
export function withStandIns(program: Program, { reference = [] }: Manifest): Program {
  const files = new Map(program.files);
  // Unlike a copy of the text, this reports each problem once, in the file that the student wrote.
  for (const name of reference) files.set(referenceName(name), `export * from './${name}';\n`);
  return { ...program, files, standIns: reference };
}

/** Whether a hand-in file differs from its skeleton in more than white space. */
export const isEdited = (skeleton: string, text = ''): boolean =>
  skeleton.replace(/\s+/g, '') !== text.replace(/\s+/g, '');

/** The text whose SHA-256 identifies these files. Line endings and the order of the files do not count. */
export const hashedText = (files: ReadonlyMap<string, string>): string =>
  [...files]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    // quoted, so that different lists never give the same text
    .map(([name, text]) => JSON.stringify([name, text.replace(/\r\n?/g, '\n')]))
    .join('');
