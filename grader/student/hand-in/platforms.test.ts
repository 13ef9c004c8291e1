import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import type { PartResult, PropertyResult } from '../../grading/judge/report.ts';
import { gradescopeResults } from './platforms.ts';

test('a refund goes to the rule that it is for, so that the rules add up to the total', () => {
  const report = sampleReport({});
  const part = report.parts[0] as PartResult;
  const held = { ...(part.properties[0] as PropertyResult), points: 5, of: 5 };
  const unreached = { ...held, verdict: 'not-established', points: 0 } as const;
  const stuck = { ...unreached, class: 'liveness', verdict: 'violated', of: 12, isOnlyWithOurPeers: true } as const;
  const parts = [{ ...part, properties: [unreached, stuck, held], points: 7, of: 22, refund: 2 }];
  expect(gradescopeResults({ ...report, parts }).tests.map(({ score }) => score)).toEqual([0, 2, 5]);
});
