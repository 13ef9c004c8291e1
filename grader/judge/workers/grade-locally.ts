/**
 * Grades in this process, without a guest and without isolation: never for another person's program. Used by benchmarks,
 * by `lockstep etcd`, and by the test that grading with and without a guest gives the same bytes.
 */
import { loadManifest, loadSuite, sourceHash, suiteHash } from '../../course/catalogue.ts';
import { boundsOf } from '../../course/make-world.ts';
import { loadPlain } from '../../sandbox/guest/load.ts';
import { buildProgram } from '../../sandbox/index.ts';
import type { GradeOutcome, GradeRequest } from '../api.ts';
import { judgeTests } from '../lab/judge-tests.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { type LabJob, usablePart } from '../lab/lab-job.ts';
import { reportOf } from '../lab/lab-report.ts';
import { LocalAnswerer } from './answerer.ts';

export async function gradeLocally(
  request: Pick<
    GradeRequest,
    'lab' | 'program' | 'part' | 'test' | 'seed' | 'choices' | 'seeds' | 'states' | 'runs' | 'official'
  >,
  { load = loadPlain, ...build }: { readonly counted?: boolean; readonly load?: typeof loadPlain } = {},
): Promise<GradeOutcome> {
  const manifest = loadManifest(request.lab);
  const suite = await loadSuite(request.lab);
  const built = await buildProgram({
    files: request.program.files,
    problems: request.program.problems,
    given: request.program.given,
    entries: entriesIn(suite),
    ...build,
  });
  const { program, ...rejected } = usablePart(built);
  const engineNotes: { test: string; text: string }[] = [];
  const answerer = new LocalAnswerer(
    program,
    load(program.code, program.stateless),
    boundsOf(manifest),
    program.stateless ? load(program.code) : undefined,
  );
  const job: LabJob = {
    manifest,
    program: request.program.label,
    sourceHash: sourceHash(request.program),
    suiteHash: suiteHash(request.lab),
    part: request.part,
    test: request.test,
    seed: request.seed,
    choices: request.choices,
    seeds: request.seeds,
    states: request.states,
    runs: request.runs,
    official: request.official,
    ...rejected,
  };
  const judged = judgeTests(job, suite, {
    answerer: () => answerer,
    calledOff: () => false,
    progress: () => {},
    engineNote: (test, text) => engineNotes.push({ test, text }),
  });
  return { kind: 'graded', report: reportOf(job, suite, judged), engineNotes };
}
