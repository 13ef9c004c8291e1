/**
 * The result cache. A test's result depends only on the files that it uses, the suite, the grader, the seeds and the
 * limits, so it is cached under a hash of these. A report built from cached results is byte-for-byte the same as a
 * fresh one.
 *
 * Most results name no line, so they depend only on the compiled code, and survive an edit to a comment or a type.
 */
import { createHash } from 'node:crypto';
import type { BuildCache } from '../../compiler/build-program.ts';
import { compiledCodeOf } from '../../compiler/compiled-code.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import { isRemark } from '../../course/rules-of.ts';
import type { Test } from '../../course/suite.ts';
import type { Program } from '../../loader/program.ts';
import type { CachedResult, CachedResults } from '../api.ts';
import { messagesMaxOf, onFloodOf } from '../kinds/message-budget.ts';
import { extraBatchesOf, harmBatch, isQuick, type LabJob, resultId, withImported } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

/** A test, and the files with the classes and functions that it calls. */
export interface TestFiles {
  readonly id: string;
  readonly part: string;
  readonly kind: Test['kind'];
  readonly files: readonly string[];
}

const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

/** A result is cached under one of these. */
export interface Keys {
  /** Changes with every edit to a file that the test uses. */
  readonly text: string;
  /** Changes only with their compiled code. */
  readonly code: string;
}

/**
 * `resultId` → keys, for the tests whose files can run. `codeOf` returns a hash of the code of a test and of the
 * grader. `buildCache`: the one with which the program was built.
 */
export function keysOf(
  job: LabJob,
  tests: readonly TestFiles[],
  program: Program,
  built: BuiltProgram,
  codeOf: (test: string) => string,
  buildCache?: BuildCache,
): ReadonlyMap<string, Keys> {
  const { manifest, seed, choices, seeds, firstSeed, states, runs } = job;
  // The number of points that a rule is worth affects no verdict, but its part does, and whether it is a remark.
  const parts = manifest.parts.map(({ id, points }) => [
    id,
    Object.keys(points).map((it) => [it, isRemark(it, manifest)]),
  ]);
  const lab = [manifest.id, manifest.lecture, manifest.bounds, isQuick(job) && (manifest.quick ?? {}), parts];
  const common = hashOf([lab, onFloodOf(job), built.stateless, seed, choices, seeds, firstSeed, states, runs]);
  const texts = new Map([...program.files].map(([name, text]) => [name, hashOf(text)]));
  const compiledOf = (name: string) => {
    const { read, text } = buildCache?.get(name) ?? {};
    const isCurrent = read?.kind === 'read' && text === program.files.get(name);
    return isCurrent ? compiledCodeOf(read.source, built.prints[name]) : [texts.get(name), built.prints[name]];
  };
  const compiled = new Map(built.files.map((name) => [name, hashOf(compiledOf(name))]));
  const keyOf = ({ id, kind, files }: TestFiles, batch?: number): Keys => {
    const used = withImported(files, built.imports);
    const sources = used.map((name) => [name, compiled.get(name)]);
    // Whether a literal is only printed can depend on a file that the test does not use.
    const literals = files.map((name) => built.literals?.[name]);
    const failed = job.failedBefore?.filter(({ test }) => test === id) ?? [];
    // These are the same for every student.
    const drawnFrom = ['scenario', 'sweep', 'model-check'].includes(kind) ? undefined : (batch ?? job.official);
    const budget = messagesMaxOf(manifest, id);
    const code = hashOf([common, codeOf(id), drawnFrom, id, budget, job.test === id, failed, sources, literals]);
    return { code, text: hashOf([code, used.map((name) => texts.get(name))]) };
  };
  const usable = tests.filter(({ files }) => !files.some((file) => job.unusable.has(file)));
  const keys = new Map(usable.map((test) => [test.id, keyOf(test)]));
  if (onFloodOf(job) === 'postpone')
    for (const [id, { text, code }] of [...keys])
      for (const rerun of ['sample', 'finish'] as const)
        keys.set(resultId(id, rerun), { text: hashOf([text, rerun]), code: hashOf([code, rerun]) });
  for (const storm of usable.filter(({ kind }) => kind === 'storm'))
    for (const batch of extraBatchesOf(job)) keys.set(resultId(storm.id, batch), keyOf(storm, batch));
  if (extraBatchesOf(job).length === 0) return keys;
  // The search for harm may use any storm, sweep or scenario, but no secret seed.
  const worlds = usable.filter(({ kind }) => ['storm', 'sweep', 'scenario'].includes(kind)).map((it) => keyOf(it, 0));
  const searched = [job.parts, job.part, manifest.parts.map(({ harmSearch, bonus }) => [harmSearch, bonus])];
  for (const batch of manifest.parts.flatMap(({ id }) => [harmBatch(id), harmBatch(id, true)])) {
    const hashOfAll = (kind: keyof Keys) => hashOf([batch, searched, worlds.map((it) => it[kind])]);
    keys.set(batch, { text: hashOfAll('text'), code: hashOfAll('code') });
  }
  return keys;
}

/** `resultId` → result, for those that are in the cache. */
export function findResults(
  cached: Pick<CachedResults, 'get'>,
  keys: ReadonlyMap<string, Keys>,
): Map<string, CachedResult> {
  const found = new Map<string, CachedResult>();
  for (const [id, { text, code }] of keys) {
    // If there are two, the first also has its counterexample.
    const result = cached.get(text) ?? cached.get(code);
    if (result !== undefined) found.set(id, result);
  }
  return found;
}

/**
 * An exception and a Todo have a line, and a transcript may contain one. A model check says where a field that it
 * cannot read is declared.
 */
const mayNameLine = (it: CachedResult): boolean =>
  it.failures.some(({ verdict, excused, shown }) => verdict !== 'violated' || excused || shown) ||
  /\.ts:\d/.test(JSON.stringify(it));

/** Adds results to the cache. A `stopped` verdict depends on the machine, and a skip depends on other tests. */
export function cacheResults(
  cached: Pick<CachedResults, 'set' | 'delete'>,
  keys: ReadonlyMap<string, Keys>,
  judged: readonly JudgedTest[],
): void {
  for (const { result, ruleVerdicts, failures, batch } of judged.filter((it) => !it.isUncacheable)) {
    const both = keys.get(resultId(result.id, batch));
    if (both === undefined || result.verdict === 'stopped' || result.why === 'skipped') continue;
    const entry = { result, ruleVerdicts: [...ruleVerdicts], failures };
    const key = mayNameLine(entry) ? both.text : both.code;
    cached.delete(key);
    cached.set(key, entry);
  }
}
