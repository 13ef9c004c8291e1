/**
 * Slips: the edits of known-wrong variants, made in right programs of other designs. They are wrong programs that no author
 * of a test has read.
 */
import { applyEdits, CourseError } from '../course/catalogue.ts';
import type { Program } from '../course/program.ts';
import type { Alternative, Variant } from '../course/variants.ts';

export interface Slip {
  /** `<variant>-in-<alternative>` */
  readonly id: string;
  readonly variant: Variant;
  readonly program: Program;
}

type Known<K extends string, T> = { readonly [name in K]: T } & { readonly program: Program };

/** Only where the alternative differs from the solution in the same file, and still has the lines that the slip changes. */
export const slipsOf = (
  variants: readonly Known<'variant', Variant>[],
  alternatives: readonly Known<'alternative', Alternative>[],
): readonly Slip[] =>
  alternatives.flatMap(({ alternative, program }) =>
    variants.flatMap(({ variant }): Slip[] => {
      const changed = new Set(variant.edits.map(({ file }) => file));
      if (variant.of !== undefined || !alternative.files.some((file) => changed.has(file))) return [];
      const id = `${variant.id}-in-${alternative.id}`;
      const files = new Map(program.files);
      try {
        for (const file of changed) files.set(file, applyEdits(id, variant.edits, file, files.get(file) ?? '', file));
      } catch (error) {
        if (error instanceof CourseError) return []; // the lines are others in this design
        throw error;
      }
      return [{ id, variant, program: { ...program, label: `slip ${id}`, files } }];
    }),
  );
