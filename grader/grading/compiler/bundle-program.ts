/** Bundles instrumented files with esbuild, in a file system that exists only in memory. */
import { parse, type VariableDeclaration } from 'acorn';
import { type BuildFailure, build, type Plugin } from 'esbuild';
import MagicString from 'magic-string';
import { builtInModules } from './built-in-modules.ts';
import { inTurn } from './compiler.ts';
import { resolveFile } from './imports.ts';
import type { Problem } from './program.ts';
import { boundNames } from './scope.ts';
import { problemAt, type SourceFile } from './source-file.ts';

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
      ignoreAnnotations: true, // a comment must not make it drop a call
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
  return new Map(
    files.map((file, i) => [file, { code: withDeadZones(text(`${i}.js`) ?? ''), map: text(`${i}.js.map`) }]),
  );
}

/**
 * esbuild declares all top-level constants and classes with `var`, so using one too early, as in a cycle of imports,
 * would give `undefined` instead of a ReferenceError. `let` has the same length, so the source map still fits.
 */
function withDeadZones(code: string): string {
  const text = new MagicString(code);
  const { body } = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  const statements = body.filter((it) => it.type === 'VariableDeclaration').filter(({ kind }) => kind === 'var');
  const namesIn = ({ declarations }: VariableDeclaration) =>
    declarations.flatMap(({ id }) => boundNames(id)).map(({ name }) => name);
  const all = statements.flatMap(namesIn);
  for (const statement of statements) {
    // `instrument.ts` declares each real `var` more than once.
    const isVar = namesIn(statement).some((name) => all.indexOf(name) !== all.lastIndexOf(name));
    if (!isVar) text.update(statement.start, statement.start + 'var'.length, 'let');
  }
  return text.toString();
}

/** See `BootedProgram`. To keep names apart, esbuild appends digits, or puts `_` before the name of a class. */
export function writtenNames(bundles: readonly BundledFile[], sources: readonly SourceFile[]): Record<string, string> {
  const wordsIn = (text: string) => text.match(/[A-Za-z_$][\w$]*/g) ?? [];
  const written = new Set(sources.flatMap(({ text }) => wordsIn(text)));
  const names: Record<string, string> = {};
  for (const word of new Set(bundles.flatMap(({ code }) => wordsIn(code)))) {
    let name = word;
    while (!written.has(name) && /\d$/.test(name)) name = name.slice(0, -1);
    const original = [name, word.replace(/^_/, ''), name.replace(/^_/, '')].find((it) => written.has(it));
    if (original !== undefined && original !== word) names[word] = original;
  }
  return names;
}

/** Reads members of `import * as`, so that a name that the file does not export is `undefined`, not an error. */
function entryText(file: string, wanted: ReadonlyMap<string, readonly string[]>): string {
  const members = (wanted.get(file) ?? []).map((name) => `[${JSON.stringify(name)}]: file[${JSON.stringify(name)}]`);
  return `import * as file from ${JSON.stringify(`./${file}`)};\n$lockstep_found = { ${members.join(', ')} };`;
}

/** The errors in `sources` for which `bundleProgram` has thrown `error`. Empty if it is any other error. */
export function bundlingProblems(error: unknown, sources: ReadonlyMap<string, SourceFile>): Problem[] {
  return ((error as Partial<BuildFailure>).errors ?? []).flatMap(({ location, text }) => {
    const source = sources.get(location?.file.replace(/^hand-in:/, '') ?? '');
    if (location === null || source === undefined) return [];
    // Instrumenting shifts the columns, but not the lines.
    const start = source.lineStarts[location.line - 1] ?? 0;
    return problemAt(source, start + Math.max(0, source.js.slice(start).search(/\S/)), {
      text: `not valid JavaScript: ${text}`,
      fix: 'An import must lead to exactly one declaration, and only a variable can be assigned to.',
    });
  });
}

function virtualFiles(modules: ReadonlyMap<string, string>, wanted: ReadonlyMap<string, readonly string[]>): Plugin {
  const files = new Set(modules.keys());
  return {
    name: 'hand-in files',
    setup(esbuild) {
      esbuild.onResolve({ filter: /.*/ }, ({ path, importer }) => {
        if (builtInModules.has(path)) return { path, namespace: 'built-in' };
        if (path.startsWith(entryPrefix)) return { path, namespace: 'entry' };
        // An entry names its file from the top folder, wherever that file is.
        const from = importer.startsWith(entryPrefix) ? 'entry.ts' : importer;
        return { path: resolveFile(path, from, files) ?? path, namespace: 'hand-in' };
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
