/**
 * Begins a lab in the short form, as a copy of the example: Chang and Roberts' election on a ring. Its skeleton is
 * grader/classroom/example/labs/ring-election/election.ts, beside its handout and its tests; its solution is
 * grader/classroom/example/solutions/ring-election/election.ts.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { labFolders, projectRoot, UsageError } from '../course/catalogue.ts';
import { LAB_FOLDER } from '../course/labs.ts';
import { writeFiles } from './files.ts';

/** Returns the paths that it has written. Throws a UsageError, and then has replaced nothing. */
export function newLab(id: string, root: string = projectRoot): string[] {
  const labs = labFolders(root);
  const free = String(Number(labs.at(-1)?.slice(0, 2) ?? -1) + 1).padStart(2, '0');
  if (!LAB_FOLDER.test(id))
    throw new UsageError(
      `A lab's name is two digits and words in small letters: npx lockstep new ${free}-ring-election`,
    );
  const taken =
    labs.find((lab) => lab.startsWith(id.slice(0, 2))) ??
    ['labs', 'solutions'].map((top) => `${top}/${id}`).find((it) => existsSync(join(root, it)));
  if (taken !== undefined)
    throw new UsageError(`There is a ${taken} already. The next free number: npx lockstep new ${free}${id.slice(2)}`);
  const files = ['labs', 'solutions'].flatMap((top) => {
    const example = join(projectRoot, 'grader/classroom/example', top, 'ring-election');
    return readdirSync(example)
      .sort()
      .map((name) => [`${top}/${id}/${name}`, readFileSync(join(example, name))] as const);
  });
  writeFiles(root, new Map(files));
  return files.map(([path]) => path);
}
