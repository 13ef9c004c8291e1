/** Starts a new lab as a copy of `example/`: Chang and Roberts' election on a ring. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { LAB_FOLDER } from '../../grading/course/manifest.ts';
import { listFolder } from '../../grading/loader/clutter.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { courseRoot, KIT_PACKAGE, kitRoot } from '../../grading/loader/root.ts';
import { isDraft } from '../../grading/loader/save.ts';
import { writeFiles } from '../../student/hand-in/files.ts';

/** Returns the paths written. If it throws a UsageError, nothing has been overwritten. */
export function newLab(id: string, root: string = courseRoot): string[] {
  const labs = labFolders(root);
  const free = String(Number(labs.at(-1)?.slice(0, 2) ?? -1) + 1).padStart(2, '0');
  if (!LAB_FOLDER.test(id))
    throw new UsageError(
      `A lab's name is two digits followed by lower-case words: npx lockstep new ${free}-ring-election`,
    );
  if (existsSync(join(root, KIT_PACKAGE, 'labs', id)))
    throw new UsageError(
      `Lockstep already has a lab called ${id}. Choose another name. ` +
        `To change that lab instead, list it in course.yaml and run: npx lockstep adopt ${id.slice(0, 2)}`,
    );
  const files = ['labs', 'solutions'].flatMap((top) => {
    const example = join(kitRoot, 'grader/teacher/course/example', top, 'ring-election');
    return listFolder(example, { recursive: true })
      .filter((name) => statSync(join(example, name)).isFile())
      .map((name) => {
        const text = readFileSync(join(example, name), 'utf8')
          .replace('"00-ring-election"', `"${id}"`)
          .replace('"order": 0', `"order": ${Number(id.slice(0, 2))}`);
        return [`${top}/${id}/${name}`, text] as const;
      });
  });
  // An interrupted attempt has left some of these files, but not lab.json, which is written last.
  const texts = new Map<string, string>(
    files.toSorted(([a], [b]) => Number(a.endsWith('/lab.json')) - Number(b.endsWith('/lab.json'))),
  );
  const isOurs = (path: string): boolean =>
    statSync(join(root, path)).isDirectory()
      ? listFolder(join(root, path)).every((name) => isOurs(`${path}/${name}`))
      : isDraft(path) || readFileSync(join(root, path), 'utf8') === texts.get(path);
  const taken =
    labs.find((lab) => lab.startsWith(id.slice(0, 2))) ??
    ['labs', 'solutions'].map((top) => `${top}/${id}`).find((it) => existsSync(join(root, it)) && !isOurs(it));
  if (taken !== undefined)
    throw new UsageError(`${taken} already exists. Use the next free number: npx lockstep new ${free}${id.slice(2)}`);
  writeFiles(root, texts);
  return files.map(([path]) => path);
}
