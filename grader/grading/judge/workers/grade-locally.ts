/**
 * Grades in this process, without a guest and without isolation: never for another person's program. Used by
 * benchmarks, by `lockstep etcd`, and by the test that grading with and without a guest gives the same bytes.
 */

import { type BuildCache, buildProgram } from '../../compiler/build-program.ts';
import { stepTodosIn } from '../../course/lesson-steps.ts';
import { testsAndChecks } from '../../course/suite.ts';
import { worldValidator } from '../../course/validation/validate-suite.ts';
import { sourceHash, suiteHash } from '../../loader/hash.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import { editedFiles } from '../../loader/skeletons.ts';
import { loadUnsandboxed } from '../../sandbox/guest/load.ts';
import type { Asked, GradeOutcome, GradeRequest } from '../api.ts';
import { judgeTests } from '../lab/judge-tests.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { type LabJob, usablePart } from '../lab/lab-job.ts';
import { reportOf } from '../lab/lab-report.ts';
import { officialSeed } from '../lab/official.ts';
import { localRunner } from './guest-runner.ts';

/** Successive programs are mostly edits of one solution, so most of their files are the same. */
const cache: BuildCache = new Map();

interface LocalOptions {
  readonly load?: typeof loadUnsandboxed;
}

type LocalRequest = Pick<GradeRequest, 'lab' | 'program'> & Asked;

export async function gradeLocally(request: LocalRequest, options?: LocalOptions): Promise<GradeOutcome> {
  const { job, suite, session } = await prepareLocally(request, options);
  const { report, engineNotes } = reportOf(job, suite, judgeTests(job, suite, session), session);
  return { kind: 'graded', report, engineNotes };
}

/** Builds and loads the program, but judges no test yet. */
export async function prepareLocally(
  { lab, program: given, ...asked }: LocalRequest,
  { load = loadUnsandboxed }: LocalOptions = {},
) {
  const manifest = loadManifest(lab);
  const suite = await loadSuite(lab);
  const built = await buildProgram({
    files: given.files,
    problems: given.problems,
    given: given.given,
    entries: entriesIn(suite),
    measuresCoverage: true,
    cache,
  });
  const { program, ...rejected } = usablePart(built);
  const job: LabJob = {
    manifest,
    program: given.label,
    edited: editedFiles(manifest, given),
    todos: stepTodosIn(given.files),
    standIns: given.standIns,
    sourceHash: sourceHash(given),
    suiteHash: suiteHash(lab),
    ...asked,
    ...rejected,
  };
  const runner = localRunner(program, manifest, load);
  const validateWorld = worldValidator(testsAndChecks(suite));
  const session = { runner: () => runner, cancelled: () => false, progress: () => {}, officialSeed, validateWorld };
  return { job, suite, session };
}
