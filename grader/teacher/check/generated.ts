/** Compares the files that `check` generates with those in the course. */
import { join } from 'node:path';
import { readText } from '../../grading/loader/read-text.ts';
import { courseRoot } from '../../grading/loader/root.ts';

/** Path from the root of the course → the text that the file should have. */
export type Generated = ReadonlyMap<string, string>;

interface Outdated {
  readonly path: string;
  readonly text: string;
  /** The removed (`-`) and added (`+`) lines. Undefined if the file is missing. */
  readonly changes: readonly string[] | undefined;
}

/** Undefined if the file is missing or unreadable. */
export function courseText(path: string): string | undefined {
  const file = readText(join(courseRoot, path));
  return file.kind === 'text' ? file.text : undefined;
}

export function outdatedIn(generated: Generated): Outdated[] {
  return [...generated].flatMap(([path, text]) => {
    const current = courseText(path);
    if (current === text) return [];
    return { path, text, changes: current === undefined ? undefined : changedLines(current, text) };
  });
}

/** In the order of their line numbers, so that a changed line follows its old version. */
function changedLines(before: string, after: string): string[] {
  const onlyIn = (text: string, other: string, sign: string) => {
    const shared = new Set(other.split('\n'));
    return text.split('\n').flatMap((line, place) => (shared.has(line) ? [] : { place, line: `${sign} ${line}` }));
  };
  const changes = [...onlyIn(before, after, '-'), ...onlyIn(after, before, '+')];
  return changes.sort((a, b) => a.place - b.place).map(({ line }) => line);
}
