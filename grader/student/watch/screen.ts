/** Renders the `watch` screen as lines. It is a pure function of the state. */
import { stripVTControlCharacters } from 'node:util';
import { takeColumns, widthOf, wrap } from '../../engine/trace/text.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { clip, hang, leftAndRight } from '../../views/reports/layout.ts';
import { isWaiting, stepsDone } from '../../views/reports/next-step.ts';
import { partScore, standingIn, standingOfPart, totalNotJudged, worstStanding } from '../../views/reports/overview.ts';
import { plural, type Standing, type Style, sanitised, styleOf } from '../../views/reports/style.ts';
import { activeKeys, type Scrolling } from './keys.ts';
import { menuOf, newsOf, statusLine, topicSection } from './sections.ts';
import { isEarly, isStale, scoredReportOf, topicOf, topics, type WatchState } from './state.ts';

const LEAST = { width: 60, height: 10 };
/** Lines reserved for the keys, even when there are only a few, so the layout does not jump. */
const KEY_LINES = 2;

interface Frame extends Scrolling {
  readonly top: readonly string[];
  readonly body: readonly string[];
}

function frameOf(state: WatchState): Frame {
  const { view } = state;
  const height = view.height ?? 0;
  const style = styleOf(view);
  const board = state.menu === undefined ? boardOf(state, style) : [];
  const top = [heading(state, style), ...board, ''].flatMap((line) => hardWrap(line, view.width));
  const room = Math.max(1, height - top.length - 1 - KEY_LINES);
  const body = bodyOf(state, style, room).flatMap((line) => hardWrap(line, view.width));
  return { top, body, room, offsetMax: Math.max(0, body.length - room) };
}

export const scrollingOf = (state: WatchState): Scrolling =>
  state.view.height === undefined ? { offsetMax: 0, room: 0 } : frameOf(state);

/** Returns exactly as many lines as the window has, none of them wider than the window. */
export function screen(state: WatchState): string[] {
  const { view, menu } = state;
  const style = styleOf(view);
  if (view.width < LEAST.width || (view.height ?? 0) < LEAST.height) {
    const lines = wrap(
      `Make this window at least ${LEAST.width} columns wide and ${LEAST.height} lines tall, or press q.`,
      view.width,
      9,
    );
    return Array.from({ length: view.height ?? 0 }, (_, i) => lines[i] ?? '');
  }
  const frame = frameOf(state);
  const { top, body, room, offsetMax } = frame;
  const offset = Math.min(offsetMax, menu === undefined ? state.offset : Math.max(0, menu.cursor + 3 - room));
  const window = Array.from({ length: room }, (_, i) => body[offset + i] ?? '');
  const all = topics(state);
  const place = all.findIndex(({ id }) => id === topicOf(state)?.id) + 1;
  const where = [
    ...(offset < offsetMax ? [`${plural(offsetMax - offset, 'more line')}`] : []),
    ...(all.length > 1 && menu === undefined ? [`${place} of ${all.length}`] : []),
  ].join(` ${style.dot} `);
  // The gap becomes a line, which sets the status apart from the report, even without colours.
  const status = leftAndRight(statusLine(state, true), where, view.width, style.ellipsis).replace(
    / {3,}/,
    (gap) => ` ${style.divider.repeat(gap.length - 2)} `,
  );
  const paint = state.phase.kind === 'idle' ? style.ink.dim : style.ink.cyan;
  const labels = activeKeys(state, frame).flatMap(({ label }) => label ?? []);
  const lines = [...top, ...window, paint(status), ...keyLines(labels, view.width, style)];
  return lines.slice(0, view.height);
}

/** A path or command that is wider than the window continues on the next line. */
function hardWrap(line: string, width: number): string[] {
  const uncoloured = stripVTControlCharacters(line);
  if (widthOf(uncoloured) <= width || width < LEAST.width) return [line];
  const head = takeColumns(uncoloured, width);
  return [head, ...hardWrap(uncoloured.slice(head.length), width)];
}

function heading(state: WatchState, style: Style): string {
  const { lab, test, part, view } = state;
  const report = isEarly(state) ? undefined : scoredReportOf(state);
  const only = test ?? (part === undefined ? undefined : `part ${part}`);
  // There is no room to count the bonus points that have not been judged.
  const waiting = report === undefined || stepsDone(report, false) ? 0 : totalNotJudged(report, false);
  const right = [
    ...(only === undefined ? [] : [`only ${only}`]),
    ...(report === undefined ? [] : scoreOf(report)),
    ...(waiting === 0 ? [] : [`${waiting} not judged yet`]),
  ].join(', ');
  const left = `Lab ${shortLab(lab.id)} ${style.dot} ${sanitised(lab.title, style.unicode)}`;
  return style.ink.bold(leftAndRight(left, right, view.width, style.ellipsis).trimEnd());
}

function scoreOf(report: GradeReport): string[] {
  const steps = stepsDone(report, false);
  if (steps !== undefined) return [steps];
  const points = report.of === 0 ? [] : `${report.points} of ${plural(report.of, 'point')}`;
  return [points, stepsDone(report, true) ?? (report.bonus === 0 ? [] : `${report.bonus} bonus`)].flat();
}

function bodyOf(state: WatchState, style: Style, room: number): string[] {
  const menu = menuOf(state, style);
  if (menu !== undefined) {
    const entries = menu.entries.map((entry, i) => (i === menu.cursor ? style.ink.bold(`> ${entry}`) : `  ${entry}`));
    return [...hang('', menu.question, style.width), '', ...entries];
  }
  const news = newsOf(state, style).flatMap((lines) => (lines.length === 0 ? [] : [...lines, '']));
  return [...news, ...topicSection(state, style, room - news.length)];
}

/** One line with the points of each part. During a quick run, a part's mark follows the tests that have finished. */
function boardOf(state: WatchState, style: Style): string[] {
  const report = scoredReportOf(state);
  if (report === undefined) return [];
  const bonusMark = style.unicode ? '★' : '*';
  const cells = report.parts.map((part) => {
    const marks = marksOf(state, report, part.id);
    // The mark goes with the points, unless the tests are ahead of them.
    const isAhead = isEarly(state) || marks.some((it) => it.hasChanged);
    const standing = isAhead ? worstStanding(marks.map((it) => it.standing)) : standingOfPart(report, part);
    const isOld = isStale(state) && marks.every((it) => it.isOld || it.standing !== standing);
    const name = `${part.id}${part.bonus ? bonusMark : ''} ${markText(standing, isOld, style)}`;
    const waits = isWaiting(report, part.id);
    // The steps of all parts would not fit on one line.
    if (waits && report.unstarted.includes(part.id)) return name;
    return `${name} ${isEarly(state) && !waits ? `? of ${part.of}` : partScore(report, part)}`;
  });
  return [cells.join('    ')];
}

const markText = (standing: Standing, isOld: boolean, style: Style): string =>
  style.paint(isOld ? 'not-yet' : standing, style.mark(standing));

function marksOf(state: WatchState, report: GradeReport, part: string) {
  const { phase } = state;
  const ended = phase.kind === 'grading' && phase.depth === 'quick' ? phase.ended : {};
  return report.tests
    .filter((test) => test.part === part)
    .map((test) => {
      // A part that is not finished does not flash red while it is graded again.
      const isToDo = report.unstarted.includes(part) || isWaiting(report, part);
      const fresh = isToDo && ended[test.id] !== 'passed' ? undefined : ended[test.id];
      const standing = fresh ?? standingIn(report, test);
      const isOld = isStale(state) && ended[test.id] === undefined;
      return { standing, isOld, hasChanged: standing !== standingIn(report, test) };
    });
}

/** In a narrow window, the last labels are dropped to make space for "quit". Their keys still work. */
function keyLines(labels: readonly string[], width: number, style: Style): string[] {
  const between = ` ${style.dot} `;
  const lines = [''];
  for (const label of labels) {
    const last = lines.pop() ?? '';
    if (last === '') lines.push(label);
    else lines.push(...(widthOf(last + between + label) <= width ? [last + between + label] : [last, label]));
  }
  if (lines.length > KEY_LINES) return keyLines(labels.toSpliced(-2, 1), width, style);
  return Array.from({ length: KEY_LINES }, (_, i) => style.ink.dim(clip(lines[i] ?? '', width, style.ellipsis)));
}
