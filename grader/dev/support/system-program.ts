/** Finds the system programs that tests need. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export const onPath = (...names: string[]): string | undefined =>
  names
    .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)))
    .find(existsSync);

/** Only as root, as in a container: a test never asks for a password. */
export const canInstall = (): boolean => process.getuid?.() === 0 && onPath('apt-get') !== undefined;

/** Installs Debian's package of this name, and returns its program. */
export function installed(name: string, ...others: string[]): string | undefined {
  if (!canInstall()) return undefined;
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  // The lock keeps test files from installing at the same time.
  for (const words of [['update'], ['install', '-y', '--no-install-recommends', name, ...others]])
    spawnSync('flock', ['/var/lock/lockstep-apt', 'apt-get', ...words], { env, stdio: 'ignore' });
  return onPath(name);
}
