/** Checks how far a lab's storms and sweeps reach: which worlds they have, and which goals. */

import { coverageOf } from '../../grading/course/domain.ts';
import { featureProblems } from '../../grading/course/features.ts';
import { worldOf } from '../../grading/course/make-world.ts';
import { partOf, withoutRemarks } from '../../grading/course/rules-of.ts';
import { worldValidator } from '../../grading/course/validation/validate-suite.ts';
import { runsOf } from '../../grading/judge/lab/judge-tests.ts';
import type { CorrectPrograms } from '../../grading/judge/runs/correct-programs.ts';
import { loadDomain } from '../../grading/loader/load-suite.ts';
import type { LabCheck } from './lab-check.ts';

/** Compares the worlds in which a student's program is graded with the lab's domain and features. */
export async function checkWorlds({ manifest, tests, say }: LabCheck): Promise<void> {
  const { promises = {}, features = {} } = (await loadDomain(manifest.id)) ?? {};
  const validateWorld = worldValidator(tests);
  const drawn = tests.flatMap((test) => {
    if (test.kind === 'property-test' || test.kind === 'model-check') return [];
    const seeds = Array.from({ length: runsOf(test) }, (_, place) => place + 1);
    for (const seed of seeds) validateWorld(test, seed);
    return [{ test, worlds: seeds.map((seed) => worldOf(test, seed)) }];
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
  const generated = drawn.flatMap(({ test, worlds }) =>
    test.kind === 'storm' || test.kind === 'sweep' ? [{ test, worlds }] : [],
  );
  const problems = featureProblems(features, generated);
  for (const problem of problems) say(false, problem);
  const names = Object.keys(features);
  if (problems.length === 0 && names.length > 0)
    say(true, `features that meet in storms or sweeps: ${names.join(', ')}`);
}

/** With seven runs expected to reach a goal, at most one storm in a thousand has none. */
const REACHING_MIN = 7;
/** The mean is taken over this many repetitions of the storm. */
const REPETITIONS = 3;
/** A goal that each of the first runs reaches is not rare. */
const IN_A_ROW = 4;

/**
 * A correct program must not pass by luck. A rule whose goal no run of a storm reaches earns no points, and official
 * runs use different seeds from ours.
 */
export function checkGoals({ manifest, tests, isFull, say }: LabCheck, correct: CorrectPrograms): void {
  for (const storm of tests.filter((test) => test.kind === 'storm')) {
    const { properties } = withoutRemarks(storm, manifest);
    const own = properties.filter(({ id }) => partOf(id, storm, manifest) === storm.part);
    const seeds = REPETITIONS * runsOf(storm);
    const needed = REPETITIONS * REACHING_MIN;
    for (const { label, simulate } of correct(storm).filter((it) => isFull || it.label === 'solution')) {
      let rare = own.map((rule) => ({ rule, runs: 0 }));
      for (let seed = 1; seed <= seeds && rare.length > 0; seed++) {
        const { folds } = simulate({ seed, choices: [] });
        for (const it of rare) if (folds.reached(it.rule)) it.runs++;
        rare = rare.filter(({ runs }) => runs < (runs === seed ? IN_A_ROW : needed));
      }
      // The rules that a lab inherits share an id, and often a goal.
      const problems = new Set(
        rare.map(({ rule, runs }) => `only ${runs} of ${seeds} runs of ${storm.id} reach the goal of ${rule.id}`),
      );
      for (const problem of problems) say(false, `${label}: ${problem} (needs ${needed})`);
    }
  }
}
