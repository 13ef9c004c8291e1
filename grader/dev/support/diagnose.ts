/** The type checker for tests. The usual time limit would hide all findings on a slow machine. */
import { type Diagnostics, diagnose } from '../../grading/diagnostics/type-checker.ts';
import type { Program } from '../../grading/loader/program.ts';
import { courseRoot } from '../../grading/loader/root.ts';

export const diagnosePatiently = (lab: string, program: Program, root = courseRoot): Promise<Diagnostics> =>
  diagnose(lab, program, root, new AbortController().signal, 600);
