/** A grading may ask for fewer runs than a measure needs. The measure then has no verdict. */
import type { TestJob } from '../tests/judge-test.ts';
import { tooFewRuns } from '../verdict.ts';
import type { JudgedTest } from './score.ts';

/** A measure's tolerance applies to the mean of all its runs: the mean of a chosen few shows neither right nor wrong. */
export function onAllRuns({ test, seeds }: TestJob, judged: JudgedTest): JudgedTest {
  const { ruleVerdicts, result } = judged;
  const { tried, failed } = result.runs;
  const isJudged = result.verdict === 'passed' || result.verdict === 'violated';
  if (test.kind !== 'measure' || seeds.length >= test.runs || failed > 0 || !isJudged) return judged;
  const ruleVerdict = tooFewRuns(tried, test.runs);
  const all = new Map([...ruleVerdicts.keys()].map((id) => [id, ruleVerdict]));
  return { ruleVerdicts: all, result: { ...result, ...ruleVerdict, measured: null, failure: null } };
}
