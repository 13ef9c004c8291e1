/** A quick grading is as good as a full one for all programs that the course knows: it accepts the right ones and catches the wrong. */
import { loadManifest, loadSuite, loadVariants, type ProgramSource, readProgram } from '../../course/catalogue.ts';
import { allTests } from '../../course/suite.ts';
import type { Alternative, Variant } from '../../course/variants.ts';
import { gradeCommand } from '../../reports/commands.ts';
import type { Judge } from '../api.ts';
import { affectedTests } from '../lab/affected.ts';
import type { GradeReport } from '../report.ts';

const rulesIn = ({ parts }: GradeReport) => parts.flatMap(({ properties }) => properties);

/** Whether the report blames the program for this rule. */
export const blames = (report: GradeReport, rule: string): boolean =>
  rulesIn(report).some(({ id, verdict }) => id === rule && verdict !== 'passed' && verdict !== 'not-established');

/** The variant's own test may end at another rule, which it breaks sooner: then its own is not judged yet. */
const isCaught = ({ breaks, caughtBy }: Variant, report: GradeReport): boolean =>
  blames(report, breaks) ||
  (rulesIn(report).some(({ id, why }) => id === breaks && why === 'cut-short') &&
    report.tests.some(({ id, verdict }) => id === caughtBy && verdict === 'violated'));

interface QuickOptions {
  readonly signal?: AbortSignal;
  /** The alternatives to grade. Default: all. */
  readonly sample?: (all: readonly Alternative[]) => readonly Alternative[];
}

/** `faults`: what is wrong, as sentences. `summary`: what was graded, counted as it happened. */
export async function quickFaults(
  judge: Pick<Judge, 'grade'>,
  lab: string,
  { signal, sample = (all) => all }: QuickOptions = {},
): Promise<{ readonly faults: readonly string[]; readonly summary: string }> {
  const { variants, alternatives } = loadVariants(lab);
  const all = allTests(await loadSuite(lab));
  const faults: string[] = [];
  const graded = { solution: 0, alternative: 0, variant: 0 };
  const result = () => ({
    faults,
    summary:
      `quick run: the solution and ${graded.alternative} of ${alternatives.length} alternatives pass, ` +
      `${graded.variant} of ${variants.length} variants are caught` +
      (graded.alternative < alternatives.length ? ' (the other alternatives were not graded)' : ''),
  });
  /** Runs the tests that are named, or else those that use the changed files: in the others the program is the solution. */
  const grade = async (source: ProgramSource, changed: readonly string[], named?: readonly string[]) => {
    const program = readProgram(lab, source);
    const tests = named ?? affectedTests(all, program.files, changed).map(({ id }) => id);
    const outcome = await judge.grade({
      lab,
      program,
      tests,
      quick: true,
      verdictsOnly: true,
      ...(signal && { signal }),
    });
    if (outcome.kind === 'graded') return outcome.report;
    faults.push(`${program.label}: ${outcome.kind === 'course-bug' ? outcome.text : outcome.kind}`);
    return undefined;
  };
  const right = [
    { source: { kind: 'solution' } as const, files: loadManifest(lab).handIn },
    ...sample(alternatives).map(({ id, files }) => ({
      source: { kind: 'alternative', id } as const,
      files,
    })),
  ];
  for (const { source, files } of right) {
    const report = await grade(source, files);
    if (report === undefined) return result();
    graded[source.kind]++;
    if (report.tests.length === 0) faults.push(`${report.program}: no test uses the files that it changes`);
    const denied = rulesIn(report).filter(
      ({ points, why }) => points === 0 && (why !== 'not-run' || source.kind === 'solution'),
    );
    faults.push(
      ...denied.map(
        ({ id, because }) =>
          `${report.program}: a quick grading denies ${id} (${because}); see ${gradeCommand(report, '')}`,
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
    if (!isCaught(variant, report))
      faults.push(
        `variant ${id}: NOT caught by a quick grading (${breaks}). If ${caughtBy} catches it in a full one, give that test a larger share under "quick" in lab.json`,
      );
  }
  return result();
}
