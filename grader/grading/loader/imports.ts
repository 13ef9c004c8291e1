/**
 * What depends on what, according to the bundler. Cache keys, the student copy and a course folder's plan all ask here.
 * Students' programs do not: they may not compile, so `program-files.ts` reads their imports.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, posix } from 'node:path';
import { type BuildFailure, buildSync, version } from 'esbuild';
import { withLargerHeap } from '../sandbox/process/bundle-cache.mjs';
import { oncePerText } from './per-text.ts';
import { kitRoot } from './root.ts';
import { save } from './save.ts';

/** What the bundler makes of one file. */
interface Compiled {
  /** A hash of its code, without comments, layout or types. */
  readonly code: string;
  /** The specifiers of its imports, as they are written. None after a syntax error, which loading it will report. */
  readonly imports: readonly string[];
}

export interface ImportOptions {
  /** Whether `import type` counts too. It matters to `tsc`, but not to a running program. */
  readonly withTypes?: boolean;
}

export interface Dependencies {
  /** Path → text. */
  readonly files: Map<string, string>;
  /** The names of the packages that these files import. */
  readonly packages: Set<string>;
}

/**
 * These files, and all that they import, directly or not. A file that is bundled or read at run time counts as imported
 * if it is named as `new URL('./NAME.EXT', import.meta.url)`. Paths are relative to the course, with `/` as the
 * separator. `read` returns undefined for a file that is missing or is to be left out.
 */
export function dependenciesOf(
  entries: Iterable<string>,
  read: (path: string) => string | undefined,
  options: ImportOptions = {},
): Dependencies {
  const files = new Map<string, string>();
  const packages = new Set<string>();
  const found = new Set(entries);
  for (const path of found) {
    const text = read(path);
    if (text === undefined) continue;
    files.set(path, text);
    const imports = options.withTypes ? allImports(text, path) : runTimeImports(text, path);
    for (const target of imports.paths) found.add(target);
    for (const name of imports.packages) packages.add(name);
  }
  saveCache();
  return { files, packages };
}

interface DirectImports {
  readonly paths: readonly string[];
  readonly packages: readonly string[];
}

const runTimeImports = oncePerText((text, path) => resolveImports(importsOf(path, text, {}), path));
const allImports = oncePerText((text, path) => resolveImports(importsOf(path, text, { withTypes: true }), path));

function resolveImports(specifiers: readonly string[], from: string): DirectImports {
  const paths: string[] = [];
  const packages: string[] = [];
  for (const specifier of specifiers) {
    const target = resolveImport(specifier, from);
    if (target !== undefined) paths.push(target);
    else if (!isBuiltin(specifier)) packages.push(specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/'));
  }
  return { paths, packages };
}

const FILE_URL = /\bnew URL\(\s*(['"]\.[^'"\n]*\.\w+['"]),\s*import\.meta\.url,?\s*\)/g;
/** `import type … from` and `export type … from`, up to the specifier. */
const TYPE_IMPORT = /\b(?:import|export)\s+type\b\s*(?:\{[^}]*\}|\*(?:\s*as\s+\w+)?|\w+)\s*from(?=\s*['"])/g;
/** An `import()` of a file, followed by the name of a type. */
const INLINE_TYPE = /\bimport\((['"])\.[\w./-]+\1\)(?=\.[A-Z])/g;

/** The bundler ignores URLs and imports of types, so this turns them into ordinary imports. */
export function withPlainImports(text: string, { withTypes }: ImportOptions): string {
  const withUrls = text.replace(FILE_URL, 'import($1)');
  return withTypes
    ? [withUrls.replace(TYPE_IMPORT, 'import'), ...(text.match(INLINE_TYPE) ?? [])].join('\n;')
    : withUrls;
}

function importsOf(path: string, text: string, options: ImportOptions): readonly string[] {
  const { imports } = compile(path, withPlainImports(text, options));
  // If the rewriting has broken the file, the imports that run must still count.
  return imports.length > 0 ? imports : compile(path, text).imports;
}

let aliases: { readonly [alias: string]: string } | undefined;

/** The path that an import leads to, or undefined if it names a package. */
export function resolveImport(specifier: string, from: string): string | undefined {
  if (specifier.startsWith('.')) return posix.join(from, '..', specifier);
  aliases ??= JSON.parse(readFileSync(join(kitRoot, 'package.json'), 'utf8')).imports;
  const [head = '', ...rest] = specifier.split('/');
  const alias = specifier.startsWith('#') ? aliases?.[rest.length === 0 ? head : `${head}/*`] : undefined;
  return alias && posix.normalize(alias.replace('*', rest.join('/')));
}

/** Path → a hash of the file that, for code and style sheets, ignores comments, layout and types. */
export function codeHashesOf(files: ReadonlyMap<string, string>): Map<string, string> {
  const hashes = new Map([...files].map(([path, text]) => [path, codeHashOf(text, path)]));
  saveCache();
  return hashes;
}

const codeHashOf = oncePerText((text, path) => compile(path, text).code);

const shortHash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 24);

function compile(path: string, text: string): Compiled {
  if (!/\.(m?[jt]s|css)$/.test(path)) return { code: shortHash(text), imports: [] };
  const loader = path.endsWith('.css') ? 'css' : 'ts';
  const key = shortHash(`${loader} ${text}`);
  cache ??= readCache();
  let compiled = cache.get(key);
  if (compiled === undefined) {
    compiled = withLargerHeap(() => askBundler(text, loader));
    isCacheSaved = false;
  }
  cache.delete(key); // so that the most recently used come last
  cache.set(key, compiled);
  return compiled;
}

function askBundler(contents: string, loader: 'ts' | 'css'): Compiled {
  try {
    const { outputFiles, metafile } = buildSync({
      stdin: { contents, loader },
      format: 'esm',
      minifyWhitespace: true,
      legalComments: 'none',
      tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } }, // an unused import still runs its module
      metafile: true,
      write: false,
      logLevel: 'silent',
    });
    const imports = Object.values(metafile.outputs).flatMap((output) => output.imports.map(({ path }) => path));
    return { code: shortHash(outputFiles.map(({ text }) => text).join('')), imports: [...new Set(imports)] };
  } catch (error) {
    // Any other failure says nothing about the file, and so must not be cached.
    if (!(error as Partial<BuildFailure>).errors?.some(({ location }) => location)) throw error;
    return { code: shortHash(contents), imports: [] };
  }
}

/** Raise this when `askBundler` changes. */
const FORMAT = 1;
/** Compiling the grader takes a second, so this file maps the hash of each source to its `Compiled`. */
const cacheFile = join(kitRoot, `node_modules/.cache/lockstep/compiled-${FORMAT}-${version}.json`);
const CACHED_MAX = 5000;
let cache: Map<string, Compiled> | undefined;
let isCacheSaved = true;

function readCache(): Map<string, Compiled> {
  try {
    return new Map(JSON.parse(readFileSync(cacheFile, 'utf8')));
  } catch {
    return new Map(); // missing or damaged
  }
}

function saveCache(): void {
  if (isCacheSaved || cache === undefined) return;
  // Another process may have added to the file since it was read.
  const others = [...readCache()].filter(([key]) => !cache?.has(key));
  save(cacheFile, JSON.stringify([...others, ...cache].slice(-CACHED_MAX)), { makeFolder: true });
  isCacheSaved = true;
}
