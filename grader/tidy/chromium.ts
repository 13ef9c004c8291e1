/** Starts the system's Chromium, for tests. Where that is safe, it installs one first. */
import { type Browser, chromium } from 'playwright-core';
import { installed, onPath } from './system-program.ts';

const launch = (which: { executablePath?: string; channel?: string }) => chromium.launch(which).catch(() => undefined);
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
    'The tests of the lecture site need Chromium, Chrome or Edge, and none could be started. Install one (`sudo apt-get install chromium`, or `npx playwright-core install chromium`), or put its path into the variable CHROMIUM.',
  );
}
