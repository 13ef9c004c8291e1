/** The arguments of the commands that the desk runs. Each repeats what the teacher last did with these results. */
import { resolve } from 'node:path';
import { shownFrom } from '../../student/hand-in/files.ts';
import type { SavedClass } from '../class/gradebook/saved.ts';
import type { TermSource } from '../class/gradebook/term.ts';
import { rememberedIn } from '../class/results/folder.ts';

/** A name that starts with a hyphen would be taken for an option. */
const pathWord = (cwd: string, path: string): string => shownFrom(cwd, path).replace(/^-/, './-');

const typedFolders = ({ folders, isTyped, cwd }: TermSource): string[] =>
  isTyped ? folders.map((it) => pathWord(cwd, it)) : [];

export function classWords(
  { assignment, out, options = {} }: SavedClass,
  { cwd }: TermSource,
  allowLower = false,
): string[] {
  const { earlier = [], released = [], cpuLimit, fullFeedback } = options;
  const fromResults = (path: string) => pathWord(cwd, resolve(out, path));
  return [
    ['class', assignment.name, fromResults(rememberedIn(out).batches?.[0]?.path ?? ''), '--out', fromResults('.')],
    earlier.length > 0 ? ['--earlier', ...earlier.map(fromResults)] : [],
    released.length > 0 ? ['--released', ...released] : [],
    cpuLimit === undefined ? [] : ['--cpu-limit', String(cpuLimit)],
    fullFeedback ? '--full-feedback' : [],
    allowLower ? '--allow-lower' : [],
    '--diff',
  ].flat();
}

export const gradebookWords = (source: TermSource, allowLower = false): string[] =>
  ['gradebook', typedFolders(source), allowLower ? '--allow-lower' : []].flat();

export function appealWords(id: string, lab: string, source: TermSource): string[] {
  const results = source.isTyped ? ['--results', ...typedFolders(source)] : [];
  return /^-/.test(id) ? ['appeal', ...results, '--', id, lab] : ['appeal', id, lab, ...results];
}
