/** What there is to say about a topic, apart from its run. A terminal and a page both show these words. */

import type { TypeProblem } from '../../grading/diagnostics/type-checker.ts';
import type { EngineNote } from '../../grading/judge/api.ts';
import type { Counterexample, Failure, GradeReport, OpenedRun, PartResult } from '../../grading/judge/report.ts';
import type { Baseline } from '../../grading/work/history.ts';
import type { Texts } from '../../grading/work/lab.ts';
import { gradeCommand, lessonPath } from './commands.ts';
import {
  causeEntries,
  claimEntries,
  type FailedTest,
  failedTestOf,
  publishedEntries,
  readEntries,
  ruleWords,
  runWords,
  titleWords,
} from './counterexample.ts';
import { diagnosticEntries } from './diagnostics.ts';
import { editsSince } from './edits.ts';
import { type Entry, entry } from './entries.ts';
import { failureLines } from './failure-lines.ts';
import { harmEntries } from './harm.ts';
import { nextStepOf, stepEntries, stepWords } from './next-step.ts';
import { plural, type Style, sanitised, standingOf } from './style.ts';
import { openRules, type Topic } from './topics.ts';
import { testsOfPart, todosOf, todoText } from './unstarted.ts';
import type { Versions } from './where-to-look.ts';

/** The engine's messages for exceptions, and TypeScript's for the hand-in files. Neither is part of a report's data. */
export interface ReportNotes {
  readonly engineNotes?: readonly EngineNote[] | undefined;
  readonly typeErrors?: readonly TypeProblem[] | undefined;
  /** The source of the program that was graded. */
  readonly files?: Texts | undefined;
  /** By the id of a step or a part: the earlier versions with which to compare its failure, the best first. */
  readonly baselines?: { readonly [id: string]: readonly Baseline[] } | undefined;
}

export interface Comparing {
  /** Without it, the baselines are ignored. */
  readonly editsSince?: typeof editsSince | undefined;
}

export interface TopicEntries {
  /** What is wrong or missing, and why. */
  readonly claim: Entry[];
  /** Advice, which follows the program's own output. */
  readonly advice: Entry[];
  /** The test, and what to read. These follow the run. */
  readonly about: Entry[];
}

export const noEntries: TopicEntries = { claim: [], advice: [], about: [] };

export const openedEntries = (run: OpenedRun): TopicEntries => ({
  ...noEntries,
  claim: entry.sentence('Result', run.ending),
});

export const demonstrationEntries = (run: Counterexample): TopicEntries => ({
  ...noEntries,
  claim: entry.sentence('Outcome', run.because),
  advice: entry.sentence('Why', run.cause),
  about: readEntries(run),
});

/** The report and the topic must be `sanitised` already. */
export const topicEntries = (
  report: GradeReport,
  topic: Exclude<Topic, { kind: 'problems' }>,
  notes: ReportNotes,
  style: Pick<Style, 'unicode' | 'ellipsis'>,
): TopicEntries => topicEntriesWith(report, topic, { ...notes, editsSince }, style);

/** For a page, which is smaller without `editsSince` if it never has baselines. `engine`: what ran the program. */
export function topicEntriesWith(
  report: GradeReport,
  topic: Exclude<Topic, { kind: 'problems' }>,
  { engineNotes = [], typeErrors = [], files, baselines = {}, editsSince }: ReportNotes & Comparing,
  style: Pick<Style, 'unicode' | 'ellipsis'>,
  engine = 'Node.js',
): TopicEntries {
  const diagnose = (subject?: Failure | 'untested') => diagnosticEntries(report, typeErrors, subject, style);
  const engineNoteOf = (id: string) =>
    entry.sentence(`${engine} says`, sanitised(engineNotes.find((it) => it.failure === id)?.text, style.unicode));
  const versionsFor = (id: string, diagnostics: readonly Entry[]): Versions => ({
    files,
    since: files && editsSince?.(baselines[id] ?? [], files),
    warnings: diagnostics.flatMap((it) => (it.kind === 'source' ? { line: 0, ...it.place } : [])),
  });
  switch (topic.kind) {
    case 'bonus':
      return { ...noEntries, claim: bonusEntries(report, topic.part) };
    case 'todo':
      return { ...noEntries, claim: todoEntries(report, topic.part), advice: diagnose() };
    case 'open':
      return { ...noEntries, claim: openEntries(report, topic.part), advice: diagnose('untested') };
    case 'next-step': {
      const { step } = topic;
      // A step that has not been written yet needs no other explanation.
      const others = diagnose(step.isAttempted ? step.failure : undefined);
      return {
        ...noEntries,
        claim: stepEntries(report, step, engineNoteOf(step.check.id), others, versionsFor(step.id, others)),
      };
    }
    case 'failure': {
      const { id, verdict, because, where } = topic.failure;
      const others = diagnose(topic.failure);
      const test = failedTestOf(report, topic.failure);
      if (test === undefined) {
        const claim = [...entry.sentence('Problem', because, verdict), ...entry.source('Where', where)];
        return { ...noEntries, claim, advice: [...others, ...harmEntries(topic.failure)] };
      }
      // Once the lesson is over, a step that breaks comes after the failures of its part.
      const step = nextStepOf(report, topic.part.id)?.id;
      const lines = failureLines(test.counterexample, versionsFor(step ?? topic.part.id, others), step);
      return {
        claim: claimEntries(test.counterexample, verdict, engineNoteOf(id), id, lines),
        advice: [...others, ...causeEntries(test.counterexample), ...harmEntries(topic.failure)],
        about: aboutEntries(test),
      };
    }
    default:
      return topic satisfies never;
  }
}

/** The maximum number of Todos or open rules to spell out. More would not help. */
const listedMax = 3;

/** How far a part has got. */
function progressEntries(report: GradeReport, part: string): Entry[] {
  const step = nextStepOf(report, part);
  return entry.sentence('Steps', step && `${stepWords(step)} ${step.title}.`);
}

/** Lists the Todos that the tests reached as the next things to write. These are not mistakes. */
function todoEntries(report: GradeReport, part: PartResult): Entry[] {
  const waiting = testsOfPart(report, part).filter(({ verdict }) => verdict === 'todo').length;
  const lesson = lessonPath(report.lab.id);
  const write = ({ where, because }: Failure) =>
    where === null
      ? [...entry.document('Write', lesson), ...entry.sentence('', todoText(because))]
      : entry.source('Write', where, todoText(because));
  return [
    ...todosOf(report, part).slice(0, listedMax).flatMap(write),
    ...progressEntries(report, part.id),
    ...entry.sentence('Waiting', `${plural(waiting, 'test')} cannot continue until you write this.`),
    ...entry.document('Lesson', lesson),
  ];
}

/** The part may simply not have been written, so nothing here is called a mistake. */
function bonusEntries(report: GradeReport, part: PartResult): Entry[] {
  const tests = testsOfPart(report, part).filter((it) => !['passed', 'not-yet'].includes(standingOf(it)));
  const { because } = tests.find(({ verdict }) => verdict === 'violated') ?? tests[0] ?? {};
  return [
    ...entry.sentence('Bonus', `${part.title}: no points yet. You can hand in without it.`),
    ...entry.sentence('So far', because),
    ...progressEntries(report, part.id),
    ...entry.document('Lesson', lessonPath(report.lab.id)),
    ...entry.command('Grade it', gradeCommand(report, `--part ${part.id}`)),
  ];
}

function openEntries(report: GradeReport, part: PartResult): Entry[] {
  const rules = openRules(part);
  const more = rules.slice(listedMax).map(({ id }) => id);
  const listed = rules
    .slice(0, listedMax)
    .flatMap(({ id, rule, source, because, tests }) => [
      ...entry.sentence('Rule', `${id}: ${ruleWords(rule, source)}`),
      ...entry.sentence('Problem', because ?? '', 'not-established'),
      ...entry.document('Exact rule', `labs/${report.lab.id}/spec.md#${id}`),
      ...(tests.length === 1 ? entry.command('Rerun', gradeCommand(report, `--test ${tests[0]}`)) : []),
    ]);
  return [
    ...listed,
    ...(more.length === 0 ? [] : entry.sentence('Also', more.join(', '))),
    ...progressEntries(report, part.id),
    ...entry.sentence('Meaning', 'No rule was violated, but the runs never showed that your program obeys these.'),
  ];
}

/** The entry that says how the run was found. A terminal leaves it to `--verbose`. */
export const RUN_LABEL = 'Run';

const aboutEntries = (test: FailedTest): Entry[] => [
  ...entry.sentence('Test', titleWords(test)),
  ...(test.counterexample.events.length === 0 ? [] : entry.sentence(RUN_LABEL, runWords(test))),
  ...publishedEntries(test),
  ...readEntries(test.counterexample),
];
