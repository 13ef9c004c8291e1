/**
 * Formats a counterexample as text: the rule, the violation, a diagram of the run, the likely cause, what to read and
 * how to replay it.
 */

import { isFault } from '../../engine/trace/awaited.ts';
import { clientLines } from '../../engine/trace/client-lines.ts';
import { cycleLines } from '../../engine/trace/cycle.ts';
import { describeNote, name, nodeList, STEP_MARK, timeOf } from '../../engine/trace/describe.ts';
import { hasGap } from '../../engine/trace/details.ts';
import type { NodeError, TraceEvent } from '../../engine/trace/events.ts';
import type { Picture } from '../../engine/trace/picture.ts';
import { quorumLines } from '../../engine/trace/quorums.ts';
import { mentions } from '../../engine/trace/text.ts';
import type { Counterexample, Failure, GradeReport, TestResult, Verdict, Wait } from '../../grading/judge/report.ts';
import { citedIn } from '../diagram/cited.ts';
import { type DiagramOptions, diagram } from '../diagram/diagram.ts';
import { type DiagramItem, onlyEvents } from '../diagram/excerpt.ts';
import { type DrawnRun, drawnEvents, type KeyEvents, keyEvents, predecessors } from '../diagram/key-events.ts';
import { waitEvents } from '../diagram/wait-events.ts';
import { pictureLines } from '../picture/lines.ts';
import { gradeCommand, replayCommand, type Saving, showCommand } from './commands.ts';
import { type Entry, editMarkWords, entry, type LinesEntry, placeText } from './entries.ts';
import { unprintedWords, unreadWords } from './executed.ts';
import { type FailureLines, failureLines } from './failure-lines.ts';
import { clip, countRepeats, hang, padEnd } from './layout.ts';
import { metricWords } from './metrics.ts';
import { sourceLines } from './source-lines.ts';
import { count, plural, type Style, sanitised } from './style.ts';
import { endRows, roundCaption, waitCaptions, waitWords } from './wait-words.ts';

/** A view of a test that takes its verdict from one of its failures. */
export type FailedTest = TestResult & { readonly failure: string; readonly counterexample: Counterexample };

/** Undefined if the failure has no counterexample. */
export function failedTestOf({ tests }: Pick<GradeReport, 'tests'>, failure: Failure): FailedTest | undefined {
  const { verdict, counterexample } = failure;
  const test = tests.find(({ id }) => id === failure.test);
  return test && counterexample ? { ...test, failure: failure.id, verdict, counterexample } : undefined;
}

/** A mean that is out of range, or a test that could not finish, is not a counterexample. */
export function counterexampleHeader({ part, id, verdict }: Failure, { kind }: TestResult, style: Style): string {
  const isCounterexample = verdict === 'threw' || (verdict === 'violated' && kind !== 'statistical-test');
  return header([`Part ${part}`, id, ...(isCounterexample ? ['counterexample'] : [])].join(` ${style.dot} `), style);
}

/** For a failed statistical test: all of its metrics or, if it has only one, the published value. */
export function publishedEntries({ measured }: TestResult): Entry[] {
  if (measured === null) return [];
  if (measured.length > 1) return measured.flatMap((metric) => entry.sentence('Metric', metricWords(metric)));
  return measured.flatMap(({ published }) => entry.sentence('Published', published && `${published}.`));
}

export function header(title: string, { ink, divider, width }: Style): string {
  return `${ink.bold(title)} ${ink.dim(divider.repeat(Math.max(0, width - title.length - 1)))}`;
}

/** The details that the surrounding report adds to a counterexample. */
export interface CounterexampleContext {
  readonly verdict: Verdict;
  /** The path of the program's folder as shown to the reader; '' for the current folder. */
  readonly folder: string;
}

export function counterexampleLines(
  counterexample: Counterexample,
  style: Style,
  { verdict, folder }: CounterexampleContext,
): string[] {
  return [
    ...entryLines([...claimEntries(counterexample, verdict), ...callEntries(counterexample.call)], style, folder),
    ...entryLines(causeEntries(counterexample), style, folder),
    ...(counterexample.events.length === 0
      ? factLines(counterexample, style)
      : ['', ...runLines(counterexample, style), '']),
    ...drawingLines(counterexample, style),
    ...stateLines(counterexample, style),
    ...entryLines(readEntries(counterexample), style),
  ];
}

/** The run with one line for each event, and then the verdict, which is where a terminal leaves the reader. */
export function briefLines(run: Counterexample, verdict: Verdict, style: Style): string[] {
  const withoutLines = { regression: [], evidence: entry.source('Where', run.where) };
  const drawn = drawnEvents(run);
  const isBoot = (it: TraceEvent) => it.kind === 'handler' && it.cause.kind === 'start' && !isFault(it);
  const numbers = new Set(run.events.filter((it) => drawn.has(it.n) && !isBoot(it)).map(({ n }) => n));
  const diagram =
    numbers.size === 0 ? [] : diagramLines(onlyEvents(run.events, numbers), run, style, { isBrief: true });
  return [
    ...(diagram.length === 0 ? [] : [...captionLines(run.caveat, style), ...diagram, '']),
    ...entryLines(
      [...claimEntries(run, verdict, [], run.property, withoutLines), ...entry.sentence('Likely cause', run.cause)],
      style,
    ),
  ];
}

/**
 * The rule, the violation and its location. `engineNote`: what the JavaScript engine says about an exception.
 * `heading`: the id under which the failure is listed.
 */
export function claimEntries(
  counterexample: Counterexample,
  verdict: Verdict,
  engineNote: Entry[] = [],
  heading = counterexample.property,
  { regression, evidence }: FailureLines = failureLines(counterexample),
): Entry[] {
  const { rule, source, because, wait, property, diagnosis } = counterexample;
  // A failure that needs a liberty is listed under the convention that it costs, and not under the broken rule.
  const ruleName = heading === property ? '' : `${property}: `;
  return [
    ...regression,
    ...entry.sentence('First', violatedStepWords(counterexample)),
    ...entry.sentence(counterexample.violatedStep ? 'Guarantee' : 'Rule', rule && ruleName + ruleWords(rule, source)),
    ...entry.sentence(verdictLabel(verdict, counterexample), because, verdict),
    ...entry.sentence('Waiting', wait && waitWords(counterexample, wait)),
    ...entry.sentence('Instead', wait?.instead),
    ...(property === null ? engineNote : []),
    ...entry.sentence('Diagnosis', diagnosis),
    ...evidence,
  ];
}

function violatedStepWords({ violatedStep: step, events }: Counterexample): string | undefined {
  if (step === undefined) return undefined;
  return `${events.length === 0 ? 'The run' : `#${step.event}`} violates ${step.id}: ${step.because}`;
}

const CALL_NOTES_MAX = 12;

/** What a function printed in a property test. */
export function callEntries(call: Counterexample['call']): Entry[] {
  const notes = call?.notes.map(describeNote) ?? [];
  const more = notes.length > CALL_NOTES_MAX ? [`and ${plural(notes.length - CALL_NOTES_MAX, 'more line')}`] : [];
  return [...notes.slice(0, CALL_NOTES_MAX), ...more].flatMap((it, i) => entry.sentence(i === 0 ? 'Output' : '', it));
}

export const ruleWords = (rule: string, source: string | null): string =>
  source === null ? rule : `${rule.replace(/\.$/, '')} (${source}).`;

/** Why it may have happened. */
export const causeEntries = (run: Counterexample): Entry[] => [
  ...entry.sentence('Not read', unreadWords(run)),
  ...entry.sentence('Likely cause', run.cause),
  ...entry.sentence('Not printed', unprintedWords(run)),
];

export const readEntries = ({ lecture, spec }: Counterexample): Entry[] => [
  ...(spec === undefined ? [] : entry.document('Exact rule', `labs/${spec}`)),
  ...(lecture === null ? [] : entry.document('Read', `lectures/${lecture}`)),
];

export function drawingLines({ drawing }: Counterexample, { width, unicode }: Style): string[] {
  if (drawing === undefined) return [];
  const look = { width: width - 2, unicode };
  const indented = (lines: readonly string[]) => [...lines.map((it) => `  ${it}`), ''];
  if ('decisions' in drawing) return indented(quorumLines(drawing, look));
  if ('steps' in drawing) return indented(cycleLines(drawing, look));
  return indented(clientLines(drawing, look));
}

type PicturedRun = Pick<Counterexample, 'pictures' | 'events'> &
  Partial<Pick<Counterexample, 'facts' | 'because' | 'earlier' | 'wait'>>;

/**
 * After an exception or a crash in the middle of a handler, the node does not report its new status. Nor does
 * a node that is down report what it has lost.
 */
export function stateCaption({ events, facts = [], wait, pictures }: PicturedRun): string {
  const last = events.at(-1);
  // The diagram may end at the last fact.
  const wentOn =
    wait === undefined && last !== undefined && facts.length > 0 && facts.every(({ event }) => event < last.n);
  const caption = wentOn ? `State at the end, after #${last.n}` : 'State at the end';
  const notes: string[] = [];
  if (last?.kind === 'handler' && (last.nodeError !== undefined || last.cut !== undefined))
    notes.push(`${name(last.node)} did not finish #${last.n}, so its status is from before`);
  if (pictures?.at(-1)?.picture.rows.some(({ isDown, boxes }) => isDown && boxes.length > 0))
    notes.push('the status of a node that is down is from before its crash');
  return notes.length === 0 ? caption : `${caption} (${notes.join('; ')})`;
}

export const earlierCaption = ({ event }: NonNullable<Counterexample['earlier']>): string => `State after #${event}`;

/** The last picture of state, and before it the one of the first fact. */
export function stateLines(run: PicturedRun, style: Style): string[] {
  const { events, facts = [], because = '', earlier, wait } = run;
  const last = run.pictures?.at(-1);
  if (last === undefined) return [];
  const cited = events.flatMap((it) => ('node' in it && facts.some(({ event }) => event === it.n) ? it.node : []));
  const isWanted = (node: string) => mentions(because, node) || [...cited, ...(wait?.nodes ?? [])].includes(node);
  const drawn = (caption: string, picture: Picture) => [
    ...captionLines(caption, style),
    ...pictureLines(picture, { width: style.width - 2, unicode: style.unicode, isWanted }).map((it) => `  ${it}`),
  ];
  return [
    ...(earlier === undefined ? [] : drawn(earlierCaption(earlier), earlier.picture)),
    ...drawn(stateCaption(run), last.picture),
    '',
  ];
}

/** The diagram of a counterexample, below a caption if it leaves out events. However long it is, nothing is cut. */
export function runLines(run: DrawnRun, style: Style): string[] {
  const setup = captionLines(setupWords(run), style);
  if (run.wait !== undefined) return [...setup, ...waitLines(run, run.wait, style)];
  const key = keyEvents(run);
  const detailed = new Set([...predecessors(run, key.numbers), ...citedIn(run)]);
  return [
    ...setup,
    ...captionLines(captionOf(key, run), style),
    ...diagramLines(onlyEvents(run.events, key.numbers), run, style, { detailed }),
  ];
}

/** What the reader must know before the diagram. */
export function setupWords({ caveat, played = [], events }: Omit<DrawnRun, 'facts'>): string | undefined {
  const gap = events.find((it) => it.kind === 'handler' && hasGap(it));
  const sentences = [
    caveat,
    played.length > 0 && `The test plays ${nodeList(played)}.`,
    gap && `From #${gap.n} on, an event may not list its changes.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}

export const captionLines = (caption: string | undefined, { width, ink }: Style): string[] =>
  caption === undefined ? [] : hang('  ', caption, width).map((line) => ink.dim(line));

/** How the run got stuck, one round of what it does from then on, and its final state. */
function waitLines(run: DrawnRun, wait: Wait, style: Style): string[] {
  const { history, round, isWholeRound, detailed } = waitEvents(run, wait);
  const undrawn = run.events.filter((event) => isFault(event) && !history.has(event.n) && !round.has(event.n));
  const more = undrawn.length === 0 ? '' : `; the faults up to #${undrawn.at(-1)?.n} are left out`;
  const isWhole = history.size + round.size === run.events.length;
  const share = isWhole ? '' : ` (${count(history.size)} of ${plural(run.events.length, 'event')}${more})`;
  const drawn = (caption: string, numbers: ReadonlySet<number>) =>
    numbers.size === 0
      ? []
      : [
          ...captionLines(caption, style),
          ...diagramLines(onlyEvents(run.events, numbers), run, style, { detailed }),
          '',
        ];
  return [
    ...drawn(`${waitCaptions.history}${share}:`, history),
    ...drawn(`${roundCaption(isWholeRound)}:`, round),
    ...finalStateLines(run, style),
  ];
}

/** The final state of a wait, in sentences. Empty for any other run. */
export function finalStateLines(run: DrawnRun, style: Style): string[] {
  if (run.wait === undefined) return [];
  const end = sanitised(endRows(run, run.wait), style.unicode).flatMap(({ term, sentences }) =>
    sentences.flatMap((text, i) => labelled(i === 0 ? term : '', text, style)),
  );
  return [...captionLines(`${waitCaptions.end}:`, style), ...end];
}

function captionOf({ kind, numbers }: KeyEvents, { events }: DrawnRun): string | undefined {
  if (numbers.size === events.length) return undefined;
  const share = `${count(numbers.size)} of ${plural(events.length, 'event')}`;
  switch (kind) {
    case 'all':
      return `${share}: the others happen at nodes that the test plays.`;
    case 'needed':
      return `The key events (${count(numbers.size)} of ${count(events.length)}). The # column skips the rest.`;
    case 'nearest':
      return `${share}: those closest to the failure. The cause may be among the others.`;
    default:
      return kind satisfies never;
  }
}

export function diagramLines(
  items: readonly DiagramItem[],
  run: DrawnRun,
  style: Style,
  { detailed, isBrief }: Pick<DiagramOptions, 'detailed' | 'isBrief'> = {},
): string[] {
  const { facts, nodes, played, because, isUntimed, violatedStep } = run;
  const { ink, circled, unicode, width, verbose } = style;
  const refs = facts.map((fact) => fact.ref);
  const [heading = '', ...lines] = diagram(items, nodes, {
    width: width - 2,
    facts: refs,
    violatedStep,
    played,
    because,
    detailed,
    isBrief,
    isUntimed,
    verbose,
    unicode,
  });
  const isFact = (line: string) => [circled(1), circled(2), STEP_MARK].some((mark) => line.startsWith(mark));
  const inked = [ink.dim(heading), ...lines.map((line) => (isFact(line) ? ink.bold(line) : line))];
  return inked.map((line) => `  ${line}`.trimEnd());
}

export function verdictLabel(verdict: Verdict, counterexample: Counterexample): string {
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
/** In columns. A sentence may quote a value of any size. */
export const sentenceMax = 600;

export function labelled(label: string, text: string, style: Style, verdict?: Verdict): string[] {
  const lead = `  ${padEnd(label, labelWidth)}  `;
  return hang(lead, clip(countRepeats(text), sentenceMax, style.ellipsis), style.width).map((line, i) => {
    const rest = line.slice(lead.length);
    return (i === 0 ? style.ink.dim(lead) : lead.replace(/\S/g, ' ')) + (verdict ? style.paint(verdict, rest) : rest);
  });
}

/** Commands and paths are never wrapped, so they can be pasted. */
export const commandLines = (label: string, text: string, style: Style): string[] => [
  `  ${style.ink.dim(padEnd(label, labelWidth))}  ${style.ink.cyan(text)}`,
];

/** `folder`: the prefix for the program's files. */
export function entryLines(entries: readonly Entry[], style: Style, folder = ''): string[] {
  return entries.flatMap((it) => {
    if (it.kind === 'sentence') return labelled(it.label, it.text, style, it.verdict);
    if (it.kind === 'lines') return [...labelled(it.label, linesCaption(it), style), ...sourceLines(it, style, folder)];
    if (it.kind !== 'source') return commandLines(it.label, it.kind === 'document' ? it.path : it.text, style);
    const remark = it.text === undefined ? [] : labelled('', it.text, style);
    return [...commandLines(it.label, placeText(it.place, folder), style), ...remark];
  });
}

function linesCaption({ since }: LinesEntry): string {
  if (since === undefined) return 'these lines, and what happened at them:';
  return `these lines (+ ${editMarkWords(since)}):`;
}

export function runWords(test: FailedTest): string {
  const { counterexample, runs } = test;
  if (test.verdict === 'not-established')
    return (
      `${counterexample.seed === null ? '' : `seed ${counterexample.seed}, `}the last ` +
      `${plural(counterexample.events.length, 'event')}`
    );
  const events = eventWords(counterexample);
  if (counterexample.isWalk) return `a schedule that the search for harm found, ${events}`;
  if (test.kind === 'model-check') return `a shortest failing schedule, ${events}`;
  if (test.pinnedFrom !== undefined)
    return `a random schedule from the test ${test.pinnedFrom}, the same in every grading; ${events}`;
  if (test.kind === 'scenario') return `a hand-written schedule, ${events}`;
  const seed = counterexample.seed === null ? '' : `seed ${counterexample.seed}, `;
  const unit = test.kind === 'sweep' ? 'case' : 'run';
  const among = runs.tried === 1 ? 'the only run' : `${count(runs.failed)} of ${plural(runs.tried, unit)} failed`;
  return `${seed}${events}; ${among}`;
}

/** A title describes the whole test, of which a counterexample may be only a part. */
export function titleWords({ id, title, kind, counterexample }: FailedTest): string {
  if (counterexample.isWalk) return `the search for harm, with the nodes of ${id} and a schedule of its own`;
  const { sweepCase } = counterexample;
  const mayBePartial = kind === 'storm' || kind === 'sweep' || kind === 'scenario' || isShrunk(counterexample);
  const thisCase = sweepCase === undefined ? '' : `. In this case, ${sweepCase}`;
  return `${id}: ${title}${thisCase}${mayBePartial ? ' (this run may show only part of it)' : ''}`;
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

/** The two facts in words, for a reader who does not get the diagram. A real cluster has times, but no events. */
export function factLines({ facts, events, isUntimed }: Counterexample, style: Style): string[] {
  const lines = facts.flatMap(({ event, atMicros, text }, i) => {
    const when = events.length === 0 && !isUntimed ? timeOf(atMicros) : `#${event}`;
    return hang(`  ${style.circled(i === 0 ? 1 : 2)} ${when}  `, text, style.width);
  });
  return lines.length === 0 ? [] : [...lines, ''];
}

export function rerunCommand(report: GradeReport, test: FailedTest, saving: Saving): string {
  const { seed, isWalk } = test.counterexample;
  if (isWalk) {
    // No seed leads to a walk. Only its file has the schedule.
    const replay = replayCommand(test.counterexample, saving);
    return replay === undefined ? showCommand(report, test.failure) : `${replay} --live`;
  }
  const seeded = ['storm', 'sweep', 'statistical-test'].includes(test.kind) && seed !== null;
  // The same run may have a more important failure, and a named test stops at a flood only on request.
  const showFlag = test.failure === report.failures[0]?.id && test.failure !== 'flood' ? '' : ` --show ${test.failure}`;
  return gradeCommand(report, `--test ${test.id}${seeded ? ` --seed ${seed}` : ''}${showFlag}`);
}
