/** Loads the public and the hidden tests of a lab, and validates them. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PORTING_ADVICE } from '../../engine/base/porting.ts';
import type { DrawPicture } from '../../engine/trace/picture.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import { listOf } from '../../engine/trace/text.ts';
import type { Domain } from '../course/domain.ts';
import { CourseError } from '../course/errors.ts';
import type { Features } from '../course/features.ts';
import type { StepCheck, Suite, Test } from '../course/suite.ts';
import { compareWithManifest, validateSuite } from '../course/validation/validate-suite.ts';
import { type Exports, importFromCourse } from './course-modules.ts';
import { loadManifest } from './load-manifest.ts';
import { courseRoot } from './root.ts';
import { builtTests, isInCourse, isStudentCopy } from './student-copy.ts';

const ifInCourse = (path: string, root: string): string | undefined => (isInCourse(path, root) ? path : undefined);

export const hiddenSource = (lab: string): string => `solutions/${lab}/tests/index.ts`;

/** The entry of the hidden tests: their source, or the built file in a student copy. Undefined if the lab has none. */
export const hiddenEntry = (lab: string, root: string): string | undefined =>
  isStudentCopy(root) ? builtTests(lab) : ifInCourse(hiddenSource(lab), root);

export const publicEntry = (lab: string): string => `labs/${lab}/tests/public.suite.ts`;

/** The module with the checks of the lesson's steps. Undefined if the lab has none. */
export const stepsEntry = (lab: string, root: string): string | undefined =>
  ifInCourse(`labs/${lab}/tests/steps/index.ts`, root);

export const suiteEntries = (lab: string, root: string): string[] =>
  [publicEntry(lab), hiddenEntry(lab, root) ?? [], stepsEntry(lab, root) ?? []].flat();

/** The module that draws the lab's picture of state. Undefined if the lab has none. */
export const pictureEntry = (lab: string, root: string): string | undefined =>
  ifInCourse(`labs/${lab}/tests/picture.ts`, root);

/** The module that has the lab's words for the stage. Undefined if the lab has none. */
export const stageEntry = (lab: string, root: string): string | undefined =>
  ifInCourse(`labs/${lab}/tests/stage.ts`, root);

/** The modules that say how to draw the lab's runs. Counterexamples depend on them, but verdicts do not. */
export const drawingEntries = (lab: string, root: string): string[] =>
  [pictureEntry(lab, root) ?? [], stageEntry(lab, root) ?? []].flat();

/** Source code that declares the lab's `suite`, for a bundle whose imports are resolved from the course's root. */
export function suiteSource(lab: string, { hasHiddenTests = true, canDraw = true } = {}): string {
  const hidden = hasHiddenTests ? hiddenEntry(lab, courseRoot) : undefined;
  const steps = stepsEntry(lab, courseRoot);
  const picture = canDraw ? pictureEntry(lab, courseRoot) : undefined;
  const stage = canDraw ? stageEntry(lab, courseRoot) : undefined;
  return `import { publicTests } from './${publicEntry(lab)}';
${hidden === undefined ? 'const hiddenTests = [];' : `import { hiddenTests } from './${hidden}';`}
${steps === undefined ? 'const stepChecks = [];' : `import { stepChecks } from './${steps}';`}
${picture === undefined ? 'const picture = undefined;' : `import { picture } from './${picture}';`}
${stage === undefined ? 'const stage = undefined;' : `import { stage } from './${stage}';`}
const suite = { lab: '${lab}', public: publicTests, hidden: hiddenTests, stepChecks, picture, stage };`;
}

/** Checks only that each entry has an id, by which `validateSuite` can name it. */
function listIn<T>(module: Exports | undefined, path: string, name: string): readonly T[] {
  const list = module?.[name];
  if (!Array.isArray(list)) throw new CourseError(`${path} must export a list called \`${name}\`.`);
  const place = list.findIndex((entry) => typeof entry !== 'object' || entry === null || typeof entry.id !== 'string');
  if (place >= 0) throw new CourseError(`${path}: ${name}[${place}] has no id.`);
  return list;
}

/** Path → exports. They are in one bundle, because the domain inspects the objects that the tests make. */
async function importTests(lab: string, root: string): Promise<Map<string, Exports | undefined>> {
  const paths = [...suiteEntries(lab, root), ...drawingEntries(lab, root), ifInCourse(domainEntry(lab), root) ?? []]
    .flat()
    .filter((path) => existsSync(join(root, path)));
  const modules = await importFromCourse(paths, root);
  return new Map(paths.map((path, place) => [path, modules[place]]));
}

/** In a lab's tests/: where a file was in 1.0, and where it is now. */
const movedFiles = [
  ['rules/index.ts', 'index.ts'],
  ['rules/domain.ts', 'worlds/domain.ts'],
  ['steps.ts', 'steps/index.ts'],
] as const;

/** These files are optional, so a lab with the old layout would silently lose its steps and its domain. */
function refuseOldLayout(lab: string, root: string): void {
  const has = (path: string) => existsSync(join(root, `labs/${lab}/tests`, path));
  const moves = movedFiles.filter(([old, now]) => has(old) && !has(now)).map(([old, now]) => `${old} to ${now}`);
  if (moves.length > 0) throw new CourseError(`In labs/${lab}/tests, move ${listOf(moves)}.\n${PORTING_ADVICE}`);
}

/**
 * The public tests of each suite that is known to be valid. Validation takes tenths of a second, and some commands load
 * a suite for every program or figure. A suite's modules are imported together, so its `publicTests` identify it.
 */
const validated = new WeakSet<readonly Test[]>();

/** Throws a CourseError. */
export async function loadSuite(lab: string, root: string = courseRoot): Promise<Suite> {
  const manifest = loadManifest(lab, root);
  if (!existsSync(join(root, publicEntry(lab))))
    throw new CourseError(`${publicEntry(lab)} is missing: it must export \`publicTests\`.`);
  refuseOldLayout(lab, root);
  const picturePath = pictureEntry(lab, root);
  const stagePath = stageEntry(lab, root);
  const paths = [...suiteEntries(lab, root), ...drawingEntries(lab, root)];
  const missing = paths.find((path) => !existsSync(join(root, path)));
  if (missing !== undefined)
    throw new CourseError(
      `${missing} is missing from your copy of the course. To get it back, run \`npx lockstep update PATH\` with the ` +
        `zip archive or folder from your teacher, or \`git restore ${missing}\`.`,
    );
  const modules = await importTests(lab, root);
  const list = <T>(path: string | undefined, name: string) =>
    path === undefined ? [] : listIn<T>(modules.get(path), path, name);
  const picture = picturePath && modules.get(picturePath)?.picture;
  if (picturePath !== undefined && typeof picture !== 'function')
    throw new CourseError(`${picturePath} must export a function \`picture\`.`);
  const stage = stagePath && modules.get(stagePath)?.stage;
  if (stagePath !== undefined && (typeof stage !== 'object' || stage === null))
    throw new CourseError(`${stagePath} must export an object \`stage\`.`);
  const suite: Suite = {
    lab,
    public: list<Test>(publicEntry(lab), 'publicTests'),
    hidden: list<Test>(hiddenEntry(lab, root), 'hiddenTests'),
    stepChecks: list<StepCheck>(stepsEntry(lab, root), 'stepChecks'),
    picture: picture as DrawPicture | undefined, // both are checked above
    stage: stage as StageDescription | undefined,
  };
  // Unlike the modules, the manifest is read every time, so it may have changed.
  if (validated.has(suite.public)) compareWithManifest(suite, manifest);
  else validateSuite(suite, manifest, { drawsWorlds: true });
  validated.add(suite.public);
  return suite;
}

export const domainEntry = (lab: string): string => `labs/${lab}/tests/worlds/domain.ts`;

/** What the lab promises about its worlds; undefined when it has no such file. */
export async function loadDomain(
  lab: string,
  root: string = courseRoot,
): Promise<{ readonly promises: Domain; readonly features: Features } | undefined> {
  const path = domainEntry(lab);
  if (!existsSync(join(root, path))) return undefined;
  const { promises, features = {} }: { promises?: Domain; features?: Features } =
    (await importTests(lab, root)).get(path) ?? {};
  if (promises === undefined) throw new CourseError(`${path} must export \`promises\`.`);
  return { promises, features };
}
