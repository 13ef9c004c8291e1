import { beforeEach, expect, test, vi } from 'vitest';
import { installNotice } from './install-notice.ts';

const machine = vi.hoisted(() => ({ root: true, has: false }));
vi.mock('./system-program.ts', () => ({
  canInstall: () => machine.root,
  onPath: (name: string) => (machine.has ? name : undefined),
}));
vi.mock('./chromium.ts', () => ({ launchExisting: async () => (machine.has ? { close() {} } : undefined) }));
vi.mock('./other-node.ts', async (original) => ({ ...(await original<object>()), hasNode: () => machine.has }));
beforeEach(() => {
  Object.assign(machine, { root: true, has: false });
});

// Assembled here, so that the notice does not mistake this file for one that calls them.
const sources = ['launchChromium', 'startRedis', 'otherNode'].map((name) => `${name}()`);

test('a fresh container is told about everything, with more versions of Node in the long form', async () => {
  expect(await installNotice(sources, false)).toMatch(
    /chromium.*apt-get.*\n.*redis.*apt-get.*\n.*Node.js [\d.]+, from/,
  );
  expect(await installNotice(sources, true)).toMatch(/Node.js 20[\d.]+, 22[\d.]+, 24[\d.]+, 26[\d.]+, from npm/);
});

test.runIf(process.platform === 'linux' && process.arch === 'x64')('Wine is only for the long form', async () => {
  const windows = ['openWindows'].map((name) => `${name}()`);
  expect(await installNotice(windows, true)).toMatch(/wine.*apt-get.*\n.*Windows' Node/);
  expect(await installNotice(windows, false)).toBe('');
});

test('apt-get is announced only to root', async () => {
  machine.root = false;
  expect(await installNotice(sources, false)).toMatch(/^.*\n {2}- Node.js .*\n$/);
});

test('there is no notice if the selected tests need nothing, or if everything is there', async () => {
  expect(await installNotice(['expect(1).toBe(1)'], true)).toBe('');
  machine.has = true;
  expect(await installNotice(sources, true)).toBe('');
});
