/**
 * Splits a report into topics, which `watch` shows one at a time. A counterexample is fitted to the lines available.
 */

import type { GradeReport, PartResult } from '#grading';
import { handoutPath, sourceFolder } from './commands.ts';
import {
  asShown,
  causeLines,
  claimLines,
  counterexampleHeader,
  drawingLines,
  eventsMax,
  type FailedTest,
  factLines,
  header,
  isFailed,
  labelled,
  nextStep,
  publishedLines,
  readLines,
  runLines,
  runWords,
} from './counterexample.ts';
import { byImportance } from './importance.ts';
import { hang } from './layout.ts';
import { problemSection } from './problems.ts';
import { plural, type Style, shown, styleOf, type TextOptions } from './style.ts';
import { partSummary } from './summary.ts';
import { failuresOf } from './text.ts';
import { isUntouched, testsOfPart } from './unstarted.ts';

/** `id` is stable from one report to the next. `where` is a location in the hand-in files. */
export type Topic = {
  readonly id: string;
  readonly where?: { readonly file: string; readonly line: number } | null | undefined;
} & (
  | { readonly kind: 'problems'; readonly part?: undefined }
  | {
      readonly kind: 'step';
      readonly part: PartResult;
      readonly todo: readonly FailedTest[];
      readonly failures: number;
    }
  | { readonly kind: 'failure'; readonly part: PartResult; readonly test: FailedTest }
  /** Points are missing, and no run shows why. */
  | { readonly kind: 'open'; readonly part: PartResult }
);

/** Lists the compile problems first and then, for each part, the next step and the failures in order of importance. */
export function topicsOf(report: GradeReport): readonly Topic[] {
  const [problem] = report.problems;
  const problems: Topic[] = problem === undefined ? [] : [{ kind: 'problems', id: 'problems', where: problem }];
  const all = [...problems, ...report.parts.flatMap((part) => topicsOfPart(report, part))];
  return isUntouched(report) ? all.filter(({ kind }) => kind === 'step') : all; // a skeleton has made no mistakes
}

function topicsOfPart(report: GradeReport, part: PartResult): Topic[] {
  const tests = testsOfPart(report, part);
  const todo = tests.filter(isFailed).filter((test) => asShown(test).verdict === 'todo');
  const failed = byImportance(failuresOf(report, part).filter((test) => test.verdict !== 'todo'));
  const topics = failed.map(
    (test): Topic => ({ kind: 'failure', id: test.id, part, test, where: test.counterexample.where }),
  );
  if (todo.length > 0)
    topics.unshift({
      kind: 'step',
      id: part.id,
      part,
      todo,
      failures: failed.length,
      where: todo[0]?.counterexample.where,
    });
  // A cap that comes from another part is that part's topic.
  const isShort = part.properties.some((rule) => rule.points < rule.of) || part.cap?.part === part.id;
  const isOpen = topics.length === 0 && isShort && !tests.some((test) => test.verdict === 'rejected');
  return isOpen ? [{ kind: 'open', id: part.id, part }] : topics;
}

export interface TopicOptions extends TextOptions {
  /** The number of lines that the essentials should fit into. More may follow below them. */
  readonly room: number;
  /** Default: true. A screen reader cannot read a diagram, and would spell out a divider character by character. */
  readonly diagrams?: boolean;
  readonly engineNotes: readonly { readonly test: string; readonly text: string }[];
}

const failing = (tests: number): string =>
  `${plural(tests, 'other test')} in this part, possibly because of what you have written so far.`;

const welcome =
  'You have not written anything yet. Read the handout, write the first step and save the file. ' +
  'The result will appear here.';

export function topicLines(report: GradeReport, given: Topic, options: TopicOptions): string[] {
  const style = { ...styleOf(options), ...(options.diagrams === false && { divider: '' }) };
  const topic = shown(given, options.unicode);
  const folder = sourceFolder(report.lab.id, report.program);
  switch (topic.kind) {
    case 'problems':
      return problemSection(report.problems, 'The program cannot run yet', folder, options);
    case 'step':
      return [
        ...nextStep(report, topic.part, topic.todo, style),
        ...(topic.failures === 0 ? [] : labelled('Failing', failing(topic.failures), style, 'violated')),
        ...labelled('Handout', handoutPath(report.lab.id), style),
        ...(isUntouched(report) ? ['', ...hang('', welcome, style.width)] : []),
      ];
    case 'failure':
      return fittedCounterexample(topic.test, folder, style, options);
    case 'open':
      return partSummary(shown(report, options.unicode), topic.part, style);
    default:
      return topic satisfies never;
  }
}

/** The text comes before the diagram, so the likely cause is always visible without scrolling. */
function fittedCounterexample(test: FailedTest, folder: string, style: Style, options: TopicOptions): string[] {
  const { counterexample, verdict } = test;
  const engineNote = shown(options.engineNotes.find((note) => note.test === test.id)?.text, options.unicode);
  const words = [
    counterexampleHeader(test, style),
    ...claimLines(counterexample, style, { verdict, folder, engineNote }),
    ...causeLines(counterexample, style),
  ];
  const about = [
    ...factLines(counterexample, style),
    ...labelled('Test', test.title, style),
    ...(counterexample.events.length === 0 ? [] : labelled('Run', runWords(test), style)),
    ...publishedLines(test, style),
    ...readLines(counterexample, style),
  ];
  if (counterexample.events.length === 0 || options.diagrams === false) return [...words, '', ...about];
  const usual = runLines(counterexample, style);
  if (counterexample.drawing !== undefined)
    return [...words, '', ...drawingLines(counterexample, style), ...about, '', ...usual];
  const room = options.room - words.length - 1;
  let fitted = usual;
  for (let most = Math.min(eventsMax, counterexample.events.length, room); fitted.length > room && most >= 2; most--)
    fitted = runLines(counterexample, style, most);
  const rest = fitted.length < usual.length ? ['', header('More of the run', style), ...usual] : [];
  return [...words, '', ...fitted, '', ...about, ...rest];
}
