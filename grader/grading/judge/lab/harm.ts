/** What the search for harm (`runs/search-harm.ts`) watches in a part, and how its result joins the report. */
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import type { Manifest } from '../../course/manifest.ts';
import { isRemark } from '../../course/rules-of.ts';
import { filesOf, type Scenario, type Storm, type Sweep, type Test } from '../../course/suite.ts';
import { isStep, showsHarmOf } from '../kinds/test-failure.ts';
import type { PartResult } from '../report.ts';
import type { HarmSearch, SweptCase } from '../runs/search-harm.ts';
import type { Occurrence, Occurrences } from './importance.ts';
import { indexOfPart, type JudgedTest } from './score.ts';

/**
 * Whether the part violates a safety rule, and none of its tests shows the harm: of a step, if it violates any. A part
 * that builds on a capped one has nothing left to decide.
 */
export function lacksHarm({ id, cap, properties, charges }: PartResult, judged: readonly JudgedTest[]): boolean {
  if (cap !== null && (cap.part !== id || cap.cause === 'gives-up')) return false;
  const violated = [...properties, ...charges].filter((it) => it.class === 'safety' && it.verdict === 'violated');
  const own = judged.flatMap(({ result, failures }) => (result.part === id ? failures : []));
  const unsafe = own.filter((failure) => violated.some((it) => it.id === failure.id && it.of > 0));
  const wanted = unsafe.some(isStep) ? unsafe.filter(isStep) : unsafe;
  return wanted.length > 0 && !wanted.some((it) => own.some((failure) => showsHarmOf(it.id, failure)));
}

/**
 * The part in whose worlds to search for this part's harm: itself, or else the next regular part that allows a search,
 * as when only the last part runs all of a program's nodes together.
 */
export const hostOf = (part: string, manifest: Manifest) =>
  manifest.parts
    .slice(indexOfPart(manifest, part))
    .find(({ id, bonus, harmSearch }) => harmSearch !== undefined && (id === part || !bonus));

/** The host's storms, sweeps and scenarios among `tests` that run the part's files. Undefined if there are none. */
export function harmSearchOf(
  part: string,
  manifest: Manifest,
  tests: readonly Test[],
): Pick<HarmSearch, 'tests' | 'faults'> | undefined {
  const host = hostOf(part, manifest);
  if (host?.harmSearch === undefined) return undefined;
  const counts = (rule: AnyProperty) => rule.class === 'safety' && !isRemark(rule.id, manifest);
  const files = tests.flatMap((test) => (test.part === part ? filesOf(test) : []));
  const steps = stepsOf(part, tests).filter(counts);
  const watched = tests
    .filter((test) => test.kind === 'storm' || test.kind === 'sweep' || test.kind === 'scenario')
    .filter((test) => test.part === host.id && filesOf(test).some((file) => files.includes(file)))
    .map((test) => {
      const own = test.properties.filter((it) => counts(it) && (it.isGuarantee || host.id === part));
      return { ...test, properties: [...own, ...steps.filter(({ id }) => !own.some((it) => it.id === id))] };
    })
    .filter(({ properties }) => properties.some(({ isGuarantee }) => isGuarantee));
  return watched.length === 0 ? undefined : { tests: watched, faults: host.harmSearch.faults };
}

/** The cases of sweeps in which a step is violated. A search uses those of its own tests. */
export function casesWithSteps(judged: readonly JudgedTest[]): SweptCase[] {
  const sweeps = judged.filter(({ result }) => result.kind === 'sweep');
  return sweeps.flatMap(({ result, failures }) => {
    const seeds = failures.filter(isStep).flatMap(({ run }) => run?.seed ?? []);
    return [...new Set(seeds)].map((seed) => ({ test: result.id, seed }));
  });
}

/** The rules other than guarantees that the part's storms judge, each as the first of them does. */
function stepsOf(part: string, tests: readonly Test[]): AnyProperty[] {
  const steps: AnyProperty[] = [];
  for (const test of tests)
    if (test.kind === 'storm' && test.part === part)
      steps.push(...test.properties.filter(({ id, isGuarantee }) => !isGuarantee && !steps.some((it) => it.id === id)));
  return steps;
}

/** The test with only this step, as it or else the step's part judges it. */
export function withOnlyStep<T extends Storm | Sweep | Scenario>(
  test: T,
  step: Occurrences,
  tests: readonly Test[],
): T {
  const isIt = ({ id, isGuarantee }: AnyProperty) => id === step.all[0].failure.id && !isGuarantee;
  const own = test.properties.filter(isIt);
  return { ...test, properties: own.length > 0 ? own : stepsOf(step.part, tests).filter(isIt) };
}

/** The shortest run among the program's own nodes in which this violated step is followed by a violated guarantee. */
export function harmAfter(step: Occurrences, groups: readonly Occurrences[]): Occurrence | undefined {
  const { id } = step.all[0].failure;
  return groups
    .flatMap(({ all }) => all)
    .filter(({ failure }) => showsHarmOf(id, failure) && failure.afterSteps?.includes(id))
    .sort((a, b) => a.failure.length - b.failure.length)[0];
}
