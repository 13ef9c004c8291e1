/** Converts a position number of a running program to a file and line of the student's source. */
import type { LiveProgram } from '../../../engine/simulator/live-backend.ts';
import type { BuiltProgram } from '../../compiler/program.ts';

export const whereIn =
  (program: BuiltProgram): LiveProgram['where'] =>
  (position) => {
    const [file, line] = program.positions[position] ?? [];
    const name = file === undefined ? undefined : program.files[file];
    return name === undefined || line === undefined ? undefined : { file: name, line };
  };
