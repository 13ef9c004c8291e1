/** Formats a report as a compiler would, for an editor: `FILE:LINE:COLUMN: SEVERITY: MESSAGE`, one problem per line. */
import type { HandlerEvent } from '../../engine/trace/events.ts';
import { harmless } from '../../engine/trace/text.ts';
import type { Counterexample, GradeReport } from '../../grading/judge/report.ts';
import type { Program } from '../../grading/loader/program.ts';
import { showCommand, sourceFolder } from './commands.ts';
import { mainFunctionOf } from './executed.ts';
import { filesOfNodes } from './handlers.ts';
import { placeOfStep, stepWords } from './next-step.ts';
import { showsOnlyProblems } from './problems.ts';
import { scoreWords } from './text.ts';
import { openRules, type Topic, topicsOf } from './topics.ts';
import { todosOf, todoText } from './unstarted.ts';

interface Place {
  readonly file: string;
  readonly line: number;
  readonly column?: number;
}

/** `files`: the program's source. Type errors are left out, because an editor finds those itself. */
export function renderProblemList(report: GradeReport, files: Program['files']): string {
  const folder = sourceFolder(report.lab.id, report.program);
  const problemLine = ({ file, line, column = 1 }: Place, severity: string, message: string) =>
    harmless(`${folder}/${file}:${Math.max(1, line)}:${Math.max(1, column)}: ${severity}: ${message}`);
  // Only the first failure has a run. The others are usually its symptoms, so they are listed in the same file.
  const [first] = report.failures.flatMap(({ counterexample }) => handlerOf(counterexample) ?? []);
  const [anyFile = ''] = files.keys();
  const fallback = { file: first?.file ?? anyFile, line: 1 };
  const topicProblems = (topic: Topic): string[] => {
    switch (topic.kind) {
      case 'problems':
        return []; // they are listed even if they are no topic
      case 'failure': {
        const { id, because, where, counterexample } = topic.failure;
        const message = `${where ? '' : `${id}: `}${because} To see why: ${showCommand(report, id)}`;
        return [problemLine(where ?? handlerOf(counterexample) ?? fallback, 'error', message)];
      }
      case 'next-step': {
        const { step } = topic;
        const todo = step.isAttempted ? undefined : step.todos[0];
        const message = `${stepWords(step)} ${step.title}: ${todo?.text ?? step.failure.because}`;
        return [problemLine(placeOfStep(step), step.isAttempted ? 'error' : 'info', message)];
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
  return `${[...new Set([...problems, ...topicsOf(report).flatMap(topicProblems)]), ...rest].join('\n')}\n`;
}

/** A violation has no line, so this finds the last of the student's handlers that ran up to its facts. */
function handlerOf(counterexample: Counterexample | null): Place | undefined {
  const { events = [], facts = [] } = counterexample ?? {};
  const end = facts.at(-1)?.event ?? Number.POSITIVE_INFINITY;
  const ran = events.filter((it): it is HandlerEvent => it.kind === 'handler' && it.n <= end);
  const fileOf = filesOfNodes(ran);
  const last = ran.findLast(({ node }) => fileOf.has(node));
  const file = last && fileOf.get(last.node);
  if (last === undefined || file === undefined) return undefined;
  const main = mainFunctionOf(last);
  return { file: main?.file ?? file, line: main?.from ?? 1 };
}
