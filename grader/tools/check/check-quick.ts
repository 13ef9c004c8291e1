/**
 * Checks that a quick run is as good as a full run for every program in the course: it accepts the correct ones and
 * catches the wrong ones.
 */

import type { Alternative, GradeReport, Judge, Variant } from '#grading';
import {
  affectedTests,
  allTests,
  loadManifest,
  loadSuite,
  loadVariants,
  type ProgramSource,
  readProgram,
} from '#grading';
import { capSentences, gradeCommand } from '#views';

const rulesIn = ({ parts }: GradeReport) => parts.flatMap(({ properties, charges }) => [...properties, ...charges]);

/** Whether the report blames the program for this rule, or for an exception in a test that judges it. */
export const blames = (report: GradeReport, rule: string): boolean =>
  rulesIn(report).some(
    ({ id, verdict, tests }) =>
      id === rule &&
      ((verdict !== 'passed' && verdict !== 'not-established') ||
        report.tests.some((test) => test.verdict === 'threw' && tests.includes(test.id))),
  );

/** A variant, and a report in which it is caught. The report need not cover every test. */
export interface Caught {
  readonly variant: Variant;
  readonly report: GradeReport;
}

/**
 * The variant's test may stop at an earlier violation of another rule, which leaves the variant's own rule not judged
 * yet.
 */
const isCaught = ({ breaks, caughtBy }: Variant, report: GradeReport): boolean =>
  blames(report, breaks) ||
  (rulesIn(report).some(({ id, why }) => id === breaks && why === 'cut-short') &&
    report.tests.some(({ id, verdict }) => id === caughtBy && verdict === 'violated'));

interface QuickOptions {
  readonly signal?: AbortSignal;
  /** The alternatives to grade. Default: all. */
  readonly sample?: (all: readonly Alternative[]) => readonly Alternative[];
}

/** `problems` has a sentence for each problem. `summary` counts what was actually graded. */
export async function quickProblems(
  judge: Pick<Judge, 'grade'>,
  lab: string,
  { signal, sample = (all) => all }: QuickOptions = {},
): Promise<{ readonly problems: readonly string[]; readonly summary: string; readonly caught: readonly Caught[] }> {
  const { variants, alternatives } = loadVariants(lab);
  const all = allTests(await loadSuite(lab));
  const problems: string[] = [];
  const caught: Caught[] = [];
  const graded = { solution: 0, alternative: 0, variant: 0 };
  const result = () => ({
    problems,
    caught,
    summary:
      `quick run: the solution and ${graded.alternative} of ${alternatives.length} alternatives pass, ` +
      `${graded.variant} of ${variants.length} variants are caught` +
      (graded.alternative < alternatives.length ? ' (the other alternatives were not graded)' : ''),
  });
  /**
   * Runs the named tests, or else those that use the changed files. In all other tests the program is identical to the
   * solution.
   */
  const grade = async (source: ProgramSource, changed: readonly string[], named?: readonly string[]) => {
    const program = readProgram(lab, source);
    const tests = named ?? affectedTests(all, program.files, changed).map(({ id }) => id);
    const outcome = await judge.grade({
      lab,
      program,
      tests,
      quick: true,
      show: 'none',
      ...(signal && { signal }),
    });
    if (outcome.kind === 'graded') return outcome.report;
    problems.push(`${program.label}: ${outcome.kind === 'course-bug' ? outcome.text : outcome.kind}`);
    return undefined;
  };
  const correct = [
    { source: { kind: 'solution' } as const, files: loadManifest(lab).handIn },
    ...sample(alternatives).map(({ id, files }) => ({
      source: { kind: 'alternative', id } as const,
      files,
    })),
  ];
  for (const { source, files } of correct) {
    const report = await grade(source, files);
    if (report === undefined) return result();
    graded[source.kind]++;
    if (report.tests.length === 0) problems.push(`${report.program}: no test uses the files that it changes`);
    const denied = rulesIn(report).filter(
      ({ points, of, why }) => points < of && (why !== 'not-run' || source.kind === 'solution'),
    );
    for (const sentence of capSentences(report.parts)) problems.push(`${report.program}: ${sentence}`);
    problems.push(
      ...denied.map(
        ({ id, because }) =>
          `${report.program}: a quick run gives no points for ${id} (${because}); see ${gradeCommand(report, '')}`,
      ),
    );
  }
  for (const variant of variants) {
    const { id, caughtBy, breaks, edits } = variant;
    const changed = edits.map(({ file }) => file);
    let report = await grade({ kind: 'variant', id }, changed, [caughtBy]);
    if (report !== undefined && !isCaught(variant, report)) report = await grade({ kind: 'variant', id }, changed);
    if (report === undefined) return result();
    graded.variant++;
    if (isCaught(variant, report)) caught.push({ variant, report });
    else
      problems.push(
        `variant ${id}: NOT caught by a quick run (${breaks}). ` +
          `If ${caughtBy} catches it in a full run, give that test a larger share under "quick" in lab.json`,
      );
  }
  return result();
}
