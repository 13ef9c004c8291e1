/** `lockstep quiz <lab> --exam [hand-ins]`: sets an exam, or marks it. */
import { UsageError } from '../../grading/course/errors.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { versionName } from '../../teacher/class/exam/deal.ts';
import { nameAndId } from '../../teacher/class/exam/hand-ins.ts';
import { markExam } from '../../teacher/class/exam/mark-exam.ts';
import { type ExamOptions, type OpenExam, openExam } from '../../teacher/class/exam/open-exam.ts';
import { examFilePath, setExam } from '../../teacher/class/exam/set-exam.ts';
import { quoted } from '../../views/reports/commands.ts';
import { plural } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { listing, paragraph } from '../say.ts';
import { sayHowMarksCount, sayHowToMark } from './counting-marks.ts';
import { mentionEdited } from './edited-files.ts';
import { folderForNewKey, withFolders } from './locking.ts';
import { courseKey } from './official-key.ts';

export interface ExamArguments extends ExamOptions {
  readonly lab: string;
  readonly handIns: string | undefined;
}

const HOW_TO_START_AGAIN = "If you have handed out nothing yet, delete the exam's folder to set it afresh.";

export async function exam({ lab, handIns, ...options }: ExamArguments, context: Context): Promise<ExitCode> {
  if (options.replace && handIns === undefined)
    throw new UsageError(`A student's exam is never replaced. ${HOW_TO_START_AGAIN} Otherwise, use another --round.`);
  const course = await context.course();
  const manifest = await course.lab(lab);
  const open = () => openExam(manifest, options, { root: course.root, cwd: context.cwd });
  const folders = () => [open().folder, ...(handIns === undefined ? folderForNewKey(course.root, context) : [])];
  await withFolders(folders, context, async () => {
    const opened = open();
    if (handIns === undefined) await set(opened, context);
    else await mark(opened, handIns, context);
    mentionEdited(opened.folder, context);
  });
  return exit.ok;
}

async function set(opened: OpenExam, context: Context): Promise<void> {
  const { terminal, cwd } = context;
  const { subject, parts, title, folder, round, out } = opened;
  const say = (text: string, lead?: string) => terminal.out(paragraph(terminal, text, lead));
  const key = courseKey(opened.root, context, [folder]);
  terminal.status('Checking that each flaw can be exploited …');
  const { record, written, unlisted, hasChanged } = await setExam(opened, key);
  terminal.status(null);

  const lengths = record.versions.map(
    (flaws, version) => `${flaws.map((it) => it.fewestMoves).join(' + ')} in version ${versionName(version)}`,
  );
  say(`${title} (${parts.length === 1 ? 'part' : 'parts'} ${parts.join(', ')})`);
  say(
    `${plural(record.exams.length, 'student')}, and ${lengths.length} versions of two flaws each. ` +
      `The fewest moves that win the two flaws are ${new Intl.ListFormat('en-GB').format(lengths)}.`,
  );
  if (opened.record !== undefined) {
    say(`The students' existing files are unchanged. ${written.length === 0 ? 'There are no new ones.' : 'New:'}`);
    for (const it of written) say(`${examFilePath(it)}, for seat ${it.seat}`, '  ');
  }
  if (unlisted.length > 0) say(`Not on this roster, but their exams stay: ${unlisted.map(nameAndId).join('; ')}.`);
  if (hasChanged) say(`The lab or Lockstep has changed since this exam was set. ${HOW_TO_START_AGAIN}`);
  const contents = [
    ['students/', 'one file for each student; give them only their own, when the exam starts'],
    ['seating.csv', 'a seating order in which neighbours have different versions'],
    ['key.html', 'each flaw, with a model answer and a shortest win, for the examiner'],
  ] as const;
  terminal.out(`\nIn ${shownFrom(cwd, folder)}:\n${listing(terminal, contents)}\n`);
  say('Keep this folder, because marking needs it. After the exam, pass the folder or export with the hand-ins:');
  const options = `${round ? ` --round ${round}` : ''}${out ? ` --out ${quoted(out)}` : ''}`;
  terminal.out(`  npx lockstep quiz ${subject} --exam HAND-INS${options}\n`);
}

async function mark(opened: OpenExam, handIns: string, { terminal, cwd }: Context): Promise<void> {
  const say = (text: string, lead?: string) => terminal.out(paragraph(terminal, text, lead));
  terminal.status('Replaying the runs …');
  const { exams, pending, rejected, sources } = await markExam(opened, handIns);
  terminal.status(null);

  const present = exams.filter(({ files }) => files.length > 0);
  const flaws = present.flatMap((it) => it.flaws);
  const won = flaws.filter(({ runs }) => runs.some(({ isWon }) => isWon));
  say(opened.title);
  say(`Hand-ins from ${present.length} of ${plural(exams.length, 'student')}, in ${sources.join(' and ')}.`);
  say(`They have a winning run for ${won.length} of their ${flaws.length} flaws.`);
  const lists = {
    'Files that do not count:': rejected.map(({ label, why }) => `${label}: ${why}`),
    'To review:': pending.flatMap((it) =>
      it.remarks.length > 0 ? `${nameAndId(it.exam)}: ${it.remarks.join(' ')}` : [],
    ),
    'No hand-in. If none is coming, enter "missing" or "excused" as their total:': pending.flatMap((it) =>
      it.files.length === 0 && it.remarks.length === 0 ? nameAndId(it.exam) : [],
    ),
  };
  for (const [heading, lines] of Object.entries(lists)) {
    if (lines.length > 0) terminal.out(`\n${paragraph(terminal, heading)}`);
    for (const line of lines) say(line, '  - ');
  }
  terminal.out('\n');
  say(pending.length === 0 ? 'Every row is complete.' : `Still to complete: ${plural(pending.length, 'row')}.`);
  const settled = exams.filter((it) => it.remarks.length > 0 && !pending.includes(it));
  if (settled.length > 0) say(`The desk also has remarks on ${plural(settled.length, 'complete row')}.`);
  sayHowToMark(opened, cwd, terminal);
  // A column of its own would leave everybody who did not resit without a total.
  if ((opened.round ?? 1) > 1) say(`To count a resit, enter its total as the student's total for the first round.`);
  else sayHowMarksCount(opened, opened.root, terminal);
}
