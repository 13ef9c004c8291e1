/** Checks how far a lab's storms reach: which worlds they can draw, and which unexpected mistakes they find. */
import type { Test, Variant } from '#grading';
import { coverageOf, featureProblems, loadDomain, runsOf, worldOf } from '#grading';
import type { PointsCheck } from './check-points.ts';

type Say = PointsCheck['say'];

/** Of the variants that once escaped a blind trial, the percentage that storms must catch without any scenario. */
const ESCAPES_CAUGHT_MIN = 80;

/** Compares the worlds in which a student's program is graded with the lab's domain and features. */
export async function checkWorlds(lab: string, tests: readonly Test[], say: Say): Promise<void> {
  const { promises = {}, features = {} } = (await loadDomain(lab)) ?? {};
  const drawn = tests.flatMap((test) => {
    if (test.kind === 'property-test' || test.kind === 'model-check') return [];
    return [{ test, worlds: Array.from({ length: runsOf(test) }, (_, place) => worldOf(test, place + 1)) }];
  });
  const coverage = coverageOf(
    promises,
    drawn.flatMap(({ test, worlds }) => worlds.map((world) => ({ part: test.part, world }))),
  );
  for (const name of Object.keys(promises))
    if (!coverage.some((it) => it.name === name))
      say(false, `${name}: the handout promises it, but it occurs in no world`);
  for (const { part, name, seen, missing } of coverage) {
    const never = missing.length === 0 ? '' : `; never seen: ${missing.join('; ')}`;
    say(missing.length === 0, `part ${part}, ${name}: ${seen}${never}`);
  }
  const storms = drawn.flatMap(({ test, worlds }) => (test.kind === 'storm' ? [{ storm: test, worlds }] : []));
  const problems = featureProblems(features, storms);
  for (const problem of problems) say(false, problem);
  const names = Object.keys(features);
  if (problems.length === 0 && names.length > 0) say(true, `features that meet in storms: ${names.join(', ')}`);
}

/** A scenario catches only the mistake that it was written for. A storm that catches it may also catch the next. */
export async function checkEscapes(
  variants: readonly Variant[],
  { tests, grade, say }: Pick<PointsCheck, 'tests' | 'grade' | 'say'>,
): Promise<void> {
  const escaped = variants.filter(({ hasEscaped }) => hasEscaped);
  const missed: string[] = [];
  for (const variant of escaped) {
    const home = tests.find(({ id }) => id === variant.caughtBy);
    const distance = (test: Test) => (test === home ? 0 : test.part === home?.part ? 1 : 2);
    const storms = tests.filter(({ kind }) => kind === 'storm').sort((a, b) => distance(a) - distance(b));
    let isCaught = false;
    for (const { id } of storms) {
      const report = await grade(variant, { test: id });
      isCaught = typeof report !== 'string' && report.tests.some(({ runs }) => runs.failed > 0);
      if (isCaught) break;
    }
    if (!isCaught) missed.push(variant.id);
  }
  const caught = escaped.length - missed.length;
  if (escaped.length > 0)
    say(
      caught * 100 >= escaped.length * ESCAPES_CAUGHT_MIN,
      `storms alone catch ${caught} of the ${escaped.length} variants that once escaped a trial (they need ` +
        `${ESCAPES_CAUGHT_MIN} %)${missed.length === 0 ? '' : `; missed: ${missed.join(', ')}`}`,
    );
}
