/** Derives logbook entries and milestones from a report on the student's own program. */

import type { Manifest } from '../../grading/course/manifest.ts';
import { retriesOneSeed } from '../../grading/judge/kinds/quick.ts';
import type { GradeReport, TestResult } from '../../grading/judge/report.ts';
import { isCutOff } from '../../grading/judge/verdict.ts';
import {
  brokenRule,
  currentStep,
  failedBefore,
  type Logbook,
  type LogbookEntry,
  partsDone,
  withEntries,
} from '../../grading/loader/logbook.ts';
import { isPartDone, isWhole } from '../../grading/work/parts-done.ts';
import type { Milestone } from '../../views/reports/milestone.ts';
import { isWaiting, nextStepOf } from '../../views/reports/next-step.ts';
import { isBlocked } from '../../views/reports/problems.ts';

/** The tests in which the program did something wrong, or never became idle. */
export const failedIn = (report: GradeReport | undefined): readonly TestResult[] =>
  report?.tests.filter(
    ({ verdict, why }) => ['violated', 'threw', 'todo', 'stopped'].includes(verdict) || isCutOff(why),
  ) ?? [];

/**
 * Records the failures that quick runs must retry. Quick runs always include every scenario and property test in full,
 * and the first seed of each storm.
 */
export const failureEntries = (lab: string, failed: readonly TestResult[]): LogbookEntry[] =>
  failed
    .filter(
      ({ kind, why, verdict, failingSeed }) =>
        kind !== 'scenario' &&
        kind !== 'property-test' &&
        why !== 'not-run' &&
        why !== 'flood' &&
        (verdict !== 'todo' || kind === 'sweep' || (failingSeed ?? 1) > 1),
    )
    .map(({ id, kind, failingSeed }) => ({
      kind: 'failed',
      lab,
      test: id,
      seed: retriesOneSeed(kind) ? failingSeed : null,
    }));

export function achievementsOf(
  report: GradeReport,
  lab: Manifest,
  labs: readonly Manifest[],
  logbook: Logbook,
): { readonly entries: readonly LogbookEntry[]; readonly milestone: Milestone } {
  const before = partsDone(logbook, lab.id);
  // The steps that cannot run have not been checked, so the student stays where they were.
  const graded = isWhole(report) && !isBlocked(report) ? report.parts : [];
  const parts = graded.flatMap((part) => {
    const isDone = isPartDone(report, part, before);
    return isDone === undefined || isDone === before.includes(part.id)
      ? []
      : [{ kind: 'done', lab: lab.id, part: part.id, isDone } as const];
  });
  const broken = graded.flatMap(({ id: part }) => {
    const rule = ruleToFix(report, part);
    return rule === brokenRule(logbook, lab.id, part) ? [] : [{ kind: 'broken', lab: lab.id, part, rule } as const];
  });
  const steps = graded.flatMap(({ id: part }): LogbookEntry[] => {
    const next = nextStepOf(report, part);
    const step = next?.isNext || next?.isAttempted ? { id: next.id, about: next.about } : undefined;
    const logged = currentStep(logbook, lab.id, part);
    return step?.id === logged?.id && step?.about === logged?.about ? [] : [{ kind: 'step', lab: lab.id, part, step }];
  });
  const fixed = failedBefore(logbook, lab.id)
    .filter(({ test }) => report.tests.some(({ id, verdict }) => id === test && verdict === 'passed'))
    .map(({ test }): LogbookEntry => ({ kind: 'failed', lab: lab.id, test }));
  // Only a quick run retries the recorded seed.
  const failures = report.seeds.kind === 'quick' ? fixed : failureEntries(lab.id, failedIn(report));
  const entries = [...parts, ...broken, ...steps, ...(isWhole(report) ? failures : [])];
  const fresh = parts.filter(({ isDone }) => isDone).map(({ part }) => part);
  const done = partsDone(withEntries(logbook, entries), lab.id);
  return { entries, milestone: { lab, fresh, done, nextLab: labs.find(({ id }) => id > lab.id) } };
}

/** The rule that the part's hints should be about, unless a step comes first. */
function ruleToFix(report: GradeReport, part: string): string | undefined {
  if (report.unstarted.includes(part) || isWaiting(report, part) || nextStepOf(report, part)?.comesFirst)
    return undefined;
  const first = report.failures.find((it) => it.part === part);
  return first?.verdict === 'violated' ? first.id : undefined;
}
