/**
 * Ported variants: the edits of known-wrong variants, applied to correct programs of other designs. The results are
 * wrong programs that no test author has read.
 */

import { CourseError } from '../../../grading/course/errors.ts';
import type { Program } from '../../../grading/loader/program.ts';
import { applyEdits } from '../../../grading/loader/program-edits.ts';
import type { Alternative, Variant } from '../../../grading/loader/variants.ts';

export interface PortedVariant {
  /** `<variant>-in-<alternative>` */
  readonly id: string;
  readonly variant: Variant;
  readonly program: Program;
}

type Known<K extends string, T> = { readonly [name in K]: T } & { readonly program: Program };

/**
 * A variant is ported only if the alternative differs from the solution in the same file and still has the lines that
 * the variant changes.
 */
export const portedVariantsOf = (
  variants: readonly Known<'variant', Variant>[],
  alternatives: readonly Known<'alternative', Alternative>[],
): readonly PortedVariant[] =>
  alternatives.flatMap(({ alternative, program }) =>
    variants.flatMap(({ variant }): PortedVariant[] => {
      const changed = new Set(variant.edits.map(({ file }) => file));
      if (variant.of !== undefined || !alternative.files.some((file) => changed.has(file))) return [];
      const id = `${variant.id}-in-${alternative.id}`;
      const files = new Map(program.files);
      try {
        for (const file of changed) files.set(file, applyEdits(id, variant.edits, file, files.get(file) ?? '', file));
      } catch (error) {
        if (error instanceof CourseError) return []; // this design does not have those lines
        throw error;
      }
      return [{ id, variant, program: { ...program, label: `ported variant ${id}`, files } }];
    }),
  );
