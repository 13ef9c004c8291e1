/** Loads a lab's playground, and builds the programs and state graphs that run in it. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type BuildCache, buildProgram } from '../../grading/compiler/build-program.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import { CourseError, errorMessage } from '../../grading/course/errors.ts';
import { boundsOf } from '../../grading/course/make-world.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { codeHash, graderSources } from '../../grading/loader/cache-key.ts';
import { hashFiles } from '../../grading/loader/hash.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { playgroundEntry } from '../../grading/loader/load-playground.ts';
import { hiddenEntry, pictureEntry, publicEntry, stageEntry, stepsEntry } from '../../grading/loader/load-suite.ts';
import type { Problem, Program } from '../../grading/loader/program.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { save } from '../../grading/loader/save.ts';
import { builtGraph } from '../../grading/loader/student-copy.ts';
import { bundleEntry, specifierOf } from '../../grading/sandbox/process/bundle.ts';
import { cachedBundle } from '../../grading/sandbox/process/bundle-cache.mjs';
import type { SearchedChallenge } from './challenge/search.ts';
import type { FlawedProgram } from './fix/flawed-program.ts';
import { type FixKit, type ShownRepair, shownRepair } from './fix/page-data.ts';
import { buildFlawed, readFlawed } from './fix/read-flawed.ts';
import type { PlaygroundLab } from './lab.ts';
import type { PlayableChallenges } from './page-data.ts';

/** The tests whose counterexamples the playground can open. 'public' includes the checks of the lesson's steps. */
export type IncludedTests = 'none' | 'public' | 'all';

export interface LoadedLab {
  readonly manifest: Manifest;
  readonly tests: IncludedTests;
  readonly playground: PlaygroundLab;
  /** The classes that a program must export, for the worlds and for `tests`. */
  readonly entries: ReturnType<PlaygroundLab['entriesFor']>;
  /** The bundle that `playground` was loaded from. */
  readonly code: string;
}

/** Throws a CourseError. */
export async function loadLab(manifest: Manifest, tests: IncludedTests = 'none'): Promise<LoadedLab> {
  return loadDefinitions(manifest, definitionsSource(manifest, tests), tests);
}

/** `source` declares `definitions`, a `LabDefinitions` that has these `tests`. Throws a CourseError. */
export async function loadDefinitions(
  manifest: Manifest,
  source: string,
  tests: IncludedTests = 'none',
): Promise<LoadedLab> {
  const entry = `${source}
import { PlaygroundLab } from ${specifierOf(new URL('./lab.ts', import.meta.url))};
export default new PlaygroundLab(definitions);`;
  try {
    // A cached bundle loads a second faster than the lab's sources.
    const { file, code } = await bundleEntry({ entry, resolveDir: courseRoot, outFile: 'playground.cjs' });
    const playground: PlaygroundLab = createRequire(import.meta.url)(file).default;
    const entries = tests === 'none' ? playground.entriesFor() : playground.entriesFor(...playground.testIds);
    return { manifest, tests, code, playground, entries };
  } catch (error) {
    throw new CourseError(`The playground of lab ${manifest.id} cannot be loaded: ${errorMessage(error)}`);
  }
}

/** The whole script of the playground's worker, minified. */
export async function workerCode(manifest: Manifest, tests: IncludedTests): Promise<string> {
  const entry = `import { serveLab } from ${specifierOf(new URL('./page/worker.browser.ts', import.meta.url))};
${definitionsSource(manifest, tests)}
serveLab(definitions);`;
  return bundleWorker(entry, courseRoot);
}

/**
 * A smaller worker that can only play challenges. `source` declares `definitions`, a `LabDefinitions`. Its imports are
 * relative to `root`.
 */
export async function challengeWorkerCode(source: string, root: string): Promise<string> {
  const worker = specifierOf(new URL('./challenge/worker.browser.ts', import.meta.url));
  const entry = `import { serveChallenges } from ${worker};
${source}
serveChallenges(definitions);`;
  return bundleWorker(entry, root);
}

/** The worker that runs a player's fix. The arguments are as above. */
export async function fixWorkerCode(source: string, root: string): Promise<string> {
  const entry = `import { serveFixes } from ${specifierOf(new URL('./fix/worker.browser.ts', import.meta.url))};
${source}
serveFixes(definitions);`;
  return bundleWorker(entry, root);
}

async function bundleWorker(entry: string, root: string): Promise<string> {
  const { code } = await cachedBundle({ entry, resolveDir: root, outFile: 'playground.js', forBrowser: true });
  return `'use strict';${code}`; // SES refuses to start in sloppy mode
}

/** Source code that declares `definitions`, the lab's `LabDefinitions`. */
function definitionsSource(manifest: Manifest, tests: IncludedTests): string {
  const { id } = manifest;
  const own = existsSync(join(courseRoot, playgroundEntry(id))) ? playgroundEntry(id) : undefined;
  const imports = {
    playground: own,
    publicTests: tests !== 'none' || own === undefined ? publicEntry(id) : undefined,
    stepChecks: tests !== 'none' ? stepsEntry(id, courseRoot) : undefined,
    hiddenTests: tests === 'all' ? hiddenEntry(id, courseRoot) : undefined,
  };
  const lines = Object.entries(imports).map(([name, path]) => optionalImport(name, path));
  return `${lines.join('\n')}
const tests = [...(publicTests ?? []), ...(hiddenTests ?? []), ...(stepChecks ?? [])];
${labSettings(manifest)}
const definitions = { playground, tests, ...settings };`;
}

/** Source code that declares `settings`: the `picture`, `stage`, `bounds` and `manifest` of a `LabDefinitions`. */
export function labSettings(manifest: Manifest): string {
  const { id, lecture } = manifest;
  // Only what a report needs: a page may be published, and hints are for those who ask.
  const parts = manifest.parts.map(({ points }) => ({ points }));
  const data = JSON.stringify({ bounds: boundsOf(manifest), manifest: { id, lecture, parts } });
  return `${optionalImport('picture', pictureEntry(id, courseRoot))}
${optionalImport('stage', stageEntry(id, courseRoot))}
const settings = { picture, stage, ...${data} };`;
}

const optionalImport = (name: string, path: string | undefined): string =>
  path === undefined ? `const ${name} = undefined;` : `import { ${name} } from './${path}';`;

/** With problems, `built` is the part of the program that still runs. */
export async function buildFor(
  { entries }: LoadedLab,
  program: Program,
  cache?: BuildCache,
): Promise<{ readonly built: BuiltProgram; readonly problems: readonly Problem[] }> {
  const result = await buildProgram({ ...program, entries, cache });
  return result.kind === 'built'
    ? { built: result.program, problems: [] }
    : { built: result.rest, problems: result.problems };
}

/**
 * The state graph of a challenge, as gzipped JSON. The student copy ships it; here it is computed once and cached.
 * Throws a CourseError.
 */
export async function graphFile(lab: LoadedLab, id: string): Promise<Buffer> {
  const shipped = join(courseRoot, builtGraph(lab.manifest.id, id));
  if (existsSync(shipped)) return readFileSync(shipped);
  const flawed = flawedProgram(lab, id);
  const files = flawed === undefined ? secretProgram(lab, id).files : Object.entries(flawed.files);
  return cachedSearch(id, new Map([...files, ['lab', lab.code]]), async () => (await searchChallenge(lab, id)).graph);
}

/** Undefined unless the challenge has a public program. Throws a CourseError. */
export function flawedProgram({ manifest, playground }: LoadedLab, id: string): FlawedProgram | undefined {
  const challenge = playground.challenge(id);
  return challenge.repair && readFlawed(courseRoot, `labs/${manifest.id}/tests`, challenge);
}

/** Undefined unless the challenge has a public program. Throws a CourseError. */
export function repairOf(lab: LoadedLab, id: string): ShownRepair | undefined {
  const { repair } = lab.playground.challenge(id);
  const program = flawedProgram(lab, id);
  return repair && program && shownRepair(repair, program);
}

function secretProgram({ manifest, playground }: LoadedLab, id: string): Program {
  const { variant } = playground.challenge(id);
  return readProgram(manifest.id, variant ? { kind: 'variant', id: variant } : { kind: 'solution' });
}

/** Model-checks a public challenge. Throws a CourseError unless it can be won. */
export async function searchChallenge(lab: LoadedLab, id: string): Promise<SearchedChallenge> {
  const flawed = flawedProgram(lab, id);
  const program =
    flawed === undefined ? (await buildFor(lab, secretProgram(lab, id))).built : await buildFlawed(flawed);
  try {
    return lab.playground.graphOf(id, program);
  } catch (error) {
    throw new CourseError(errorMessage(error)); // the bundle has a `CourseError` class of its own
  }
}

/**
 * The result of searching a challenge, as gzipped JSON. `inputs`: name → text, for all the code that it depends on,
 * except the compiler that builds its program.
 */
export async function cachedSearch(
  id: string,
  inputs: ReadonlyMap<string, string>,
  search: () => Promise<unknown>,
): Promise<Buffer> {
  const compiler = codeHash(graderSources(['grading/compiler/build-program.ts']));
  const key = hashFiles(new Map([...inputs, ['compiler', compiler], ['challenge', id]]));
  const cached = join(courseRoot, `node_modules/.cache/lockstep/${key.slice(0, 24)}-graph.json.gz`);
  if (existsSync(cached)) return readFileSync(cached);
  const bytes = gzipSync(JSON.stringify(await search()));
  save(cached, bytes, { makeFolder: true });
  return bytes;
}

/** The worker for a lab's own challenges. */
export const labChallengesWorker = (manifest: Manifest): Promise<string> =>
  challengeWorkerCode(definitionsSource(manifest, 'none'), courseRoot);

export const labFixWorker = (manifest: Manifest): Promise<string> =>
  fixWorkerCode(definitionsSource(manifest, 'none'), courseRoot);

/** Undefined if none of the lab's challenges can be fixed. Throws a CourseError. */
export async function labFixKit(lab: LoadedLab): Promise<FixKit | undefined> {
  const programs: { [challenge: string]: FlawedProgram } = {};
  for (const { id } of lab.playground.menu.challenges) {
    const program = flawedProgram(lab, id);
    if (program !== undefined) programs[id] = program;
  }
  return Object.keys(programs).length === 0 ? undefined : { programs, workerCode: await labFixWorker(lab.manifest) };
}

/** Throws a CourseError. */
export async function playableChallenges(lab: LoadedLab): Promise<PlayableChallenges> {
  const { menu } = lab.playground;
  const graphs: { [challenge: string]: string } = {};
  for (const { id } of menu.challenges) graphs[id] = (await graphFile(lab, id)).toString('base64');
  const repairs = Object.fromEntries(menu.challenges.map(({ id }) => [id, repairOf(lab, id)]));
  return { menu, workerCode: await labChallengesWorker(lab.manifest), graphs, repairs };
}

/** Path → content, for the student copy: the state graphs of all challenges of these labs. Throws a CourseError. */
export async function graphFiles(labs: readonly string[]): Promise<Map<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for (const id of labs.filter((it) => existsSync(join(courseRoot, playgroundEntry(it))))) {
    const lab = await loadLab(loadManifest(id));
    for (const challenge of lab.playground.menu.challenges)
      files.set(builtGraph(id, challenge.id), await graphFile(lab, challenge.id));
  }
  return files;
}
