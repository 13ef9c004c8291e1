/**
 * The student's logbook: the current lab, the finished parts, the hints used, the rules and steps to fix, and the
 * failures that only longer runs have found. It is a text file with one entry per line, so that Git can merge it. Lines
 * that are not entries are preserved. Nothing here writes to disk, and no full run depends on the logbook.
 */
export const logbookPath = 'labs/logbook.txt';

/** The text of the file; '' if it does not exist yet. */
export type Logbook = string;

/** See `NextStep`. */
interface LoggedStep {
  readonly id: string;
  readonly about?: string | undefined;
}

export type LogbookEntry =
  | { readonly kind: 'current'; readonly lab: string }
  | { readonly kind: 'done'; readonly lab: string; readonly part: string; readonly isDone: boolean }
  /** `hints`: see `Hints.id`. */
  | { readonly kind: 'hints'; readonly lab: string; readonly hints: string; readonly used: number }
  /** The most important rule that the part violated when it was last graded; undefined if there was none. */
  | { readonly kind: 'broken'; readonly lab: string; readonly part: string; readonly rule: string | undefined }
  /** The step to work on when the part was last graded; undefined if there was none. */
  | { readonly kind: 'step'; readonly lab: string; readonly part: string; readonly step: LoggedStep | undefined }
  /** `seed`: null if the test has none; undefined once the test passes. */
  | { readonly kind: 'failed'; readonly lab: string; readonly test: string; readonly seed?: number | null };

const head =
  '# Your progress in the course. Lockstep writes this file; commit it with your work. It does not affect your points.';

const linesOf = (logbook: Logbook): string[] => (logbook.trim() === '' ? [] : logbook.trimEnd().split(/\r?\n/));
const begins = (line: string, prefix: string): boolean => `${line.trim()} `.startsWith(`${prefix} `);

/** What follows this prefix, in each line that starts with it. */
const valuesOf = (logbook: Logbook, prefix: string): string[] =>
  linesOf(logbook).flatMap((line) => (begins(line, prefix) ? [line.trim().slice(prefix.length).trim()] : []));

export const currentLab = (logbook: Logbook): string | undefined => valuesOf(logbook, 'current').at(-1);

export const partsDone = (logbook: Logbook, lab: string): readonly string[] => valuesOf(logbook, `done ${lab}`);

export const hintsUsed = (logbook: Logbook, lab: string, hints: string): number =>
  Math.max(0, ...valuesOf(logbook, `hints ${lab} ${hints}`).map((used) => Number.parseInt(used, 10) || 0));

/** Counts hints about the part as a whole and about each of its rules and steps. */
export function hintsUsedIn(logbook: Logbook, lab: string, part: string): number {
  const ids = new Set(valuesOf(logbook, `hints ${lab}`).map((value) => value.split(/\s/)[0] ?? ''));
  return [...ids].reduce((sum, id) => sum + (id.split('/')[0] === part ? hintsUsed(logbook, lab, id) : 0), 0);
}

export const brokenRule = (logbook: Logbook, lab: string, part: string): string | undefined =>
  valuesOf(logbook, `broken ${lab} ${part}`).at(-1);

export function currentStep(logbook: Logbook, lab: string, part: string): LoggedStep | undefined {
  const [, id, about] = /^([A-Z]\d)(?: (.+))?$/.exec(valuesOf(logbook, `step ${lab} ${part}`).at(-1) ?? '') ?? [];
  return id === undefined ? undefined : { id, about };
}

export const failedBefore = (
  logbook: Logbook,
  lab: string,
): { readonly test: string; readonly seed: number | null }[] =>
  valuesOf(logbook, `failed ${lab}`).map((value) => {
    const [test = '', seed = ''] = value.split(/\s+/);
    return { test, seed: /^\d{1,10}$/.test(seed) ? Number(seed) >>> 0 : null };
  });

export function withEntries(logbook: Logbook, entries: readonly LogbookEntry[]): Logbook {
  let lines = logbook.trim() === '' ? [head] : linesOf(logbook);
  for (const entry of entries) {
    const [prefix, value] = prefixAndValueOf(entry, logbook);
    const place = lines.findIndex((line) => begins(line, prefix));
    lines = lines.filter((line) => !begins(line, prefix));
    if (value !== undefined) lines.splice(place < 0 ? lines.length : place, 0, `${prefix} ${value}`.trimEnd());
  }
  return `${lines.join('\n')}\n`;
}

/** The prefix that identifies the entry's line, and the rest of the line (undefined if the line is to be removed). */
function prefixAndValueOf(entry: LogbookEntry, logbook: Logbook): [prefix: string, value: string | number | undefined] {
  const { kind, lab } = entry;
  switch (kind) {
    case 'current':
      return [kind, lab];
    case 'done':
      return [`${kind} ${lab} ${entry.part}`, entry.isDone ? '' : undefined];
    case 'hints': // more may have been used in another terminal
      return [`${kind} ${lab} ${entry.hints}`, Math.max(entry.used, hintsUsed(logbook, lab, entry.hints))];
    case 'broken':
      return [`${kind} ${lab} ${entry.part}`, entry.rule];
    case 'step':
      return [`${kind} ${lab} ${entry.part}`, entry.step && `${entry.step.id} ${entry.step.about ?? ''}`];
    case 'failed':
      return [`${kind} ${lab} ${entry.test}`, entry.seed === null ? '' : entry.seed];
    default:
      return kind satisfies never;
  }
}
