/** Decides what a lab takes from the one that it continues: the whole program, or nothing and the reason. */

import { type CarriedFile, carriedFile } from '../loader/carried-file.ts';
import type { Problem, Program } from '../loader/program.ts';
import type { TextFile } from '../loader/text-file.ts';
import type { LabLayout } from './lab.ts';

export interface EarlierProgram extends Pick<Program, 'files' | 'problems'> {
  /** Whether the student added the file at this path to the earlier lab. */
  readonly isOwnPath: (path: string) => boolean;
}

export interface Carried {
  readonly kind: 'carried';
  /** A file that `replacesWork` needs a backup first. Only a lab that uses the program `unchanged` has any. */
  readonly files: readonly (CarriedFile & { readonly replacesWork: boolean })[];
}

/** Why nothing is carried over. */
export type Obstacle =
  /** The earlier lab lacks a hand-in file. */
  | { readonly kind: 'missing'; readonly name: string }
  /** The student has worked on a hand-in file in the new lab. `waiting`: those that are still the skeleton. */
  | { readonly kind: 'edited'; readonly name: string; readonly waiting: readonly string[] }
  /** One of the student's own files cannot be read, … */
  | { readonly kind: 'unreadable'; readonly name: string; readonly problem: Problem }
  /** … has the name of a file that comes with the new lab, … */
  | { readonly kind: 'reserved'; readonly name: string }
  /** … or is in the new lab already, with other contents. */
  | { readonly kind: 'differs'; readonly name: string };

/** `present` reads a file of the new lab. What an interrupted attempt has written is no obstacle. */
export function planCarryOver(
  { continues, skeleton, isOwnPath }: LabLayout,
  earlier: EarlierProgram,
  present: (name: string) => TextFile,
): Carried | Obstacle {
  if (continues === undefined) return { kind: 'carried', files: [] };
  /** True if the file is missing too, because then nothing can be lost. */
  const holds = (name: string, text: string | undefined) => {
    const file = present(name);
    return file.kind === 'missing' || (file.kind === 'text' && file.text === text);
  };

  const files: CarriedFile[] = [];
  for (const name of continues.files) {
    const own = earlier.files.get(name);
    if (own === undefined) return { kind: 'missing', name };
    files.push(carriedFile(continues.lab, name, own, skeleton[name]));
  }
  const changing = files.filter(({ name, text }) => !holds(name, text)).map(({ name }) => name);
  const waiting = changing.filter((name) => holds(name, skeleton[name]));
  const replaced = changing.filter((name) => !waiting.includes(name));
  const [edited] = replaced;
  if (edited !== undefined && !continues.unchanged) return { kind: 'edited', name: edited, waiting };

  const problem = earlier.problems?.find(({ file }) => earlier.isOwnPath(file));
  if (problem !== undefined) return { kind: 'unreadable', name: problem.file, problem };
  for (const [name, own] of earlier.files) {
    if (!earlier.isOwnPath(name)) continue;
    if (!isOwnPath(name)) return { kind: 'reserved', name };
    const file = carriedFile(continues.lab, name, own);
    if (!holds(name, file.text)) return { kind: 'differs', name };
    files.push(file);
  }
  return { kind: 'carried', files: files.map((it) => ({ ...it, replacesWork: replaced.includes(it.name) })) };
}
