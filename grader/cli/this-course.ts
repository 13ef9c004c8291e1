/** The `Course` that this copy of Lockstep belongs to. */
import { listLabs, loadManifest, projectRoot, readProgram, resolveLab } from '../course/catalogue.ts';
import type { Course } from './context.ts';

/** `cwd`: the folder in which relative paths start. */
export function thisCourse(cwd: string, suites: () => Promise<typeof import('../course/load-suite.ts')>): Course {
  return {
    root: projectRoot,
    labs: async () => listLabs(),
    lab: async (typed) => loadManifest(resolveLab(typed)),
    suite: async (lab) => (await suites()).loadSuite(lab.id),
    program: async (lab, source) => readProgram(lab.id, source, cwd),
  };
}
