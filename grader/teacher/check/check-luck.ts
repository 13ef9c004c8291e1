/**
 * A catch must not be luck. Each course key gives other seeds, so a variant that fails one run with ours may pass with
 * a class's. These checks estimate how likely that is.
 */
import { isRemark, withOnly } from '../../grading/course/rules-of.ts';
import type { Scenario, Storm, Sweep, Test } from '../../grading/course/suite.ts';
import { affectedTests } from '../../grading/judge/lab/affected.ts';
import { runsOf } from '../../grading/judge/lab/judge-tests.ts';
import { officialKeyOf } from '../../grading/judge/lab/official.ts';
import { indexOfPart } from '../../grading/judge/lab/score.ts';
import type { ProgramLoader } from '../../grading/judge/runs/correct-programs.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { blames, type LabCheck, sourceOf } from './lab-check.ts';

/** A catch is certain if at most one grading in a thousand misses it. That takes about seven failing runs (e⁻⁷). */
export const MISS_MAX = 1 / 1000;

/** A storm that has failed is measured over at most this many times its own runs. */
const REPETITIONS = 4;
/** It is measured as if it had at least this many runs. With 3, even 12 failures in 12 would not be certain. */
const RUNS_MIN = 15;

/** A variant is chosen, and a storm is tuned, until one of the first seeds fails. So those are not a fair sample. */
const FRESH_SEEDS = 500_000;

/** How many course keys `check --full` tries on a property test or a statistical test. */
const KEYS = 10;

/** Of the variants that once escaped a blind trial, the percentage that must be caught without any scenario. */
const ESCAPES_CAUGHT_MIN = 80;

interface Sample {
  tried: number;
  failed: number;
}

/**
 * The probability that so many new runs all pass, by the rule of succession. The prior favours no order of magnitude
 * of the failure rate, so one early failure is weak evidence, and none is no evidence.
 */
function missProbability({ tried, failed }: Sample, runs: number): number {
  let probability = 1;
  for (let passed = 0; passed < runs; passed++) probability *= 1 - failed / (tried + passed + 1);
  return probability;
}

/**
 * The probability that a grading with these tests misses a program. It stops as soon as that is below `MISS_MAX`, so
 * list the likeliest tests first.
 */
export function missIn<T extends Storm | Sweep | Scenario>(
  tests: readonly T[],
  failsIn: (test: T) => (seed: number) => boolean,
) {
  const samples = tests.map((test) => ({ test, fails: failsIn(test), tried: 0, failed: 0 }));
  const miss = () => samples.reduce((product, it) => product * missProbability(it, runsOf(it.test)), 1);
  for (let round = 1; round <= REPETITIONS; round++) {
    for (const sample of samples.filter(({ failed }) => round === 1 || failed > 0)) {
      const runs = runsOf(sample.test);
      const size = round === 1 ? runs : round * Math.max(runs, RUNS_MIN);
      while (sample.tried < size) {
        sample.tried++;
        // Everybody gets the same runs of a sweep or a scenario.
        const isFixed = sample.test.kind !== 'storm';
        if (!sample.fails(isFixed ? sample.tried : FRESH_SEEDS + sample.tried)) continue;
        if (isFixed) return 0;
        sample.failed++;
        if (miss() <= MISS_MAX) return miss();
      }
    }
  }
  return miss();
}

/**
 * The probability that the storms, sweeps and scenarios among `all` miss the variant. With `rule`, violations of others
 * do not count.
 */
async function missOf(variant: Variant, all: readonly Test[], load: ProgramLoader, rule?: string) {
  const program = await load(sourceOf(variant));
  if (program === undefined) return 1;
  const named = all.find(({ id }) => id === variant.caughtBy);
  const distance = (test: Test) => Number(test.id !== named?.id) + Number(test.part !== named?.part);
  const changed = variant.edits.map(({ file }) => file);
  const tests = affectedTests(all, program.files, changed)
    .filter((test) => test.kind === 'storm' || test.kind === 'sweep' || test.kind === 'scenario')
    .map((test) => (rule === undefined ? test : withOnly(test, rule)))
    .filter((test) => test.properties.length > 0 || (test.kind === 'scenario' && test.ownRule.id === rule))
    .sort((a, b) => distance(a) - distance(b));
  return missIn(tests, (test) => {
    const { simulate } = program.inTest(test);
    return (seed) => {
      const { ending } = simulate({ seed, choices: [] });
      if (ending.kind !== 'violated') return ending.kind === 'node-error' || ending.kind === 'endless';
      // Without a property, it is an expectation of a scenario's script that has failed.
      return ending.violation.property !== null || (test.kind === 'scenario' && test.ownRule.id === rule);
    };
  });
}

/** A variant must violate its own rule with any course key. */
export async function checkLuck(variant: Variant, check: LabCheck, load: ProgramLoader): Promise<void> {
  const named = check.tests.find(({ id }) => id === variant.caughtBy);
  // A remark fails no run, and no points depend on whether a grading notices it.
  if (named === undefined || isRemark(variant.breaks, check.manifest)) return;
  switch (named.kind) {
    case 'storm':
      return checkStorms(variant, named, check, load);
    case 'property-test':
    case 'statistical-test':
      return check.isFull ? checkOtherKeys(variant, check) : undefined;
    case 'scenario':
    case 'sweep':
    case 'model-check':
      return; // the key does not affect them
    default:
      return named satisfies never;
  }
}

/** Such a test gives one verdict for all its runs, so there is no rate to estimate. This finds only frequent misses. */
async function checkOtherKeys(variant: Variant, { grade, say }: LabCheck): Promise<void> {
  const { id, caughtBy, breaks } = variant;
  let missed = 0;
  for (let nth = 1; nth <= KEYS; nth++) {
    const official = officialKeyOf(`another course key, number ${nth}`);
    const report = await grade(sourceOf(variant), { tests: [caughtBy], official });
    if (typeof report === 'string') return say(false, `variant ${id}: ${report}`);
    if (!blames(report, breaks)) missed++;
  }
  if (missed > 0)
    say(
      false,
      `variant ${id}: with ${missed} of ${KEYS} other course keys, ${caughtBy} misses that it violates ${breaks}. ` +
        'Give that test more runs, or name a test with fixed seeds',
    );
}

async function checkStorms(variant: Variant, named: Storm, { manifest, tests, say }: LabCheck, load: ProgramLoader) {
  const { id, caughtBy, breaks } = variant;
  // A course need not assign the later parts.
  const assigned = tests.filter(({ part }) => indexOfPart(manifest, part) <= indexOfPart(manifest, named.part));
  const miss = await missOf(variant, assigned, load, breaks);
  if (miss > MISS_MAX)
    say(
      false,
      `variant ${id}: about ${Math.ceil(1000 * miss)} gradings in 1,000 miss that it violates ${breaks}, and 1 may. ` +
        `Make ${caughtBy} draw its failing worlds more often, add them to a sweep, or name a test with fixed seeds`,
    );
}

/** A scenario catches only the mistake that it was written for. A storm or a sweep may also catch the next. */
export async function checkEscapes(
  variants: readonly Variant[],
  { tests, say }: Pick<LabCheck, 'tests' | 'say'>,
  load: ProgramLoader,
): Promise<void> {
  const escaped = variants.filter(({ hasEscaped }) => hasEscaped);
  const generated = tests.filter(({ kind }) => kind !== 'scenario');
  const missed: string[] = [];
  for (const variant of escaped) if ((await missOf(variant, generated, load)) > MISS_MAX) missed.push(variant.id);
  const caught = escaped.length - missed.length;
  if (escaped.length > 0)
    say(
      caught * 100 >= escaped.length * ESCAPES_CAUGHT_MIN,
      `storms and sweeps are certain to catch ${caught} of the ${escaped.length} variants that once escaped a trial ` +
        `(they need ${ESCAPES_CAUGHT_MIN} %)${missed.length === 0 ? '' : `; not certain: ${missed.join(', ')}`}`,
    );
}
