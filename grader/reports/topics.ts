/** A report for one window: its topics, of which the reader sees one at a time. A story is fitted to the lines that it may take. */
import type { GradeReport, PartResult } from '../judge/report.ts';
import { handoutPath, sourceFolder } from './commands.ts';
import {
  asShown,
  byImportance,
  causeLines,
  claimLines,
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
} from './failure.ts';
import { hang } from './layout.ts';
import { problemSection } from './problems.ts';
import { plural, type Style, shown, styleOf, type TextOptions } from './style.ts';
import { partSummary } from './summary.ts';
import { failuresOf } from './text.ts';
import { isUntouched, testsOfPart } from './unstarted.ts';

/** `id` is the same in the next report, if the topic is still there. `where`: a place in the hand-in files. */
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

/** What keeps the program from running; then, part by part, the next step and the failures, the most important first. */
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
  const topics = failed.map((test): Topic => ({ kind: 'failure', id: test.id, part, test, where: test.failure.where }));
  if (todo.length > 0)
    topics.unshift({ kind: 'step', id: part.id, part, todo, failures: failed.length, where: todo[0]?.failure.where });
  const isOpen = topics.length === 0 && part.points < part.of && !tests.some((test) => test.verdict === 'rejected');
  return isOpen ? [{ kind: 'open', id: part.id, part }] : topics;
}

export interface TopicOptions extends TextOptions {
  /** The lines in which the story should be told; more may follow below them. */
  readonly room: number;
  /** Default true. A screen reader cannot read a diagram, and reads a line sign by sign. */
  readonly diagrams?: boolean;
  readonly engineNotes: readonly { readonly test: string; readonly text: string }[];
}

const failing = (tests: number): string =>
  `${plural(tests, 'other test')} of this part, perhaps because of what you have written so far.`;

const welcome =
  'Nothing is written yet: a good place to start. Read the handout, write the first step, save the file, and see here what happens.';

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
      return story(topic.test, folder, style, options);
    case 'open':
      return partSummary(shown(report, options.unicode), topic.part, style);
    default:
      return topic satisfies never;
  }
}

/** The words come first, so that the likely cause is never below the window. */
function story(test: FailedTest, folder: string, style: Style, options: TopicOptions): string[] {
  const { failure, verdict } = test;
  const engineNote = shown(options.engineNotes.find((note) => note.test === test.id)?.text, options.unicode);
  const words = [
    header(`Part ${test.part} ${style.dot} ${test.id}`, style),
    ...claimLines(failure, style, { verdict, folder, engineNote }),
    ...causeLines(failure, style),
  ];
  const about = [
    ...factLines(failure, style),
    ...labelled('Test', test.title, style),
    ...(failure.events.length === 0 ? [] : labelled('Run', runWords(test), style)),
    ...publishedLines(test, style),
    ...readLines(failure, style),
  ];
  if (failure.events.length === 0 || options.diagrams === false) return [...words, '', ...about];
  const usual = runLines(failure, style);
  if (failure.drawing !== undefined) return [...words, '', ...drawingLines(failure, style), ...about, '', ...usual];
  const room = options.room - words.length - 1;
  let fitted = usual;
  for (let most = Math.min(eventsMax, failure.events.length, room); fitted.length > room && most >= 2; most--)
    fitted = runLines(failure, style, most);
  const rest = fitted.length < usual.length ? ['', header('More of the run', style), ...usual] : [];
  return [...words, '', ...fitted, '', ...about, ...rest];
}
