/** What `check` demands of a skeleton, and of the tests that a solution passes, in made-up reports. */
import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { outages } from '#dev/swept-lab';
import { sampleManifest } from '../../cli/fakes.fixture.ts';
import type { Asked } from '../../grading/judge/api.ts';
import type { TestResult } from '../../grading/judge/report.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { checkAlternative, checkSkeleton, checkSolution } from './check-correct.ts';

const perfect = sampleReport({});

async function problemsOf(resultOf: (asked: Asked) => Partial<TestResult>, isFull = false): Promise<string[]> {
  const problems: string[] = [];
  await checkSolution({
    manifest: { ...sampleManifest, messageBudget: { default: 1000, tests: { long: 2000 } } },
    tests: [],
    isFull,
    grade: async (_, asked) => ({ ...perfect, tests: [{ ...perfect.tests[0]!, ...resultOf(asked) }] }),
    say: (ok, text) => void (ok || problems.push(text)),
  });
  return problems;
}

const storm = (intensity: Partial<TestResult['intensity']>, tried = 100): Partial<TestResult> => ({
  kind: 'storm',
  runs: { tried, failed: 0 },
  intensity: { events: 200, deliveries: 200, faults: 2, ...intensity },
});

test.each([
  [{}, 0],
  [{ deliveries: 199 }, 1],
  [{ faults: 1 }, 1],
  [{ deliveries: 0 }, 0],
  [{ deliveries: 0, events: 199 }, 1],
])('a storm with %j has %i problems', async (intensity, count) => {
  expect(await problemsOf(() => storm(intensity))).toHaveLength(count);
});

test('a storm with few seeds is measured on more if it looks weak, and always with --full', async () => {
  expect(await problemsOf(({ seeds }) => (seeds === 100 ? storm({}) : storm({ faults: 0 }, 5)))).toEqual([]);
  const lucky = ({ seeds }: Asked) => (seeds === 100 ? storm({ faults: 0 }) : storm({}, 5));
  expect(await problemsOf(lucky)).toEqual([]);
  expect(await problemsOf(lucky, true)).toHaveLength(1);
});

test('the solution must stay far below the message budget of each test', async () => {
  const sending = (id: string, mostMessages: number) => problemsOf(() => ({ ...storm({}), id, mostMessages }));
  expect(await sending('short', 100)).toEqual([]);
  expect(await sending('long', 200)).toEqual([]);
  expect((await sending('short', 101))[0]).toContain('"short" under messageBudget.tests to at least 1010');
});

test('a model check must finish in the full run', async () => {
  const modelCheck = (exhausted: boolean) =>
    ({ kind: 'model-check', explored: { exhausted, states: 1 } }) as TestResult;
  expect(await problemsOf(({ quick }) => modelCheck(!quick))).toEqual([]);
  expect(await problemsOf(() => modelCheck(false))).toEqual([expect.stringContaining('the search did not finish')]);
  const undecided = { ...modelCheck(false), why: 'undecided', because: 'It never rests.' } as const;
  expect(await problemsOf(() => undecided)).toEqual([expect.stringContaining('is undecided. It never rests.')]);
});

test('an alternative must pass the sweeps, although its quick run leaves them out', async () => {
  const lab = '00-warm-up';
  const problems: string[] = [];
  const failing = { ...perfect.tests[0]!, id: outages.id, because: 'It gave up.', runs: { tried: 8, failed: 1 } };
  await checkAlternative(
    {
      manifest: loadManifest(lab),
      tests: [outages],
      isFull: false,
      grade: async (_, { quick }) => (quick ? perfect : { ...perfect, tests: [failing] }),
      say: (ok, text) => void (ok || problems.push(text)),
    },
    loadVariants(lab).alternatives[0]!,
  );
  expect(problems).toEqual([expect.stringContaining('it fails outages (It gave up.)')]);
});

test.each([
  [{ points: 0, bonus: 0 }, true],
  [{ points: 1, bonus: 0 }, false],
  [{ points: 0, bonus: 1 }, false],
])('a skeleton with %j is accepted: %s', async (score, isAccepted) => {
  const oks: boolean[] = [];
  const grade = async () => ({ ...perfect, ...score, tests: [] });
  await checkSkeleton({ manifest: sampleManifest, tests: [], isFull: false, grade, say: (ok) => oks.push(ok) });
  expect(oks).toEqual([isAccepted]);
});
