/** One failure as text: the rule, what contradicts it, the run as a diagram, the likely cause, where to read, how to replay. */
import type { Failure, GradeReport, TestResult, Verdict } from '../judge/report.ts';
import { clientLines, diagram, excerpt, quorumLines, type Trouble, timeOf } from '../trace/index.ts';
import { gradeCommand, handoutPath, sourceFolder, transcriptPath } from './commands.ts';
import { measureWords } from './figures.ts';
import { hang, padEnd } from './layout.ts';
import { count, plural, type Style, verdictWords } from './style.ts';
import { todoText } from './unstarted.ts';

export interface ReportContext {
  readonly style: Style;
  /** Failing runs were saved under .lockstep/, where `replay` finds them. */
  readonly saved: boolean;
  readonly runsFolder?: string | undefined;
  /** What Node itself said of an exception, by test. */
  readonly engineNotes: ReadonlyMap<string, string>;
}

export type FailedTest = TestResult & { readonly failure: Failure };

export function failureSection(report: GradeReport, test: FailedTest, context: ReportContext): string[] {
  const { style } = context;
  const lines = failureLines(test.failure, style, {
    verdict: test.verdict,
    folder: sourceFolder(report.lab.id, report.program),
    engineNote: context.engineNotes.get(test.id),
    run: runWords(test),
  });
  const { transcript } = test.failure;
  const replay = transcript !== null && context.saved && isKept(test);
  return [
    header(`Part ${test.part} ${style.dot} ${test.id}`, style),
    ...labelled('Test', test.title, style),
    ...lines,
    ...publishedLines(test, style),
    ...(replay
      ? command('Replay', `npx lockstep replay ${transcriptPath(transcript.name, context.runsFolder)}`, style)
      : []),
    ...command('Again', againCommand(report, test), style),
  ];
}

/** Under a wrong figure: all figures of the same runs, or what was published for the only one. */
export function publishedLines({ measured }: TestResult, style: Style): string[] {
  if (measured === null) return [];
  if (measured.length > 1) return measured.flatMap((figure) => labelled('Measured', measureWords(figure), style));
  return measured.flatMap(({ published }) => (published === null ? [] : labelled('Published', `${published}.`, style)));
}

/** The Todos that the tests reached, each as a thing to write next. Nothing has failed here. */
export function nextStep(
  report: GradeReport,
  part: { readonly id: string },
  todo: readonly FailedTest[],
  style: Style,
): string[] {
  const failures = todo.map(({ failure }) => failure);
  const placeOf = ({ where, because }: Failure) => (where ? `${where.file}:${where.line}` : because);
  const steps = failures.filter((it, i) => failures.findIndex((other) => placeOf(other) === placeOf(it)) === i);
  const lines = [header(`Part ${part.id} ${style.dot} still to do`, style)];
  for (const failure of steps.slice(0, stepsMax)) {
    const place = failure.where
      ? `${sourceFolder(report.lab.id, report.program)}/${failure.where.file}:${failure.where.line}`
      : handoutPath(report.lab.id);
    lines.push(...command('Write', place, style), ...labelled('', todoText(failure.because), style));
  }
  const waiting = `${plural(todo.length, 'test')} cannot go on until this is written.`;
  return [...lines, ...labelled('Waiting', waiting, style)];
}

/** The most steps shown at once: more would be no help. */
const stepsMax = 3;

export function header(title: string, { ink, divider, width }: Style): string {
  return `${ink.bold(title)} ${ink.dim(divider.repeat(Math.max(0, width - title.length - 1)))}`;
}

/** What the report around a failure adds to it. */
export interface FailureContext {
  readonly verdict: Verdict;
  /** Where the files are, as the reader finds them; '' for the current folder. */
  readonly folder: string;
  readonly engineNote?: string | undefined;
  /** Which run it was, among how many. */
  readonly run?: string;
}

export function failureLines(failure: Failure, style: Style, context: FailureContext): string[] {
  const { run } = context;
  const lines = claimLines(failure, style, context);
  if (failure.events.length > 0)
    lines.push(...(run === undefined ? [] : labelled('Run', run, style)), '', ...runLines(failure, style), '');
  return [
    ...lines,
    ...drawingLines(failure, style),
    ...factLines(failure, style),
    ...causeLines(failure, style),
    ...readLines(failure, style),
  ];
}

/** The rule, what contradicts it, and where. */
export function claimLines(failure: Failure, style: Style, { verdict, folder, engineNote }: FailureContext): string[] {
  const lines: string[] = [];
  const say = (label: string, text: string) => lines.push(...labelled(label, text, style));
  if (failure.rule !== null) say('Rule', ruleWords(failure.rule, failure.source));
  lines.push(...labelled(labelOf(verdict, failure), failure.because, style, verdict));
  if (engineNote !== undefined && failure.property === null) say('Node says', engineNote);
  if (failure.where !== null)
    say('Where', `${folder === '' ? '' : `${folder}/`}${failure.where.file}:${failure.where.line}`);
  return lines;
}

export const ruleWords = (rule: string, source: string | null): string =>
  source === null ? rule : `${rule.replace(/\.$/, '')} (${source}).`;

export const causeLines = ({ cause }: Failure, style: Style): string[] =>
  cause === null ? [] : labelled('Likely', cause, style);

export const readLines = ({ lecture }: Failure, style: Style): string[] =>
  lecture === null ? [] : command('Read', `lectures/${lecture}`, style);

export function drawingLines({ drawing }: Failure, { width, unicode }: Style): string[] {
  if (drawing === undefined) return [];
  const look = { width: width - 2, unicode };
  const lines = 'decisions' in drawing ? quorumLines(drawing, look) : clientLines(drawing, look);
  return [...lines.map((it) => `  ${it}`), ''];
}

/** Events shown of a run: about one screen. Those further from the two facts are counted, not shown. */
export const eventsMax = 24;

export function runLines({ events, facts, nodes }: Failure, style: Style, most = eventsMax): string[] {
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

/** A failure in one line (two when it is long): for all but the first of each part. */
export function failureLine(report: GradeReport, test: FailedTest, style: Style): string[] {
  const lead = `  ${style.mark(test.verdict)} `;
  const words = hang(lead, `${test.id}: ${test.failure.property ?? verdictWords[test.verdict]}`, style.width);
  const line = style.paint(test.verdict, words[0] ?? lead);
  // A student's own seeds may not show what the official ones have found.
  const again =
    report.seeds.kind === 'official' ? againCommand(report, test) : gradeCommand(report, `--test ${test.id}`);
  return [line, ...words.slice(1), `      ${style.ink.dim(again)}`];
}

export function labelOf(verdict: Verdict, failure: Failure): string {
  if (verdict === 'stopped') return 'Stopped';
  if (verdict === 'todo') return 'To do';
  return verdict === 'threw' ? troubleLabels[troubleOf(failure)?.kind ?? 'threw'] : 'But';
}

/** Why the program could not go on, when a handler of the run says so. */
export function troubleOf({ events }: Pick<Failure, 'events'>): Trouble | undefined {
  const last = events.at(-1);
  return last?.kind === 'handler' ? last.trouble : undefined;
}

const troubleLabels: Record<Trouble['kind'], string> = {
  threw: 'Exception',
  refused: 'Refused',
  overrun: 'Too long',
  thenable: 'Promise',
  todo: 'To do',
  missing: 'Missing',
};

const labelWidth = 9;

export function labelled(label: string, text: string, style: Style, verdict?: Verdict): string[] {
  const lead = `  ${padEnd(label, labelWidth)}  `;
  return hang(lead, text, style.width).map((line, i) => {
    const rest = line.slice(lead.length);
    return (i === 0 ? style.ink.dim(lead) : lead.replace(/\S/g, ' ')) + (verdict ? style.paint(verdict, rest) : rest);
  });
}

/** Commands and paths are never broken: they are there to be pasted. */
const command = (label: string, text: string, style: Style): string[] => [
  `  ${style.ink.dim(padEnd(label, labelWidth))}  ${style.ink.cyan(text)}`,
];

export function runWords(test: FailedTest): string {
  const { failure, runs } = test;
  if (test.verdict === 'not-established')
    return `${failure.seed === null ? '' : `seed ${failure.seed}, `}its last ${plural(failure.events.length, 'event')}`;
  const events = eventWords(failure);
  if (test.kind === 'exploration')
    return `among all possible schedules, one of the shortest that fail: ${events}; the ms count its steps, and now() moves only when a timer fires`;
  if (test.kind === 'scenario') return `a hand-written schedule, ${events} up to here`;
  const seed = failure.seed === null ? '' : `seed ${failure.seed}, `;
  const among =
    runs.failed > 1
      ? `${isShrunk(failure) ? 'one' : 'the shortest'} of ${count(runs.failed)} that failed among ${count(runs.tried)}`
      : runs.tried === 1
        ? 'the only run'
        : `the only one that failed among ${count(runs.tried)}`;
  return `${seed}${events}; ${among}`;
}

/** Whether shrinking removed events. Rounder times alone are not worth mentioning. */
const isShrunk = ({ shrunk, events }: Failure): boolean => shrunk !== null && shrunk.fromEvents > events.length;

function eventWords(failure: Failure): string {
  const { shrunk, events } = failure;
  if (shrunk === null || !isShrunk(failure)) return plural(events.length, 'event');
  return `shrunk from ${plural(shrunk.fromEvents, 'event')} to ${count(events.length)} in ${plural(shrunk.replays, 'replay')}`;
}

export function factLines(failure: Failure, style: Style): string[] {
  const widest = Math.max(0, ...failure.facts.map((fact) => timeOf(fact.atMicros).length));
  const lines = failure.facts.flatMap((fact, i) => {
    const mark = style.circled(i === 0 ? 1 : 2);
    const lead = `  ${mark} ${timeOf(fact.atMicros).padStart(widest)}  `;
    return hang(lead, fact.text, style.width);
  });
  return lines.length === 0 ? [] : [...lines, ''];
}

export function againCommand(report: GradeReport, test: FailedTest): string {
  const seeded = (test.kind === 'storm' || test.kind === 'measure') && test.failure.seed !== null;
  return gradeCommand(report, `--test ${test.id}${seeded ? ` --seed ${test.failure.seed}` : ''}`);
}

/** A run goes on after a broken rule, and may then reach a Todo or throw. What is shown of it is the broken rule. */
export const asShown = <T extends TestResult>(test: T): T =>
  test.failure?.property && (test.verdict === 'todo' || test.verdict === 'threw')
    ? { ...test, verdict: 'violated' }
    : test;

/** Whether the failing run is saved for `replay`. A Todo needs no replay: the next step is known. */
export const isKept = (test: TestResult): boolean =>
  asShown(test).verdict !== 'todo' && Boolean(test.failure?.transcript);

export const isFailed = (test: TestResult): test is FailedTest => test.failure !== null && test.verdict !== 'passed';

const severity: Record<Verdict, number> = {
  rejected: 0,
  threw: 1,
  stopped: 2,
  violated: 3,
  'not-established': 4,
  todo: 5,
  passed: 6,
};

/**
 * The most useful one first: one run says more than a figure over many; an exception hides what would come after it; of two
 * violations the shorter run is easier to read.
 */
export function byImportance(tests: readonly FailedTest[]): FailedTest[] {
  return tests
    .map((test, i) => ({ test, i }))
    .sort(
      (a, b) =>
        Number(a.test.kind === 'measure') - Number(b.test.kind === 'measure') ||
        severity[a.test.verdict] - severity[b.test.verdict] ||
        a.test.failure.events.length - b.test.failure.events.length ||
        a.i - b.i,
    )
    .map(({ test }) => test);
}
