/** Says how far a program has got in the lesson, and what its next step still lacks. */
import type { Failure, GradeReport, NextStep } from '#grading';
import { gradeCommand, lessonPath, sourceFolder } from './commands.ts';
import {
  callLines,
  causeLines,
  command,
  finalStateLines,
  header,
  labelled,
  labelOf,
  runLines,
} from './counterexample.ts';
import type { Style } from './style.ts';

/** "A1 to A3 work. Next: A4." */
export function stepWords({ id, done }: NextStep): string {
  const next = `Next: ${id}.`;
  if (done.length === 0) return next;
  if (done.length === 1) return `${done[0]} works. ${next}`;
  return `${done[0]} ${done.length === 2 ? 'and' : 'to'} ${done.at(-1)} work. ${next}`;
}

export const nextStepOf = ({ nextSteps }: GradeReport, part: string): NextStep | undefined =>
  nextSteps?.find((it) => it.part === part);

/** Whether the part is still being written. Its tests are then expected to fail. */
export const isUnfinished = (report: GradeReport, part: string): boolean =>
  nextStepOf(report, part)?.comesFirst ?? false;

/** An unfinished part violates rules because of the steps that it lacks, so those failures are not worth listing. */
export const isExpected = (report: GradeReport, { verdict, part }: Failure): boolean =>
  verdict === 'violated' && isUnfinished(report, part);

/** The line to open in an editor. */
export const placeOfStep = ({ failure, todos, file }: NextStep): { file: string; line: number } =>
  failure.where ?? todos[0] ?? { file, line: 1 };

interface StepOptions {
  readonly diagrams?: boolean;
  readonly showsRun?: boolean;
  readonly engineNote: string | undefined;
  /** The lines about warnings and type errors. */
  readonly diagnostics: readonly string[];
}

export function nextStepLines(report: GradeReport, step: NextStep, style: Style, options: StepOptions): string[] {
  const isBonus = report.parts.some(({ id, bonus }) => id === step.part && bonus);
  const words = [
    header([`Part ${step.part}`, ...(isBonus ? ['optional'] : []), stepWords(step)].join(` ${style.dot} `), style),
    ...labelled(`Step ${step.id}`, step.title, style),
    ...checkLines(report, step, style, options),
    ...options.diagnostics,
    ...workLines(report, step, style),
    ...command('Lesson', lessonPath(report.lab.id), style),
  ];
  if (report.unstarted.includes(step.part)) return words;
  words.push(...command('Rerun', gradeCommand(report, `--test ${step.check.id}`), style));
  const { counterexample } = step.failure;
  words.push(...callLines(counterexample?.call, style));
  if (!counterexample?.events.length || options.showsRun === false) return words;
  if (options.diagrams === false) return [...words, ...finalStateLines(counterexample, style)];
  return [...words, '', ...runLines(counterexample, style)];
}

/** Why the check does not pass. A todo is listed with the work that is left. */
function checkLines(report: GradeReport, { failure, check }: NextStep, style: Style, { engineNote }: StepOptions) {
  const { id, verdict, because, where, counterexample } = failure;
  if (verdict === 'todo') return labelled('Not yet', 'The check of this step stops at a todo.', style);
  const isOwnRule = check.id.startsWith(id);
  if (isOwnRule || counterexample === null) return labelled('Not yet', because, style);
  return [
    ...labelled(labelOf(verdict, counterexample), because, style, verdict),
    ...(engineNote === undefined ? [] : labelled('Node.js says', engineNote, style)),
    ...(where === null ? [] : command('Where', pathOf(report, `${where.file}:${where.line}`), style)),
    ...causeLines(counterexample, style),
  ];
}

function workLines(report: GradeReport, { todos, file, failure }: NextStep, style: Style): string[] {
  const { verdict, where, because } = failure;
  // The check may also stop at a todo that an earlier step has left behind, or at one of the student's own.
  const isListed = todos.some((it) => it.file === where?.file && it.line === where.line);
  const all = verdict === 'todo' && where !== null && !isListed ? [{ ...where, text: because }, ...todos] : todos;
  if (all.length === 0) return where === null ? command('Work in', pathOf(report, file), style) : [];
  return all.flatMap((it) => [
    ...command('Write', pathOf(report, `${it.file}:${it.line}`), style),
    ...labelled('', it.text, style),
  ]);
}

const pathOf = ({ lab, program }: GradeReport, file: string): string => `${sourceFolder(lab.id, program)}/${file}`;
