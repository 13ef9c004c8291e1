/** `lockstep appeal <student> [work]`: shows what counted for a student, grades it again, and explains the grade. */
import { dirname, join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { readCourseKey } from '../../grading/loader/course-key.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { type Appeal, openAppeal, regrade, scoreText } from '../../teacher/class/appeal.ts';
import { nameAndId } from '../../teacher/class/exam/hand-ins.ts';
import { gradeCell } from '../../teacher/class/gradebook/grade.ts';
import { explainChange, gradeText, recordedAt, recordPlaceIn } from '../../teacher/class/gradebook/record.ts';
import { assessmentFolders, type SavedClass } from '../../teacher/class/gradebook/saved.ts';
import {
  labNamed,
  studentNamed,
  type Term,
  type TermRow,
  type TermSource,
  termSoFar,
} from '../../teacher/class/gradebook/term.ts';
import { localGraders } from '../../teacher/class/grading/graders.ts';
import { HOW_TO_COUNT, missingEntryFor, movesIn, readAssessment } from '../../teacher/class/marking/assessment.ts';
import { answersIn } from '../../teacher/class/marking/edit-marks.ts';
import { MarksSheet } from '../../teacher/class/marking/marks-sheet.ts';
import { Replayer } from '../../teacher/class/marking/replay.ts';
import type { Recorded } from '../../teacher/class/records/records.ts';
import { readRecords, withSnapshot } from '../../teacher/class/records/store.ts';
import { reviewIn } from '../../teacher/class/results/review.ts';
import { studentFinder } from '../../teacher/class/roster/roster.ts';
import { plural, sanitised, styleOf } from '../../views/reports/style.ts';
import { matching } from '../../web/desk/class-order.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import { termSourceOf } from './term-source.ts';

export interface AppealArguments {
  /** An id or a name. */
  readonly student: string;
  /** A lab, or the name of another column. Default: all of them. */
  readonly work: string | undefined;
  readonly results?: readonly string[];
}

export async function appeal(args: AppealArguments, context: Context): Promise<ExitCode> {
  const { terminal, cwd } = context;
  const { root } = await context.course();
  const source = termSourceOf(args.results ?? [], root, cwd, 'npx lockstep appeal ID --results ../lab1-results');
  if (args.work !== undefined) refuseUncounted(args.work, source, root);
  // This takes no lock, so it reads the records at once, and not after a long grading during which they may change.
  const { term, labs } = withSnapshot(() => {
    const term = termSoFar(source);
    return { term, labs: term.labs.map((it) => ({ ...it, recorded: recordedAt(recordPlaceIn(it.out)) })) };
  });
  const row = studentMeantBy(args.student, term);
  const chosen = args.work === undefined ? [...term.columns.keys()] : [columnNamed(args.work, term)];
  const codes: ExitCode[] = [];
  for (const nth of chosen) {
    const { ink, unicode } = styleOf(terminal);
    const heading = `${nameAndId(row)}, ${term.columns[nth]?.title}`;
    terminal.out(`${codes.length === 0 ? '' : '\n'}${ink.bold(sanitised(heading, unicode))}\n`);
    const saved = labs[nth];
    codes.push(saved ? await hearLab(saved, row, nth, root, context) : await hearMarks(term, row, nth, context));
    if (context.signal.aborted) return exit.interrupted;
  }
  return codes.find((it) => it !== exit.ok) ?? exit.ok;
}

/** An exact id or name, or else words that only one student's name has, as the desk's search would find them. */
function studentMeantBy(words: string, term: Term): TermRow {
  // Part of an id is somebody else's id: s1 is not s12.
  const isName = studentFinder(term.rows)(words).length === 0 && !/\d/.test(words);
  const found = isName ? matching(term.rows, words) : [];
  if (found.length > 1)
    throw new UsageError(`"${words}" could be ${found.slice(0, 5).map(nameAndId).join(' or ')}. Write the id.`);
  return found[0] ?? studentNamed(words, term);
}

const simple = (title: string): string => title.toLowerCase().replace(/[\s-]+/g, ' ');

/** A quiz or an exam is no column of the term until the course file lists it. */
function refuseUncounted(word: string, { folders, course }: TermSource, root: string): void {
  for (const folder of assessmentFolders(folders)) {
    const { exam, quiz } = readRecords(folder) ?? {};
    const name = (exam ?? quiz)?.name ?? '';
    const entry = simple(name) === simple(word) && missingEntryFor({ name, folder }, course, root);
    if (entry) throw new UsageError(`Nobody has a grade for ${name} yet. ${HOW_TO_COUNT}\n  ${entry}`);
  }
}

function columnNamed(word: string, term: Term): number {
  const nth = term.columns.findIndex(({ title }) => simple(title) === simple(word));
  if (nth >= 0) return nth;
  if (/^\d/.test(word)) return term.labs.indexOf(labNamed(word, term.labs));
  throw new UsageError(
    `There are no results for "${word}". Available: ${term.columns.map(({ title }) => title).join(', ')}.`,
  );
}

/** Returns a function that prints a labelled paragraph. */
const rowPrinter =
  ({ terminal }: Context) =>
  (label: string, text: string) =>
    terminal.out(paragraph(terminal, text, `  ${label.padEnd(10)}  `));

async function hearLab(
  saved: SavedClass & { readonly recorded: readonly Recorded[] },
  row: TermRow,
  nth: number,
  root: string,
  context: Context,
): Promise<ExitCode> {
  const say = rowPrinter(context);
  const student = row.saved.get(saved.assignment.name);
  const grade = row.grades[nth];
  if (student === undefined || grade === undefined) {
    say('Grade', `${gradeCell(grade)}. They were not on this lab's roster. ${grade?.notes.join(' ') ?? ''}`);
    return exit.ok;
  }
  const { work } = student;
  // With several versions, none counts yet.
  const opened = work.versions ? undefined : await openAppeal(saved, student, { root, cwd: context.cwd });
  say('Upload', work.upload ?? 'none');
  const code = opened === undefined ? exit.ok : await gradeAgain(opened, root, context);
  if (code === exit.interrupted) return code;

  const before = saved.recorded.find((it) => it.work.id === work.id);
  const after = { column: '', work, grade };
  say('Recorded', [`${gradeText(before)}.`, ...(before?.grade.notes ?? [])].join(' '));
  if (grade.status === 'pending') {
    const review = reviewIn(saved.out, saved)?.students.find(({ id }) => id === work.id);
    const reasons = grade.doubts.length > 0 ? grade.doubts : (review?.concerns.slice(0, 1) ?? []);
    for (const { text, line = '' } of reasons) say('Pending', `${text} ${line}`);
  }
  if (gradeText(before) === gradeText(after)) return code;
  const change = `With today's course file and adjustments, the same points give ${gradeText(after)}.`;
  say('Difference', `${change} ${explainChange({ before, after })} To record that, run \`class\` or \`gradebook\`.`);
  return exit.missing;
}

async function gradeAgain(opened: Appeal, root: string, context: Context): Promise<ExitCode> {
  const { terminal, cwd, env, signal } = context;
  const { program, folder } = opened;
  const say = rowPrinter(context);
  // A path must not be wrapped, or it could not be copied.
  const sayPath = (label: string, path: string) =>
    terminal.out(`  ${label.padEnd(10)}  ${sanitised(shownFrom(cwd, join(folder, path)), terminal.unicode)}\n`);
  sayPath('Files', 'program');
  say('', program.handIn.files.map(([name]) => name).join(', ') || 'none that could be read');
  if (program.version === undefined)
    say('', 'The results lack these files, so they come from the uploads as they are now.');
  terminal.status('Running every test again …');
  const graders = localGraders(context.openJudge, 1);
  const key = readCourseKey(root, env);
  const outcome = await regrade(opened, { key, graders, signal }).finally(() => graders.close());
  terminal.status(null);
  if (outcome.kind === 'interrupted') return exit.interrupted;
  if (outcome.kind === 'ungraded') {
    say('Tests', `They gave no points this time. ${outcome.why}`);
    return exit.notEstablished;
  }
  const { score, differences } = outcome;
  const parts = score.parts.map(({ id, points, of, bonus }) => `${id}${bonus ? ' (bonus)' : ''} ${points} of ${of}`);
  say(
    'Tests',
    `${scoreText(score)}, which ${differences.length === 0 ? 'is the same as' : 'differs from'} the recorded result.`,
  );
  if (parts.length > 0) say('', `Parts: ${parts.join(', ')}.`);
  for (const [nth, text] of differences.entries()) say(nth === 0 ? 'Difference' : '', text);
  sayPath('Report', 'report.html');
  return differences.length === 0 ? exit.ok : exit.missing;
}

async function hearMarks({ columns }: Term, student: TermRow, nth: number, context: Context): Promise<ExitCode> {
  const say = rowPrinter(context);
  const { file = '' } = columns[nth] ?? {};
  const grade = student.grades[nth];
  const isAssessment = assessmentFolders([dirname(file)]).includes(dirname(file));
  const code = isAssessment ? await showAnswers(dirname(file), student, context) : exit.ok;
  const points = grade?.points === undefined ? gradeCell(grade) : `${grade.points} of 100`;
  say('Grade', `${points}, from the marks in ${shownFrom(context.cwd, file)}.`);
  return code;
}

async function showAnswers(folder: string, student: TermRow, context: Context): Promise<ExitCode> {
  const say = rowPrinter(context);
  let sheet: MarksSheet;
  try {
    sheet = new MarksSheet(readAssessment(folder, context.cwd));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    say('Answers', error.message);
    return exit.ok;
  }
  const row = sheet.rowFor(student);
  if (row === undefined) return exit.ok;
  const replayer = new Replayer();
  let code: ExitCode = exit.ok;
  for (const { question, answer } of answersIn(sheet.assessment, row)) {
    const { mark, comment } = sheet.markingOf(question, answer);
    say(question.name, `${mark === '' ? 'Not marked' : `${mark} of ${question.maximum}`}. ${comment}`);
    for (const text of answer.texts) say('', `They wrote: ${text}`);
    if (answer.quiz !== undefined) say('', `The answer is on sheet ${answer.quiz.sheet.code}.`);
    for (const { moves, isWon } of question.name.startsWith('run') ? movesIn(sheet.assessment, answer).runs : []) {
      const { violation } = await replayer.positionAfter(moves, answer, sheet.assessment);
      const wins = violation !== undefined;
      const run = `Their run of ${plural(moves.length, 'move')}`;
      const verdict = `${run} ${wins ? 'wins' : 'does not win'} when it is replayed.`;
      if (wins === isWon) say('', verdict);
      else {
        say(
          'Difference',
          `${verdict} It was the other way when it was marked, so the lab or Lockstep may have changed.`,
        );
        code = exit.missing;
      }
    }
  }
  if (sheet.get(row, 'mark') !== '') say('Total', `The examiner has set it to ${sheet.get(row, 'mark')}.`);
  return code;
}
