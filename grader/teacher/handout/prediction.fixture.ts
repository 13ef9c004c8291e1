/**
 * A student copy grades with the student's nodes in place of ours. This compares its full grading with the official one
 * on the known programs. Both get the same seeds, because the strength pages already measure what seeds change.
 */
import { afterAll, expect, test } from 'vitest';
import { referenceName } from '../../grading/course/manifest.ts';
import { allTests } from '../../grading/course/suite.ts';
import type { CachedResults } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import type { Program } from '../../grading/loader/program.ts';
import { withStandIns } from '../../grading/loader/program-files.ts';
import { knownPrograms, readProgram } from '../../grading/loader/read-program.ts';

/** A full run takes about a minute. It is left out if a test that is the same in both copies catches the program. */
const slow = '07-raft-membership';

const EXCESS_MAX = 5;

const totalOf = ({ points, bonus }: GradeReport) => points + bonus;

/** Declares a test for each known program of the lab, or only for the one with this label. */
export async function predictionTests(lab: string, only?: string): Promise<void> {
  const manifest = loadManifest(lab);
  const { reference = [] } = manifest;
  const judge = openJudge({ warm: true });
  afterAll(() => judge.close());
  const suite = await loadSuite(lab);
  const solution = readProgram(lab, { kind: 'solution' });
  const cached: CachedResults = new Map();
  const grade = async (program: Program, tests?: readonly string[]) => {
    const outcome = await judge.grade({ lab, program, tests, cached, show: 'none' });
    if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
    return outcome.report;
  };

  /** `same`: the tests that run different code give the same verdicts, so the points are equal too. */
  async function pointsOf(official: Program, caughtBy: string | undefined) {
    const changed = reference.filter((name) => official.files.get(name) !== solution.files.get(name));
    const copy = withStandIns(official, manifest);
    // An unchanged file that imports no other is the solution's. Under the same text, its results are cached.
    const isSame = (name: string) =>
      !changed.includes(name) && !reference.some((it) => official.files.get(name)?.includes(`./${it}`));
    const same = reference.filter(isSame).map(referenceName);
    const files = new Map([...copy.files, ...[...official.files].filter(([name]) => same.includes(name))]);
    const differs = (file: string) => changed.length > 0 && !same.includes(file);
    const ours = reference.map(referenceName).filter(differs);
    const tests = allTests(suite)
      .filter((it) => 'protocol' in it && Object.values(it.protocol.roles).some(({ file }) => ours.includes(file)))
      .map(({ id }) => id);
    const both = async (only?: readonly string[]) =>
      [await grade({ ...copy, files }, only), await grade(official, only)] as const;
    const verdictsOf = (report: GradeReport) =>
      JSON.stringify([
        report.tests.map(({ verdict, why }) => [verdict, why]),
        report.failures.map(({ id }) => id).sort(),
        report.parts.map(({ properties }) => properties.map(({ verdict }) => verdict)),
      ]);
    const [here, there] = await both(tests);
    if (verdictsOf(here) === verdictsOf(there)) return 'same';
    if (lab === slow && caughtBy !== undefined && !tests.includes(caughtBy)) return 'not compared';
    const [atHome, officially] = await both();
    return { home: totalOf(atHome), official: totalOf(officially), of: atHome.of + atHome.bonusOf };
  }

  const { variants } = loadVariants(lab);
  const programs = knownPrograms(lab)
    .map((source) => ({ source, label: 'id' in source ? `${source.kind} ${source.id}` : source.kind }))
    .filter(({ label }) => only === undefined || label === only);

  test.for(programs)('$label', { timeout: 1_800_000 }, async ({ source, label }, { annotate }) => {
    const caughtBy = variants.find(({ id }) => label === `variant ${id}`)?.caughtBy;
    const found = await pointsOf(readProgram(lab, source), caughtBy);
    if (found !== 'same') await annotate(JSON.stringify(found));
    const { home = 0, official = 0, of = 1 } = typeof found === 'string' ? {} : found;
    expect(home === of, 'full marks at home, if and only if officially').toBe(official === of);
    expect(home - official, 'points that only the student copy awards').toBeLessThanOrEqual(EXCESS_MAX);
  });
}
