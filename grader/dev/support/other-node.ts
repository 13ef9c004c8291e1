/**
 * Installs another version of Node for the tests that compare two. It comes from the npm package
 * `node-<platform>-<arch>` and is cached under node_modules.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Exact versions, so that a test is reproducible. The first is the oldest that Lockstep supports. */
export const otherVersions = { 20: '20.19.0', 22: '22.23.3', 24: '24.21.0', 26: '26.10.0' } as const;
type Major = keyof typeof otherVersions;

/** The long form compares every supported version with the running one; the short form compares one other version. */
export const comparedMajors = (long: boolean): readonly Major[] =>
  long ? (Object.keys(otherVersions).map(Number) as Major[]) : [process.versions.node.startsWith('24.') ? 20 : 24];

const cache = fileURLToPath(new URL('../../../node_modules/.cache/lockstep-node', import.meta.url));
const thisSystem = `node-${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;

const folderOf = (major: Major, name: string): string =>
  join(cache, otherVersions[major] + (name === thisSystem ? '' : `-${name}`));
const programOf = (major: Major, name = thisSystem): string =>
  join(folderOf(major, name), 'node_modules', name, 'bin', name.startsWith('node-win') ? 'node.exe' : 'node');

export const hasNode = (major: Major): boolean => existsSync(programOf(major));

/** Path of the executable; installs it when it is not there. `name`: the package, which may be for another system. */
export function otherNode(major: Major, name = thisSystem): string {
  const version = otherVersions[major];
  const folder = folderOf(major, name);
  const program = programOf(major, name);
  if (existsSync(program)) return program;
  mkdirSync(folder, { recursive: true });
  const flags = ['--no-save', '--no-audit', '--no-fund', '--ignore-scripts', '--force']; // even for another system
  try {
    execFileSync('npm', ['install', '--prefix', folder, ...flags, `${name}@${version}`], {
      stdio: 'pipe',
      shell: process.platform === 'win32',
    });
  } catch (error) {
    throw new Error(
      `This test compares Node versions and needs Node ${version}: \`npm install ${name}@${version}\` failed. ` +
        `Is the package registry reachable? ${String((error as { stderr?: Buffer }).stderr ?? '').slice(0, 400)}`,
    );
  }
  return program;
}
