/**
 * Checks a lab: the skeleton fails as it should, the solution passes, each variant is caught by the test it names, and
 * its score reflects how serious its mistake is.
 */

import { decodeTranscript, fromBase64 } from '#engine';
import type { Asked, GradeReport, Judge, Limits, TestResult, Variant } from '#grading';
import {
  accused,
  affectedParts,
  allTests,
  type CorrectPrograms,
  correctPrograms,
  loadManifest,
  loadSuite,
  loadVariants,
  type ProgramSource,
  type Run,
  readProgram,
  type Suite,
  type Test,
  type WorldTest,
} from '#grading';
import { checkPoints } from './check-points.ts';
import { blames, quickProblems } from './check-quick.ts';
import { checkEscapes, checkWorlds } from './check-reach.ts';
import { lintLab } from './lint-lab.ts';

export interface CheckLine {
  readonly ok: boolean;
  /** "variant a12-majority: caught by mutex-storm (gc1-one-holder)" */
  readonly text: string;
}

export interface CheckOptions {
  /** Seeds per storm for the solution and the alternatives; variants and skeleton take at most 100. */
  readonly seeds?: number;
  /** For the alternatives: they must violate no rule within these limits. Default: no limits, and full points. */
  readonly limits?: Limits;
  /** Only quick runs: of the skeleton, the solution, the alternatives and the variants. */
  readonly quickOnly?: boolean;
  /** The alternatives that get a quick run. Default: all. */
  readonly sample?: <T>(all: readonly T[]) => readonly T[];
  /** The safe and live variants that get a quick run of all tests. Default: all. */
  readonly sampleSafe?: <T>(all: readonly T[]) => readonly T[];
  /** Whether to shrink the runs of the variants that this test should catch. Default: all. */
  readonly tries?: (test: Test) => boolean;
  readonly onLine: (line: CheckLine) => void;
  readonly signal?: AbortSignal;
}

/** The minimum deliveries and faults that make a storm a meaningful test, as medians over its runs. */
const intensityMin = { deliveries: 200, faults: 2 } as const;

/** Whether the report blames the program for this rule, in this test. */
export const catches = (report: GradeReport, test: string, breaks: string): boolean =>
  report.tests.some((it) => it.id === test) && blames(report, breaks);

/**
 * How many states of a variant to explore first. Most variants violate their rule within these, which saves exploring
 * the rest.
 */
const FIRST_STATES = 30_000;

export async function checkLab(judge: Pick<Judge, 'grade'>, lab: string, options: CheckOptions): Promise<boolean> {
  let good = true;
  const say = (ok: boolean, text: string) => {
    good &&= ok;
    options.onLine({ ok, text });
  };
  for (const problem of await lintLab(lab)) say(false, problem);
  if (!good) return false; // an incomplete lab cannot be graded
  const few = Math.min(options.seeds ?? 100, 100);
  const grade = async (
    source: ProgramSource,
    seeds: number | undefined,
    more: Asked = {},
  ): Promise<GradeReport | string> => {
    const outcome = await judge.grade({
      lab,
      show: 'none',
      program: readProgram(lab, source),
      ...(seeds === undefined ? {} : { seeds }),
      ...more,
      ...(options.signal === undefined ? {} : { signal: options.signal }),
    });
    switch (outcome.kind) {
      case 'graded':
        if (outcome.report.problems.length === 0) return outcome.report;
        return outcome.report.problems.map((it) => `${it.file}:${it.line} ${it.text}`).join('; ');
      case 'course-bug':
        return outcome.text;
      case 'interrupted':
        return 'interrupted';
      default:
        return outcome satisfies never;
    }
  };

  const suite = await loadSuite(lab);
  const tests = allTests(suite);
  await checkWorlds(lab, tests, say);

  const skeleton = await grade({ kind: 'handed-in' }, options.quickOnly ? undefined : few, {
    quick: options.quickOnly,
  });
  if (typeof skeleton === 'string') say(false, `skeleton: ${skeleton}`);
  else if (!failsGracefully(skeleton)) say(false, `skeleton: ${pointsOf(skeleton)}`);
  else {
    const todos = skeleton.tests.filter(({ verdict }) => verdict === 'todo').length;
    say(true, `skeleton: no points, ${todos} of ${skeleton.tests.length} tests name the next step`);
  }
  const quick = await quickProblems(judge, lab, options);
  for (const problem of quick.problems) say(false, problem);
  if (quick.problems.length === 0) say(true, quick.summary);
  const gradeVariant = ({ id }: Variant, asked: Asked) => grade({ kind: 'variant', id }, undefined, asked);
  const { sampleSafe: sample = (all) => all, quickOnly: isQuick = false } = options;
  const manifest = loadManifest(lab);
  await checkPoints({ manifest, tests, caught: quick.caught, grade: gradeVariant, sample, isQuick, say });
  if (isQuick) return good;

  const solution = await grade({ kind: 'solution' }, options.seeds);
  if (typeof solution === 'string') say(false, `solution: ${solution}`);
  else {
    say(fullPoints(solution), `solution: ${pointsOf(solution)}`);
    for (const test of solution.tests) {
      if (test.kind === 'storm') {
        // The median of a storm's few runs would say more about its seeds than about the worlds that it draws.
        const more = test.runs.tried < few ? await grade({ kind: 'solution' }, few, { test: test.id }) : solution;
        if (typeof more === 'string') say(false, `storm ${test.id}: ${more}`);
        else for (const it of more.tests) if (it.id === test.id) say(isIntense(it), intensityText(it));
      }
      if (test.explored !== null) say(test.explored.exhausted, exploredText(test.id, test.explored));
    }
  }
  const { variants, alternatives } = loadVariants(lab);
  if (options.seeds === undefined) await checkEscapes(variants, { tests, grade: gradeVariant, say });
  const triedBy = new Set(tests.flatMap((test) => (options.tries?.(test) === false ? [] : [test.id])));
  for (const alternative of alternatives) {
    const { limits } = options;
    const source = { kind: 'alternative', id: alternative.id } as const;
    const { files } = readProgram(lab, source);
    // Its other parts are the solution's, which has been graded.
    for (const part of affectedParts(suite, files, alternative.files)) {
      const report = await grade(source, options.seeds, { ...limits, part });
      const what = `alternative ${alternative.id}, part ${part}`;
      if (typeof report === 'string') say(false, `${what}: ${report}`);
      else if (limits !== undefined && violatesNothing(report)) say(true, `${what}: no violation within the limits`);
      else say(fullPoints(report), `${what}: ${pointsOf(report)}`);
    }
  }
  let correct: CorrectPrograms | undefined;
  for (const variant of variants.filter(({ caughtBy }) => triedBy.has(caughtBy))) {
    const { id, caughtBy: test, breaks } = variant;
    const isCaught = (it: GradeReport | string) => typeof it !== 'string' && catches(it, test, breaks);
    const hasStatesLeft = (it: GradeReport | string) =>
      typeof it !== 'string' && it.tests.some(({ explored }) => explored?.exhausted === false);
    let report = await grade({ kind: 'variant', id }, few, { test, show: { id: breaks }, states: FIRST_STATES });
    if (!isCaught(report) && hasStatesLeft(report))
      report = await grade({ kind: 'variant', id }, few, { test, show: { id: breaks } });
    const caught = isCaught(report);
    say(
      caught,
      `variant ${variant.id}: ` +
        `${caught ? `caught by ${variant.caughtBy} (${variant.breaks})` : `NOT caught by ${variant.caughtBy} (${variant.breaks})${typeof report === 'string' ? `: ${report}` : verdictsOf(report)}`}`,
    );
    const shrunk = typeof report === 'string' ? undefined : shrunkRunOf(report, suite);
    if (shrunk === undefined) continue;
    correct ??= await correctPrograms(lab);
    for (const accusation of accused(correct, shrunk.test, shrunk.run))
      say(false, `variant ${id}: its shrunk counterexample from ${test} also accuses the correct ${accusation}`);
  }
  return good;
}

/** The counterexample in a single-test report, if shrinking changed it. */
function shrunkRunOf(
  { tests: [result], failures }: GradeReport,
  suite: Suite,
): { test: WorldTest; run: Run } | undefined {
  const test = allTests(suite).find(({ id }) => id === result?.id);
  const shown = failures.find(({ counterexample }) => counterexample?.shrunk)?.counterexample;
  const bytes = shown && fromBase64(shown.transcript?.base64 ?? '');
  if (!bytes || test === undefined || test.kind === 'property-test') return undefined;
  const decoded = decodeTranscript(bytes);
  return decoded.kind === 'transcript' ? { test, run: decoded.transcript } : undefined;
}

const pointsOf = (report: GradeReport) =>
  `${report.points} of ${report.of} ` +
  `points${report.bonusOf > 0 ? `, ${report.bonus} of ${report.bonusOf} bonus` : ''}` +
  `${fullPoints(report) ? '' : verdictsOf(report)}`;

const fullPoints = (report: GradeReport): boolean => report.points === report.of && report.bonus === report.bonusOf;

const violatesNothing = (report: GradeReport): boolean =>
  report.tests.every(({ verdict, why }) => verdict === 'passed' || why === 'cut-short');

/** A skeleton scores no points, and fails with a Todo or because of one, never with an exception. */
const failsGracefully = (report: GradeReport): boolean =>
  report.points === 0 &&
  report.bonus === 0 &&
  report.tests.every(
    (test) => test.verdict === 'todo' || test.verdict === 'violated' || test.verdict === 'not-established',
  );

/** A test without messages is measured by its events. */
const workOf = ({ deliveries, events }: TestResult['intensity']): number => (deliveries === 0 ? events : deliveries);

const isIntense = ({ intensity }: TestResult): boolean =>
  workOf(intensity) >= intensityMin.deliveries && intensity.faults >= intensityMin.faults;

const exploredText = (id: string, { states, transitions, depth }: NonNullable<TestResult['explored']>): string =>
  `model check ${id}: ${states} states, ${transitions} steps, depth ${depth}`;

const intensityText = ({ id, intensity, runs }: TestResult): string =>
  `storm ${id}: median over ${runs.tried} runs: ` +
  `${workOf(intensity)} ${intensity.deliveries === 0 ? 'events' : 'deliveries'} (needs ` +
  `${intensityMin.deliveries}), ${intensity.faults} disruptive faults (needs ${intensityMin.faults})`;

const verdictsOf = (report: GradeReport): string => {
  const missed = report.parts
    .flatMap((part) => [...part.properties, ...part.charges])
    .filter((it) => it.points < it.of);
  return missed
    .map(
      (property) => `; ${property.id} ${property.verdict}${property.because === null ? '' : ` (${property.because})`}`,
    )
    .join('');
};
