/**
 * Formats a counterexample as text: the rule, the violation, a diagram of the run, the likely cause, what to read and
 * how to replay it.
 */

import { clientLines, type NodeError, quorumLines, timeOf } from '#engine';
import type { Counterexample, GradeReport, TestResult, Verdict } from '#grading';
import { diagram } from '../diagram/diagram.ts';
import { excerpt } from '../diagram/excerpt.ts';
import { gradeCommand, handoutPath, sourceFolder, transcriptPath } from './commands.ts';
import { hang, padEnd } from './layout.ts';
import { metricWords } from './metrics.ts';
import { count, plural, type Style, verdictWords } from './style.ts';
import { todoText } from './unstarted.ts';

export interface ReportContext {
  readonly style: Style;
  /** Whether the counterexamples were saved under .lockstep/, where `replay` finds them. */
  readonly saved: boolean;
  readonly runsFolder?: string | undefined;
  /** The Node.js message for each exception, by test. */
  readonly engineNotes: ReadonlyMap<string, string>;
}

export type FailedTest = TestResult & { readonly counterexample: Counterexample };

export function counterexampleSection(report: GradeReport, test: FailedTest, context: ReportContext): string[] {
  const { style } = context;
  const lines = counterexampleLines(test.counterexample, style, {
    verdict: test.verdict,
    folder: sourceFolder(report.lab.id, report.program),
    engineNote: context.engineNotes.get(test.id),
    run: runWords(test),
  });
  const { transcript } = test.counterexample;
  const replay = transcript !== null && context.saved && isSaved(test);
  return [
    counterexampleHeader(test, style),
    ...labelled('Test', test.title, style),
    ...lines,
    ...publishedLines(test, style),
    ...(replay
      ? command('Replay', `npx lockstep replay ${transcriptPath(transcript.name, context.runsFolder)}`, style)
      : []),
    ...command('Rerun', rerunCommand(report, test), style),
  ];
}

/** A mean that is out of range, or a test that could not finish, is not a counterexample. */
export function counterexampleHeader({ part, id, kind, verdict }: FailedTest, style: Style): string {
  const isCounterexample = verdict === 'threw' || (verdict === 'violated' && kind !== 'statistical-test');
  return header([`Part ${part}`, id, ...(isCounterexample ? ['counterexample'] : [])].join(` ${style.dot} `), style);
}

/** For a failed statistical test: all of its metrics or, if it has only one, the published value. */
export function publishedLines({ measured }: TestResult, style: Style): string[] {
  if (measured === null) return [];
  if (measured.length > 1) return measured.flatMap((metric) => labelled('Metric', metricWords(metric), style));
  return measured.flatMap(({ published }) => (published === null ? [] : labelled('Published', `${published}.`, style)));
}

/** Lists the Todos that the tests reached as the next things to write. These are not failures. */
export function nextStep(
  report: GradeReport,
  part: { readonly id: string },
  todo: readonly FailedTest[],
  style: Style,
): string[] {
  const failures = todo.map(({ counterexample }) => counterexample);
  const placeOf = ({ where, because }: Counterexample) => (where ? `${where.file}:${where.line}` : because);
  const steps = failures.filter((it, i) => failures.findIndex((other) => placeOf(other) === placeOf(it)) === i);
  const lines = [header(`Part ${part.id} ${style.dot} still to do`, style)];
  for (const counterexample of steps.slice(0, stepsMax)) {
    const place = counterexample.where
      ? `${sourceFolder(report.lab.id, report.program)}/${counterexample.where.file}:${counterexample.where.line}`
      : handoutPath(report.lab.id);
    lines.push(...command('Write', place, style), ...labelled('', todoText(counterexample.because), style));
  }
  const waiting = `${plural(todo.length, 'test')} cannot continue until you write this.`;
  return [...lines, ...labelled('Waiting', waiting, style)];
}

/** The maximum number of steps to show. More would not help. */
const stepsMax = 3;

export function header(title: string, { ink, divider, width }: Style): string {
  return `${ink.bold(title)} ${ink.dim(divider.repeat(Math.max(0, width - title.length - 1)))}`;
}

/** The details that the surrounding report adds to a counterexample. */
export interface CounterexampleContext {
  readonly verdict: Verdict;
  /** The path of the program's folder as shown to the reader; '' for the current folder. */
  readonly folder: string;
  readonly engineNote?: string | undefined;
  /** Describes which run failed, and out of how many. */
  readonly run?: string;
}

export function counterexampleLines(
  counterexample: Counterexample,
  style: Style,
  context: CounterexampleContext,
): string[] {
  const { run } = context;
  const lines = claimLines(counterexample, style, context);
  if (counterexample.events.length > 0)
    lines.push(...(run === undefined ? [] : labelled('Run', run, style)), '', ...runLines(counterexample, style), '');
  return [
    ...lines,
    ...drawingLines(counterexample, style),
    ...factLines(counterexample, style),
    ...causeLines(counterexample, style),
    ...readLines(counterexample, style),
  ];
}

/** The rule, the violation and its location. */
export function claimLines(
  counterexample: Counterexample,
  style: Style,
  { verdict, folder, engineNote }: CounterexampleContext,
): string[] {
  const lines: string[] = [];
  const say = (label: string, text: string) => lines.push(...labelled(label, text, style));
  if (counterexample.rule !== null) say('Rule', ruleWords(counterexample.rule, counterexample.source));
  lines.push(...labelled(labelOf(verdict, counterexample), counterexample.because, style, verdict));
  if (engineNote !== undefined && counterexample.property === null) say('Node.js says', engineNote);
  if (counterexample.where !== null)
    say('Where', `${folder === '' ? '' : `${folder}/`}${counterexample.where.file}:${counterexample.where.line}`);
  return lines;
}

export const ruleWords = (rule: string, source: string | null): string =>
  source === null ? rule : `${rule.replace(/\.$/, '')} (${source}).`;

export const causeLines = ({ cause }: Counterexample, style: Style): string[] =>
  cause === null ? [] : labelled('Likely cause', cause, style);

export const readLines = ({ lecture }: Counterexample, style: Style): string[] =>
  lecture === null ? [] : command('Read', `lectures/${lecture}`, style);

export function drawingLines({ drawing }: Counterexample, { width, unicode }: Style): string[] {
  if (drawing === undefined) return [];
  const look = { width: width - 2, unicode };
  const lines = 'decisions' in drawing ? quorumLines(drawing, look) : clientLines(drawing, look);
  return [...lines.map((it) => `  ${it}`), ''];
}

/** How many events of a run to show: about one screen. Events further from the two facts are only counted. */
export const eventsMax = 24;

export function runLines({ events, facts, nodes }: Counterexample, style: Style, most = eventsMax): string[] {
  const { ink, circled, unicode, width } = style;
  const refs = facts.map((fact) => fact.ref);
  const [heading = '', ...lines] = diagram(excerpt(events, refs, most), nodes, {
    width: width - 2,
    facts: refs,
    unicode,
  });
  const isFact = (line: string) => line.startsWith(circled(1)) || line.startsWith(circled(2));
  const inked = [ink.dim(heading), ...lines.map((line) => (isFact(line) ? ink.bold(line) : line))];
  return inked.map((line) => `  ${line}`.trimEnd());
}

/** A short form for every failure of a part except the first. */
export function failureLine(report: GradeReport, test: FailedTest, style: Style): string[] {
  const lead = `  ${style.mark(test.verdict)} `;
  const words = hang(lead, `${test.id}: ${test.counterexample.property ?? verdictWords[test.verdict]}`, style.width);
  const line = style.paint(test.verdict, words[0] ?? lead);
  // A student's own seeds may not reproduce what the official seeds found.
  const rerun =
    report.seeds.kind === 'official' ? rerunCommand(report, test) : gradeCommand(report, `--test ${test.id}`);
  return [line, ...words.slice(1), `      ${style.ink.dim(rerun)}`];
}

export function labelOf(verdict: Verdict, counterexample: Counterexample): string {
  if (verdict === 'stopped') return 'Stopped';
  if (verdict === 'todo') return 'To do';
  if (verdict === 'threw') return nodeErrorLabels[nodeErrorOf(counterexample)?.kind ?? 'threw'];
  return verdict === 'violated' ? 'Violation' : 'Problem';
}

/** The node error that ended the run, if there is one. */
export function nodeErrorOf({ events }: Pick<Counterexample, 'events'>): NodeError | undefined {
  const last = events.at(-1);
  return last?.kind === 'handler' ? last.nodeError : undefined;
}

const nodeErrorLabels: Record<NodeError['kind'], string> = {
  threw: 'Exception',
  refused: 'Refused',
  overrun: 'Too long',
  thenable: 'Promise',
  todo: 'To do',
  missing: 'Missing',
};

const labelWidth = 12;

export function labelled(label: string, text: string, style: Style, verdict?: Verdict): string[] {
  const lead = `  ${padEnd(label, labelWidth)}  `;
  return hang(lead, text, style.width).map((line, i) => {
    const rest = line.slice(lead.length);
    return (i === 0 ? style.ink.dim(lead) : lead.replace(/\S/g, ' ')) + (verdict ? style.paint(verdict, rest) : rest);
  });
}

/** Commands and paths are never wrapped, so they can be pasted. */
const command = (label: string, text: string, style: Style): string[] => [
  `  ${style.ink.dim(padEnd(label, labelWidth))}  ${style.ink.cyan(text)}`,
];

export function runWords(test: FailedTest): string {
  const { counterexample, runs } = test;
  if (test.verdict === 'not-established')
    return (
      `${counterexample.seed === null ? '' : `seed ${counterexample.seed}, `}the last ` +
      `${plural(counterexample.events.length, 'event')}`
    );
  const events = eventWords(counterexample);
  if (test.kind === 'model-check')
    return (
      `a shortest failing schedule, ${events}; ` +
      'the ms column counts steps, and now() advances only when a timer fires'
    );
  if (test.kind === 'scenario') return `a hand-written schedule, ${events} so far`;
  const seed = counterexample.seed === null ? '' : `seed ${counterexample.seed}, `;
  const among =
    runs.failed > 1
      ? `${isShrunk(counterexample) ? 'one' : 'the shortest'} of ${count(runs.failed)} failures in ` +
        `${plural(runs.tried, 'run')}`
      : runs.tried === 1
        ? 'the only run'
        : `the only failure in ${plural(runs.tried, 'run')}`;
  return `${seed}${events}; ${among}`;
}

/** Whether shrinking removed events. Merely rounding the times is not worth mentioning. */
const isShrunk = ({ shrunk, events }: Counterexample): boolean => shrunk !== null && shrunk.fromEvents > events.length;

function eventWords(counterexample: Counterexample): string {
  const { shrunk, events } = counterexample;
  if (shrunk === null || !isShrunk(counterexample)) return plural(events.length, 'event');
  return (
    `shrunk from ${plural(shrunk.fromEvents, 'event')} to ${count(events.length)} in ` +
    `${plural(shrunk.replays, 'replay')}`
  );
}

export function factLines(counterexample: Counterexample, style: Style): string[] {
  const widest = Math.max(0, ...counterexample.facts.map((fact) => timeOf(fact.atMicros).length));
  const lines = counterexample.facts.flatMap((fact, i) => {
    const mark = style.circled(i === 0 ? 1 : 2);
    const lead = `  ${mark} ${timeOf(fact.atMicros).padStart(widest)}  `;
    return hang(lead, fact.text, style.width);
  });
  return lines.length === 0 ? [] : [...lines, ''];
}

export function rerunCommand(report: GradeReport, test: FailedTest): string {
  const seeded = (test.kind === 'storm' || test.kind === 'statistical-test') && test.counterexample.seed !== null;
  return gradeCommand(report, `--test ${test.id}${seeded ? ` --seed ${test.counterexample.seed}` : ''}`);
}

/** A run continues after a violation, and may then reach a Todo or throw. The report shows the violation. */
export const asShown = <T extends TestResult>(test: T): T =>
  test.counterexample?.property && (test.verdict === 'todo' || test.verdict === 'threw')
    ? { ...test, verdict: 'violated' }
    : test;

/** Whether the counterexample is saved for `replay`. A Todo needs no replay, because the next step is known. */
export const isSaved = (test: TestResult): boolean =>
  asShown(test).verdict !== 'todo' && Boolean(test.counterexample?.transcript);

export const isFailed = (test: TestResult): test is FailedTest =>
  test.counterexample !== null && test.verdict !== 'passed';
