/** The watch as lines that are printed one below the other: for a screen reader, and in a pipe. Only what is new is said. */
import { hang, pointsNotJudged, scoreWords, shortLab, shown, styleOf } from '../reports/index.ts';
import { keysOf } from './keys.ts';
import { menuOf, newsOf, statusOf, topicSection } from './sections.ts';
import { isStale, reportOf, type WatchState } from './state.ts';

/** Returns a function from each state to the text that is to be printed for it; often ''. */
export function plainTeller(): (state: WatchState) => string {
  let told: readonly string[] = [];
  return (state) => {
    if (isStale(state) && state.menu === undefined) {
      told = ['', ...told.slice(1)]; // after each save the score is said, also if it is the same
      return '';
    }
    const sections = sectionsOf(state).map((lines) => lines.join('\n').trimEnd());
    const fresh = sections.filter((text, i) => text !== '' && text !== told[i]);
    told = sections;
    return fresh.map((text) => `${text}\n\n`).join('');
  };
}

function sectionsOf(state: WatchState): string[][] {
  const { view, lab } = state;
  const style = styleOf(view);
  const say = (text: string) => hang('', shown(text, view.unicode), style.width);
  const labels = keysOf(state, { offsetMax: 0, room: 0 }).flatMap(({ label }) => label ?? []);
  const keys = view.keys ? say(`Keys: ${labels.join(', ')}.`) : [];
  const menu = menuOf(state, style);
  if (menu !== undefined) {
    const entry = `${menu.entries[menu.cursor]} (${menu.cursor + 1} of ${menu.entries.length})`;
    return [say(menu.question), say(entry), keys];
  }
  const report = reportOf(state);
  const waiting = report === undefined ? 0 : pointsNotJudged(report);
  const score = report && [
    `Lab ${shortLab(lab.id)}: ${scoreWords(report)}.${waiting === 0 ? '' : ` Not judged yet: ${waiting}.`}`,
    ...report.parts.map(({ id, title, points, of }) => `Part ${id}, ${title}: ${points} of ${of}.`),
  ];
  const topic = topicSection(state, style, Number.POSITIVE_INFINITY);
  return [score?.flatMap(say) ?? [], ...newsOf(state, style), topic, say(statusOf(state, false)), keys];
}
