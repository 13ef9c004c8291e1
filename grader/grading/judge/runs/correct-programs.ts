/** The correct programs of a lab, each built once. None of them may fail in a run that is shown to a student. */

import { buildProgram } from '../../compiler/build-program.ts';
import { errorMessage, mistakeInTest } from '../../course/errors.ts';
import { backendOf, boundsOf, type Run, type WorldTest } from '../../course/make-world.ts';
import { withoutRemarks } from '../../course/rules-of.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import { loadVariants } from '../../loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../loader/read-program.ts';
import { loadUnsandboxed } from '../../sandbox/guest/load.ts';
import { whereIn } from '../../sandbox/guest/where.ts';
import { affectedTests } from '../lab/affected.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { type Judged, judgeRun } from './judge-run.ts';

/** The correct programs that differ in a test, each with a function that simulates a run of it. */
export type CorrectPrograms = (
  test: WorldTest,
) => readonly { readonly label: string; readonly simulate: (run: Run) => Judged }[];

/** Says which correct programs fail in a run of a test, and why. */
export const accused = (programs: CorrectPrograms, test: WorldTest, run: Run): readonly string[] =>
  programs(test).flatMap(({ label, simulate }) => {
    const { ending } = simulate(run);
    if (ending.kind === 'violated') return [`${label}: ${ending.violation.because}`];
    return ending.kind === 'node-error' ? [`${label}: ${ending.nodeError.text}`] : [];
  });

export async function correctPrograms(lab: string): Promise<CorrectPrograms> {
  const manifest = loadManifest(lab);
  const bounds = boundsOf(manifest);
  const entries = entriesIn(await loadSuite(lab));
  const cache = new Map();
  const load = async (source: ProgramSource, changed: readonly string[]) => {
    const { label, files, given } = readProgram(lab, source);
    const built = await buildProgram({ files, given, entries, cache });
    if (built.kind === 'rejected') return []; // `check` reports that when it grades the program
    const start = loadUnsandboxed(built.program.code, built.program.stateless);
    return [{ label, files, changed, start, where: whereIn(built.program), literals: built.program.literals }];
  };
  const solution = await load({ kind: 'solution' }, manifest.handIn);
  const others = loadVariants(lab).alternatives.map(({ id, files }) => load({ kind: 'alternative', id }, files));
  const programs = [solution, ...(await Promise.all(others))].flat();
  return (test) =>
    programs.flatMap(({ label, files, changed, ...loaded }) => {
      if (affectedTests([test], files, changed).length === 0) return []; // in this test it is the same as the solution
      const live = { ...loaded, classes: test.protocol.roles };
      const counted = withoutRemarks(test, manifest);
      const simulate = (run: Run) => {
        try {
          return judgeRun(counted, run, backendOf(test, live, bounds), bounds);
        } catch (error) {
          throw mistakeInTest(test, errorMessage(error), run.seed); // the backend catches what the program throws
        }
      };
      return [{ label, simulate }];
    });
}
