/** Starts the system's Firefox, for tests. Playwright can drive only its own build, so this just opens a page. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { notInstalled, onPath } from './system-program.ts';

export const findFirefox = (): string | undefined => onPath('firefox', 'firefox-esr');

export async function openInFirefox(address: string): Promise<{ close(): Promise<unknown> }> {
  const firefox = findFirefox();
  if (firefox === undefined) throw notInstalled('Firefox', 'test:slow');
  const child = spawn(firefox, ['--headless', '--no-remote', '--profile', makeTempFolder(), address], {
    stdio: 'ignore',
  });
  const exited = once(child, 'exit');
  await once(child, 'spawn');
  return {
    close() {
      child.kill();
      return exited;
    },
  };
}
