/** As much of `process` as debugging flags and prints need. Nothing in it comes from the host. */
import { programConsole } from '../../../engine/simulator/printing.ts';
import type { processMembers } from '../../compiler/built-in-modules.ts';

/** For one evaluation of a program. The caller must freeze the result. */
export function makeProcess(): { readonly [name in (typeof processMembers)[number]]: unknown } {
  const streamTo = (print: (line: unknown) => void) => ({
    write: (text: unknown): boolean => {
      print(typeof text === 'string' && text.endsWith('\n') ? text.slice(0, -1) : text);
      return true;
    },
  });
  return { argv: [], env: {}, stderr: streamTo(programConsole.error), stdout: streamTo(programConsole.log) };
}
