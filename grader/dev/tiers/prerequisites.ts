/** The programs that the tests need beyond Node and Git. Only this file installs them; a test just looks for them. */
import { spawnSync } from 'node:child_process';
import { launchExisting } from '../support/chromium.ts';
import { findFirefox } from '../support/firefox.ts';
import { hasNode, installCommand, type Major, otherVersions } from '../support/other-node.ts';
import { findRedis } from '../support/redis.ts';
import { onPath } from '../support/system-program.ts';

export interface Prerequisite {
  readonly name: string;
  readonly isPresent: () => boolean | Promise<boolean>;
  /** The shell command that installs it, if this process may do so. */
  readonly command: string | undefined;
  /** How a person can install it. */
  readonly advice: string;
}

/** Only as root, as in a container: the tests never ask for a password. */
const mayUseApt = process.getuid?.() === 0 && onPath('apt-get') !== undefined;

function fromDebian(packages: string, elsewhere: string): Pick<Prerequisite, 'command' | 'advice'> {
  const install = `apt-get install -y --no-install-recommends ${packages}`;
  return {
    command: mayUseApt ? `apt-get update -qq; DEBIAN_FRONTEND=noninteractive ${install} -qq` : undefined,
    advice: `On Debian: sudo ${install}\n${elsewhere}`,
  };
}

export const browser: Prerequisite = {
  name: 'Chromium, Chrome or Edge',
  async isPresent() {
    const launched = await launchExisting();
    await launched?.close();
    return launched !== undefined;
  },
  ...fromDebian(
    'chromium chromium-headless-shell',
    'Elsewhere: npx playwright-core install chromium (or set CHROMIUM)',
  ),
};

/** The tests measure whether text fits. A Linux machine that already has a browser may still lack Arial's metrics. */
export const fonts: Prerequisite = {
  name: 'The Liberation fonts',
  isPresent: () =>
    process.platform !== 'linux' || /Liberation|Arimo|Arial/.test(String(spawnSync('fc-match', ['Arial']).stdout)),
  ...fromDebian('fontconfig fonts-liberation', "Elsewhere: install your distribution's package of these fonts"),
};

export const firefox: Prerequisite = {
  name: 'Firefox',
  isPresent: () => findFirefox() !== undefined,
  ...fromDebian('firefox-esr', 'Elsewhere: put `firefox` on the PATH'),
};

export const redis: Prerequisite = {
  name: 'Redis or Valkey',
  isPresent: () => findRedis() !== undefined,
  ...fromDebian('redis-server', 'On macOS: brew install valkey'),
};

/** Classroom 50 starts an autograder with it. */
export const python: Prerequisite = {
  name: 'Python 3',
  isPresent: () => onPath('python3') !== undefined,
  ...fromDebian('python3', 'On macOS: brew install python'),
};

/** For `pip install redis` in labs/cluster.md. */
export const pip: Prerequisite = {
  name: 'Python 3 with pip',
  isPresent: () => ['python3', 'pip'].every((name) => onPath(name) !== undefined),
  ...fromDebian('python3-pip', 'Elsewhere: put `python3` and `pip` on the PATH'),
};

export const wine: Prerequisite = {
  name: 'Wine and binutils',
  isPresent: () =>
    process.platform === 'linux' &&
    process.arch === 'x64' &&
    ['wine', 'as', 'objcopy', 'ld'].every((name) => onPath(name) !== undefined),
  ...fromDebian('wine wine64 binutils', 'These tests run only on x64 Linux.'),
};

export const go: Prerequisite = {
  name: 'Go 1.24 or newer',
  isPresent: () => Number(/go1\.(\d+)/.exec(String(spawnSync('go', ['version']).stdout))?.[1]) >= 24,
  command: undefined, // Debian's is too old
  advice: 'On Ubuntu: sudo snap install go --classic\nOn macOS: brew install go',
};

/** It goes into node_modules/.cache, so any user may install it. `name`: a package for another system. */
export const node = (major: Major, name?: string): Prerequisite => ({
  name: `Node.js ${otherVersions[major]}${name === undefined ? '' : ` (${name})`}`,
  isPresent: () => hasNode(major, name),
  command: installCommand(major, name),
  advice: `Run: ${installCommand(major, name)}`,
});

/** Installs what it may, with `run`. Returns a paragraph for each program that is still missing. */
export async function provide(needed: readonly Prerequisite[], run: (command: string) => void): Promise<string[]> {
  const missing: string[] = [];
  for (const { name, isPresent, command, advice } of needed) {
    if (await isPresent()) continue;
    if (command !== undefined) run(command);
    if (command === undefined || !(await isPresent())) missing.push(`${name}\n${advice.replace(/^/gm, '  ')}`);
  }
  return missing;
}
