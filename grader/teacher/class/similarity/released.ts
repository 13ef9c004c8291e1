/** The note in which `handout` records the solutions that it has released, so that `class` can ignore their code. */
import { join } from 'node:path';
import { readText } from '../../../grading/loader/read-text.ts';
import { type Saved, save } from '../../../grading/loader/save.ts';

const NOTE = '.lockstep/released-solutions.txt';

/** Lab id → the day on which its solution was first handed out. */
export function releasesIn(root: string): Map<string, string> {
  const note = readText(join(root, NOTE));
  const lines = note.kind === 'text' ? [...note.text.matchAll(/^(\S+) (\d{4}-\d\d-\d\d)$/gm)] : [];
  return new Map(lines.map(([, lab = '', day = '']) => [lab, day]));
}

/** A solution stays in the note if a later copy omits it, since students may still have it. */
export function noteReleases(root: string, labs: readonly string[], day: string): Saved {
  const known = releasesIn(root);
  const fresh = labs.filter((lab) => day < (known.get(lab) ?? '9999')).map((lab) => [lab, day] as const);
  if (fresh.length === 0) return { kind: 'saved' };
  const text = [...new Map([...known, ...fresh])].map((line) => `${line.join(' ')}\n`).join('');
  return save(join(root, NOTE), text, { makeFolder: true, isDurable: true });
}
