/** Decides which folders of a course folder are the teacher's. A stray file never makes one so. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { listFolder } from '../../grading/loader/clutter.ts';
import { INSTALL_RECORD, readInstallRecord } from '../../grading/loader/installed.ts';
import { kitVersion } from '../../grading/loader/kit.ts';
import { kitOf } from '../../grading/loader/root.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { contentAt } from '../../student/hand-in/files.ts';

const ADOPTED = '# Adopted from Lockstep';

const ignoreFileOf = (folder: string): string => contentAt(folder, INSTALL_RECORD)?.toString() ?? '';

/**
 * `folder`: such as labs/20-name. If the kit has a folder of that name, only `adopt` makes it the teacher's. Any other
 * must be a lab, as `new` makes it, or a chapter. A solution goes with its lab.
 */
export function isOwnFolder(folder: string, root: string): boolean {
  const path = join(root, folder);
  const [top, name] = folder.split('/');
  if (top === 'solutions' && isOwnFolder(`labs/${name}`, root)) return true;
  if (readInstallRecord(path) !== undefined) return false;
  if (ignoreFileOf(path).includes(ADOPTED)) return listFolder(path).length > 0;
  if (existsSync(join(kitOf(root), folder))) return false;
  return existsSync(join(path, top === 'lectures' ? 'notes.md' : 'lab.json'));
}

/** What the teacher has written in the folder's .gitignore, where the record of an install would go. */
export function ownIgnoreRules(path: string): string {
  if (readInstallRecord(path) !== undefined) return '';
  return ignoreFileOf(path).replace(new RegExp(`^${ADOPTED}.*\\s*`), '');
}

/** The mark takes the place of the record, so that `git pull` replaces the record in a colleague's installed copy. */
export function markAdopted(path: string): void {
  saveOrThrow(join(path, INSTALL_RECORD), `${ADOPTED} ${kitVersion()}.\n${ownIgnoreRules(path)}`);
}
