/**
 * Finds the mutants with type errors. A student's editor flags these, so they would never be handed in. One run of the
 * checker covers all mutants.
 */
import type { Program, TypeProblem } from '#grading';
import { CourseError, checkTypes, courseRoot } from '#grading';
import type { Mutant } from './mutants.ts';

const UNCHANGED = 'solution';

/** Mutant id → its first type error. The solution is checked too: an error there would be in every mutant. */
export async function mutantTypeErrors(
  lab: string,
  solution: Program,
  mutants: readonly Pick<Mutant, 'id' | 'program'>[],
  signal: AbortSignal,
  root: string = courseRoot,
): Promise<ReadonlyMap<string, string>> {
  const programs = new Map([
    [UNCHANGED, solution],
    ...mutants.map(({ id, program }) => [id, { ...solution, files: program.files }] as const),
  ]);
  const checked = await checkTypes(lab, programs, root, { signal, secondsMax: 600 });
  if (signal.aborted) return new Map();
  if (checked === undefined)
    throw new CourseError('TypeScript is needed to type-check the mutants, but it does not run. Run `npm ci`.');
  if (checked.errors.length === 0 && checked.output.trim() !== '')
    throw new CourseError(`Mutants cannot be type-checked: ${checked.output.trim()}`);
  return problemsIn(checked.errors, new Set(programs.keys()));
}

function problemsIn(errors: readonly TypeProblem[], ids: ReadonlySet<string>): ReadonlyMap<string, string> {
  const problems = new Map<string, string>();
  for (const { file, line, text } of errors) {
    const [id = '', name] = file.split('/');
    if (!ids.has(id) || id === UNCHANGED)
      throw new CourseError(`The solution itself has a type error: ${id === UNCHANGED ? name : file}:${line} ${text}`);
    if (!problems.has(id)) problems.set(id, `${name}:${line} ${text}`);
  }
  return problems;
}
