/**
 * Finds the mutants with type errors. A student's editor flags these, so they would never be handed in. One run of the
 * checker covers all mutants.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from '#grading';
import { CourseError, makeTempFolder, parseTypeErrors, projectRoot, removeTempFolder, runTypeChecker } from '#grading';
import type { Mutant } from './mutants.ts';

const UNCHANGED = 'solution';

/** Mutant id → its first type error. The solution is checked too: an error there would be in every mutant. */
export async function mutantTypeErrors(
  lab: string,
  solution: Program,
  mutants: readonly Pick<Mutant, 'id' | 'program'>[],
  signal: AbortSignal,
  root: string = projectRoot,
): Promise<ReadonlyMap<string, string>> {
  const all = [{ id: UNCHANGED, program: solution }, ...mutants];
  const folder = makeTempFolder();
  try {
    for (const { id, program } of all) {
      mkdirSync(join(folder, id));
      for (const [name, text] of program.files)
        if (!solution.given?.includes(name)) writeFileSync(join(folder, id, name), text);
    }
    const folders = all.map(({ id }) => `./${id}`);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config(lab, folders, root)));
    const args = ['--noEmit', '--pretty', 'false', '--project', 'tsconfig.json'];
    const output = await runTypeChecker(root, args, folder, { signal, secondsMax: 600 });
    if (signal.aborted) return new Map();
    if (output === undefined)
      throw new CourseError('TypeScript is needed to type-check the mutants, but it does not run. Run `npm ci`.');
    return problemsIn(output, new Set(all.map(({ id }) => id)));
  } finally {
    removeTempFolder(folder);
  }
}

/**
 * The project's own settings. Each program has a folder and sees the lab's other files as if they were in it
 * (`rootDirs`).
 */
const config = (lab: string, folders: readonly string[], root: string) => ({
  extends: join(root, 'tsconfig.json'),
  compilerOptions: {
    rootDirs: [...folders, join(root, 'labs', lab)],
    paths: { '#contract': [join(root, 'grader/contract/index.ts')] },
    types: [],
  },
  include: ['./*/*.ts'],
});

function problemsIn(output: string, ids: ReadonlySet<string>): ReadonlyMap<string, string> {
  const problems = new Map<string, string>();
  for (const { file, line, text } of parseTypeErrors(output)) {
    const [id = '', name] = file.split('/');
    if (!ids.has(id) || id === UNCHANGED)
      throw new CourseError(`The solution itself has a type error: ${id === UNCHANGED ? name : file}:${line} ${text}`);
    if (!problems.has(id)) problems.set(id, `${name}:${line} ${text}`);
  }
  if (problems.size === 0 && output.trim() !== '')
    throw new CourseError(`Mutants cannot be type-checked: ${output.trim()}`);
  return problems;
}
