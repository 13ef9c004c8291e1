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
 * @property {string} [importFunction] The name of a function that the bundle calls in place of `import()`. Then the
 * argument of every `import()` must be a literal.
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
 * @returns {Promise<{ code: string, hash: string, file: string | undefined }>} `hash`: that of the code. `file`:
 * undefined if the bundle was not cached. Another process may replace it with a newer bundle at any time.
 */
export async function cachedBundle(request, cache = join(root, 'node_modules/.cache/lockstep')) {
  const file = join(cache, `${hashOf(JSON.stringify(request))}-${request.outFile}`);
  const cached = readIfCurrent(file);
  if (cached !== undefined) return { ...cached, file };
  const { code, sources, metafile } = await build(request);
  const hash = hashOf(code);
  const isWritten = !followsLink(metafile) && tryToWrite(file, code + mark + JSON.stringify({ hash, sources }));
  return { code, hash, file: isWritten ? file : undefined };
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
    return isCurrent ? { code: code.toString(), hash: String(hash) } : undefined;
  } catch {
    return undefined; // missing or damaged
  }
}

/**
 * Returns whether it succeeded. Other processes see the old file or the new one, never a partial one.
 *
 * @param {string} file
 * @param {string | Buffer} content
 */
export function tryToWrite(file, content) {
  const draft = `${file}.${randomUUID()}`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(draft, content);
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

/**
 * esbuild is written in Go, whose garbage collector takes a third of its time by default. With these settings it first
 * runs at 80 MB instead of 4, and tries to stay under the limit.
 */
const goSettings = { GOGC: '2000', GOMEMLIMIT: '400MiB' };

/**
 * If `call` starts a process of esbuild before it returns, that process collects its garbage less often. No other
 * process gets these settings: not the type checker, which is written in Go too, nor the compiler of student code.
 *
 * @template T
 * @param {() => T} call
 */
export function withLargerHeap(call) {
  const added = Object.entries(goSettings).filter(([name]) => process.env[name] === undefined);
  for (const [name, value] of added) process.env[name] = value;
  try {
    return call();
  } finally {
    for (const [name] of added) delete process.env[name];
  }
}

let buildsRunning = 0;

/**
 * Stops the process after the last build, because it would hold on to its heap for as long as a command runs.
 *
 * @param {import('esbuild').BuildOptions} options
 */
async function buildPrivately(options) {
  esbuild ??= privateEsbuild();
  const instance = esbuild;
  buildsRunning++;
  try {
    return await withLargerHeap(() => instance.build({ ...options, metafile: true, write: false }));
  } finally {
    if (--buildsRunning === 0) await instance.stop();
  }
}

/** @param {BundleRequest} request */
async function build({ entry, resolveDir, outFile, external = [], alias = {}, importFunction, forBrowser = false }) {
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

  const { outputFiles, metafile } = await buildPrivately({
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
    logLevel: 'silent',
    logOverride: importFunction === undefined ? {} : { 'unsupported-dynamic-import': 'error' },
  });
  const code = outputFiles.map(({ text }) => text).join('');
  return {
    code: importFunction === undefined ? code : redirectImports(code, metafile, importFunction),
    sources,
    metafile,
  };
}

/**
 * @param {string} code
 * @param {import('esbuild').Metafile} metafile
 * @param {string} importFunction
 */
function redirectImports(code, { outputs }, importFunction) {
  const imports = Object.values(outputs).flatMap((output) => output.imports);
  const imported = new Set(imports.filter(({ kind }) => kind === 'dynamic-import').map(({ path }) => path));
  return code.replace(/\bimport\("([^"]+)"\)/g, (call, path) =>
    imported.has(path) ? `${importFunction}("${path}")` : call,
  );
}

/**
 * Whether a relative import leads through a symbolic link. The hashes would not show that the link's target has
 * changed.
 *
 * @param {import('esbuild').Metafile} metafile
 */
function followsLink({ inputs }) {
  const paths = new Set();
  for (const [importer, { imports }] of Object.entries(inputs)) {
    if (isInPackage(importer)) continue;
    for (const { original } of imports)
      if (original?.startsWith('.')) paths.add(resolve(root, importer, '..', original));
  }
  return [...paths].some((path) => existsSync(path) && realpathSync(path) !== path);
}
