/** Renders `watch` as a stream of lines, for screen readers and pipes. Only what has changed is printed. */

import type { GradeReport } from '../../grading/judge/report.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { partScore } from '../../views/reports/overview.ts';
import { sanitised, styleOf } from '../../views/reports/style.ts';
import { notJudgedWords, scoreWords } from '../../views/reports/text.ts';
import { activeKeys } from './keys.ts';
import { menuOf, newsOf, statusLine, topicSection } from './sections.ts';
import { isEarly, isStale, scoredReportOf, type WatchState } from './state.ts';

/** Returns a function that maps each state to the text to print, which is often ''. */
export function plainRenderer(): (state: WatchState) => string {
  let printed: readonly string[] = [];
  return (state) => {
    if (isStale(state) && state.menu === undefined) {
      printed = ['', ...printed.slice(1)]; // print the score after each save, even if it has not changed
      return '';
    }
    const sections = sectionsOf(state).map((lines) => lines.join('\n').trimEnd());
    const fresh = sections.filter((text, i) => text !== '' && text !== printed[i]);
    printed = sections;
    return fresh.map((text) => `${text}\n\n`).join('');
  };
}

function sectionsOf(state: WatchState): string[][] {
  const { view, lab } = state;
  const style = styleOf(view);
  const say = (text: string) => hang('', sanitised(text, view.unicode), style.width);
  const labels = activeKeys(state, { offsetMax: 0, room: 0 }).flatMap(({ label }) => label ?? []);
  const keys = view.keys ? say(`Keys: ${labels.join(', ')}.`) : [];
  const menu = menuOf(state, style);
  if (menu !== undefined) {
    const entry = `${menu.entries[menu.cursor]} (${menu.cursor + 1} of ${menu.entries.length})`;
    return [say(menu.question), say(entry), keys];
  }
  const report = scoredReportOf(state);
  const score = report === undefined || isEarly(state) ? [] : pointsByPart(lab.id, report);
  const topic = topicSection(state, style, Number.POSITIVE_INFINITY);
  return [score.flatMap(say), ...newsOf(state, style), topic, say(statusLine(state, false)), keys];
}

function pointsByPart(lab: string, report: GradeReport): string[] {
  const waiting = notJudgedWords(report);
  return [
    `Lab ${shortLab(lab)}: ${scoreWords(report)}.${waiting === undefined ? '' : ` Not judged yet: ${waiting}.`}`,
    ...report.parts.map((part) => `Part ${part.id}, ${part.title}: ${partScore(report, part)}.`),
  ];
}
