/**
 * Loads a program without the seal and without SES: for the playground, for benchmarks, and for the test that both
 * loaders produce the same bytes.
 */
import './load-polyfills.ts';
import { type EvaluatedProgram, makeStart, type StartBoot } from './load-boot.ts';
import { languageOf } from './load-language.ts';

export function loadUnsandboxed(code: string, stateless = false): StartBoot {
  // biome-ignore lint/security/noGlobalEval: unlike `node:vm`, it also works in a browser
  const program: EvaluatedProgram = globalThis.eval(code); // what `compiler/wrap.ts` writes
  return makeStart(program, languageOf(globalThis), (hook) => hook, stateless);
}
