/** Loads the flaws that a lab's exam can set, and has the model checker prove that each makes a fair challenge. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { NodeId } from '#contract';
import { CourseError, errorMessage } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { Flaw } from '../../grading/course/playground.ts';
import { importModule } from '../../grading/loader/course-modules.ts';
import { modulesOf } from '../../grading/loader/hash.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import type { Game } from '../../web/playground/challenge/game.ts';
import type { SearchedChallenge } from '../../web/playground/challenge/search.ts';
import {
  buildFor,
  cachedSearch,
  challengeWorkerCode,
  type LoadedLab,
  labSettings,
  loadDefinitions,
} from '../../web/playground/load-lab.ts';

export interface ProvenFlaw extends Flaw, SearchedChallenge {
  readonly game: Game;
  readonly nodes: readonly NodeId[];
}

/** Exports `flaws`. It has the model answers, so students never get it. */
export const flawsEntry = (lab: string): string => `solutions/${lab}/tests/exam.ts`;
/** Exports `worlds`. Its code is part of each student's file. */
export const worldsEntry = (lab: string): string => `solutions/${lab}/tests/exam-worlds.ts`;

export const hasExam = (lab: string): boolean => existsSync(join(courseRoot, flawsEntry(lab)));

/** Setting an exam searches each flaw and each world, and must stay much cheaper than grading. */
const SEARCH_BOUNDS = { states: 200_000 };

/** Proves nothing. Throws a CourseError. */
export async function readFlaws(manifest: Manifest): Promise<readonly Flaw[]> {
  const file = flawsEntry(manifest.id);
  const { flaws } = await importModule<{ flaws?: readonly Flaw[] }>(file, courseRoot);
  if (flaws === undefined) throw new CourseError(`${file} must export a list called \`flaws\`.`);
  const parts = manifest.parts.filter(({ bonus }) => !bonus).map(({ id }) => id);
  const stray = flaws.find(({ part }) => !parts.includes(part));
  if (stray !== undefined)
    throw new CourseError(
      `${file}: the \`part\` of the flaw "${stray.variant}" must be one of ${parts.join(', ')}. ` +
        'An exam never sets a flaw from a bonus part.',
    );
  return flaws;
}

/**
 * Each flaw can be won, and no moves at all break the solution in its world. The searches are cached. Throws a
 * CourseError.
 */
export async function loadFlaws(manifest: Manifest): Promise<ProvenFlaw[]> {
  const file = flawsEntry(manifest.id);
  const flaws = await readFlaws(manifest);
  const lab = await loadDefinitions(manifest, definitionsSource(manifest));
  const proven: ProvenFlaw[] = [];
  for (const flaw of flaws) {
    try {
      if (proven.some(({ variant }) => variant === flaw.variant)) throw new Error('It is listed twice.');
      proven.push(await prove(lab, flaw));
    } catch (error) {
      throw new CourseError(`${file}: the flaw "${flaw.variant}" cannot be set. ${errorMessage(error)}`);
    }
  }
  return proven;
}

/** A worker with the exam's worlds and nothing else. Throws a CourseError. */
export async function examWorkerCode(manifest: Manifest): Promise<string> {
  const code = await challengeWorkerCode(definitionsSource(manifest), courseRoot);
  if (!code.includes('stillWorks:')) return code;
  throw new CourseError(
    `The exam of lab ${manifest.id} would contain the fix of a public challenge, because exam-worlds.ts imports the ` +
      'file that defines it. Move what the two share to a file of its own.',
  );
}

async function prove(lab: LoadedLab, flaw: Flaw): Promise<ProvenFlaw> {
  const { world, variant } = flaw;
  const unfair = await search(lab, world, { kind: 'solution' });
  if (unfair !== null) throw new Error(`These moves break the solution too: ${unfair.answer.join(', ')}.`);
  const found = await search(lab, world, { kind: 'variant', id: variant });
  if (found === null) throw new Error(`No moves win in the world "${world}".`);
  const game = lab.playground.game(world, found.graph);
  return { ...flaw, ...found, game, nodes: lab.playground.challengeWorld(world).nodes.map(({ id }) => id) };
}

async function search(lab: LoadedLab, world: string, source: ProgramSource): Promise<SearchedChallenge | null> {
  const program = readProgram(lab.manifest.id, source);
  const bytes = await cachedSearch(world, new Map([...program.files, ['exam', lab.code]]), async () => {
    const { built } = await buildFor(lab, program);
    return lab.playground.findWin(world, built, SEARCH_BOUNDS) ?? null;
  });
  return JSON.parse(gunzipSync(bytes).toString());
}

function definitionsSource(manifest: Manifest): string {
  const file = worldsEntry(manifest.id);
  const imported = [...modulesOf([file], manifest, courseRoot).keys()];
  const secret = imported.find((path) => path !== file && path.startsWith('solutions/'));
  if (secret !== undefined) throw new CourseError(`Students get the code of ${file}, so it must not import ${secret}.`);
  return `import { worlds } from './${file}';
${labSettings(manifest)}
const definitions = { playground: { worlds: [] }, examWorlds: worlds, tests: [], ...settings };`;
}
