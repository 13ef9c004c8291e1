/** The `Course` that this copy of Lockstep belongs to. */
import { listLabs, loadManifest, projectRoot, readProgram, resolveLab } from '../course/catalogue.ts';
import type { Course } from './context.ts';

/** `cwd`: the folder in which relative paths start. */
export function thisCourse(cwd: string): Course {
  return {
    root: projectRoot,
    labs: async () => listLabs(),
    lab: async (typed) => loadManifest(resolveLab(typed)),
    program: async (lab, source) => readProgram(lab.id, source, cwd),
  };
}
