/** Loads the worlds and challenges of a lab's playground as tests, so that a run from the page can be replayed. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { defaultPlayground, testsIn } from '../course/playground.ts';
import type { Storm, Suite } from '../course/suite.ts';
import { projectRoot } from './root.ts';

export const playgroundEntry = (lab: string): string => `labs/${lab}/tests/playground.ts`;

export async function loadPlaygroundTests(suite: Suite): Promise<readonly Storm[]> {
  const file = join(projectRoot, playgroundEntry(suite.lab));
  if (!existsSync(file)) return testsIn(defaultPlayground(suite.public));
  return testsIn((await import(/* @vite-ignore */ pathToFileURL(file).href)).playground);
}
