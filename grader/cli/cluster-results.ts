/** Saves what a batch job, a nemesis run or an experiment has produced. */
import { resolve } from 'node:path';
import { save } from '../grading/loader/save.ts';
import type { Context } from './context.ts';

/** Prints the path after `label`. If the file cannot be written, that line says why, and the command goes on. */
export function saveResult(label: string, path: string, content: string, { terminal, cwd }: Context): void {
  const saved = save(resolve(cwd, path), content);
  const problem = saved.kind === 'saved' ? '' : ` cannot be written: ${saved.why}.`;
  terminal.out(`${label} ${path}${problem}\n`);
}
