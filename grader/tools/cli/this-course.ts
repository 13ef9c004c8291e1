/** The `Course` that this copy of Lockstep belongs to. */
import { courseRoot, listLabs, loadManifest, readProgram, resolveLab, withParts } from '#grading';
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
