/** When a test ends early. `lockstep check` shows that a quick run is enough for all programs of the course. */
import { afterAll, expect, test } from 'vitest';
import { renderText } from '../../../views/reports/text.ts';
import { type ProgramSource, readProgram } from '../../loader/read-program.ts';
import type { Asked } from '../api.ts';
import { openJudge } from '../workers/open-judge.ts';

const judge = openJudge({ warm: true });
afterAll(() => judge.close());

async function grade(source: ProgramSource, asked: Asked, lab = '01-lamport-clock') {
  const outcome = await judge.grade({ lab, program: readProgram(lab, source), quick: true, ...asked });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const { report } = outcome;
  return { report, of: (id: string) => report.tests.find((it) => it.id === id) };
}
const solution = { kind: 'solution' } as const;
const wrong = { kind: 'variant', id: 'majority-is-enough' } as const;

test('a correct program earns every point from a few seeds, with one large world skipped and another only started', async () => {
  const { report, of } = await grade(solution, { part: 'B' });
  expect(report).toMatchObject({ points: 40, seeds: { kind: 'quick' } });
  expect(of('mutex-storm')?.runs.tried).toBe(20);
  expect(of('two-of-three')).toMatchObject({ verdict: 'passed', explored: { exhausted: true } });
  expect(of('three-ask-once')).toMatchObject({ verdict: 'not-established', why: 'quick', explored: null });
  expect(of('two-ask-thrice')).toMatchObject({
    verdict: 'not-established',
    why: 'quick',
    explored: { exhausted: false },
  });
  expect(renderText(report, { width: 80, color: false, unicode: true })).toContain('--solution --part B --full');
});

test('a test that is requested by name runs to completion', async () => {
  expect((await grade(solution, { test: 'clock-storm' })).of('clock-storm')?.runs.tried).toBe(300);
  expect((await grade(solution, { test: 'two-ask-thrice' })).of('two-ask-thrice')?.verdict).toBe('passed');
});

test('a model check stops soon after a violation, and none of its other rules has passed', async () => {
  const { report, of } = await grade(wrong, { test: 'three-ask-once' });
  expect(of('three-ask-once')?.explored?.states).toBeLessThan(16_000);
  const verdicts = report.parts.flatMap(({ properties }) => properties).map(({ verdict, why }) => why ?? verdict);
  expect(new Set(verdicts)).toEqual(new Set(['violated', 'cut-short']));
  expect(renderText(report, { width: 80, color: false, unicode: true })).toContain('Not judged yet: 10 points.');
});

test('a failure found by a longer run is retried', async () => {
  const failedBefore = [
    { test: 'mutex-storm', seed: 12_345 },
    { test: 'two-ask-thrice', seed: null },
  ];
  const tests = failedBefore.map(({ test }) => test);
  const { of } = await grade(solution, { tests, failedBefore });
  expect([of('mutex-storm')?.runs.tried, of('two-ask-thrice')?.verdict]).toEqual([21, 'passed']);
  // The skeleton fails in its first run.
  const firstSeed = async (asked: Asked) =>
    (await grade({ kind: 'handed-in' }, { tests: ['mutex-storm'], ...asked })).of('mutex-storm')?.failingSeed;
  expect([await firstSeed({ failedBefore }), await firstSeed({ firstSeed: 77 })]).toEqual([12_345, 77]);
});

test('a statistical test of lab 03 stops when its metrics are clear', async () => {
  const { of } = await grade(solution, { tests: ['blind-counter', 'table-1-k3'] }, '03-gossip');
  expect(of('blind-counter')?.verdict).toBe('passed');
  expect(of('blind-counter')?.runs.tried).toBeLessThan(12);
  expect(of('table-1-k3')?.why).toBe('quick');
});

test('in a full run, a statistical test stops early only if a metric is wrong, or if only its means matter', async () => {
  const cost = await grade(solution, { tests: ['cost'], quick: false }, '00-warm-up');
  expect(cost.of('cost')).toMatchObject({ verdict: 'passed', runs: { tried: 100 } });
  const asked = { tests: ['blind-counter'], quick: false, runs: 24 };
  const correct = await grade(solution, asked, '03-gossip');
  expect(correct.of('blind-counter')).toMatchObject({ verdict: 'passed', runs: { tried: 10 } });
  const { of } = await grade({ kind: 'variant', id: 'rumour-passed-on-at-once-figures' }, asked, '03-gossip');
  expect(of('blind-counter')?.verdict).toBe('violated');
  expect(of('blind-counter')?.runs.tried).toBeLessThan(24);
});
