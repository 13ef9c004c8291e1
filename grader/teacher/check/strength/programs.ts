/** Loads every program that the tests of a lab are measured on. */

import { CourseError } from '../../../grading/course/errors.ts';
import { isRemark } from '../../../grading/course/rules-of.ts';
import { allTests, type Test } from '../../../grading/course/suite.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../../grading/loader/load-suite.ts';
import { loadEquivalents, loadVariants } from '../../../grading/loader/load-variants.ts';
import type { Program } from '../../../grading/loader/program.ts';
import { applyEdits } from '../../../grading/loader/program-edits.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import type { Alternative, Equivalent, Variant } from '../../../grading/loader/variants.ts';
import { type Mutant, mutantsOf, normalForm } from '../mutants.ts';
import { type PortedVariant, portedVariantsOf } from './ported-variants.ts';
import { mutantTypeErrors } from './type-errors.ts';

export interface Programs {
  readonly lab: string;
  readonly tests: readonly Test[];
  readonly solution: Program;
  readonly alternatives: readonly { readonly alternative: Alternative; readonly program: Program }[];
  readonly variants: readonly { readonly variant: Variant; readonly program: Program }[];
  readonly portedVariants: readonly PortedVariant[];
  readonly mutants: readonly (Mutant & {
    /** The type error that a student's editor would show, or null. */
    readonly typeError: string | null;
    /** Why no test can distinguish it from the solution, if equivalents.diff gives a reason. */
    readonly explanation: Equivalent | null;
  })[];
  readonly equivalents: readonly Equivalent[];
}

export async function loadPrograms(lab: string, signal: AbortSignal, root: string = courseRoot): Promise<Programs> {
  const read = (source: Parameters<typeof readProgram>[1]) => readProgram(lab, source, root, root);
  const suite = await loadSuite(lab, root);
  const known = loadVariants(lab, root);
  const manifest = loadManifest(lab, root);
  // A variant that only earns a remark is meant to keep its points. `check` makes sure that it gets the remark.
  const variants = known.variants
    .filter(({ breaks }) => !isRemark(breaks, manifest))
    .map((variant) => ({ variant, program: read({ kind: 'variant', id: variant.id }) }));
  const alternatives = known.alternatives.map((alternative) => ({
    alternative,
    program: read({ kind: 'alternative', id: alternative.id }),
  }));
  const equivalents = loadEquivalents(lab, root);
  const solution = read({ kind: 'solution' });
  const earlier = manifest.continues?.lab;
  const carried = earlier === undefined ? undefined : readProgram(earlier, { kind: 'solution' }, root, root);
  const mutants = await mutantsOf(solution, carried);
  const visible = mutants.filter(({ ignored }) => ignored === null);
  const problems = await mutantTypeErrors(lab, solution, visible, signal, root);
  const explained = await explain(lab, solution, mutants, equivalents);
  return {
    lab,
    tests: allTests(suite),
    solution,
    alternatives,
    variants,
    portedVariants: portedVariantsOf(variants, alternatives),
    mutants: mutants.map((mutant) => ({
      ...mutant,
      typeError: problems.get(mutant.id) ?? null,
      explanation: explained.get(mutant.id) ?? null,
    })),
    equivalents,
  };
}

/**
 * Mutant id → the explanation whose edit turns the solution into the same program. Throws if an explanation matches no
 * mutant.
 */
export async function explain(
  lab: string,
  solution: Program,
  mutants: readonly Mutant[],
  equivalents: readonly Equivalent[],
): Promise<ReadonlyMap<string, Equivalent>> {
  const found = new Map<string, Equivalent>();
  const forms = new Map<string, string>();
  for (const { id, file, program } of mutants)
    forms.set(id, `${file} ${await normalForm(program.files.get(file) ?? '')}`);
  for (const equivalent of equivalents) {
    const { id, edit } = equivalent;
    if (edit === undefined) continue; // it explains a ported variant
    const { file } = edit;
    const source = solution.files.get(file) ?? '';
    const edited = applyEdits(`"${id}"`, [edit], file, source, `solutions/${lab}/${file}`);
    const form = `${file} ${await normalForm(edited)}`;
    const explained = mutants.filter((mutant) => forms.get(mutant.id) === form);
    if (explained.length === 0)
      throw new CourseError(
        `solutions/${lab}/evidence/equivalents.diff: "${id}" explains a change to ${file} that no mutant makes.`,
      );
    for (const mutant of explained) found.set(mutant.id, equivalent);
  }
  return found;
}
