/** Decides which paths in a lab's folder are free for a student's own files. */
import { givenFiles, type Manifest } from '../course/manifest.ts';
import { modulesOf } from './hash.ts';
import { publicEntry } from './load-suite.ts';
import { mayBeOwnPath } from './program-files.ts';
import { courseRoot } from './root.ts';

/** The paths in the lab's folder that its tests import. A teacher's lab may have more files like messages.ts. */
export const testModulesOf = (lab: Manifest, root = courseRoot): string[] =>
  [...modulesOf([publicEntry(lab.id)], lab, root).keys()].flatMap((path) =>
    path.startsWith(`labs/${lab.id}/`) ? path.slice(`labs/${lab.id}/`.length) : [],
  );

/** Returns a test for whether a student's own file can have a path, because none of the lab's files has it. */
export function ownPathsOf(lab: Manifest, root = courseRoot): (path: string) => boolean {
  const taken = [...lab.handIn, ...givenFiles(lab)];
  let testModules: readonly string[] | undefined;
  return (path) => {
    if (!mayBeOwnPath(path) || taken.includes(path)) return false;
    testModules ??= testModulesOf(lab, root);
    return !testModules.includes(path);
  };
}
