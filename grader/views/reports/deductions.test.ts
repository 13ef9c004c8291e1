import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import type { PartResult, PropertyResult } from '../../grading/judge/report.ts';
import { cappedPoints, scoreSentences } from './deductions.ts';
import { plainPage } from './style.ts';
import { renderText } from './text.ts';

test('a part that is stuck only with our peers is said to work, and its lines add up with the refund', () => {
  const report = sampleReport({});
  const [first, ...later] = report.parts as [PartResult, ...PartResult[]];
  const stuck: PropertyResult = {
    ...(first.properties[0] as PropertyResult),
    id: 'answers',
    class: 'liveness',
    verdict: 'violated',
    points: 0,
    of: 12,
    isOnlyWithOurPeers: true,
  };
  const part = { ...first, properties: [stuck], points: 2, of: 12, refund: 2 };
  const wordsOf = (verbose: boolean) =>
    renderText({ ...report, parts: [part, ...later] }, { ...plainPage, verbose }).replace(/\s+/g, ' ');
  expect(wordsOf(false)).toContain('works among its own nodes. It violates answers only with the peers that we play.');
  expect(wordsOf(true)).toMatch(/refund \+2 .* Part A gets 2 points back/);
  expect(cappedPoints(part)).toBe(0);
  const withNothingLeft = scoreSentences({ ...report, parts: [{ ...part, points: 0, charges: [stuck] }] });
  expect(withNothingLeft.join()).not.toContain('back');
});

test('a cap that takes nothing is said to, with the rules that do cost points', () => {
  const report = sampleReport({});
  const first = report.parts[0] as PartResult;
  const rule = first.properties[0] as PropertyResult;
  const lost = [1, 30, 2, 5, 4].map((of): PropertyResult => ({ ...rule, id: `r${of}`, points: 0, of }));
  const cap = { cause: 'safety', part: 'A', rule: 'r30', percent: 50, points: 25 } as const;
  const sentencesWith = (earned: number, points: number) => {
    const properties = [...lost, { ...rule, points: earned, of: earned }];
    return scoreSentences({ ...report, parts: [{ ...first, properties, cap, points }] });
  };
  expect(sentencesWith(8, 8)[1]).toBe(
    'The cap takes nothing from part A, which already lacks 30 points for r30, 5 points for r5, 4 points for r4 and ' +
      '3 points for 2 other rules.',
  );
  expect(sentencesWith(26, 25).join()).not.toContain('takes nothing');
});

test('extra runs that all passed are not taken for a failure', () => {
  const report = sampleReport({});
  const tests = report.tests.slice(0, 1).map((it) => ({ ...it, runs: { ...it.runs, extra: 150 } }));
  expect(scoreSentences({ ...report, tests }).join()).toContain('150 extra runs, and found no failure.');
});
