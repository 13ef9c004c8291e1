/**
 * Nothing is judged twice: the result of a test depends only on the files that it uses, on the suite and the grader, and on the
 * seeds and limits. It is kept under the hash of these. A report made from kept results is the same, byte for byte.
 */
import { createHash } from 'node:crypto';
import { fromBase64, toBase64 } from '../../base/base64.ts';
import type { Program } from '../../course/program.ts';
import type { Test } from '../../course/suite.ts';
import type { BuiltProgram } from '../../sandbox/build/program.ts';
import { decodeTranscript, encodeTranscript } from '../../trace/transcript.ts';
import type { KeptResult, KeptResults } from '../api.ts';
import { isQuick, type LabJob } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

/** A test, and the files with the classes and functions that it calls. */
export interface TestFiles {
  readonly id: string;
  readonly part: string;
  readonly kind: Test['kind'];
  readonly files: readonly string[];
}

const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

/** Test id → key, for the tests whose files can run. `codeOf`: stands for the code of a test and of the grader. */
export function keysOf(
  job: LabJob,
  tests: readonly TestFiles[],
  program: Program,
  built: BuiltProgram,
  codeOf: (test: string) => string,
): ReadonlyMap<string, string> {
  const { manifest, seed, choices, seeds, firstSeed, states, runs, verdictsOnly } = job;
  // How many points a rule has decides no verdict; which part has them does.
  const parts = manifest.parts.map(({ id, points }) => [id, Object.keys(points)]);
  const lab = [manifest.id, manifest.lecture, manifest.bounds, isQuick(job) && (manifest.quick ?? {}), parts];
  const common = hashOf([lab, built.stateless, seed, choices, seeds, firstSeed, states, runs]);
  const texts = new Map([...program.files].map(([name, text]) => [name, hashOf(text)]));
  const keyOf = ({ id, kind, files }: TestFiles) => {
    const used = new Set(files);
    // The loop also visits the names that it adds.
    for (const file of used) for (const name of built.imports[file] ?? []) used.add(name);
    const sources = [...used].map((name) => [name, texts.get(name)]);
    const failed = job.failedBefore?.filter(({ test }) => test === id) ?? [];
    const drawnFrom = kind === 'scenario' || kind === 'exploration' ? undefined : job.official; // these are the same for all
    return hashOf([common, codeOf(id), drawnFrom, !!verdictsOnly, id, job.test === id, failed, sources]);
  };
  const usable = tests.filter(({ files }) => !files.some((file) => job.unusable.has(file)));
  return new Map(usable.map((test) => [test.id, keyOf(test)]));
}

/** Adds the results of a grading. That a program had to be stopped depends on the machine, so it is not kept. */
export function keep(
  kept: Pick<KeptResults, 'set' | 'delete'>,
  keys: ReadonlyMap<string, string>,
  judged: readonly JudgedTest[],
  engineNotes: readonly { readonly test: string; readonly text: string }[],
): void {
  for (const { result, ruleVerdicts } of judged) {
    const key = keys.get(result.id);
    if (key === undefined || result.verdict === 'stopped') continue;
    const notes = engineNotes.filter(({ test }) => test === result.id).map(({ text }) => text);
    kept.delete(key);
    kept.set(key, { result, ruleVerdicts: [...ruleVerdicts], engineNotes: notes });
  }
}

/** The result for this grading: a transcript names the whole program, whose other files may have changed. */
export function restored({ result, ruleVerdicts }: KeptResult, { program, sourceHash, suiteHash }: LabJob): JudgedTest {
  const judged = { result, ruleVerdicts: new Map(ruleVerdicts) };
  const { failure } = result;
  if (!failure?.transcript) return judged;
  const decoded = decodeTranscript(fromBase64(failure.transcript.base64) ?? new Uint8Array());
  if (decoded.kind !== 'transcript') return judged;
  const base64 = toBase64(encodeTranscript({ ...decoded.transcript, program, sourceHash, suiteHash }));
  const transcript = { ...failure.transcript, base64 };
  return { ...judged, result: { ...result, failure: { ...failure, transcript } } };
}
