/**
 * Finds the mutants with type errors. A student's editor flags these, so they would never be handed in. One run of the
 * checker covers all mutants.
 */

import { CourseError } from '../../../grading/course/errors.ts';
import { CheckerTimeout } from '../../../grading/diagnostics/checker-process.ts';
import { diagnoseAll, type TypeProblem } from '../../../grading/diagnostics/type-checker.ts';
import type { Program } from '../../../grading/loader/program.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import type { Mutant } from '../mutants.ts';

const UNCHANGED = 'solution';

/** Mutant id → its first type error. The solution is checked too: an error there would be in every mutant. */
export async function mutantTypeErrors(
  lab: string,
  solution: Program,
  mutants: readonly Pick<Mutant, 'id' | 'program'>[],
  signal: AbortSignal,
  root: string = courseRoot,
  secondsMax = 600,
): Promise<ReadonlyMap<string, string>> {
  const programs = new Map([
    [UNCHANGED, solution],
    ...mutants.map(({ id, program }) => [id, { ...solution, files: program.files }] as const),
  ]);
  const checked = await diagnoseAll(lab, programs, root, { signal, secondsMax, warns: false }).catch((error: Error) => {
    if (signal.aborted) return undefined;
    if (error instanceof CheckerTimeout)
      throw new CourseError(
        `TypeScript did not finish checking the mutants within ${secondsMax} seconds. The usual cause is a busy ` +
          'machine. Run the command again when the machine is idle.',
      );
    throw new CourseError(
      `TypeScript is needed to type-check the mutants, but it does not run. Run \`npm ci\`. ${error.message}`,
    );
  });
  return problemsIn(checked?.typeErrors ?? []);
}

function problemsIn(errors: readonly TypeProblem[]): ReadonlyMap<string, string> {
  const problems = new Map<string, string>();
  for (const { file, line, text } of errors) {
    const [id = '', name] = file.split('/');
    if (id === UNCHANGED) throw new CourseError(`The solution itself has a type error: ${name}:${line} ${text}`);
    if (!problems.has(id)) problems.set(id, `${name}:${line} ${text}`);
  }
  return problems;
}
