/**
 * The result cache. A test's result depends only on the files that it uses, the suite, the grader, the seeds and the
 * limits, so it is cached under a hash of these. A report built from cached results is byte-for-byte the same as a
 * fresh one.
 */
import { createHash } from 'node:crypto';
import type { BuiltProgram } from '../../compiler/program.ts';
import { isRemark } from '../../course/rules-of.ts';
import type { Test } from '../../course/suite.ts';
import type { Program } from '../../loader/program.ts';
import type { CachedResults } from '../api.ts';
import { extraBatchesOf, isQuick, type LabJob, resultId, withImported } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

/** A test, and the files with the classes and functions that it calls. */
export interface TestFiles {
  readonly id: string;
  readonly part: string;
  readonly kind: Test['kind'];
  readonly files: readonly string[];
}

const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

/**
 * `resultId` → key, for the tests whose files can run. `codeOf` returns a hash of the code of a test and of the grader.
 */
export function keysOf(
  job: LabJob,
  tests: readonly TestFiles[],
  program: Program,
  built: BuiltProgram,
  codeOf: (test: string) => string,
): ReadonlyMap<string, string> {
  const { manifest, seed, choices, seeds, firstSeed, states, runs } = job;
  // The number of points that a rule is worth affects no verdict, but its part does, and whether it is a remark.
  const parts = manifest.parts.map(({ id, points }) => [
    id,
    Object.keys(points).map((it) => [it, isRemark(it, manifest)]),
  ]);
  const lab = [manifest.id, manifest.lecture, manifest.bounds, isQuick(job) && (manifest.quick ?? {}), parts];
  const common = hashOf([lab, built.stateless, seed, choices, seeds, firstSeed, states, runs]);
  const texts = new Map([...program.files].map(([name, text]) => [name, hashOf(text)]));
  const keyOf = ({ id, kind, files }: TestFiles, batch?: number) => {
    const sources = withImported(files, built.imports).map((name) => [name, texts.get(name), built.prints[name]]);
    // Whether a literal is only printed can depend on a file that the test does not use.
    const literals = files.map((name) => built.literals?.[name]);
    const failed = job.failedBefore?.filter(({ test }) => test === id) ?? [];
    // These are the same for every student.
    const drawnFrom = kind === 'scenario' || kind === 'model-check' ? undefined : (batch ?? job.official);
    return hashOf([common, codeOf(id), drawnFrom, id, job.test === id, failed, sources, literals]);
  };
  const usable = tests.filter(({ files }) => !files.some((file) => job.unusable.has(file)));
  const keys = new Map(usable.map((test) => [test.id, keyOf(test)]));
  for (const storm of usable.filter(({ kind }) => kind === 'storm'))
    for (const batch of extraBatchesOf(job)) keys.set(resultId(storm.id, batch), keyOf(storm, batch));
  return keys;
}

/** Adds results to the cache. A `stopped` verdict depends on the machine, and a skip depends on other tests. */
export function cacheResults(
  cached: Pick<CachedResults, 'set' | 'delete'>,
  keys: ReadonlyMap<string, string>,
  judged: readonly JudgedTest[],
): void {
  for (const { result, ruleVerdicts, failures, batch } of judged.filter((it) => !it.isUncacheable)) {
    const key = keys.get(resultId(result.id, batch));
    if (key === undefined || result.verdict === 'stopped' || result.why === 'skipped') continue;
    cached.delete(key);
    cached.set(key, { result, ruleVerdicts: [...ruleVerdicts], failures });
  }
}
