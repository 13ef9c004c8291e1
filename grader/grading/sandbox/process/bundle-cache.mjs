/**
 * Bundles the grader's own code, and caches each bundle in node_modules/.cache until the content of one of its sources
 * changes. This file is JavaScript because the command line starts from such a bundle before anything can load
 * TypeScript.
 */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, renameSync, rm, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/**
 * @typedef {object} BundleRequest
 * @property {string} entry TypeScript source.
 * @property {string} resolveDir The folder from which its imports are resolved.
 * @property {string} outFile Name of the bundle, such as "guest.cjs": stack traces show it.
 * @property {readonly string[]} [external] Packages to leave out.
 * @property {Record<string, string>} [alias] Package → the package to use instead.
 * @property {boolean} [forBrowser] A minified script, or a style sheet if `outFile` ends in .css. Default: CommonJS.
 */

const root = fileURLToPath(new URL('../../../..', import.meta.url));

/** Every bundle depends on these files too. npm rewrites its hidden lockfile whenever a package changes. */
const settings = [
  fileURLToPath(import.meta.url),
  ...['package.json', 'tsconfig.json', 'node_modules/.package-lock.json'].map((name) => join(root, name)),
  join(root, '../.package-lock.json'), // if the kit is itself an installed package
];

/**
 * A cached file contains the code, this marker, and one line of JSON with the hashes of the code and of its sources.
 */
const mark = '\n// built from ';

/**
 * Returns the bundle. Rejects with esbuild's error if a source is wrong, but never because of the cache.
 *
 * @param {BundleRequest} request
 * @returns {Promise<{ code: string, file: string | undefined }>} `file`: undefined if the bundle was not cached.
 * Another process may replace it with a newer bundle at any time.
 */
export async function cachedBundle(request, cache = join(root, 'node_modules/.cache/lockstep')) {
  const file = join(cache, `${hashOf(JSON.stringify(request))}-${request.outFile}`);
  const cached = readIfCurrent(file);
  if (cached !== undefined) return { code: cached, file };
  const { code, sources, metafile } = await build(request);
  const isWritten =
    !followsLink(metafile) && tryToWrite(file, code + mark + JSON.stringify({ hash: hashOf(code), sources }));
  return { code, file: isWritten ? file : undefined };
}

/** @param {string | Buffer} content */
const hashOf = (content) => createHash('sha256').update(content).digest('hex').slice(0, 24);

/** @param {string} file */
const hashOfFile = (file) => (existsSync(file) ? hashOf(readFileSync(file)) : 'missing');

/** @param {string} file */
function readIfCurrent(file) {
  try {
    const bytes = readFileSync(file);
    const code = bytes.subarray(0, bytes.lastIndexOf(mark));
    const { hash, sources } = JSON.parse(bytes.toString('utf8', code.length + mark.length));
    const isCurrent = hash === hashOf(code) && Object.keys(sources).every((path) => hashOfFile(path) === sources[path]);
    return isCurrent ? code.toString() : undefined;
  } catch {
    return undefined; // missing or damaged
  }
}

/**
 * Other processes see the old file or the new one, never a partial one.
 *
 * @param {string} file
 * @param {string} text
 */
function tryToWrite(file, text) {
  const draft = `${file}.${randomUUID()}`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(draft, text);
    renameSync(draft, file);
    return true;
  } catch {
    rm(draft, () => {});
    return false;
  }
}

/** @param {string} path */
const isInPackage = (path) => path.replace(root, '').includes('node_modules');

/** @type {import('esbuild').BuildOptions} */
const nodeOptions = {
  platform: 'node',
  target: 'node20',
  format: 'cjs',
  // Modules are strict, but a .cjs file must say so; SES refuses to start in sloppy mode.
  banner: { js: "'use strict';" },
  legalComments: 'none',
};

/** @type {import('esbuild').BuildOptions} */
const browserOptions = { minify: true, charset: 'utf8', format: 'iife' };

/** @type {typeof import('esbuild') | undefined} */
let esbuild;

/**
 * Loads a second instance of the package, which starts its own process. `compiler.ts` stops the shared process when
 * student code takes too long, and a build that is running in it then neither resolves nor rejects.
 *
 * @returns {typeof import('esbuild')}
 */
function privateEsbuild() {
  const load = createRequire(import.meta.url);
  const path = load.resolve('esbuild');
  const shared = load.cache[path];
  delete load.cache[path];
  const instance = load(path);
  if (shared === undefined) delete load.cache[path];
  else load.cache[path] = shared;
  return instance;
}

/** @param {BundleRequest} request */
async function build({ entry, resolveDir, outFile, external = [], alias = {}, forBrowser = false }) {
  const sources = Object.fromEntries(settings.map((path) => [path, hashOfFile(path)]));

  /**
   * Hashes the exact bytes that go into the bundle, because an editor may save the file during the build.
   *
   * @param {{ path: string }} source
   * @returns {import('esbuild').OnLoadResult | undefined}
   */
  const load = ({ path }) => {
    // A module that a package turns off for browsers, such as `fs`, has a name instead of a path.
    if (!isAbsolute(path) || isInPackage(path)) return undefined;
    const bytes = readFileSync(path);
    sources[path] = hashOf(bytes);
    // A module locates other files relative to its source. (The rest of `import.meta` is empty in a bundle.)
    const contents = bytes.toString().replace(/\bimport\.meta\.url\b/g, () => JSON.stringify(pathToFileURL(path)));
    return { contents, loader: 'default' };
  };

  esbuild ??= privateEsbuild();
  const { outputFiles, metafile } = await esbuild.build({
    stdin: {
      contents: entry,
      resolveDir,
      sourcefile: `entry of ${outFile}`,
      loader: outFile.endsWith('.css') ? 'css' : 'ts',
    },
    plugins: [{ name: 'sources', setup: ({ onLoad }) => onLoad({ filter: /./ }, load) }],
    absWorkingDir: root,
    bundle: true,
    ...(forBrowser ? browserOptions : nodeOptions),
    external: [...external],
    alias,
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  return { code: outputFiles.map(({ text }) => text).join(''), sources, metafile };
}

/**
 * Whether a relative import leads through a symbolic link. The hashes would not show that the link's target has
 * changed.
 *
 * @param {import('esbuild').Metafile} metafile
 */
const followsLink = ({ inputs }) =>
  Object.entries(inputs).some(([importer, { imports }]) =>
    imports.some(({ original = '' }) => {
      if (isInPackage(importer) || !original.startsWith('.')) return false;
      const path = resolve(root, importer, '..', original);
      return existsSync(path) && realpathSync(path) !== path;
    }),
  );
