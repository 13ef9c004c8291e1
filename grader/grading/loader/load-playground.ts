/** Loads the worlds of a lab's playground as tests, so that a run from the page can be replayed. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { WorldTest } from '../course/make-world.ts';
import { defaultPlayground, isPlayTest, type Playground, testsIn } from '../course/playground.ts';
import { withOnly } from '../course/rules-of.ts';
import { type Storm, type Suite, testsAndChecks } from '../course/suite.ts';
import { importModule } from './course-modules.ts';
import { courseRoot } from './root.ts';

export const playgroundEntry = (lab: string): string => `labs/${lab}/tests/playground.ts`;

/** The test of a saved run. A test of the suite keeps only `rule`; a world of the playground keeps all its rules. */
export async function loadSavedTest(suite: Suite, id: string, rule: string | null): Promise<WorldTest | undefined> {
  if (isPlayTest(id)) return (await loadPlaygroundTests(suite)).find((it) => it.id === id);
  const test = testsAndChecks(suite).find((it) => it.id === id);
  return test === undefined || test.kind === 'property-test' ? undefined : withOnly(test, rule);
}

async function loadPlaygroundTests(suite: Suite): Promise<readonly Storm[]> {
  return testsIn((await loadPlayground(suite.lab)) ?? defaultPlayground(suite.public));
}

/** Undefined if the lab does not define its own. */
export async function loadPlayground(lab: string): Promise<Playground | undefined> {
  if (!existsSync(join(courseRoot, playgroundEntry(lab)))) return undefined;
  return (await importModule<{ playground?: Playground }>(playgroundEntry(lab), courseRoot)).playground;
}
