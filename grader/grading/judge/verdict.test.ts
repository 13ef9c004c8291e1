import { expect, test } from 'vitest';
import { transcriptOf } from '#dev/transcript';
import type { AnyProperty } from '../../engine/checkers/property.ts';
import type { Problem } from '../loader/program.ts';
import type { TestJob } from './kinds/judge-test.ts';
import { onAllRuns } from './lab/cut-short.ts';
import type { JudgedTest } from './lab/score.ts';
import {
  afterFlood,
  byRule,
  type Evidence,
  floodsAgain,
  isCutOff,
  judgeRule,
  leftOut,
  neverAtRest,
  neverReached,
  noMetric,
  notJudgedYet,
  notRun,
  notRunAfter,
  onlyAsConsequence,
  onlyBegun,
  onOneRule,
  otherRuleViolated,
  passed,
  type RuleVerdict,
  reasons,
  rejected,
  remark,
  skipped,
  stopped,
  tooFewRuns,
  violated,
  waiting,
  withError,
  worstOf,
} from './verdict.ts';

const exception = { kind: 'threw', text: 'Oops.' } as const;
const todo = { kind: 'todo', text: 'Step 1.' } as const;
const problem = { file: 'a.ts', line: 3, text: 'It is wrong' } as Problem;

test('a rule passes only if it was put to the test, and only a Todo hides a violation', () => {
  const verdictOn = (changes: Partial<Evidence>) => {
    const { verdict, why } = judgeRule({
      nodeError: undefined,
      violation: undefined,
      open: undefined,
      tested: true,
      untested: skipped,
      ...changes,
    });
    return why ?? verdict;
  };
  expect(verdictOn({ nodeError: exception })).toBe('passed');
  expect(verdictOn({ nodeError: exception, tested: false })).toBe('threw');
  expect(verdictOn({ nodeError: exception, violation: '' })).toBe('violated');
  expect(verdictOn({ nodeError: todo, violation: '' })).toBe('todo');
  expect(verdictOn({ tested: false })).toBe('skipped');
  expect(verdictOn({ open: leftOut() })).toBe('quick');
});

test('the first of the worst verdicts counts, but on one rule nothing hides a violation', () => {
  const worstFirst = [
    rejected(problem),
    stopped('stalled'),
    withError(exception),
    withError(todo),
    violated(''),
    skipped(),
    remark(''),
  ];
  for (const [place, worst] of worstFirst.entries())
    expect(worstOf([...worstFirst.slice(place).reverse(), { ...worst }, passed])).toBe(worst);
  for (const found of [violated(''), remark('')]) expect(onOneRule([withError(todo), found])).toBe(found);
  const properties = [{ id: 'a' }, { id: 'a' }, { id: 'b' }] as AnyProperty[];
  expect(Object.fromEntries(byRule(properties, (it) => (it === properties[0] ? skipped() : passed)))).toEqual({
    a: skipped(),
    b: passed,
  });
});

test('each explanation has the reason that scoring relies on', async () => {
  const all = [
    rejected(problem),
    rejected({ ...problem, line: 0 }),
    stopped('senseless-answers', 'a detail'),
    stopped('stalled'),
    stopped('out-of-memory'),
    stopped('process-ended'),
    notRun('calm'),
    notRunAfter(2),
    leftOut(),
    skipped(),
    waiting('A', 'a.ts', 'is unfinished'),
    onlyBegun(),
    notJudgedYet(),
    afterFlood(),
    floodsAgain(9),
    tooFewRuns(1, 9),
    tooFewRuns(2, 9),
    neverReached(9, 'a vote'),
    neverAtRest(9),
    otherRuleViolated(),
    onlyAsConsequence(),
    noMetric(2, 9, 'ms'),
  ];
  expect(reasons.filter(isCutOff)).toEqual(['endless', 'flood']);
  await expect(
    transcriptOf(all.map(({ verdict, why, because }) => [`${verdict}: ${why}`, [`${because}`]])),
  ).toMatchFileSnapshot('golden/explanations.txt');
});

test('the mean of too few runs neither earns nor loses a rule', () => {
  const judgedAs = (found: RuleVerdict, failed = 0) =>
    ({
      result: { ...found, runs: { tried: 2, failed }, measured: null },
      ruleVerdicts: new Map([['fast', found]]),
      failures: [],
    }) as unknown as JudgedTest;
  const jobOf = (runs: number, kind = 'statistical-test') =>
    ({ test: { kind, runs }, seeds: [1, 2] }) as unknown as TestJob;
  for (const found of [passed, violated('')])
    expect(onAllRuns(jobOf(3), judgedAs(found))).toEqual(judgedAs(tooFewRuns(2, 3)));
  for (const job of [jobOf(2), jobOf(3, 'storm')]) expect(onAllRuns(job, judgedAs(passed))).toEqual(judgedAs(passed));
  for (const judged of [judgedAs(violated(''), 1), judgedAs(withError(todo))])
    expect(onAllRuns(jobOf(3), judged)).toBe(judged);
});
