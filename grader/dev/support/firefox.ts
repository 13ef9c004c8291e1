/** Starts the system's Firefox, for tests. */
import type { Browser } from 'playwright-core';
import { notInstalled, onPath } from './system-program.ts';

export const findFirefox = (): string | undefined => onPath('firefox', 'firefox-esr');

export async function launchFirefox(): Promise<Browser> {
  const executablePath = findFirefox();
  if (executablePath === undefined) throw notInstalled('Firefox', 'test:slow');
  const { firefox } = await import('playwright-core');
  // This channel speaks WebDriver BiDi. The default one needs Playwright's own build.
  return firefox.launch({ channel: 'moz-firefox', executablePath });
}
