/**
 * Splits a report into topics: the things to do, most important first. A report shows the first in full, and `watch`
 * shows one at a time.
 */

import type { Failure, GradeReport, NextStep, PartResult } from '../../grading/judge/report.ts';
import { isWaiting, mayBeOtherDesign, nextStepOf, placeOfStep } from './next-step.ts';
import { isBlocked, lacksOnlyOptionalFiles, problemsOf, showsOnlyProblems } from './problems.ts';
import { standingOf } from './style.ts';
import { isUnstarted, isUntouched, testsOfPart, todosOf } from './unstarted.ts';

/** `id` is stable from one report to the next. `where` is a location in the hand-in files. */
export type Topic = {
  readonly id: string;
  readonly where?: { readonly file: string; readonly line: number } | null | undefined;
} & (
  | { readonly kind: 'problems'; readonly part?: undefined }
  | { readonly kind: 'failure'; readonly part: PartResult; readonly failure: Failure }
  | { readonly kind: 'next-step'; readonly part: PartResult; readonly step: NextStep }
  /** `todo`: a Todo was reached. `open`: points are missing, and no run shows why. `bonus`: it has not been started. */
  | { readonly kind: 'todo' | 'open' | 'bonus'; readonly part: PartResult }
);

/** The failure that a topic shows: its own, or that of its step's check. */
export function failureOf(topic: Topic): Failure | undefined {
  if (topic.kind === 'failure') return topic.failure;
  return topic.kind === 'next-step' ? topic.step.failure : undefined;
}

/**
 * The failures are in the report's order. Compile problems precede them if they cost required points, and otherwise
 * follow those that do.
 * `named`: the id of a failure that the reader has asked for, which is a topic even if its part waits.
 */
export function topicsOf(report: GradeReport, named?: string): readonly Topic[] {
  const [problem] = problemsOf(report);
  const others = otherTopics(report, named);
  if (problem === undefined || lacksOnlyOptionalFiles(report)) return others;
  const topic = { kind: 'problems', id: 'problems', where: problem } as const;
  if (showsOnlyProblems(report)) return [topic, ...others.filter(({ id }) => id === named)];
  // The steps that cannot run have not been checked, so no later step is known to be the next.
  if (isBlocked(report)) return [topic, ...others.filter((it) => it.kind !== 'next-step' || it.step.isAttempted)];
  return others.toSpliced(others.findLastIndex(({ part }) => !part?.bonus) + 1, 0, topic);
}

function otherTopics(report: GradeReport, named: string | undefined): Topic[] {
  const topics = report.failures.flatMap((failure): Topic[] => {
    const { id, where, verdict } = failure;
    const part = report.parts.find((it) => it.id === failure.part);
    if (part === undefined) return [];
    if (verdict !== 'todo')
      return isUnstarted(report, part) && id !== named ? [] : [{ kind: 'failure', id, part, failure, where }];
    return todosOf(report, part)[0] === failure ? [{ kind: 'todo', id: part.id, part, where }] : [];
  });
  // A skeleton has made no mistakes.
  if (isUntouched(report))
    return withNextSteps(
      report,
      topics.filter(({ kind }) => kind === 'todo'),
    );
  for (const part of report.parts) {
    const kind = silentKindOf(report, part);
    if (kind === undefined) continue;
    const later = topics.findIndex((it) => it.part && it.part.id > part.id && (it.kind === 'todo' || it.part.bonus));
    topics.splice(later < 0 ? topics.length : later, 0, { kind, id: part.id, part });
  }
  return withNextSteps(report, topics, named);
}

/**
 * A part that waits has no topic but its step. While the student follows the lesson, a step comes before its part's
 * failures; otherwise it follows them. A later part gets no step until it has been started.
 */
function withNextSteps(report: GradeReport, others: readonly Topic[], named?: string): Topic[] {
  const isReplaced = ({ kind, part }: Topic) =>
    part !== undefined &&
    (isWaiting(report, part.id) || (kind !== 'failure' && nextStepOf(report, part.id)?.todos.length));
  const topics = others.filter((topic) => topic.id === named || !isReplaced(topic));
  for (const part of report.parts) {
    const step = nextStepOf(report, part.id);
    if (step === undefined) continue;
    const isTooEarly = report.nextSteps?.some((it) => it.part < part.id && !mayBeOtherDesign(report, it));
    if (isUnstarted(report, part) && (isTooEarly || !step.comesFirst)) continue;
    const isBefore = ({ part: other }: Topic) =>
      other !== undefined && (other.id < part.id || (other.id === part.id && !step.comesFirst));
    const topic = { kind: 'next-step', id: step.id, part, step, where: placeOfStep(step) } as const;
    topics.splice(topics.findLastIndex(isBefore) + 1, 0, topic);
  }
  return topics;
}

/** Whether nothing is left but bonus parts that have not been started. */
export function isDone(report: GradeReport): boolean {
  const isOptional = ({ part }: Topic) => part?.bonus === true && report.unstarted.includes(part.id) && report.of > 0;
  return topicsOf(report).every(isOptional);
}

/** The topic for a part that is missing points although none of its tests has a failure to show. */
function silentKindOf(report: GradeReport, part: PartResult): 'open' | 'bonus' | undefined {
  if (isUnstarted(report, part)) return part.bonus && todosOf(report, part).length === 0 ? 'bonus' : undefined;
  const hasFailed = testsOfPart(report, part).some(
    ({ verdict, why }) =>
      why === 'endless' || why === 'flood' || !['passed', 'remark', 'not-established'].includes(verdict),
  );
  return !hasFailed && openRules(part).length > 0 ? 'open' : undefined;
}

export const openRules = ({ properties }: PartResult) =>
  properties.filter((rule) => rule.points < rule.of && standingOf(rule) === 'not-established');
