/** The hash of the hand-written programs that a lab's strength is measured on, apart from the solution. */
import { loadEquivalents, loadVariants, readProgram, sourceHash } from '../course/catalogue.ts';
import { hashFiles } from '../course/hash.ts';

/** Covers variants, alternatives and equivalent mutants. Their descriptions do not count: no number depends on them. */
export function knownProgramsHash(lab: string, root: string): string {
  const { variants, alternatives } = loadVariants(lab, root);
  const programs = {
    variants: variants.map(({ id, of, breaks, caughtBy, edits }) => [id, of, breaks, caughtBy, edits]),
    alternatives: alternatives.map(({ id }) => sourceHash(readProgram(lab, { kind: 'alternative', id }, root, root))),
    equivalents: loadEquivalents(lab, root).map(({ id, edit }) => [id, edit]),
  };
  return hashFiles(new Map([['programs', JSON.stringify(programs)]]));
}
