/** Starts the system's Chromium, for tests. */
import type { Browser } from 'playwright-core';
import { notInstalled, onPath } from './system-program.ts';

async function launch(which: { executablePath?: string; channel?: string }): Promise<Browser | undefined> {
  const { chromium } = await import('playwright-core'); // slow to load, and few tests need it
  // Our pages need no GPU, and on a machine without one, Chromium spends CPU time emulating it.
  return chromium.launch({ ...which, args: ['--disable-gpu'] }).catch(() => undefined);
}

const at = (executablePath: string | undefined) => (executablePath ? launch({ executablePath }) : undefined);

/**
 * Starts a browser that is already on this machine. It prefers the headless shell, as Playwright does: the full browser
 * also renders its own interface for every context, which can cost as much as the test's page.
 */
export const launchExisting = async (): Promise<Browser | undefined> =>
  (await at(process.env.CHROMIUM || onPath('chromium-headless-shell', 'chromium', 'chromium-browser'))) ??
  (await launch({ channel: 'chrome' })) ??
  (await launch({ channel: 'msedge' })) ??
  (await launch({})); // Playwright's own

export async function launchChromium(): Promise<Browser> {
  const browser = await launchExisting();
  if (browser === undefined) throw notInstalled('Chromium, Chrome or Edge', 'test:all');
  return browser;
}
