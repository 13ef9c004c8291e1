/** The hash of the hand-written programs that a lab's strength is measured on, apart from the solution. */
import { hashFiles, loadEquivalents, loadVariants, readProgram, sourceHash } from '#grading';

/**
 * Covers variants, alternatives and equivalent mutants. Their descriptions are excluded, because no number depends on
 * them.
 */
export function knownProgramsHash(lab: string, root: string): string {
  const { variants, alternatives } = loadVariants(lab, root);
  const programs = {
    variants: variants.map(({ id, of, breaks, caughtBy, edits }) => [id, of, breaks, caughtBy, edits]),
    alternatives: alternatives.map(({ id }) => sourceHash(readProgram(lab, { kind: 'alternative', id }, root, root))),
    equivalents: loadEquivalents(lab, root).map(({ id, edit }) => [id, edit]),
  };
  return hashFiles(new Map([['programs', JSON.stringify(programs)]]));
}
