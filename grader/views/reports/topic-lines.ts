/** Formats a topic for the terminal. The text comes before the diagram, so it is visible without scrolling. */
import type { Counterexample, GradeReport } from '../../grading/judge/report.ts';
import { folderOfLines } from './commands.ts';
import {
  callEntries,
  counterexampleHeader,
  drawingLines,
  entryLines,
  factLines,
  failedTestOf,
  finalStateLines,
  header,
  labelled,
  runLines,
  stateLines,
} from './counterexample.ts';
import { foldedWarningLines } from './diagnostics.ts';
import type { Entry } from './entries.ts';
import { hang } from './layout.ts';
import { stepWords } from './next-step.ts';
import { cannotRunWords, problemSection, problemsOf } from './problems.ts';
import { type Style, sanitised, styleOf, type TextOptions } from './style.ts';
import { type ReportNotes, RUN_LABEL, topicEntries } from './topic-entries.ts';
import type { Topic } from './topics.ts';
import { isUntouched } from './unstarted.ts';

export interface TopicOptions extends TextOptions, ReportNotes {
  /** Default: true. A screen reader cannot read a diagram, and would spell out a divider character by character. */
  readonly diagrams?: boolean;
  /** Default: true. false leaves out the run: its diagrams and its final state, whose length has no limit. */
  readonly showsRun?: boolean;
}

const WELCOME = 'Read the lesson, write the step in place of its todo, and save the file. The result will appear here.';

export const topicStyle = (options: TopicOptions): Style => ({
  ...styleOf(options),
  ...(options.diagrams === false && { divider: '' }),
});

export function topicLines(given: GradeReport, givenTopic: Topic, options: TopicOptions): string[] {
  const style = topicStyle(options);
  const folder = folderOfLines(given.lab.id, sanitised(given.program, options.unicode));
  if (givenTopic.kind === 'problems') return problemSection(problemsOf(given), cannotRunWords(given), folder, options);
  const report = sanitised(given, options.unicode);
  const topic = sanitised(givenTopic, options.unicode);
  const { claim, advice, about } = topicEntries(report, topic, options, style);
  const linesOf = (...entries: Entry[][]) => entryLines(entries.flat(), style, folder);
  const headerOf = (...words: string[]) => header([`Part ${topic.part.id}`, ...words].join(` ${style.dot} `), style);
  const welcome = isUntouched(report) ? ['', ...hang('', WELCOME, style.width)] : [];
  switch (topic.kind) {
    case 'bonus':
      return [headerOf('optional'), ...linesOf(claim), ...foldedWarningLines(given, options.typeErrors ?? [], style)];
    case 'todo':
      return [headerOf('still to do'), ...linesOf(claim), ...welcome, ...linesOf(advice)];
    case 'open':
      return [headerOf('untested'), ...linesOf(claim, advice)];
    case 'next-step':
      return [
        stepHeader(topic, style),
        ...labelled(`Step ${topic.step.id}`, topic.step.title, style),
        ...linesOf(claim),
        ...(report.unstarted.includes(topic.part.id)
          ? []
          : checkLines(topic.step.failure.counterexample, style, options)),
        ...welcome,
      ];
    case 'failure': {
      const test = failedTestOf(report, topic.failure);
      if (test === undefined) return [headerOf(topic.id), ...linesOf(claim, advice)];
      return [
        counterexampleHeader(topic.failure, test, style),
        ...linesOf(claim, callEntries(test.counterexample.call), advice),
        '',
        ...failingRunLines(test.counterexample, style, options),
        ...linesOf(style.verbose ? about : about.filter(({ label }) => label !== RUN_LABEL)),
      ];
    }
    default:
      return topic satisfies never;
  }
}

export const stepHeader = ({ part, step }: Extract<Topic, { kind: 'next-step' }>, style: Style): string =>
  header([`Part ${part.id}`, ...(part.bonus ? ['optional'] : []), stepWords(step)].join(` ${style.dot} `), style);

/** The run of a step's check. */
function checkLines(run: Counterexample | null, style: Style, options: TopicOptions): string[] {
  const output = entryLines(callEntries(run?.call), style);
  if (!run?.events.length || options.showsRun === false) return output;
  if (options.diagrams === false) return [...output, ...finalStateLines(run, style)];
  return [...output, '', ...runLines(run, style)];
}

export function failingRunLines(run: Counterexample, style: Style, options: TopicOptions): string[] {
  if (run.events.length === 0 || options.showsRun === false) return factLines(run, style);
  if (options.diagrams === false) return [...factLines(run, style), ...finalStateLines(run, style)];
  return [...drawingLines(run, style), ...runLines(run, style), '', ...stateLines(run, style)];
}
