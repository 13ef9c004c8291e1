/** Checks that a lab's lesson, todos and step checks agree, and that each check tells its step from the one before. */

import { partOfStep, stepInHeading, stepsOf, stepTodosIn } from '../../grading/course/lesson-steps.ts';
import type { LessonStep } from '../../grading/course/suite.ts';
import { loadSuite, stepsEntry } from '../../grading/loader/load-suite.ts';
import { loadStepEdits } from '../../grading/loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { courseText } from './generated.ts';
import type { LabCheck } from './lab-check.ts';

const stepsOfLab = async (lab: string): Promise<LessonStep[]> => stepsOf((await loadSuite(lab)).stepChecks ?? []);

/** The problems that are visible without running anything. A lab need not have steps. */
export async function stepProblems(lab: string): Promise<string[]> {
  const entry = stepsEntry(lab, courseRoot);
  if (entry === undefined) return [];
  const ids = (await stepsOfLab(lab)).map(({ id }) => id);
  const lesson = `labs/${lab}/README.md`;
  const bold = courseText(lesson)?.match(/\*\*[^*]+\*\*/g) ?? [];
  const todos = stepTodosIn(readProgram(lab, { kind: 'skeleton' }).files);
  const compare = (what: string, named: readonly string[]) => [
    ...ids.filter((id) => !named.includes(id)).map((id) => `Step ${id} has no ${what}.`),
    ...named.filter((id) => !ids.includes(id)).map((id) => `Step ${id} has a ${what}, but no check in ${entry}.`),
  ];
  return [
    ...compare(
      `bold heading in ${lesson}`,
      bold.flatMap((text) => stepInHeading(text.slice('**'.length)) ?? []),
    ),
    ...compare(
      'todo in the skeleton',
      todos.map(({ step }) => step),
    ),
    ...compare(
      `diff in solutions/${lab}/evidence/steps.diff`,
      loadStepEdits(lab).map(({ step }) => step),
    ),
    ...todos
      .filter(({ text }) => /\b[A-Z]\d:/.test(text))
      .map(({ file, line }) => `labs/${lab}/${file}:${line} has one todo for several steps. Give each its own.`),
  ];
}

/** The solution has no next step, the skeleton has done none, and the solution cut off before a step names that one. */
export async function checkSteps({ manifest, grade, say, isFull }: Omit<LabCheck, 'tests'>): Promise<void> {
  const steps = await stepsOfLab(manifest.id);
  if (steps.length === 0) return;
  const expectNext = async (label: string, source: ProgramSource, wanted: string | undefined, part?: string) => {
    const asked = part === undefined ? { onlySteps: true } : { part, quick: true, failFast: true, show: undefined };
    const report = await grade(source, asked);
    if (typeof report === 'string') return say(false, `${label}: ${report}`);
    const [next] = report.nextSteps ?? [];
    const found = next === undefined ? 'no step is next.' : `${next.id} is next. ${next.failure.because}`;
    if (next?.id !== wanted) return say(false, `${label}: ${wanted ?? 'no step'} should be next, but ${found}`);
    const early = report.nextSteps?.find(({ done }) => source.kind === 'skeleton' && done.length > 0);
    if (early !== undefined) return say(false, `${label}: it passes the checks of step ${early.done[0]}.`);
    // An exception would fail any check, so it shows nothing about this one.
    say(next?.failure.verdict !== 'threw', `${label}: ${found}`);
  };
  await expectNext('solution', { kind: 'solution' }, undefined);
  await expectNext('skeleton', { kind: 'skeleton' }, steps[0]?.id);
  for (const { id } of steps) {
    const source = { kind: 'before-step', id } as const;
    await expectNext(`solution before step ${id}`, source, id);
    // A student hears of a step only if the part's tests notice that it is missing.
    if (isFull) await expectNext(`solution before step ${id}, in a quick run`, source, id, partOfStep(id));
  }
}
