/** The challenges of the course, by the lab or the chapter that defines them. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { playgroundEntry } from '../../grading/loader/load-playground.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { PlaygroundLab } from '../../web/playground/lab.ts';
import { loadLab, playableChallenges } from '../../web/playground/load-lab.ts';
import type { PlayableChallenges } from '../../web/playground/page-data.ts';
import { buildChallenges, challengesEntry, loadChallenges } from './chapter-challenges.ts';
import { definitionsOf } from './figures/challenge.ts';

export interface LoadedChallenges extends PlayableChallenges {
  readonly playground: PlaygroundLab;
}

const foldersWith = (parent: string, entry: (name: string) => string) =>
  readdirSync(join(courseRoot, parent)).filter((name) => existsSync(join(courseRoot, entry(name))));

async function ofLab(id: string): Promise<LoadedChallenges> {
  const lab = await loadLab(loadManifest(id));
  return { playground: lab.playground, ...(await playableChallenges(lab)) };
}

async function ofChapter(chapter: string): Promise<LoadedChallenges> {
  const playground = new PlaygroundLab(definitionsOf(chapter, await loadChallenges(courseRoot, chapter)));
  return { playground, ...(await buildChallenges(courseRoot, chapter)) };
}

export const challengeOrigins = [
  ...foldersWith('labs', playgroundEntry).map((id) => ({ name: `lab ${id}`, load: () => ofLab(id) })),
  ...foldersWith('lectures', challengesEntry).map((id) => ({ name: `chapter ${id}`, load: () => ofChapter(id) })),
];
