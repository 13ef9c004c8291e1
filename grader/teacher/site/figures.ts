/**
 * Loads a chapter's `figures.ts` and simulates its figures. A changed file is reloaded, which `import` would never do.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { bundleCourse, CompileError } from '../../grading/loader/course-modules.ts';
import { diagramWordsIn, type Language, languages } from '../../views/viewer/languages.ts';
import type { SpaceTime } from '../../views/viewer/rows.ts';
import { spaceTimeOf } from '../../views/viewer/space-time.ts';
import { type Figure, isFigure } from './figures/figure.ts';
import { type SimulatedFigure, simulate } from './figures/simulate.ts';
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
    const { code, load } = await bundleCourse([file], root, { figure: () => import('#figure') });
    if (code === known?.code) return known;
    const simulated = new Map<string, DrawnFigure | string>();
    for (const [name, value] of Object.entries(load(file)))
      if (isFigure(value)) simulated.set(name, await simulateAndDraw(value));
    return { simulated, code };
  } catch (error) {
    const problem = error instanceof CompileError ? error.problem : { file, line: 1, text: explainError(error) };
    return { ...noFigures, problem };
  }
}

async function simulateAndDraw(figure: Figure): Promise<DrawnFigure | string> {
  try {
    const simulated = await simulate(figure);
    // A lab's picture has English words in it.
    const runIn = (language: Language) =>
      language === 'en' ? simulated.run : { ...simulated.run, pictures: undefined };
    const rows = Object.fromEntries(
      languages.map((language) => [language, spaceTimeOf(runIn(language), diagramWordsIn[language])]),
    );
    return { ...simulated, rows: rows as DrawnFigure['rows'] }; // one for each language
  } catch (error) {
    return explainError(error);
  }
}

/** Anything other than a UsageError usually comes from a mistake that the compiler would find. */
const explainError = (error: unknown): string =>
  error instanceof UsageError
    ? error.message
    : `${String(error).replace(/\.$/, '')}. \`npx tsc\` may point to the line.`;
