/** A class of three, with different correct programs. */
import { join } from 'node:path';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import type { Program } from '../../grading/loader/program.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { writeFiles } from '../../student/hand-in/files.ts';

/** Student id → program: the solution, and the first and the last alternative. */
export function correctClass(lab: string): Map<string, Program> {
  const { alternatives } = loadVariants(lab);
  const programs = new Map([['solution', readProgram(lab, { kind: 'solution' })]]);
  for (const { id } of [...alternatives.slice(0, 1), ...alternatives.slice(-1)])
    programs.set(id, readProgram(lab, { kind: 'alternative', id }));
  return programs;
}

/** Writes a folder for each student. */
export function writeUploads(folder: string, programs: Iterable<readonly [string, Program]>): void {
  for (const [id, { files, given }] of programs)
    writeFiles(join(folder, id), new Map([...files].filter(([name]) => !given?.includes(name))));
}
