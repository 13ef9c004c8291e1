/** Lists the labs, and finds the one that the user typed. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nearest } from '../../engine/base/nearest.ts';
import { CourseError, UsageError } from '../course/errors.ts';
import { LAB_FOLDER, type Manifest } from '../course/manifest.ts';
import { loadManifest } from './load-manifest.ts';
import { courseRoot } from './root.ts';

/** The folder names of all labs, in order. */
export function labFolders(root: string = courseRoot): string[] {
  const labs = join(root, 'labs');
  if (!existsSync(labs)) {
    throw new CourseError('The folder labs/ is missing from this copy of the course. Get a fresh copy, or restore it.');
  }
  return readdirSync(labs)
    .filter((name) => LAB_FOLDER.test(name) && existsSync(join(labs, name, 'lab.json')))
    .sort();
}

/** All labs, in the order of their folders. */
export const listLabs = (root: string = courseRoot): Manifest[] =>
  labFolders(root).map((folder) => loadManifest(folder, root));

/** "01-lamport-clock" → "lamport-clock" */
const withoutLabNumber = (folder: string): string => folder.slice(3);

/**
 * The folder name of the lab that the user typed as "01", "1", "01-lamport-clock", "lamport" or
 * "labs/01-lamport-clock/".
 */
export const resolveLab = (typed: string, root: string = courseRoot): string => labAmong(typed, labFolders(root));

/** As `resolveLab`, among these folder names. */
export function labAmong(typed: string, folders: readonly string[]): string {
  // Tab completion in the shell produces a path.
  const word = typed.trim().toLowerCase().replaceAll('\\', '/').replace(/\/+$/, '').replace(/^.*\//, '');
  const exact = folders.find((folder) => folder === word || withoutLabNumber(folder) === word);
  if (exact !== undefined) return exact;
  const matching = folders.filter((folder) =>
    /^\d+$/.test(word) ? Number(folder.slice(0, 2)) === Number(word) : word !== '' && folder.includes(word),
  );
  const [first, second] = matching;
  if (first === undefined) {
    const all = folders.length === 0 ? 'none' : folders.join(', ');
    throw new UsageError(`There is no lab "${typed}".${guess(word, folders)} Available labs: ${all}.`);
  }
  if (second === undefined) return first;
  throw new UsageError(
    `"${typed}" could mean ${matching.join(' or ')}. Type its number: ` +
      `${matching.map((folder) => folder.slice(0, 2)).join(' or ')}.`,
  );
}

function guess(word: string, folders: readonly string[]): string {
  const spellings = new Map<string, string>();
  for (const folder of folders) {
    for (const spelling of [folder, withoutLabNumber(folder), ...withoutLabNumber(folder).split('-')])
      spellings.set(spelling, folder);
  }
  const near = nearest(word, [...spellings.keys()]);
  return near === undefined ? '' : ` Did you mean ${spellings.get(near)}?`;
}
