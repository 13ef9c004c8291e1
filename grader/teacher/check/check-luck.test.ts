import { expect, test } from 'vitest';
import { outages } from '#dev/swept-lab';
import { drawFrom } from '../../engine/base/draw.ts';
import { allTests, type Storm, type Sweep, type Test } from '../../grading/course/suite.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { programLoader } from '../../grading/judge/runs/correct-programs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { checkEscapes, checkLuck, MISS_MAX, missIn } from './check-luck.ts';
import type { LabCheck } from './lab-check.ts';

const storm = (seeds: number) => ({ kind: 'storm', seeds }) as Storm;

/** The share of 200 bugs that count as certain to be caught, if each run fails with this probability. */
function shareCertain(storms: readonly Storm[], rate: number): number {
  const misses = Array.from({ length: 200 }, (_, bug) =>
    missIn(storms, (it) => (seed) => drawFrom(bug).happens(rate, storms.indexOf(it), seed)),
  );
  return misses.filter((miss) => miss <= MISS_MAX).length / misses.length;
}

test('a bug that a grading may well miss is not certain, and one that it hardly can is', () => {
  expect(shareCertain([storm(500)], 2 / 500)).toBeLessThan(0.02);
  expect(shareCertain([storm(500)], 14 / 500)).toBeGreaterThan(0.98);
  expect(shareCertain([storm(6)], 1)).toBe(1);
  expect(shareCertain([storm(2)], 1)).toBe(1);
  expect(shareCertain([storm(6)], 0.2)).toBeLessThan(0.02);
});

test('failures among the first seeds, for which a variant was chosen, are no evidence', () => {
  expect(missIn([storm(100)], () => (seed) => seed <= 20)).toBe(1);
});

test('several storms add up', () => {
  expect(shareCertain([storm(100)], 0.03)).toBeLessThan(0.1);
  expect(shareCertain([storm(100), storm(100), storm(100), storm(100), storm(100)], 0.03)).toBeGreaterThan(0.9);
});

test('one failing case of a sweep is certain', () => {
  const sweep = { kind: 'sweep', cases: () => Array.from({ length: 500 }, () => ({})) } as unknown as Sweep;
  expect(missIn([sweep], () => (seed) => seed === 500)).toBe(0);
  expect(missIn([sweep], () => () => false)).toBe(1);
});

const lab = '00-warm-up';
const load = await programLoader(lab);
const tests = allTests(await loadSuite(lab));
const variant = loadVariants(lab).variants.find(({ id }) => id === 'gives-up-after-five')!;
const itsStorm = tests.find(({ id }) => id === variant.caughtBy) as Storm;
const oneRun = { ...itsStorm, seeds: 1 };

async function linesOf(some: readonly Test[], run: (check: LabCheck) => Promise<void>) {
  const lines: [boolean, string][] = [];
  await run({ manifest: loadManifest(lab), tests: some, say: (ok, text) => void lines.push([ok, text]) } as LabCheck);
  return lines;
}

test('a variant must not depend on the seeds of its storm', async () => {
  const problemsIn = (...some: Test[]) => linesOf(some, (check) => checkLuck(variant, check, load));
  expect(await problemsIn(itsStorm)).toEqual([]);
  expect(await problemsIn(oneRun)).toEqual([[false, expect.stringContaining('miss that it violates every-question')]]);
  expect(await problemsIn(oneRun, outages)).toEqual([]);
});

test('a scenario makes a catch certain, but only of the rule that it violates', async () => {
  const scenarios = tests.filter(({ kind }) => kind === 'scenario');
  const problemsOf = (id: string, breaks: string) => {
    const named = { ...loadVariants(lab).variants.find((it) => it.id === id)!, caughtBy: oneRun.id, breaks };
    return linesOf([oneRun, ...scenarios], (check) => checkLuck(named, check, load));
  };
  expect(await problemsOf(variant.id, variant.breaks)).toEqual([]);
  expect(await problemsOf(variant.id, 'answered-once')).toHaveLength(1);
});

test('a later part does not count, because a course need not assign it', async () => {
  const later = { ...outages, part: 'C' };
  expect(await linesOf([oneRun, later], (check) => checkLuck(variant, check, load))).toHaveLength(1);
});

test('with --full, a statistical test must catch its variant with other course keys too', async () => {
  const named = { id: variant.caughtBy, kind: 'statistical-test' } as Test;
  const reportOf = (verdict: string) =>
    ({ parts: [{ properties: [{ id: variant.breaks, verdict }], charges: [] }], tests: [] }) as unknown as GradeReport;
  const problemsIfMissedBy = (ending: string) => {
    const grade: LabCheck['grade'] = async (_, { official }) =>
      reportOf(official?.key.endsWith(ending) ? 'passed' : 'violated');
    return linesOf([named], (check) => checkLuck(variant, { ...check, isFull: true, grade }, load));
  };
  expect(await problemsIfMissedBy('no key')).toEqual([]);
  expect(await problemsIfMissedBy('7')).toEqual([[false, expect.stringContaining('with 1 of 10 other course keys')]]);
});

test('a failure of another rule does not count', async () => {
  const other = { ...variant, breaks: 'answered-once' };
  expect(await linesOf([itsStorm, outages], (check) => checkLuck(other, check, load))).toHaveLength(1);
});

test('a remark need not be certain', async () => {
  const manifest = { parts: [{ points: { [variant.breaks]: 0 } }] } as LabCheck['manifest'];
  expect(await linesOf([oneRun], (check) => checkLuck(variant, { ...check, manifest }, load))).toEqual([]);
});

test('neither a scenario nor a lucky run counts as catching a variant that has escaped', async () => {
  const scenarios = tests.filter(({ kind }) => kind === 'scenario');
  const escapesIn = (...some: Test[]) =>
    linesOf([...scenarios, ...some], (check) => checkEscapes([{ ...variant, hasEscaped: true }], check, load));
  expect(await escapesIn(oneRun)).toEqual([[false, expect.stringMatching(/not certain: gives-up-after-five$/)]]);
  expect(await escapesIn(outages)).toEqual([[true, expect.stringContaining('catch 1 of the 1 variants')]]);
});
