import { expect, onTestFinished, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { scaledToMachine } from '#dev/machine-speed';
import { scoreSentences } from '../../../views/reports/deductions.ts';
import type { Asked, CachedResults } from '../api.ts';
import { openJudge } from '../workers/open-judge.ts';

test('a real program with rare bugs gets the same points under any key, with or without the cache', async () => {
  const lab = '00-warm-up';
  const { programOf, reportOf } = gradingOf(lab);
  const bugs = `
    if (this.random() < 1 / 1000) this.waiting.add('ghost');
    this.output({ type: 'answered', id, ticket: this.random() < 1 / 5000 ? ticket + 1 : ticket });`;
  const program = programOf(
    { kind: 'solution' },
    { 'client.ts': [["this.output({ type: 'answered', id, ticket });", bugs]] },
  );
  const judge = openJudge({ warm: true, silentSecondsMax: scaledToMachine(20) });
  onTestFinished(() => judge.close());
  const cached: CachedResults = new Map();
  const grade = async (asked: Asked) => {
    const outcome = await judge.grade({ lab, program, cached, part: 'A', ...asked });
    if (outcome.kind !== 'graded') throw new Error(outcome.kind);
    return outcome.report;
  };

  const points = { withExtraRuns: new Set<number>(), without: new Set<number>() };
  for (const key of ['one', 'two', 'three', 'four', 'five']) {
    const official = { key, student: 'ada' };
    const report = await grade({ official });
    points.withExtraRuns.add(report.points);
    points.without.add((await grade({ official, tests: report.tests.map(({ id }) => id) })).points);
  }
  expect(points.without.size).toBeGreaterThan(1);
  expect([...points.withExtraRuns]).toEqual([10]);

  const local = await grade({});
  expect(local).toEqual(await reportOf({ program, part: 'A' }));
  expect(await grade({})).toEqual(local);
  expect(scoreSentences(local).at(-1)).toMatch(/the storms of part A did \d+ extra runs/);
  for (const { id, test, seed } of local.failures)
    expect((await grade({ test, seed, show: 'none' })).failures.map((it) => it.id)).toContain(id);
});
