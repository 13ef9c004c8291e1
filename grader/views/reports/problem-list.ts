/** Formats a report as a compiler would, for an editor: `FILE:LINE:COLUMN: SEVERITY: MESSAGE`, one problem per line. */
import { harmless } from '../../engine/trace/text.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { shownLinesIn } from './code-marks.ts';
import { showCommand, sourceFolder } from './commands.ts';
import { placeOfStep, stepWords } from './next-step.ts';
import { showsOnlyProblems } from './problems.ts';
import { plainPage, styleOf } from './style.ts';
import { scoreWords } from './text.ts';
import { type ReportNotes, topicEntries } from './topic-entries.ts';
import { openRules, type Topic, topicsOf } from './topics.ts';
import { todosOf, todoText } from './unstarted.ts';

interface Place {
  readonly file: string;
  readonly line: number;
  readonly column?: number;
}

/** Type errors are left out, because an editor finds those itself. */
export function renderProblemList(report: GradeReport, notes: ReportNotes): string {
  const folder = sourceFolder(report.lab.id, report.program);
  const problemLine = ({ file, line, column = 1 }: Place, severity: string, message: string) =>
    harmless(`${folder}/${file}:${Math.max(1, line)}:${Math.max(1, column)}: ${severity}: ${message}`);
  // Only the first failure has a run. The others are usually its symptoms, so they are listed in the same file.
  const topics = topicsOf(report);
  const firstLineOf = (topic: Topic): Place | undefined =>
    topic.kind === 'problems'
      ? undefined
      : shownLinesIn(topicEntries(report, topic, notes, styleOf(plainPage)).claim)[0];
  const [first] = topics.flatMap((topic) => firstLineOf(topic) ?? []);
  const [anyFile = ''] = Object.keys(notes.files ?? {});
  const fallback = { file: first?.file ?? anyFile, line: 1 };
  const topicProblems = (topic: Topic): string[] => {
    switch (topic.kind) {
      case 'problems':
        return []; // they are listed even if they are no topic
      case 'failure': {
        const { id, because, where } = topic.failure;
        const message = `${where ? '' : `${id}: `}${because} To see why: ${showCommand(report, id)}`;
        return [problemLine(where ?? firstLineOf(topic) ?? fallback, 'error', message)];
      }
      case 'next-step': {
        const { step } = topic;
        const todo = step.isAttempted ? undefined : step.todos[0];
        const message = `${stepWords(step)} ${step.title}: ${todo?.text ?? step.failure.because}`;
        const line = step.failure.where ? undefined : firstLineOf(topic);
        return [problemLine(line ?? placeOfStep(step), step.isAttempted ? 'error' : 'info', message)];
      }
      case 'todo':
        return todosOf(report, topic.part).map((it) =>
          problemLine(it.where ?? fallback, 'info', `To do: ${todoText(it.because)}`),
        );
      case 'open':
        return openRules(topic.part).map(({ id, because }) => problemLine(fallback, 'warning', `${id}: ${because}`));
      case 'bonus':
        return [];
      default:
        return topic satisfies never;
    }
  };
  const problems = report.problems.map((it) => problemLine(it, 'error', `${it.text}. ${it.fix}`));
  const warnings = (report.warnings ?? []).map((it) => problemLine(it, 'warning', it.message));
  const rest = showsOnlyProblems(report) ? [] : [...warnings, `${scoreWords(report)}.`];
  return `${[...new Set([...problems, ...topics.flatMap(topicProblems)]), ...rest].join('\n')}\n`;
}
