/** Loads the public and the hidden tests of a lab, and checks them against its manifest. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nearest } from '../../engine/base/nearest.ts';
import { ruleClasses } from '../../engine/checkers/property.ts';
import type { DrawPicture } from '../../engine/trace/picture.ts';
import type { Domain } from '../course/domain.ts';
import { CourseError } from '../course/errors.ts';
import type { Features } from '../course/features.ts';
import { libertiesOf, watchedTestsOf } from '../course/liberties.ts';
import { givenFiles, type Manifest } from '../course/manifest.ts';
import { establishes, rulesOf } from '../course/rules-of.ts';
import {
  allTests,
  filesOf,
  type Rule,
  type StepCheck,
  type Suite,
  type Test,
  testsAndChecks,
} from '../course/suite.ts';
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

/** Source code that declares the lab's `suite`, for a bundle whose imports are resolved from the course's root. */
export function suiteSource(lab: string, { hasHiddenTests = true, hasPicture = true } = {}): string {
  const hidden = hasHiddenTests ? hiddenEntry(lab, courseRoot) : undefined;
  const steps = stepsEntry(lab, courseRoot);
  const picture = hasPicture ? pictureEntry(lab, courseRoot) : undefined;
  return `import { publicTests } from './${publicEntry(lab)}';
${hidden === undefined ? 'const hiddenTests = [];' : `import { hiddenTests } from './${hidden}';`}
${steps === undefined ? 'const stepChecks = [];' : `import { stepChecks } from './${steps}';`}
${picture === undefined ? 'const picture = undefined;' : `import { picture } from './${picture}';`}
const suite = { lab: '${lab}', public: publicTests, hidden: hiddenTests, stepChecks, picture };`;
}

/** Checks only that each entry has an id: the type checker has checked the rest. */
function listIn<T>(module: Exports | undefined, path: string, name: string): readonly T[] {
  const list = module?.[name];
  if (!Array.isArray(list)) throw new CourseError(`${path} must export a list called \`${name}\`.`);
  const place = list.findIndex((entry) => typeof entry !== 'object' || entry === null || typeof entry.id !== 'string');
  if (place >= 0) throw new CourseError(`${path}: ${name}[${place}] has no id.`);
  return list;
}

/** Path → exports. They are in one bundle, because the domain inspects the objects that the tests make. */
async function importTests(lab: string, root: string): Promise<Map<string, Exports | undefined>> {
  const paths = [...suiteEntries(lab, root), pictureEntry(lab, root) ?? [], ifInCourse(domainEntry(lab), root) ?? []]
    .flat()
    .filter((path) => existsSync(join(root, path)));
  const modules = await importFromCourse(paths, root);
  return new Map(paths.map((path, place) => [path, modules[place]]));
}

/** Throws a CourseError. */
export async function loadSuite(lab: string, root: string = courseRoot): Promise<Suite> {
  const manifest = loadManifest(lab, root);
  if (!existsSync(join(root, publicEntry(lab))))
    throw new CourseError(`${publicEntry(lab)} is missing: it must export \`publicTests\`.`);
  const picturePath = pictureEntry(lab, root);
  const paths = suiteEntries(lab, root).concat(picturePath ?? []);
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
  const suite: Suite = {
    lab,
    public: list<Test>(publicEntry(lab), 'publicTests'),
    hidden: list<Test>(hiddenEntry(lab, root), 'hiddenTests'),
    stepChecks: list<StepCheck>(stepsEntry(lab, root), 'stepChecks'),
    picture: picture as DrawPicture | undefined, // checked above
  };
  const problems = [...suiteProblems(suite, manifest), ...stepCheckProblems(suite, manifest)];
  if (problems.length > 0) {
    throw new CourseError(
      `The tests of lab ${lab} (${suiteEntries(lab, root).join(', ')}) do not match labs/${lab}/lab.json:\n` +
        `${problems.map((problem) => `  ${problem}`).join('\n')}`,
    );
  }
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

/** A `sometimes` property only checks that a test reached its goal, so it may have no points. */
const needsPoints = (rule: Rule): boolean => !('kind' in rule && rule.kind === 'sometimes');

const KINDS = ['storm', 'scenario', 'model-check', 'property-test', 'statistical-test'];

function suiteProblems(suite: Suite, manifest: Manifest): string[] {
  const tests = allTests(suite);
  const problems: string[] = [];
  const rules = new Map<string, Rule & { readonly test: string }>();
  const ids = new Set<string>();
  for (const test of tests) {
    if (!KINDS.includes(test.kind)) {
      problems.push(`test "${test.id}" has the unknown kind "${test.kind}"; the kinds are ${KINDS.join(', ')}.`);
      continue;
    }
    if (ids.has(test.id)) problems.push(`two tests are called "${test.id}".`);
    ids.add(test.id);
    problems.push(...testProblems(test, manifest));
    for (const rule of rulesOf(test)) {
      const other = rules.get(rule.id) ?? { ...rule, test: test.id };
      rules.set(rule.id, other);
      if (other.rule !== rule.rule)
        problems.push(`"${rule.id}" says one thing in test "${other.test}" and another in test "${test.id}".`);
      if (other.class !== rule.class)
        problems.push(`"${rule.id}" has one class in test "${other.test}" and another in test "${test.id}".`);
    }
  }
  for (const id of manifest.longScenarios ?? [])
    if (!allTests(suite).some((test) => test.id === id && test.kind === 'scenario'))
      problems.push(`longScenarios names "${id}", but the lab has no scenario with that name.`);
  for (const id of Object.keys(manifest.quick ?? {})) {
    const kind = tests.find((test) => test.id === id)?.kind;
    if (kind !== 'storm' && kind !== 'model-check' && kind !== 'statistical-test')
      problems.push(`quick names "${id}", but the lab has no storm, model check or statistical test with that name.`);
  }
  for (const id of Object.keys(manifest.messageBudget?.tests ?? {}))
    if (!testsAndChecks(suite).some((test) => test.id === id))
      problems.push(`messageBudget names "${id}", but the lab has no test with that name.`);
  const sound = tests.filter((test) => KINDS.includes(test.kind));
  for (const part of manifest.parts) {
    for (const id of Object.keys(part.points)) {
      const judged = sound.some((test) => test.part === part.id && establishes(test, id));
      if (!judged) problems.push(`"${id}" has points in part ${part.id}, but no test of that part judges it.`);
    }
    problems.push(...dutyProblems(part, sound));
  }
  return [...problems, ...libertyProblems(suite, sound)];
}

/** A liberty names only public tests, so that it also works on a page that has no others. */
function libertyProblems(suite: Suite, tests: readonly Test[]): string[] {
  const problems: string[] = [];
  const kindOf = (id: string) => suite.public.find((test) => test.id === id)?.kind;
  for (const liberty of new Set(tests.flatMap(libertiesOf))) {
    const { id, convention, triedIn, watchedIn } = liberty;
    const say = (text: string) => problems.push(`the liberty "${id}" ${text}.`);
    if (convention.class !== 'convention') say(`names "${convention.id}", which is not a convention`);
    if (kindOf(triedIn) !== 'scenario') say(`is tried in "${triedIn}", but no public scenario has that name`);
    if (watchedIn.length === 0) say('needs a test under `watchedIn`');
    for (const test of watchedTestsOf(liberty))
      if (kindOf(test) !== 'scenario' && kindOf(test) !== 'storm')
        say(`is watched in "${test}", but no public scenario or storm has that name`);
  }
  return problems;
}

function dutyProblems(part: Manifest['parts'][number], tests: readonly Test[]): string[] {
  return (part.duties ?? []).flatMap(({ does, rule, scenarios }) => {
    const names = (what: string) => `the duty "${does}" names "${what}"`;
    if (part.points[rule] === undefined) return `${names(rule)}, which is not a rule of part ${part.id}.`;
    return scenarios.flatMap((id) => {
      const test = tests.find((it) => it.id === id && it.kind === 'scenario' && it.part === part.id);
      if (test === undefined) return `${names(id)}, but part ${part.id} has no scenario with that name.`;
      const isJudged = rulesOf(test).some((it) => it.id === rule && it.class === 'liveness');
      return isJudged ? [] : `${names(id)}, which judges no liveness rule "${rule}".`;
    });
  });
}

function testProblems(test: Test, manifest: Manifest): string[] {
  const problems: string[] = [];
  const part = manifest.parts.find(({ id }) => id === test.part);
  if (part === undefined) return [`test "${test.id}" belongs to part "${test.part}", which does not exist.`];
  for (const rule of rulesOf(test)) {
    if (!ruleClasses.includes(rule.class))
      problems.push(`"${rule.id}" needs a \`class\`: one of ${ruleClasses.join(', ')}.`);
    if (!needsPoints(rule) || manifest.parts.some(({ points }) => points[rule.id] !== undefined)) continue;
    const near = nearest(rule.id, Object.keys(part.points));
    const hint = near === undefined ? '' : ` Did you mean "${near}"?`;
    problems.push(`test "${test.id}" judges "${rule.id}", which no part lists under "points".${hint}`);
  }
  for (const file of new Set(filesOf(test))) {
    if (!manifest.handIn.includes(file) && !givenFiles(manifest).includes(file))
      problems.push(`test "${test.id}" uses ${file}, which is not in handIn.`);
  }
  return problems;
}

function stepCheckProblems(suite: Suite, { parts, handIn }: Manifest): string[] {
  const problems = new Set<string>();
  const ids = new Set(allTests(suite).map(({ id }) => id));
  let previous = '';
  for (const { id, part, step } of suite.stepChecks ?? []) {
    if (!/^[A-Z]\d$/.test(step.id) || !parts.some((it) => it.id === part))
      problems.add(`step "${step.id}" must be named after its part, followed by one digit, as in "A1".`);
    if (step.id < previous) problems.add(`step ${step.id} must come before step ${previous}.`);
    if (!handIn.includes(step.file)) problems.add(`step ${step.id} names ${step.file}, which is not in handIn.`);
    if (ids.has(id)) problems.add(`two tests are called "${id}".`);
    ids.add(id);
    previous = step.id;
  }
  return [...problems];
}
