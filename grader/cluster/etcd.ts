/**
 * Runs a lab's tests on clusters in which etcd's raft library replaces some of the student's servers. This shows
 * whether the rules accept a production library. The adapter depends on the lab's messages, so it belongs to the lab,
 * in `tests/etcd/`.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SharedNode } from '../engine/simulator/current-node.ts';
import { UsageError } from '../grading/course/errors.ts';
import { allTests } from '../grading/course/suite.ts';
import type { GradeRequest } from '../grading/judge/api.ts';
import type { Failure, TestResult } from '../grading/judge/report.ts';
import { gradeLocally } from '../grading/judge/workers/grade-locally.ts';
import { importModule } from '../grading/loader/course-modules.ts';
import { labFolders } from '../grading/loader/labs.ts';
import { loadSuite } from '../grading/loader/load-suite.ts';
import { courseRoot } from '../grading/loader/root.ts';
import { loadUnsandboxed } from '../grading/sandbox/guest/load-unsandboxed.ts';

/** File name → the exports that replace the student's. */
export type EtcdExports = { readonly [file: string]: object };

const adapterOf = (lab: string): string => `labs/${lab}/tests/etcd/index.ts`;

/** The first lab that has an adapter. Throws a UsageError if there is none. */
export function labWithEtcd(): string {
  const lab = labFolders().find((it) => existsSync(join(courseRoot, adapterOf(it))));
  if (lab !== undefined) return lab;
  throw new UsageError('The lab that runs with etcd has not been released yet. `npx lockstep list` shows your labs.');
}

/** Builds the library. Throws a UsageError if Go is missing. */
export async function loadEtcd(lab: string, env: NodeJS.ProcessEnv): Promise<EtcdExports> {
  type Adapter = { loadExports(env: NodeJS.ProcessEnv): Promise<EtcdExports> };
  const adapter = await importModule<Adapter>(adapterOf(lab), courseRoot, { grading: () => import('#grading') });
  return adapter.loadExports(env);
}

/** The servers that etcd replaces: the first (the leader in most scripts), all but the first, or all. */
export type Plays = 'one' | 'others' | 'all';

/** Finds out which node is being constructed. */
class Probe extends SharedNode<never, never, never> {}

const withEtcd =
  (etcd: EtcdExports, plays: Plays): typeof loadUnsandboxed =>
  (code, stateless) => {
    const start = loadUnsandboxed(code, stateless);
    return (hooks) => {
      const program = start(hooks);
      const { self, nodes } = new Probe();
      const isFirst = self === nodes[0];
      const isReplaced = { one: isFirst, others: !isFirst, all: true }[plays];
      if (!isReplaced) return program;
      const exports = { ...program.exports, ...etcd };
      return Object.create(program, { exports: { value: exports }, position: { value: () => -1 } });
    };
  };

/**
 * Judges the scenarios, storms and sweeps of the lab, one at a time. Model checks are skipped because they cannot
 * serialise the library's state.
 */
export async function* judgeWithEtcd(
  etcd: EtcdExports,
  plays: Plays,
  { part, ...request }: Pick<GradeRequest, 'lab' | 'program' | 'seeds'> & { readonly part: string | undefined },
): AsyncGenerator<TestResult & { readonly failure: Failure | undefined }> {
  for (const test of allTests(await loadSuite(request.lab))) {
    if (test.kind !== 'scenario' && test.kind !== 'storm' && test.kind !== 'sweep') continue;
    if (part !== undefined && part !== test.part) continue;
    const outcome = await gradeLocally({ ...request, test: test.id }, { load: withEtcd(etcd, plays) });
    if (outcome.kind === 'graded')
      yield* outcome.report.tests.map((result) => ({ ...result, failure: outcome.report.failures[0] }));
  }
}
