/** Loads every program that the tests of a lab are measured on. */
import {
  applyEdits,
  CourseError,
  loadEquivalents,
  loadManifest,
  loadSuite,
  loadVariants,
  projectRoot,
  readProgram,
  suiteHash,
} from '../course/catalogue.ts';
import type { Program } from '../course/program.ts';
import { allTests, type Test } from '../course/suite.ts';
import type { Alternative, Equivalent, Variant } from '../course/variants.ts';
import { knownProgramsHash } from './known-programs.ts';
import { type Mutant, mutantsOf, plainForm } from './mutants.ts';
import { type Slip, slipsOf } from './slips.ts';
import { loadTrial, type Trial } from './trial.ts';
import { typeFaults } from './type-faults.ts';

export interface Programs {
  readonly lab: string;
  readonly suiteHash: string;
  readonly knownProgramsHash: string;
  readonly tests: readonly Test[];
  readonly solution: Program;
  readonly alternatives: readonly { readonly alternative: Alternative; readonly program: Program }[];
  readonly variants: readonly { readonly variant: Variant; readonly program: Program }[];
  readonly slips: readonly Slip[];
  readonly mutants: readonly (Mutant & {
    /** The type error that a student's editor shows. Null: none. */
    readonly typeFault: string | null;
    /** Why no test can tell it from the solution, if the course says so. */
    readonly explanation: Equivalent | null;
  })[];
  readonly equivalents: readonly Equivalent[];
  readonly trial: Trial | undefined;
}

export async function loadPrograms(lab: string, signal: AbortSignal, root: string = projectRoot): Promise<Programs> {
  const read = (source: Parameters<typeof readProgram>[1]) => readProgram(lab, source, root, root);
  const suite = await loadSuite(lab, root);
  const known = loadVariants(lab, root);
  const variants = known.variants.map((variant) => ({ variant, program: read({ kind: 'variant', id: variant.id }) }));
  const alternatives = known.alternatives.map((alternative) => ({
    alternative,
    program: read({ kind: 'alternative', id: alternative.id }),
  }));
  const equivalents = loadEquivalents(lab, root);
  const solution = read({ kind: 'solution' });
  const earlier = loadManifest(lab, root).continues?.lab;
  const carried = earlier === undefined ? undefined : readProgram(earlier, { kind: 'solution' }, root, root);
  const mutants = await mutantsOf(solution, carried);
  const visible = mutants.filter(({ ignored }) => ignored === null);
  const faults = await typeFaults(lab, solution, visible, signal, root);
  const explained = await explain(lab, solution, mutants, equivalents);
  return {
    lab,
    suiteHash: suiteHash(lab, root),
    knownProgramsHash: knownProgramsHash(lab, root),
    tests: allTests(suite),
    solution,
    alternatives,
    variants,
    slips: slipsOf(variants, alternatives),
    mutants: mutants.map((mutant) => ({
      ...mutant,
      typeFault: faults.get(mutant.id) ?? null,
      explanation: explained.get(mutant.id) ?? null,
    })),
    equivalents,
    trial: loadTrial(lab, root),
  };
}

/** Mutant id → the explanation whose edit turns the solution into the same program. An explanation without such a mutant throws. */
export async function explain(
  lab: string,
  solution: Program,
  mutants: readonly Mutant[],
  equivalents: readonly Equivalent[],
): Promise<ReadonlyMap<string, Equivalent>> {
  const found = new Map<string, Equivalent>();
  const forms = new Map<string, string>();
  for (const { id, file, program } of mutants)
    forms.set(id, `${file} ${await plainForm(program.files.get(file) ?? '')}`);
  for (const equivalent of equivalents) {
    const { id, edit } = equivalent;
    if (edit === undefined) continue; // it explains a slip
    const { file } = edit;
    const source = solution.files.get(file) ?? '';
    const edited = applyEdits(`"${id}"`, [edit], file, source, `solutions/${lab}/${file}`);
    const form = `${file} ${await plainForm(edited)}`;
    const explained = mutants.filter((mutant) => forms.get(mutant.id) === form);
    if (explained.length === 0)
      throw new CourseError(
        `solutions/${lab}/equivalents.diff: "${id}" explains a change of ${file} that no mutant makes.`,
      );
    for (const mutant of explained) found.set(mutant.id, equivalent);
  }
  return found;
}
