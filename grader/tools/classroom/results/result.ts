/** A student's report, reduced to what the class tables need and what a person should review. */

import { harmless } from '#engine';
import type { GradeReport, PartResult, PropertyResult } from '#grading';
import { GAVE_UP, pointsOf } from '#grading';
import { verdictWords } from '#views';
import type { Submission } from '../submissions/collect.ts';

export type Score = Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf' | 'parts'>;

/** `refused`: the upload cannot be graded. `failed`: the grader is to blame. `why` is a sentence. */
export interface NoGrade {
  readonly kind: 'refused' | 'failed' | 'slow';
  readonly why: string;
}

/** Kind → its label in a table, and the heading of its section for the teacher. Most urgent first. */
export const concerns = {
  refused: ['no grade', 'No grade: the upload cannot be graded'],
  failed: ['grader failed', 'No grade: the grader failed. The next run will retry'],
  slow: ['too slow', 'No grade: the program takes too long, although it may be correct'],
  stopped: ['stopped', 'The program had to be stopped. This may depend on the machine, so the next run will retry'],
  open: ['not established', 'Points are missing, but no mistake was found in that part'],
  rejected: ['cannot run', 'Files that cannot run. Their tests earn no points, even if the mistake is small'],
  zero: ['no points', 'No points at all. Is this the skeleton, or the wrong version?'],
  choice: ['several versions', 'More than one version was handed in'],
  ignored: ['ignored files', 'Graded, but the upload also has links or archives that were not read'],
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
    ...(upload.kind === 'found' ? upload.remarks : []).map((text) => ({ kind: 'ignored' as const, text })),
  ];
  const inOrder = Object.keys(concerns).flatMap((kind) => all.filter((it) => it.kind === kind));
  return {
    ...student,
    score: { points, of, bonus, bonusOf, parts },
    concerns: inOrder.map(({ kind, text }) => ({ kind, text: harmless(text) })),
  };
}

/** No violation of the rule was seen, but it still earns no points. */
export const isOpen = ({ verdict, of }: PropertyResult): boolean =>
  of > 0 && (verdict === 'not-established' || verdict === 'stopped');

export const openPoints = ({ parts }: Score): number =>
  parts.reduce((sum, part) => sum + pointsOf(part, isOpen) - part.points, 0);

function concernsOf({ id, properties, cap }: PartResult): Concern[] {
  const hasMistake = cap?.cause === 'exception' || properties.some((it) => it.points < it.of && !isOpen(it));
  return properties.filter(isOpen).map((it) => ({
    kind: it.verdict === 'stopped' ? 'stopped' : hasMistake ? 'hidden' : 'open',
    text: `part ${id}, ${it.id}, ${it.of} ${it.of === 1 ? 'point' : 'points'}: ${it.because}`,
  }));
}
