/**
 * Splits a report into topics: the things to do, most important first. A report shows the first in full, and `watch`
 * shows one at a time.
 */

import type { Failure, GradeReport, NextStep, PartResult } from '../../grading/judge/report.ts';
import { isWaiting, mayBeOtherDesign, nextStepOf, placeOfStep } from './next-step.ts';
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
 * The compile problems come first, and then the failures in the report's order.
 * `named`: the id of a failure that the reader has asked for, which is a topic even if its part waits.
 */
export function topicsOf(report: GradeReport, named?: string): readonly Topic[] {
  const [problem] = report.problems;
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
  const all = withNextSteps(report, topics, named);
  return problem === undefined ? all : [{ kind: 'problems', id: 'problems', where: problem }, ...all];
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
    const isBlocked = report.nextSteps?.some((it) => it.part < part.id && !mayBeOtherDesign(report, it));
    if (isUnstarted(report, part) && (isBlocked || !step.comesFirst)) continue;
    const isBefore = ({ part: other }: Topic) =>
      other !== undefined && (other.id < part.id || (other.id === part.id && !step.comesFirst));
    const topic = { kind: 'next-step', id: step.id, part, step, where: placeOfStep(step) } as const;
    topics.splice(topics.findLastIndex(isBefore) + 1, 0, topic);
  }
  return topics;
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
