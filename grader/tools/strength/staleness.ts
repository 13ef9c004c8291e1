/** Whether the published numbers of a lab were measured on its current tests and programs. */
import { join } from 'node:path';
import { courseRoot, readProgram, readText, sourceHash, suiteHash } from '#grading';
import { knownProgramsHash } from './known-programs.ts';
import { shownHash, strengthFile } from './page.ts';

const commandOf = (lab: string): string => `\`npx lockstep strength ${lab.slice(0, 2)}\``;

/** The inputs whose current hash is not on the page. Empty if the page is up to date. */
export function changedInputs(page: string, lab: string, root: string): string[] {
  const hashes = {
    suite: suiteHash(lab, root),
    solution: sourceHash(readProgram(lab, { kind: 'solution' }, root, root)),
    'known programs': knownProgramsHash(lab, root),
  };
  const unwrapped = page.replace(/\s+/g, ' ');
  return Object.entries(hashes).flatMap(([name, hash]) =>
    unwrapped.includes(`${name} \`${shownHash(hash)}\``) ? [] : name,
  );
}

/** What is wrong, as a sentence. Undefined when the numbers are up to date. */
export async function staleness(lab: string, root: string = courseRoot): Promise<string | undefined> {
  const shown = strengthFile(lab);
  const file = readText(join(root, shown));
  if (file.kind !== 'text') return `${shown} is missing. Run ${commandOf(lab)} to write it.`;
  const changed = changedInputs(file.text, lab, root);
  if (changed.length === 0) return undefined;
  return `${shown} is stale (it does not match the current ${changed.join(', ')}). Run ${commandOf(lab)} to update it.`;
}

/** The page with a warning below its title if it is stale, and without one if it is not. */
export function withStaleMark(page: string, lab: string, root: string = courseRoot): string {
  const unmarked = page.replace(/^> \*\*Stale\.\*\*.*\n(>.*\n)*\n/m, '');
  if (changedInputs(page, lab, root).length === 0) return unmarked;
  const mark = `> **Stale.** These numbers were measured on an earlier version of this lab's tests or programs.
> Run ${commandOf(lab)} to measure them again.`;
  return unmarked.replace('\n\n', `\n\n${mark}\n\n`);
}
