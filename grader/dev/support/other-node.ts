/**
 * Other versions of Node, for the tests that compare them. Each comes from the npm package
 * `node-<platform>-<arch>` and is cached under node_modules.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { notInstalled } from './system-program.ts';

/** Exact versions, so that a test is reproducible. The first is the oldest that Lockstep supports. */
export const otherVersions = { 20: '20.19.0', 22: '22.23.3', 24: '24.21.0', 26: '26.10.0' } as const;
export type Major = keyof typeof otherVersions;

export const majors = Object.keys(otherVersions).map(Number) as Major[];

export const runningMajor = Number.parseInt(process.versions.node, 10);

/** Of the oldest and the recommended version, one that differs from `major`. */
export const secondMajorOf = (major: number): Major => (major === 24 ? 20 : 24);

export const secondMajor = secondMajorOf(runningMajor);

const cache = fileURLToPath(new URL('../../../node_modules/.cache/lockstep-node', import.meta.url));
const thisSystem = `node-${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;

const folderOf = (major: Major, name: string): string =>
  join(cache, otherVersions[major] + (name === thisSystem ? '' : `-${name}`));

/** Where the executable is, or will be once it is installed. */
export const executableOf = (major: Major, name = thisSystem): string =>
  join(folderOf(major, name), 'node_modules', name, 'bin', name.startsWith('node-win') ? 'node.exe' : 'node');

/** `name`: the package, which may be for another system. */
export const hasNode = (major: Major, name = thisSystem): boolean => existsSync(executableOf(major, name));

/** Without --force, npm refuses a package for another system. */
export const installCommand = (major: Major, name = thisSystem): string =>
  `npm install --prefix "${folderOf(major, name)}" --no-save --no-audit --no-fund --ignore-scripts --force ` +
  `${name}@${otherVersions[major]}`;

/** The path of the executable. Throws if it is not installed. */
export function otherNode(major: Major, name = thisSystem): string {
  if (hasNode(major, name)) return executableOf(major, name);
  const isUsual = major === secondMajor && name === thisSystem;
  throw notInstalled(`Node.js ${otherVersions[major]}`, isUsual ? 'test:all' : 'test:slow');
}
