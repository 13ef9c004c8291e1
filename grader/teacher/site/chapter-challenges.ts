/** Loads a chapter's `challenges.ts`, and builds what it takes to play them. */
import { CourseError } from '../../grading/course/errors.ts';
import { specifierOf } from '../../grading/sandbox/process/bundle.ts';
import { cachedBundle } from '../../grading/sandbox/process/bundle-cache.mjs';
import type { SearchedChallenge } from '../../web/playground/challenge/search.ts';
import { checkRepair } from '../../web/playground/fix/check-repair.ts';
import type { FlawedProgram } from '../../web/playground/fix/flawed-program.ts';
import { type FixKit, type ShownRepair, shownRepair } from '../../web/playground/fix/page-data.ts';
import { buildFlawed, readFlawed } from '../../web/playground/fix/read-flawed.ts';
import { PlaygroundLab } from '../../web/playground/lab.ts';
import { cachedSearch, challengeWorkerCode, fixWorkerCode } from '../../web/playground/load-lab.ts';
import type { PlayableChallenges } from '../../web/playground/page-data.ts';
import { type ChapterChallenge, definitionsOf, protocolOf } from './figures/challenge.ts';
import { ownProgram } from './figures/own-program.ts';
import { loadPublished } from './published-code.ts';

export const challengesEntry = (chapter: string): string => `lectures/${chapter}/challenges.ts`;

/** Lower than a lab's, because the search runs on every save: an unbounded world must fail within seconds. */
const SEARCH_BOUNDS = { states: 100_000, depth: 200 };

/** Reads the file as it is now, and searches nothing. Throws a CourseError, or whatever the file throws. */
export async function loadChallenges(root: string, chapter: string): Promise<readonly ChapterChallenge[]> {
  const { challenges } = await loadPublished(root, challengesEntry(chapter));
  if (!Array.isArray(challenges)) throw new CourseError('This file must export a list called `challenges`.');
  const ids = challenges.map(({ id }) => id);
  const repeated = ids.find((id, place) => ids.indexOf(id) < place);
  if (repeated !== undefined) throw new CourseError(`Two challenges have the id "${repeated}".`);
  return challenges;
}

/**
 * Throws a CourseError unless the search is exhaustive, a reader can make the moves of its shortest win, and its
 * `repair` is sound.
 */
export async function searchChallenge(
  root: string,
  chapter: string,
  challenge: ChapterChallenge,
): Promise<SearchedChallenge> {
  const { id } = challenge;
  const playground = new PlaygroundLab(definitionsOf(chapter, [challenge]));
  if (challenge.repair === undefined) return playground.graphOf(id, ownProgram(challenge.roles).live, SEARCH_BOUNDS);
  const flawed = flawedProgram(root, chapter, challenge);
  const searched = playground.graphOf(id, await buildFlawed(flawed), SEARCH_BOUNDS);
  await checkRepair(playground, id, flawed, searched);
  return searched;
}

const flawedProgram = (root: string, chapter: string, challenge: ChapterChallenge): FlawedProgram =>
  readFlawed(root, `lectures/${chapter}`, { ...challenge, protocol: protocolOf(challenge) });

/** Source code that declares `definitions`, the chapter's `LabDefinitions`. */
const definitionsSource = (chapter: string): string =>
  `import { definitionsOf } from ${specifierOf(new URL('./figures/challenge.ts', import.meta.url))};
import { challenges } from ${JSON.stringify(`./${challengesEntry(chapter)}`)};
const definitions = definitionsOf(${JSON.stringify(chapter)}, challenges);`;

/** Undefined if none of the chapter's challenges can be fixed. Throws a CourseError. */
export async function chapterFixKit(root: string, chapter: string): Promise<FixKit | undefined> {
  const fixable = (await loadChallenges(root, chapter)).filter(({ repair }) => repair !== undefined);
  if (fixable.length === 0) return undefined;
  const programs = Object.fromEntries(fixable.map((it) => [it.id, flawedProgram(root, chapter, it)]));
  return { programs, workerCode: await fixWorkerCode(definitionsSource(chapter), root) };
}

/** Throws a CourseError. */
export async function buildChallenges(root: string, chapter: string): Promise<PlayableChallenges> {
  const challenges = await loadChallenges(root, chapter);
  const workerCode = await challengeWorkerCode(definitionsSource(chapter), root);
  // A graph depends on the programs, which are in the worker's code, and on the search, which is not.
  const entry = `export * from ${specifierOf(new URL('../../web/playground/lab.ts', import.meta.url))};`;
  const checker = await cachedBundle({ entry, resolveDir: root, outFile: 'search.cjs' });
  const inputs = new Map([
    ['worker', workerCode],
    ['search', checker.code],
  ]);
  const graphs: { [challenge: string]: string } = {};
  const repairs: { [challenge: string]: ShownRepair } = {};
  for (const challenge of challenges) {
    const flawed = challenge.repair && flawedProgram(root, chapter, challenge);
    if (challenge.repair && flawed) repairs[challenge.id] = shownRepair(challenge.repair, flawed);
    const files = Object.entries(flawed?.files ?? {});
    const search = async () => (await searchChallenge(root, chapter, challenge)).graph;
    const graph = await cachedSearch(challenge.id, new Map([...inputs, ...files]), search);
    graphs[challenge.id] = graph.toString('base64');
  }
  const { menu } = new PlaygroundLab(definitionsOf(chapter, challenges));
  return { menu, workerCode, graphs, repairs };
}
