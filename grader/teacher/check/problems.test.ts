/** Problems that the steps of `check` must find, planted in lab 00. */
import { expect, test, vi } from 'vitest';
import { allTests } from '../../grading/course/suite.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { correctPrograms } from '../../grading/judge/runs/correct-programs.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { checkAlternative, checkSkeleton } from './check-correct.ts';
import { checkGoals, checkWorlds } from './check-reach.ts';
import { checkVariant } from './check-variant.ts';
import type { LabCheck } from './lab-check.ts';

// The loader itself, so that the judge sees the changed course too.
vi.mock(import('../../grading/loader/load-suite.ts'), async (original) => ({
  ...(await original()),
  loadDomain: async () => ({ promises: { moons: { what: 'moons', from: 1, to: 2, seen: () => [] } }, features: {} }),
}));
// The variant is also listed as a correct design, so its own run accuses it.
vi.mock(import('../../grading/loader/load-variants.ts'), async (original) => {
  const real = await original();
  const wrong = real.loadVariants('00-warm-up').variants.find(({ caughtBy }) => caughtBy === 'lossy-storm')!;
  return {
    ...real,
    loadVariants: () => ({
      variants: [wrong],
      alternatives: [{ ...wrong, part: 'B', skips: [], files: ['client.ts'] }],
    }),
  };
});
vi.mock(import('../../grading/loader/read-program.ts'), async (original) => {
  const real = await original();
  return {
    ...real,
    readProgram: (lab: string, source: ProgramSource) =>
      real.readProgram(lab, source.kind === 'alternative' ? { ...source, kind: 'variant' } : source),
  };
});

const lab = '00-warm-up';
const { variants, alternatives } = loadVariants(lab);
const correct = await correctPrograms(lab);
const storm = allTests(await loadSuite(lab))
  .filter((it) => it.kind === 'storm')
  .find(({ id }) => id === 'lossy-storm')!;

interface Planted {
  /** The program that is graded in place of any other. */
  readonly source?: ProgramSource;
  readonly counterexample?: Partial<Counterexample>;
}

async function problemsOf(step: (check: LabCheck) => unknown, planted: Planted = {}): Promise<string> {
  const problems: string[] = [];
  await step({
    manifest: loadManifest(lab),
    tests: [storm],
    isFull: false,
    say: (ok, text) => void (ok || problems.push(text)),
    async grade(source, asked) {
      const program = readProgram(lab, planted.source ?? source);
      const outcome = await gradeLocally({ lab, program, seeds: 5, tests: [storm.id], ...asked });
      if (outcome.kind !== 'graded') return outcome.kind;
      for (const { counterexample } of outcome.report.failures)
        Object.assign(counterexample ?? {}, planted.counterexample);
      return outcome.report;
    },
  });
  return problems.join('\n');
}

const theVariant = (check: LabCheck) => checkVariant(check, variants[0]!, correct);

test('a promise that no world keeps', async () => {
  expect(await problemsOf(checkWorlds)).toContain('moons: the handout promises it, but it occurs in no world');
});

test('a shrunk run that accuses a correct design', async () => {
  expect(await problemsOf(theVariant)).toContain('its shrunk counterexample from lossy-storm also accuses the correct');
});

test('a counterexample that does not replay', async () => {
  expect(await problemsOf(theVariant, { counterexample: { because: 'Another.' } })).toContain('replays differently');
});

test('a variant without a counterexample', async () => {
  expect(await problemsOf(theVariant, { counterexample: { events: [] } })).toContain('shows no counterexample');
});

test('a variant that escapes', async () => {
  expect(await problemsOf(theVariant, { source: { kind: 'solution' } })).toContain('NOT caught by lossy-storm');
});

test('an alternative that is rejected', async () => {
  expect(await problemsOf((check) => checkAlternative(check, alternatives[0]!))).toContain('gives no points for');
});

test('a skeleton that passes a test', async () => {
  expect(await problemsOf(checkSkeleton, { source: { kind: 'solution' } })).toContain('its verdict is "passed"');
});

test('a goal that a correct program rarely reaches', async () => {
  const properties = storm.properties.map((it) => ({ ...it, exercised: () => false }));
  const tests = [{ ...storm, seeds: 10, properties }];
  expect(await problemsOf((check) => checkGoals(check, correct))).toBe('');
  expect(await problemsOf((check) => checkGoals({ ...check, tests }, correct))).toContain('only 0 of 30 runs');
});
