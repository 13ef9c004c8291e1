/**
 * Splits a report into topics: the things to do, most important first. A report shows the first in full, and `watch`
 * shows one at a time.
 */

import type { EngineNote, Failure, GradeReport, NextStep, PartResult, TypeProblem } from '#grading';
import { gradeCommand, lessonPath, sourceFolder } from './commands.ts';
import {
  causeLines,
  claimLines,
  command,
  counterexampleHeader,
  drawingLines,
  type FailedTest,
  factLines,
  failedTestOf,
  finalStateLines,
  header,
  labelled,
  publishedLines,
  readLines,
  ruleWords,
  runLines,
  runWords,
  stateLines,
} from './counterexample.ts';
import { diagnosticLines, warningSection } from './diagnostics.ts';
import { hang } from './layout.ts';
import { isUnfinished, nextStepLines, nextStepOf, placeOfStep, stepWords } from './next-step.ts';
import { problemSection } from './problems.ts';
import { plural, type Style, shown, standingOf, styleOf, type TextOptions } from './style.ts';
import { isUnstarted, isUntouched, testsOfPart, todoPlace, todosOf, todoText } from './unstarted.ts';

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

/** The compile problems come first, and then the failures in the report's order. */
export function topicsOf(report: GradeReport): readonly Topic[] {
  const [problem] = report.problems;
  const topics = report.failures.flatMap((failure): Topic[] => {
    const { id, where, verdict } = failure;
    const part = report.parts.find((it) => it.id === failure.part);
    if (part === undefined) return [];
    if (verdict !== 'todo') return isUnstarted(report, part) ? [] : [{ kind: 'failure', id, part, failure, where }];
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
  const all = withNextSteps(report, topics);
  return problem === undefined ? all : [{ kind: 'problems', id: 'problems', where: problem }, ...all];
}

/**
 * The next step of an unfinished part comes before that part's failures, and replaces its other topics. In a finished
 * part, the failures are real, so the step follows them.
 */
function withNextSteps(report: GradeReport, others: readonly Topic[]): Topic[] {
  const topics = others.filter(({ kind, part }) => kind === 'failure' || !isUnfinished(report, part?.id ?? ''));
  for (const part of report.parts) {
    const step = nextStepOf(report, part.id);
    if (step === undefined) continue;
    const isBefore = ({ part: other }: Topic) =>
      other !== undefined && (other.id < part.id || (other.id === part.id && !step.comesFirst));
    const topic = { kind: 'next-step', id: step.id, part, step, where: placeOfStep(step) } as const;
    topics.splice(topics.findLastIndex(isBefore) + 1, 0, topic);
  }
  return topics;
}

/** The topic for a part that is missing points although none of its tests has a failure to show. */
function silentKindOf(report: GradeReport, part: PartResult): 'open' | 'bonus' | undefined {
  if (isUnstarted(report, part)) return todosOf(report, part).length === 0 ? 'bonus' : undefined;
  const hasFailed = testsOfPart(report, part).some(
    ({ verdict, why }) => why === 'endless' || !['passed', 'remark', 'not-established'].includes(verdict),
  );
  return !hasFailed && openRules(part).length > 0 ? 'open' : undefined;
}

export const openRules = ({ properties }: PartResult) =>
  properties.filter((rule) => rule.points < rule.of && standingOf(rule) === 'not-established');

export interface TopicOptions extends TextOptions {
  /** Default: true. A screen reader cannot read a diagram, and would spell out a divider character by character. */
  readonly diagrams?: boolean;
  /** Default: true. false leaves out the run: its diagrams and its final state, whose length has no limit. */
  readonly showsRun?: boolean;
  /** Node's messages for exceptions, and TypeScript's for the hand-in files. Neither is part of a report's data. */
  readonly engineNotes?: readonly EngineNote[] | undefined;
  readonly typeErrors?: readonly TypeProblem[] | undefined;
}

export function topicLines(given: GradeReport, topic: Topic, options: TopicOptions): string[] {
  const style = { ...styleOf(options), ...(options.diagrams === false && { divider: '' }) };
  const folder = sourceFolder(given.lab.id, shown(given.program, options.unicode));
  if (topic.kind === 'problems') {
    const whole = given.tests.every((test) => test.verdict === 'rejected');
    return problemSection(given.problems, `${whole ? 'The' : 'Part of the'} program cannot run yet`, folder, options);
  }
  const report = shown(given, options.unicode);
  const part = shown(topic.part, options.unicode);
  if (topic.kind === 'bonus') return [...bonusLines(report, part, style), ...warningSection(given, style)];
  if (topic.kind === 'next-step') return stepLines(report, shown(topic.step, options.unicode), style, options);
  const failure = topic.kind === 'failure' ? shown(topic.failure, options.unicode) : undefined;
  const { cause, rows } = diagnosticLines(report, options.typeErrors ?? [], failure, style);
  if (failure === undefined) return [...(topic.kind === 'todo' ? todoLines : openLines)(report, part, style), ...rows];
  return [...cause, ...failureLines(report, failure, rows, style, options)];
}

/** The maximum number of Todos or open rules to spell out. More would not help. */
const listedMax = 3;

const welcome =
  'You have not written anything yet. Read the lesson, write the first step and save the file. ' +
  'The result will appear here.';

function stepLines(report: GradeReport, step: NextStep, style: Style, options: TopicOptions): string[] {
  const engineNote = shown(options.engineNotes?.find((it) => it.failure === step.check.id)?.text, options.unicode);
  // A step that has not been written yet needs no other explanation.
  const isMistake = step.todos.length === 0 || step.failure.verdict === 'threw';
  const { cause, rows } = diagnosticLines(
    report,
    options.typeErrors ?? [],
    isMistake ? step.failure : undefined,
    style,
  );
  return [
    ...cause,
    ...nextStepLines(report, step, style, { ...options, engineNote, diagnostics: rows }),
    ...(isUntouched(report) ? ['', ...hang('', welcome, style.width)] : []),
  ];
}

/** For a part without todos: how far its steps work, which narrows down where the mistake is. */
function progressLines(report: GradeReport, part: string, style: Style): string[] {
  const step = nextStepOf(report, part);
  if (step === undefined) return [];
  const caveat = step.done.length > 0 ? ' The checks are simple, so the mistake may also be in an earlier step.' : '';
  return labelled('Steps', `${stepWords(step)} ${step.title}.${caveat}`, style);
}

/** Lists the Todos that the tests reached as the next things to write. These are not mistakes. */
function todoLines(report: GradeReport, part: PartResult, style: Style): string[] {
  const waiting = testsOfPart(report, part).filter(({ verdict }) => verdict === 'todo').length;
  return [
    header(`Part ${part.id} ${style.dot} still to do`, style),
    ...todosOf(report, part)
      .slice(0, listedMax)
      .flatMap((it) => [
        ...command('Write', todoPlace(report, it), style),
        ...labelled('', todoText(it.because), style),
      ]),
    ...progressLines(report, part.id, style),
    ...labelled('Waiting', `${plural(waiting, 'test')} cannot continue until you write this.`, style),
    ...command('Lesson', lessonPath(report.lab.id), style),
    ...(isUntouched(report) ? ['', ...hang('', welcome, style.width)] : []),
  ];
}

/** The part may simply not have been written, so nothing here is called a mistake. */
function bonusLines(report: GradeReport, part: PartResult, style: Style): string[] {
  const tests = testsOfPart(report, part).filter((it) => !['passed', 'not-yet'].includes(standingOf(it)));
  const { because } = tests.find(({ verdict }) => verdict === 'violated') ?? tests[0] ?? {};
  return [
    header(`Part ${part.id} ${style.dot} optional`, style),
    ...labelled('Bonus', `${part.title}: no points yet. You can hand in without it.`, style),
    ...(because ? labelled('So far', because, style) : []),
    ...progressLines(report, part.id, style),
    ...command('Lesson', lessonPath(report.lab.id), style),
    ...command('Grade it', gradeCommand(report, `--part ${part.id}`), style),
  ];
}

function openLines(report: GradeReport, part: PartResult, style: Style): string[] {
  const rules = openRules(part);
  const more = rules.slice(listedMax).map(({ id }) => id);
  const lines = rules
    .slice(0, listedMax)
    .flatMap(({ id, rule, source, because, tests }) => [
      ...labelled('Rule', `${id}: ${ruleWords(rule, source)}`, style),
      ...labelled('Problem', because ?? '', style, 'not-established'),
      ...command('Exact rule', `labs/${report.lab.id}/spec.md#${id}`, style),
      ...(tests.length === 1 ? command('Rerun', gradeCommand(report, `--test ${tests[0]}`), style) : []),
    ]);
  return [
    header(`Part ${part.id} ${style.dot} not established`, style),
    ...lines,
    ...(more.length === 0 ? [] : labelled('Also', more.join(', '), style)),
    ...progressLines(report, part.id, style),
    ...labelled('Meaning', 'No rule was violated, but the runs never showed that your program obeys these.', style),
  ];
}

/** The text comes before the diagram, so the likely cause is always visible without scrolling. */
function failureLines(
  report: GradeReport,
  failure: Failure,
  diagnostics: readonly string[],
  style: Style,
  options: TopicOptions,
): string[] {
  const { id, part, verdict, because } = failure;
  const test = failedTestOf(report, failure);
  if (test === undefined)
    return [
      header(`Part ${part} ${style.dot} ${id}`, style),
      ...labelled('Problem', because, style, verdict),
      ...diagnostics,
    ];
  const { counterexample } = test;
  const engineNote = shown(options.engineNotes?.find((note) => note.failure === id)?.text, options.unicode);
  const words = [
    counterexampleHeader(failure, test, style),
    ...claimLines(counterexample, style, { verdict, folder: sourceFolder(report.lab.id, report.program), engineNote }),
    ...diagnostics,
    ...causeLines(counterexample, style),
    ...progressLines(report, part, style),
    '',
  ];
  const facts = factLines(counterexample, style);
  const about = aboutLines(test, style);
  if (counterexample.events.length === 0 || options.showsRun === false) return [...words, ...facts, ...about];
  if (options.diagrams === false) return [...words, ...facts, ...finalStateLines(counterexample, style), ...about];
  const drawing = drawingLines(counterexample, style);
  const state = stateLines(counterexample, style);
  // The diagram ends with the violation, which is often below the first screen, so the facts come before it.
  return [...words, ...facts, ...drawing, ...runLines(counterexample, style), '', ...state, ...about];
}

const aboutLines = (test: FailedTest, style: Style): string[] => [
  ...labelled('Test', `${test.id}: ${test.title}`, style),
  ...(test.counterexample.events.length === 0 ? [] : labelled('Run', runWords(test), style)),
  ...publishedLines(test, style),
  ...readLines(test.counterexample, style),
];
