/** Loads a lab's playground, and builds the programs and state graphs that run in it. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { BuildCache, BuiltProgram, Manifest, Problem, Program } from '#grading';
import {
  boundsOf,
  buildProgram,
  builtGraph,
  bundleEntry,
  CourseError,
  courseRoot,
  hashFiles,
  hiddenEntry,
  isPlayTest,
  loadManifest,
  pictureEntry,
  playgroundEntry,
  publicEntry,
  readProgram,
  save,
  stepsEntry,
} from '#grading';
import type { PlaygroundLab } from './lab.ts';

export interface LoadedLab {
  readonly manifest: Manifest;
  readonly playground: PlaygroundLab;
  readonly entries: ReturnType<PlaygroundLab['entriesFor']>;
  /** The same lab as a CommonJS module's default export. It needs nothing from Node.js. */
  readonly code: string;
}

/** `test`: the test of a saved run. For a counterexample, the lab's tests are loaded too. Throws a CourseError. */
export async function loadLab(manifest: Manifest, test?: string): Promise<LoadedLab> {
  const withTests = test !== undefined && !isPlayTest(test);
  const { id, lecture } = manifest;
  // Only what a report needs: a page may be published, and hints are for those who ask.
  const parts = manifest.parts.map(({ points }) => ({ points }));
  const settings = JSON.stringify({ bounds: boundsOf(manifest), manifest: { id, lecture, parts } });
  const own = existsSync(join(courseRoot, playgroundEntry(id))) ? playgroundEntry(id) : undefined;
  const imports = {
    playground: own,
    picture: pictureEntry(id, courseRoot),
    publicTests: withTests || own === undefined ? publicEntry(id) : undefined,
    stepChecks: withTests ? stepsEntry(id, courseRoot) : undefined,
    hiddenTests: withTests ? hiddenEntry(id, courseRoot) : undefined,
  };
  const lines = Object.entries(imports).map(([name, path]) =>
    path === undefined ? `const ${name} = undefined;` : `import { ${name} } from './${path}';`,
  );
  const entry = `${lines.join('\n')}
import { PlaygroundLab } from ${JSON.stringify(fileURLToPath(new URL('./lab.ts', import.meta.url)))};
const tests = [...(publicTests ?? []), ...(hiddenTests ?? []), ...(stepChecks ?? [])];
export default new PlaygroundLab({ playground, picture, tests, ...${settings} });`;
  try {
    // A cached bundle loads a second faster than the lab's sources.
    const { file, code } = await bundleEntry({ entry, resolveDir: courseRoot, outFile: 'playground.cjs' });
    const playground: PlaygroundLab = createRequire(import.meta.url)(file).default;
    return { manifest, code, playground, entries: playground.entriesFor(test) };
  } catch (error) {
    throw new CourseError(`The playground of lab ${id} cannot be loaded: ${messageOf(error)}`);
  }
}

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
  const variant = lab.playground.menu.challenges.find((it) => it.id === id)?.variant;
  const program = readProgram(lab.manifest.id, variant ? { kind: 'variant', id: variant } : { kind: 'solution' });
  const key = hashFiles(new Map([...program.files, ['lab', lab.code], ['challenge', id]]));
  const cached = join(courseRoot, `node_modules/.cache/lockstep/${key.slice(0, 24)}-graph.json.gz`);
  if (existsSync(cached)) return readFileSync(cached);
  const { built } = await buildFor(lab, program);
  try {
    const bytes = gzipSync(JSON.stringify(lab.playground.graphOf(id, built).graph));
    save(cached, bytes, { makeFolder: true });
    return bytes;
  } catch (error) {
    throw new CourseError(messageOf(error)); // the bundle has a `CourseError` class of its own
  }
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

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
