/**
 * Loads a program without the seal and without SES: for benchmarks, and for the test that both loaders produce the same
 * bytes.
 */
import { runInThisContext } from 'node:vm';
import { type EvaluatedProgram, makeStart, type StartBoot } from './load-boot.ts';
import { languageOf } from './load-language.ts';

export function loadUnsandboxed(code: string, stateless = false): StartBoot {
  const program = runInThisContext(code) as EvaluatedProgram; // what `build/wrap.ts` writes
  return makeStart(program, languageOf(globalThis), (hook) => hook, stateless);
}
