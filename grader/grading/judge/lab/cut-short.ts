/** A request may allow fewer runs than a statistical test needs. The test's rules are then not established. */
import type { TestJob } from '../kinds/judge-test.ts';
import { tooFewRuns } from '../verdict.ts';
import type { JudgedTest } from './score.ts';

/** The tolerance applies to the mean of all runs, so the mean of a few selected runs proves nothing either way. */
export function onAllRuns({ test, seeds }: TestJob, judged: JudgedTest): JudgedTest {
  const { ruleVerdicts, result } = judged;
  const { tried, failed } = result.runs;
  const isJudged = result.verdict === 'passed' || result.verdict === 'violated';
  if (test.kind !== 'statistical-test' || seeds.length >= test.runs || failed > 0 || !isJudged) return judged;
  const ruleVerdict = tooFewRuns(tried, test.runs);
  const all = new Map([...ruleVerdicts.keys()].map((id) => [id, ruleVerdict]));
  return { ruleVerdicts: all, result: { ...result, ...ruleVerdict, measured: null }, failures: [] };
}
