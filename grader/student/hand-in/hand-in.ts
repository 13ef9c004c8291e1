/** Looks for a program in an upload, with what the course on disk says about the lab. */
import { join } from 'node:path';
import type { Manifest } from '../../grading/course/manifest.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { ownPathsOf } from '../../grading/loader/own-files.ts';
import { readText } from '../../grading/loader/read-text.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { skeletonPath } from '../../grading/loader/skeletons.ts';
import type { Entry } from '../../grading/work/entries.ts';
import type { SoughtLab } from '../../grading/work/lab.ts';
import { type Found, likeliestIn } from '../../grading/work/versions.ts';

export function soughtLab(lab: Manifest): SoughtLab {
  const { id, handIn } = lab;
  const skeleton = Object.fromEntries(
    handIn.flatMap((name) => {
      const places = [skeletonPath(id, name), `labs/${id}/${name}`].map((path) => readText(join(courseRoot, path)));
      const file = places.find((it) => it.kind === 'text');
      return file === undefined ? [] : [[name, file.text] as const];
    }),
  );
  return { id, handIn, skeleton, isOwnPath: ownPathsOf(lab), labs: labFolders(), verb: 'graded' };
}

/** The likeliest version. The paths of `entries` are relative to the upload. */
export const findHandIn = (entries: readonly Entry[], lab: Manifest): Found => likeliestIn(entries, soughtLab(lab));
