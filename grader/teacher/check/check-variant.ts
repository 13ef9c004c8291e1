/**
 * Checks one known-wrong program: the test that it names catches it, so does a quick run, and its counterexample is fit
 * to be shown.
 */

import { fromBase64 } from '../../engine/base/base64.ts';
import { decodeTranscript } from '../../engine/trace/transcript.ts';
import { isRemark } from '../../grading/course/rules-of.ts';
import { affectedTests } from '../../grading/judge/lab/affected.ts';
import type { Counterexample, GradeReport, TestResult } from '../../grading/judge/report.ts';
import { accused, type CorrectPrograms } from '../../grading/judge/runs/correct-programs.ts';
import { replayTranscript } from '../../grading/judge/runs/replay.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { gradeCommand } from '../../views/reports/commands.ts';
import { countRepeats } from '../../views/reports/layout.ts';
import { plainPage, sanitised } from '../../views/reports/style.ts';
import { renderText } from '../../views/reports/text.ts';
import { causeLines } from './causes.ts';
import { libertyProblem } from './check-liberties.ts';
import { blames, type Caught, type LabCheck, rulesIn, sourceOf } from './lab-check.ts';
import { untruthsIn } from './report-invariants.ts';
import { variantLine } from './verdicts.ts';

/** In lines: the report of one test without its diagrams, and the part of it that must say what went wrong. */
const reportMax = { lines: 80, untilViolation: 15 } as const;

/** A quick run may stop at an earlier violation of another rule, which leaves the variant's own rule not judged yet. */
const isCaughtQuickly = ({ breaks, caughtBy }: Variant, report: GradeReport): boolean =>
  blames(report, breaks) ||
  (rulesIn(report).some(({ id, why }) => id === breaks && why === 'cut-short') &&
    report.tests.some(({ id, verdict }) => id === caughtBy && verdict === 'violated'));

interface CheckedVariant extends Caught {
  /** Its line of verdicts.txt. */
  readonly line: string;
  /** Its lines of causes.txt. */
  readonly causes: readonly string[];
}

/** Returns undefined if the variant escapes. */
export async function checkVariant(
  check: LabCheck,
  variant: Variant,
  correct: CorrectPrograms,
): Promise<CheckedVariant | undefined> {
  const { manifest, tests, grade, say } = check;
  const { id, caughtBy, breaks, edits } = variant;
  const source = sourceOf(variant);
  const fail = (text: string) => void say(false, `variant ${id}: ${text}`);

  const ownTest = { tests: [caughtBy], show: { id: breaks } };
  let quick = await grade(source, { ...ownTest, quick: true });
  if (typeof quick === 'string') return fail(quick);
  const own = blames(quick, breaks) ? quick : await grade(source, ownTest);
  if (typeof own === 'string') return fail(own);
  const [result] = own.tests;
  if (result === undefined || !blames(own, breaks))
    return fail(`NOT caught by ${caughtBy} (${breaks}); see ${gradeCommand(own, `--test ${caughtBy}`)}`);

  if (!isCaughtQuickly(variant, quick)) {
    const changed = edits.map(({ file }) => file);
    const affected = affectedTests(tests, readProgram(manifest.id, source).files, changed);
    quick = await grade(source, { tests: affected.map((test) => test.id), quick: true });
    if (typeof quick === 'string') return fail(quick);
    if (!isCaughtQuickly(variant, quick)) return fail(`NOT caught by a quick run (${breaks}). ${largerShare(result)}`);
  }
  say(true, `variant ${id}: caught by ${caughtBy} (${breaks})`);
  const withoutLiberties = await libertyProblem(check, variant);
  if (withoutLiberties !== undefined) fail(withoutLiberties);

  const failure = own.failures.find(({ counterexample }) => counterexample?.events.length);
  const counterexample = failure?.counterexample ?? undefined;
  const isOfOneRun = !['property-test', 'statistical-test'].includes(result.kind);
  if (counterexample === undefined && isOfOneRun && !isRemark(breaks, manifest))
    return fail(`${caughtBy} shows no counterexample`);
  if (failure !== undefined && counterexample !== undefined) {
    // Render it as `grade --test` does, without marking parts as not started.
    const asNamed = { ...own, asked: { part: null, test: caughtBy }, unstarted: [] };
    const text = renderText(asNamed, { ...plainPage, show: failure.id, showsRun: false });
    for (const problem of [
      ...reportProblems(text, counterexample),
      ...untruthsIn(counterexample),
      ...(await runProblems(counterexample, check, correct)),
    ])
      fail(problem);
  }
  const caught = { variant, report: quick };
  const shown = failure ?? own.failures.find((it) => it.id === breaks) ?? own.failures[0];
  return { ...caught, line: variantLine(caught, result, counterexample), causes: causeLines(own.program, shown) };
}

/** `result`: that of the test which has caught the variant when it ran for longer. */
function largerShare({ id, runs, explored }: TestResult): string {
  const [count, unit] = explored === null ? [runs.tried, 'runs'] : [explored.states, 'states'];
  return `Give ${id} more ${unit} in lab.json. This many are enough: "quick": { "${id}": ${count} }`;
}

function reportProblems(text: string, { because }: Counterexample): string[] {
  const lines = text.trimEnd().split('\n');
  const squeezed = (words: string) => words.replace(/\s/g, '');
  const start = countRepeats(sanitised(because, plainPage.unicode)).slice(0, 60);
  const problems: string[] = [];
  if (lines.length > reportMax.lines)
    problems.push(`its report has ${lines.length} lines without its diagrams (the limit is ${reportMax.lines})`);
  if (!squeezed(lines.slice(0, reportMax.untilViolation).join('')).includes(squeezed(start)))
    problems.push(
      `the first ${reportMax.untilViolation} lines of its report do not say what went wrong. Is the rule too long?`,
    );
  return problems;
}

/** The saved run must replay. If it was shrunk, it must still be a run in which no correct program fails. */
async function runProblems(counterexample: Counterexample, { manifest, tests }: LabCheck, correct: CorrectPrograms) {
  if (counterexample.transcript === null) return []; // an endless run is not saved
  const saved = decodeTranscript(fromBase64(counterexample.transcript.base64) ?? new Uint8Array());
  if (saved.kind !== 'transcript') return ['its saved counterexample cannot be read'];
  const { transcript } = saved;
  const replayed = await replayTranscript(transcript, [manifest.id]);
  const expected = JSON.stringify({ ...counterexample, shrunk: null, transcript: null });
  if (replayed.kind !== 'fails' || JSON.stringify(replayed.counterexample) !== expected)
    return [`its counterexample from ${transcript.test} replays differently. Does that test keep state between runs?`];
  const test = tests.find(({ id }) => id === transcript.test);
  if (counterexample.shrunk === null || test === undefined || test.kind === 'property-test') return [];
  return accused(correct, test, transcript).map(
    (accusation) => `its shrunk counterexample from ${test.id} also accuses the correct ${accusation}`,
  );
}
