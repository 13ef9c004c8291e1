/** Finds the mistakes in a lab's tests before any program can be blamed for them. */
import { didYouMean, nearest } from '../../../engine/base/nearest.ts';
import { listOfCauses, typedCircumstances } from '../../../engine/checkers/likely-cause.ts';
import { CourseError, mistakeInTest } from '../errors.ts';
import { libertiesOf, watchedTestsOf } from '../liberties.ts';
import { givenFiles, type Manifest } from '../manifest.ts';
import { establishes, rulesOf } from '../rules-of.ts';
import { allTests, filesOf, type Rule, type Suite, type Test, testsAndChecks } from '../suite.ts';
import { scopeOf, typesIn } from './protocol-schema.ts';
import { fieldProblem, stepCheckProblem, worldProblem } from './test-schema.ts';

/** One mistake in a rule or a world that many tests share is a mistake in each of them. */
const TESTS_SHOWN = 5;

/**
 * Checks the fields of every test, and then that the tests match the manifest. With `drawsWorlds`, it also checks each
 * test's world for seed 1. Throws a CourseError.
 */
export function validateSuite(suite: Suite, manifest: Manifest, { drawsWorlds = false } = {}): void {
  const scope = scopeOf(testsAndChecks(suite));
  const inTest = (test: Test, inFields: string | undefined) => {
    const problem = inFields ?? (drawsWorlds ? worldProblem(test, 1, scope) : undefined);
    return problem === undefined ? [] : `test "${test.id}": ${problem}`;
  };
  const invalid = [
    ...allTests(suite).flatMap((test) => inTest(test, fieldProblem(test, scope))),
    ...(suite.stepChecks ?? []).flatMap((check) => inTest(check, stepCheckProblem(check, scope))),
  ];
  const hidden = invalid.splice(TESTS_SHOWN).length;
  refuse(suite, 'are not valid', hidden === 0 ? invalid : [...invalid, `… and ${hidden} more.`]);
  refuse(suite, 'are not valid', conditionProblems(testsAndChecks(suite)));
  compareWithManifest(suite, manifest);
}

/** The cheap part of `validateSuite`, for tests whose fields are known to be valid. Throws a CourseError. */
export function compareWithManifest(suite: Suite, manifest: Manifest): void {
  const problems = [...suiteProblems(suite, manifest), ...stepCheckProblems(suite, manifest)];
  refuse(suite, `do not match labs/${suite.lab}/lab.json`, problems);
}

function refuse({ lab }: Suite, because: string, problems: readonly string[]): void {
  if (problems.length > 0) throw new CourseError([`The tests of lab ${lab} ${because}:`, ...problems].join('\n  '));
}

/** For a lab's valid tests: a function that checks the world of one seed, and throws a CourseError. */
export function worldValidator(tests: readonly Test[]): (test: Test, seed: number) => void {
  const scope = scopeOf(tests);
  return (test, seed) => {
    const problem = worldProblem(test, seed, scope);
    if (problem !== undefined) throw mistakeInTest(test, problem, seed);
  };
}

/** A likely cause whose condition names no real type would never be shown, or always. */
function conditionProblems(tests: readonly Test[]): string[] {
  const types = typesIn(tests);
  if (types === undefined) return [];
  const causes = new Map(tests.flatMap(rulesOf).map(({ id, cause }) => [cause, id]));
  return [...causes].flatMap(([cause, id]) =>
    listOfCauses(cause)
      .flatMap(({ when = [], unless = [] }) => [...when, ...unless])
      .flatMap((condition) => {
        const word = typedCircumstances.find((it) => condition.startsWith(`${it} `));
        const type = word && condition.slice(word.length + 1);
        if (type === undefined || types.includes(type)) return [];
        const known = `the lab's types of messages and requests are ${types.join(', ')}`;
        return `rule "${id}": a cause depends on "${condition}", but ${known}.${didYouMean(type, types)}`;
      }),
  );
}

/** A `sometimes` property only checks that a test reached its goal, so it may have no points. */
const needsPoints = (rule: Rule): boolean => !('kind' in rule && rule.kind === 'sometimes');

function suiteProblems(suite: Suite, manifest: Manifest): string[] {
  const tests = allTests(suite);
  const problems: string[] = [];
  const rules = new Map<string, Rule & { readonly test: string }>();
  const ids = new Set<string>();
  for (const test of tests) {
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
    if (kind === undefined || kind === 'scenario' || kind === 'property-test')
      problems.push(
        `quick names "${id}", but the lab has no storm, sweep, model check or statistical test with that name.`,
      );
  }
  for (const id of Object.keys(manifest.messageBudget?.tests ?? {}))
    if (!testsAndChecks(suite).some((test) => test.id === id))
      problems.push(`messageBudget names "${id}", but the lab has no test with that name.`);
  for (const part of manifest.parts) {
    for (const id of Object.keys(part.points)) {
      const judged = tests.some((test) => test.part === part.id && establishes(test, id));
      if (!judged) problems.push(`"${id}" has points in part ${part.id}, but no test of that part judges it.`);
    }
    problems.push(...dutyProblems(part, tests));
  }
  return [...problems, ...libertyProblems(suite, tests)];
}

/** A liberty names only public tests, so that it also works on a page that has no others. */
function libertyProblems(suite: Suite, tests: readonly Test[]): string[] {
  const problems: string[] = [];
  const kindOf = (id: string) => suite.public.find((test) => test.id === id)?.kind;
  for (const liberty of new Set(tests.flatMap(libertiesOf))) {
    const { id, convention, watchedIn } = liberty;
    const say = (text: string) => problems.push(`the liberty "${id}" ${text}.`);
    if (convention.class !== 'convention') say(`names "${convention.id}", which is not a convention`);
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
    if (!needsPoints(rule) || manifest.parts.some(({ points }) => points[rule.id] !== undefined)) continue;
    const near = nearest(rule.id, Object.keys(part.points));
    const hint = near === undefined ? '' : ` Did you mean "${near}"?`;
    problems.push(`test "${test.id}" judges "${rule.id}", which no part lists under "points".${hint}`);
  }
  for (const file of new Set(filesOf(test))) {
    if (!manifest.handIn.includes(file) && !givenFiles(manifest).includes(file))
      problems.push(
        `test "${test.id}" uses ${file}, which is not in handIn. Add it there, or correct the name in \`roleOf\`.`,
      );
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
