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
