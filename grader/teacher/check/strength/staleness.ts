/**
 * Whether a lab still behaves as it did when its strength was measured. Its verdicts.txt stands for its behaviour, so a
 * change to the simulator can make a page stale, and a change to a comment cannot.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { hashFiles } from '../../../grading/loader/hash.ts';
import { readText } from '../../../grading/loader/read-text.ts';
import { verdictsFile } from '../verdicts.ts';
import { type Measurement, strengthFile } from './page.ts';

const commandOf = (lab: string): string => `\`npx lockstep strength ${lab.slice(0, 2)}\``;

/** The order of the programs and the explanation at the top do not count. */
function hashOfVerdicts(verdicts: string): string {
  const lines = verdicts.split(/\r?\n/).filter((line) => line !== '' && !line.startsWith('#'));
  return hashFiles(new Map([['verdicts', lines.sort().join('\n')]])).slice(0, 12);
}

/** The text of the lab's verdicts.txt; empty if there is none. */
export function recordedVerdicts(lab: string, root: string): string {
  const file = readText(join(root, verdictsFile(lab)));
  return file.kind === 'text' ? file.text : '';
}

/** Describes a measurement that starts now. */
export function measurementOf(lab: string, root: string): Measurement {
  const git = spawnSync('git', ['describe', '--always', '--dirty', '--exclude=*', '--abbrev=8'], {
    cwd: root,
    encoding: 'utf8',
  });
  return {
    day: new Date().toISOString().slice(0, 10),
    commit: git.status === 0 ? git.stdout.trim() : undefined,
    verdictsHash: hashOfVerdicts(recordedVerdicts(lab, root)),
  };
}

export const isStale = (page: string, verdicts: string): boolean => !page.includes(`\`${hashOfVerdicts(verdicts)}\``);

/** What is wrong with the page of a lab that has these verdicts, as a sentence. Undefined if it is up to date. */
export function staleness(lab: string, verdicts: string, root: string): string | undefined {
  const shown = strengthFile(lab);
  const file = readText(join(root, shown));
  if (file.kind !== 'text') return `${shown} is missing. Run ${commandOf(lab)} to write it.`;
  return isStale(file.text, verdicts) ? `${shown} is stale. Run ${commandOf(lab)} to measure again.` : undefined;
}

/** Path → the page, with a warning below its title if and only if it is stale. Empty if the lab has no page. */
export function markedPage(lab: string, root: string): Map<string, string> {
  const path = strengthFile(lab);
  const file = readText(join(root, path));
  if (file.kind !== 'text') return new Map();
  const unmarked = file.text.replace(/^> \*\*Stale\.\*\*.*\n(>.*\n)*\n/m, '');
  if (!isStale(unmarked, recordedVerdicts(lab, root))) return new Map([[path, unmarked]]);
  const mark = `> **Stale.** These numbers were measured before the lab's current verdicts were recorded.
> Run ${commandOf(lab)} to measure them again.`;
  return new Map([[path, unmarked.replace('\n\n', `\n\n${mark}\n\n`)]]);
}
