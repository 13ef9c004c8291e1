/** The long form of the score: one line for every part, rule and test. */

import { widthOf } from '../../engine/trace/text.ts';
import type { GradeReport, PartResult, PropertyResult, TestResult, Verdict } from '../../grading/judge/report.ts';
import { programName } from './commands.ts';
import { cappedPoints, capWords, chargeSentence, isListed, refundWords } from './deductions.ts';
import { distributionLines } from './distributions.ts';
import { experimentLines } from './experiments.ts';
import { clip, hang, leftAndRight, padEnd, padStart } from './layout.ts';
import { metricWords } from './metrics.ts';
import { count, plural, type Standing, type Style, standingOf, verdictWords } from './style.ts';
import { isUnstarted, testsOfPart, todoPlace, todosOf, todoText } from './unstarted.ts';

/** Columns shared by all lines of a report, so that marks and names line up. */
interface Columns {
  readonly verdict: number;
  readonly points: number;
  readonly name: number;
  /** The rule's class. */
  readonly kind: number;
}

export function summary(report: GradeReport, style: Style): string[] {
  const lines: string[] = [];
  const columns = columnsOf(report);
  for (const part of report.parts) {
    const tests = testsOfPart(report, part);
    if (part.properties.length + tests.length === 0) continue; // not requested
    lines.push('', ...partBlock(report, part, tests, columns, style));
  }
  return lines;
}

export function heading({ lab, program }: GradeReport, style: Style): string {
  const title = `Lab ${/^\d+/.exec(lab.id)?.[0] ?? ''} ${style.dot} ${lab.title}`;
  const whose = clip(programName(program), Math.floor(style.width / 2), style.ellipsis);
  return style.ink.bold(leftAndRight(title, whose, style.width, style.ellipsis));
}

export function partName({ id, bonus, title }: PartResult, { unicode }: Style): string {
  const bonusMark = unicode ? ' ★' : ' (bonus)';
  return `Part ${id}${bonus ? bonusMark : ''}  ${title}`;
}

function columnsOf(report: GradeReport): Columns {
  const properties = report.parts.flatMap((part) => [...part.properties, ...part.charges]).filter(isListed);
  const verdicts = [...properties, ...report.tests].map((it) => verdictWords[standingOf(it)].length);
  const names = [...properties, ...report.tests].map((it) => widthOf(it.id));
  return {
    verdict: Math.max(6, ...verdicts),
    points: Math.max(3, ...properties.map((it) => `${it.points}/${it.of}`.length)),
    name: Math.min(28, Math.max(8, ...names)),
    kind: Math.max(0, ...properties.map((it) => it.class.length)),
  };
}

function partBlock(
  report: GradeReport,
  part: PartResult,
  tests: readonly TestResult[],
  columns: Columns,
  style: Style,
): string[] {
  const { ink } = style;
  const points = `${part.points} of ${part.of}`;
  const lines = [ink.bold(leftAndRight(partName(part, style), points, style.width, style.ellipsis))];
  if (isUnstarted(report, part)) return [...lines, ...todoLines(report, part, style)];
  if (tests.length > 0 && tests.every((test) => test.verdict === 'rejected'))
    return [...lines, ...rejectedLines(tests, style)];
  for (const rule of part.properties.filter(isListed))
    lines.push(...propertyLines(rule, rule.of === 0 ? '' : `${rule.points}/${rule.of}`, tests, columns, style));
  for (const rule of part.charges) {
    lines.push(...propertyLines(rule, `-${rule.of}`, tests, columns, style));
    lines.push(...hang('      ', chargeSentence(rule, part), style.width).map(ink.dim));
  }
  if (part.refund !== undefined) {
    const lead = `  ${style.mark('passed')} ${padEnd('refund', columns.verdict)}`;
    const points = padStart(`+${part.refund}`, columns.points);
    lines.push(...paintLead(hang(`${lead}  ${points}  `, refundWords, style.width), lead, 'passed', style));
  }
  if (part.cap !== null && cappedPoints(part) > 0) {
    const lead = `  ${style.mark('violated')} ${padEnd('capped', columns.verdict)}`;
    const points = padStart(`-${cappedPoints(part)}`, columns.points);
    lines.push(
      ...paintLead(hang(`${lead}  ${points}  `, capWords(part.cap, part.id), style.width), lead, 'violated', style),
    );
  }
  if (tests.length > 0) lines.push(`  ${ink.dim('Tests')}`);
  tests.forEach((test, i) => {
    const isRepeat = tests.slice(0, i).some((before) => before.because === test.because);
    lines.push(...testLines(report, test, isRepeat, columns, style));
  });
  return [...lines, ...distributionLines(tests, style), ...experimentLines(report, tests, style)];
}

/** A part that has not been started is shown as the next step, not as a list of everything that is missing. */
function todoLines(report: GradeReport, part: PartResult, style: Style): string[] {
  const lead = `  ${style.mark('todo')} ${verdictWords.todo}  `;
  const [todo] = todosOf(report, part);
  const unstarted = part.bonus ? 'This part is optional.' : 'This part has not been started.';
  const what = todo === undefined ? unstarted : `${todoText(todo.because)} (${todoPlace(report, todo)})`;
  return paintLead(hang(lead, what, style.width), lead, 'todo', style);
}

/** Explains why no test of the part can run, giving each reason once. */
function rejectedLines(tests: readonly TestResult[], style: Style): string[] {
  const lead = `  ${style.mark('rejected')} ${verdictWords.rejected}  `;
  return [...new Set(tests.map((test) => test.because ?? ''))].flatMap((because) =>
    paintLead(hang(lead, because, style.width), lead, 'rejected', style),
  );
}

const needsAttention = (it: Pick<TestResult, 'verdict' | 'why'>): boolean =>
  !['passed', 'not-yet'].includes(standingOf(it));

function propertyLines(
  property: PropertyResult,
  pointWords: string,
  tests: readonly TestResult[],
  columns: Columns,
  style: Style,
): string[] {
  const { ink } = style;
  const name = `${padStart(pointWords, columns.points)}  ${padEnd(property.id, columns.name)}`;
  const room = style.width - (2 + 2 + columns.verdict + 2 + widthOf(name) + 2);
  const whole = `${padEnd(property.class, columns.kind)}  ${property.rule}`;
  const below = needsAttention(property) && widthOf(whole) > room;
  const short = below || room < columns.kind + 16 ? property.class : clip(whole, room, style.ellipsis);
  const hasRoom = widthOf(short) <= room;
  const lead = `  ${verdictColumn(standingOf(property), columns, style)}  ${name}`;
  const lines = [hasRoom ? `${lead}  ${ink.dim(short)}` : lead.trimEnd()];
  const rule = hasRoom ? property.rule : `${property.class}: ${property.rule}`;
  if (below) lines.push(...hang('      ', rule, style.width).map(ink.dim));
  if (property.because !== null && needsAttention(property) && !isGivenBelow(property, tests)) {
    lines.push(...hang('      ', property.because, style.width).map((line) => style.paint(property.verdict, line)));
  }
  return lines;
}

/** A reason is given once, on the line of the test that gave it. */
const isGivenBelow = (property: PropertyResult, tests: readonly TestResult[]): boolean =>
  tests.some((test) => property.tests.includes(test.id) && test.because === property.because);

/** `isRepeat`: an earlier test gave the same reason. */
function testLines(report: GradeReport, test: TestResult, isRepeat: boolean, columns: Columns, style: Style): string[] {
  const { ink } = style;
  const runs = testRunWords(report, test);
  const leadWidth = 2 + 2 + columns.verdict + 2;
  const room = style.width - leadWidth - widthOf(runs) - 2;
  const name = padEnd(test.id, columns.name);
  const title = room - widthOf(name) - 2;
  const below = needsAttention(test) && widthOf(test.title) > title;
  const text =
    below || title < 12 ? clip(test.id, room, style.ellipsis) : `${name}  ${clip(test.title, title, style.ellipsis)}`;
  const lines = [`  ${verdictColumn(standingOf(test), columns, style)}  ${padEnd(text, room)}  ${ink.dim(runs)}`];
  if (below) lines.push(...hang('      ', test.title, style.width).map(ink.dim));
  if (test.explored !== null) lines.push(...hang('      ', exploredWords(test.explored), style.width).map(ink.dim));
  // Metrics with percentiles go in a table.
  for (const metric of test.measured?.filter(({ row }) => row === undefined) ?? [])
    lines.push(...hang('      ', metricWords(metric), style.width));
  if (test.because !== null && !isRepeat)
    lines.push(...hang('      ', test.because, style.width).map((line) => style.paint(standingOf(test), line)));
  return lines;
}

/** The judge stops a test after this many failing runs: `FAILURES_MAX` in `grading/judge/kinds/judge-test.ts`. */
const failuresMax = 25;

export function testRunWords({ seeds }: GradeReport, test: TestResult): string {
  const { tried, failed } = test.runs;
  const stopped = failed === failuresMax && seeds.perStorm !== tried ? '; stopped early' : '';
  const runsOf = (unit: string) => {
    if (failed === 0) return plural(tried, unit);
    return tried === 1 ? `1 ${unit} failed` : `${count(failed)} of ${plural(tried, unit)} failed${stopped}`;
  };
  const cases = tried === 0 ? 'property test' : plural(tried, 'case');
  const words = {
    storm: runsOf('run'),
    sweep: tried === 0 ? 'sweep' : runsOf('case'),
    scenario: 'scenario',
    'model-check': 'model check',
    'property-test':
      // A property test stops at its first failing case.
      failed === 0 ? cases : `failed at case ${count(tried)}`,
    'statistical-test': tried === 0 ? 'statistical test' : plural(tried, 'run'),
  }[test.kind];
  return test.visibility === 'hidden' ? `${words}, hidden` : words;
}

export function exploredWords(explored: NonNullable<TestResult['explored']>): string {
  const { exhausted, restriction, states, transitions, depth, crashes } = explored;
  const faults = crashes === 0 ? '' : `, with up to ${plural(crashes, 'crash', 'crashes')}`;
  const seen = `${plural(states, 'state')} and ${plural(transitions, 'step')}, up to ${plural(depth, 'step')} deep${faults}`;
  if (!exhausted) return `Checked some schedules: ${seen}.`;
  if (restriction === undefined) return `Checked every schedule: ${seen}.`;
  return `Checked every schedule ${restriction}: ${seen}. The full search had too many states.`;
}

function verdictColumn(verdict: Standing, columns: Columns, style: Style): string {
  return style.paint(verdict, `${style.mark(verdict)} ${padEnd(verdictWords[verdict], columns.verdict)}`);
}

function paintLead(lines: string[], lead: string, verdict: Verdict, style: Style): string[] {
  return lines.map((line, i) =>
    i === 0 ? style.paint(verdict, line.slice(0, lead.length)) + line.slice(lead.length) : line,
  );
}
