/** Porcupine, a linearizability checker in Go, as a second opinion. `porcupine/` has the program that calls it. */
import { execFile, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { History, Operation } from '../../engine/checkers/consistency/history.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import type { KeyedInput } from '../support/random-histories.ts';

const source = fileURLToPath(new URL('porcupine', import.meta.url));

/** Needs Go. Its verdicts are "Ok", "Illegal", and "Unknown" after a minute. */
export function buildPorcupine(): (history: History<KeyedInput>) => Promise<string> {
  const program = join(makeTempFolder(), 'porcupine');
  execFileSync('go', ['build', '-o', program, '.'], { cwd: source });
  return async (history) => {
    const running = promisify(execFile)(program);
    running.child.stdin?.end(JSON.stringify(porcupineEvents(history)));
    return (await running).stdout.trim();
  };
}

const porcupineKinds: { readonly [kind: string]: string } = { get: 'read', put: 'write' };

/** Porcupine needs an answer to every call, so unknown answers are placed at the end. */
function porcupineEvents(history: readonly Operation<KeyedInput>[]): readonly unknown[] {
  const events = history.flatMap(({ input, asked, answer }, id) => {
    const kind = porcupineKinds[input.kind] ?? input.kind;
    const call = { at: asked, event: { id, input: { ...input, kind } } };
    const output = answer === undefined ? null : String(answer.output);
    return [call, { at: answer?.at ?? Number.POSITIVE_INFINITY, event: { id, output } }];
  });
  return events.sort((a, b) => (a.at === b.at ? 0 : a.at - b.at)).map(({ event }) => event);
}
