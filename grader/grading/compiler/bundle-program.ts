/** Bundles instrumented files with esbuild, in a file system that exists only in memory. */
import { build, type Plugin } from 'esbuild';
import { builtInModules } from './built-in-modules.ts';
import { inTurn } from './compiler.ts';
import { resolveFile } from './imports.ts';

export interface BundledFile {
  /** Statements that assign the wanted exports to `$lockstep_found`. */
  readonly code: string;
  /** Source map as JSON, if requested. */
  readonly map: string | undefined;
}

/** The colon keeps source maps from confusing an entry with the file that it imports. */
const entryPrefix = '$lockstep-entry:';

/**
 * Bundles each file in `wanted` with everything it imports. One bundle per file, because a boot runs one class:
 * evaluating all files of a lab for every boot cost more than the handlers of a short run (measured). `modules`:
 * hand-in file → instrumented text. `wanted`: hand-in file → names of the exports that the suite needs.
 */
export async function bundleProgram(
  modules: ReadonlyMap<string, string>,
  wanted: ReadonlyMap<string, readonly string[]>,
  sourceMaps: boolean,
): Promise<ReadonlyMap<string, BundledFile>> {
  const files = [...wanted.keys()];
  const result = await inTurn(() =>
    build({
      entryPoints: files.map((file, i) => ({ in: entryPrefix + file, out: `${i}` })),
      bundle: true,
      write: false,
      format: 'esm',
      target: 'esnext',
      platform: 'neutral',
      outdir: '/',
      charset: 'utf8',
      legalComments: 'none',
      // also drops esbuild's comments, which contain paths on this machine
      minifyWhitespace: !sourceMaps,
      drop: sourceMaps ? [] : ['debugger'], // it would pause in code that the student does not recognise
      logLevel: 'silent',
      sourcemap: sourceMaps ? 'external' : false,
      sourcesContent: false,
      plugins: [virtualFiles(modules, wanted)],
    }),
  );
  const text = (ending: string) => result.outputFiles.find(({ path }) => path.replace(/^.*[\\/]/, '') === ending)?.text;
  return new Map(files.map((file, i) => [file, { code: text(`${i}.js`) ?? '', map: text(`${i}.js.map`) }]));
}

/** Reads members of `import * as`, so that a name that the file does not export is `undefined`, not an error. */
function entryText(file: string, wanted: ReadonlyMap<string, readonly string[]>): string {
  const members = (wanted.get(file) ?? []).map((name) => `[${JSON.stringify(name)}]: file[${JSON.stringify(name)}]`);
  return `import * as file from ${JSON.stringify(`./${file}`)};\n$lockstep_found = { ${members.join(', ')} };`;
}

function virtualFiles(modules: ReadonlyMap<string, string>, wanted: ReadonlyMap<string, readonly string[]>): Plugin {
  const files = new Set(modules.keys());
  return {
    name: 'hand-in files',
    setup(esbuild) {
      esbuild.onResolve({ filter: /.*/ }, ({ path, importer }) => {
        if (builtInModules.has(path)) return { path, namespace: 'built-in' };
        if (path.startsWith(entryPrefix)) return { path, namespace: 'entry' };
        return { path: resolveFile(path, importer, files) ?? path, namespace: 'hand-in' };
      });
      esbuild.onLoad({ filter: /.*/, namespace: 'entry' }, ({ path }) => ({
        contents: entryText(path.slice(entryPrefix.length), wanted),
        loader: 'js',
      }));
      esbuild.onLoad({ filter: /.*/, namespace: 'built-in' }, ({ path }) => ({
        contents: builtInModules.get(path)?.code ?? '',
        loader: 'js',
      }));
      esbuild.onLoad({ filter: /.*/, namespace: 'hand-in' }, ({ path }) => ({
        contents: modules.get(path) ?? '',
        loader: 'js',
      }));
    },
  };
}
