/** The results that earn no points: the tables of statistical tests, and the runs that scenarios demonstrate. */
import { widthOf } from '../../engine/trace/text.ts';
import type { Counterexample, GradeReport, TestResult } from '../../grading/judge/report.ts';
import { gradeCommand } from './commands.ts';
import { commandLines, diagramLines, entryLines, header, labelled, readEntries, stateLines } from './counterexample.ts';
import { hang, padEnd, padStart, wrap } from './layout.ts';
import type { Style } from './style.ts';

export const DEMONSTRATIONS = 'Allowed by the design';
export const NOT_SHOWN = 'That did not happen to your program, which is fine too.';

/** Draws a demonstration if its test was asked for by name. Otherwise only lists it. */
export function experimentLines(report: GradeReport, tests: readonly TestResult[], style: Style): string[] {
  const demonstrating = tests.filter(({ demonstration }) => demonstration !== undefined);
  const first = demonstrating.find(({ demonstration }) => demonstration);
  const width = Math.max(0, ...demonstrating.map(({ id }) => widthOf(id)));
  return [
    ...(demonstrating.length === 0 ? [] : ['', header(DEMONSTRATIONS, style)]),
    ...demonstrating.flatMap(({ id, title, demonstration }) =>
      demonstration && id === report.asked.test
        ? demonstrationLines(title, demonstration, style)
        : hang(`  ${padEnd(id, width)}  `, demonstration ? title : `${title}. ${NOT_SHOWN}`, style.width),
    ),
    ...(first && report.asked.test === null
      ? commandLines('To see one', gradeCommand(report, `--test ${first.id}`), style)
      : []),
    ...tests.flatMap(({ table }) => (table ? ['', header(table.title, style), ...tableLines(table, style)] : [])),
  ];
}

const demonstrationLines = (title: string, run: Counterexample, style: Style): string[] => [
  ...labelled('Scenario', title, style),
  ...labelled('Outcome', run.because, style),
  '',
  ...diagramLines(run.events, run, style),
  '',
  ...stateLines(run, style),
  ...labelled('Why', run.cause ?? '', style),
  ...entryLines(readEntries(run), style),
];

/** The first column wraps if the terminal is narrow. */
function tableLines({ caption, rows }: NonNullable<TestResult['table']>, style: Style): string[] {
  const [labelWidth = 0, ...widths] = (rows[0] ?? []).map((_, i) =>
    Math.max(...rows.map((row) => (row.length > 1 ? widthOf(row[i] ?? '') : 0))),
  );
  const spare = widths.reduce((left, width) => left - width - 2, style.width - 2);
  const room = Math.max(8, Math.min(labelWidth, spare));
  const lines = rows.flatMap(([label = '', ...cells]) => {
    if (cells.length === 0) return hang('  ', label, style.width).map(style.ink.bold);
    const values = cells.map((cell, i) => padStart(cell, (widths[i] ?? 0) + 2)).join('');
    return wrap(label, room).map((line, i) => (i === 0 ? `  ${padEnd(line, room)}${values}` : `  ${line}`));
  });
  return [...hang('  ', caption, style.width).map(style.ink.dim), '', ...lines];
}
