/** The `Course` that this copy of Lockstep belongs to. */

import { listLabs, resolveLab } from '../grading/loader/labs.ts';
import { loadManifest } from '../grading/loader/load-manifest.ts';
import { readProgram } from '../grading/loader/read-program.ts';
import { courseRoot } from '../grading/loader/root.ts';
import { withParts } from '../grading/loader/student-copy.ts';
import type { Course } from './context.ts';

/** `cwd`: the folder that relative paths are resolved against. */
export function thisCourse(cwd: string): Course {
  return {
    root: courseRoot,
    labs: async () => listLabs().map((lab) => withParts(lab)),
    lab: async (typed) => withParts(loadManifest(resolveLab(typed))),
    program: async (lab, source) => readProgram(lab.id, source, cwd),
  };
}
