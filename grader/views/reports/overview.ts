/** The short form of the score: one line for each part, and the tests as a count. */
import type { GradeReport, PartResult, TestResult } from '../../grading/judge/report.ts';
import { cappedPoints } from './deductions.ts';
import { distributionLines } from './distributions.ts';
import { experimentLines } from './experiments.ts';
import { hang, leftAndRight } from './layout.ts';
import { metricWords } from './metrics.ts';
import { isWaiting, nextStepOf } from './next-step.ts';
import { count, plural, type Standing, type Style, standingOf } from './style.ts';
import { exploredWords, partName } from './summary.ts';
import { isUnstarted, testsOfPart, todosOf } from './unstarted.ts';

/** Worst first. */
const order: readonly Standing[] = ['rejected', 'todo', 'threw', 'stopped', 'violated', 'not-established'];

/** The worst of these standings. Tests that were not judged matter only if there are no others. */
export const worstStanding = (all: readonly Standing[]): Standing =>
  order.find((it) => all.includes(it)) ?? (all.includes('passed') ? 'passed' : 'not-yet');

/** A part that has not been started has made no mistakes, and an unfinished one cannot pass all of its tests yet. */
export function standingIn(report: GradeReport, test: TestResult): Standing {
  const standing = standingOf(test);
  if (report.unstarted.includes(test.part) && standing !== 'not-yet') return 'todo';
  return isWaiting(report, test.part) && ['violated', 'threw', 'not-established'].includes(standing)
    ? 'todo'
    : standing;
}

/** False if no points depend on the one test that was asked for: a step's check, or a sweep without a violation. */
export const hasRules = ({ properties, charges }: PartResult): boolean => properties.length + charges.length > 0;

export function standingOfPart(report: GradeReport, part: PartResult): Standing {
  const tests = testsOfPart(report, part);
  const worst = worstStanding(tests.map((test) => standingIn(report, test)));
  if (isWaiting(report, part.id) && worst !== 'rejected') return nextStepOf(report, part.id) ? 'todo' : 'not-yet';
  if (!hasRules(part)) return worst;
  // A test of this part may fail because of a rule whose points are in another.
  if (part.points === part.of && worst !== 'not-yet')
    return tests.some(({ why }) => why === 'skipped') ? 'not-yet' : 'passed';
  if (worst === 'violated' && part.points + pointsNotJudged(part) === part.of) return 'not-yet';
  // If all of its tests pass, it is capped because of another part.
  return worst === 'passed' ? 'not-yet' : worst;
}

/** The points of the rules that have not been judged yet. */
const pointsWaiting = ({ properties }: PartResult): number =>
  properties.reduce((total, it) => total + (standingOf(it) === 'not-yet' ? it.of : 0), 0);

/** How many more points the part may get from those rules. */
const pointsNotJudged = (part: PartResult): number =>
  Math.min(pointsWaiting(part), (part.cap?.points ?? part.of) - part.points);

/** The same for all the parts that have been started: either the bonus parts, or the others. */
export function totalNotJudged(report: GradeReport, isBonus: boolean): number {
  const { parts, unstarted } = report;
  const counted = parts.filter(
    ({ id, bonus }) => bonus === isBonus && !unstarted.includes(id) && !isWaiting(report, id),
  );
  return counted.reduce((total, part) => total + pointsNotJudged(part), 0);
}

/** Only harm shows that a program is unsafe. A report of version 1.0 does not say whether there was any. */
function capNote({ cause, harm }: NonNullable<PartResult['cap']>): string {
  if (cause !== 'safety')
    return { 'gives-up': 'fails basic cases', exception: 'throws', endless: 'does not end' }[cause];
  if (harm === undefined) return 'violates safety';
  return harm === null ? 'safety: no harm shown' : 'unsafe';
}

/** Whether its cap takes away points that it has earned, or may still earn. */
const isLimited = (part: PartResult): boolean => cappedPoints(part) > 0 || pointsNotJudged(part) < pointsWaiting(part);

/** In points, or in steps for a part that waits, because its points rise and fall with unfinished code. */
export function progressOfPart(report: GradeReport, { id, points, of }: PartResult) {
  const steps = report.lesson?.steps.filter((step) => step.id.startsWith(id)) ?? [];
  if (!isWaiting(report, id) || steps.length === 0) return { done: points, of, isInSteps: false };
  return { done: steps.filter(({ isDone }) => isDone).length, of: steps.length, isInSteps: true };
}

/** "12 of 30", or "2 of 6 steps". */
export function partScore(report: GradeReport, part: PartResult): string {
  const { done, of, isInSteps } = progressOfPart(report, part);
  return `${done} of ${isInSteps ? plural(of, 'step') : of}`;
}

function waitingNote(report: GradeReport, part: PartResult): string {
  if (isUnstarted(report, part)) return 'not started';
  const own = nextStepOf(report, part.id);
  if (own !== undefined) return `at step ${own.id}`;
  const { nextSteps = [], unstarted } = report;
  const cause =
    nextSteps.find((step) => part.buildsOn.includes(step.part) && isWaiting(report, step.part)) ??
    nextSteps.find((step) => step.part > part.id && !unstarted.includes(step.part));
  return `tested after part ${cause?.part}`;
}

/** What goes with a part's score: "unsafe, so far". */
export function partNote(report: GradeReport, part: PartResult): string {
  if (standingOfPart(report, part) === 'rejected') return 'cannot run';
  if (isWaiting(report, part.id)) return waitingNote(report, part);
  const notes: string[] = [];
  if (isUnstarted(report, part))
    notes.push(!part.bonus || todosOf(report, part).length > 0 ? 'not started' : 'optional');
  else if (part.cap !== null && (part.cap.part === part.id || isLimited(part)))
    notes.push(part.cap.part === part.id ? capNote(part.cap) : `limited by part ${part.cap.part}`);
  const mayChange = pointsNotJudged(part) > 0 || testsOfPart(report, part).some(({ why }) => why === 'skipped');
  if (mayChange && part.points > 0) notes.push('so far');
  return notes.join(', ');
}

/**
 * `isAllWell`: there is nothing to fix. The tests are then counted and, if a part or a test was asked for by name, what
 * was measured is shown.
 */
export function overview(report: GradeReport, isAllWell: boolean, style: Style): string[] {
  const scoreWidth = Math.max(8, ...report.parts.map((part) => partScore(report, part).length));
  const parts = report.parts.filter(hasRules).map((part) => {
    const standing = standingOfPart(report, part);
    const points = `${partNote(report, part)}  ${partScore(report, part).padStart(scoreWidth)}`;
    const line = leftAndRight(`  ${partName(part, style)}`, points, style.width, style.ellipsis);
    return style.paint(standing, style.mark(standing)) + line.slice(1);
  });
  const isNamed = report.asked.part !== null || report.asked.test !== null;
  return [
    '',
    ...parts,
    ...(isAllWell ? hang('  ', `${testWords(report)} (--verbose lists them).`, style.width).map(style.ink.dim) : []),
    ...(isAllWell && isNamed ? [...metricLines(report, style), ...experimentLines(report, report.tests, style)] : []),
  ];
}

export function testWords(report: GradeReport): string {
  const standings = report.tests.map((test) => standingIn(report, test));
  const among = (...wanted: Standing[]) => standings.filter((it) => wanted.includes(it)).length;
  const others = [
    [among('violated', 'threw', 'stopped', 'rejected'), 'failed'],
    [among('not-established'), 'inconclusive'],
    [among('todo'), 'to do'],
    [among('not-yet'), 'not judged yet'],
  ] as const;
  const runs = report.tests.reduce((sum, test) => sum + test.runs.tried, 0);
  const words = others.flatMap(([n, word]) => (n === 0 ? [] : `, ${count(n)} ${word}`)).join('');
  return `${plural(among('passed'), 'test')} passed${words || ` in ${plural(runs, 'run')}`}`;
}

function metricLines({ tests, asked }: GradeReport, style: Style): string[] {
  const lines = tests.flatMap(({ id, measured, explored }) => {
    // Metrics with percentiles go in a table.
    const words = (measured ?? []).flatMap((metric) => (metric.row === undefined ? metricWords(metric) : []));
    if (explored !== null && asked.test !== null) words.push(exploredWords(explored));
    return words.length === 0 ? [] : [`  ${id}`, ...words.flatMap((it) => hang('      ', it, style.width))];
  });
  return [...(lines.length === 0 ? [] : ['', ...lines]), ...distributionLines(tests, style)];
}
