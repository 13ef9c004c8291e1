/** Builds programs with the grader's own compiler. It never runs them. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { initialize } from 'esbuild';
import { type BuildCache, buildProgram } from '../../grading/compiler/build-program.ts';
import { usablePart } from '../../grading/judge/lab/lab-job.ts';
import { hashedText } from '../../grading/loader/program-files.ts';
import { answerCommands } from '../page/answer.browser.ts';
import type { CompilerCommand } from './lab-data.ts';

const cache: BuildCache = new Map();

answerCommands(async (command: CompilerCommand) => {
  if (command.kind === 'load') return initialize({ wasmModule: command.wasm, worker: false });
  const { files, problems: unread, given } = command.program;
  const { entries } = command;
  const built = await buildProgram({ files, problems: unread, given, entries, cache, measuresCoverage: true });
  const { program, problems, unusable } = usablePart(built);
  // `crypto.subtle` would not do: a site without HTTPS lacks it.
  const sourceHash = bytesToHex(sha256(utf8ToBytes(hashedText(files))));
  return { sourceHash, program, problems, unusable: [...unusable] };
});
