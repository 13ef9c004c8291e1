/** `lockstep gradebook [folders...]`: prints the term's table, writes it as CSV, and says what is not final yet. */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { widthOf } from '../../engine/trace/text.ts';
import { UsageError } from '../../grading/course/errors.ts';
import { shownFrom, Unwritten } from '../../student/hand-in/files.ts';
import { gradeCell } from '../../teacher/class/gradebook/grade.ts';
import { MARKS_FILE } from '../../teacher/class/gradebook/marks.ts';
import { assessmentsOfTerm, foldersOfTerm, type TermSource, termOf } from '../../teacher/class/gradebook/term.ts';
import { exportsFolderOf } from '../../teacher/class/gradebook/term-exports.ts';
import { tablePathOf, writeGradebook } from '../../teacher/class/gradebook/term-table.ts';
import { HOW_TO_COUNT, missingEntryFor, readAssessment } from '../../teacher/class/marking/assessment.ts';
import { returnMarks } from '../../teacher/class/marking/return-marks.ts';
import { readRecords, recoverRecords } from '../../teacher/class/records/store.ts';
import { FEEDBACK } from '../../teacher/class/results/feedback.ts';
import { displayNamesAmong } from '../../teacher/class/results/tables.ts';
import { clip, padEnd, padStart } from '../../views/reports/layout.ts';
import { plural, sanitised, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import { mentionEdited } from './edited-files.ts';
import { withFolders } from './locking.ts';
import { termSourceOf } from './term-source.ts';

export interface GradebookArguments {
  readonly folders: readonly string[];
  readonly out?: string;
  readonly allowLower?: boolean;
  /** A folder whose records are damaged or missing. */
  readonly recover?: string;
}

const NAME_MAX = 28;

export async function gradebook(args: GradebookArguments, context: Context): Promise<ExitCode> {
  if (args.recover !== undefined) return recover(args.recover, context);
  const { cwd } = context;
  const { root } = await context.course();
  const source = () => termSourceOf(args.folders, root, cwd, 'npx lockstep gradebook ../lab1-results');
  const tablePath = () => (args.out === undefined ? tablePathOf(source()) : resolve(cwd, args.out));
  const folders = () => [...foldersOfTerm(source()), ...assessmentsOfTerm(source()), dirname(tablePath())];
  return withFolders(folders, context, () => writeAndReport(source(), tablePath(), args, context));
}

async function writeAndReport(source: TermSource, out: string, args: GradebookArguments, context: Context) {
  const { terminal, cwd } = context;
  const { course } = source;
  const term = termOf(source.folders, course, cwd);
  const { columns, rows, hasFreeDays, ungraded, stale } = term;
  writeGradebook(out, shownFrom(cwd, out), term, args.allowLower);

  const style = styleOf(terminal);
  const displayName = displayNamesAmong(rows);
  const table = [
    [
      'student',
      ...columns.map(({ title }) => sanitised(title.replace(/^lab (?=\d)/, ''), style.unicode)),
      'total',
      'bonus',
      ...(hasFreeDays ? ['days left'] : []),
    ],
    ['weight', ...columns.map(({ percent }) => `${percent} %`)],
    ...rows.map((row) => [
      clip(sanitised(displayName(row), style.unicode), NAME_MAX, style.ellipsis),
      ...[...row.grades.map(gradeCell), row.total ?? '-', row.bonus ?? '-'].map(String),
      ...(hasFreeDays ? [String(row.freeDays ?? '-')] : []),
    ]),
  ];
  const widthAt = (column: number) => Math.max(...table.map((cells) => widthOf(cells[column] ?? '')));
  const lines = table.map((cells) => cells.map((it, n) => (n === 0 ? padEnd : padStart)(it, widthAt(n))).join('  '));
  terminal.out(`${lines.map((line, n) => (n < 2 ? style.ink.bold(line) : line)).join('\n')}\n\n`);

  const having = (cell: string) => rows.filter(({ grades }) => grades.map(gradeCell).includes(cell)).length;
  const meanings = {
    missing: 'nothing was handed in, which counts as 0',
    excused: 'the column is left out of the total',
    pending: `there is no total until you decide, or enter the mark. See ${term.pendingIn.join(', ')}`,
    unlisted:
      "not in that lab's class, so there is no total. For a late joiner, run `class` again with a current roster",
  };
  const sentences = [
    ...Object.entries(meanings).flatMap(([cell, words]) =>
      having(cell) === 0 ? [] : `${cell} (${plural(having(cell), 'student')}): ${words}.`,
    ),
    ...(course === undefined ? ['There is no course.yaml, so all labs have the same weight.'] : []),
    ...(ungraded.length === 0
      ? []
      : [`The totals are not final: there are no results for ${ungraded.join(', ')} yet.`]),
    ...(stale.length === 0
      ? []
      : [
          `The grades or the adjustments in ${stale.join(', ')} have changed. ` +
            'Run `class` again to update the feedback and the exports.',
        ]),
  ];
  for (const text of sentences) terminal.out(paragraph(terminal, text));
  terminal.out(paragraph(terminal, `The table is in ${shownFrom(cwd, out)}, with the reason for every adjustment.`));
  if (term.platforms.length > 0) {
    const exports = shownFrom(cwd, join(dirname(out), exportsFolderOf(out)));
    const what = columns.some(({ file }) => file) ? 'The marks and the total are' : 'The total is';
    terminal.out(paragraph(terminal, `${what} ready to import in ${exports}, out of 100.`));
  }
  for (const folder of assessmentsOfTerm(source).filter((it) => existsSync(join(it, MARKS_FILE)))) {
    await writeFeedbackIn(folder, context);
    await mentionIfUncounted(folder, source, context);
  }
  mentionEdited(dirname(out), context);
  return exit.ok;
}

async function mentionIfUncounted(folder: string, { course }: TermSource, context: Context): Promise<void> {
  const { terminal } = context;
  const { exam, quiz } = readRecords(folder) ?? {};
  const name = (exam ?? quiz)?.name ?? '';
  const entry = missingEntryFor({ name, folder }, course, (await context.course()).root);
  if (entry !== undefined)
    terminal.out(`${paragraph(terminal, `The table and the totals leave out ${name}. ${HOW_TO_COUNT}`)}  ${entry}\n`);
}

/** The table has been written by now, so a quiz or an exam that cannot have feedback is not an error. */
async function writeFeedbackIn(folder: string, context: Context): Promise<void> {
  const { terminal, cwd } = context;
  try {
    const assessment = readAssessment(folder, cwd);
    const count = await returnMarks(assessment);
    const where = shownFrom(cwd, join(folder, FEEDBACK));
    if (count > 0)
      terminal.out(
        paragraph(terminal, `Feedback on ${assessment.name} for ${plural(count, 'student')} is in ${where}.`),
      );
    mentionEdited(folder, context);
  } catch (error) {
    if (!(error instanceof UsageError) || error instanceof Unwritten) throw error;
    terminal.err(paragraph(terminal, `No feedback was written in ${shownFrom(cwd, folder)}. ${error.message}`));
  }
}

async function recover(folder: string, context: Context): Promise<ExitCode> {
  const { terminal, cwd } = context;
  const path = resolve(cwd, folder);
  const outcome = await withFolders(
    () => [path],
    context,
    () => recoverRecords(path),
  );
  if (outcome === 'none')
    throw new UsageError(`${folder} has no records. Pass the folder that the error message named.`);
  const words = {
    intact: `The records in ${folder} are intact, so nothing was changed.`,
    restored: `The records in ${folder} have been restored from their spare copy. Run your command again.`,
    lost:
      `The lost records in ${folder} have been given up. Repeat the commands that wrote there, with all their ` +
      "options and batches. For the course's results, that includes `class` for each lab, so that `handout` knows " +
      'the extensions. These runs cannot tell which grades fall, and may need --allow-lower. The tables and ' +
      'feedback that they replace move to edited/, so compare the new grades with those.',
  };
  terminal.out(paragraph(terminal, words[outcome]));
  return exit.ok;
}
