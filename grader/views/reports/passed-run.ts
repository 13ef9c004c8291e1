/** Chooses the run that a success offers to show. */
import type { GradeReport } from '../../grading/judge/report.ts';
import { isDone, topicsOf } from './topics.ts';

/** The id of a test of the part that has passed. A hand-written run is the easiest to follow. */
function passedTestOfPart({ tests }: GradeReport, part: string): string | undefined {
  const passed = tests.filter((it) => it.part === part && it.verdict === 'passed');
  return (passed.find(({ kind }) => kind === 'scenario') ?? passed.find(({ kind }) => kind === 'storm'))?.id;
}

/** The id of the check that this step has passed. If its part passes without any checks, that of one of its tests. */
export function passedTestOfStep(report: GradeReport, id: string): string | undefined {
  const step = report.lesson?.steps.find((it) => it.id === id);
  return step?.isDone ? (step.passedCheck ?? passedTestOfPart(report, id.charAt(0))) : undefined;
}

/** The id of a check or test of the latest work. Undefined if something fails, or if only one test was asked for. */
export function passedTestOf(report: GradeReport): string | undefined {
  if (report.asked.test !== null || report.seeds.kind === 'official') return undefined;
  if (isDone(report)) {
    const started = report.parts.filter(({ id }) => !report.unstarted.includes(id));
    return started.flatMap(({ id }) => passedTestOfPart(report, id) ?? []).at(-1);
  }
  const [topic] = topicsOf(report);
  if (topic?.kind !== 'next-step' || topic.step.isAttempted) return undefined;
  const previous = report.lesson?.steps.findLast(({ id }) => id < topic.id);
  return previous && passedTestOfStep(report, previous.id);
}
