/** A class as a folder of submissions: solutions, alternatives, variants and ported variants. */
import { join } from 'node:path';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { portedVariantsOf } from '../../teacher/check/strength/ported-variants.ts';

/** Writes s001, s002, … and returns their names. */
export function writeClass(folder: string, lab: string, size: number): string[] {
  const known = loadVariants(lab);
  const variants = known.variants.map((variant) => ({
    variant,
    program: readProgram(lab, { kind: 'variant', id: variant.id }),
  }));
  const alternatives = known.alternatives.map((alternative) => ({
    alternative,
    program: readProgram(lab, { kind: 'alternative', id: alternative.id }),
  }));
  const portedVariants = portedVariantsOf(variants, alternatives);
  const kinds = [
    [{ program: readProgram(lab, { kind: 'solution' }) }, ...alternatives],
    variants,
    portedVariants,
  ].filter((it) => it.length > 0);
  return Array.from({ length: size }, (_, place) => {
    const name = `s${String(place + 1).padStart(3, '0')}`;
    const kind = kinds[place % kinds.length] ?? [];
    // Stepping by a large prime spreads a small class over the whole list.
    const { files } = kind[(7919 * Math.floor(place / kinds.length)) % kind.length]?.program ?? {};
    const texts = loadManifest(lab).handIn.map((file) => [file, `${files?.get(file)}`] as const);
    writeFiles(join(folder, name), new Map(texts));
    return name;
  });
}
