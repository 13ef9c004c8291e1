import { expect, test, vi } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { prepareDebugRun } from '../../grading/judge/runs/debug-run.ts';
import { fakeContext, fakeJudge, graded } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../grading/judge/runs/debug-run.ts'), () => ({ prepareDebugRun: vi.fn() }));

const report = sampleReport(halfWay);
const parts = report.parts.map(({ id }) => id);

test.each([
  ['is finished', report],
  ['has steps left', { ...report, lesson: { steps: [], waiting: parts } }],
])('--show debugs the failure that it names if its part %s', async (_, given) => {
  const prepare = vi.mocked(prepareDebugRun).mockReset().mockResolvedValue([]);
  await main(['debug', '01', '--show', 'one-holder'], fakeContext({ judge: fakeJudge(() => graded(given)) }));
  expect(prepare.mock.lastCall?.[0]).toMatchObject({ property: 'one-holder' });
});
