/** Points that `check` must refuse, planted in made-up labs and reports. */
import { describe, expect, test } from 'vitest';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { Rule, Test } from '../../grading/course/suite.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { checkPoints, weightProblems } from './check-points.ts';

const rules = [
  { id: 'agreement', class: 'safety', isGuarantee: true },
  { id: 'vote', class: 'safety' },
  { id: 'progress', class: 'liveness' },
  { id: 'messages', class: 'cost' },
  { id: 'status', class: 'convention' },
] as Rule[];
const tests = [
  { id: 'storm', kind: 'storm', part: 'A', protocol: {}, properties: rules },
  { id: 'scenario', kind: 'scenario', part: 'A', protocol: {}, ownRule: rules[0], properties: [] },
] as unknown as Test[];
const manifestOf = (...parts: object[]) => ({ parts: parts.map((points) => ({ points })) }) as Manifest;
const variant = (breaks: string, more: Partial<Variant> = {}) => ({ id: 'v', breaks, ...more }) as Variant;
const idOf = (source: ProgramSource) => ('id' in source ? source.id : source.kind);
const leadsTo = (rule: string) => ({ leadsTo: { rule, test: 'storm', seed: 1 } });

describe('the weights', () => {
  test('costs and conventions are worth at most 10 points, each in one part', () => {
    expect(weightProblems(manifestOf({ messages: 6, status: 4 }, { status: 0 }), tests, [])).toEqual([]);
    expect(weightProblems(manifestOf({ messages: 6, status: 4 }, { status: 1 }), tests, [])).toEqual([
      'Costs and conventions are worth 11 points, but the limit is 10.',
      '"status" is a cost or convention, so only one part may have points for it.',
    ]);
  });

  test('a safety rule is a guarantee, or a variant shows that it protects one', () => {
    const problemsWith = (...variants: Variant[]) =>
      weightProblems(manifestOf({ agreement: 5, vote: 5 }), tests, variants);
    expect(problemsWith(variant('vote', leadsTo('agreement')))).toEqual([]);
    expect(problemsWith(variant('vote'))).toEqual([expect.stringContaining('"vote" is a safety rule, but no variant')]);
    expect(problemsWith(variant('vote', leadsTo('progress')))).toEqual([expect.stringContaining('not a guarantee')]);
  });
});

/** A lab of one part, in which these rules are violated, each for 1 point, and which is capped at `points`. */
function reportOf(points: number, ...violated: string[]): GradeReport {
  const lost = rules.filter(({ id }) => violated.includes(id));
  const properties = [...lost.map((it) => ({ ...it, verdict: 'violated', points: 0, of: 1 })), { points: 99, of: 99 }];
  const cap = { points, cause: lost.some((it) => it.class === 'safety') ? 'safety' : 'exception' };
  return { parts: [{ properties, charges: [], cap }] } as unknown as GradeReport;
}

async function problemsOf(...caught: (readonly [Variant, GradeReport])[]): Promise<string[]> {
  const problems: string[] = [];
  await checkPoints({
    manifest: manifestOf({ vote: 1, messages: 1, status: 1 }),
    tests,
    caught: caught.map(([it, report]) => ({ variant: it, report })),
    grade: async (source) => caught.find(([{ id }]) => id === idOf(source))?.[1] ?? 'unknown',
    isFull: false,
    unchecked: [],
    say: (ok, text) => void (ok || problems.push(text)),
  });
  return problems;
}

describe('the scores', () => {
  const unsafe = (...scores: number[]) =>
    problemsOf(...scores.map((it) => [variant('vote', { id: `v${it}` }), reportOf(it, 'vote')] as const));

  test('unsafe variants score at most 85', async () => {
    expect(await unsafe(50, 85)).toEqual([]);
    expect(await unsafe(50, 65, 86)).toEqual(['variant v86: it is unsafe, but scores 86 (the limit is 85)']);
  });

  test('every duty has a variant that gives up, and that ranks below a rare safety bug', async () => {
    const duties = [{ does: 'recovers', rule: 'progress', scenarios: ['scenario'] }];
    const problemsWith = async (cap: object | null, givesUp = true, unchecked: Variant[] = []) => {
      const report = { parts: [{ ...reportOf(0, 'progress').parts[0], id: 'A', cap }] } as GradeReport;
      const problems: string[] = [];
      await checkPoints({
        manifest: { parts: [{ id: 'A', points: { vote: 60, progress: 40 }, duties }] } as unknown as Manifest,
        tests,
        isFull: false,
        caught: [{ variant: variant('progress', { caughtBy: 'scenario', givesUp }), report }],
        unchecked,
        grade: async () => report,
        say: (ok, text) => void (ok || problems.push(text)),
      });
      return problems;
    };
    const unshown = expect.stringContaining('the duty "recovers" needs a variant');
    expect(await problemsWith({ cause: 'gives-up', points: 39 })).toEqual([]);
    expect(await problemsWith({ cause: 'gives-up', points: 40 })).toEqual([
      expect.stringContaining('earns 40 or more'),
    ]);
    expect(await problemsWith(null)).toEqual([expect.stringContaining('it should give up'), unshown]);
    expect(await problemsWith(null, false)).toEqual([unshown]);
    // A sample may leave out the variant that the duty needs, but it still notices if there is none.
    const leftOut = (breaks: string, givesUp: boolean) => [variant(breaks, { caughtBy: 'scenario', givesUp })];
    expect(await problemsWith(null, false, leftOut('progress', true))).toEqual([]);
    expect(await problemsWith(null, false, leftOut('progress', false))).toEqual([unshown]);
    expect(await problemsWith(null, false, leftOut('vote', true))).toEqual([unshown]);
  });

  test('a variant that violates only a convention scores at least 90, and pays once', async () => {
    const safe = (points: number, ...violated: string[]) =>
      problemsOf([variant('status'), reportOf(points, ...violated)]);
    expect(await safe(90, 'status')).toEqual([]);
    expect(await safe(89, 'status')).toEqual(['variant v: it is safe and live, but scores 89 (it needs 90)']);
    expect(await safe(95, 'status', 'progress')).toEqual([expect.stringContaining('but it violates progress')]);
    expect(await safe(95, 'status', 'messages')).toEqual([expect.stringContaining('charged more than once')]);
  });

  test.each([
    [false, []],
    [true, [expect.stringContaining('but it violates progress')]],
  ])('only a full check (%s) gives such a variant the long tests that it does not name', async (isFull, expected) => {
    const problems: string[] = [];
    await checkPoints({
      manifest: manifestOf({ status: 1 }),
      tests,
      isFull,
      caught: [{ variant: variant('status', { caughtBy: 'scenario' }), report: reportOf(95, 'status') }],
      unchecked: [],
      grade: async (_, { longTests = ['storm'] }) =>
        longTests.includes('storm') ? reportOf(95, 'status', 'progress') : reportOf(95, 'status'),
      say: (ok, text) => void (ok || problems.push(text)),
    });
    expect(problems).toEqual(expected);
  });

  test('what a variant claims must be true', async () => {
    const claim = (more: Partial<Variant>, ...violated: string[]) =>
      problemsOf([variant('vote', more), reportOf(50, 'vote', ...violated)]);
    expect(await claim(leadsTo('agreement'), 'agreement')).toEqual([]);
    expect(await claim(leadsTo('agreement'))).toEqual([expect.stringContaining('does NOT break agreement')]);
    expect(await claim({ scores: { bound: 'least', points: 50 } })).toEqual([]);
    expect(await claim({ scores: { bound: 'least', points: 51 } })).toHaveLength(1);
    expect(await claim({ scores: { bound: 'most', points: 49 } })).toHaveLength(1);
  });
});
