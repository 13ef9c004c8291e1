/**
 * Formats a report for the terminal: the score, the one thing to fix now, a line for each other failure, and the points
 * of each part.
 */

import { widthOf } from '../../engine/trace/text.ts';
import type { Counterexample, Failure, GradeReport, OpenedRun, Verdict } from '../../grading/judge/report.ts';
import { distinctBy } from '../diagram/kinds.ts';
import {
  failureCommand,
  gradeCommand,
  hintCommand,
  repeatCommand,
  replayCommand,
  type Saving,
  showCommand,
} from './commands.ts';
import { consequenceLines } from './consequence.ts';
import {
  briefLines,
  commandLines,
  counterexampleLines,
  failedTestOf,
  header,
  nodeErrorOf,
  rerunCommand,
} from './counterexample.ts';
import { ownNodesSentences, scoreSentences } from './deductions.ts';
import { foldedWarningLines, warningSection } from './diagnostics.ts';
import { firstSteps } from './first-steps.ts';
import { isShownAsHarm, unshownHarmWords } from './harm.ts';
import { clip, countRepeats, hang, padEnd } from './layout.ts';
import { isWaiting, stepsDone } from './next-step.ts';
import { openedRunLines, printedLines, undrawnLines } from './opened-run.ts';
import { hasRules, overview, totalNotJudged } from './overview.ts';
import { passedTestOf } from './passed-run.ts';
import { showsOnlyProblems, sideProblemWords } from './problems.ts';
import { plainPage, plural, type Standing, type Style, sanitised, styleOf, type TextOptions } from './style.ts';
import { heading, summary } from './summary.ts';
import type { ReportNotes } from './topic-entries.ts';
import { type TopicOptions, topicLines } from './topic-lines.ts';
import { failureOf, isDone, openRules, type Topic, topicsOf } from './topics.ts';
import { isUntouched } from './unstarted.ts';

export interface ReportTextOptions extends TextOptions, ReportNotes, Saving, Pick<TopicOptions, 'showsRun'> {
  /** The id of the failure to show. Default: the most important one. */
  readonly show?: string | undefined;
  /** How many lines the caller adds, which the report then leaves free. */
  readonly linesAdded?: number;
  /** Adds the printed lines of the events that the diagram leaves out. */
  readonly listsPrinted?: boolean;
  /** Lists every rule and every test, however long that gets. */
  readonly verbose?: boolean | undefined;
}

/** The length of a report that is not verbose, apart from its diagrams, which take what the cause needs. */
const LINES_MAX = 80;
/** Failures beyond this number are only counted. */
const OTHERS_MAX = 5;
/** The lines around their list: a blank one, a heading, the count and a command. */
const OTHERS_FRAME = 4;

export function renderText(given: GradeReport, options: ReportTextOptions): string {
  const style = styleOf(options);
  const report = sanitised(given, options.unicode);
  const { typeErrors = [] } = options;
  if (isUntouched(report))
    return joinLines([
      ...firstSteps(report, style),
      ...openedLines(report, undefined, options, style),
      ...(options.verbose ? warningSection(given, typeErrors, style) : foldedWarningLines(given, typeErrors, style)),
    ]);
  const topics = topicsOf(given, options.show);
  const named = topics.find((it) => failureOf(it) !== undefined && it.id === options.show);
  const isRunShown = report.run?.isNamed && report.run.test === options.show;
  const topic = isRunShown ? undefined : (named ?? topics[0]);
  if (topic?.kind === 'problems' && showsOnlyProblems(report) && !options.verbose)
    return joinLines([heading(report, style), '', ...topicLines(given, topic, options)]);
  const opened = openedLines(report, topic, options, style);
  const aside = topic?.kind === 'problems' ? undefined : sideProblemWords(report);
  const unknown = `${sanitised(options.show, options.unicode)} is not among the failures of this run.`;
  const top = [
    heading(report, style),
    ...scoreLines(report, style),
    ...(aside === undefined ? [] : hang('', aside, style.width)),
    ...(options.show === undefined || named || isRunShown ? [] : hang('', unknown, style.width)),
  ];
  const replay = topic?.kind === 'failure' ? replayLines(report, topic, options, style) : [];
  const points = options.verbose ? summary(report, style) : overview(report, topics.length === 0, style);
  // A topic has the most relevant warnings among its own lines.
  const brief = topic === undefined ? foldedWarningLines(given, typeErrors, style) : [];
  const warnings = options.verbose ? warningSection(given, typeErrors, style) : brief;
  const bottom = [...warnings, ...points, '', ...closing(report, topic ?? topics[0], style)];
  const mainTopicLines = (showsRun: boolean) =>
    topic ? ['', ...topicLines(given, topic, { ...options, showsRun }), ...replay] : [];
  const room = options.verbose
    ? Number.POSITIVE_INFINITY
    : LINES_MAX - (options.linesAdded ?? 0) - top.length - bottom.length - opened.length;
  const most = options.verbose ? room : Math.min(OTHERS_MAX, room - mainTopicLines(false).length - OTHERS_FRAME);
  // Like a diagram, it takes the lines that it needs.
  const consequence =
    topic?.kind === 'failure' && options.showsRun !== false ? consequenceLines(topic.failure, options) : [];
  const others = otherLines(report, topic, Math.max(1, most), style);
  const drawn = mainTopicLines(options.showsRun !== false);
  const undrawn = options.listsPrinted ? undrawnLines(report, topic, drawn, style) : [];
  return joinLines([...top, ...drawn, ...undrawn, ...consequence, ...opened, ...others, ...bottom]);
}

/** The number of lines for the diagram of a run that passes. */
const OPENED_ROOM = 36;

function openedLines(
  report: GradeReport,
  topic: Topic | undefined,
  options: ReportTextOptions,
  style: Style,
): string[] {
  const { run } = report;
  if (run === undefined) return [];
  if (!run.isNamed) return printedLines(report, topic, style);
  const replay = replayCommand(run, options);
  return [
    '',
    ...openedRunLines(run, style, options.verbose ? Number.POSITIVE_INFINITY : OPENED_ROOM),
    ...(replay === undefined ? [] : commandLines('Open', `${replay} --open`, style)),
  ];
}

/** Formats a run without a report around it, for `replay`. */
export const renderOpenedRun = (run: OpenedRun, options: TextOptions): string =>
  joinLines(openedRunLines(sanitised(run, options.unicode), styleOf(options), OPENED_ROOM));

export function scoreSentence(report: GradeReport): string {
  if (report.asked.test !== null && !report.parts.some(hasRules)) return 'This test earns no points.';
  const waiting = notJudgedWords(report);
  return (
    `${scoreWords(report)}${report.asked.test === null ? '' : ' for this test'}.` +
    (waiting === undefined ? '' : ` Not judged yet: ${waiting}.`)
  );
}

function scoreLines(report: GradeReport, style: Style): string[] {
  const text = scoreSentence(report);
  if (report.asked.test !== null && !report.parts.some(hasRules)) return [text];
  const isComplete = report.points === report.of && report.failures.length === 0;
  return hang('', text, style.width).map((line) => style.ink.bold(isComplete ? style.ink.green(line) : line));
}

type FailureTopic = Extract<Topic, { kind: 'failure' }>;

function replayLines(report: GradeReport, { failure }: FailureTopic, options: ReportTextOptions, style: Style) {
  const test = failedTestOf(report, sanitised(failure, options.unicode));
  if (test === undefined) return [];
  const replay = replayCommand(test.counterexample, options);
  return [
    ...(replay === undefined ? [] : commandLines('Replay', replay, style)),
    ...commandLines('Rerun', rerunCommand(report, test, options), style),
  ];
}

/** One line for each other failure, each rule that is not established for a reason of its own, and each remark. */
function otherLines(report: GradeReport, first: Topic | undefined, most: number, style: Style): string[] {
  const topics = topicsOf(report).filter(({ id }) => id !== first?.id);
  const rules = report.parts.flatMap(({ properties, charges }) => [...properties, ...charges]);
  const isShown = (it: Failure) =>
    first?.kind === 'failure' && isShownAsHarm(it, sanitised(first.failure, style.unicode));
  const failures = topics.flatMap((topic) =>
    topic.kind === 'failure' && !isShown(topic.failure) ? topic.failure : [],
  );
  const kindOf = (id: string, verdict: Verdict) => {
    if (verdict === 'violated') return rules.find((it) => it.id === id)?.class ?? '';
    return verdict === 'threw' ? 'exception' : '';
  };
  const untested = topics.flatMap((topic) => (topic.kind === 'open' ? openRules(topic.part) : []));
  const isRemark = ({ id, verdict }: (typeof rules)[number]) =>
    verdict === 'remark' && rules.find((it) => it.id === id)?.of === 0;
  // A remark costs nothing, so it waits until nothing else is left.
  const remarks = style.verbose || isDone(report) ? rules.filter(isRemark) : [];
  const candidates: { id: string; verdict: Standing; kind: string; because: string | null }[] = [
    ...failures.map((failure) => ({ ...failure, kind: kindOf(failure.id, failure.verdict) })),
    ...untested.map((rule) => ({ ...rule, kind: 'untested' })),
    ...remarks.map((rule) => ({ ...rule, kind: 'remark' })),
  ];
  const rows = distinctBy(candidates, ({ id }) => id);
  if (rows.length === 0) return [];
  const listed = rows.slice(0, most);
  const ids = listed.map(({ id }) => widthOf(id));
  const kinds = listed.map(({ kind }) => kind.length);
  const lines = listed.flatMap(({ id, verdict, kind, because }) => {
    const name = `  ${style.mark(verdict)} ${padEnd(id, Math.max(...ids))}`;
    const lead = `${name}  ${padEnd(kind, Math.max(...kinds))}  `;
    // No command shows a remark in full, so spell it out if there is room.
    if (verdict === 'remark' && first === undefined)
      return [style.paint(verdict, name) + lead.slice(name.length), ...hang('    ', because ?? '', style.width)];
    const text = clip(lead + countRepeats(because ?? ''), style.width, style.ellipsis);
    return style.paint(verdict, name) + style.ink.dim(text.slice(name.length));
  });
  const more = rows.length - listed.length;
  const [next] = failures;
  // An official run cannot be repeated without the course key, but one of its seeds can.
  const commandOf = (it: Failure) =>
    report.seeds.kind === 'official' ? failureCommand(report, it) : showCommand(report, it.id);
  const titleWithoutFailures = first === undefined ? 'Remarks, which cost nothing' : 'Also';
  return [
    '',
    header(failures.length > 0 ? 'Also failing' : titleWithoutFailures, style),
    ...lines,
    ...(more === 0 ? [] : [`  ${style.ellipsis} and ${more} more, which --verbose lists`]),
    ...(next === undefined ? [] : commandLines('To see one', commandOf(next), style)),
  ];
}

/** Formats one counterexample without a report around it, for the editor's test runner and for `replay`. */
export function renderCounterexample(
  given: Counterexample,
  options: TextOptions & { readonly folder?: string } = plainPage,
): string {
  const counterexample = sanitised(given, options.unicode);
  return joinLines(
    counterexampleLines(counterexample, styleOf(options), {
      verdict: verdictOf(counterexample),
      folder: options.folder ?? '',
    }),
  );
}

/** Formats a counterexample for a reader who has not seen the program: `briefLines`. */
export const renderBriefly = (counterexample: Counterexample, options: TextOptions): string =>
  joinLines(briefLines(sanitised(counterexample, options.unicode), verdictOf(counterexample), styleOf(options)));

/** Its counterexample, or else just its explanation and location. */
export function renderFailure(
  failure: Failure,
  options: Parameters<typeof renderCounterexample>[1] = plainPage,
): string {
  if (failure.counterexample !== null) return renderCounterexample(failure.counterexample, options);
  const { because, where } = sanitised(failure, options.unicode);
  return joinLines(
    hang('  ', `${because}${where === null ? '' : ` (${where.file}:${where.line})`}`, styleOf(options).width),
  );
}

export function verdictOf(counterexample: Counterexample): Verdict {
  if (counterexample.property !== null) return 'violated';
  const nodeError = nodeErrorOf(counterexample);
  if (nodeError === undefined && counterexample.events.length > 0) return 'not-established'; // an endless run
  return nodeError?.kind === 'todo' ? 'todo' : 'threw';
}

const joinLines = (lines: readonly string[]): string =>
  `${lines
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/\n+$/, '')}\n`;

/** What the score leaves out, and the commands to run next. */
function closing(report: GradeReport, topic: Topic | undefined, style: Style): string[] {
  const { asked, seeds, lab } = report;
  const next = (label: string, text: string) => `${label.padEnd(22)} ${style.ink.cyan(text)}`;
  const isQuick = seeds.kind === 'quick' && asked.test === null;
  const isFinished =
    topic === undefined || (topic.part?.bonus === true && report.of > 0 && report.points === report.of);
  const full = gradeCommand(report, asked.part === null ? '--full' : `--part ${asked.part} --full`);
  // A student cannot repeat an official run, so its report has to explain the points at once.
  const explainsPoints =
    style.verbose || seeds.kind === 'official' || topic?.part === undefined || topic.kind === 'bonus';
  const sentences = [
    ...(explainsPoints ? scoreSentences(report) : [...unshownHarmWords(report), ...ownNodesSentences(report.parts)]),
    ...requestSentences(report),
  ];
  const lines = sentences.flatMap((it) => hang('', it, style.width));
  const passed = report.run?.isNamed ? undefined : passedTestOf(report);
  if (passed !== undefined) lines.push(next('See a run that passed', gradeCommand(report, `--test ${passed}`)));
  if (isQuick && isFinished) lines.push(next('Before you hand in', full));
  if (topic?.part === undefined || topic.kind === 'bonus' || seeds.kind === 'official') return lines;
  const points =
    isWaiting(report, topic.part.id) && !isFinished
      ? next('Your points so far', full)
      : next('Explain the points', repeatCommand(report, '--verbose'));
  const isRule = topic.kind === 'failure' && topic.failure.verdict === 'violated' && hasRules(topic.part);
  return [
    ...lines,
    ...(asked.part === null
      ? [next(`Grade only part ${topic.part.id}`, gradeCommand(report, `--part ${topic.part.id}`))]
      : []),
    next('Get a hint', hintCommand(lab.id, isRule || topic.kind === 'next-step' ? topic.id : topic.part.id)),
    ...(explainsPoints ? [] : [points]),
  ];
}

/** How this report differs from the one that decides the points. `namesFlags`: the reader has a command line. */
export function requestSentences(report: GradeReport, namesFlags = true): string[] {
  const { asked, seeds } = report;
  const limit = (value: number | null, words: (value: number) => string) => (value === null ? [] : [words(value)]);
  const limits = [
    ...limit(seeds.only, (seed) => `seed ${seed}`),
    ...limit(seeds.perStorm, (n) => `${plural(n, 'seed')} per randomized test`),
    ...limit(seeds.perModelCheck, (n) => `up to ${plural(n, 'state')} per model check`),
    ...limit(seeds.perStatisticalTest, (n) => `up to ${plural(n, 'run')} per sweep or statistical test`),
  ];
  const quick = `This was a quick run. Your points come from a full one${namesFlags ? ' (--full)' : ''}.`;
  return [
    ...standInSentences(report),
    ...(asked.test === null || !report.parts.some(hasRules)
      ? []
      : [`Only the points that depend on ${asked.test} are counted.`]),
    ...(limits.length === 0 ? [] : [`Only ${limits.join(', ')}, as requested.`]),
    ...(seeds.kind === 'official' ? ['This was an official run, with seeds derived from the course key.'] : []),
    ...(seeds.kind === 'quick' && asked.test === null ? [quick] : []),
  ];
}

/** The tests that wait for another part. If there are none, what else sets a student copy's grading apart. */
function standInSentences({ hasStandIns, tests, unstarted, seeds, asked }: GradeReport): string[] {
  const waiting = tests.filter(({ why, part }) => why === 'waiting' && !unstarted.includes(part));
  const [first] = waiting;
  const more = waiting.length > 1 ? ` (one of ${waiting.length} tests that wait)` : '';
  if (first !== undefined) return [`Test ${first.id}${more}: ${first.because}`];
  const isRoutine = seeds.kind === 'quick' && asked.part === null && asked.test === null;
  return hasStandIns && !isRoutine ? [STAND_INS] : [];
}

export const STAND_INS =
  'Some tests run our nodes alongside yours when your teacher grades. Here, yours play both roles.';

/** "3 points and 2 bonus points". Undefined if everything has been judged, or if the score counts steps. */
export function notJudgedWords(report: GradeReport): string | undefined {
  if (stepsDone(report, false) !== undefined) return undefined;
  const words = (isBonus: boolean, unit: string) => {
    const sum = totalNotJudged(report, isBonus);
    return sum === 0 ? [] : [plural(sum, unit)];
  };
  return [...words(false, 'point'), ...words(true, 'bonus point')].join(' and ') || undefined;
}

/** Counts steps while the lesson is under way. Omits "0 of 0 points" when only a bonus part was requested. */
export function scoreWords(report: Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf' | 'lesson'>): string {
  const { points, of, bonus, bonusOf } = report;
  const steps = stepsDone(report, false);
  if (steps !== undefined) return steps;
  const bonusWords = stepsDone(report, true) ?? `${bonus} of ${plural(bonusOf, 'bonus point')}`;
  if (of === 0 && bonusOf > 0) return bonusWords;
  return `${points} of ${plural(of, 'point')}${bonusOf === 0 ? '' : `, and ${bonusWords}`}`;
}
