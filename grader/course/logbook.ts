/**
 * The student's logbook: the current lab, the parts that are done and the hints that were used. It is plain text with one entry
 * per line, so that Git can merge it. Lines that are no entry stay as they are. Nothing here writes, and no verdict depends on it.
 */
export const logbookPath = 'labs/logbook.txt';

/** The text of the file; '' while there is none. */
export type Logbook = string;

export type LogbookEntry =
  | { readonly kind: 'current'; readonly lab: string }
  | { readonly kind: 'done'; readonly lab: string; readonly part: string; readonly isDone: boolean }
  | { readonly kind: 'hints'; readonly lab: string; readonly part: string; readonly used: number };

const head =
  '# Where you are in the course. Lockstep writes this file; commit it with your work. It decides no points.';

const linesOf = (logbook: Logbook): string[] => (logbook.trim() === '' ? [] : logbook.trimEnd().split(/\r?\n/));
const begins = (line: string, words: string): boolean => `${line.trim()} `.startsWith(`${words} `);

/** What follows these words, in each line that begins with them. */
const valuesOf = (logbook: Logbook, words: string): string[] =>
  linesOf(logbook).flatMap((line) => (begins(line, words) ? [line.trim().slice(words.length).trim()] : []));

export const currentLab = (logbook: Logbook): string | undefined => valuesOf(logbook, 'current').at(-1);

export const partsDone = (logbook: Logbook, lab: string): readonly string[] => valuesOf(logbook, `done ${lab}`);

export const hintsUsed = (logbook: Logbook, lab: string, part: string): number =>
  Math.max(0, ...valuesOf(logbook, `hints ${lab} ${part}`).map((used) => Number.parseInt(used, 10) || 0));

export function withEntries(logbook: Logbook, entries: readonly LogbookEntry[]): Logbook {
  let lines = logbook.trim() === '' ? [head] : linesOf(logbook);
  for (const entry of entries) {
    const words = entry.kind === 'current' ? 'current' : `${entry.kind} ${entry.lab} ${entry.part}`;
    const place = lines.findIndex((line) => begins(line, words));
    lines = lines.filter((line) => !begins(line, words));
    if (entry.kind === 'done' && !entry.isDone) continue;
    const value = entry.kind === 'current' ? ` ${entry.lab}` : entry.kind === 'hints' ? ` ${entry.used}` : '';
    lines.splice(place < 0 ? lines.length : place, 0, words + value);
  }
  return `${lines.join('\n')}\n`;
}
