/** Vitest's global set-up: before any test runs, it says what the selected test files are going to install. */
import { readFileSync } from 'node:fs';
import type { TestProject } from 'vitest/node';
import { launchExisting } from './chromium.ts';
import { comparedMajors, hasNode, otherNode, otherVersions } from './other-node.ts';
import { findRedis, redisCli, startRedis } from './redis.ts';
import { canInstall, onPath } from './system-program.ts';
import { canRunWine } from './wine.ts';

/** Empty if nothing will be installed. `sources`: the text of each test file of this run. */
export async function installNotice(sources: readonly string[], long: boolean): Promise<string> {
  const calls = (name: string) => sources.some((source) => source.includes(`${name}(`));
  const lines: string[] = [];
  if (canInstall() && calls('launchChromium') && !(await hasBrowser()))
    lines.push('chromium and fonts-liberation, system-wide with apt-get, for the tests of the lecture site');
  if (canInstall() && (calls(startRedis.name) || calls(redisCli.name)) && findRedis() === undefined)
    lines.push('redis-server, system-wide with apt-get, for the tests of the grading queue and the gateway');
  if (long && calls('openWindows') && canRunWine) {
    if (canInstall() && onPath('wine') === undefined)
      lines.push('wine, wine64 and binutils, system-wide with apt-get, to compare reports with those on Windows');
    lines.push("Windows' Node.js and the course's packages for Windows, from npm, to run them under Wine");
  }
  const nodes = comparedMajors(long).flatMap((major) => (hasNode(major) ? [] : [otherVersions[major]]));
  if (calls(otherNode.name) && nodes.length > 0)
    lines.push(`Node.js ${nodes.join(', ')}, from npm into node_modules/.cache, to compare reports across versions`);
  if (lines.length === 0) return '';
  return `These tests will install what is missing (Ctrl-C cancels):\n${lines.map((line) => `  - ${line}\n`).join('')}`;
}

async function hasBrowser(): Promise<boolean> {
  const browser = await launchExisting();
  await browser?.close();
  return browser !== undefined;
}

export async function setup({ vitest }: TestProject): Promise<void> {
  const sources = vitest.state.getPaths().map((path) => readFileSync(path, 'utf8'));
  const notice = await installNotice(sources, ['long', 'exhaustive'].includes(vitest.vite.config.mode));
  if (notice !== '') vitest.logger.log(notice);
}
