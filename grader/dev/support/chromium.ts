/** Starts the system's Chromium, for tests. Where that is safe, it installs one first. */
import type { Browser } from 'playwright-core';
import { installed, onPath } from './system-program.ts';

async function launch(which: { executablePath?: string; channel?: string }): Promise<Browser | undefined> {
  const { chromium } = await import('playwright-core'); // slow to load, and few tests need it
  return chromium.launch(which).catch(() => undefined);
}

const at = (executablePath: string | undefined) => (executablePath ? launch({ executablePath }) : undefined);

/** Starts a browser that is already on this machine. */
export const launchExisting = async (): Promise<Browser | undefined> =>
  (await at(process.env.CHROMIUM || onPath('chromium', 'chromium-browser'))) ??
  (await launch({ channel: 'chrome' })) ??
  (await launch({ channel: 'msedge' })) ??
  (await launch({})); // Playwright's own

export async function launchChromium(): Promise<Browser> {
  const browser = (await launchExisting()) ?? (await at(installed('chromium', 'fonts-liberation')));
  if (browser !== undefined) return browser;
  throw new Error(
    'The tests of the lecture site and the playground need Chromium, Chrome or Edge, and none could be started. Install one (`sudo ' +
      'apt-get install chromium`, or `npx playwright-core install chromium`), or set the variable ' +
      'CHROMIUM to its path.',
  );
}
