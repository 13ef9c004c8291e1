/** Checks, without running anything, that a lab's lesson, todos, step checks and known programs agree. */
import { lessonFor, parseLesson, type StepText } from '../../grading/course/lesson.ts';
import { stepsOf, stepTodosIn } from '../../grading/course/lesson-steps.ts';
import type { StepCheck } from '../../grading/course/suite.ts';
import { loadSuite, stepsEntry } from '../../grading/loader/load-suite.ts';
import { loadMistakes, loadStepEdits } from '../../grading/loader/load-variants.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { commandIn } from '../../web/lab/commands.ts';

/** `markdown`: the lesson. Returns one sentence for each problem. A lab need not have steps. */
export async function lessonProblems(lab: string, markdown: string): Promise<string[]> {
  const entry = stepsEntry(lab, courseRoot);
  if (entry === undefined) return [];
  const { stepChecks = [] } = await loadSuite(lab);
  const ids = stepsOf(stepChecks).map(({ id }) => id);
  const path = `labs/${lab}/README.md`;
  const { steps } = parseLesson(markdown, 'terminal');
  const todos = stepTodosIn(readProgram(lab, { kind: 'skeleton' }).files);
  const compare = (what: string, named: readonly string[]) => [
    ...without(ids, named).map((id) => `Step ${id} has no ${what}.`),
    ...without(named, ids).map((id) => `Step ${id} has a ${what}, but no check in ${entry}.`),
  ];
  const listed = steps.flatMap(({ id, mistakes }) => mistakes.map(({ title }) => `${id}: ${title}`));
  const known = loadMistakes(lab).map(({ id }) => id);
  const evidence = `solutions/${lab}/evidence`;
  return [
    ...compare(
      `heading of the form "### A1 · Title" in ${path}`,
      steps.map(({ id }) => id),
    ),
    ...compare(
      'todo in the skeleton',
      todos.map(({ step }) => step),
    ),
    ...compare(
      `diff in ${evidence}/steps.diff`,
      loadStepEdits(lab).map(({ id }) => id),
    ),
    ...todos
      .filter(({ text }) => /\b[A-Z]\d:/.test(text))
      .map(({ file, line }) => `labs/${lab}/${file}:${line} has one todo for several steps. Give each its own.`),
    ...without(listed, known).map((id) => `The common mistake "${id}" has no program in ${evidence}/mistakes.diff.`),
    ...without(known, listed).map((id) => `${evidence}/mistakes.diff has "${id}", which ${path} does not list.`),
    ...[...steps.flatMap((step) => stepProblems(step, stepChecks)), ...readerProblems(markdown, lab)].map(
      (problem) => `${path}: ${problem}`,
    ),
  ];
}

const without = (all: readonly string[], others: readonly string[]) => all.filter((it) => !others.includes(it));

function stepProblems({ id, title, hints, mistakes }: StepText, checks: readonly StepCheck[]): string[] {
  const problems = new Set<string>();
  const titles = [...mistakes, ...hints].map((it) => it.title);
  if (hints.length === 0) problems.add(`step ${id} has no hints.`);
  if (new Set(titles).size < titles.length) problems.add(`two hints or mistakes of step ${id} have the same title.`);
  for (const { step, about } of checks.filter((check) => check.step.id === id)) {
    if (step.title !== title) problems.add(`step ${id} is called "${title}", but its checks say "${step.title}".`);
    if (about !== undefined && !titles.includes(about))
      problems.add(`step ${id} has no hint or mistake "${about}", which one of its checks is about.`);
  }
  return [...problems];
}

/** A reader of the page must see no command, except those that become buttons. */
function readerProblems(markdown: string, lab: string): string[] {
  const page = lessonFor(markdown, 'page');
  const withoutButtons = page.replace(/^ *```\w*\n *(.+)\n *```$/gm, (block, line) =>
    commandIn(line, lab) ? '' : block,
  );
  return [
    ...(page.match(/<!--\s*\/?(terminal|page)\b.*/g) ?? []).map(
      (it) => `"${it}" is misspelt, or lacks its other half.`,
    ),
    ...(withoutButtons.match(/\bnp[mx]\s[^`\n]*/g) ?? []).map(
      (it) => `a reader of the page cannot run "${it}". Put it between <!-- terminal --> and <!-- /terminal -->.`,
    ),
  ];
}
