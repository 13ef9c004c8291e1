/** The correct programs of a lab, each built once. None of them may fail in a run that is shown to a student. */

import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import { buildProgram } from '../../compiler/build-program.ts';
import { errorMessage, mistakeInTest } from '../../course/errors.ts';
import { backendOf, boundsOf, type Run, type WorldTest } from '../../course/make-world.ts';
import { withoutRemarks } from '../../course/rules-of.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import { loadVariants } from '../../loader/load-variants.ts';
import type { Program } from '../../loader/program.ts';
import { type ProgramSource, readProgram } from '../../loader/read-program.ts';
import { loadUnsandboxed } from '../../sandbox/guest/load.ts';
import { whereIn } from '../../sandbox/guest/where.ts';
import { affectedTests } from '../lab/affected.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { type Judged, judgeRun } from './judge-run.ts';

/** A program in one test. It is ours, so it runs without a sandbox. */
export interface Simulation {
  readonly label: string;
  readonly simulate: (run: Run) => Judged;
  /** For a caller that makes its own world. Each world needs a new one. */
  readonly newBackend: () => NodeBackend;
}

/** The correct programs that differ in a test. The solution comes first. */
export type CorrectPrograms = (test: WorldTest) => readonly Simulation[];

/** Says which correct programs fail in a run of a test, and why. */
export const accused = (programs: CorrectPrograms, test: WorldTest, run: Run): readonly string[] =>
  programs(test).flatMap(({ label, simulate }) => {
    const { ending } = simulate(run);
    if (ending.kind === 'violated') return [`${label}: ${ending.violation.because}`];
    return ending.kind === 'node-error' ? [`${label}: ${ending.nodeError.text}`] : [];
  });

interface LoadedProgram {
  readonly files: Program['files'];
  readonly inTest: (test: WorldTest) => Simulation;
}

/** Builds a known program of the lab. Undefined if it is rejected, which `check` reports when it grades the program. */
export type ProgramLoader = (source: ProgramSource) => Promise<LoadedProgram | undefined>;

/** The programs of one loader share the files that they have in common. */
export async function programLoader(lab: string): Promise<ProgramLoader> {
  const manifest = loadManifest(lab);
  const bounds = boundsOf(manifest);
  const entries = entriesIn(await loadSuite(lab));
  const cache = new Map();
  return async (source) => {
    const { label, files, given } = readProgram(lab, source);
    const built = await buildProgram({ files, given, entries, cache });
    if (built.kind === 'rejected') return undefined;
    const start = loadUnsandboxed(built.program.code, built.program.stateless);
    const loaded = { start, where: whereIn(built.program), literals: built.program.literals };
    const inTest = (test: WorldTest): Simulation => {
      const live = { ...loaded, classes: test.protocol.roles };
      const counted = withoutRemarks(test, manifest);
      const newBackend = () => backendOf(test, live, bounds);
      const simulate = (run: Run) => {
        try {
          return judgeRun(counted, run, newBackend(), bounds);
        } catch (error) {
          throw mistakeInTest(test, errorMessage(error), run.seed); // the backend catches what the program throws
        }
      };
      return { label, simulate, newBackend };
    };
    return { files, inTest };
  };
}

export async function correctPrograms(lab: string): Promise<CorrectPrograms> {
  const load = await programLoader(lab);
  const solution = { program: await load({ kind: 'solution' }), changed: loadManifest(lab).handIn };
  const others = loadVariants(lab).alternatives.map(async ({ id, files }) => ({
    program: await load({ kind: 'alternative', id }),
    changed: files,
  }));
  const programs = [solution, ...(await Promise.all(others))];
  // In any other test, an alternative is the same as the solution.
  return (test) =>
    programs.flatMap(({ program, changed }) =>
      program !== undefined && affectedTests([test], program.files, changed).length > 0 ? program.inTest(test) : [],
    );
}
