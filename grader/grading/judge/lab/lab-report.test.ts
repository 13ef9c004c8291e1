/** The reports of real programs for lab 00, with few seeds and without its model checks. */
import fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import type { Program } from '../../compiler/program.ts';
import { allTests, type Test } from '../../course/suite.ts';
import type { Problem } from '../../loader/program.ts';
import { unjudged } from '../kinds/judge-test.ts';
import { notRunAfter, stopped } from '../verdict.ts';
import { prepareLocally } from '../workers/grade-locally.ts';
import { judgeTests, wantedTests } from './judge-tests.ts';
import type { LabJob } from './lab-job.ts';
import { reportOf } from './lab-report.ts';
import type { JudgedTest } from './score.ts';
import { STOPS_MAX } from './test-queue.ts';

const lab = '00-warm-up';
const { programOf } = gradingOf(lab);
const official = { key: 'a key', student: 'a student' };

const shortened = (tests: readonly Test[]): Test[] =>
  tests
    .filter(({ kind, id }) => kind !== 'model-check' && !/burst|long|never-quiet|partition/.test(id))
    .map((it) => (it.kind === 'storm' ? { ...it, seeds: 6 } : it));

async function load(program: Program) {
  const { job, suite: whole, session } = await prepareLocally({ lab, program });
  const suite = { ...whole, public: shortened(whole.public), hidden: shortened(whole.hidden) };
  const judge = (asked: Partial<LabJob> = {}) => judgeTests({ ...job, ...asked }, suite, session);
  const reported = (asked: Partial<LabJob> = {}, judged = judge(asked)) =>
    reportOf({ ...job, ...asked }, suite, judged, session);
  const report = (asked?: Partial<LabJob>, judged?: JudgedTest[]) => reported(asked, judged).report;
  return { job, suite, judge, reported, report };
}

const idsOf = (items: readonly { readonly id: string }[]) => items.map(({ id }) => id);

describe('for the solution', () => {
  let solution: Awaited<ReturnType<typeof load>>;
  let judged: JudgedTest[];
  beforeAll(async () => {
    solution = await load(programOf({ kind: 'solution' }));
    judged = solution.judge();
  });

  test('the report names the program, and lists the tests in the order of the suite however they arrive', () => {
    const { job, suite, report } = solution;
    const { program, sourceHash, suiteHash } = job;
    const whole = report({}, judged);
    expect(whole).toMatchObject({ lab: { id: lab }, program, sourceHash, suiteHash, failures: [], unstarted: [] });
    expect([idsOf(whole.parts), idsOf(whole.tests)]).toEqual([[...'ABCD'], idsOf(allTests(suite))]);
    expect(report({}, judged.toReversed())).toEqual(whole);
  });

  test('it says which runs were asked for', () => {
    const seedsOf = (asked: Partial<LabJob>) => solution.report({ test: 'hello', ...asked }).seeds;
    const none = { only: null, perStorm: null, perModelCheck: null, perStatisticalTest: null };
    expect(seedsOf({})).toEqual({ kind: 'local', ...none });
    expect(seedsOf({ quick: true }).kind).toBe('quick');
    expect(seedsOf({ quick: true, official }).kind).toBe('official');
    const limited = { kind: 'local', only: 1, perStorm: 2, perModelCheck: 3, perStatisticalTest: 4 };
    expect(seedsOf({ seed: 1, seeds: 2, states: 3, runs: 4 })).toEqual(limited);
  });

  test('only the parts that were asked for count, and of a named test only the points that depend on it', () => {
    const { report } = solution;
    expect(report({ part: 'C' })).toMatchObject({ asked: { part: 'C', test: null }, points: 30, parts: [{ id: 'C' }] });
    expect(idsOf(report({ parts: ['A', 'C'] }).parts)).toEqual(['A', 'C']);
    const id = judged.find(({ ruleVerdicts }) => ruleVerdicts.has('histories-1'))?.result.id;
    expect(report({ test: id })).toMatchObject({ asked: { part: null, test: id }, points: 9, of: 9 });
  });

  test("a step's check earns nothing", () => {
    const { id, part } = solution.suite.stepChecks![0]!;
    expect(solution.report({ test: id })).toMatchObject({
      tests: [{ id, verdict: 'passed' }],
      parts: [{ id: part, points: 0, of: 0 }],
    });
  });

  test('no result counts after too many stops, whether or not another worker has found one', () => {
    const wanted = wantedTests(solution.job, solution.suite);
    const property = fc.property(fc.subarray([...wanted], { minLength: STOPS_MAX }), (stalling) => {
      const all = wanted.map((it, place) =>
        stalling.includes(it) ? unjudged({ test: it, visibility: 'public' }, stopped('stalled')) : judged[place]!,
      );
      const count = wanted.indexOf(stalling[STOPS_MAX - 1]!) + 1;
      const report = solution.report({}, all);
      expect(idsOf(report.tests.filter(({ why }) => why === 'not-run'))).toEqual(idsOf(wanted.slice(count)));
      expect(solution.report({}, all.slice(0, count))).toEqual(report);
    });
    fc.assert(property, { numRuns: 10 });
  });

  test('a test that was stopped at a flood is run again, and only that result counts', () => {
    const storm = judged.find(({ result }) => result.kind === 'storm')!;
    const test = allTests(solution.suite).find(({ id }) => id === storm.result.id)!;
    const cutShort = unjudged({ test, visibility: storm.result.visibility }, notRunAfter(1));
    const flooded = { ...cutShort, result: { ...cutShort.result, isFlooded: true } };
    const withFlood = judged.map((it) => (it === storm ? flooded : it));
    const { report, added } = solution.reported({}, withFlood);
    expect(added.map(({ result }) => result.id)).toEqual([test.id]);
    expect(report).toEqual(solution.report({}, judged));
  });

  test('a problem is left out only if its file matters to unassigned parts alone', () => {
    const problems = ['server.ts', 'histories.ts', 'own.ts'].map((file) => ({ file }) as Problem);
    const filesWith = (asked: Partial<LabJob>) =>
      solution.report({ problems, ...asked }, judged).problems.map(({ file }) => file);
    expect(filesWith({})).toEqual(['server.ts', 'histories.ts', 'own.ts']);
    expect(filesWith({ parts: ['C'] })).toEqual(['histories.ts', 'own.ts']);
    // As if histories.ts imported server.ts.
    const unusable = new Map([['histories.ts', problems[0]!]]);
    expect(filesWith({ parts: ['C'], unusable })).toContain('server.ts');
  });

  test('it mentions stand-ins only if a wanted test has one', () => {
    const hasStandIns = (part: string) => solution.report({ part, standIns: ['client.ts'] }, judged).hasStandIns;
    expect([hasStandIns('C'), hasStandIns('D')]).toEqual([undefined, true]);
  });
});

describe('for a client that reports an answer twice', () => {
  let wrong: Awaited<ReturnType<typeof load>>;
  beforeAll(async () => {
    wrong = await load(programOf({ kind: 'variant', id: 'no-duplicate-check' }));
  });

  test('a quick run reports the same whether or not another worker has judged the tests that it skips', () => {
    const asked = { quick: true, failFast: true, show: 'none' } as const;
    const alone = wrong.report(asked);
    const unskipped = wrong.judge({ quick: true });
    expect(alone.tests.map(({ why }) => why)).toContain('skipped');
    expect(wrong.report(asked, unskipped)).toEqual(alone);
    expect(wrong.report({ ...asked, failFast: false }, unskipped).tests.map(({ why }) => why)).not.toContain('skipped');
  });

  test('what it adds to the cache has the extra runs and the counterexample, and gives the same report again', () => {
    // As if the mistake were rare: only one run of one storm shows it.
    const all = wrong.judge();
    const storm = all.find(({ result, failures }) => result.kind === 'storm' && failures.length > 0)!;
    const rare = { ...storm, failures: storm.failures.map((it) => ({ ...it, runs: 1 })) };
    const judged = all.map((it) => (it === storm ? rare : { ...it, failures: [] }));
    const { report, added } = wrong.reported({}, judged);
    const batches = added.filter(({ batch }) => batch !== undefined);
    const shown = added.flatMap(({ failures }) => failures.flatMap((it) => it.shown?.counterexample.because ?? []));
    expect(batches).not.toEqual([]);
    expect(idsOf(report.tests.filter(({ runs }) => runs.extra))).toContain(batches[0]?.result.id);
    expect(shown).toContain(report.failures[0]?.counterexample?.because);
    const again = wrong.reported({}, [...judged, ...added]);
    expect(again.report).toEqual(report);
    expect(again.added.filter(({ batch }) => batch !== undefined)).toEqual([]);
  });
});

test('in an official report to be read later, every failure has a run, and otherwise only the first', async () => {
  const edits: [string, string][] = [
    ['if (!this.waiting.delete(id)) return;', ''],
    ['this.cancelTimer(id);', ''],
    ["'answered', id, ticket", "'answered', id, ticket: 0"],
    ['waiting: this.waiting.size', 'waiting: 99'],
    ['this.options.resendMs', '1e9'],
  ];
  const { judge, report } = await load(programOf({ kind: 'solution' }, { 'client.ts': edits }));
  const asked = { official, seeds: 2 };
  const judged = judge(asked);
  const hasRun = (showsMore: boolean) =>
    report({ ...asked, showsMore }, judged).failures.map(({ counterexample }) => counterexample !== null);
  const [first, ...others] = hasRun(false);
  expect([first, others.includes(true), others.length >= 3]).toEqual([true, false, true]);
  expect(hasRun(true)).not.toContain(false);
  const unofficial = report({ seeds: 2, showsMore: true }).failures;
  expect(unofficial.map(({ counterexample }) => counterexample)).toContain(null);
});

test("Node's message for an exception is handed over beside the report, and is not in it", async () => {
  const edit: [string, string] = ['this.cancelTimer(id);', '(undefined as any).length;'];
  const { reported } = await load(programOf({ kind: 'solution' }, { 'client.ts': [edit] }));
  const { report, engineNotes } = reported({ part: 'A', quick: true });
  const failures = [report.failures[0]?.id, report.nextSteps?.[0]?.check.id];
  expect(engineNotes.map(({ failure }) => failure)).toEqual(failures);
  expect(JSON.stringify(report)).not.toContain(engineNotes[0]?.text);
});

test('the skeleton has started no part, and its next step is the first one', async () => {
  const report = (await load(programOf({ kind: 'skeleton' }))).report({ quick: true });
  expect(report).toMatchObject({ points: 0, unstarted: [...'ABCD'] });
  expect(report.nextSteps?.[0]).toMatchObject({ id: 'A1', isNext: true });
  expect(report.lesson?.steps.filter(({ isDone }) => isDone)).toEqual([]);
});

test('a bonus part that earns nothing counts as started only if a file of its own has been edited', async () => {
  const edit: [string, string] = ["message.type !== 'ask'", "message.type !== 'answer'"];
  const { judge, report } = await load(programOf({ kind: 'solution' }, { 'server.ts': [edit] }));
  const asked = { parts: ['D'], seeds: 1, show: 'none' } as const;
  const judged = judge(asked);
  expect(report({ ...asked, edited: ['client.ts'] }, judged).unstarted).toEqual(['D']);
  expect(report({ ...asked, edited: ['server.ts'] }, judged).unstarted).toEqual([]);
});
