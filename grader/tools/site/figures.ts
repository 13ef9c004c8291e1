/**
 * Loads a chapter's `figures.ts` and simulates its figures. A changed file is reloaded, which `import` would never do.
 */
import { existsSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type BuildFailure, build, type Plugin } from 'esbuild';
import { UsageError } from '#grading';
import { type Language, languages, type SpaceTime, spaceTimeOf } from '#views';
import { type Figure, isFigure } from '../figures/figure.ts';
import { type SimulatedFigure, simulate } from '../figures/simulate.ts';
import type { Problem } from './sources.ts';

export interface DrawnFigure extends SimulatedFigure {
  readonly rows: { readonly [L in Language]: SpaceTime };
}

export interface Figures {
  /** Keyed by export name: the run, or a message explaining why there is none. */
  readonly simulated: ReadonlyMap<string, DrawnFigure | string>;
  /** Why the file cannot be loaded. */
  readonly problem?: Problem;
  /** The same code produces the same runs. */
  readonly code: string;
}

export const noFigures: Figures = { simulated: new Map(), code: '' };

/** `known`: the result of the last call. */
export async function simulateFigures(root: string, chapter: string, known?: Figures): Promise<Figures> {
  const file = `lectures/${chapter}/figures.ts`;
  if (!existsSync(join(root, file))) return noFigures;
  try {
    const { code, outside } = await bundled(root, file);
    if (code === known?.code) return known;
    const modules = new Map<string, unknown>();
    for (const name of outside) modules.set(name, await import(/* @vite-ignore */ name));
    const module = { exports: {} as { readonly [name: string]: unknown } };
    new Function('module', 'require', code)(module, (name: string) => modules.get(name));
    const simulated = new Map<string, DrawnFigure | string>();
    for (const [name, value] of Object.entries(module.exports))
      if (isFigure(value)) simulated.set(name, await simulateAndDraw(value));
    return { simulated, code };
  } catch (error) {
    const [first] = (error as Partial<BuildFailure>).errors ?? []; // only esbuild's errors have them
    const place = first?.location ?? { file, line: 1 };
    return { ...noFigures, problem: { file: place.file, line: place.line, text: first?.text ?? messageOf(error) } };
  }
}

async function simulateAndDraw(figure: Figure): Promise<DrawnFigure | string> {
  try {
    const simulated = await simulate(figure);
    // A lab's picture has English words in it.
    const runIn = (language: Language) =>
      language === 'en' ? simulated.run : { ...simulated.run, pictures: undefined };
    const rows = Object.fromEntries(languages.map((language) => [language, spaceTimeOf(runIn(language), language)]));
    return { ...simulated, rows: rows as DrawnFigure['rows'] }; // one for each language
  } catch (error) {
    return messageOf(error);
  }
}

/** Anything other than a UsageError usually comes from a mistake that the compiler would find. */
const messageOf = (error: unknown): string =>
  error instanceof UsageError
    ? error.message
    : `${String(error).replace(/\.$/, '')}. \`npx tsc\` may point to the line.`;

/** Only the files in `lectures/` are bundled. All others are shared with the simulator, and so are their classes. */
async function bundled(root: string, file: string) {
  const outside = new Set<string>();
  const shared: Plugin = {
    name: 'shared',
    setup: ({ onResolve }) =>
      onResolve({ filter: /./ }, ({ path, resolveDir, kind }) => {
        const target = path.startsWith('.') ? resolve(resolveDir, path) : undefined;
        if (kind === 'entry-point' || (target && relative(root, target).startsWith(`lectures${sep}`))) return undefined;
        const name = target === undefined ? path : pathToFileURL(target).href;
        outside.add(name);
        return { path: name, external: true };
      }),
  };
  const { outputFiles } = await build({
    entryPoints: [`./${file}`],
    absWorkingDir: root,
    plugins: [shared],
    bundle: true,
    format: 'cjs',
    target: 'node20',
    write: false,
    logLevel: 'silent',
  });
  return { code: `'use strict';${outputFiles[0]?.text}`, outside };
}
