import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { labFolders } from '../../grading/loader/labs.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { courseFiles } from './contents.ts';

export const files = await courseFiles({ labs: labFolders(), solutions: [] }, courseRoot);
export const MEGABYTES_MAX = 120;

/** As `du` counts it on a disk with 4 KB blocks, without nested packages. */
const bytesAt = (path: string): number => {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return Math.ceil((stats?.size ?? 0) / 4096) * 4096;
  return readdirSync(path).reduce((sum, it) => sum + (it === 'node_modules' ? 0 : bytesAt(join(path, it))), 4096);
};
export const packages: [string, { deprecated?: string }][] = Object.entries(
  JSON.parse(String(files.get('package-lock.json'))).packages,
);
export const megabytesIn = (root: string) =>
  packages.reduce((sum, [folder]) => sum + (folder === '' ? 0 : bytesAt(join(root, folder))), 0) / 2 ** 20;
