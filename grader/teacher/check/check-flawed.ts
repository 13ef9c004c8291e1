/**
 * A challenge's program is published with its fix, so it must earn nothing if it is handed in unchanged. This says
 * nothing about a copy that a student has adapted: see `docs/known-limits.md`.
 */
import type { Manifest } from '../../grading/course/manifest.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { shippedSkeleton } from '../../grading/loader/skeletons.ts';
import { buildInputOf, type FlawedProgram } from '../../web/playground/fix/flawed-program.ts';
import type { LabCheck } from './lab-check.ts';

/** The skeleton, with the program in each file whose class it has. `replacement` replaces the flawed lines. */
function asHandIn(manifest: Manifest, label: string, flawed: FlawedProgram, replacement?: string) {
  const files = new Map(buildInputOf(flawed, replacement).files);
  for (const name of manifest.handIn) {
    const skeleton = shippedSkeleton(manifest.id, name);
    const isReplaced = flawed.classes.some((it) => skeleton.includes(`export class ${it} `));
    files.set(name, isReplaced ? `export * from './${flawed.main}';\n` : skeleton);
  }
  return { kind: 'files', label, files } satisfies ProgramSource;
}

/** Only `check --full` runs the long tests too, because they are slow. */
export async function checkHandIn(check: LabCheck, id: string, flawed: FlawedProgram, fix: string): Promise<void> {
  const { manifest, isFull, grade, say } = check;
  const programs = [
    asHandIn(manifest, `challenge ${id}`, flawed),
    asHandIn(manifest, `challenge ${id} with its fix`, flawed, fix),
  ];
  for (const program of programs) {
    const report = await grade(program, { quick: true, ...(!isFull && { longTests: [] }) });
    if (typeof report === 'string') say(false, `${program.label} cannot be graded as a hand-in: ${report}`);
    else if (report.points + report.bonus === 0) say(true, `${program.label}: handed in unchanged, it earns nothing`);
    else
      say(
        false,
        `${program.label}: handed in unchanged, it earns ${report.points + report.bonus} points. ` +
          'Cut it down, and let it depend on an option that only its challenge gives it.',
      );
  }
}
