/** What is left of a student's grading for the tables of the class, and what a person should look at. */

import type { GradeReport, PartResult, PropertyResult } from '../../judge/report.ts';
import { verdictWords } from '../../reports/style.ts';
import { GAVE_UP } from '../../sandbox/build/source-file.ts';
import { harmless } from '../../trace/text.ts';
import type { Submission } from '../submissions/collect.ts';

export type Score = Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf' | 'parts'>;

/** `refused`: the upload cannot be graded. `failed`: the grader is at fault. `why`: a sentence. */
export interface NoGrade {
  readonly kind: 'refused' | 'failed';
  readonly why: string;
}

/** Kind → its words in a table, and the heading of its section for the teacher. The most urgent stands first. */
export const concerns = {
  refused: ['no grade', 'No grade: the upload cannot be graded'],
  failed: ['grader failed', 'No grade: the grader has failed. The next run tries again'],
  stopped: ['stopped', 'The program had to be stopped. This may depend on the machine: the next run tries again'],
  open: ['not established', 'Points are missing, but no mistake was found in that part'],
  rejected: ['cannot run', 'Files that cannot run. Their tests give no points, although the mistake may be small'],
  zero: ['no points', 'No points at all. Is this the skeleton, or the wrong version?'],
  choice: ['several tries', 'More than one version was handed in'],
  hidden: ['not established', 'Rules that are not established, perhaps because of a mistake in the same part'],
} as const;

export interface Concern {
  readonly kind: keyof typeof concerns;
  readonly text: string;
}

export interface Result extends Omit<Submission, 'found'> {
  /** Undefined is not zero: a person must decide. */
  readonly score: Score | undefined;
  readonly concerns: readonly Concern[];
}

export function resultOf({ found: upload, ...student }: Submission, found: GradeReport | NoGrade): Result {
  if ('why' in found)
    return { ...student, score: undefined, concerns: [{ kind: found.kind, text: harmless(found.why) }] };
  const { points, of, bonus, bonusOf, parts, problems } = found;
  // The others have concerns of their own.
  const first = parts.flatMap(({ properties }) => properties).find((it) => it.verdict !== 'rejected' && !isOpen(it));
  const all: Concern[] = [
    ...parts.flatMap(concernsOf),
    ...(points + bonus === 0 && first
      ? [{ kind: 'zero' as const, text: `${first.id}, ${verdictWords[first.verdict]}: ${first.because}` }]
      : []),
    ...problems
      .filter((it, place) => problems.findIndex(({ file }) => file === it.file) === place)
      .map(({ file, line, text }) => ({
        kind: text === GAVE_UP ? ('stopped' as const) : ('rejected' as const),
        text: `${file}${line ? `:${line}` : ''}: ${text}.`,
      })),
    ...(upload.kind === 'found' ? upload.choices : []).map((text) => ({ kind: 'choice' as const, text })),
  ];
  const inOrder = Object.keys(concerns).flatMap((kind) => all.filter((it) => it.kind === kind));
  return {
    ...student,
    score: { points, of, bonus, bonusOf, parts },
    concerns: inOrder.map(({ kind, text }) => ({ kind, text: harmless(text) })),
  };
}

/** Nothing shows that the program breaks the rule, and yet it earns nothing. */
export const isOpen = ({ verdict }: PropertyResult): boolean => verdict === 'not-established' || verdict === 'stopped';

export const openPoints = ({ parts }: Score): number =>
  parts.flatMap(({ properties }) => properties.filter(isOpen)).reduce((sum, { of }) => sum + of, 0);

function concernsOf({ id, properties }: PartResult): Concern[] {
  const hasMistake = properties.some((it) => it.verdict !== 'passed' && !isOpen(it));
  return properties.filter(isOpen).map((it) => ({
    kind: it.verdict === 'stopped' ? 'stopped' : hasMistake ? 'hidden' : 'open',
    text: `part ${id}, ${it.id}, ${it.of} ${it.of === 1 ? 'point' : 'points'}: ${it.because}`,
  }));
}
